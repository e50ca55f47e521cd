/*
 * index_apply.c - catching up. Reads this copy's log from the position on. At every "seen", it
 * first applies the records of other writers that the operation names.
 */
#include "engine/store/index/index_internal.h"
#include "engine/store/log/log_epoch_folding.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

/* What the rows of any transaction may take. Bytes. */
#define ROWS_SIZE_MIN (2 * 1024 * 1024)
/* Fewer changed rows are never too large, or a few large ones would be written again for each record. */
#define LARGE_ROWS_COUNT_MIN 1000

/* The index does not fit its log. The empty message tells the caller so, which then rebuilds it. */
static enum st_code misfit(struct st_index *x)
{
    x->fault = (struct st_fault){.code = ST_DAMAGED};
    return ST_DAMAGED;
}

/* --- what is known of the writers ------------------------------------------------------------- */

static enum st_code state_told(struct st_index *x, enum st_code code)
{
    if (code == ST_DAMAGED)
        st_fail(&x->fault, ST_DAMAGED, "the index holds a damaged row; run `strata doctor`");
    return code;
}

enum st_code st_index_state_open(struct st_index *x)
{
    if (x->state_loaded)
        return ST_OK;

    enum st_code code = st_state_open(&x->state, &x->kv, x->alloc);
    x->state_loaded = code == ST_OK;
    if (code != ST_OK)
        st_state_release(&x->state);
    return state_told(x, code);
}

enum st_code st_index_state_load(struct st_index *x)
{
    enum st_code code = st_index_state_open(x);
    return code == ST_OK ? state_told(x, st_state_load_writers(&x->state)) : code;
}

enum st_code st_index_place(struct st_index *x, uint64_t no, struct st_writer_place *out)
{
    char key[ST_OWN_KEY_SIZE];
    struct st_str row = {0};
    enum st_code code = st_rows_value(x, st_own_key(key, 'w', no), &row);
    if (row.n != sizeof *out)
        return code == ST_OK || code == ST_NOT_FOUND ? misfit(x) : code;

    memcpy(out, row.p, sizeof *out);
    return ST_OK;
}

static enum st_code writer_store(struct st_index *x, const struct st_index_writer *w)
{
    char key[ST_OWN_KEY_SIZE];
    return x->kv.put(x, st_own_key(key, 'w', w->no),
                     (struct st_str){(const char *)&w->place, sizeof w->place});
}

/* Fills in the number and the place of w->place.writer, or gives it the next number. */
static enum st_code writer_load(struct st_index *x, struct st_index_writer *w)
{
    char bytes[ST_OWN_KEY_SIZE + sizeof(uint64_t)];
    struct st_str key = {bytes, sizeof bytes}, row = {0};
    st_own_key(bytes, 'v', w->place.writer.replica);
    st_put_u64(bytes + ST_OWN_KEY_SIZE, w->place.writer.epoch);

    enum st_code code = st_rows_value(x, key, &row);
    if (code == ST_NOT_FOUND) {
        w->no = (uint32_t)++x->position.totals.writers;
        code = x->kv.put(x, key, (struct st_str){(const char *)&w->no, sizeof w->no});
        return code == ST_OK ? writer_store(x, w) : code;
    }
    if (code != ST_OK)
        return code;
    if (row.n != sizeof w->no)
        return misfit(x);

    memcpy(&w->no, row.p, sizeof w->no);
    return st_index_place(x, w->no, &w->place);
}

enum st_code st_index_writer(struct st_index *x, struct st_writer w, size_t *slot)
{
    for (*slot = x->writer_count; *slot > 0;)
        if (st_writer_compare(x->writers[--*slot].place.writer, w) == 0)
            return ST_OK;

    if (!st_grow(&x->writers, &x->writer_cap, x->writer_count + 1, sizeof *x->writers))
        return st_index_no_memory(x);

    *slot = x->writer_count;
    x->writers[*slot] = (struct st_index_writer){.place.writer = w};
    enum st_code code = writer_load(x, &x->writers[*slot]);
    if (code == ST_OK)
        x->writer_count++;
    return code;
}

/* --- comparing -------------------------------------------------------------------------------- */

enum st_code st_index_compare(struct st_index *x, const struct st_tail *tail)
{
    struct st_writer own = st_log_writer(x->log);
    const struct st_position *p = &x->position;
    bool is_ledger = x->machine.apply != NULL; /* which has no snapshots */
    if (!is_ledger && p->totals.records > 0 &&
        st_snapshot_is_outdated(x->log, p->totals.base.generation))
        return misfit(x);
    if (st_writer_compare(p->last.writer, own) != 0) {
        if (tail->counter > 0)
            return ST_UNAVAILABLE;
        return p->totals.records == 0 ? ST_OK : misfit(x);
    }
    if (p->last.counter < tail->counter)
        return ST_UNAVAILABLE;
    if (p->last.counter == tail->counter)
        return p->checksum == tail->checksum ? ST_OK : misfit(x);
    /* Another process has appended and indexed since the tail was read - or the log lost its
     * tail. */
    struct st_tail now;
    enum st_code code = st_log_tail(x->log, &now);
    if (code != ST_OK) {
        x->fault = x->log->fault;
        return code;
    }
    struct st_writer still = st_log_writer(x->log);
    return still.epoch == own.epoch && p->last.counter > now.counter ? misfit(x) : ST_OK;
}

