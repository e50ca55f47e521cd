/* past_events.c - see past_events.h. */
#include "engine/store/archive/past_events.h"

#include "engine/causal/task.h"
#include "engine/eventual/tracked_text.h"
#include "engine/store/archive/gzip.h"
#include "engine/store/index/index_internal.h"
#include "engine/store/log/undo_replacements.h"

#include <stdlib.h>

/* Each new entity costs a pass over all archives. After so many, one more pass takes all entities. */
#define PASSES_MAX 4

struct archived_line {
    struct st_str text;
    uint64_t cursor;        /* of its first event */
    uint64_t number_before; /* the highest number that its writer knew before it */
};

struct st_past {
    struct st_log *log;
    struct st_index_base base;
    uint64_t changed_ns; /* of the two directories */
    struct st_archives archives;
    struct st_record_scratch scratch;
    /* the unpacked archive */
    struct st_event_range unpacked;
    struct st_buf text;
    struct archived_line *lines;
    size_t line_count, line_cap;
    const struct archived_line *decoded; /* into `record` */
    struct st_record record;
    /* the table */
    struct st_index *table;
    char entities[PASSES_MAX][ST_NAME_SIZE_MAX + 1];
    size_t pass_count;
    struct st_str wanted; /* in this pass; empty: all */
    struct st_buf row;
    struct st_op ops[ST_RECORD_OPS_MAX];
};

static enum st_code no_memory(struct st_log *log)
{
    return st_fail(&log->fault, ST_NO_MEMORY, "out of memory");
}

static uint64_t changed_ns(const struct st_log *log, const char *name)
{
    struct st_file_info info = {0};
    (void)log->env->look(log->env->ctx, st_path_in(log->dir, "%s/.", name).text, &info);
    return info.changed_ns;
}

enum st_code st_past_open(struct st_past **past, struct st_log *log, struct st_index_base base)
{
    uint64_t changed = changed_ns(log, ST_ARCHIVE_DIR) + changed_ns(log, ST_SNAPSHOT_DIR);
    if (*past != NULL && (*past)->base.generation == base.generation &&
        (*past)->changed_ns == changed)
        return ST_OK;
    st_past_close(*past);
    struct st_past *p = *past = calloc(1, sizeof *p);
    if (p == NULL)
        return no_memory(log);
    p->log = log;
    p->changed_ns = changed;
    p->text.alloc = p->row.alloc = log->alloc;
    st_record_scratch_init(&p->scratch, log->alloc);
    enum st_code code = st_archives_list(log, base.events, &p->archives);
    if (code == ST_OK)
        p->base = base;
    return code;
}

void st_past_close(struct st_past *p)
{
    if (p == NULL)
        return;
    st_index_close(p->table);
    st_archives_release(&p->archives);
    st_record_scratch_release(&p->scratch);
    st_buf_release(&p->text);
    st_buf_release(&p->row);
    free(p->lines);
    free(p);
}

bool st_past_gap(const struct st_past *p, uint64_t after, struct st_event_range *out)
{
    for (size_t i = 0; i <= p->archives.count; i++)
        if (st_archives_gap(&p->archives, i, p->base, out) && out->last > after)
            return true;
    return false;
}

/* --- one archive ------------------------------------------------------------------------------ */

static enum st_code find_lines(struct st_past *p, struct st_event_range range)
{
    ST_AUTO(st_vector_release) struct st_vector numbers = {.alloc = p->log->alloc}; /* plus 1 */
    uint64_t cursor = range.first;
    for (struct st_str rest = st_buf_str(&p->text); rest.n > 0;) {
        const char *start = rest.p;
        (void)st_take_until(&rest, '\n');
        struct st_str line = {start, (size_t)(rest.p - start)};
        struct st_record r;
        if (!st_line_is_sealed(line) || st_record_decode(line, &p->scratch, &r) != ST_OK)
            return ST_DAMAGED;
        uint64_t known = st_vector_get(&numbers, r.dot.writer);
        if (known == 0)
            known = r.dot.counter > 1 ? r.number : 1;
        if (!st_grow(&p->lines, &p->line_cap, p->line_count + 1, sizeof *p->lines) ||
            !st_vector_raise(&numbers, r.dot.writer, r.number + 1))
            return no_memory(p->log);
        p->lines[p->line_count++] = (struct archived_line){line, cursor, known - 1};
        cursor += st_event_count(&r);
    }
    return cursor == range.last + 1 ? ST_OK : ST_DAMAGED;
}

