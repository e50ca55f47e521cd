/*
 * land_check_verdict.c - gets the verdict on a commit: from the memory of passed trees, from a check ahead, or
 * from as many runs of the check as land_retries.h asks for.
 */
#include "runner/merge_queue/lander.h"

#include "base/os/disk_space.h"
#include "base/os/trace.h"
#include "engine/core/own_entities.h"
#include "runner/host/retrying.h"

#include <errno.h>

/* How soon a lander that waits notices the end of a check ahead. */
#define AHEAD_LOOK_MS 20

/* --- a full disk ------------------------------------------------------------------------------ */

bool land_lacks_room(const struct lander *l)
{
    return st_disk_is_full(l->trees.dir.text) || st_disk_is_full(l->git.root) ||
           (l->git.common != NULL && st_disk_is_full(l->git.common));
}

bool land_wait_for_room(struct lander *l, const strata_landing *task)
{
    struct land_watch watch = {.lander = l, .task = task};
    while (land_lacks_room(l))
        if (!host_pause_for_room(l->host) || !land_goes_on(&watch))
            return false;
    return true;
}

/* A tool that finds no room often removes what it has begun. Then only its words tell. */
static enum land_upset upset_of(const struct lander *l, const struct land_checked *run)
{
    const char *no_room = strerror(ENOSPC);
    if (run->upset != LAND_NOT_UPSET)
        return run->upset;

    bool was_full = land_lacks_room(l) || strstr(run->how, no_room) != NULL ||
                    strstr(run->tail, no_room) != NULL;
    return was_full ? LAND_DISK_WAS_FULL : LAND_NOT_UPSET;
}

/* --- runs of the check ------------------------------------------------------------------------ */

static struct land_checked stopped(void)
{
    return (struct land_checked){.verdict = LAND_CHECK_STOPPED, .how = "was stopped", .tail = ""};
}

static struct land_checked run_once(struct lander *l, const strata_landing *task,
                                    const struct land_subject *subject)
{
    struct land_git *g = &l->git;
    if (subject->commit[0] == '\0')
        return land_check_in_place(l, task);

    if (!subject->is_shown && !land_scratch_show(g, &l->turn.scratch, subject->commit))
        return (struct land_checked){.verdict = LAND_CHECK_BROKEN,
                                     .how = land_format(g, "has no files: %s", g->trouble),
                                     .tail = ""};
    return land_check_scratch(l, task, subject);
}

/* Only the report needs this, so a failure is no reason to keep the work from landing. */
static void note_flake(struct lander *l, const strata_landing *task)
{
    const char *counter = land_format(&l->git, ST_FLAKY_COUNTER_PREFIX "%s", task->id);
    ST_TRACE("land: the check for task %s has passed only on a retry", task->id);
    strata_op op = {.kind = STRATA_COUNT, .entity = counter, .delta = 1};
    (void)strata_write(l->host->s, &op, 1, STRATA_NO_FLUSH, NULL, NULL);
}

struct land_checked land_check_with_repeats(struct lander *l, const strata_landing *task,
                                            struct land_subject subject)
{
    struct land_repeats repeats = {.retries = l->rules.check_retries};
    const char *name = subject.name;
    struct land_checked run = run_once(l, task, &subject);

    while (land_repeats_next(&repeats, run.verdict, upset_of(l, &run))) {
        ST_TRACE("land: retries the check for task %s, which %s", task->id, run.how);
        if (!land_wait_for_room(l, task))
            return stopped();

        /* What the failed run has left must not make the next one pass. */
        subject.is_shown = false;
        subject.name = land_format(&l->git, "%s, once more", name);
        run = run_once(l, task, &subject);
    }

    if (repeats.is_flaky)
        note_flake(l, task);
    run.verdict = repeats.verdict;
    return run;
}

/* --- the lander's verdict --------------------------------------------------------------------- */

/* False: the lander has to stop. */
static bool await_check_ahead(struct lander *l, const strata_landing *task, const char *name)
{
    if (!land_ahead_step(l))
        return true;

    land_announce_check(l, task, land_format(&l->git, "%s, in another worktree", name));
    struct land_watch watch = {.lander = l, .task = task};
    while (land_ahead_step(l)) {
        if (!land_goes_on(&watch))
            return false;
        st_sleep_ms(AHEAD_LOOK_MS);
    }
    return true;
}

static struct land_checked recall_or_check(struct lander *l, const strata_landing *task,
                                           struct land_subject subject)
{
    struct land_git *g = &l->git;
    const struct land_scratch *scratch = &l->turn.scratch;
    uint64_t rules_mark = tree_rules_mark(&l->rules);
    bool has_tree = subject.tree[0] != '\0';
    if (!await_check_ahead(l, task, subject.name))
        return stopped();

    if (has_tree && !subject.afresh && !l->rules.is_cold &&
        land_scratch_has_passed(g, scratch, subject.tree, rules_mark)) {
        ST_TRACE("land: the Git tree %.12s has passed before", subject.tree);
        return (struct land_checked){.verdict = LAND_CHECK_PASSED};
    }

    struct land_checked run = land_check_with_repeats(l, task, subject);
    if (has_tree && run.verdict == LAND_CHECK_PASSED)
        land_scratch_note_pass(g, scratch, subject.tree, rules_mark);
    return run;
}

struct land_checked land_verdict_on(struct lander *l, const strata_landing *task,
                                    const struct land_target *target, struct land_subject subject)
{
    struct land_ahead_need need = {
        .task = task, .target = target, .commit = subject.commit, .tree = subject.tree};
    land_ahead_resume(l, &need);
    struct land_checked run = recall_or_check(l, task, subject);
    land_ahead_pause(l);
    return run;
}
