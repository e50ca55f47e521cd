/*
 * land_queue.c - chooses the next task, and decides what happens to one that cannot land now.
 *
 * Such a task is *set aside*, in memory only, and the queue goes on. So a fix gets its turn while the
 * target is red. Each target has one case in `pending` for as long as one of its tasks is set aside.
 */
#include "landing/lander.h"

#include "host/retrying.h"
#include "store/system/alloc.h"
#include "store/system/trace.h"

#include <stdlib.h>

/* If the check cannot run or Git fails this often in a row, a person is asked. */
#define TRIES_MAX    3
#define TRY_PAUSE_MS 500
/* How soon a lander asks again for a turn that another one has. */
#define BUSY_PAUSE_MS 200
/* A task that is set aside is tried again after a pause, which doubles up to these limits. */
#define FIRST_PAUSE_MS       1000
#define LOOK_PAUSE_MS_MAX    16000
#define TROUBLE_PAUSE_MS_MAX (10ull * 60 * 1000)
/* How soon an idle lander notices a signal, or that its reader has gone. */
#define IDLE_STEP_MS 1000
/* How long a lander without --follow waits for a ledger that does not answer. */
#define PATIENCE_MS 30000

struct aside {
    char task[STRATA_TASK_SIZE], target[STRATA_NAME_SIZE_MAX + 1];
    uint64_t token;
    enum land_outcome why;
    struct land_hash red; /* for LAND_RED: the target's commit */
    unsigned tries;       /* that have ended for this reason */
    uint64_t due_ms;      /* on ST_CLOCK_AWAKE */
    bool has_case;
    bool is_queued; /* the last look at the queue has found it */
};

struct land_queue {
    struct lander *lander;
    uint64_t until_ms; /* no task that waits for a person is tried again after this */
    struct aside *asides;
    size_t count, cap;

    /* from the last look */
    size_t queued;
    bool has_next;
    strata_landing next; /* with texts from land_format() */
};

static uint64_t now_ms(void)
{
    return st_clock_ms(ST_CLOCK_AWAKE);
}

/* --- tasks that are set aside ----------------------------------------------------------------- */

static struct aside *aside_of(struct land_queue *q, const strata_landing *task)
{
    for (size_t i = 0; i < q->count; i++) {
        struct aside *a = &q->asides[i];
        if (a->token == task->token && strcmp(a->task, task->id) == 0 &&
            strcmp(a->target, task->rule.target) == 0)
            return a;
    }
    return NULL;
}

static struct aside *aside_add(struct land_queue *q, const strata_landing *task)
{
    out_need_memory(st_grow(&q->asides, &q->cap, q->count + 1, sizeof *q->asides));
    struct aside *a = &q->asides[q->count++];
    *a = (struct aside){.token = task->token};
    (void)snprintf(a->task, sizeof a->task, "%s", task->id);
    (void)snprintf(a->target, sizeof a->target, "%s", task->rule.target);
    return a;
}

static void aside_remove(struct land_queue *q, struct aside *a)
{
    *a = q->asides[--q->count];
}

static bool is_trouble(const struct aside *a)
{
    return a->why == LAND_TROUBLE || a->why == LAND_REFUSED;
}

/* Whether the lander itself will get further with it, without a person. */
static bool will_pass(const struct aside *a)
{
    return a->why == LAND_BUSY || (is_trouble(a) && a->tries < TRIES_MAX);
}

static bool may_try_again(const struct land_queue *q, const struct aside *a)
{
    return will_pass(a) || a->due_ms <= q->until_ms;
}

static uint64_t pause_of(const struct aside *a)
{
    if (a->why == LAND_BUSY)
        return BUSY_PAUSE_MS;
    if (will_pass(a))
        return TRY_PAUSE_MS;

    uint64_t most_ms = is_trouble(a) ? TROUBLE_PAUSE_MS_MAX : LOOK_PAUSE_MS_MAX;
    uint64_t pause_ms = FIRST_PAUSE_MS;
    for (unsigned i = 1; i < a->tries && pause_ms < most_ms; i++)
        pause_ms *= 2;
    return pause_ms < most_ms ? pause_ms : most_ms;
}

