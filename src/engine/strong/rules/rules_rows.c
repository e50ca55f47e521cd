/*
 * rules_rows.c - the rows of the ledger, one by one.
 *
 * Values (numbers are varints, strings have their length before them; state_rows.h):
 *   'O'  state class flags hash(16 bytes) valid-until token attempts runs open generation
 *        expiry deadlines holder incarnation run proposed started ended result evidence person
 *   'L' 'P'  flags token incarnation run since deadlines holder reason
 *   'D'  position outcome token by ended checkpoint-token checkpoint-time result checkpoint
 *   'U'  name
 *   'T'  flags generation number doubt position copies successor
 *   'K'  state ended        'C'  generation person evidence
 * A deadline is clock, and if that is not 0 ns and term (8 bytes each); deadlines are a count and
 * that many: the newest, then the earlier ones. Every row re-encodes to the same bytes.
 * In a cluster, 'O', 'L', 'P' and 'D' end with a machine and the deadline that was learnt, and 'T'
 * with the founder and the latest time.
 */
#include "engine/strong/rules/rules_internal.h"

#define FLAG_NEEDS_APPROVAL 1U
#define FLAG_APPROVED       2U
#define FLAG_REFUSED        4U
#define FLAG_HELD           1U
#define FLAG_SHARED         2U
#define OUTCOME_SHIFT       2
#define FLAGS_LEASE_MAX     (FLAG_HELD | FLAG_SHARED | ST_CLAIM_RETRY << OUTCOME_SHIFT)
#define FLAG_SEALED         1U

/* --- fields ----------------------------------------------------------------------------------- */

static void add_small(struct st_buf *out, unsigned value)
{
    ST_ASSERT(value < 0x80);
    st_buf_add_char(out, (char)value);
}

static void add_deadline(struct st_buf *out, struct st_deadline d)
{
    st_row_add_u64(out, d.clock);
    if (d.clock == 0)
        return;
    st_row_add_u64(out, d.ns);
    st_row_add_u64(out, d.term_ns);
}

static bool take_deadline(struct st_str *s, struct st_deadline *d)
{
    *d = (struct st_deadline){0};
    return st_row_take_u64(s, &d->clock) &&
           (d->clock == 0 || (st_row_take_u64(s, &d->ns) && st_row_take_u64(s, &d->term_ns)));
}

static void add_term(struct st_buf *out, const struct st_term *t)
{
    unsigned count = 0;
    while (count < ST_CLOCKS_MAX && t->on[count].clock != 0)
        count++;
    add_small(out, count);
    for (unsigned i = 0; i < count; i++)
        add_deadline(out, t->on[i]);
}

static bool take_term(struct st_str *s, struct st_term *t)
{
    unsigned count;
    *t = (struct st_term){0};
    bool valid = st_row_take_byte(s, ST_CLOCKS_MAX, &count);
    for (unsigned i = 0; valid && i < count; i++)
        valid = take_deadline(s, &t->on[i]) && t->on[i].clock != 0;
    return valid;
}

static void add_machine(struct st_buf *out, uint64_t machine, struct st_deadline learnt)
{
    if (machine == 0 && learnt.clock == 0)
        return;
    st_row_add_u64(out, machine);
    add_deadline(out, learnt);
}

/* Takes the end of a row. */
static bool take_machine(struct st_str s, uint64_t *machine, struct st_deadline *learnt)
{
    *machine = 0;
    return s.n == 0 || (st_row_take_u64(&s, machine) && take_deadline(&s, learnt) && s.n == 0 &&
                        (*machine != 0 || learnt->clock != 0));
}

/* One byte, a name, a NUL. */
static struct st_str key_of(struct st_buf *out, char kind, struct st_str name)
{
    st_buf_reset(out);
    st_buf_add_char(out, kind);
    st_row_add_name(out, name);
    return st_buf_str(out);
}

struct st_str st_key_operation(struct st_buf *out, struct st_str name)
{
    return key_of(out, 'O', name);
}

struct st_str st_key_state(struct st_buf *out, enum st_operation_state state, struct st_str name)
{
    st_buf_reset(out);
    st_buf_add_char(out, 'Q');
    st_buf_add_char(out, (char)state);
    st_row_add_name(out, name);
    return st_buf_str(out);
}