/* If the archive does not contain `word`, it counts as empty. That saves the decoding. */
static enum st_code unpack(struct st_past *p, struct st_event_range range, struct st_str word)
{
    if (p->line_count > 0 && memcmp(&p->unpacked, &range, sizeof range) == 0)
        return ST_OK;
    struct st_pathname path = st_archive_path(p->log, range);
    p->unpacked = (struct st_event_range){0};
    p->decoded = NULL;
    p->line_count = 0;
    enum st_code code = st_gunzip(p->log, path.text, &p->text);
    if (code == ST_OK && word.n > 0 && p->text.n > 0 &&
        memmem(p->text.p, p->text.n, word.p, word.n) == NULL)
        return ST_OK;
    if (code == ST_OK && (code = find_lines(p, range)) == ST_OK)
        p->unpacked = range;
    if (code != ST_DAMAGED)
        return code;
    st_fail(&p->log->fault, code, "the archive %s is damaged", path.text);
    return st_hint(
        &p->log->fault,
        "only the history needs it; an operator can replace it from a backup, or move it away");
}

static enum st_code decode(struct st_past *p, const struct archived_line *line)
{
    if (p->decoded != line && st_record_decode(line->text, &p->scratch, &p->record) != ST_OK)
        return no_memory(p->log);
    p->decoded = line;
    p->record.previous = line->cursor;
    return ST_OK;
}

static const struct archived_line *line_of(const struct st_past *p, uint64_t cursor)
{
    size_t low = 0, high = p->line_count;
    while (low + 1 < high) {
        size_t middle = (low + high) / 2;
        *(p->lines[middle].cursor <= cursor ? &low : &high) = middle;
    }
    return &p->lines[low];
}

enum st_code st_past_event(struct st_past *p, uint64_t cursor, struct st_past_event *out)
{
    const struct st_event_range *range = p->archives.list;
    struct st_task_id id;
    while (range->last < cursor)
        range++;
    enum st_code code = unpack(p, *range, ST_STR(""));
    if (code != ST_OK || (code = decode(p, line_of(p, cursor))) != ST_OK)
        return code;
    *out =
        (struct st_past_event){cursor, p->record, (uint32_t)(cursor - p->decoded->cursor), false};
    out->first = st_task_id_parse(p->record.ops[out->op].entity, &id) &&
                 id.number > p->decoded->number_before;
    return ST_OK;
}

/* --- the table -------------------------------------------------------------------------------- */

static const char schema[] =
    "CREATE TABLE IF NOT EXISTS past(cursor INTEGER PRIMARY KEY, entity, attribute, op, line);"
    "CREATE INDEX IF NOT EXISTS by_entity ON past(entity);"
    "CREATE INDEX IF NOT EXISTS by_attribute ON past(entity, attribute);"
    "BEGIN";

static enum st_code of_table(struct st_past *p, enum st_code code)
{
    if (code != ST_OK && code != ST_NOT_FOUND)
        p->log->fault = p->table->fault;
    return code;
}

/* A row has a record with only its own operation. */
static enum st_code insert(void *arg, enum st_snapshot_line kind, const struct st_record *r)
{
    struct st_past *p = arg;
    enum st_code code = ST_OK;
    (void)kind;
    for (uint64_t i = 0; code == ST_OK && r->previous != 0 && i < r->op_count; i++) {
        struct st_op *op = &r->ops[i];
        if (op->attribute.n == 0 || st_document_is_text(op->entity, op->attribute) ||
            (p->wanted.n > 0 && !st_str_equal(op->entity, p->wanted)))
            continue;
        st_buf_reset(&p->row);
        st_record_encode(
            &(struct st_record){r->dot, 0, r->time, .agent = r->agent, .ops = op, .op_count = 1},
            &p->row);
        st_record_seal(&p->row, 0);
        if (p->row.failed)
            return no_memory(p->log);
        code = st_sql_query(p->table, NULL, "INSERT OR IGNORE INTO past VALUES(?,?,?,?,?)", "ibbib",
                            r->previous + i, op->entity, op->attribute, i, st_buf_str(&p->row));
    }
    return of_table(p, code);
}

