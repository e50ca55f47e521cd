/* log_append.c - segments, and appending: take the next counter, write once. */
#include "engine/store/log/lanes.h"
#include "engine/store/log/log_epoch_folding.h"
#include "engine/store/log/log_internal.h"

enum st_code st_log_vector_fail(struct st_log *log, size_t count)
{
    if (count <= ST_WRITERS_MAX)
        return st_fail(&log->fault, ST_NO_MEMORY, "out of memory");
    return st_fail(&log->fault, ST_LIMIT, "more than %d writers in one workspace", ST_WRITERS_MAX);
}

/* --- context ---------------------------------------------------------------------------------- */

enum st_code st_context_read(struct st_log *log, struct st_writer w, const struct st_tail *from,
                             const struct st_tail *tail, struct st_vector *context)
{
    if (tail->segment == 0)
        return ST_OK;
    struct st_walk walk;
    enum st_code code = ST_OK;
    st_walk_segment(&walk, log, w, from != NULL ? *from : st_tail_before(tail->segment));
    while (code == ST_OK && st_walk_next(&walk, tail->counter, ST_DECODE_HEAD)) {
        struct st_record r;
        if (!st_record_may_see(walk.line))
            continue;
        walk.code = st_log_reader_decode(&walk.reader, walk.line, &walk.scratch, &r);
        for (size_t i = 0; walk.code == ST_OK && i < r.op_count; i++)
            if (r.ops[i].kind == ST_OP_SEEN && !st_vector_join(context, &r.ops[i].vector))
                code = st_log_vector_fail(log, context->count + r.ops[i].vector.count);
    }
    return st_walk_close(&walk, code);
}

/* --- appending -------------------------------------------------------------------------------- */

struct st_writer st_log_writer(const struct st_log *log)
{
    return (struct st_writer){log->identity.replica, log->identity.epoch};
}

static enum st_code no_memory(struct st_log *log)
{
    return st_fail(&log->fault, ST_NO_MEMORY, "out of memory; nothing was recorded");
}

enum st_code st_cannot_append(struct st_log *log, int negative_errno)
{
    return st_fail_system(&log->fault, negative_errno,
                          "nothing was recorded: cannot append to the log in %s", log->dir);
}

static struct st_str take_name(struct st_log *log, uint64_t number, const char *suffix)
{
    size_t start = log->names.n;
    st_number_name(&log->names, number, st_str_of(suffix));
    return (struct st_str){log->names.p + start, log->names.n - start};
}

enum st_code st_numbers_take(struct st_log *log, struct st_record *r, uint64_t highest,
                             const char *suffix)
{
    uint64_t before = r->number > highest ? r->number : highest;
    if (before > ST_NUMBER_MAX - r->new_count)
        return st_fail(&log->fault, ST_LIMIT, "there are no numbers left for new tasks");
    r->number = before + r->new_count;
    /* The names point into the buffer, so it must not grow. Their caller may read them after a
     * failed flush has begun an epoch, so that epoch's first record must leave them alone. */
    if (r->new_count > 0)
        st_buf_reset(&log->names);
    if (r->new_count > 0 && !st_buf_reserve(&log->names, 2 * r->op_count * ST_NUMBERED_SIZE))
        return no_memory(log);
    for (size_t i = 0; i < r->op_count; i++) {
        struct st_op *op = &r->ops[i];
        ST_ASSERT(op->new_entity <= r->new_count && op->new_value <= r->new_count);
        if (op->new_entity != 0)
            op->entity = take_name(log, before + op->new_entity, suffix);
        if (op->new_value != 0)
            op->value = take_name(log, before + op->new_value, suffix);
    }
    return ST_OK;
}

enum st_code st_line_encode(struct st_log *log, struct st_writer w, const struct st_tail *tail,
                            struct st_record *r)
{
    const char *what = "";
    r->dot = (struct st_dot){w, tail->counter + 1};
    r->previous = tail->checksum;
    r->stands_for = 0; /* the repair of a fork makes a new chain */
    enum st_code code = st_record_check(r, &what);
    if (code != ST_OK)
        return st_fail(&log->fault, code, "nothing was recorded: the %s %s", what,
                       code == ST_LIMIT ? "is over its limit" : "is not valid");
    st_buf_reset(&log->line);
    st_record_encode(r, &log->line);
    r->checksum = st_checksum(log->line.p, log->line.n);
    st_record_seal(&log->line, r->checksum);
    if (log->line.n > ST_LINE_SIZE_MAX)
        return st_fail(&log->fault, ST_LIMIT,
                       "nothing was recorded: the size of the record is over its limit; write less "
                       "in one call");
    return log->line.failed ? no_memory(log) : ST_OK;
}

