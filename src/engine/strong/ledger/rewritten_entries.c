/* rewritten_entries.c - see rewritten_entries.h. */
#include "engine/strong/ledger/rewritten_entries.h"

#include "base/pure/base64.h"
#include "base/util/alloc.h"
#include "engine/core/state_rows.h"

#define ROWS_OPENING     "{\"op\":\"rows\",\"re\":\""
#define REDACTED_OPENING "{\"op\":\"redacted\",\"h\":\""
#define REDACTED_MIDDLE  "\",\"c\":"

/* An entry of rows ends at this size. With the largest row after that, and as base64, it fits a line. */
#define PACKED_SIZE (64u * 1024)

/* --- rows ------------------------------------------------------------------------------------- */

bool st_entry_is_rows(const struct st_entry *e)
{
    struct st_str command = e->commands[0];
    return e->count == 1 && st_take_text(&command, ROWS_OPENING);
}

enum st_code st_entry_rows_each(const struct st_entry *e, st_base_row_visit *visit, void *arg)
{
    ST_AUTO(st_buf_release) struct st_buf bytes = {.alloc = st_alloc_libc()};
    ST_AUTO(st_buf_release) struct st_buf key = {.alloc = st_alloc_libc()};
    struct st_str text = e->commands[0];
    if (!st_take_text(&text, ROWS_OPENING) || !st_take_base64(&text, &bytes) ||
        !st_str_equal(text, ST_STR("\"}")))
        return ST_DAMAGED;
    enum st_code code = bytes.failed ? ST_NO_MEMORY : ST_OK;
    for (struct st_str rest = st_buf_str(&bytes); code == ST_OK && rest.n > 0;) {
        struct st_str end, value;
        uint64_t shared;
        if (!st_take_varint(&rest, &shared) || shared > key.n || !st_row_take_bytes(&rest, &end) ||
            !st_row_take_bytes(&rest, &value))
            return ST_DAMAGED;
        st_buf_truncate(&key, (size_t)shared);
        st_buf_add_str(&key, end);
        if (key.failed)
            return ST_NO_MEMORY;
        /* Other keys belong to the index. */
        bool ours = key.n > 0 && key.p[0] >= 'A' && key.p[0] <= 'Z';
        code = ours ? visit(arg, st_buf_str(&key), value) : ST_DAMAGED;
    }
    return code;
}

static enum st_code add_packed(struct st_rows_packer *p)
{
    ST_AUTO(st_buf_release) struct st_buf text = {.alloc = st_alloc_libc()};
    st_buf_add_text(&text, ROWS_OPENING);
    st_buf_add_base64(&text, st_buf_str(&p->rows));
    st_buf_add_text(&text, "\"}");
    st_buf_truncate(&p->rows, 0);
    st_buf_truncate(&p->key, 0);
    struct st_str command = st_buf_str(&text);
    struct st_entry e = {.agent = ST_STR(""), .commands = &command, .count = 1};
    return text.failed ? ST_NO_MEMORY : p->add(p->arg, &e);
}

enum st_code st_rows_pack(void *packer, struct st_str key, struct st_str value)
{
    struct st_rows_packer *p = packer;
    size_t shared = 0;
    p->rows.alloc = p->key.alloc = st_alloc_libc();
    while (shared < key.n && shared < p->key.n && key.p[shared] == p->key.p[shared])
        shared++;
    st_take_front(&key, shared);
    st_buf_add_varint(&p->rows, shared);
    st_row_add_bytes(&p->rows, key);
    st_row_add_bytes(&p->rows, value);
    st_buf_truncate(&p->key, shared);
    st_buf_add_str(&p->key, key);
    if (p->rows.failed || p->key.failed)
        return ST_NO_MEMORY;
    return p->rows.n >= PACKED_SIZE ? add_packed(p) : ST_OK;
}

enum st_code st_rows_pack_end(struct st_rows_packer *p, enum st_code code)
{
    if (code == ST_OK && p->rows.n > 0)
        code = add_packed(p);
    st_buf_release(&p->rows);
    st_buf_release(&p->key);
    return code;
}

/* --- redacted entries ------------------------------------------------------------------------- */

static bool unwrap(struct st_str *command, uint64_t correction[2])
{
    struct st_str s = *command;
    if (!st_take_text(&s, REDACTED_OPENING) || s.n < 32 ||
        !st_parse_hex64(st_take_front(&s, 16).p, &correction[0]) ||
        !st_parse_hex64(st_take_front(&s, 16).p, &correction[1]) ||
        !st_take_text(&s, REDACTED_MIDDLE) || s.n == 0)
        return false;
    *command = (struct st_str){s.p, s.n - 1};
    return true;
}

struct st_str st_entry_command(const struct st_entry *e, size_t index)
{
    struct st_str command = e->commands[index];
    uint64_t correction[2];
    if (index == 0)
        (void)unwrap(&command, correction);
    return command;
}

void st_entry_correction(const struct st_entry *e, uint64_t out[2])
{
    struct st_str command = e->commands[0];
    if (!unwrap(&command, out))
        out[0] = out[1] = 0;
}

void st_command_wrap(struct st_str command, const uint64_t correction[2], struct st_buf *out)
{
    st_buf_add_text(out, REDACTED_OPENING);
    st_buf_add_hex64(out, correction[0]);
    st_buf_add_hex64(out, correction[1]);
    st_buf_add_text(out, REDACTED_MIDDLE);
    st_buf_add_str(out, command);
    st_buf_add_char(out, '}');
}

bool st_entry_is_rewritten(const struct st_entry *e)
{
    return st_entry_is_rows(e) || st_entry_command(e, 0).n != e->commands[0].n;
}
