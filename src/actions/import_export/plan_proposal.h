/*
 * plan_proposal.h - the file that `strata plan --save` writes, and a person may edit.
 *
 *     {"strata_proposal": 1, "plan": "docs/PLAN.md", "common": TEXT, "replaces": [KEY],
 *      "tasks": [{"id": KEY, "title": "...", "needs": [KEY], "person": false or "why",
 *                 "headings": TEXT, "text": TEXT}]}
 *
 * TEXT is a list of lines, or one string. `plan` is the path from the top of the work tree. The members
 * `files` and `lines` of a task, and `left_out`, are only for people. Any other member is an error.
 */
#ifndef ST_FORMATS_PLAN_PROPOSAL_H
#define ST_FORMATS_PLAN_PROPOSAL_H

#include "actions/import_export/import.h"

#define PROPOSAL_MARK    "strata_proposal"
#define PROPOSAL_VERSION 1
/* What `"person": true` leaves to a person. */
#define PROPOSAL_ANY_DECISION "whether it may start"

bool import_is_proposal(struct st_str text);
/* Sets im->plan too. */
int import_parse_proposal(struct import *im, const char *text, size_t n);
/* The first member that is not in `allowed`, a list such as "id title"; or NULL. Lent. */
const char *proposal_unknown_member(json_t *object, const char *allowed);

#endif
