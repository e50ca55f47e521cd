/*
 * land_speculative_job.c - the process of one check ahead; see land_speculative_jobs.h.
 *
 * It merges and checks as the lander does, in a tree of its own. It has no turn, so it changes no task, no
 * branch and no note. Whatever goes wrong, it just ends: the lander will meet that again, and tell of it.
 */
#include "runner/merge_queue/lander.h"

#include "base/os/trace.h"
#include "runner/host/retrying.h"

#include <stdlib.h>

/* The job of a lander that was killed may still have the tree, until its check has ended. */
#define GUARD_WAIT_MS (2ull * ST_COMMAND_GRACE_MS)
#define GUARD_LOOK_MS 50
/* Only a command with a term gets a watchdog, which ends it if this process is killed. */
#define ENDLESS_TERM ((struct child_term){.ms = UINT32_MAX, .until_ms = INT64_MAX})

#define STANDARD_OUTPUT 1

/* Takes the object. */
static void tell_lander(struct lander *l, json_t *object)
{
    char *line = json_dumps(object, JSON_COMPACT);
    if (line != NULL)
        (void)st_fd_write(STANDARD_OUTPUT, st_str_of(land_format(&l->git, "%s\n", line)));
    free(line);
    json_decref(object);
}

static bool read_task(struct lander *l, const json_t *order, strata_landing *task)
{
    strata *s = l->host->s;
    strata_landing lent;
    if (strata_landing_get(s, out_json_get(order, "task"), &lent) != STRATA_OK)
        return false;

    /* The rule must be the very one that the mark of a pass stands for. */
    *task = land_task_copy(&l->git, &lent);
    if (tree_rules_read(s, task->id, l->run_setup, &l->rules) != STRATA_OK)
        return false;
    task->rule = l->rules.rule;

    return task->token == out_json_get_u64(order, "token") && task->rule.known &&
           st_object_id_valid(task->commit);
}

static bool enter_tree(struct lander *l, const char *target, unsigned lane)
{
    uint64_t until_ms = st_clock_ms(ST_CLOCK_AWAKE) + GUARD_WAIT_MS;
    while (host_end_asked == 0 && st_clock_ms(ST_CLOCK_AWAKE) < until_ms) {
        enum land_guard guard =
            land_scratch_enter_ahead(&l->git, l->trees.dir.text, target, lane, &l->turn.scratch);
        if (guard != LAND_GUARD_BUSY)
            return guard == LAND_GUARD_HELD;
        st_sleep_ms(GUARD_LOOK_MS);
    }
    return false;
}

/* Sets merge->result and merge->tree. The base stands in for the tip of the target. */
static bool make_result(struct lander *l, const strata_landing *task, const json_t *order,
                        struct land_target *base, struct land_merge *merge)
{
    struct land_git *g = &l->git;
    *base = (struct land_target){.name = task->rule.target,
                                 .ref = out_json_get(order, "ref"),
                                 .remote = json_string_value(json_object_get(order, "remote"))};
    (void)snprintf(base->tip.text, sizeof base->tip.text, "%s", out_json_get(order, "base"));
    if (!land_target_fetch(g, base, task->commit))
        return false;

    if (!task->rule.lands) {
        (void)snprintf(merge->result.text, sizeof merge->result.text, "%s", task->commit);
        return land_tree_of(g, task->commit, &merge->tree);
    }

    if (!st_object_id_valid(base->tip.text) || !land_tree_of(g, base->tip.text, &base->tree))
        return false;
    *merge = land_merge_of(l, task, base);
    return land_merge(g, &l->turn.scratch, merge) == LAND_MERGED && land_git_answered(g);
}

static void merge_and_check(struct lander *l, const strata_landing *task, const json_t *order)
{
    struct land_target base;
    struct land_merge merge = {0};
    if (!make_result(l, task, order, &base, &merge) || host_end_asked != 0)
        return;

    struct land_range change = {base.tip.text, merge.result.text};
    if (task->rule.lands && !land_guards_let_pass(l, task, merge.bases, change))
        return;

    json_int_t rules = (json_int_t)tree_rules_mark(&l->rules);
    tell_lander(l, json_pack("{s:s,s:s,s:I}", "commit", merge.result.text, "tree", merge.tree.text,
                             "rules", rules));

    struct land_subject result = {.commit = merge.result.text,
                                  .tree = merge.tree.text,
                                  .name = "its commit, speculatively",
                                  .is_shown = task->rule.lands};
    bool has_passed =
        !task->rule.checks ||
        land_scratch_has_passed(&l->git, &l->turn.scratch, result.tree, (uint64_t)rules) ||
        land_check_with_repeats(l, task, result).verdict == LAND_CHECK_PASSED;
    tell_lander(l, json_pack("{s:b}", "passed", has_passed));
}

void land_ahead_job_run(struct lander *l, const char *order_text)
{
    json_auto_t *order = json_loads(order_text, 0, NULL);
    strata_landing task;
    l->turn.term = ENDLESS_TERM;
    if (l->git.common == NULL || !read_task(l, order, &task))
        return;

    land_git_begin(&l->git);
    if (!enter_tree(l, task.rule.target, (unsigned)out_json_get_u64(order, "lane")))
        return;

    merge_and_check(l, &task, order);
    land_scratch_leave(&l->git);
}
