/*
 * etcd_batch.h - entries on their way to etcd.
 *
 * Why no entry is ordered twice. A batch goes to the key that the cursor names: its segment and
 * `next_name`. etcd accepts it only while that key is free and that segment is the last one. The
 * cursor names another key only after it has passed this key or the end of the segment. By then, each
 * ordered entry is marked in its slot, and no request for the old key can succeed. So any process may
 * send the waiting entries at any time.
 *
 * An entry with a condition goes alone, with its ticket as the name.
 */
#ifndef ST_ETCD_BATCH_H
#define ST_ETCD_BATCH_H

#include "engine/strong/ledger/etcd_engine.h"

/* Room for one entry's text behind the queue. A larger entry goes alone. Bytes. */
#define ST_SLOT_TEXT_SIZE 16384u

struct st_etcd_request {
    const struct st_entry *entry;
    uint64_t ticket; /* 0: it has no slot yet */
    bool alone, seals, lingered;
    bool offered;               /* its text is behind the queue */
    uint64_t sender, sender_ms; /* whose answer it waits for, since when */
};

struct st_etcd_batch {
    struct st_etcd_cursor from;
    uint64_t tickets[ST_ETCD_SLOTS];
    size_t count;
    struct st_etcd_key key;
    bool reads; /* the transaction also returns what this machine lacks */
};

/* These three need the lock. If all slots are in use, the ticket stays 0. */
void st_slot_take(struct st_etcd *e, struct st_etcd_request *r);
/* Lets other processes send the entry. */
void st_slot_offer(struct st_etcd *e, struct st_etcd_request *r, struct st_etcd_slot *slot);
/* Puts the request's entry into e->value, and the others that wait. */
void st_batch_gather(struct st_etcd *e, const struct st_etcd_request *r, struct st_etcd_batch *b);

void st_batch_answer(struct st_etcd *e, const struct st_etcd_batch *b);
uint32_t st_slots_waiting(const struct st_etcd *e);
uint32_t st_slot_state(struct st_etcd *e, const struct st_etcd_request *r);
bool st_slot_was_sent(struct st_etcd *e, const struct st_etcd_request *r);
void st_slot_stop_sending(struct st_etcd *e, const struct st_etcd_request *r);
/* Frees the slot, and returns its last content. While the entry waits, this needs the lock. */
struct st_etcd_slot st_slot_free(struct st_etcd *e, const struct st_etcd_request *r);

/* After ST_OK, the slots say which entries are ordered. */
[[nodiscard]] enum st_code st_batch_send(struct st_etcd *e, const struct st_etcd_request *r,
                                         struct st_etcd_batch *b);

#endif
