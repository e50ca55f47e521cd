/* parcel_pack.c - see parcel.h. */
#include "engine/store/log/parcel.h"

#include "engine/store/log/log_internal.h"
#include "engine/store/log/log_search.h"
#include "engine/store/log/parcel_internal.h"

#include <stdlib.h>

/* So many "seen" records travel even if no record needs them. Each receiver then writes one, so the
 * traffic ends if a cluster has fewer machines than this. */
#define HELD_RECORDS_MAX 128

/* One writer's part of a parcel. */
struct parcel_part {
    struct st_log_end theirs; /* its counter includes what is packed */
    struct st_walk *walk;     /* NULL: closed */
    bool packing;             /* its next record waits for its context */
    uint64_t segment;         /* of the last run */
    struct st_buf runs;
};

struct parcel_packer {
    struct st_log *log;
    const struct st_log_ends *ours;
    struct parcel_part *parts; /* one for each of ours */
    size_t size, size_max;
};

static int compare_ends(const void *writer, const void *end)
{
    return st_writer_compare(*(const struct st_writer *)writer,
                             ((const struct st_log_end *)end)->writer);
}

struct st_log_end *st_log_ends_find(const struct st_log_ends *ends, struct st_writer w)
{
    return ends->count > 0 ? bsearch(&w, ends->list, ends->count, sizeof *ends->list, compare_ends)
                           : NULL;
}

/* Begins behind `end`. If either copy has archived that record, begins with the next one's segment:
 * a segment is stored only with its first record. */
static void walk_from(struct st_walk *walk, struct st_log *log, const struct st_log_end *end)
{
    struct st_log_reader *r = &walk->reader;
    uint64_t segment = 0;
    st_walk_open(walk, log, log->dir, (struct st_dot){end->writer, 1});
    if (walk->code == ST_OK)
        walk->code = end->checksum != 0 ? st_log_reader_behind(r, end->counter) : ST_NOT_FOUND;
    if (walk->code != ST_NOT_FOUND)
        return;
    walk->code = st_segment_find(log->env, r->dir, end->counter + 1, &segment, &r->fault);
    segment = segment != 0 ? segment : 1;
    st_log_reader_seek(r, segment, 0, segment - 1, 0);
    r->checksum_known = false;
}

/* Decodes only the records that may say "seen". The others come without operations. */
static bool walk_step(struct st_walk *walk, uint64_t last)
{
    if (!st_walk_next(walk, last, ST_DECODE_HEAD))
        return false;
    if (st_record_may_see(walk->line))
        walk->code = st_log_reader_decode(&walk->reader, walk->line, &walk->scratch, &walk->record);
    return walk->code == ST_OK;
}

static enum st_code walk_end(struct st_walk *walk, enum st_code code)
{
    bool missing = code == ST_OK && walk->code == ST_NOT_FOUND;
    code = st_walk_close(walk, code);
    return missing ? ST_NOT_FOUND : code;
}

/* The first record of an epoch counts, as it ends the epoch before. */
static bool is_news(const struct st_record *r)
{
    return r->op_count != 1 || r->ops[0].kind != ST_OP_SEEN || r->dot.counter == 1;
}

/* Lowers *last to the last record that is worth sending. */
static enum st_code last_news(struct st_log *log, const struct st_log_end *theirs, uint64_t *last)
{
    struct st_walk walk;
    uint64_t end = *last;
    if (end <= theirs->counter || end - theirs->counter >= HELD_RECORDS_MAX)
        return ST_OK;
    *last = 0;
    walk_from(&walk, log, theirs);
    while (walk_step(&walk, end))
        if (is_news(&walk.record))
            *last = walk.tail.counter;
    return walk_end(&walk, ST_OK);
}

static void add_line(struct parcel_packer *k, struct parcel_part *part)
{
    const struct st_walk *walk = part->walk;
    if (part->segment != walk->tail.segment) {
        part->segment = walk->tail.segment;
        st_buf_add_u64(&part->runs, part->segment);
        st_buf_add_char(&part->runs, '\n');
    }
    st_buf_add_str(&part->runs, walk->line);
    k->size += walk->line.n;
}

static enum st_code part_open(struct parcel_packer *k, struct parcel_part *part)
{
    part->walk = malloc(sizeof *part->walk);
    if (part->walk == NULL)
        return st_fail(&k->log->fault, ST_NO_MEMORY, "out of memory");
    walk_from(part->walk, k->log, &part->theirs);
    while (st_walk_next(part->walk, part->theirs.counter, ST_DECODE_HEAD))
        add_line(k, part);
    return ST_OK;
}

static enum st_code part_close(struct parcel_part *part, enum st_code code)
{
    if (part->walk != NULL)
        code = walk_end(part->walk, code);
    free(part->walk);
    part->walk = NULL;
    return code;
}

static enum st_code pack_up_to(struct parcel_packer *k, struct st_writer w, uint64_t last);

static enum st_code pack_context(struct parcel_packer *k, const struct st_record *r)
{
    enum st_code code = ST_OK;
    for (size_t i = 0; i < r->op_count; i++) {
        const struct st_vector *seen = &r->ops[i].vector;
        for (size_t n = 0; code == ST_OK && r->ops[i].kind == ST_OP_SEEN && n < seen->count; n++)
            code = pack_up_to(k, seen->entries[n].writer, seen->entries[n].counter);
    }
    return code;
}