/* --- counting --------------------------------------------------------------------------------- */

#define LAYERS_KEY ST_STR("~l")

enum st_code st_index_layers(struct st_index *x, struct st_layer_records *out)
{
    struct st_str row = {0};
    enum st_code code = st_rows_value(x, LAYERS_KEY, &row);
    *out = (struct st_layer_records){0};
    if (row.n == sizeof *out)
        memcpy(out, row.p, sizeof *out);
    return code == ST_NOT_FOUND ? ST_OK : code;
}

static enum st_code count_layer(struct st_index *x, const struct st_record *r)
{
    struct st_layer_records counts;
    enum st_code code = st_index_layers(x, &counts);
    if (code != ST_OK)
        return code;

    bool writes = false, is_causal = false;
    for (size_t i = 0; i < r->op_count && !is_causal; i++) {
        const struct st_op *op = &r->ops[i];
        writes |= op->kind != ST_OP_SEEN && op->kind != ST_OP_VERSION;
        is_causal = st_entity_kind(op->entity) == ST_ENTITY_NUMBERED;
    }

    if (counts.all == 0)
        counts.first_ms = r->time.ms;
    counts.all++;
    if (is_causal)
        counts.causal++;
    else if (writes)
        counts.eventual++;
    return x->kv.put(x, LAYERS_KEY, (struct st_str){(const char *)&counts, sizeof counts});
}

/* --- applying --------------------------------------------------------------------------------- */

/* A commit may rewrite most pages of the index. So the rows of a transaction may take more memory as the index grows,
 * and all commits together still cost a small multiple of one. Bytes. */
static uint64_t rows_size_max(const struct st_index *x)
{
    return ROWS_SIZE_MIN + x->position.totals.records_size / 4;
}

/* Whether the transaction has got large enough; `limit` UINT64_MAX: it never does. */
static bool is_full(const struct st_index *x, uint64_t limit)
{
    bool has_many_rows = x->rows.dirty_count >= ST_INDEX_ROWS_MAX;
    /* A state machine removes most of its rows again. An early commit would leave their pages in the file. */
    bool keeps_rows = x->machine.apply == NULL;
    bool has_large_rows = keeps_rows && x->rows.dirty_count >= LARGE_ROWS_COUNT_MIN &&
                          x->rows.size >= rows_size_max(x);
    return x->position.totals.records >= limit ||
           (limit != UINT64_MAX && (has_many_rows || has_large_rows));
}

/* Finds the writer's slot, and puts its reader at its next record. */
static enum st_code reader_of(struct st_index *x, struct st_writer writer, size_t *slot)
{
    enum st_code code = st_index_writer(x, writer, slot);
    if (code != ST_OK)
        return code;
    struct st_index_writer *w = &x->writers[*slot];
    if (w->reader_open)
        return ST_OK;
    code = st_log_reader_open(&w->reader, x->log->env, x->alloc, x->log->dir, writer);
    if (code != ST_OK)
        return code;
    w->reader_open = true;
    w->reader.scratch = &x->scratch;
    const struct st_writer_state *known = st_state_writer(&x->state, writer);
    if (known != NULL && w->place.segment == 0)
        return st_index_resume(x, &w->reader, known);
    if (known != NULL)
        st_log_reader_seek(&w->reader, w->place.segment, w->place.offset, known->counter,
                           known->checksum);
    return ST_OK;
}

/* With more writers, readers do not stay open: a process on a Mac may open only 256 files. */
#define OPEN_READERS_MAX 8

static void reader_rest(struct st_index *x, struct st_index_writer *w)
{
    if (x->writer_count <= OPEN_READERS_MAX)
        return;
    st_log_reader_close(&w->reader);
    w->reader_open = false;
}

