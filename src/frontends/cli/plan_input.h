/* plan_input.h - what `strata plan` reads before it asks the model: the plan, the rules, and the earlier tasks.
 * Each `int` is an exit status. */
#ifndef ST_CLI_PLAN_INPUT_H
#define ST_CLI_PLAN_INPUT_H

#include "actions/output/plan_files.h"
#include "frontends/cli/common/cli.h"
#include "runner/planner/plan.h"

/* Of the words of an idea or a first line, in the name of their plan. Bytes. */
#define PLANNING_SLUG_SIZE_MAX 40

struct planning {
    struct cli *c;
    const char *idea; /* NULL: the user has given a plan */
    const char
        *path; /* of the plan; NULL for standard input, and for an idea until that is written */
    const char *saved;
    bool is_up_to_date; /* the file is as it was split, so no task changes */
    bool can_ask;
    struct plan_source source; /* as it was before the model was asked */
    struct plan_client client;
    struct plan plan;
    struct import_changes preview, result;
};

/* The plan's name in messages. */
const char *planning_source(const struct planning *g);
/* Takes a file, a folder, "-" or an idea. An error sets the status of g->c. */
void planning_read_plan(struct planning *g, const char *subject);
void planning_take_digest(struct planning *g, struct st_str bytes);
int planning_read_rules(struct planning *g);
/* Names the plan once it has its text, and finds its earlier tasks. It may ask the user. */
int planning_name_plan(struct planning *g);
/* After that: decides once more which plan of the workspace the text belongs to. *name lives as long as g->c. */
int planning_find_current_name(struct planning *g, const char **name);

#endif
