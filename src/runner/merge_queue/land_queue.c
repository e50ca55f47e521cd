/* land_queue.c - see land_queue.h. */
#include "runner/merge_queue/land_queue.h"

/* If the check cannot run or Git fails this often in a row, a person is asked. */
#define TRIES_MAX    3
#define TRY_PAUSE_MS 500
/* How soon a lander asks again for a turn that another one has. */
#define BUSY_PAUSE_MS 200
/* A task that is set aside is tried again after a pause, which doubles up to these limits. */
#define FIRST_PAUSE_MS       1000
#define LOOK_PAUSE_MS_MAX    16000
#define TROUBLE_PAUSE_MS_MAX (10ull * 60 * 1000)
/* The pause between two questions to the forge grows by its first length after so many, up to a limit. */
#define ASKS_PER_GROWTH 10
#define ASK_GROWTH_MAX  10
/* A look ends with at most this many orders that close no case. */
#define CLOSING_ORDERS_MAX 3

static void give(struct land_queue_orders *orders, struct land_queue_order order)
{
    ST_ASSERT(orders->count < LAND_QUEUE_ORDERS_MAX);
    orders->list[orders->count++] = order;
}

static void give_plain(struct land_queue_orders *orders, enum land_queue_order_kind kind)
{
    give(orders, (struct land_queue_order){.kind = kind});
}

/* Only a damaged rule has a target that is longer than a name. The state keeps its beginning. */
static bool is_same_name(const char *a, const char *b)
{
    return strncmp(a, b, STRATA_NAME_SIZE_MAX) == 0;
}

/* `to` is zeroed. */
static void copy_text(char *to, size_t size, const char *text)
{
    memcpy(to, text, strnlen(text, size - 1));
}

bool land_queue_knows_red(const struct land_queue *q, const struct land_sighting *target)
{
    return target->commit[0] != '\0' && strcmp(q->red.commit, target->commit) == 0 &&
           q->red.rules_mark == target->rules_mark;
}

/* --- tasks that are set aside ----------------------------------------------------------------- */

static struct land_aside *aside_of(struct land_queue *q, const struct land_entry *entry)
{
    for (size_t i = 0; i < q->count; i++) {
        struct land_aside *a = &q->asides[i];
        if (a->token == entry->token && is_same_name(a->task, entry->task) &&
            is_same_name(a->target, entry->target))
            return a;
    }
    return NULL;
}

/* NULL: out of memory. */
static struct land_aside *aside_add(struct land_queue *q, const struct land_entry *entry)
{
    struct land_aside *asides =
        st_alloc_grow(q->alloc, q->asides, &q->cap, q->count + 1, sizeof *asides);
    if (asides == NULL)
        return NULL;
    q->asides = asides;

    struct land_aside *a = &q->asides[q->count++];
    memset(a, 0, sizeof *a);
    a->token = entry->token;
    copy_text(a->task, sizeof a->task, entry->task);
    copy_text(a->target, sizeof a->target, entry->target);
    return a;
}

static void aside_remove(struct land_queue *q, struct land_aside *a)
{
    *a = q->asides[--q->count];
}

static bool awaits_remote(const struct land_aside *a)
{
    return a->why == LAND_REFUSED || a->why == LAND_AWAY;
}

static bool is_trouble(const struct land_aside *a)
{
    return a->why == LAND_TROUBLE || awaits_remote(a);
}

/* Whether the lander itself will get further with it, without a person. */
static bool will_pass(const struct land_aside *a)
{
    return a->why == LAND_BUSY || (is_trouble(a) && a->tries < TRIES_MAX);
}

static bool may_try_again(const struct land_queue *q, const struct land_aside *a)
{
    return will_pass(a) || a->due_ms <= q->until_ms;
}

static bool is_due(const struct land_queue *q, const struct land_aside *a, uint64_t now_ms)
{
    return a->due_ms <= now_ms && may_try_again(q, a) && !a->has_had_turn;
}

static uint64_t pause_of(const struct land_aside *a)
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

static bool is_red_on(const struct land_aside *a, const char *target)
{
    return a->why == LAND_RED && is_same_name(a->target, target);
}

/* The target has changed, so it may pass now. */
static void forget_red(struct land_queue *q, const char *target)
{
    for (size_t i = q->count; i-- > 0;) {
        struct land_aside *a = &q->asides[i];
        if (is_red_on(a, target))
            aside_remove(q, a);
    }
}

