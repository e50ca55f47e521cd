/* log_epoch_folding.c - see log_epoch_folding.h. */
#include "engine/store/log/log_epoch_folding.h"

#include "base/os/trace.h"
#include "engine/store/log/fork_repair.h"
#include "engine/store/log/log_internal.h"
#include "engine/store/log/snapshot_file.h"

#include <inttypes.h>

#ifndef ST_EPOCHS_MAX /* a test has fewer */
#define ST_EPOCHS_MAX ST_SEEN_MAX
#endif

/* The repair of a fork goes back through so many of this replica's epochs, by their first records, and
 * may rename their records. So contexts list these epochs, and this replica's folds do not. */
#ifndef ST_RECENT_EPOCHS
#define ST_RECENT_EPOCHS ST_FORK_LOGS_MAX
#endif

enum st_code st_folds_refuse(struct st_log *log, enum st_code code, const char *outcome)
{
    st_fail(&log->fault, code,
            "this workspace has reached its limit of %d epochs (restarts and new replicas); it "
            "can still be read",
            ST_FOLDED_EPOCHS_MAX);
    return st_hint(&log->fault,
                   "%s; an operator can move facts and tasks to a new workspace with `strata "
                   "export` and `strata import`",
                   outcome);
}

/* --- reading folds ---------------------------------------------------------------------------- */

struct fold_search {
    struct st_log *log;
    struct st_snapshot snapshot; /* the last one that had a fold; it is likely to have the next */
    struct st_vector named;      /* by the folds so far */
};

static void search_end(struct fold_search *f)
{
    st_snapshot_release(&f->snapshot);
    st_vector_release(&f->named);
}

static enum st_code take_names(struct fold_search *f, const struct st_vector *names)
{
    return st_vector_join(&f->named, names)
               ? ST_OK
               : st_log_vector_fail(f->log, f->named.count + names->count);
}

static enum st_code read_from_log(struct fold_search *f, struct st_writer fold)
{
    struct st_walk walk;
    enum st_code code = ST_OK;
    st_walk_open(&walk, f->log, f->log->dir, (struct st_dot){fold, 1});
    if (st_walk_next(&walk, 1, ST_DECODE_WHOLE))
        code = take_names(f, &walk.record.ops[0].vector);
    return st_walk_close(&walk, code);
}

/* A fold never changes, so any snapshot that has it serves, also one that does not count yet. */
static bool find_in_snapshots(struct fold_search *f, struct st_writer fold)
{
    struct st_log *log = f->log;
    uint64_t generation = UINT64_MAX;
    while (st_vector_get(&f->snapshot.head.covers, fold) == 0) {
        st_snapshot_release(&f->snapshot);
        if (generation == 0 || !st_snapshot_find(log->env, log->dir, generation - 1, &generation))
            return false;
        if (st_snapshot_open(log, log->dir, generation, &f->snapshot) != ST_OK)
            st_snapshot_release(&f->snapshot);
    }
    return true;
}

static enum st_code read_fold(struct fold_search *f, struct st_writer fold)
{
    struct st_log *log = f->log;
    struct st_fault before = log->fault;
    enum st_code code = read_from_log(f, fold);
    if (code != ST_DAMAGED)
        return code;

    struct st_fault damage = log->fault;
    if (!find_in_snapshots(f, fold)) {
        log->fault = damage;
        return st_hint(&log->fault, ST_HINT_DAMAGE);
    }
    log->fault = before;
    struct st_snapshot_end end = st_snapshot_head_end(&f->snapshot.head, fold);
    return take_names(f, &end.folded);
}

/* Reads each fold that v lists. If some cannot be read, it still reads the others. */
static enum st_code read_folds(struct fold_search *f, const struct st_vector *v)
{
    enum st_code result = ST_OK;
    for (size_t i = 0; i < v->count; i++) {
        struct st_writer w = v->entries[i].writer;
        enum st_code code = st_writer_is_fold(w) ? read_fold(f, w) : ST_OK;
        if (code != ST_OK)
            result = code;
    }
    return result;
}

enum st_code st_folds_expand(struct st_log *log, struct st_vector *v)
{
    if (!st_vector_names_fold(v))
        return ST_OK;

    ST_AUTO(search_end) struct fold_search f = {.log = log, .named.alloc = log->alloc};
    enum st_code code = read_folds(&f, v);
    return st_vector_join(v, &f.named) ? code : st_log_vector_fail(log, v->count + f.named.count);
}

enum st_code st_folds_context_of(struct st_log *log, struct st_dot dot, uint64_t segment,
                                 struct st_vector *v)
{
    struct st_tail until = {.segment = segment, .counter = dot.counter};
    enum st_code code = st_context_read(log, dot.writer, NULL, &until, v);
    return code == ST_OK ? st_folds_expand(log, v) : code;
}

enum st_code st_folds_context_of_record(struct st_log *log, struct st_dot dot, struct st_vector *v)
{
    char dir[ST_PATH_SIZE];
    uint64_t segment = 0;
    enum st_code code = st_writer_path(&log->fault, dir, log->dir, dot.writer);
    if (code == ST_OK)
        code = st_segment_find(log->env, dir, dot.counter, &segment, &log->fault);
    if (code != ST_OK)
        return code;
    return segment != 0 ? st_folds_context_of(log, dot, segment, v) : ST_NOT_FOUND;
}

void st_folds_expand_readable(struct st_log *log, struct st_vector *v)
{
    struct st_fault before = log->fault;
    (void)st_folds_expand(log, v);
    log->fault = before;
}

/* --- shortening ------------------------------------------------------------------------------- */

