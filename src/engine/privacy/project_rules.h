/*
 * project_rules.h - the one decision whether `--except` and `--only` keep a project's memory on this machine.
 *
 * The rules are lines of the form "except PLACE" or "only PLACE". A place is an absolute folder, or the start of a
 * project's name, such as HOST or HOST/OWNER.
 *
 * The service knows a project only by its name, which does not tell where a clone is, or what it was cloned from.
 * So whoever finds a clone that belongs to a place repeats that line with a tab and the name.
 */
#ifndef ST_PROJECT_RULES_H
#define ST_PROJECT_RULES_H

#include "base/pure/buffer.h"

struct st_project_rule {
    bool is_only;
    struct st_str place; /* empty: the line is invalid */
    struct st_str name;  /* may be empty */
};

enum st_project_verdict {
    ST_PROJECT_SHARED,
    ST_PROJECT_EXCEPTED,
    ST_PROJECT_NOT_CHOSEN, /* there are rules of `--only`, and none covers it */
    ST_PROJECT_RULES_INVALID,
};

/* Takes the next rule, which borrows the text. False: there is none. */
bool st_project_rule_next(struct st_str *rules, struct st_project_rule *out);
/* Appends the rule, unless the text has it. */
void st_project_rule_add(struct st_buf *rules, struct st_project_rule rule);

/* Whether the name begins with the place, in whole parts. A folder covers no name. */
bool st_project_place_covers(struct st_str place, struct st_str name);
enum st_project_verdict st_project_verdict(struct st_str rules, struct st_str name);
/* Whether there are rules of `--only`, so that the user has named all that may leave. */
bool st_project_rules_choose(struct st_str rules);

/* The start of the name that says whose project it is: HOST+OWNER, or the host if no more than the project follows, or
 * the folder of a local repository. Empty: the user has chosen the name. */
struct st_str st_project_owner(struct st_str name);

#endif
