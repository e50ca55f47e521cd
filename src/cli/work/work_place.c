/* work_place.c - where a worker's command runs: in the task's own work tree, or in the shared one. */
#include "cli/work/work_patience.h"
#include "cli/work/worker.h"

#include <stdlib.h>

/* How often the claim is looked at while Git or the set-up runs: below a sixth of any term. */
#define LOOK_MS 80

int work_read_landing(struct worker *w)
{
    struct work_attempt *a = &w->attempt;
    bool needs_rule = w->settings->has_trees || w->settings->gives_brief;
    if (!needs_rule || w->c->s == NULL)
        return 0;

    strata_landing_rule rule;
    int code = strata_landing_rule_get(w->c->s, a->task.id, &rule);
    if (code != STRATA_OK)
        return cli_fail(w->c, code);
    if (rule.lands && !rule.known && w->settings->has_trees)
        return cli_error(w->c, STRATA_DENIED,
                         "a person sets them here: strata rules --land BRANCH --check COMMAND",
                         "task %s has to land, but this machine lacks its target or its check",
                         a->task.id);

    (void)snprintf(a->target, sizeof a->target, "%s", rule.lands ? rule.target : "");
    a->lands_by_rebase = strcmp(rule.method, "rebase") == 0;
    if (rule.checks && rule.known) {
        a->check = strdup(rule.check);
        out_need_memory(a->check != NULL);
    }
    return 0;
}

static bool keeps_claim(void *worker)
{
    struct worker *w = worker;
    struct work_attempt *a = &w->attempt;
    uint64_t now_ms = st_clock_ms(ST_CLOCK_BOOT);
    if (now_ms - a->looked_ms >= LOOK_MS && a->stop == WORK_NOT_STOPPED) {
        a->looked_ms = now_ms;
        a->sign_ms = st_clock_ms(ST_CLOCK_AWAKE);
        work_tick(w);
    }
    return a->stop == WORK_NOT_STOPPED && !a->term.lost;
}

static bool update_tree(struct work_attempt *a, struct st_buf *advice)
{
    ST_AUTO(st_buf_release) struct st_buf conflicts = {.alloc = advice->alloc};
    if (!task_tree_update(&a->tree, &conflicts))
        return false;
    if (conflicts.n == 0)
        return true;

    st_buf_add_text(advice, "The merge of ");
    st_buf_add_text(advice, a->target);
    st_buf_add_text(
        advice, " into this work tree has begun, so do not merge or rebase yourself. Resolve the "
                "conflicts in these files, and remove their markers:\n");
    st_buf_add_str(advice, st_buf_str(&conflicts));
    return true;
}

bool work_enter_tree(struct worker *w, const char *commit, struct st_buf *advice)
{
    struct work_attempt *a = &w->attempt;
    if (!w->settings->has_trees || a->target[0] == '\0')
        return true;

    a->tree = (struct own_tree){
        .s = w->c->s,
        .trees = &w->trees,
        .task = a->task.id,
        .target = a->target,
        .caller = {.goes_on = keeps_claim, .arg = w, .environment = w->tree_environment}};
    if (!task_tree_lock(&a->tree, true))
        return false;

    bool is_new = !task_tree_is_ready(&a->tree);
    if (is_new && !task_tree_make(&a->tree, commit, w->settings->setup))
        return false;

    /* A reviewer sees the work as it was handed in. */
    bool is_current = a->is_review || (is_new && a->tree.is_from_target);
    return is_current || update_tree(a, advice);
}

void work_leave_tree(struct worker *w)
{
    struct work_attempt *a = &w->attempt;

    /* If the task has landed while this job held the tree, the leader could not remove it. */
    a->tree.caller.goes_on = NULL;
    if (a->tree.is_locked)
        (void)task_tree_remove_if_landed(&a->tree);

    task_tree_release(&a->tree);
    free(a->check);
    a->check = NULL;
}
