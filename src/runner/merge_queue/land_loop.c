/* land_loop.c - looks at the workspace for the queue (land_queue.h), and carries its orders out. */
#include "api/internal/merge_queue.h"
#include "runner/merge_queue/lander.h"

#include "actions/output/landing_output.h"
#include "base/os/trace.h"
#include "base/util/alloc.h"
#include "runner/host/retrying.h"

#include <stdlib.h>

/* How soon an idle lander notices a signal, or that its reader has gone. Each run waits for that at its end. */
#define IDLE_STEP_MS 40
/* How long a lander without --follow waits for a ledger that does not answer. */
#define PATIENCE_MS 30000

/* What one look has found. The texts come from land_format(). */
struct land_look {
    struct land_git *git;
    uint64_t cursor; /* the end of the records before it */
    strata_landing *tasks;
    struct land_entry *entries; /* one for each task */
    const char **cases;
    const json_t *guarded; /* the lander's; such tasks are left out */
    size_t task_count, task_cap, entry_cap, case_count, case_cap;
};

struct land_loop {
    struct lander *lander;
    struct land_look look;
    const strata_landing *task;    /* the one that the queue has chosen */
    bool has_read_rules;           /* of that task */
    struct land_queue_event event; /* the last one, or the answer to come */
    bool has_answer, has_ended;
};

static uint64_t now_ms(void)
{
    return st_clock_ms(ST_CLOCK_AWAKE);
}

/* --- looking ---------------------------------------------------------------------------------- */

static int note_case(void *arg, const struct st_landing_halt *halt)
{
    struct land_look *look = arg;
    out_need_memory(
        st_grow(&look->cases, &look->case_cap, look->case_count + 1, sizeof *look->cases));
    look->cases[look->case_count++] = land_format(look->git, "%s", halt->target);
    return 0;
}

static int note_task(void *arg, const strata_landing *task)
{
    struct land_look *look = arg;
    if (json_object_get(look->guarded, task->id) != NULL)
        return 0;

    size_t index = look->task_count++;
    out_need_memory(st_grow(&look->tasks, &look->task_cap, index + 1, sizeof *look->tasks));
    out_need_memory(st_grow(&look->entries, &look->entry_cap, index + 1, sizeof *look->entries));

    look->tasks[index] = land_task_copy(look->git, task);
    return 0;
}

/* Leaves out the tasks that are held back. */
static void make_entries(struct lander *l, struct land_look *look)
{
    land_hold_back(l, look->tasks, look->task_count);

    size_t count = 0;
    for (size_t i = 0; i < look->task_count; i++) {
        strata_landing task = look->tasks[i];
        if (land_is_held_back(l, task.id))
            continue;

        look->tasks[count] = task;
        look->entries[count] =
            (struct land_entry){.task = task.id,
                                .target = task.rule.target,
                                .token = task.token,
                                .has_precedence = land_has_precedence(l, task.id)};
        count++;
    }
    look->task_count = count;
}

static int look_at_workspace(struct land_loop *loop)
{
    strata *s = loop->lander->host->s;
    struct land_look *look = &loop->look;
    st_arena_reset(&look->git->texts);
    look->git->settings = NULL;
    look->task_count = look->case_count = 0;
    loop->has_read_rules = false;

    json_decref(loop->lander->guarded);
    loop->lander->guarded = NULL;

    int code = strata_events_end(s, &look->cursor);
    if (code == STRATA_OK)
        code = out_landing_guarded(s, &loop->lander->guarded);
    look->guarded = loop->lander->guarded;
    if (code == STRATA_OK)
        code = st_landing_hold_each(s, note_case, look);
    if (code == STRATA_OK)
        code = strata_landing_each(s, note_task, look);
    if (code == STRATA_OK)
        make_entries(loop->lander, look);

    loop->event = (struct land_queue_event){.kind = LAND_QUEUE_LOOKED,
                                            .entries = look->entries,
                                            .entry_count = look->task_count,
                                            .cases = look->cases,
                                            .case_count = look->case_count};
    return code;
}

/* --- the chosen task -------------------------------------------------------------------------- */

