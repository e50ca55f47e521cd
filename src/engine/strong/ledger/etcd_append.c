/*
 * etcd_append.c - ordering entries: one process sends those of the whole machine as one batch.
 */
#include "engine/strong/ledger/etcd_batch.h"

/* What a record adds to the text of an entry, at most. Bytes. */
#define RECORD_OVERHEAD 512
/* If a sender takes longer, it may be dead or stopped, and another process sends. */
#define SENDER_MS 250
#define SLEEP_MS  50
/* A request costs as much as dozens of entries. So after a batch of a crowd, the next sender lingers
 * while the crowd's entries keep coming. One batch for all also wakes each process only once. */
#define CROWD_MIN       4
#define LINGER_NS       250000
#define LINGER_IDLE_MAX 8 /* pauses in which no entry came */

/* Needs no lock. */
static bool sender_is_busy(const struct st_etcd *e, struct st_etcd_request *r)
{
    uint64_t sender = st_shared_load(&e->queue->sender), now = st_etcd_now_ms();
    if (sender != r->sender)
        r->sender_ms = now;
    r->sender = sender;
    return !r->alone && sender != 0 && sender != r->ticket && now - r->sender_ms < SENDER_MS;
}

/* The last sender has a connection, and the index in its cache. So it relieves one that lingers. */
static bool takes_over(const struct st_etcd *e, const struct st_etcd_request *r)
{
    return e->queue->lingering && !r->lingered && e->sent_changes == e->queue->changes;
}

enum step { STEP_WAIT, STEP_LINGER, STEP_RECEIVE, STEP_SEND, STEP_CONFLICT };

/* Needs the lock. */
static enum step step_choose(struct st_etcd *e, struct st_etcd_request *r, struct st_etcd_batch *b)
{
    if (r->ticket == 0)
        st_slot_take(e, r);
    struct st_etcd_slot *slot = st_etcd_slot(e, r->ticket);
    if (slot == NULL || slot->state != ST_SLOT_WAITING)
        return STEP_WAIT;
    bool waits = sender_is_busy(e, r) && !takes_over(e, r);
    bool lingers = !r->alone && !r->lingered && e->queue->crowd >= CROWD_MIN;
    if (!waits && !r->alone) {
        st_shared_store(&e->queue->sender, r->ticket);
        e->queue->lingering = lingers;
    }
    if (waits || lingers) {
        if (!r->offered)
            st_slot_offer(e, r, slot);
        return waits ? STEP_WAIT : STEP_LINGER;
    }
    b->from = st_etcd_cursor(e);
    b->count = 0;
    if (b->from.search == 0 || e->queue->behind || st_etcd_guard_check(e, b->from.guard) != ST_OK)
        return STEP_RECEIVE;
    if (r->entry->after != NULL && st_file_check_tail(e->file, *r->entry->after) != ST_OK)
        return STEP_CONFLICT;
    st_batch_gather(e, r, b);
    return STEP_SEND;
}

static void await_sender(struct st_etcd *e, struct st_etcd_request *r)
{
    const struct st_env *env = e->file->log.env;
    if (r->ticket == 0)
        st_sleep_ms(ST_ETCD_RETRY_MS);
    for (;;) {
        uint32_t wake = st_shared_load(&e->queue->wake);
        if (r->ticket == 0 || st_slot_state(e, r) != ST_SLOT_WAITING || !sender_is_busy(e, r) ||
            st_etcd_now_ms() >= e->until_ms)
            return;
        env->futex_wait(env->ctx, &e->queue->wake, wake, SLEEP_MS * ST_NS_PER_MS);
    }
}

static void linger(struct st_etcd *e, struct st_etcd_request *r)
{
    const struct st_env *env = e->file->log.env;
    uint32_t count = st_slots_waiting(e);
    r->lingered = true;
    for (int idle = 0; count < e->queue->crowd && idle < LINGER_IDLE_MAX &&
                       st_shared_load(&e->queue->sender) == r->ticket;) {
        uint32_t before = count;
        env->sleep_ns(env->ctx, LINGER_NS);
        count = st_slots_waiting(e);
        idle += count <= before;
    }
}

static enum st_code step(struct st_etcd *e, struct st_etcd_request *r)
{
    struct st_etcd_batch b;
    enum st_code code = r->entry->after != NULL ? st_etcd_lock(e) : st_etcd_lock_slots(e);
    if (code != ST_OK)
        return code;
    enum step next = step_choose(e, r, &b);
    st_etcd_unlock(e);
    if (next == STEP_CONFLICT)
        return e->fault->code;
    if (next == STEP_WAIT || next == STEP_LINGER) {
        st_point(&e->file->log, "etcd.waits");
        (next == STEP_WAIT ? await_sender : linger)(e, r);
        return ST_OK;
    }
    code = next == STEP_SEND ? st_batch_send(e, r, &b) : st_etcd_receive(e, ST_ETCD_READ_LEADER);
    if (code == ST_OK && b.count > 1)
        st_batch_answer(e, &b);
    e->sent_changes = st_shared_load(&st_etcd_queue(e)->changes);
    st_slot_stop_sending(e, r);
    st_etcd_wake(e);
    return code;
}