/* The reason why they could not land may be gone. */
static void forget_target(struct land_queue *q, const char *target, bool only_red)
{
    for (size_t i = q->count; i-- > 0;) {
        struct aside *a = &q->asides[i];
        if (strcmp(a->target, target) == 0 && (!only_red || a->why == LAND_RED))
            aside_remove(q, a);
    }
}

/* --- cases ------------------------------------------------------------------------------------ */

static int open_case(struct land_queue *q, const struct aside *a, const char *text)
{
    strata_landing_halt halt = {
        .size = sizeof halt, .target = a->target, .task = a->task, .text = text};
    halt.kind = a->why == LAND_EDITS ? STRATA_HOLD_EDITS : STRATA_HOLD_CANNOT;
    halt.push_refused = a->why == LAND_REFUSED;
    if (a->why == LAND_RED) {
        halt.kind = STRATA_HOLD_RED;
        halt.task = NULL;
        halt.commit = a->red.text;
    }
    return strata_landing_hold(q->lander->host->s, &halt);
}

static bool needs_case(const struct land_queue *q, const char *target)
{
    for (size_t i = 0; i < q->count; i++)
        if (q->asides[i].has_case && strcmp(q->asides[i].target, target) == 0)
            return true;
    return false;
}

static int list_held_target(void *targets, const strata_landing_halt *halt)
{
    return json_object_set_new_nocheck(targets, halt->target, json_true()) == 0 ? 0
                                                                                : STRATA_NO_MEMORY;
}

static int drop_queued_target(void *targets, const strata_landing *task)
{
    (void)json_object_del(targets, task->rule.target);
    return 0;
}

/* A person who closes a case asks for a new try. A case for which no task waits is over. */
static int review_cases(struct land_queue *q)
{
    strata *s = q->lander->host->s;
    json_t *held = json_object();
    int code = strata_landing_hold_each(s, list_held_target, held);

    for (size_t i = q->count; code == STRATA_OK && i-- > 0;) {
        struct aside *a = &q->asides[i];
        if (a->has_case && json_object_get(held, a->target) == NULL) {
            q->lander->red = (struct land_hash){{0}};
            aside_remove(q, a);
        }
    }

    if (code == STRATA_OK && json_object_size(held) > 0)
        code = strata_landing_each(s, drop_queued_target, held);
    for (void *at = json_object_iter(held); code == STRATA_OK && at != NULL;
         at = json_object_iter_next(held, at))
        code = strata_landing_resume(s, json_object_iter_key(at));

    json_decref(held);
    return code;
}

/* --- choosing --------------------------------------------------------------------------------- */

static strata_landing copy_of(struct land_git *g, const strata_landing *task)
{
    strata_landing copy = *task;
    const char **texts[] = {&copy.id,          &copy.title,      &copy.agent,
                            &copy.commit,      &copy.branch,     &copy.dir,
                            &copy.base,        &copy.result,     &copy.result_of,
                            &copy.rule.target, &copy.rule.check, &copy.rule.method};
    for (size_t i = 0; i < sizeof texts / sizeof texts[0]; i++)
        *texts[i] = land_format(g, "%s", *texts[i]);
    return copy;
}

/* While a task pauses for a moment, the later ones of its target keep their places behind it. */
static bool target_pauses(const struct land_queue *q, const char *target)
{
    for (size_t i = 0; i < q->count; i++) {
        const struct aside *a = &q->asides[i];
        if (a->is_queued && will_pass(a) && strcmp(a->target, target) == 0)
            return true;
    }
    return false;
}

static int consider(void *arg, const strata_landing *task)
{
    struct land_queue *q = arg;
    struct aside *a = aside_of(q, task);
    bool is_due = a == NULL || (a->due_ms <= now_ms() && may_try_again(q, a));

    if (!q->has_next && is_due && !target_pauses(q, task->rule.target)) {
        q->next = copy_of(&q->lander->git, task);
        q->has_next = true;
    }
    if (a != NULL)
        a->is_queued = true;
    q->queued++;
    return 0;
}