/* The remote has taken other work, so these tasks need not sit out their pauses. */
static void hasten_pushes(struct land_queue *q, const char *target, uint64_t now_ms)
{
    for (size_t i = 0; i < q->count; i++) {
        struct land_aside *a = &q->asides[i];
        if (awaits_remote(a) && is_same_name(a->target, target) && a->due_ms > now_ms)
            a->due_ms = now_ms;
    }
}

/* --- cases ------------------------------------------------------------------------------------ */

static bool needs_case(const struct land_queue *q, const char *target)
{
    for (size_t i = 0; i < q->count; i++)
        if (q->asides[i].has_case && is_same_name(q->asides[i].target, target))
            return true;
    return false;
}

static bool has_open_case(const struct land_queue_event *look, const char *target)
{
    for (size_t i = 0; i < look->case_count; i++)
        if (is_same_name(look->cases[i], target))
            return true;
    return false;
}

static bool has_entry_for(const struct land_queue_event *look, const char *target)
{
    for (size_t i = 0; i < look->entry_count; i++)
        if (is_same_name(look->entries[i].target, target))
            return true;
    return false;
}

static void close_case(struct land_queue_orders *orders, const char *target)
{
    give(orders, (struct land_queue_order){.kind = LAND_QUEUE_CLOSE_CASE, .target = target});
}

/* A person who closes a case asks for a new try. A case whose target has no task left is over. */
static void review_cases(struct land_queue *q, const struct land_queue_event *look,
                         struct land_queue_orders *orders)
{
    for (size_t i = q->count; i-- > 0;) {
        struct land_aside *a = &q->asides[i];
        if (a->has_case && !has_open_case(look, a->target)) {
            memset(&q->red, 0, sizeof q->red);
            aside_remove(q, a);
        }
    }

    for (size_t i = 0; i < look->case_count; i++) {
        bool has_room = orders->count < LAND_QUEUE_ORDERS_MAX - CLOSING_ORDERS_MAX;
        if (has_room && !has_entry_for(look, look->cases[i]))
            close_case(orders, look->cases[i]);
    }
}

/* --- choosing --------------------------------------------------------------------------------- */

/* While a task pauses for a moment, the later ones of its target keep their places behind it. */
static bool target_pauses(const struct land_queue *q, const char *target)
{
    for (size_t i = 0; i < q->count; i++) {
        const struct land_aside *a = &q->asides[i];
        if (a->is_queued && will_pass(a) && is_same_name(a->target, target))
            return true;
    }
    return false;
}

/* Returns the index of the first entry that may be tried now, or else the count. Forgets the tasks that
 * have left the queue. */
static size_t choose(struct land_queue *q, const struct land_queue_event *look, uint64_t now_ms)
{
    size_t chosen = look->entry_count;
    for (size_t i = 0; i < look->entry_count; i++) {
        const struct land_entry *entry = &look->entries[i];
        struct land_aside *a = aside_of(q, entry);
        bool may_be_tried = a == NULL || is_due(q, a, now_ms);

        if (i < chosen && may_be_tried && !target_pauses(q, entry->target))
            chosen = i;
        if (a != NULL)
            a->is_queued = true;
    }

    for (size_t i = q->count; i-- > 0;) {
        if (q->asides[i].is_queued)
            q->asides[i].is_queued = false;
        else
            aside_remove(q, &q->asides[i]);
    }
    return chosen;
}

/* When the next task that is set aside may be tried. UINT64_MAX: never. */
static uint64_t next_due_ms(const struct land_queue *q)
{
    uint64_t due_ms = UINT64_MAX;
    for (size_t i = 0; i < q->count; i++)
        if (may_try_again(q, &q->asides[i]) && q->asides[i].due_ms < due_ms)
            due_ms = q->asides[i].due_ms;
    return due_ms;
}

static bool pauses(const struct land_queue *q)
{
    for (size_t i = 0; i < q->count; i++)
        if (will_pass(&q->asides[i]))
            return true;
    return false;
}

static void begin_round(struct land_queue *q)
{
    for (size_t i = 0; i < q->count; i++)
        q->asides[i].has_had_turn = false;
}

/*
 * To try all tasks that need a person may take longer than their pauses. The first would then be due
 * again before the last was tried. New work behind them would never get its turn, and a run would never
 * see its lander idle. So each is tried once in a round, and a round that long ends with a pause.
 */
