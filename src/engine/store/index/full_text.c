#include "engine/store/index/full_text.h"

#include "engine/eventual/tracked_text_presence.h"
#include "engine/store/index/index_internal.h"
#include "engine/store/index/text_words.h"

#include <string.h>

static const char search_schema[] =
    "CREATE VIRTUAL TABLE IF NOT EXISTS fts USING fts5(entity, attribute, value)";

static const char by_rank[] = "SELECT entity,attribute FROM fts WHERE fts MATCH ?1"
                              " AND length(value)>0 ORDER BY rank LIMIT ?2";
static const char by_row[] = "SELECT entity,attribute FROM fts WHERE fts MATCH ?1"
                             " AND length(value)>0 ORDER BY rowid DESC LIMIT ?2";

/* FTS5 takes a run of Chinese or Japanese for one word, so such a text follows once more, split. */
static void add_split_texts(struct st_index *x, const struct st_attribute *a)
{
    if (x->value.n == 0) /* an empty row is how a search knows an unset attribute */
        return;

    const struct st_str texts[] = {st_buf_str(&x->value), a->entity, a->attribute};
    struct st_buf split;
    st_buf_init(&split, x->alloc);
    for (size_t i = 0; i < sizeof texts / sizeof *texts; i++) {
        if (!st_words_need_split(texts[i]))
            continue;
        st_buf_add_char(&split, '\n');
        st_words_split(&split, texts[i]);
    }

    st_buf_add_str(&x->value, st_buf_str(&split));
    x->value.failed |= split.failed;
    st_buf_release(&split);
}

static enum st_code insert_text(struct st_index *x, uint64_t number, const struct st_op *op,
                                struct st_read_scratch *scratch)
{
    struct st_attribute a;
    enum st_code code = st_attribute_read(&x->kv, op->entity, op->attribute, scratch, &a);
    if (code != ST_OK)
        return code;
    st_buf_reset(&x->value);
    for (size_t i = 0; i < a.count; i++) {
        if (a.items[i].kind == ST_ITEM_ABSENT)
            continue;
        if (x->value.n > 0)
            st_buf_add_char(&x->value, '\n');
        st_buf_add_str(&x->value, a.items[i].value);
    }
    add_split_texts(x, &a);
    if (x->value.failed)
        return st_index_no_memory(x);
    return st_sql_query(x, NULL, "INSERT INTO fts(rowid,entity,attribute,value) VALUES(?,?,?,?)",
                        "ittt", number, a.entity, a.attribute, st_buf_str(&x->value));
}

/* Only the newest entry of an attribute has a row, which holds the current state. No entry
 * after `indexed` has an outdated row. */
static enum st_code take_entry(struct st_index *x, uint64_t number, uint64_t indexed,
                               struct st_read_scratch *scratch)
{
    struct st_index_entry entry;
    struct st_record r;
    enum st_code code = st_index_entry(x, number, &entry);
    if (code == ST_OK)
        code = st_index_record(x, &entry, &r);
    if (code != ST_OK)
        return code;
    struct st_op op = r.ops[entry.op];
    if (op.kind == ST_OP_EDIT)
        op.attribute = ST_STR(ST_DOCUMENT_TEXT);
    else if (op.kind != ST_OP_SET && op.kind != ST_OP_UNSET && op.kind != ST_OP_ADD &&
             op.kind != ST_OP_REMOVE)
        return ST_OK;
    if (st_take_text(&(struct st_str){op.entity.p, op.entity.n}, ST_FILE_DATA_PREFIX))
        return ST_OK; /* mostly base64, which has no words */

    uint64_t newest = 0;
    st_buf_reset(&x->value);
    st_key_register(&x->value, op.entity, op.attribute);
    code =
        x->value.failed ? st_index_no_memory(x) : st_index_head(x, st_buf_str(&x->value), &newest);
    if (code == ST_OK && entry.previous > 0 && entry.previous <= indexed)
        code = st_sql_query(x, NULL, "DELETE FROM fts WHERE rowid=?", "i", entry.previous);
    return code == ST_OK && newest == number ? insert_text(x, number, &op, scratch) : code;
}

/* --- updating --------------------------------------------------------------------------------- */

/* So much text takes about as long to index as one more entry. Bytes. */
#define ENTRY_TEXT_SIZE 200

static uint64_t backlog(const struct st_position *p)
{
    return p->totals.entries - p->searchable + p->gap_last - p->gap_after;
}

