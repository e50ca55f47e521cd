/* file_engine.c - the file engine. See file_engine.h. */
#include "engine/strong/ledger/file_engine.h"

#include "engine/strong/ledger/etcd_engine.h"
#include "engine/strong/ledger/file_engine_replace.h"
#include "engine/strong/ledger/git_engine.h"

#include <stdio.h>
#include <stdlib.h>

enum st_code st_file_log_fault(struct st_file *f)
{
    f->order.fault = f->log.fault;
    return f->order.fault.code;
}

enum st_code st_file_index_fault(struct st_file *f, enum st_code code)
{
    f->order.fault = *st_index_fault(f->index);
    f->order.fault.code = code;
    return code;
}

enum st_code st_file_moved(struct st_file *f)
{
    st_fail(&f->order.fault, ST_UNAVAILABLE, "the ledger has just moved");
    return st_hint(&f->order.fault, "nothing was recorded; try again");
}

/* --- entries and records ---------------------------------------------------------------------- */

/* The commands of a record, as an entry; count 0 when it has none. */
static void entry_of(const struct st_record *r, uint64_t place,
                     struct st_str commands[ST_ENTRY_COMMANDS_MAX], struct st_entry *out)
{
    *out = (struct st_entry){
        .agent = r->agent, .incarnation = r->incarnation, .commands = commands, .place = place};
    for (size_t i = 0; i < r->op_count && out->count < ST_ENTRY_COMMANDS_MAX; i++)
        if (r->ops[i].kind == ST_OP_UNKNOWN)
            commands[out->count++] = r->ops[i].raw;
}

static struct st_mark mark_of(const struct st_record *r)
{
    return (struct st_mark){r->dot.writer.epoch, r->dot.counter};
}

/* One result in a row: token (8 bytes), count (4), verdict, state, before. */
#define RESULT_SIZE 16

struct st_str st_file_results_key(struct st_mark mark, char key[ST_RESULTS_KEY_SIZE])
{
    key[0] = 'R';
    st_put_u64(key + 1, mark.epoch);
    st_put_u64(key + 9, mark.number);
    return (struct st_str){key, ST_RESULTS_KEY_SIZE};
}

static enum st_code results_put(const struct st_kv *kv, struct st_mark mark,
                                const struct st_ledger_result *results, size_t count)
{
    char key[ST_RESULTS_KEY_SIZE], row[ST_ENTRY_COMMANDS_MAX * RESULT_SIZE];
    for (size_t i = 0; i < count; i++) {
        const struct st_ledger_result *r = &results[i];
        st_put_u64(row + i * RESULT_SIZE, r->token);
        st_put_u64(row + i * RESULT_SIZE + 8,
                   (uint64_t)r->count << 32 | r->verdict << 16 | r->state << 8 | r->before);
    }
    return kv->put(kv->ctx, st_file_results_key(mark, key),
                   (struct st_str){row, count * RESULT_SIZE});
}

enum st_code st_file_results(struct st_order *o, struct st_mark mark,
                             struct st_ledger_result *results, size_t count)
{
    char key[ST_RESULTS_KEY_SIZE];
    struct st_str row;
    if (o->kv->get(o->kv->ctx, st_file_results_key(mark, key), &row) != ST_OK ||
        row.n != count * RESULT_SIZE)
        return st_fail(&o->fault, ST_DAMAGED,
                       "the index of the ledger lacks the result of an entry; run `strata doctor`");
    for (size_t i = 0; i < count; i++) {
        uint64_t rest = st_get_u64(row.p + i * RESULT_SIZE + 8);
        results[i] = (struct st_ledger_result){
            .token = st_get_u64(row.p + i * RESULT_SIZE),
            .count = (uint32_t)(rest >> 32),
            .verdict = (uint8_t)(rest >> 16),
            .state = (uint8_t)(rest >> 8),
            .before = (uint8_t)rest,
        };
    }
    return ST_OK;
}

static enum st_code apply_record(void *ctx, const struct st_kv *kv, const struct st_record *r,
                                 uint64_t number)
{
    struct st_file *f = ctx;
    struct st_str commands[ST_ENTRY_COMMANDS_MAX];
    struct st_ledger_result results[ST_ENTRY_COMMANDS_MAX];
    struct st_entry e;
    entry_of(r, number, commands, &e);
    if (e.count == 0)
        return ST_OK;
    enum st_code code = f->order.machine.apply(f->order.machine.ctx, &e, results);
    if (code != ST_OK)
        return code;
    return results_put(kv, mark_of(r), results, e.count);
}