static void end_round(struct land_queue *q, uint64_t now_ms)
{
    bool is_behind = false;
    for (size_t i = 0; i < q->count; i++)
        is_behind |= q->asides[i].has_had_turn && q->asides[i].due_ms <= now_ms;

    uint64_t due_ms = now_ms + FIRST_PAUSE_MS;
    for (size_t i = 0; is_behind && i < q->count; i++)
        if (!will_pass(&q->asides[i]) && q->asides[i].due_ms < due_ms)
            q->asides[i].due_ms = due_ms;
    begin_round(q);
}

static void rest_or_end(struct land_queue *q, uint64_t now_ms, struct land_queue_orders *orders)
{
    end_round(q, now_ms);
    give_plain(orders, LAND_QUEUE_END_TURN);

    uint64_t due_ms = next_due_ms(q);
    if (!q->follows && due_ms == UINT64_MAX) {
        give_plain(orders, LAND_QUEUE_END);
        return;
    }

    if (!q->has_said_idle && !pauses(q)) {
        give_plain(orders, LAND_QUEUE_SAY_IDLE);
        q->has_said_idle = true;
    }
    give(orders, (struct land_queue_order){.kind = LAND_QUEUE_REST, .until_ms = due_ms});
}

static void after_look(struct land_queue *q, const struct land_queue_event *look, uint64_t now_ms,
                       struct land_queue_orders *orders)
{
    review_cases(q, look, orders);
    orders->chosen = choose(q, look, now_ms);
    ST_ASSERT(q->count <= look->entry_count);
    if (orders->chosen == look->entry_count) {
        /* A task that is not tried now was set aside, or stands behind one that was. */
        ST_ASSERT(look->entry_count == 0 || q->count > 0);
        rest_or_end(q, now_ms, orders);
        return;
    }

    /* The same commit on the same target would fail again. So a look at the target is enough. */
    const struct land_aside *a = aside_of(q, &look->entries[orders->chosen]);
    bool was_red = a != NULL && a->why == LAND_RED;
    give_plain(orders, was_red ? LAND_QUEUE_READ_TARGET : LAND_QUEUE_ATTEMPT);
}

/* --- one task --------------------------------------------------------------------------------- */

static void after_reading(struct land_queue *q, const struct land_queue_event *event,
                          uint64_t now_ms, struct land_queue_orders *orders)
{
    struct land_aside *a = aside_of(q, &event->entry);
    ST_ASSERT(a != NULL && a->why == LAND_RED);

    bool is_still_red =
        q->red.rules_mark == event->target.rules_mark && strcmp(a->red, event->target.commit) == 0;
    if (!is_still_red) {
        forget_red(q, event->entry.target);
        give_plain(orders, LAND_QUEUE_ATTEMPT);
        return;
    }

    a->tries++;
    uint64_t due_ms = now_ms + pause_of(a);
    for (size_t i = 0; i < q->count; i++)
        if (is_red_on(&q->asides[i], event->entry.target))
            q->asides[i].due_ms = due_ms;
}

static void after_end(struct land_queue *q, const struct land_queue_event *event, uint64_t now_ms,
                      struct land_queue_orders *orders)
{
    const char *target = event->entry.target;
    struct land_aside *a = aside_of(q, &event->entry);
    if (a != NULL)
        aside_remove(q, a);
    if (event->outcome == LAND_DONE) {
        forget_red(q, target);
        hasten_pushes(q, target, now_ms);
    }
    begin_round(q);

    if (event->has_lost_race)
        give_plain(orders, LAND_QUEUE_GIVE_PRECEDENCE);
    else if (event->entry.has_precedence)
        give_plain(orders, LAND_QUEUE_END_PRECEDENCE);

    if (!needs_case(q, target))
        close_case(orders, target);
}

static void set_aside(struct land_queue *q, struct land_aside *a,
                      const struct land_queue_event *event, uint64_t now_ms,
                      struct land_queue_orders *orders)
{
    enum land_outcome why = event->outcome;
    bool is_repeated = a->why == why;
    bool was_told = is_repeated && !will_pass(a);
    bool was_known_red = why == LAND_RED && land_queue_knows_red(q, &event->target);

    a->tries = is_repeated ? a->tries + 1 : 1;
    a->why = why;
    a->due_ms = now_ms + pause_of(a);
    a->has_had_turn = !will_pass(a);
    a->has_case = !will_pass(a) && why != LAND_UNKNOWN;
    if (why == LAND_RED) {
        ST_ASSERT(event->target.commit[0] != '\0');
        q->red = event->target;
        memcpy(a->red, event->target.commit, sizeof a->red);
    }