static enum st_code apply_one(struct st_index *x, size_t slot, const struct st_record *r)
{
    struct st_index_writer *w = &x->writers[slot];
    if (st_history_prepare(x, r) != ST_OK)
        return ST_NO_MEMORY;
    x->fault.code = ST_OK;
    enum st_code code = st_state_apply(&x->state, r);
    if (code == ST_OK && x->machine.apply != NULL)
        code = x->machine.apply(x->machine.ctx, &x->kv, r, x->position.totals.entries + 1);
    if (code != ST_OK && x->fault.code == ST_OK)
        st_fail(&x->fault, code, "record %" PRIu64 " of %s cannot be applied (%s)", r->dot.counter,
                w->reader.dir, st_code_name(code));
    if (code != ST_OK)
        return code;
    ST_ASSERT(st_vector_has(&x->state.applied, r->dot)); /* else it would be applied again */
    x->position.totals.records++;
    x->position.totals.records_size += w->reader.offset - w->reader.line_offset;
    if (st_writer_compare(r->dot.writer, st_log_writer(x->log)) == 0) {
        x->position.last = r->dot;
        x->position.checksum = r->checksum;
    }
    w->place.segment = w->reader.segment;
    w->place.offset = w->reader.offset;
    code = writer_store(x, w);
    bool is_ledger = x->machine.apply != NULL;
    if (code == ST_OK && !is_ledger)
        code = count_layer(x, r);
    if (code == ST_OK)
        code = st_file_sizes_add(x, r);
    return code == ST_OK
               ? st_history_push(x, w->no, r, w->reader.line_segment, w->reader.line_offset)
               : code;
}

/* The next record of a writer; lent by the scratch and the reader. */
static enum st_code next_record(struct st_index *x, struct st_log_reader *r, struct st_record *out)
{
    struct st_str line;
    enum st_code code = st_log_reader_next(r, &line, out);
    if (code == ST_NOT_FOUND) {
        code = st_fail(&r->fault, ST_DAMAGED,
                       "the log in %s is damaged: it ends before record %" PRIu64, r->dir,
                       r->counter + 1);
        st_hint(&r->fault, "run `strata doctor`, then `strata doctor --fix`; with `--from DIR`, it "
                           "takes the missing records from another replica");
    }
    if (code != ST_OK)
        x->fault = r->fault;
    return code;
}

/* The vector of the record's "seen" operation, or NULL. */
static const struct st_vector *seen_of(const struct st_record *r)
{
    for (size_t i = 0; i < r->op_count; i++)
        if (r->ops[i].kind == ST_OP_SEEN)
            return &r->ops[i].vector;
    return NULL;
}

/* A record that r has seen, and that is not applied. Counter 0: none was found. */
static struct st_dot awaited_by(const struct st_index *x, const struct st_record *r)
{
    const struct st_vector *seen = seen_of(r);
    for (size_t i = 0; seen != NULL && i < seen->count; i++) {
        struct st_dot d = {seen->entries[i].writer, seen->entries[i].counter};
        if (!st_vector_has(&x->state.applied, d))
            return d;
    }
    return (struct st_dot){.counter = 0};
}

/* Applies records of one other writer up to `counter`. Stops early where one waits for *awaited. */
static enum st_code apply_writer(struct st_index *x, struct st_writer w, uint64_t counter,
                                 uint64_t limit, bool *progress, struct st_dot *awaited)
{
    size_t slot;
    enum st_code code = reader_of(x, w, &slot);
    while (code == ST_OK && st_vector_get(&x->state.applied, w) < counter && !is_full(x, limit)) {
        struct st_log_reader *r = &x->writers[slot].reader;
        uint64_t segment = r->segment, offset = r->offset, before = r->counter;
        uint64_t checksum = r->checksum;
        struct st_record record;
        code = next_record(x, r, &record);
        if (code != ST_OK)
            break;
        code = st_state_ready(&x->state, &record);
        if (code == ST_UNAVAILABLE) {
            *awaited = awaited_by(x, &record);
            st_log_reader_seek(r, segment, offset, before, checksum);
            code = ST_OK;
            break;
        }
        if (code == ST_OK)
            code = apply_one(x, slot, &record);
        else
            misfit(x);
        *progress = *progress || code == ST_OK;
    }
    if (code == ST_OK)
        reader_rest(x, &x->writers[slot]);
    return code;
}

/* Applies what `target` names, in causal order. *done: all of it. A chain of copies needs about one pass
 * for each. So `awaited` notes what each entry waits for, and no pass reads its record before then. */
static enum st_code apply_in_passes(struct st_index *x, const struct st_vector *target,
                                    struct st_dot *awaited, uint64_t limit, bool *done)
{
    struct st_writer own = st_log_writer(x->log);
    bool progress = true;
    while (progress && !is_full(x, limit)) {
        progress = false;
        for (size_t i = 0; i < target->count; i++) {
            struct st_vector_entry e = target->entries[i];
            if (st_writer_compare(e.writer, own) == 0 ||
                !st_vector_has(&x->state.applied, awaited[i]) ||
                st_vector_get(&x->state.applied, e.writer) >= e.counter)
                continue;
            enum st_code code = apply_writer(x, e.writer, e.counter, limit, &progress, &awaited[i]);
            if (code != ST_OK)
                return code;
        }
        if (st_vector_within(target, &x->state.applied)) {
            *done = true;
            return ST_OK;
        }
    }
    if (progress)
        return ST_OK;
    st_fail(&x->fault, ST_DAMAGED,
            "this replica has received records that depend on others that it lacks");
    return st_hint(&x->fault, "run `strata doctor`; `strata doctor --fix --from DIR` takes missing "
                              "records from another replica");
}

