/*
 * fuzz_redaction.c - the first line is a secret, and also a text of patterns. Each further line is
 * tried as it is, as a record, and as a command of the ledger. A redacted record keeps its place in
 * the chain, and has one spelling.
 */
#include "base/util/text_scan.h"
#include "engine/store/log/redaction.h"
#include "engine/store/log/undo_replacements.h"
#include "engine/strong/ledger/rewritten_entries.h"

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t n);

static uint64_t link_of(const struct st_record *r)
{
    return r->stands_for != 0 ? r->stands_for : r->checksum;
}

static void try_record(struct st_redactions *set, struct st_str text)
{
    ST_AUTO(st_buf_release) struct st_buf line = st_buf_new(), again = st_buf_new();
    ST_AUTO(st_record_scratch_release) struct st_record_scratch scratch = {line, line};
    struct st_record before, after;
    st_buf_add_str(&again, text);
    (void)st_redact_lines(set, again.p, again.n);
    st_buf_add_str(&line, text);
    st_record_seal(&line, st_checksum(text.p, text.n));
    bool valid = st_record_decode(st_buf_str(&line), &scratch, &before) == ST_OK;
    (void)st_redact_lines(set, line.p, line.n);
    if (!valid)
        return;
    ST_ASSERT(st_line_is_sealed(st_buf_str(&line)));
    ST_ASSERT(st_record_decode(st_buf_str(&line), &scratch, &after) == ST_OK);
    ST_ASSERT(link_of(&after) == link_of(&before) && after.previous == before.previous &&
              st_dot_compare(after.dot, before.dot) == 0 && after.op_count == before.op_count);
    st_buf_truncate(&again, 0);
    st_record_encode(&after, &again);
    st_record_seal(&again, after.checksum);
    ST_ASSERT(st_str_equal(st_buf_str(&again), st_buf_str(&line)));
}

static enum st_code check_row(void *arg, struct st_str key, struct st_str value)
{
    ST_ASSERT(key.p[0] >= 'A' && key.p[0] <= 'Z');
    (void)st_redactions_count(arg, value);
    return ST_OK;
}

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t n)
{
    ST_AUTO(st_redactions_release) struct st_redactions set = st_redactions_new(7);
    ST_AUTO(st_buf_release) struct st_buf pattern = st_buf_new();
    struct st_str rest = {(const char *)bytes, n}, secret = st_take_until(&rest, '\n');
    st_pattern_write(set.workspace, secret, &pattern);
    st_redactions_add(&set, st_buf_str(&pattern));
    st_redactions_add(&set, secret);
    while (rest.n > 0) {
        struct st_str line = st_take_until(&rest, '\n');
        struct st_entry e = {.commands = &line, .count = 1};
        if (secret.n >= ST_REDACTED_SIZE_MIN && memmem(line.p, line.n, secret.p, secret.n) != NULL)
            ST_ASSERT(st_redactions_count(&set, line) > 0);
        try_record(&set, line);
        (void)st_entry_rows_each(&e, check_row, &set);
        ST_ASSERT(st_entry_command(&e, 0).n <= line.n);
    }
    return 0;
}