static bool has_same_ordinal(struct st_writer a, struct st_writer b)
{
    return a.replica == b.replica && st_epoch_ordinal(a.epoch) == st_epoch_ordinal(b.epoch);
}

/* Whether the entry at `index` has to be listed. Copies of one state directory may have any number of
 * epochs with one ordinal. The repair of a fork stops at these, so they need no entry. */
static bool stays_listed(const struct st_vector *v, size_t index, struct st_writer own)
{
    struct st_writer w = v->entries[index].writer;
    if (st_writer_is_fold(w))
        return true;

    uint64_t ordinal = st_epoch_ordinal(w.epoch), own_ordinal = st_epoch_ordinal(own.epoch);
    bool is_recent = w.replica == own.replica && ordinal <= own_ordinal &&
                     ordinal + ST_RECENT_EPOCHS >= own_ordinal;
    bool has_twin = (index > 0 && has_same_ordinal(v->entries[index - 1].writer, w)) ||
                    (index + 1 < v->count && has_same_ordinal(v->entries[index + 1].writer, w));
    return is_recent && !has_twin;
}

/* Removes the entries that `named` has, unless they have to be listed. */
static void drop_named(struct st_vector *v, const struct st_vector *named, struct st_writer own)
{
    /* stays_listed() looks at the neighbours, so the entries move only in a second pass. */
    for (size_t i = 0; i < v->count; i++) {
        struct st_vector_entry *e = &v->entries[i];
        if (e->counter <= st_vector_get(named, e->writer) && !stays_listed(v, i, own))
            e->counter = 0;
    }
    size_t kept = 0;
    for (size_t i = 0; i < v->count; i++)
        if (v->entries[i].counter > 0)
            v->entries[kept++] = v->entries[i];
    v->count = kept;
}

/* A fold that cannot be read only leaves the context longer. */
void st_folds_drop_implied(struct st_log *log, struct st_writer own, struct st_vector *v)
{
    if (!st_vector_names_fold(v))
        return;

    ST_AUTO(search_end) struct fold_search f = {.log = log, .named.alloc = log->alloc};
    struct st_fault before = log->fault;
    (void)read_folds(&f, v);
    log->fault = before;
    drop_named(v, &f.named, own);
}

/* Writes and flushes a fold of `names`, and adds it to *v. */
static enum st_code fold_write(struct st_log *log, uint64_t replica, const struct st_vector *names,
                               struct st_vector *v)
{
    uint64_t random = 0;
    enum st_code code = st_random_id(log, &random);
    struct st_writer fold = {replica, ST_FOLD_MARK | (random & ST_FOLD_RANDOM_BITS)};
    struct st_tail tail = {.segment = 1};
    if (code == ST_OK)
        code = st_writer_create(log, fold);
    if (code == ST_OK)
        code = st_segment_open(log, fold, 1, ST_OPEN_CREATE | ST_OPEN_EXCLUSIVE);
    if (code == ST_OK)
        code = st_context_write(log, names, &tail);
    if (code == ST_OK)
        code = st_segment_flush(log);
    st_segment_close(log);
    st_point(log, "fold.written");
    if (code == ST_NO_SPACE) { /* otherwise each attempt on a full disk would leave a directory */
        log->env->unlink(log->env->ctx, st_segment_file(log->dir, fold, 1).text);
        log->env->rmdir(log->env->ctx, st_writer_dir(log->dir, fold).text);
    }
    if (code != ST_OK)
        return code;

    ST_TRACE("epoch: %016" PRIx64 " folds %zu epochs in %s", fold.epoch, names->count, log->dir);
    return st_vector_raise(v, fold, 1) ? ST_OK : st_log_vector_fail(log, v->count + 1);
}

/* From a quarter to half of a line's entries. The epoch's random bits choose, so that clones which work
 * at the same time rarely fold the same epochs. */
static size_t fold_threshold(struct st_writer own)
{
    size_t quarter = ST_EPOCHS_MAX / 4;
    return quarter + (size_t)(own.epoch % quarter);
}

enum st_code st_folds_shorten(struct st_log *log, const struct st_identity *id, struct st_vector *v)
{
    struct st_writer own = {id->replica, id->epoch};
    st_folds_drop_implied(log, own, v);

    ST_AUTO(st_vector_release) struct st_vector old = {.alloc = log->alloc};
    for (size_t i = 0; i < v->count; i++)
        if (!stays_listed(v, i, own) &&
            !st_vector_raise(&old, v->entries[i].writer, v->entries[i].counter))
            return st_log_vector_fail(log, old.count + 1);
    if (old.count < fold_threshold(own))
        return ST_OK;

    drop_named(v, &old, own);
    enum st_code code = ST_OK;
    for (size_t first = 0; code == ST_OK && first < old.count; first += ST_SEEN_MAX) {
        struct st_vector names = st_vector_part(&old, first);
        code = fold_write(log, own.replica, &names, v);
    }
    return code;
}

/* --- the limit -------------------------------------------------------------------------------- */

enum st_code st_folds_admit(struct st_log *log, const struct st_vector *context,
                            const struct st_vector *news)
{
    size_t count = context->count + (st_vector_get(context, st_log_writer(log)) == 0);
    for (size_t i = 0; i < news->count; i++)
        count += st_vector_get(context, news->entries[i].writer) == 0;

    /* The records of replicas that have used the last epochs at the same time still fit. */
    size_t room = ST_WRITERS_MAX - ST_SEEN_MAX;
    return count <= room ? ST_OK : st_folds_refuse(log, ST_LIMIT, "nothing was received");
}