/* Writes the record behind *tail and moves *tail. Only a record that was written gets a dot. */
static enum st_code record_write(struct st_log *log, struct st_tail *tail, struct st_record *record,
                                 struct st_hlc observed)
{
    ST_ASSERT(log->locked[ST_LOCK_APPEND]);
    const struct st_env *env = log->env;
    uint64_t wall = env->wall_ms(env->ctx);
    struct st_hlc last = {tail->time_ms, (uint32_t)tail->time_logical};
    struct st_record r = *record;
    r.time = st_hlc_tick(st_hlc_observe(last, observed, wall), wall);
    enum st_code code = st_numbers_take(log, &r, tail->number, log->identity.number_suffix);
    if (code == ST_OK)
        code = st_line_encode(log, log->fd_writer, tail, &r);
    if (code != ST_OK)
        return code;
    ST_ASSERT(r.dot.counter == tail->counter + 1 && r.previous == tail->checksum);
    ST_ASSERT(r.number >= tail->number); /* else two tasks could get one number */
    st_point(log, "append.before-write");
    int e = st_write_all(env, log->fd, log->line.p, log->line.n, tail->offset);
    if (e < 0) {
        /* If this fails too, the next process that takes the lock cuts what is left. */
        env->ftruncate(env->ctx, log->fd, tail->offset);
        return st_cannot_append(log, e);
    }
    st_point(log, "append.written");
    st_tail_after(tail, &r, tail->offset + log->line.n);
    *record = r;
    return ST_OK;
}

enum st_code st_context_write(struct st_log *log, const struct st_vector *context,
                              struct st_tail *tail)
{
    struct st_op op = {.kind = ST_OP_SEEN, .vector = *context};
    struct st_record r = {.ops = &op, .op_count = 1};
    return record_write(log, tail, &r, (struct st_hlc){0});
}

/* Opens or creates the segment behind *tail as log->fd. */
static enum st_code segment_create(struct st_log *log, struct st_tail *tail)
{
    enum st_code code = tail->segment == 0 ? st_writer_create(log, st_log_writer(log)) : ST_OK;
    if (code == ST_OK)
        code = st_segment_open(log, st_log_writer(log), tail->counter + 1, ST_OPEN_CREATE);
    if (code != ST_OK)
        return log->fault.system != 0 ? st_cannot_append(log, -log->fault.system) : code;
    tail->segment = tail->counter + 1;
    tail->offset = 0;
    st_point(log, "segment.created");
    /* A process may have died at this point, with or without a record in the file. */
    return st_tail_recover(log, tail);
}

/* Makes the segment and its final size durable. An earlier process may have cut it without a flush. */
static enum st_code segment_end(struct st_log *log, const struct st_tail *tail)
{
    enum st_code code = st_flush_all(log);
    if (code == ST_OK)
        code = st_tail_cut(log, tail);
    if (code == ST_OK && st_segment_flush(log) != ST_OK) {
        st_page_freeze(log, log->identity.epoch);
        code = st_flush_unknown(log);
    }
    return code;
}

/* The flag is in the page, so the next process finishes what a killed one began. */
static bool is_closing(const struct st_log *log)
{
    return log->identity.allows_snapshots && st_atomic_load(&log->page->closing) != 0;
}

/* The tail's segment is full, or there is none yet: closes it and begins the next. */
static enum st_code rotate(struct st_log *log, struct st_tail *tail)
{
    struct st_vector context = {.alloc = log->alloc};
    enum st_code code = tail->segment != 0 ? segment_end(log, tail) : ST_OK;
    if (code == ST_OK)
        code = st_context_read(log, st_log_writer(log), NULL, tail, &context);
    if (code == ST_OK)
        code = st_folds_shorten(log, &log->identity, &context);
    if (code == ST_OK)
        code = segment_create(log, tail);
    if (code == ST_OK && tail->offset == 0 && (context.count > 0 || is_closing(log)))
        code = st_context_write(log, &context, tail);
    /* Wait for the segment's first record: a tail always names the checksum of a record. */
    if (code == ST_OK && tail->offset > 0)
        st_page_set_tail(log->page, tail);
    if (code == ST_OK && is_closing(log))
        st_atomic_store(&log->page->closing, 0u);
    st_vector_release(&context);
    return code;
}