/* --- ordering --------------------------------------------------------------------------------- */

static enum st_code file_tail(struct st_order *o, struct st_mark *out)
{
    struct st_file *f = st_file_of(o);
    struct st_tail tail;
    if (st_log_tail(&f->log, &tail) != ST_OK)
        return st_file_log_fault(f);
    *out = (struct st_mark){st_log_writer(&f->log).epoch, tail.counter};
    return ST_OK;
}

enum st_code st_file_check_tail(struct st_file *f, struct st_mark required)
{
    struct st_order *o = &f->order;
    struct st_mark tail = {0};
    enum st_code code = file_tail(o, &tail);
    if (code == ST_OK && (tail.epoch != required.epoch || tail.number != required.number))
        return st_fail(&o->fault, ST_CONFLICT, "another entry came first");
    return code;
}

enum st_code st_file_write_entry(struct st_file *f, const struct st_entry *e, struct st_mark *mark)
{
    struct st_op ops[ST_ENTRY_COMMANDS_MAX];
    struct st_record r = st_file_record(e, ops);
    enum st_code code = st_log_append(&f->log, &r, (struct st_hlc){0});
    *mark = mark_of(&r);
    return code == ST_OK ? ST_OK : st_file_log_fault(f);
}

static enum st_code file_append(struct st_order *o, const struct st_entry *e, struct st_mark *mark)
{
    struct st_file *f = st_file_of(o);
    if (st_log_lock(&f->log) != ST_OK)
        return st_file_log_fault(f);
    enum st_code code = e->after != NULL ? st_file_check_tail(f, *e->after) : ST_OK;
    if (f->log.identity.is_shared_ledger && o->engine->cluster == NULL)
        code = st_file_moved(f);
    if (code == ST_OK)
        code = st_file_write_entry(f, e, mark);
    st_log_unlock(&f->log);
    return code;
}

static enum st_code file_decides(struct st_order *o)
{
    enum st_code code = st_engine_follow(st_file_of(o));
    if (code != ST_OK)
        return code;
    return o->engine->cluster != NULL ? o->engine->decides(o) : st_role_check(o);
}

static enum st_code file_wait(struct st_order *o, struct st_mark mark)
{
    struct st_file *f = st_file_of(o);
    bool was_answered = mark.epoch == f->answered.epoch && mark.number == f->answered.number;
    if (mark.number == 0 || was_answered)
        return ST_OK;
    return st_log_wait_durable(&f->log, mark.epoch, mark.number) == ST_OK ? ST_OK
                                                                          : st_file_log_fault(f);
}

enum st_code st_file_flush(struct st_file *f)
{
    struct st_mark tail = {0};
    if (st_log_lock(&f->log) != ST_OK)
        return st_file_log_fault(f);
    enum st_code code = file_tail(&f->order, &tail);
    st_log_unlock(&f->log);
    return code == ST_OK ? file_wait(&f->order, tail) : code;
}

/* --- answers ---------------------------------------------------------------------------------- */

static enum st_code index_open(struct st_file *f)
{
    struct st_index *index;
    enum st_code code = st_index_open(&index, &f->log, &f->order.fault);
    if (code == ST_OK) {
        st_index_close(f->index);
        f->index = index;
        st_index_set_machine(f->index, (struct st_machine){apply_record, f});
        f->order.kv = st_index_kv(f->index);
    }
    return code;
}

static bool two_epochs_have_begun(struct st_file *f, uint64_t epoch)
{
    struct st_tail tail;
    if (st_log_tail(&f->log, &tail) != ST_OK)
        return false;

    uint16_t begun =
        (uint16_t)(st_epoch_ordinal(st_log_writer(&f->log).epoch) - st_epoch_ordinal(epoch));
    return begun >= 2;
}

/* Within a read. A later epoch takes over only entries that are on disk. So if its index has the
 * results of an entry, the entry is durable. */
static enum st_code results_of_earlier_epoch(struct st_file *f, struct st_mark mark,
                                             struct st_ledger_result *results, size_t count)
{
    bool index_is_later = st_index_applied(f->index).writer.epoch != mark.epoch;
    if (index_is_later && st_file_results(&f->order, mark, results, count) == ST_OK)
        return ST_OK;

