/* etcd_slots.c - the entries that are under way on this machine. See etcd_batch.h. */
#include "engine/strong/ledger/etcd_batch.h"

static uint64_t text_offset(uint64_t ticket)
{
    return sizeof(struct st_etcd_queue) + ticket % ST_ETCD_SLOTS * ST_SLOT_TEXT_SIZE;
}

/* Its process has given up, or is in another time name space. */
static bool is_over(const struct st_etcd *e, const struct st_etcd_slot *slot, uint64_t now_ms)
{
    const struct st_env *env = e->file->log.env;
    return slot->clock != env->clock_id(env->ctx) || now_ms > slot->until_ms;
}

/* Prefers a free slot to one that a dead process has left. A living process of another time name
 * space looks dead, and tends to have an early slot, so that search begins anywhere.
 * ST_ETCD_SLOTS: all are in use. */
static size_t slot_find(const struct st_etcd *e)
{
    size_t i = 0;
    while (i < ST_ETCD_SLOTS && st_shared_load(&e->queue->slots[i].ticket) != 0)
        i++;
    if (i < ST_ETCD_SLOTS)
        return i;
    size_t first = st_etcd_random(e) % ST_ETCD_SLOTS;
    for (i = first; i < first + ST_ETCD_SLOTS; i++)
        if (is_over(e, &e->queue->slots[i % ST_ETCD_SLOTS], st_etcd_now_ms()))
            return i % ST_ETCD_SLOTS;
    return ST_ETCD_SLOTS;
}

void st_slot_take(struct st_etcd *e, struct st_etcd_request *r)
{
    const struct st_env *env = e->file->log.env;
    size_t i = slot_find(e);
    if (i == ST_ETCD_SLOTS)
        return;
    struct st_etcd_slot *slot = &e->queue->slots[i];
    r->ticket = st_etcd_random(e) / ST_ETCD_SLOTS * ST_ETCD_SLOTS + i;
    st_shared_store(&slot->ticket, 0);
    *slot = (struct st_etcd_slot){
        .clock = env->clock_id(env->ctx), .until_ms = e->until_ms, .count = r->entry->count};
    st_shared_store(&slot->ticket, r->ticket);
    st_buf_reset(&e->line);
    st_entry_line_add(&e->line, r->ticket, r->entry);
}

void st_slot_offer(struct st_etcd *e, struct st_etcd_request *r, struct st_etcd_slot *slot)
{
    r->offered = true;
    if (st_write_all(e->file->log.env, e->queue_fd, e->line.p, e->line.n, text_offset(r->ticket)) <
        0)
        return;
    slot->checksum = st_checksum(e->line.p, e->line.n);
    slot->size = e->line.n;
}

static bool slot_text_add(struct st_etcd *e, const struct st_etcd_slot *slot)
{
    const struct st_env *env = e->file->log.env;
    size_t size = slot->size;
    if (size == 0 || size > ST_SLOT_TEXT_SIZE || !st_buf_reserve(&e->value, size))
        return false;
    char *at = e->value.p + e->value.n;
    ssize_t n = env->pread(env->ctx, e->queue_fd, at, size, text_offset(slot->ticket));
    bool is_whole = n == (ssize_t)size && st_checksum(at, size) == slot->checksum;
    st_buf_advance(&e->value, is_whole ? size : 0);
    return is_whole;
}

void st_batch_gather(struct st_etcd *e, const struct st_etcd_request *r, struct st_etcd_batch *b)
{
    uint64_t now = st_etcd_now_ms();
    st_buf_reset(&e->value);
    for (struct st_etcd_slot *s = e->queue->slots; s < e->queue->slots + ST_ETCD_SLOTS; s++) {
        if (s->ticket == r->ticket)
            st_buf_add_str(&e->value, st_buf_str(&e->line));
        else if (r->alone || s->ticket == 0 || s->state != ST_SLOT_WAITING || is_over(e, s, now) ||
                 e->value.n >= ST_ETCD_VALUE_SIZE || !slot_text_add(e, s))
            continue;
        s->sent++;
        b->tickets[b->count++] = s->ticket;
    }
}

void st_batch_answer(struct st_etcd *e, const struct st_etcd_batch *b)
{
    if (!st_etcd_queue_writable(e) || st_index_begin(e->file->index) != ST_OK)
        return;
    for (size_t i = 0; i < b->count; i++) {
        struct st_etcd_slot *slot = st_etcd_slot(e, b->tickets[i]);
        if (slot == NULL || st_shared_load(&slot->state) != ST_SLOT_ORDERED)
            continue;
        struct st_etcd_answer a = {.mark = slot->mark};
        size_t count = st_shared_load(&slot->count);
        if (count > ST_SLOT_RESULTS ||
            st_file_results(&e->file->order, a.mark, a.results, count) != ST_OK)
            continue;
        a.checksum = st_etcd_answer_checksum(&a);
        memcpy(&slot->answer, &a, sizeof a);
    }
    st_index_end(e->file->index);
}

uint32_t st_slots_waiting(const struct st_etcd *e)
{
    uint32_t count = 0;
    uint64_t now = st_etcd_now_ms();
    for (const struct st_etcd_slot *s = e->queue->slots; s < e->queue->slots + ST_ETCD_SLOTS; s++)
        count +=
            st_shared_load(&s->ticket) != 0 && s->state == ST_SLOT_WAITING && now <= s->until_ms;
    return count;
}

uint32_t st_slot_state(struct st_etcd *e, const struct st_etcd_request *r)
{
    if (r->ticket == 0)
        return ST_SLOT_WAITING;
    const struct st_etcd_slot *slot = e->queue != NULL ? st_etcd_slot(e, r->ticket) : NULL;
    return slot != NULL ? st_shared_load(&slot->state) : ST_SLOT_LOST;
}

bool st_slot_was_sent(struct st_etcd *e, const struct st_etcd_request *r)
{
    const struct st_etcd_slot *slot = e->queue != NULL ? st_etcd_slot(e, r->ticket) : NULL;
    return slot != NULL && slot->sent > 0;
}

static void clear_if_equal(uint64_t *shared, uint64_t value)
{
    __atomic_compare_exchange_n(shared, &value, 0, false, __ATOMIC_SEQ_CST, __ATOMIC_SEQ_CST);
}

void st_slot_stop_sending(struct st_etcd *e, const struct st_etcd_request *r)
{
    if (st_etcd_queue_writable(e))
        clear_if_equal(&e->queue->sender, r->ticket);
}

struct st_etcd_slot st_slot_free(struct st_etcd *e, const struct st_etcd_request *r)
{
    static char zeros[ST_SLOT_TEXT_SIZE]; /* as a constant, it would be stored in the program */
    const struct st_etcd_slot lost = {.state = ST_SLOT_LOST};
    struct st_etcd_slot *slot = e->queue != NULL ? st_etcd_slot(e, r->ticket) : NULL;
    if (slot == NULL)
        return lost;
    struct st_etcd_slot last = *slot;
    __atomic_thread_fence(__ATOMIC_SEQ_CST);
    if (st_etcd_slot(e, r->ticket) == NULL)
        return lost;
    if (r->offered) /* a result may be a secret */
        (void)st_write_all(e->file->log.env, e->queue_fd, zeros, e->line.n, text_offset(r->ticket));
    st_slot_stop_sending(e, r);
    if (st_etcd_queue_writable(e))
        clear_if_equal(&slot->ticket, r->ticket);
    return last;
}
