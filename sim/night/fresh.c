/*
 * fresh.c - plays every series of runs, answers and fixes around a fresh check, with two clones.
 *
 *     fresh MOVES
 *
 * The decisions are the real ones: runner/scheduler/fresh_verdict.h, runner/merge_queue/land_steps.h and
 * actions/output/approvals.h. The project is a model whose build is never updated, so a check in a reused worktree
 * repeats the first result there. A whole run is one move, and both clones see the same branch and records.
 */
#include "actions/output/approvals.h"
#include "api/internal/landing_exceptions.h"
#include "base/pure/buffer.h"
#include "engine/core/stored_phrases.h"
#include "runner/merge_queue/land_steps.h"
#include "runner/scheduler/fresh_verdict.h"
#include "strata.h"

#include <stdio.h>
#include <stdlib.h>

#define CLONES    2
#define MOVES_MAX 16
#define QUESTION  "main (1234567)" ST_PHRASE_FRESH_FAILED ST_PHRASE_FIX_QUESTION

enum fresh_build { NO_BUILD, SOUND_BUILD, BROKEN_BUILD };
enum fresh_work { NO_WORK, HARMLESS_WORK, BREAKING_WORK, FIXING_WORK };
enum fresh_fix { NO_FIX_TASK, FIX_ASKS, FIX_IS_READY };
enum fresh_answer { YES, NO, LATER };

struct fresh_clone {
    enum fresh_build build;
    bool has_warm_work;
};

struct fresh_world {
    struct fresh_clone clones[CLONES];
    unsigned tip, failed_commit; /* from 1; 0: no failure stands */
    enum fresh_work work;        /* of the one ordinary task that is open */
    enum fresh_fix fix;
    bool is_broken, has_outage, is_approved;
};

static struct {
    const char *names[MOVES_MAX];
    size_t depth, depth_max, count, recoveries;
} search;

static void require(bool holds, const char *promise)
{
    if (holds)
        return;

    for (size_t i = 0; i < search.depth; i++)
        printf("%s\n", search.names[i]);
    printf("FAILED: %s\n", promise);
    exit(1);
}

void st_assert_report(const char *file, int line, const char *condition)
{
    printf("%s:%d\n", file, line);
    require(false, condition);
}

/* --- the merge queue -------------------------------------------------------------------------- */

/* As in land_prepare.c. Only a new worktree needs the setup. */
static enum land_verdict check(struct fresh_world *w, struct fresh_clone *c, bool is_broken)
{
    bool is_cold = w->failed_commit != 0;
    if (!is_cold && c->build != NO_BUILD)
        return c->build == SOUND_BUILD ? LAND_CHECK_PASSED : LAND_CHECK_FAILED;

    c->build = NO_BUILD;
    if (w->has_outage)
        return LAND_CHECK_MISSING;
    if (!is_cold)
        c->build = is_broken ? BROKEN_BUILD : SOUND_BUILD;
    return is_broken ? LAND_CHECK_FAILED : LAND_CHECK_PASSED;
}

/* A failure of the target branch counts only in a fresh worktree. */
static enum land_verdict check_target(struct fresh_world *w, struct fresh_clone *c)
{
    if (c->build == BROKEN_BUILD)
        c->build = NO_BUILD;
    return check(w, c, w->is_broken);
}

static enum land_outcome land(struct fresh_world *w, struct fresh_clone *c, enum fresh_work work)
{
    bool is_broken = work == BREAKING_WORK || (w->is_broken && work != FIXING_WORK);
    struct land_plan plan = {
        .is_rule_known = true, .lands = true, .checks = true, .has_commit = true};
    struct land_steps steps;
    struct land_order order = land_steps_begin(&steps, plan);
    while (order.step != LAND_FINISH) {
        struct land_step_event event = {.answer = LAND_OK};
        if (order.step == LAND_FIND_WORK) {
            event.answer = LAND_ABSENT;
        } else if (order.step == LAND_CHECK_RESULT) {
            event.answer = LAND_CHECK_ENDED;
            event.verdict = check(w, c, is_broken);
        } else if (order.step == LAND_CHECK_TARGET) {
            event.answer = LAND_CHECK_ENDED;
            event.verdict = check_target(w, c);
        } else if (order.step == LAND_MOVE) {
            w->tip++;
            w->is_broken = is_broken;
            c->has_warm_work |= w->failed_commit == 0;
        }
        order = land_steps_next(&steps, event);
    }
    return order.outcome;
}

