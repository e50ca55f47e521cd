/* file_engine_replace.c - see file_engine_replace.h, and engine/store/log/log_rewrite.h for the steps. */
#include "engine/strong/ledger/file_engine_replace.h"

#include "engine/store/index/index_purge.h"
#include "engine/store/log/log_rewrite.h"
#include "engine/strong/ledger/etcd_engine.h"

/* The last entries, whose processes may still wait for their results: many times the processes of a
 * fleet. A process that is further behind reports an unknown outcome. */
#define RESULTS_KEPT 512

struct replacing {
    struct st_file *f;
    struct st_log_rewrite rewrite;
    st_entry_source *source;
    void *arg;
};

static enum st_code of_log(struct st_file *f, enum st_code code)
{
    if (code != ST_OK)
        f->order.fault = f->log.fault;
    return code;
}

static enum st_code of_index(struct st_file *f, enum st_code code)
{
    if (code != ST_OK)
        f->order.fault = *st_index_fault(f->index);
    return code;
}

struct st_record st_file_record(const struct st_entry *e, struct st_op ops[ST_ENTRY_COMMANDS_MAX])
{
    ST_ASSERT(e->count > 0 && e->count <= ST_ENTRY_COMMANDS_MAX);
    for (size_t i = 0; i < e->count; i++)
        ops[i] = (struct st_op){.kind = ST_OP_UNKNOWN, .raw = e->commands[i]};
    return (struct st_record){.agent = e->agent,
                              .incarnation = e->incarnation,
                              .ops = ops,
                              .op_count = e->count,
                              .rewritten = st_entry_is_rewritten(e)};
}

static enum st_code add(void *arg, const struct st_entry *e)
{
    struct replacing *p = arg;
    struct st_op ops[ST_ENTRY_COMMANDS_MAX];
    struct st_record r = st_file_record(e, ops);
    return of_log(p->f, st_log_rewrite_add(&p->rewrite, &r));
}

/* --- the results of the last entries ---------------------------------------------------------- */

/*
 * A process finds its results by the epoch and counter of its record, and a rewrite changes both. So
 * the new log carries the last rows of results under their old keys. They have only numbers, so no
 * redacted text can survive in them.
 *
 * No process waits for the records that a rewrite wrote. The row 'R' epoch 0 has their count, so the
 * next rewrite leaves them out. It uses the room for the rows that it finds of earlier epochs.
 */

struct carrying {
    struct st_rows_packer packer;
    uint64_t epoch;   /* the one that ends */
    uint64_t earlier; /* rows of earlier epochs that the scan has not passed yet */
    uint64_t room;    /* for these */
};

static bool is_of_earlier_epoch(const struct carrying *c, struct st_str key)
{
    return key.n == ST_RESULTS_KEY_SIZE && st_get_u64(key.p + 1) < c->epoch;
}

static enum st_code count_earlier(void *arg, struct st_str key, struct st_str value)
{
    struct carrying *c = arg;
    (void)value;
    if (!is_of_earlier_epoch(c, key))
        return ST_SCAN_STOP;

    c->earlier++;
    return ST_OK;
}

static enum st_code pack_if_among_newest(void *arg, struct st_str key, struct st_str value)
{
    struct carrying *c = arg;
    if (c->earlier == 0)
        return ST_SCAN_STOP;

    bool fits = c->earlier <= c->room;
    c->earlier--;
    return fits ? st_rows_pack(&c->packer, key, value) : ST_OK;
}

static enum st_code pack_earlier_results(const struct st_kv *kv, struct carrying *c)
{
    enum st_code code = kv->scan(kv->ctx, ST_STR("R"), ST_STR(""), count_earlier, c);
    if (code != ST_OK)
        return code;
    return kv->scan(kv->ctx, ST_STR("R"), ST_STR(""), pack_if_among_newest, c);
}

static enum st_code pack_results_after(const struct st_kv *kv, struct carrying *c, uint64_t counter)
{
    char key[ST_RESULTS_KEY_SIZE];
    struct st_str after = st_file_results_key((struct st_mark){c->epoch, counter}, key);
    struct st_str of_epoch = {key, 1 + sizeof c->epoch};
    return kv->scan(kv->ctx, of_epoch, after, st_rows_pack, &c->packer);
}