    st_fail(&f->order.fault, ST_OUTCOME_UNKNOWN,
            "the ledger was rewritten or lost its last entries while this process waited "
            "for its answer");
    return st_hint(&f->order.fault,
                   "it may have taken effect: look at `strata log --ops` before you retry it");
}

/* The page of the log knows the fate of only one earlier epoch. A process that stood still during two
 * rewrites therefore gets an unknown outcome from its wait, and has to ask the index. */
static enum st_code file_answer(struct st_order *o, struct st_mark mark,
                                struct st_ledger_result *results, size_t count)
{
    struct st_file *f = st_file_of(o);
    enum st_code code = o->engine->wait(o, mark);
    bool may_be_kept = code == ST_OUTCOME_UNKNOWN && two_epochs_have_begun(f, mark.epoch);
    if (code != ST_OK && !may_be_kept)
        return code;

    code = st_index_begin(f->index);
    if (code != ST_OK)
        return st_file_index_fault(f, code);
    if (may_be_kept)
        code = results_of_earlier_epoch(f, mark, results, count);
    else
        code = st_file_results(o, mark, results, count);
    st_index_end(f->index);

    if (code == ST_OK)
        f->answered = mark;
    return code;
}

/* --- reading ---------------------------------------------------------------------------------- */

static enum st_code file_begin(struct st_order *o, struct st_mark *at)
{
    struct st_file *f = st_file_of(o);
    enum st_code code = st_engine_follow(f);
    if (code != ST_OK)
        return code;
    code = st_index_begin(f->index);
    if (code != ST_OK)
        return st_file_index_fault(f, code);
    struct st_dot dot = st_index_applied(f->index);
    *at = (struct st_mark){dot.writer.epoch, dot.counter};
    return ST_OK;
}

static void file_end(struct st_order *o)
{
    st_index_end(st_file_of(o)->index);
}

static enum st_code file_each(struct st_order *o, uint64_t place,
                              enum st_code (*visit)(void *arg, const struct st_entry *e), void *arg)
{
    struct st_file *f = st_file_of(o);
    struct st_index_totals totals;
    st_index_totals(f->index, &totals);
    uint64_t number = place > 0 ? place : 1;
    while (number <= totals.entries) {
        struct st_index_entry at;
        struct st_record r;
        struct st_str commands[ST_ENTRY_COMMANDS_MAX];
        struct st_ledger_result results[ST_ENTRY_COMMANDS_MAX];
        struct st_entry e;
        enum st_code code = st_index_entry(f->index, number, &at);
        if (code == ST_OK)
            code = st_index_record(f->index, &at, &r);
        if (code != ST_OK)
            return st_file_index_fault(f, code);
        entry_of(&r, number, commands, &e);
        e.results = results;
        if (e.count > 0)
            code = st_file_results(o, mark_of(&r), results, e.count);
        if (e.count > 0 && code == ST_OK)
            code = visit(arg, &e);
        if (code != ST_OK)
            return code == ST_SCAN_STOP ? ST_OK : code;
        number += r.op_count - at.op;
    }
    return ST_OK;
}

static enum st_code file_anew(struct st_order *o)
{
    struct st_file *f = st_file_of(o);
    enum st_code code = st_index_anew(f->index);
    return code == ST_OK ? ST_OK : st_file_index_fault(f, code);
}

static void file_clock(struct st_order *o, uint64_t *clock, uint64_t *ns)
{
    const struct st_env *env = st_file_of(o)->log.env;
    *clock = env->clock_id(env->ctx);
    *ns = env->boot_ns(env->ctx);
}

static uint64_t file_wall_ms(struct st_order *o)
{
    const struct st_env *env = st_file_of(o)->log.env;
    return env->wall_ms(env->ctx);
}

static enum st_code file_renew(struct st_order *o)
{
    struct st_file *f = st_file_of(o);
    return st_log_renew(&f->log, "doubt") == ST_OK ? ST_OK : st_file_log_fault(f);
}

static enum st_code file_hold(struct st_order *o)
{
    struct st_file *f = st_file_of(o);
    return st_log_take(&f->log, ST_LOCK_RECEIVE, f->log.wait_ms) == ST_OK ? ST_OK
                                                                          : st_file_log_fault(f);
}

static void file_release(struct st_order *o)
{
    st_log_drop(&st_file_of(o)->log, ST_LOCK_RECEIVE);
}

static uint64_t file_workspace(struct st_order *o)
{
    return st_file_of(o)->log.identity.workspace;
}