static int look(struct land_queue *q)
{
    int code = review_cases(q);
    if (code != STRATA_OK)
        return code;

    q->queued = 0;
    q->has_next = false;
    for (size_t i = 0; i < q->count; i++)
        q->asides[i].is_queued = false;
    code = strata_landing_each(q->lander->host->s, consider, q);

    for (size_t i = q->count; code == STRATA_OK && i-- > 0;)
        if (!q->asides[i].is_queued)
            aside_remove(q, &q->asides[i]);
    return code;
}

/* --- one task --------------------------------------------------------------------------------- */

static void report_aside(struct land_queue *q, const struct aside *a, const char *trouble)
{
    struct land_git *g = &q->lander->git;
    struct landing_event event = {.kind = LANDING_TROUBLE, .explanation = trouble};

    if (a->why == LAND_BUSY) {
        event.kind = LANDING_DELAYED;
        event.reason = LANDING_OTHER_LANDER;
        event.explanation = "waits for another lander";
    } else if (a->why == LAND_EDITS) {
        event.kind = LANDING_DELAYED;
        event.reason = LANDING_EDITS;
    } else if (a->why == LAND_RED) {
        event.kind = LANDING_HALTED;
        event.commit = a->red.text;
        event.explanation = land_format(g, "%s itself fails the check", a->target);
    } else if (a->why == LAND_UNKNOWN) {
        event.reason = LANDING_RULE_UNKNOWN;
        event.explanation =
            "cannot land here: this machine lacks the target or the check of its rule, or "
            "another part";
    }
    land_report(q->lander, &q->next, event);
}

static int set_aside(struct land_queue *q, enum land_outcome why)
{
    struct lander *l = q->lander;
    struct aside *a = aside_of(q, &q->next);
    if (a == NULL)
        a = aside_add(q, &q->next);

    bool was_told = a->why == why && !will_pass(a);
    bool was_busy = a->why == LAND_BUSY;
    a->tries = a->why == why ? a->tries + 1 : 1;
    a->why = why;
    a->red = l->red;
    a->due_ms = now_ms() + pause_of(a);
    a->has_case = !will_pass(a) && why != LAND_UNKNOWN;

    bool is_news = why == LAND_BUSY ? !was_busy : !was_told && !will_pass(a);
    if (why != LAND_BUSY || is_news)
        ST_TRACE("land: task %s is set aside after %u tries", a->task, a->tries);
    if (is_news)
        report_aside(q, a, l->git.trouble);

    /* Without a text, the target was known to be red, and has its case. */
    bool has_more_to_say = a->has_case && !was_told && l->git.trouble != NULL;
    return has_more_to_say ? open_case(q, a, l->git.trouble) : STRATA_OK;
}

/* The same commit on the same target would fail again. So a look at the target is enough. */
static bool is_still_red(struct land_queue *q)
{
    struct aside *a = aside_of(q, &q->next);
    if (a == NULL || a->why != LAND_RED)
        return false;

    struct land_target target;
    bool is_same = q->lander->red_check == tree_rules_mark(&q->lander->rules) &&
                   land_target_read(&q->lander->git, a->target, &target) &&
                   strcmp(target.tip.text, a->red.text) == 0;
    if (!is_same) {
        forget_target(q, q->next.rule.target, true);
        return false;
    }

    a->tries++;
    uint64_t due_ms = now_ms() + pause_of(a);
    for (size_t i = 0; i < q->count; i++)
        if (q->asides[i].why == LAND_RED && strcmp(q->asides[i].target, a->target) == 0)
            q->asides[i].due_ms = due_ms;
    return true;
}

static int after_end(struct land_queue *q, bool has_landed)
{
    const char *target = q->next.rule.target;
    struct aside *a = aside_of(q, &q->next);
    if (a != NULL)
        aside_remove(q, a);
    if (has_landed)
        forget_target(q, target, true);

    return needs_case(q, target) ? STRATA_OK : strata_landing_resume(q->lander->host->s, target);
}