static enum st_code pack_rewritten_count(const struct st_log_rewrite *r, struct carrying *c)
{
    char key[ST_RESULTS_KEY_SIZE], count[sizeof(uint64_t)];
    st_put_u64(count, r->tail.counter);
    return st_rows_pack(&c->packer, st_file_results_key((struct st_mark){r->writer.epoch, 0}, key),
                        (struct st_str){count, sizeof count});
}

/* ST_NOT_FOUND: the epoch did not begin with a rewrite, or with one of a version before 0.5.0. */
static enum st_code read_rewritten_count(const struct st_kv *kv, uint64_t epoch, uint64_t *count)
{
    char key[ST_RESULTS_KEY_SIZE];
    struct st_str row;
    enum st_code code =
        kv->get(kv->ctx, st_file_results_key((struct st_mark){epoch, 0}, key), &row);
    if (code != ST_OK)
        return code;
    if (row.n != sizeof *count)
        return ST_NOT_FOUND;

    *count = st_get_u64(row.p);
    return ST_OK;
}

static enum st_code add_last_results(struct replacing *p)
{
    const struct st_kv *kv = p->f->order.kv;
    struct st_dot last = st_index_applied(p->f->index);
    uint64_t rewritten = 0;
    enum st_code found = read_rewritten_count(kv, last.writer.epoch, &rewritten);
    if (found != ST_OK && found != ST_NOT_FOUND)
        return found;

    uint64_t appended = last.counter > rewritten ? last.counter - rewritten : 0;
    uint64_t kept = appended < RESULTS_KEPT ? appended : RESULTS_KEPT;
    struct carrying c = {
        .packer = {.add = add, .arg = p}, .epoch = last.writer.epoch, .room = RESULTS_KEPT - kept};

    /* After any other beginning, the index has all results of earlier epochs: too many to count. */
    enum st_code code = found == ST_OK ? pack_earlier_results(kv, &c) : ST_OK;
    if (code == ST_OK)
        code = pack_results_after(kv, &c, last.counter - kept);
    if (code == ST_OK)
        code = pack_rewritten_count(&p->rewrite, &c);
    return st_rows_pack_end(&c.packer, code);
}

/* --- replacing -------------------------------------------------------------------------------- */

/* Other processes go on appending. */
static enum st_code add_most(struct replacing *p)
{
    struct st_file *f = p->f;
    enum st_code code = of_index(f, st_index_begin(f->index));
    if (code == ST_OK)
        code = p->source(p->arg, add, p);
    st_index_end(f->index);
    return code == ST_OK ? of_log(f, st_log_rewrite_flush(&p->rewrite)) : code;
}

static enum st_code add_rest_and_commit(struct replacing *p)
{
    struct st_file *f = p->f;
    enum st_code code = of_log(f, st_log_lock(&f->log));
    if (code == ST_OK)
        code = of_index(f, st_index_begin_alone(f->index));
    if (code == ST_OK)
        code = p->source(p->arg, add, p);
    if (code == ST_OK)
        code = add_last_results(p);
    st_index_end(f->index);
    if (code == ST_OK)
        code = of_log(f, st_log_rewrite_commit(&p->rewrite));
    st_log_unlock(&f->log);
    return code;
}

static enum st_code replace_log(struct replacing *p)
{
    enum st_code code = of_log(p->f, st_log_rewrite_begin(&p->rewrite, &p->f->log));
    if (code == ST_OK)
        code = add_most(p);
    if (code == ST_OK)
        code = add_rest_and_commit(p);
    /* On a full disk, the unfinished epoch must not keep the space. */
    if (code != ST_OK)
        (void)st_log_remove_unnamed(&p->f->log);
    st_log_rewrite_release(&p->rewrite);
    return code;
}

enum st_code st_file_replace(struct st_order *o, st_entry_source *source, void *arg)
{
    struct st_file *f = st_file_of(o);
    struct replacing p = {.f = f, .source = source, .arg = arg};
    enum st_code code = source != NULL ? replace_log(&p) : ST_OK;
    /* The old log stays until the new one has been read. */
    if (code == ST_OK)
        code = of_index(f, st_index_catch_up(f->index, f->log.wait_ms));
    if (code == ST_OK)
        code = of_log(f, st_log_remove_unnamed(&f->log));
    if (code == ST_OK)
        code = st_etcd_queue_purge(f);
    return code == ST_OK ? of_index(f, st_index_purge(f->index)) : code;
}
