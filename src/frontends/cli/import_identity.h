/* import_identity.h - settles which plan of the workspace a file is a version of, for both `strata plan` and
 * `strata import`. Each `int` is an exit status. */
#ifndef ST_CLI_IMPORT_IDENTITY_H
#define ST_CLI_IMPORT_IDENTITY_H

#include "frontends/cli/import_tasks.h"
#include "runner/planner/plan.h"

extern const struct cli_option opt_new_plan, opt_same_plan;

/* What those two options say. */
enum plan_verdict cli_plan_choice(struct cli *c);
/* As plan_find_earlier(), and tells the result. In a doubt, it asks if it may, or else names the options. */
int cli_identify_plan(struct cli *c, struct plan *p, struct plan_question question, bool may_ask);

/* Each is refused in fewer cases than the one before. */
enum cli_text_kind {
    CLI_TEXT_TO_SPLIT,
    CLI_TEXT_DOCUMENT, /* a script may import its own versions in any order, so only another replica's counts */
    CLI_TEXT_EXPORT, /* a tracker may return to an earlier state, so only a file in Git can be outdated for sure */
};
/* After that: refuses a text that is older than the plan's tasks, or warns if the user may mean it. `digest` is that of
 * the text; NULL or "": it has none. */
int cli_check_version(struct cli *c, const struct plan *p, const char *digest,
                      enum cli_text_kind kind);
/* Completes the request with that result. */
void cli_request_for_plan(struct cli *c, const struct plan *p, struct cli_task_import *request);
/* The tasks of a proposal belong to the plan that it names. */
struct cli_task_import cli_request_for_proposal(struct cli *c, const struct import *im,
                                                struct cli_task_import request);
/* Refuses a proposal if a task that it replaces has begun since it was made. */
int cli_check_replaced(struct cli *c, const struct cli_task_import *request,
                       const struct import *im);

#endif