/* The newest entries come first: if very many wait, the older ones become the gap. */
static enum st_code update_batch(struct st_index *x)
{
    struct st_position *p = &x->position;
    struct st_read_scratch scratch;
    st_read_scratch_init(&scratch, x->alloc);
    if (p->gap_after == p->gap_last && backlog(p) > ST_SEARCH_BATCH) {
        p->gap_after = p->searchable;
        p->gap_last = p->searchable = p->totals.entries - ST_SEARCH_BATCH;
    }
    uint64_t indexed = p->searchable;
    enum st_code code = st_sql_run(x, search_schema, "search");
    for (size_t n = 0; code == ST_OK && n < ST_SEARCH_BATCH && backlog(p) > 0; n++) {
        st_buf_reset(&x->value);
        code = take_entry(x, p->searchable < p->totals.entries ? ++p->searchable : ++p->gap_after,
                          indexed, &scratch);
        n += x->value.n / ENTRY_TEXT_SIZE;
    }
    x->changed = true;
    st_read_scratch_release(&scratch);
    return code;
}

enum st_code st_search_update(struct st_index *x, bool all, unsigned *percent)
{
    enum st_code code = st_index_begin(x);
    st_index_end(x);

    /* An index in memory would begin again with each command. */
    size_t batches = all || x->sql.private ? SIZE_MAX : ST_SEARCH_BATCHES;
    for (; code == ST_OK && backlog(&x->position) > 0 && batches > 0; batches--) {
        code = st_index_write_begin(x, ST_INDEX_WAIT_MS);
        if (code == ST_OK)
            code = st_index_write_end(x, update_batch(x));
    }
    uint64_t count = x->position.totals.entries;
    *percent = count > 0 ? (unsigned)((count - backlog(&x->position)) * 100 / count) : 100;
    return code;
}

/* --- searching -------------------------------------------------------------------------------- */

/* Whether so many match that they are not ranked. */
static enum st_code is_common(struct st_index *x, struct st_str query, bool *common)
{
    sqlite3_stmt *s;
    enum st_code code = st_sql_query(x, &s, "SELECT 1 FROM fts WHERE fts MATCH ? LIMIT 1 OFFSET ?",
                                     "ti", query, (uint64_t)ST_SEARCH_RANKED);
    sqlite3_reset(s);
    *common = code == ST_OK;
    return code == ST_NOT_FOUND ? ST_OK : code;
}

/* Whether the pair of names at out->p + from also occurs earlier. */
static bool is_repeated(const struct st_buf *out, size_t from)
{
    size_t n = out->n - from;
    for (size_t at = 0; at < from;) {
        size_t end = at + strlen(out->p + at) + 1;
        end += strlen(out->p + end) + 1;
        if (end - at == n && memcmp(out->p + at, out->p + from, n) == 0)
            return true;
        at = end;
    }
    return false;
}

/* Adds up to `limit` matches (0: all) that are not in *out yet; *found counts them up. */
static enum st_code find(struct st_index *x, const char *sql, struct st_str query, size_t limit,
                         size_t *found, struct st_buf *out)
{
    sqlite3_stmt *s;
    size_t known = out->n;
    uint64_t most = limit == 0 ? INT64_MAX : limit;
    enum st_code code = st_sql_query(x, &s, sql, "ti", query, most);
    for (; code == ST_OK && *found < most; code = st_sql_next(x, s)) {
        size_t from = out->n;
        for (int column = 0; column < 2; column++) {
            st_buf_add_str(out, st_sql_column(s, column));
            st_buf_add_char(out, '\0');
        }
        if (known > 0 && !out->failed && is_repeated(out, from))
            st_buf_truncate(out, from);
        else
            (*found)++;
    }
    sqlite3_reset(s);
    return code == ST_NOT_FOUND ? ST_OK : code;
}

enum st_code st_search(struct st_index *x, const char *words, size_t limit, struct st_buf *out,
                       bool *more)
{
    /* With so high a limit, every match is read anyway. */
    bool many = limit == 0 || limit > ST_SEARCH_RANKED, common = true;
    struct st_buf *query = &x->value;
    size_t found = 0;
    *more = false;
    st_buf_reset(query);
    enum st_code code = st_search_whole(x, words, many, query);
    if (code == ST_OK && !many)
        code = is_common(x, st_buf_str(query), &common);
    if (code == ST_OK)
        code = find(x, common ? by_row : by_rank, st_buf_str(query), limit, &found, out);
    if (code == ST_OK && !many && found < limit) {
        st_buf_reset(query);
        code = st_search_begun(x, words, query, more);
        if (code == ST_OK)
            code = find(x, by_row, st_buf_str(query), limit, &found, out);
    }
    /* Before the first update there is no table, and nothing to find. */
    return code == ST_DAMAGED ? ST_NOT_FOUND : code;
}