/* Both questions of the queue are about this task, and need its rules. */
static int begin_answer(struct land_loop *loop, size_t chosen, enum land_queue_event_kind kind)
{
    struct lander *l = loop->lander;
    loop->event = (struct land_queue_event){.kind = kind, .entry = loop->look.entries[chosen]};
    loop->has_answer = true;
    if (loop->has_read_rules)
        return STRATA_OK;

    loop->task = &loop->look.tasks[chosen];
    loop->has_read_rules = true;
    int code = tree_rules_read(l->host->s, loop->task->id, l->run_setup, &l->rules);
    if (code == STRATA_OK)
        land_git_begin(&l->git);
    return code;
}

static int read_target(struct land_loop *loop, size_t chosen)
{
    struct lander *l = loop->lander;
    int code = begin_answer(loop, chosen, LAND_QUEUE_TARGET_READ);

    struct land_target target;
    if (code == STRATA_OK && land_target_read(&l->git, loop->task->rule.target, &target))
        loop->event.target = land_sighting_of(l, &target);
    return code;
}

static int attempt(struct land_loop *loop, size_t chosen)
{
    struct lander *l = loop->lander;
    int code = begin_answer(loop, chosen, LAND_QUEUE_ATTEMPT_ENDED);
    if (code != STRATA_OK)
        return code;

    size_t events_before = l->event_count;
    size_t lost_before = l->lost_count;
    l->git.remote_is_away = false;
    l->later_ms = 0;
    loop->event.outcome = land_attempt(l, loop->task, &loop->event.target);
    if (loop->event.outcome == LAND_TROUBLE && l->git.remote_is_away)
        loop->event.outcome = LAND_AWAY;

    loop->event.later_ms = l->later_ms;
    loop->event.has_told = l->event_count > events_before;
    loop->event.has_lost_race = l->lost_count > lost_before;
    return loop->event.outcome == LAND_FAILED ? l->error.code : STRATA_OK;
}

static void report_aside(const struct land_loop *loop, enum land_outcome why)
{
    struct land_git *g = &loop->lander->git;
    struct landing_event event = {.kind = LANDING_TROUBLE, .explanation = g->trouble};

    if (why == LAND_BUSY) {
        event.kind = LANDING_DELAYED;
        event.reason = LANDING_OTHER_LANDER;
        event.explanation = "waits for another `strata land`";
    } else if (why == LAND_EDITS) {
        event.kind = LANDING_DELAYED;
        event.reason = LANDING_EDITS;
    } else if (why == LAND_RED) {
        event.kind = LANDING_HALTED;
        event.commit = loop->event.target.commit;
        event.explanation = land_format(g, "%s itself fails the check", loop->task->rule.target);
    } else if (why == LAND_UNKNOWN) {
        event.reason = LANDING_RULE_UNKNOWN;
        event.explanation = "cannot land here: the target branch, the check or another landing "
                            "setting is not configured on this machine";
    }
    land_report(loop->lander, loop->task, event);
}

static int open_case(const struct land_loop *loop, enum land_outcome why)
{
    struct lander *l = loop->lander;
    struct st_landing_halt halt = {.target = loop->task->rule.target,
                                   .kind = why == LAND_EDITS ? ST_HOLD_EDITS : ST_HOLD_CANNOT,
                                   .task = loop->task->id,
                                   .text = l->git.trouble,
                                   .push_refused = why == LAND_REFUSED,
                                   .fetch_failed = why == LAND_AWAY};
    if (why == LAND_RED) {
        halt.kind = ST_HOLD_RED;
        halt.task = NULL;
        halt.commit = loop->event.target.commit;
    }
    return st_landing_hold(l->host->s, &halt);
}

/* --- the loop --------------------------------------------------------------------------------- */

static bool must_end(const struct lander *l)
{
    if (host_end_asked != 0)
        return true;

    int streams = l->follows ? st_streams_wait(false, false, 0) : 0;
    return streams > 0 && (streams & ST_OUTPUT_GONE) != 0;
}

/* Returns when a record has come after the cursor, when a precedence has lapsed, or at `due_ms`. */
static void rest(struct lander *l, uint64_t cursor, uint64_t due_ms)
{
    uint64_t end = cursor;
    do {
        uint64_t left_ms = due_ms > now_ms() ? due_ms - now_ms() : 1;
        (void)strata_events_wait(l->host->s, cursor,
                                 left_ms < IDLE_STEP_MS ? (uint32_t)left_ms : IDLE_STEP_MS);
    } while (!must_end(l) && !land_precedence_hear(l) && now_ms() < due_ms &&
             strata_events_end(l->host->s, &end) == STRATA_OK && end == cursor);
}