/* The log of the copy reports a failed write as "nothing was recorded". That does not hold for the
 * cluster, so its message must not be passed on. */
static const char *why_unanswered(const struct st_etcd *e, enum st_code code,
                                  const struct st_fault *why)
{
    if (code == ST_OK)
        return "its answer was lost";

    bool copy_failed = code == e->file->log.fault.code;
    if (!copy_failed)
        return why->message;
    return code == ST_NO_SPACE ? "this machine's disk is full"
                               : "this machine cannot write its copy of the ledger";
}

/* Ends a request whose last step gave `code`. */
static enum st_code finish(struct st_etcd *e, const struct st_etcd_request *r, enum st_code code,
                           struct st_mark *mark)
{
    struct st_fault why = *e->fault;
    bool locked = st_slot_state(e, r) == ST_SLOT_WAITING && st_etcd_lock(e) == ST_OK;
    struct st_etcd_slot last = st_slot_free(e, r);
    st_etcd_unlock(e);
    *mark = last.mark;
    e->answer = last.answer;
    if (last.state == ST_SLOT_ORDERED)
        return ST_OK;
    *e->fault = why;
    if (last.state == ST_SLOT_WAITING && last.sent == 0 && (locked || !r->offered))
        return code;
    st_fail(e->fault, ST_OUTCOME_UNKNOWN, "the cluster may have recorded this, but %s",
            why_unanswered(e, code, &why));
    return st_hint(e->fault,
                   "it may have taken effect: look at `strata log --ops` before you retry it");
}

/* An entry that a log refuses would stop every machine. */
static enum st_code entry_check(struct st_etcd *e, const struct st_entry *entry)
{
    st_buf_reset(&e->line);
    st_entry_line_add(&e->line, 0, entry);
    if (e->line.failed)
        return st_fail(e->fault, ST_NO_MEMORY, "out of memory; nothing was recorded");
    if (e->line.n > ST_LINE_SIZE_MAX - RECORD_OVERHEAD)
        return st_fail(e->fault, ST_LIMIT,
                       "nothing was recorded: the size of the record is over its limit; write less "
                       "in one call");
    if (entry->agent.n > 0 && st_agent_check(entry->agent) != ST_OK)
        return st_fail(e->fault, ST_INVALID, "nothing was recorded: the agent's name is not valid");
    return ST_OK;
}

/* A machine that was cut off reads first: if that fails, the outcome is known. */
static enum st_code probe(struct st_etcd *e)
{
    st_etcd_allow(e, ST_ETCD_WAIT_USUAL);
    if (e->wait != ST_ETCD_WAIT_BRIEF && st_etcd_cursor(e).search != 0)
        return ST_OK;
    enum st_code code = st_etcd_receive(e, ST_ETCD_READ_LEADER);
    st_etcd_allow(e, ST_ETCD_WAIT_USUAL);
    return code;
}

enum st_code st_etcd_append(struct st_etcd *e, const struct st_entry *entry, struct st_mark *mark)
{
    struct st_str last = entry->commands[entry->count - 1];
    struct st_etcd_request r = {.entry = entry, .seals = st_take_text(&last, "{\"op\":\"seal\"")};
    e->file->log.fault.code = ST_OK; /* for why_unanswered() */
    enum st_code code = entry_check(e, entry);
    if (code == ST_OK)
        code = probe(e);
    if (code == ST_OK)
        code = st_etcd_raise_level(e);
    r.alone =
        r.seals || entry->after != NULL || entry->if_gone != 0 || e->line.n > ST_SLOT_TEXT_SIZE;
    while (code == ST_OK && st_slot_state(e, &r) == ST_SLOT_WAITING) {
        bool late = st_etcd_now_ms() >= e->until_ms;
        code = late ? st_etcd_unreachable(e) : step(e, &r);
        /* An unknown outcome is costly, so an entry that was sent waits for all of its time. */
        if (!late && code == ST_UNAVAILABLE && st_etcd_cut_off(e) && st_slot_was_sent(e, &r)) {
            st_sleep_ms(SLEEP_MS);
            code = ST_OK;
        }
    }
    return r.ticket != 0 ? finish(e, &r, code, mark) : code;
}

enum st_code st_etcd_turn(struct st_etcd *e, struct st_etcd_guard next)
{
    for (bool ended = false;;) {
        enum st_code code = st_etcd_receive(e, ST_ETCD_READ_SURE);
        if (code != ST_OK || ended)
            return code;
        struct st_etcd_cursor c = st_etcd_cursor(e);
        code = c.search != 0 ? st_etcd_segment_end(e, &c, next) : ST_OK;
        if (code != ST_OK)
            return code;
        /* If another request ended the segment first, that may do as well. */
        ended = c.search != 0 && (e->client.reply.succeeded ||
                                  (next.state == ST_GUARD_OPEN && next.level <= c.guard.level));
    }
}

enum st_code st_etcd_raise_level(struct st_etcd *e)
{
    struct st_etcd_guard next = {st_engine_level_needed(e->file), ST_GUARD_OPEN};
    struct st_etcd_cursor c = st_etcd_cursor(e);
    bool is_due = c.search != 0 && c.guard.level < next.level;
    return is_due ? st_etcd_turn(e, next) : ST_OK;
}