static int work_on_next(struct land_queue *q)
{
    struct lander *l = q->lander;
    size_t done_before = l->done_count;
    if (tree_rules_read(l->host->s, q->next.id, l->run_setup, &l->rules) != STRATA_OK) {
        land_failed(l);
        return l->error.code;
    }

    land_git_begin(&l->git);
    if (is_still_red(q))
        return STRATA_OK;

    enum land_outcome outcome = LAND_UNKNOWN;
    if (q->next.rule.known && land_turn_take(l, q->next.rule.target, &outcome))
        outcome = land_attempt(l, &q->next);

    if (outcome == LAND_FAILED)
        return l->error.code;
    if (outcome == LAND_AGAIN)
        return STRATA_OK;

    int code =
        outcome == LAND_ENDED ? after_end(q, l->done_count > done_before) : set_aside(q, outcome);
    if (code != STRATA_OK)
        land_failed(l);
    return code;
}

/* --- the loop --------------------------------------------------------------------------------- */

/* When the next task that is set aside may be tried. UINT64_MAX: never. */
static uint64_t next_due_ms(const struct land_queue *q)
{
    uint64_t due_ms = UINT64_MAX;
    for (size_t i = 0; i < q->count; i++)
        if (may_try_again(q, &q->asides[i]) && q->asides[i].due_ms < due_ms)
            due_ms = q->asides[i].due_ms;
    return due_ms;
}

static bool must_end(const struct lander *l)
{
    if (host_end_asked != 0)
        return true;

    int streams = l->follows ? st_streams_wait(false, false, 0) : 0;
    return streams > 0 && (streams & ST_OUTPUT_GONE) != 0;
}

/* Returns when a record has come after the cursor, or at `due_ms`. */
static void rest(struct lander *l, uint64_t cursor, uint64_t due_ms)
{
    uint64_t end = cursor;
    do {
        uint64_t left_ms = due_ms > now_ms() ? due_ms - now_ms() : 1;
        (void)strata_events_wait(l->host->s, cursor,
                                 left_ms < IDLE_STEP_MS ? (uint32_t)left_ms : IDLE_STEP_MS);
    } while (!must_end(l) && now_ms() < due_ms &&
             strata_events_end(l->host->s, &end) == STRATA_OK && end == cursor);
}

static bool pauses(const struct land_queue *q)
{
    for (size_t i = 0; i < q->count; i++)
        if (will_pass(&q->asides[i]))
            return true;
    return false;
}

static void become_idle(struct land_queue *q)
{
    struct lander *l = q->lander;
    l->host->update_files(l->host);
    l->host->show_notices(l->host);
    if (l->follows)
        land_report(l, NULL,
                    (struct landing_event){.kind = LANDING_IDLE,
                                           .explanation = "waiting for tasks to land"});
}

static int work(struct land_queue *q)
{
    struct lander *l = q->lander;
    uint64_t well_ms = now_ms();
    size_t idle_at = SIZE_MAX; /* the count of events when the lander last said that it is idle */

    while (!must_end(l)) {
        st_arena_reset(&l->git.texts);
        l->git.options = NULL;

        uint64_t cursor = 0;
        int code = strata_events_end(l->host->s, &cursor);
        if (code == STRATA_OK)
            code = look(q);
        if (code != STRATA_OK)
            land_failed(l);
        else if (q->has_next)
            code = work_on_next(q);

        if (code != STRATA_OK &&
            !host_try_again(l->host, code, well_ms, l->follows ? UINT64_MAX : PATIENCE_MS))
            return code;
        if (code == STRATA_OK)
            well_ms = now_ms();
        if (code != STRATA_OK || q->has_next)
            continue;

        land_turn_end(l);
        strata_lander_step(l->host->s, NULL, NULL);
        uint64_t due_ms = next_due_ms(q);
        if (!l->follows && due_ms == UINT64_MAX)
            break;
        if (idle_at != l->event_count && !pauses(q)) {
            become_idle(q);
            idle_at = l->event_count;
        }
        rest(l, cursor, due_ms);
    }
    return STRATA_OK;
}

int land_queue_work(struct lander *l, struct landing_summary *summary)
{
    uint64_t until_ms = l->follows ? UINT64_MAX : now_ms() + l->options->wait_ms;
    struct land_queue q = {.lander = l, .until_ms = until_ms};
    int code = work(&q);
    land_turn_end(l);

    summary->left_count = q.queued;
    if (q.count > 0) {
        summary->obstacle = q.asides[0].why;
        summary->target = host_format(l->host, "%s", q.asides[0].target);
    }

    free(q.asides);
    return code;
}
