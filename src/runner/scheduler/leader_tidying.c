/*
 * leader_tidying.c - removes worktrees in another process, one at a time.
 *
 * Inspecting and deleting a large worktree can take minutes, and the leader has to start tasks meanwhile.
 */
#include "runner/scheduler/leader_process.h"

void leader_tidy(struct leader_process *p, const char *task)
{
    if (p->is_closing)
        spare_tree_remove(&p->spare, task);
    else if (spare_tree_is_due(&p->spare, task))
        tree_name_set_add(p->untidy, task);
}

void leader_tidy_step(struct leader_process *p)
{
    (void)run_lander_read(&p->tidier);
    void *first = json_object_iter(p->untidy);
    if (p->tidier.runs || first == NULL)
        return;

    /* If it cannot start, the worktree goes at the end of the run. */
    const char *task = json_object_iter_key(first);
    (void)run_tidier_start(&p->spare, &p->tidier, task);
    (void)json_object_del(p->untidy, task);
}

void leader_tidy_close(struct leader_process *p)
{
    p->is_closing = true;
    (void)json_object_clear(p->untidy);
    if (p->tidier.runs)
        (void)st_process_await(&p->tidier.process,
                               &(struct st_process_deadline){.goes_on = p->spare.goes_on});
    run_lander_stop(&p->tidier);
}