static enum st_code file_join(struct st_order *o, uint64_t workspace)
{
    struct st_file *f = st_file_of(o);
    return st_log_set_workspace(&f->log, workspace) == ST_OK ? ST_OK : st_file_log_fault(f);
}

/* --- opening ---------------------------------------------------------------------------------- */

static void file_close(struct st_order *o)
{
    struct st_file *f = st_file_of(o);
    st_etcd_close(f->etcd);
    st_git_engine_close(f->git);
    st_index_close(f->index);
    st_log_close(&f->log);
    free(f);
}

const struct st_order_engine st_file_engine = {
    .name = "file",
    .decides = file_decides,
    .append = file_append,
    .wait = file_wait,
    .answer = file_answer,
    .tail = file_tail,
    .begin = file_begin,
    .end = file_end,
    .each = file_each,
    .anew = file_anew,
    .clock = file_clock,
    .wall_ms = file_wall_ms,
    .take = st_role_take,
    .give_up = st_role_give_up,
    .renew = file_renew,
    .hold = file_hold,
    .release = file_release,
    .workspace = file_workspace,
    .join = file_join,
    .place = st_role_place,
    .close = file_close,
};

static bool exists(const struct st_env *env, const char *dir, const char *name)
{
    struct st_file_info info;
    char path[ST_PATH_SIZE];
    return snprintf(path, sizeof path, "%s/%s", dir, name) < (int)sizeof path &&
           env->look(env->ctx, path, &info) >= 0;
}

bool st_file_exists(const struct st_env *env, const char *dir)
{
    return exists(env, dir, "identity");
}

enum st_code st_file_found(const struct st_env *env, const struct st_alloc *alloc, const char *dir,
                           uint64_t workspace, const char *name, bool decides,
                           struct st_fault *fault)
{
    struct st_identity id = {.workspace = workspace};
    struct st_file f = {0};
    snprintf(id.name, sizeof id.name, "%s", name);
    enum st_code code = st_log_create(env, alloc, dir, &id, fault);
    if (code == ST_EXISTS)
        code = ST_OK;
    if (code != ST_OK || !decides || exists(env, dir, "coordinator"))
        return code;
    code = st_log_open(&f.log, env, alloc, dir, false, "init");
    if (code == ST_OK)
        code = st_role_take(&f.order, name);
    else
        st_file_log_fault(&f);
    if (code != ST_OK)
        *fault = f.order.fault;
    st_log_close(&f.log);
    return code;
}

enum st_code st_file_glance(const struct st_env *env, const struct st_alloc *alloc, const char *dir,
                            uint64_t *workspace, bool *empty)
{
    struct st_log log;
    struct st_tail tail;
    enum st_code code = st_log_open(&log, env, alloc, dir, true, "merge");
    if (code == ST_OK)
        code = st_log_tail(&log, &tail);
    if (code == ST_OK) {
        *workspace = log.identity.workspace;
        /* A later epoch begins with a record that names the earlier ones. */
        *empty = tail.counter == 0;
    }
    st_log_close(&log);
    return code;
}

enum st_code st_file_open(struct st_order **out, const struct st_env *env,
                          const struct st_alloc *alloc, const char *dir, bool read_only,
                          const char *what, uint64_t wait_ms, struct st_fault *fault)
{
    struct st_file *f = calloc(1, sizeof *f);
    if (f == NULL)
        return st_fail(fault, ST_NO_MEMORY, "out of memory");
    f->order.engine = &st_file_engine;
    enum st_code code = st_log_open(&f->log, env, alloc, dir, read_only, what);
    if (code != ST_OK)
        st_file_log_fault(f);
    if (wait_ms != 0)
        f->log.wait_ms = wait_ms;
    if (code == ST_OK)
        code = index_open(f);
    if (code != ST_OK) {
        *fault = f->order.fault;
        file_close(&f->order);
        return code;
    }
    *out = &f->order;
    return ST_OK;
}

enum st_code st_file_reopen(struct st_file *f)
{
    struct st_log old = f->log;
    enum st_code code = st_log_open(&f->log, old.env, old.alloc, old.dir, old.read_only, old.what);
    f->log.wait_ms = old.wait_ms;
    code = code == ST_OK ? index_open(f) : st_file_log_fault(f);
    st_log_close(code == ST_OK ? &old : &f->log);
    if (code != ST_OK)
        f->log = old;
    return code;
}
