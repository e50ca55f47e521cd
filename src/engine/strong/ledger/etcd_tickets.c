/*
 * etcd_tickets.c - what became of an entry whose segment was archived while it was under way.
 *
 * Archives have no tickets. So the floor lists those of the last entries before it, in their order.
 */
#include "engine/strong/ledger/etcd_engine.h"

/* A machine that sends is seldom more than a few entries behind. */
#define TICKETS_MAX  ((size_t)1024)
#define SEGMENTS_MAX 16

static bool batch_tickets_add(struct st_etcd_pair pair, uint64_t end, struct st_buf *tickets)
{
    uint64_t segment, name;
    if (!st_etcd_key_numbers(pair.key, &segment, &name))
        return false;
    while (name != 0 && segment < end && pair.value.n > 0) {
        struct st_entry_line line;
        if (!st_entry_line_take(&pair.value, &line))
            return false;
        st_hex_numbers_add(tickets, &line.ticket, sizeof line.ticket);
    }
    return true;
}

enum st_code st_etcd_tickets_extend(struct st_etcd *e, uint64_t first, uint64_t end,
                                    uint64_t revision)
{
    struct st_buf *tickets = &e->tickets;
    const struct st_etcd_reply *reply = &e->client.reply;
    struct st_etcd_cursor c = {.start.segment = first};
    if (end - first > SEGMENTS_MAX) {
        st_buf_reset(tickets);
        c.start.segment = end - SEGMENTS_MAX;
    }
    for (; c.start.segment < end; c.start.segment += ST_ETCD_READ_SEGMENTS) {
        enum st_code code = st_etcd_segments_ask(e, &c, ST_ETCD_READ_SURE, revision);
        if (code != ST_OK)
            return code;
        for (size_t i = 0; i < reply->count; i++)
            if (!batch_tickets_add(reply->pairs[i], end, tickets))
                return st_etcd_garbled(e);
    }
    size_t size_max = TICKETS_MAX * ST_ETCD_NUMBER_SIZE;
    if (tickets->n > size_max)
        st_buf_drop_front(tickets, tickets->n - size_max);
    return tickets->failed ? st_fail(e->fault, ST_NO_MEMORY, "out of memory") : ST_OK;
}

/* Whether this machine's requests went to segments that are gone now, and it has read their entries
 * up to `position`. Then none of these requests can succeed any more. */
static bool has_read(const struct st_etcd *e, const struct st_etcd_floor *floor, uint64_t position)
{
    struct st_etcd_cursor lost = st_etcd_cursor(e);
    return lost.start.segment < floor->at.segment && lost.chain.position >= position &&
           st_etcd_generation(lost.start.segment) == st_etcd_generation(floor->at.segment);
}

void st_etcd_tickets_settle(struct st_etcd *e, const struct st_etcd_floor *floor)
{
    struct st_str tickets = st_buf_str(&e->tickets);
    uint64_t before = floor->at.chain.position - tickets.n / ST_ETCD_NUMBER_SIZE, ticket;
    struct st_mark mark = {0, before};
    while (st_hex_numbers_take(&tickets, &ticket, sizeof ticket)) {
        mark.number++;
        st_etcd_slot_ordered(e, ticket, mark);
    }
    bool known = tickets.n == 0 && has_read(e, floor, before);
    for (struct st_etcd_slot *s = e->queue->slots; s < e->queue->slots + ST_ETCD_SLOTS; s++) {
        if (s->state != ST_SLOT_WAITING || s->sent == 0)
            continue;
        if (known)
            s->sent = 0;
        else
            st_shared_store(&s->state, ST_SLOT_LOST);
    }
}