/* --- a run ------------------------------------------------------------------------------------ */

/* As in leader_fresh_check.c. Returns whether the run may exit with 0. */
static bool check_afresh(struct fresh_world *w, struct fresh_clone *c)
{
    bool has_failure = w->failed_commit != 0;
    struct fresh_facts facts = {.has_warm_work = c->has_warm_work,
                                .has_failure = has_failure,
                                .has_moved_since = has_failure && w->failed_commit != w->tip,
                                .has_fix_task = w->fix != NO_FIX_TASK};
    if (!fresh_check_is_due(facts))
        return true;

    int result = w->is_broken ? ST_BYPASS_FAILS : ST_BYPASS_PASSES;
    if (w->has_outage)
        result = ST_BYPASS_UNCHECKED;
    else
        c->has_warm_work = false;

    struct fresh_orders orders = fresh_check_decide(facts, result);
    require(!w->has_outage || !(orders.records_failure || orders.offers_fix),
            "an outage is no verdict");
    if (orders.records_failure)
        w->failed_commit = w->tip;
    if (orders.offers_fix) {
        require(w->fix == NO_FIX_TASK, "a branch has one task for its fix");
        w->fix = FIX_ASKS;
    }
    if (orders.discards_worktrees)
        c->build = NO_BUILD;
    require(w->failed_commit == 0 || c->build == NO_BUILD, "no build outlives a failure");
    require(result != ST_BYPASS_FAILS || w->fix != NO_FIX_TASK, "a failure is pending");

    if (result == ST_BYPASS_PASSES) {
        w->failed_commit = 0;
        w->fix = NO_FIX_TASK;
    }
    return result == ST_BYPASS_PASSES;
}

/* As in leader_process.c, before an agent starts. */
static void seek_fix(struct fresh_world *w, struct fresh_clone *c)
{
    if (w->failed_commit != 0 && (w->work != NO_WORK || w->fix == FIX_IS_READY))
        (void)check_afresh(w, c);
}

static void do_ordinary_task(struct fresh_world *w, struct fresh_clone *c)
{
    if (w->work == NO_WORK)
        return;

    enum land_outcome outcome = land(w, c, w->work);
    require(outcome != LAND_RETURNED || w->work == BREAKING_WORK, "sound work is not sent back");
    if (outcome == LAND_DONE || outcome == LAND_RETURNED)
        w->work = NO_WORK;
}

static void do_tasks(struct fresh_world *w, struct fresh_clone *c)
{
    if (w->work != NO_WORK)
        (void)check_target(w, c); /* the preflight */
    seek_fix(w, c);
    do_ordinary_task(w, c);
    seek_fix(w, c);
    if (w->fix != FIX_IS_READY || w->has_outage)
        return;

    require(w->is_approved, "only a yes starts an agent");
    require(w->is_broken, "no agent starts for what is fixed");
    if (land(w, c, FIXING_WORK) == LAND_DONE)
        w->fix = NO_FIX_TASK;
    seek_fix(w, c);
    do_ordinary_task(w, c);
}

static bool run(struct fresh_world *w, unsigned clone)
{
    bool had_failure = w->failed_commit != 0;
    bool brings_fix = had_failure && (w->work == FIXING_WORK || w->fix == FIX_IS_READY);
    bool must_succeed = (!w->is_broken || brings_fix) && !w->has_outage && w->work != BREAKING_WORK;

    do_tasks(w, &w->clones[clone]);
    bool has_passed = check_afresh(w, &w->clones[clone]);
    if (must_succeed) {
        require(has_passed && w->work == NO_WORK && w->fix == NO_FIX_TASK,
                "after a fix, the next run exits with 0");
        require(w->failed_commit == 0, "after a fix, worktrees are reused again");
        search.recoveries += had_failure;
    }
    return true;
}