    /* Work that is held back may be the fix for which this task waits. */
    if (event->entry.has_precedence && !will_pass(a))
        give_plain(orders, LAND_QUEUE_END_PRECEDENCE);

    bool is_news = why == LAND_BUSY ? !is_repeated : !was_told && !will_pass(a);
    if (why != LAND_BUSY || is_news)
        give(orders, (struct land_queue_order){.kind = LAND_QUEUE_TRACE_ASIDE, .tries = a->tries});
    if (is_news) {
        give(orders, (struct land_queue_order){.kind = LAND_QUEUE_TELL_ASIDE, .why = why});
        q->has_said_idle = false;
    }

    /* A target that was known to be red has its case, with the output of its check. */
    if (a->has_case && !was_told && !was_known_red)
        give(orders, (struct land_queue_order){.kind = LAND_QUEUE_OPEN_CASE, .why = why});
}

/* A pull request may have ended, so the tasks that lacked room are tried again. */
static void forget_full(struct land_queue *q)
{
    for (size_t i = q->count; i-- > 0;)
        if (q->asides[i].why == LAND_FULL)
            aside_remove(q, &q->asides[i]);
}

/* The attempt has said and recorded what the task waits for. That needs no case of the target. */
static void leave_to_forge(struct land_queue *q, struct land_aside *a,
                           const struct land_queue_event *event, uint64_t now_ms,
                           struct land_queue_orders *orders)
{
    bool is_repeated = a->why == event->outcome && !event->has_told;
    a->tries = is_repeated ? a->tries + 1 : 1;
    a->why = event->outcome;
    a->has_had_turn = true;
    a->has_case = false;

    uint64_t growth = 1 + a->tries / ASKS_PER_GROWTH;
    uint64_t pause_ms = q->ask_pause_ms * (growth < ASK_GROWTH_MAX ? growth : ASK_GROWTH_MAX);
    a->due_ms = now_ms + (event->later_ms > pause_ms ? event->later_ms : pause_ms);

    if (event->entry.has_precedence)
        give_plain(orders, LAND_QUEUE_END_PRECEDENCE);

    bool has_heard_forge = event->outcome == LAND_REQUESTED && event->later_ms == 0;
    if (has_heard_forge && !needs_case(q, event->entry.target))
        close_case(orders, event->entry.target);
}

static bool after_attempt(struct land_queue *q, const struct land_queue_event *event,
                          uint64_t now_ms, struct land_queue_orders *orders)
{
    ST_ASSERT(event->outcome != LAND_FAILED);
    if (event->has_told)
        q->has_said_idle = false;

    if (event->outcome == LAND_AGAIN)
        return true;
    if (event->has_told && event->outcome != LAND_FULL)
        forget_full(q);
    if (event->outcome == LAND_DONE || event->outcome == LAND_RETURNED) {
        after_end(q, event, now_ms, orders);
        return true;
    }

    struct land_aside *a = aside_of(q, &event->entry);
    if (a == NULL)
        a = aside_add(q, &event->entry);
    if (a == NULL)
        return false;

    if (event->outcome == LAND_REQUESTED || event->outcome == LAND_FULL)
        leave_to_forge(q, a, event, now_ms, orders);
    else
        set_aside(q, a, event, now_ms, orders);
    ST_ASSERT(a->due_ms > now_ms);
    return true;
}

bool land_queue_next(struct land_queue *q, const struct land_queue_event *event, uint64_t now_ms,
                     struct land_queue_orders *orders)
{
    orders->count = 0;
    if (event->kind == LAND_QUEUE_ATTEMPT_ENDED)
        return after_attempt(q, event, now_ms, orders);

    if (event->kind == LAND_QUEUE_LOOKED)
        after_look(q, event, now_ms, orders);
    else
        after_reading(q, event, now_ms, orders);
    return true;
}

struct land_queue land_queue_begin(const struct st_alloc *alloc, bool follows, uint64_t wait_ms,
                                   uint64_t now_ms)
{
    return (struct land_queue){.alloc = alloc,
                               .follows = follows,
                               .until_ms = follows ? UINT64_MAX : now_ms + wait_ms,
                               .ask_pause_ms = LAND_ASK_PAUSE_MS};
}

void land_queue_release(struct land_queue *q)
{
    st_alloc_free(q->alloc, q->asides);
    q->asides = NULL;
    q->count = q->cap = 0;
}