static void key_of_lease(struct st_buf *out, enum st_lease_kind kind, struct st_str name,
                         uint64_t token)
{
    bool path = kind == ST_LEASE_PATH;
    st_buf_reset(out);
    st_buf_add_char(out, path ? 'P' : 'L');
    if (!path)
        st_buf_add_char(out, (char)kind);
    st_row_add_name(out, name);
    if (path)
        st_row_add_u64(out, token);
}

static enum st_code row_get(struct st_rules *l, struct st_str *value)
{
    if (l->key.failed)
        return ST_NO_MEMORY;
    return l->kv->get(l->kv->ctx, st_buf_str(&l->key), value);
}

static enum st_code row_put(struct st_rules *l)
{
    return st_kv_put(l->kv, &l->key, &l->value);
}

static enum st_code row_del(struct st_rules *l)
{
    return st_kv_mark(l->kv, &l->key, false);
}

/* --- the head --------------------------------------------------------------------------------- */

void st_head_set_successor(struct st_head *h, struct st_str name)
{
    ST_ASSERT(name.n < sizeof h->successor);
    memcpy(h->successor, name.p, name.n);
    h->successor[name.n] = '\0';
}

static bool head_decode(struct st_str s, struct st_head *h)
{
    struct st_str successor;
    unsigned flags;
    if (!st_row_take_byte(&s, FLAG_SEALED, &flags) || !st_take_varint(&s, &h->generation) ||
        !st_take_varint(&s, &h->number) || !st_take_varint(&s, &h->doubt) ||
        !st_take_varint(&s, &h->position) || !st_take_varint(&s, &h->copies) ||
        !st_row_take_bytes(&s, &successor) || successor.n > ST_NAME_SIZE_MAX)
        return false;
    if (s.n != 0 &&
        (!st_row_take_u64(&s, &h->founder) || !st_take_varint(&s, &h->latest_ms) || s.n != 0))
        return false;
    st_head_set_successor(h, successor);
    h->sealed = flags != 0;
    return h->generation <= ST_GENERATION_MAX && h->doubt <= h->generation &&
           h->number >> ST_TOKEN_NUMBER_BITS == 0;
}

enum st_code st_head_read(struct st_rules *l, struct st_head *out)
{
    struct st_str value;
    *out = (struct st_head){0};
    enum st_code code = l->kv->get(l->kv->ctx, ST_STR("T"), &value);
    if (code != ST_OK)
        return code == ST_NOT_FOUND ? ST_OK : code;
    return head_decode(value, out) ? ST_OK : ST_DAMAGED;
}

enum st_code st_head_write(struct st_rules *l, const struct st_head *h)
{
    st_buf_reset(&l->value);
    add_small(&l->value, h->sealed ? FLAG_SEALED : 0);
    st_buf_add_varint(&l->value, h->generation);
    st_buf_add_varint(&l->value, h->number);
    st_buf_add_varint(&l->value, h->doubt);
    st_buf_add_varint(&l->value, h->position);
    st_buf_add_varint(&l->value, h->copies);
    st_row_add_bytes(&l->value, st_str_of(h->successor));
    if (h->founder != 0 || h->latest_ms != 0) {
        st_row_add_u64(&l->value, h->founder);
        st_buf_add_varint(&l->value, h->latest_ms);
    }
    st_buf_reset(&l->key);
    st_buf_add_char(&l->key, 'T');
    return row_put(l);
}

/* --- operations ------------------------------------------------------------------------------- */

static void operation_encode(struct st_buf *out, const struct st_operation *o)
{
    st_buf_reset(out);
    add_small(out, o->state);
    add_small(out, o->class);
    add_small(out, (o->needs_approval ? FLAG_NEEDS_APPROVAL : 0) |
                       (o->approved ? FLAG_APPROVED : 0) | (o->refused ? FLAG_REFUSED : 0));
    st_row_add_u64(out, o->parameters[0]);
    st_row_add_u64(out, o->parameters[1]);
    st_buf_add_varint(out, o->valid_until_ms);
    st_buf_add_varint(out, o->token);
    st_buf_add_varint(out, o->attempts);
    st_buf_add_varint(out, o->runs);
    st_buf_add_varint(out, o->open);
    st_buf_add_varint(out, o->generation);
    add_deadline(out, o->expiry);
    add_term(out, &o->term);
    st_row_add_bytes(out, o->holder);
    st_buf_add_varint(out, o->incarnation);
    st_buf_add_varint(out, o->run);
    st_buf_add_varint(out, o->proposed_ms);
    st_buf_add_varint(out, o->started_ms);
    st_buf_add_varint(out, o->ended_ms);
    st_row_add_bytes(out, o->result);
    st_row_add_bytes(out, o->evidence);
    st_row_add_bytes(out, o->person);
}

