/*
 * index_history.c - every operation, in the order in which this copy applied it.
 *
 * CHUNK_ENTRIES entries make a chunk, which is one row. An entry is five varints: the previous entry
 * of the same attribute (0: none), the writer's number, the operation's number, the segment and
 * the offset.
 */
#include "store/index/index_internal.h"

/* Each commit rewrites the last chunk, and each lookup reads a chunk: some 400 bytes. */
#define CHUNK_ENTRIES 32

static struct st_str chunk_key(char key[ST_OWN_KEY_SIZE], uint64_t number)
{
    return st_own_key(key, 'h', (number - 1) / CHUNK_ENTRIES);
}

static enum st_code cut_short(struct st_index *x)
{
    return st_fail(&x->fault, ST_DAMAGED, "the history of the index is cut short");
}

enum st_code st_history_push(struct st_index *x, uint32_t writer_no, size_t ops)
{
    const struct st_log_reader *at = &x->writers[writer_no - 1].reader;
    enum st_code code = ST_OK;
    for (size_t op = 0; op < ops && code == ST_OK; op++) {
        char bytes[ST_OWN_KEY_SIZE];
        uint64_t number = ++x->position.totals.entries;
        struct st_str key = chunk_key(bytes, number), chunk = {0};
        if ((number - 1) % CHUNK_ENTRIES > 0 && (code = st_rows_value(x, key, &chunk)) != ST_OK)
            return code == ST_NOT_FOUND ? cut_short(x) : code;
        st_buf_reset(&x->value);
        st_buf_add_str(&x->value, chunk);
        st_buf_add_varint(&x->value, x->previous[op]);
        st_buf_add_varint(&x->value, writer_no);
        st_buf_add_varint(&x->value, op);
        st_buf_add_varint(&x->value, at->line_segment);
        st_buf_add_varint(&x->value, at->line_offset);
        code = x->value.failed ? st_index_no_memory(x) : x->kv.put(x, key, st_buf_str(&x->value));
    }
    return code;
}

enum st_code st_index_entry(struct st_index *x, uint64_t number, struct st_index_entry *out)
{
    if (number == 0 || number > x->position.totals.entries)
        return ST_NOT_FOUND;
    char key[ST_OWN_KEY_SIZE];
    struct st_str chunk;
    enum st_code code = st_index_writers_load(x);
    if (code == ST_OK)
        code = st_rows_value(x, chunk_key(key, number), &chunk);
    if (code != ST_OK)
        return code == ST_NOT_FOUND ? cut_short(x) : code;
    uint64_t writer_no = 0, op = 0;
    for (size_t i = 0; i <= (number - 1) % CHUNK_ENTRIES; i++)
        if (!st_take_varint(&chunk, &out->previous) || !st_take_varint(&chunk, &writer_no) ||
            !st_take_varint(&chunk, &op) || !st_take_varint(&chunk, &out->segment) ||
            !st_take_varint(&chunk, &out->offset))
            return cut_short(x);
    if (writer_no == 0 || writer_no > x->writer_count || out->previous >= number)
        return st_fail(&x->fault, ST_DAMAGED, "the history of the index has a wrong entry");
    out->writer = x->writers[writer_no - 1].place.writer;
    out->op = (uint32_t)op;
    return ST_OK;
}

enum st_code st_index_record(struct st_index *x, const struct st_index_entry *entry,
                             struct st_record *out)
{
    struct st_log_reader *r = &x->history_reader;
    enum st_code code = ST_OK;
    /* The operations of one record follow each other. */
    if (x->history_reader_open && x->read_segment == entry->segment &&
        x->read_offset == entry->offset && st_writer_compare(r->writer, entry->writer) == 0 &&
        entry->op < x->read_record.op_count) {
        *out = x->read_record;
        return ST_OK;
    }
    x->read_segment = 0;
    if (x->history_reader_open && st_writer_compare(r->writer, entry->writer) != 0) {
        st_log_reader_close(r);
        x->history_reader_open = false;
    }
    if (!x->history_reader_open) {
        code = st_log_reader_open(r, x->log->env, x->alloc, x->log->dir, entry->writer);
        x->history_reader_open = code == ST_OK;
    }
    if (code == ST_OK) {
        struct st_str line;
        code = st_log_reader_at(r, entry->segment, entry->offset, &line);
        if (code == ST_OK)
            code = st_record_decode(line, &x->read_scratch, out);
    }
    if (code == ST_OK && entry->op >= out->op_count)
        code = ST_DAMAGED;
    if (code == ST_NOT_FOUND)
        code = ST_DAMAGED;
    if (code != ST_OK) {
        x->fault = r->fault;
        return code;
    }
    x->read_record = *out;
    x->read_segment = entry->segment;
    x->read_offset = entry->offset;
    return ST_OK;
}
