/*
 * rules_scan.c - reading many rows of the ledger: operations by state, leases, claims that are
 * held, the outbox.
 */
#include "engine/strong/rules/rules_internal.h"

/* Finds the name in a key: `head` bytes, the name, a NUL, `tail` bytes. */
static bool key_name(struct st_str key, size_t head, size_t tail, struct st_str *name)
{
    if (key.n < head + tail + 2 || key.p[key.n - tail - 1] != '\0')
        return false;
    *name = (struct st_str){key.p + head, key.n - head - tail - 1};
    return true;
}

/* Rows that are collected before one is visited: during a scan the store may not be read. Bytes. */
#define BATCH_SIZE 4096

static enum st_code collect_row(void *arg, struct st_str key, struct st_str value)
{
    struct st_buf *list = arg;
    st_row_add_bytes(list, key);
    st_row_add_bytes(list, value);
    if (list->failed)
        return ST_NO_MEMORY;
    return list->n >= BATCH_SIZE ? ST_SCAN_STOP : ST_OK;
}

enum st_code st_rules_each_row(struct st_rules *l, struct st_str prefix, struct st_str after,
                               st_row_visit *visit, void *arg)
{
    struct st_buf rows, last; /* pairs of key and value; the key to go on from */
    enum st_code code = ST_OK;
    st_buf_init(&rows, l->alloc);
    st_buf_init(&last, l->alloc);
    st_buf_add_str(&last, after);
    for (bool more = true; more && code == ST_OK && !last.failed; more = rows.n >= BATCH_SIZE) {
        struct st_str rest, key, value;
        st_buf_reset(&rows);
        code = l->kv->scan(l->kv->ctx, prefix, st_buf_str(&last), collect_row, &rows);
        rest = st_buf_str(&rows);
        while (code == ST_OK && st_row_take_bytes(&rest, &key) &&
               st_row_take_bytes(&rest, &value)) {
            st_buf_reset(&last);
            st_buf_add_str(&last, key);
            code = visit(arg, key, value);
        }
    }
    if (last.failed)
        code = ST_NO_MEMORY;
    st_buf_release(&rows);
    st_buf_release(&last);
    return code == ST_SCAN_STOP ? ST_OK : code;
}

/* --- operations ------------------------------------------------------------------------------- */

struct state_visit {
    struct st_rules *l;
    enum st_operation_state state;
    st_operation_visit *visit;
    void *arg;
};

static enum st_code visit_operation(void *arg, struct st_str key, struct st_str value)
{
    struct state_visit *v = arg;
    struct st_operation o = {0};
    if (!key_name(key, 1, 0, &o.key) || !st_operation_decode(value, &o))
        return ST_DAMAGED;
    return v->visit(v->arg, &o);
}

static enum st_code visit_state(void *arg, struct st_str key, struct st_str value)
{
    struct state_visit *v = arg;
    struct st_operation o;
    struct st_str name;
    (void)value;
    enum st_code code = key_name(key, 2, 0, &name) ? st_operation_read(v->l, name, &o) : ST_DAMAGED;
    if (code == ST_NOT_FOUND || (code == ST_OK && o.state != v->state))
        code = ST_DAMAGED; /* the index names what is not there */
    return code == ST_OK ? v->visit(v->arg, &o) : code;
}

enum st_code st_operation_each(struct st_rules *l, enum st_operation_state state,
                               struct st_str after, st_operation_visit *visit, void *arg)
{
    struct state_visit v = {l, state, visit, arg};
    char prefix[] = {'Q', (char)state};
    bool all = state == ST_OPERATION_NONE;
    struct st_str from =
        all ? st_key_operation(&l->key, after) : st_key_state(&l->key, state, after);
    if (l->key.failed)
        return ST_NO_MEMORY;
    return all ? l->kv->scan(l->kv->ctx, ST_STR("O"), from, visit_operation, &v)
               : st_rules_each_row(l, (struct st_str){prefix, 2}, from, visit_state, &v);
}

/* --- leases ----------------------------------------------------------------------------------- */

struct lease_visit {
    struct st_rules *l;
    enum st_lease_kind kind;
    st_lease_visit *visit;
    void *arg;
};