bool st_operation_decode(struct st_str s, struct st_operation *o)
{
    unsigned state, class, flags;
    if (!st_row_take_byte(&s, ST_OPERATION_IN_DOUBT, &state) || state == ST_OPERATION_NONE ||
        !st_row_take_byte(&s, ST_CLASS_IDEMPOTENT, &class) ||
        !st_row_take_byte(&s, FLAG_NEEDS_APPROVAL | FLAG_APPROVED | FLAG_REFUSED, &flags) ||
        !st_row_take_u64(&s, &o->parameters[0]) || !st_row_take_u64(&s, &o->parameters[1]) ||
        !st_take_varint(&s, &o->valid_until_ms) || !st_take_varint(&s, &o->token) ||
        !st_row_take_u32(&s, &o->attempts) || !st_row_take_u32(&s, &o->runs) ||
        !st_row_take_u32(&s, &o->open) || !st_take_varint(&s, &o->generation) ||
        !take_deadline(&s, &o->expiry) || !take_term(&s, &o->term) ||
        !st_row_take_bytes(&s, &o->holder) || !st_take_varint(&s, &o->incarnation) ||
        !st_take_varint(&s, &o->run) || !st_take_varint(&s, &o->proposed_ms) ||
        !st_take_varint(&s, &o->started_ms) || !st_take_varint(&s, &o->ended_ms) ||
        !st_row_take_bytes(&s, &o->result) || !st_row_take_bytes(&s, &o->evidence) ||
        !st_row_take_bytes(&s, &o->person) || !take_machine(s, &o->machine, &o->term.on[ST_LEARNT]))
        return false;
    o->state = (enum st_operation_state)state;
    o->class = (enum st_operation_class) class;
    o->needs_approval = (flags & FLAG_NEEDS_APPROVAL) != 0;
    o->refused = (flags & FLAG_REFUSED) != 0;
    o->approved = (flags & FLAG_APPROVED) != 0;
    return true;
}

enum st_code st_operation_read(struct st_rules *l, struct st_str key, struct st_operation *out)
{
    struct st_str value;
    *out = (struct st_operation){.key = key};
    if (st_name_check(key) != ST_OK)
        return ST_NOT_FOUND;
    key_of(&l->key, 'O', key);
    enum st_code code = row_get(l, &value);
    if (code != ST_OK)
        return code;
    return st_operation_decode(value, out) ? ST_OK : ST_DAMAGED;
}

enum st_code st_operation_write(struct st_rules *l, const struct st_operation *o,
                                enum st_operation_state was)
{
    operation_encode(&l->value, o);
    add_machine(&l->value, o->machine, st_deadline_learnt(&o->term, l->now));
    key_of(&l->key, 'O', o->key);
    enum st_code code = row_put(l);
    if (code != ST_OK || o->state == was)
        return code;
    if (was != ST_OPERATION_NONE) {
        st_key_state(&l->key, was, o->key);
        code = row_del(l);
    }
    st_key_state(&l->key, o->state, o->key);
    return code == ST_OK ? st_kv_mark(l->kv, &l->key, true) : code;
}

enum st_code st_operation_prune(struct st_rules *l, struct st_str key,
                                enum st_operation_state state, uint64_t ended_ms)
{
    key_of(&l->key, 'O', key);
    enum st_code code = row_del(l);
    st_key_state(&l->key, state, key);
    if (code == ST_OK)
        code = row_del(l);
    st_buf_reset(&l->value);
    add_small(&l->value, state);
    st_buf_add_varint(&l->value, ended_ms);
    key_of(&l->key, 'K', key);
    return code == ST_OK ? row_put(l) : code;
}