static enum st_code insert_all(struct st_past *p)
{
    struct st_pathname snapshot = st_snapshot_path(p->log->dir, p->base.generation);
    struct st_event_range gap;
    enum st_code code = ST_OK;
    for (size_t i = 0; code == ST_OK && i < p->archives.count; i++) {
        st_buf_reset(&p->row);
        if (p->wanted.n > 0)
            st_json_add_string(&p->row, p->wanted);
        code = unpack(p, p->archives.list[i], st_buf_str(&p->row));
        for (size_t k = 0; code == ST_OK && k < p->line_count; k++)
            if ((code = decode(p, &p->lines[k])) == ST_OK)
                code = insert(p, ST_SNAPSHOT_RECORD, &p->record);
    }
    return code == ST_OK && st_past_gap(p, 0, &gap)
               ? st_snapshot_each(p->log, snapshot.text, insert, p)
               : code;
}

static enum st_code load(struct st_past *p, struct st_str entity)
{
    for (size_t i = 0; i < p->pass_count; i++)
        if (p->entities[i][0] == '\0' || st_str_equal(st_str_of(p->entities[i]), entity))
            return ST_OK;
    p->wanted = p->pass_count + 1 < PASSES_MAX ? entity : ST_STR("");
    enum st_code code = p->table == NULL ? st_index_of_snapshot(&p->table, p->log, "", 0) : ST_OK;
    if (code == ST_OK)
        code = of_table(p, st_sql_run(p->table, schema, "create"));
    if (code == ST_OK)
        code = insert_all(p);
    if (code == ST_OK)
        code = of_table(p, st_sql_run(p->table, "COMMIT", "write"));
    if (code == ST_OK)
        memcpy(p->entities[p->pass_count++], p->wanted.p, p->wanted.n);
    else
        p->base.generation = 0; /* the next call begins again */
    return code;
}

#define NEWEST_BEFORE(condition)                                                                   \
    "SELECT cursor,op,line,(SELECT min(cursor) FROM past WHERE entity=p.entity AND "               \
    "attribute=p.attribute)=cursor FROM past p WHERE cursor<? AND " condition                      \
    " ORDER BY cursor DESC LIMIT 1"

enum st_code st_past_before(struct st_past *p, struct st_str entity, struct st_str attribute,
                            struct st_past_event *out)
{
    static const char of_entity[] = NEWEST_BEFORE("entity=?");
    static const char of_attribute[] = NEWEST_BEFORE("entity=? AND attribute=?");
    sqlite3_stmt *s;
    enum st_code code = load(p, entity);
    if (code != ST_OK)
        return code;
    code = attribute.n > 0
               ? st_sql_query(p->table, &s, of_attribute, "ibb", out->cursor, entity, attribute)
               : st_sql_query(p->table, &s, of_entity, "ib", out->cursor, entity);
    st_buf_reset(&p->row);
    if (code == ST_OK) {
        out->cursor = (uint64_t)sqlite3_column_int64(s, 0);
        out->op = (uint32_t)sqlite3_column_int(s, 1);
        out->first = sqlite3_column_int(s, 3) != 0;
        st_buf_add_str(&p->row, st_sql_column(s, 2));
    }
    sqlite3_reset(s);
    if (code != ST_OK)
        return of_table(p, code);
    p->decoded = NULL;
    if (st_record_decode(st_buf_str(&p->row), &p->scratch, &out->record) != ST_OK)
        return no_memory(p->log);
    p->ops[out->op] = out->record.ops[0];
    out->record.ops = p->ops;
    return ST_OK;
}
