/* import_proposal.c - see import_proposal.h. */
#include "frontends/cli/import_proposal.h"

#include "runner/planner/plan.h"

int cli_import_proposal(struct cli *c, struct cli_task_import request, struct import *im)
{
    char tree[STRATA_PATH_SIZE] = ".";
    (void)strata_work_tree(c->dir, tree);
    request.path = im->plan[0] == '/' ? im->plan : cli_format(c, "%s/%s", tree, im->plan);
    request.name = request.name != NULL ? request.name : im->plan;
    request.keep_started = true;

    /* Agents may have begun tasks since the proposal was made, so the workspace is read anew. */
    ST_AUTO(plan_release) struct plan plan = {.name = request.name};
    struct host *h = cli_host(c);
    int status = plan_find_earlier(h, &plan);
    if (status == 0)
        status = plan_before_import(h, &plan, im, request.dry_run);
    if (status == 0)
        status = cli_import_tasks(c, &request, im);
    return status != 0 ? status : plan_after_import(h, &plan, request.dry_run);
}