/* Packs each record after its context. The recursion visits a writer at most once. */
static enum st_code pack_up_to(struct parcel_packer *k, struct st_writer w, uint64_t last)
{
    const struct st_log_end *ours = st_log_ends_find(k->ours, w);
    struct parcel_part *part = ours != NULL ? &k->parts[ours - k->ours->list] : NULL;
    if (k->size >= k->size_max || (part != NULL && last <= part->theirs.counter))
        return ST_OK;
    if (part == NULL || part->packing || last > ours->counter) {
        st_fail(&k->log->fault, ST_DAMAGED, "a record in %s depends on one that is missing",
                k->log->dir);
        return st_hint(&k->log->fault, "run `strata doctor` to check the workspace's data");
    }
    enum st_code code = part->walk == NULL ? part_open(k, part) : ST_OK;
    part->packing = true;
    while (code == ST_OK && walk_step(part->walk, last)) {
        code = pack_context(k, &part->walk->record);
        if (k->size >= k->size_max)
            break;
        add_line(k, part);
        part->theirs.counter++;
    }
    part->packing = false;
    bool goes_on = code == ST_OK && part->walk->code == ST_OK && last < ours->counter;
    return goes_on ? ST_OK : part_close(part, code);
}

static enum st_code pack_news(struct parcel_packer *k, const struct st_log_ends *theirs, bool *own)
{
    enum st_code code = ST_OK;
    for (size_t i = 0; code == ST_OK && i < k->ours->count && k->size < k->size_max; i++) {
        const struct st_log_end *end = &k->parts[i].theirs;
        uint64_t last = k->ours->list[i].counter;
        size_t before = k->size;
        if (k->ours->is_silent && end->writer.replica == k->ours->replica)
            continue;

        /* A restored copy needs all of its own records, or it would reuse their counters. */
        if (end->writer.replica != theirs->replica || theirs->replica == k->ours->replica)
            code = last_news(k->log, end, &last);
        if (code == ST_OK)
            code = pack_up_to(k, end->writer, last);
        *own = *own || (end->writer.replica == k->ours->replica && k->size > before);
    }
    return code;
}

enum st_code st_parcel_pack(struct st_log *log, const struct st_log_ends *ours,
                            const struct st_log_ends *theirs, size_t size, struct st_buf *out,
                            struct st_packed *packed)
{
    struct parcel_packer k = {log, ours, calloc(ours->count + 1, sizeof *k.parts), 0, size};
    *packed = (struct st_packed){0};
    if (k.parts == NULL)
        return st_fail(&log->fault, ST_NO_MEMORY, "out of memory");
    for (size_t i = 0; i < ours->count; i++) {
        const struct st_log_end none = {.writer = ours->list[i].writer};
        const struct st_log_end *end = st_log_ends_find(theirs, none.writer);
        k.parts[i].theirs = end != NULL ? *end : none;
        st_buf_init(&k.parts[i].runs, log->alloc);
    }
    enum st_code code = pack_news(&k, theirs, &packed->own);
    for (struct parcel_part *part = k.parts; part < k.parts + ours->count; part++) {
        code = part_close(part, code);
        out->failed |= part->runs.failed;
        st_buf_add_str(out, st_buf_str(&part->runs));
        st_buf_release(&part->runs);
    }
    packed->full = k.size >= size;
    free(k.parts);
    return code;
}

static bool has_content(const struct st_record *r)
{
    for (size_t i = 0; i < r->op_count; i++)
        if (r->ops[i].kind != ST_OP_SEEN && r->ops[i].kind != ST_OP_VERSION)
            return true;
    return false;
}

bool st_parcel_has_only_received(struct st_log *log, const struct st_vector *context)
{
    uint64_t count = 0;
    for (size_t i = 0; i < context->count; i++) {
        struct st_vector_entry end = context->entries[i];
        if (end.writer.replica != log->identity.replica)
            continue;

        count += end.counter;
        if (count >= HELD_RECORDS_MAX)
            return false;

        struct st_walk walk;
        bool has_written = false;
        st_walk_open(&walk, log, log->dir, (struct st_dot){end.writer, 1});
        while (!has_written && st_walk_next(&walk, end.counter, ST_DECODE_WHOLE))
            has_written = has_content(&walk.record);
        if (st_walk_close(&walk, ST_OK) != ST_OK || has_written)
            return false;
    }
    return true;
}

enum st_code st_parcel_reach(struct st_log *log, struct st_str parcel, struct st_vector *ends)
{
    struct st_walk walk;
    enum st_code code = ST_OK;
    st_walk_open(&walk, log, log->dir, (struct st_dot){st_log_writer(log), 1});
    while (code == ST_OK && st_parcel_next(&walk, &parcel, ST_DECODE_HEAD))
        if (!st_vector_raise(ends, walk.reader.writer, walk.tail.counter))
            code = st_log_vector_fail(log, ends->count + 1);
    return st_walk_close(&walk, code);
}