static enum st_code visit_lease(void *arg, struct st_str key, struct st_str value)
{
    struct lease_visit *v = arg;
    struct st_lease lease = {.kind = v->kind};
    bool path = v->kind == ST_LEASE_PATH;
    if (!key_name(key, path ? 1 : 2, path ? 8 : 0, &lease.name) || !st_lease_decode(value, &lease))
        return ST_DAMAGED;
    return v->visit(v->arg, &lease);
}

enum st_code st_lease_each(struct st_rules *l, enum st_lease_kind kind, st_lease_visit *visit,
                           void *arg)
{
    struct lease_visit v = {l, kind, visit, arg};
    char prefix[] = {'L', (char)kind};
    struct st_str from = {prefix, 2};
    if (kind == ST_LEASE_PATH)
        from = ST_STR("P");
    return l->kv->scan(l->kv->ctx, from, ST_STR(""), visit_lease, &v);
}

enum st_code st_lease_each_writing(struct st_rules *l, enum st_lease_kind kind,
                                   st_lease_visit *visit, void *arg)
{
    struct lease_visit v = {l, kind, visit, arg};
    char prefix[] = {'L', (char)kind};
    return st_rules_each_row(l, (struct st_str){prefix, 2}, ST_STR(""), visit_lease, &v);
}

/* --- claims ----------------------------------------------------------------------------------- */

static enum st_code visit_held(void *arg, struct st_str key, struct st_str value)
{
    struct lease_visit *v = arg;
    struct st_lease lease;
    struct st_str holder, name;
    (void)value;
    if (!st_row_take_name(&key, &holder) || !key_name(key, 0, 0, &name))
        return ST_DAMAGED;
    enum st_code code = st_lease_read(v->l, ST_LEASE_CLAIM, name, &lease);
    if (code == ST_NOT_FOUND || (code == ST_OK && !lease.held))
        return ST_DAMAGED; /* the index names what is not there */
    return code == ST_OK ? v->visit(v->arg, &lease) : code;
}

enum st_code st_claim_held_each(struct st_rules *l, struct st_str holder, st_lease_visit *visit,
                                void *arg)
{
    struct lease_visit v = {l, ST_LEASE_CLAIM, visit, arg};
    struct st_buf prefix;
    st_buf_init(&prefix, l->alloc);
    st_buf_add_char(&prefix, 'H');
    if (holder.n > 0)
        st_row_add_name(&prefix, holder);
    enum st_code code = prefix.failed
                            ? ST_NO_MEMORY
                            : st_rules_each_row(l, st_buf_str(&prefix), ST_STR(""), visit_held, &v);
    st_buf_release(&prefix);
    return code;
}

struct name_visit {
    st_name_visit *visit;
    void *arg;
};

static enum st_code visit_held_name(void *arg, struct st_str key, struct st_str value)
{
    const struct name_visit *v = arg;
    struct st_str rest = key, holder, name;
    (void)value;
    if (!st_row_take_name(&rest, &holder) || !key_name(rest, 0, 0, &name))
        return ST_DAMAGED;
    return v->visit(v->arg, key, name);
}

enum st_code st_claim_names_each(struct st_rules *l, struct st_str after, st_name_visit *visit,
                                 void *arg)
{
    struct name_visit v = {visit, arg};
    return l->kv->scan(l->kv->ctx, ST_STR("H"), after, visit_held_name, &v);
}

struct note_visit {
    struct st_rules *l;
    st_kept_visit *visit;
    void *arg;
};

static enum st_code visit_note(void *arg, struct st_str key, struct st_str value)
{
    struct note_visit *v = arg;
    struct st_claim_kept kept;
    struct st_str name;
    (void)key;
    if (!st_row_take_bytes(&value, &name) || value.n != 0)
        return ST_DAMAGED;
    enum st_code code = st_claim_kept_read(v->l, name, &kept);
    if (code == ST_NOT_FOUND)
        return ST_DAMAGED; /* the outbox names what is not there */
    return code == ST_OK ? v->visit(v->arg, name, &kept) : code;
}

enum st_code st_claim_uncopied_each(struct st_rules *l, uint64_t after, st_kept_visit *visit,
                                    void *arg)
{
    struct note_visit v = {l, visit, arg};
    struct st_str from = st_key_note(&l->key, after);
    return l->key.failed ? ST_NO_MEMORY : st_rules_each_row(l, ST_STR("U"), from, visit_note, &v);
}