static enum st_code apply_seen(struct st_index *x, const struct st_vector *target, uint64_t limit,
                               bool *done)
{
    /* One more, because calloc() may answer a size of 0 with NULL. */
    struct st_dot *awaited = calloc(target->count + 1, sizeof *awaited);
    enum st_code code =
        awaited != NULL ? apply_in_passes(x, target, awaited, limit, done) : st_index_no_memory(x);
    free(awaited);
    return code;
}

/* Fills *out with all that the "seen" of a record of this copy names, also through folds. */
static enum st_code named_by(struct st_index *x, const struct st_vector *seen,
                             struct st_vector *out)
{
    enum st_code code = st_index_state_load(x);
    if (code != ST_OK)
        return code;
    if (!st_vector_join(out, seen))
        return st_index_no_memory(x);
    code = st_folds_expand(x->log, out);
    if (code != ST_OK)
        x->fault = x->log->fault;
    return code;
}

/* Applies the next record of this copy, unless what it has seen fills the transaction. */
static enum st_code apply_own(struct st_index *x, size_t slot, uint64_t limit)
{
    struct st_log_reader *reader = &x->writers[slot].reader;
    uint64_t segment = reader->segment, offset = reader->offset, before = reader->counter;
    uint64_t checksum = reader->checksum;
    struct st_record r;
    enum st_code code = next_record(x, reader, &r);
    if (code != ST_OK)
        return code;

    ST_AUTO(st_vector_release) struct st_vector named = {.alloc = x->alloc};
    const struct st_vector *seen = seen_of(&r);
    if (seen != NULL)
        code = named_by(x, seen, &named);
    if (code != ST_OK)
        return code;

    /* The first record of an epoch names all that this copy had. If the index has more, it is ahead
     * of the log: records were lost, or the index comes from elsewhere. */
    if (r.dot.counter == 1 && !st_vector_within(&x->state.applied, &named))
        return misfit(x);
    if (!st_vector_within(&named, &x->state.applied)) {
        bool done = false;
        code = apply_seen(x, &named, limit, &done);
        /* The scratch was used meanwhile: read the record again, now or in the next batch. */
        reader = &x->writers[slot].reader;
        st_log_reader_seek(reader, segment, offset, before, checksum);
        if (code != ST_OK || !done)
            return code;
        code = next_record(x, reader, &r);
    }
    return code == ST_OK ? apply_one(x, slot, &r) : code;
}

enum st_code st_index_spill(struct st_index *x)
{
    return x->writing && x->rows.count >= ST_INDEX_ROWS_MAX ? st_rows_flush(x) : ST_OK;
}

enum st_code st_index_apply_until(struct st_index *x, struct st_dot last)
{
    enum st_code code = ST_OK;
    while (code == ST_OK && !st_vector_has(&x->state.applied, last)) {
        bool progress = false;
        struct st_dot awaited;
        uint64_t limit = x->position.totals.records + ST_INDEX_BATCH;

        /* A full transaction takes no record, which would look like a misfit. */
        code = is_full(x, limit) ? st_rows_flush(x) : st_index_spill(x);
        if (code == ST_OK)
            code = apply_writer(x, last.writer, last.counter, limit, &progress, &awaited);
        if (code == ST_OK && !progress)
            code = misfit(x);
    }
    return code;
}

enum st_code st_index_apply(struct st_index *x, const struct st_tail *tail, uint64_t limit,
                            bool *done)
{
    *done = false;
    struct st_writer own = st_log_writer(x->log);
    enum st_code code = st_index_state_open(x);
    if (code == ST_OK && !st_state_is_informed(&x->state, own))
        code = st_index_state_load(x);
    if (code == ST_OK && x->position.totals.records == 0)
        code = st_index_load_snapshot(x);
    if (code != ST_OK)
        return code;
    size_t slot;
    code = reader_of(x, own, &slot);
    uint64_t end = limit > UINT64_MAX - x->position.totals.records
                       ? UINT64_MAX
                       : x->position.totals.records + limit;
    while (code == ST_OK && !is_full(x, end)) {
        const struct st_writer_state *w = st_state_writer(&x->state, own);
        if (w != NULL && w->counter >= tail->counter) {
            *done = true;
            break;
        }
        code = apply_own(x, slot, end);
    }
    return code;
}