enum st_code st_segment_ready(struct st_log *log, struct st_tail *tail)
{
    ST_ASSERT(log->locked[ST_LOCK_APPEND]);
    *tail = st_page_tail(log->page);
    enum st_code code = st_unused_end(log, tail);
    if (code == ST_OK && tail->segment != 0)
        code = st_segment_open(log, st_log_writer(log), tail->segment, 0);
    if (code == ST_OK && (tail->segment == 0 || tail->offset >= ST_SEGMENT_SIZE || is_closing(log)))
        code = rotate(log, tail);
    if (code != ST_OUTCOME_UNKNOWN)
        return code;
    /* The flush of the full segment failed. That affects its records, but not the new one. */
    code = st_epoch_begin(log, "dead");
    return code == ST_OK ? st_segment_ready(log, tail) : code;
}

enum st_code st_log_close_segment(struct st_log *log)
{
    struct st_tail tail;
    ST_ASSERT(log->identity.allows_snapshots);
    st_atomic_store(&log->page->closing, 1u);
    enum st_code code = st_segment_ready(log, &tail);
    return code == ST_OK ? st_flush_all(log) : code;
}

enum st_code st_log_append(struct st_log *log, struct st_record *r, struct st_hlc observed)
{
    /* The own log of an ephemeral clone never leaves it, so a write there would be lost. */
    ST_ASSERT(!st_log_is_ephemeral(log) || r->ops[0].kind == ST_OP_SEEN);

    struct st_tail tail;
    enum st_code code = st_segment_ready(log, &tail);

    /* The format may have risen since the caller has made the record. */
    struct st_op *last = r->op_count > 0 ? &r->ops[r->op_count - 1] : NULL;
    if (last != NULL && last->kind == ST_OP_VERSION)
        last->format = log->identity.format;

    if (code == ST_OK)
        code = record_write(log, &tail, r, observed);
    if (code != ST_OK)
        return code;
    st_page_set_tail(log->page, &tail);
    st_point(log, "append.published");
    return ST_OK;
}

enum st_code st_log_write(struct st_log *log, struct st_record *r, bool flush)
{
    enum st_code code = st_log_lock(log);
    if (code != ST_OK)
        return code;
    code = st_log_append(log, r, (struct st_hlc){0});
    st_log_unlock(log);
    if (code != ST_OK || !flush)
        return code;
    return st_log_wait_durable(log, r->dot.writer.epoch, r->dot.counter);
}

static void context_forget(struct st_log *log)
{
    st_vector_release(&log->context.seen);
    log->context.at = (struct st_tail){.counter = 0};
}

void st_log_tell_context(struct st_log *log, const struct st_tail *at, const struct st_vector *seen)
{
    struct st_context *known = &log->context;
    bool newer = st_writer_compare(known->writer, st_log_writer(log)) != 0 ||
                 known->at.counter < at->counter;
    if (!newer)
        return;
    context_forget(log);
    if (!st_vector_join(&known->seen, seen))
        return;
    known->writer = st_log_writer(log);
    known->at = *at;
}

/* Whether reading can continue from the known context. A later segment does not need it, as it
 * begins with the whole context. The reader checks that the log contains the known record; at
 * the tail, the checksum does. */
static bool context_helps(const struct st_log *log, const struct st_tail *tail)
{
    const struct st_context *known = &log->context;
    return st_writer_compare(known->writer, st_log_writer(log)) == 0 && known->at.counter != 0 &&
           known->at.segment == tail->segment &&
           (known->at.counter < tail->counter ||
            (known->at.counter == tail->counter && known->at.checksum == tail->checksum));
}

/* Brings what is known up to the tail. */
static enum st_code context_follow(struct st_log *log, const struct st_tail *tail)
{
    struct st_context *known = &log->context;
    enum st_code code = ST_DAMAGED;
    if (context_helps(log, tail))
        code = st_context_read(log, known->writer, &known->at, tail, &known->seen);
    if (code == ST_DAMAGED) {
        context_forget(log);
        known->writer = st_log_writer(log);
        code = st_context_read(log, known->writer, NULL, tail, &known->seen);
    }
    if (code == ST_OK)
        known->at = *tail;
    else
        context_forget(log);
    return code;
}

enum st_code st_log_context(struct st_log *log, struct st_vector *out)
{
    struct st_tail tail;
    enum st_code code = st_log_tail(log, &tail);
    if (code != ST_OK || tail.counter == 0)
        return code;
    code = context_follow(log, &tail);
    if (code == ST_OK && !(st_vector_join(out, &log->context.seen) &&
                           st_vector_raise(out, log->context.writer, tail.counter)))
        code = st_log_vector_fail(log, out->count + log->context.seen.count + 1);
    return code == ST_OK ? st_folds_expand(log, out) : code;
}