enum st_code st_pruned_read(struct st_rules *l, struct st_str key, enum st_operation_state *state,
                            uint64_t *ended_ms)
{
    struct st_str value;
    unsigned small;
    key_of(&l->key, 'K', key);
    enum st_code code = row_get(l, &value);
    if (code != ST_OK)
        return code;
    if (!st_row_take_byte(&value, ST_OPERATION_IN_DOUBT, &small) ||
        !st_take_varint(&value, ended_ms) || value.n != 0)
        return ST_DAMAGED;
    *state = (enum st_operation_state)small;
    return ST_OK;
}

/* --- leases ----------------------------------------------------------------------------------- */

enum st_code st_lease_write(struct st_rules *l, const struct st_lease *lease)
{
    struct st_buf *out = &l->value;
    st_buf_reset(out);
    add_small(out, (lease->held ? FLAG_HELD : 0) | (lease->shared ? FLAG_SHARED : 0) |
                       (unsigned)lease->outcome << OUTCOME_SHIFT);
    st_buf_add_varint(out, lease->token);
    st_buf_add_varint(out, lease->incarnation);
    st_buf_add_varint(out, lease->run);
    st_buf_add_varint(out, lease->since_ms);
    add_term(out, &lease->term);
    st_row_add_bytes(out, lease->holder);
    st_row_add_bytes(out, lease->reason);
    add_machine(out, lease->machine, st_deadline_learnt(&lease->term, l->now));
    key_of_lease(&l->key, lease->kind, lease->name, lease->token);
    /* Build this key first: the strings of the lease are lent until the next call on the store. */
    bool claim = lease->kind == ST_LEASE_CLAIM, held = lease->held;
    key_of(&l->list, 'H', lease->holder);
    st_row_add_name(&l->list, lease->name);
    enum st_code code = lease->kind == ST_LEASE_PATH && !held ? row_del(l) : row_put(l);
    /* The holder changes only while the claim is free, so no 'H' row is left behind. */
    return code == ST_OK && claim ? st_kv_mark(l->kv, &l->list, held) : code;
}

bool st_lease_decode(struct st_str s, struct st_lease *out)
{
    unsigned flags;
    if (!st_row_take_byte(&s, FLAGS_LEASE_MAX, &flags) || !st_take_varint(&s, &out->token) ||
        !st_take_varint(&s, &out->incarnation) || !st_take_varint(&s, &out->run) ||
        !st_take_varint(&s, &out->since_ms) || !take_term(&s, &out->term) ||
        !st_row_take_bytes(&s, &out->holder) || !st_row_take_bytes(&s, &out->reason) ||
        !take_machine(s, &out->machine, &out->term.on[ST_LEARNT]))
        return false;
    out->held = (flags & FLAG_HELD) != 0;
    out->shared = (flags & FLAG_SHARED) != 0;
    out->outcome = (enum st_claim_outcome)(flags >> OUTCOME_SHIFT);
    return true;
}

static enum st_code lease_get(struct st_rules *l, struct st_lease *out)
{
    struct st_str value;
    enum st_code code = row_get(l, &value);
    if (code != ST_OK)
        return code;
    return st_lease_decode(value, out) ? ST_OK : ST_DAMAGED;
}

enum st_code st_lease_read(struct st_rules *l, enum st_lease_kind kind, struct st_str name,
                           struct st_lease *out)
{
    *out = (struct st_lease){.kind = kind, .name = name};
    if (kind == ST_LEASE_PATH || st_name_check(name) != ST_OK)
        return ST_NOT_FOUND;
    key_of_lease(&l->key, kind, name, 0);
    return lease_get(l, out);
}

enum st_code st_reservation_read(struct st_rules *l, struct st_str pattern, uint64_t token,
                                 struct st_lease *out)
{
    *out = (struct st_lease){.kind = ST_LEASE_PATH, .name = pattern};
    key_of_lease(&l->key, ST_LEASE_PATH, pattern, token);
    return lease_get(l, out);
}

static struct st_buf *key_of_freed(struct st_buf *out, uint64_t token)
{
    st_buf_reset(out);
    st_buf_add_char(out, 'F');
    st_row_add_u64(out, token);
    return out;
}

