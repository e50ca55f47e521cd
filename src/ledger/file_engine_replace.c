/* file_engine_replace.c - see file_engine_replace.h, and store/log/log_rewrite.h for the steps. */
#include "ledger/file_engine_replace.h"

#include "ledger/etcd_engine.h"
#include "store/index/index_purge.h"
#include "store/log/log_rewrite.h"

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

static enum st_code add_last_results(struct replacing *p)
{
    const struct st_kv *kv = p->f->order.kv;
    struct st_dot last = st_index_applied(p->f->index);
    struct st_rows_packer packer = {.add = add, .arg = p};
    char after[17] = "R";
    st_put_u64(after + 1, last.writer.epoch);
    st_put_u64(after + 9, last.counter > RESULTS_KEPT ? last.counter - RESULTS_KEPT : 0);
    return st_rows_pack_end(&packer,
                            kv->scan(kv->ctx, (struct st_str){after, 9},
                                     (struct st_str){after, sizeof after}, st_rows_pack, &packer));
}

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