static void become_idle(struct lander *l)
{
    l->host->update_files(l->host);
    l->host->show_notices(l->host);
    if (l->follows)
        land_report(l, NULL,
                    (struct landing_event){.kind = LANDING_IDLE,
                                           .explanation = "waiting for tasks to land"});
}

static int obey(struct land_loop *loop, const struct land_queue_order *order, size_t chosen)
{
    struct lander *l = loop->lander;
    switch (order->kind) {
    case LAND_QUEUE_READ_TARGET:
        return read_target(loop, chosen);
    case LAND_QUEUE_ATTEMPT:
        return attempt(loop, chosen);
    case LAND_QUEUE_OPEN_CASE:
        return open_case(loop, order->why);
    case LAND_QUEUE_CLOSE_CASE:
        return st_landing_resume(l->host->s, order->target);
    case LAND_QUEUE_TRACE_ASIDE:
        ST_TRACE("land: task %s is set aside after %u tries", loop->task->id, order->tries);
        break;
    case LAND_QUEUE_TELL_ASIDE:
        report_aside(loop, order->why);
        break;
    case LAND_QUEUE_GIVE_PRECEDENCE:
        land_precedence_give(l, loop->task);
        break;
    case LAND_QUEUE_END_PRECEDENCE:
        land_precedence_end(l, loop->task->id);
        break;
    case LAND_QUEUE_END_TURN:
        land_turn_end(l);
        land_show_held_back(l);
        break;
    case LAND_QUEUE_SAY_IDLE:
        become_idle(l);
        break;
    case LAND_QUEUE_REST:
        rest(l, loop->look.cursor, order->until_ms);
        break;
    case LAND_QUEUE_END:
        loop->has_ended = true;
        break;
    }
    return STRATA_OK;
}

/* One look, and all that follows from it. Keeps the error of a call that fails. */
static int take_round(struct land_loop *loop)
{
    struct lander *l = loop->lander;
    struct land_queue_orders orders = {0};
    l->error.code = STRATA_OK;

    int code = look_at_workspace(loop);
    loop->has_answer = true;
    while (code == STRATA_OK && loop->has_answer) {
        out_need_memory(land_queue_next(&l->queue, &loop->event, now_ms(), &orders));
        loop->has_answer = false;
        for (size_t i = 0; code == STRATA_OK && i < orders.count; i++)
            code = obey(loop, &orders.list[i], orders.chosen);
    }

    if (code != STRATA_OK && l->error.code == STRATA_OK)
        land_failed(l);
    return code;
}

static int take_rounds(struct land_loop *loop)
{
    struct lander *l = loop->lander;
    uint64_t patience_ms = l->follows ? UINT64_MAX : PATIENCE_MS;
    uint64_t well_ms = now_ms();

    while (!loop->has_ended && !must_end(l)) {
        int code = take_round(loop);
        if (code == STRATA_OK)
            well_ms = now_ms();
        else if (!host_try_again(l->host, code, well_ms, patience_ms))
            return code;
    }
    return STRATA_OK;
}

/* To wait for the forge is the usual course, so any other obstacle matters more. */
static void note_obstacle(struct lander *l, struct landing_summary *summary)
{
    for (size_t i = 0; i < l->queue.count; i++) {
        const struct land_aside *a = &l->queue.asides[i];
        summary->obstacle = a->why;
        summary->target = host_format(l->host, "%s", a->target);
        if (a->why != LAND_REQUESTED && a->why != LAND_FULL)
            return;
    }
}

int land_loop_run(struct lander *l, struct landing_summary *summary)
{
    l->queue = land_queue_begin(st_alloc_libc(), l->follows, l->options->wait_ms, now_ms());
    if (l->options->ask_pause_ms != 0)
        l->queue.ask_pause_ms = l->options->ask_pause_ms;
    l->precedence = land_precedence_begin(l->options->run_link);
    struct land_loop loop = {.lander = l, .look = {.git = &l->git}};
    int code = take_rounds(&loop);
    land_turn_end(l);

    summary->guarded_count = json_object_size(l->guarded);
    summary->left_count = loop.look.task_count + summary->guarded_count;
    note_obstacle(l, summary);

    json_decref(l->guarded);
    free(loop.look.tasks);
    free(loop.look.entries);
    free(loop.look.cases);
    land_queue_release(&l->queue);
    land_precedence_release(&l->precedence);
    return code;
}