enum st_code st_reservation_mark_freed(struct st_rules *l, uint64_t token)
{
    return st_kv_mark(l->kv, key_of_freed(&l->key, token), true);
}

enum st_code st_reservation_freed(struct st_rules *l, uint64_t token)
{
    struct st_str value;
    key_of_freed(&l->key, token);
    return row_get(l, &value);
}

/* --- claims ----------------------------------------------------------------------------------- */

enum st_code st_claim_kept_write(struct st_rules *l, struct st_str name,
                                 const struct st_claim_kept *kept, uint64_t was)
{
    struct st_buf *out = &l->value;
    st_buf_reset(out);
    st_buf_add_varint(out, kept->position);
    add_small(out, kept->outcome);
    st_buf_add_varint(out, kept->token);
    st_row_add_bytes(out, kept->by);
    st_buf_add_varint(out, kept->ended_ms);
    st_buf_add_varint(out, kept->checkpoint_token);
    st_buf_add_varint(out, kept->checkpoint_ms);
    st_row_add_bytes(out, kept->result);
    st_row_add_bytes(out, kept->checkpoint);
    add_machine(out, l->machine, l->now);
    key_of(&l->key, 'D', name);
    enum st_code code = row_put(l);
    if (code == ST_OK && was != 0)
        code = st_claim_note_delete(l, was);
    st_buf_reset(out);
    st_row_add_bytes(out, name);
    st_key_note(&l->key, kept->position);
    return code == ST_OK ? row_put(l) : code;
}

static bool kept_decode(struct st_str s, struct st_claim_kept *out)
{
    unsigned outcome;
    if (!st_take_varint(&s, &out->position) || !st_row_take_byte(&s, ST_CLAIM_RETRY, &outcome) ||
        !st_take_varint(&s, &out->token) || !st_row_take_bytes(&s, &out->by) ||
        !st_take_varint(&s, &out->ended_ms) || !st_take_varint(&s, &out->checkpoint_token) ||
        !st_take_varint(&s, &out->checkpoint_ms) || !st_row_take_bytes(&s, &out->result) ||
        !st_row_take_bytes(&s, &out->checkpoint) || !take_machine(s, &out->machine, &out->learnt))
        return false;
    out->outcome = (enum st_claim_outcome)outcome;
    return true;
}

enum st_code st_claim_kept_read(struct st_rules *l, struct st_str name, struct st_claim_kept *out)
{
    struct st_str value;
    *out = (struct st_claim_kept){0};
    key_of(&l->key, 'D', name);
    enum st_code code = row_get(l, &value);
    if (code != ST_OK)
        return code;
    return kept_decode(value, out) ? ST_OK : ST_DAMAGED;
}

struct st_str st_key_note(struct st_buf *out, uint64_t position)
{
    st_buf_reset(out);
    st_buf_add_char(out, 'U');
    st_row_add_u64(out, position);
    return st_buf_str(out);
}

enum st_code st_claim_note_delete(struct st_rules *l, uint64_t position)
{
    st_key_note(&l->key, position);
    return row_del(l);
}

/* --- clearances ------------------------------------------------------------------------------- */

enum st_code st_clear_read(struct st_rules *l, struct st_str key, uint64_t generation, bool *found,
                           struct st_str *person, struct st_str *evidence)
{
    struct st_str value;
    uint64_t of;
    *found = false;
    key_of(&l->key, 'C', key);
    enum st_code code = row_get(l, &value);
    if (code != ST_OK)
        return code == ST_NOT_FOUND ? ST_OK : code;
    if (!st_take_varint(&value, &of) || !st_row_take_bytes(&value, person) ||
        !st_row_take_bytes(&value, evidence) || value.n != 0)
        return ST_DAMAGED;
    *found = of == generation;
    return ST_OK;
}

enum st_code st_clear_write(struct st_rules *l, struct st_str key, uint64_t generation,
                            const struct st_command *c)
{
    st_buf_reset(&l->value);
    st_buf_add_varint(&l->value, generation);
    st_row_add_bytes(&l->value, c->person);
    st_row_add_bytes(&l->value, c->evidence);
    key_of(&l->key, 'C', key);
    return row_put(l);
}

enum st_code st_clear_delete(struct st_rules *l, struct st_str key)
{
    key_of(&l->key, 'C', key);
    return row_del(l);
}