/* --- the other moves; each returns whether it is possible ------------------------------------- */

static bool run_and_kill(struct fresh_world *w, unsigned clone)
{
    bool has_work = w->work != NO_WORK || w->fix == FIX_IS_READY;
    do_tasks(w, &w->clones[clone]);
    return has_work;
}

static bool add_task(struct fresh_world *w, unsigned work)
{
    bool is_possible = w->work == NO_WORK && (work != FIXING_WORK || w->is_broken);
    w->work = (enum fresh_work)work;
    return is_possible;
}

static bool reply(struct fresh_world *w, unsigned answer)
{
    static const char *const texts[] = {[YES] = "Yes, please", [NO] = "no", [LATER] = "not yet"};
    if (w->fix != FIX_ASKS || !question_takes_answer(QUESTION, texts[answer]))
        return false;

    w->fix = FIX_IS_READY;
    w->is_approved = answer == YES;
    return true;
}

static bool cancel(struct fresh_world *w, unsigned unused)
{
    (void)unused;
    bool is_possible = w->fix != NO_FIX_TASK;
    w->fix = NO_FIX_TASK;
    return is_possible;
}

static bool commit(struct fresh_world *w, unsigned fixes)
{
    bool is_possible = w->is_broken;
    w->is_broken = !fixes;
    w->tip++;
    return is_possible;
}

static bool set_outage(struct fresh_world *w, unsigned begins)
{
    bool is_possible = w->has_outage != (begins != 0);
    w->has_outage = begins != 0;
    return is_possible;
}

static const struct fresh_move {
    const char *name;
    bool (*play)(struct fresh_world *w, unsigned argument);
    unsigned argument;
} moves[] = {
    {"the operator adds a task that breaks the build", add_task, BREAKING_WORK},
    {"the operator adds a harmless task", add_task, HARMLESS_WORK},
    {"the operator adds a fix, or an undo", add_task, FIXING_WORK},
    {"the first clone runs", run, 0},
    {"the second clone runs", run, 1},
    {"the first clone runs, and is killed before its last check", run_and_kill, 0},
    {"the operator replies yes", reply, YES},
    {"the operator replies no", reply, NO},
    {"the operator replies something else", reply, LATER},
    {"the operator cancels the task for the fix", cancel, 0},
    {"the operator commits a fix", commit, true},
    {"the operator commits something else", commit, false},
    {"the registry goes down", set_outage, true},
    {"the registry is back", set_outage, false},
};

/* --- the search ------------------------------------------------------------------------------- */

static void explore(const struct fresh_world *w)
{
    if (search.depth == search.depth_max) {
        search.count++;
        return;
    }

    for (size_t i = 0; i < sizeof moves / sizeof *moves; i++) {
        struct fresh_world next = *w;
        search.names[search.depth++] = moves[i].name;
        if (moves[i].play(&next, moves[i].argument))
            explore(&next);
        search.depth--;
    }
}

int main(int argc, char **argv)
{
    uint64_t count = 0;
    struct st_str word = st_str_of(argc == 2 ? argv[1] : "");
    if (!st_take_digits(&word, MOVES_MAX, &count) || word.n > 0) {
        (void)fputs("usage: fresh MOVES\n", stderr);
        return 2;
    }

    /* Short series come first, so a fault is shown with its shortest one. */
    for (search.depth_max = 1; search.depth_max <= count; search.depth_max++)
        explore(&(struct fresh_world){.tip = 1});
    require(search.recoveries > 0, "some run follows a failure and its fix");
    printf("%zu series, no fault\n", search.count);
    return 0;
}
