/* fuzz_git_batch.c - any bytes as a batch of the ledger on a Git remote. If they parse, their own
 * spelling parses to the same, and the entries lead to the hash in the header. */
#include "base/util/text_scan.h"
#include "engine/strong/ledger/git_batch.h"

#include <string.h>

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t n);

static void walk_entries(const struct st_git_batch *batch)
{
    struct st_chain chain = batch->header.before;
    struct st_str lines = batch->entries;
    struct st_entry_line line;
    while (lines.n > 0) {
        ST_ASSERT(st_entry_line_take(&lines, &line));
        st_git_batch_step(&chain, &line.entry);
    }
    ST_ASSERT(st_chain_equal(&chain, &batch->header.after));
}

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t n)
{
    struct st_git_batch batch, again;
    if (st_git_batch_parse((struct st_str){(const char *)bytes, n}, &batch) != ST_OK)
        return 0;
    walk_entries(&batch);

    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    st_git_batch_format(&batch, &text);
    ST_ASSERT(st_git_batch_parse(st_buf_str(&text), &again) == ST_OK);
    ST_ASSERT(memcmp(&batch.header, &again.header, sizeof batch.header) == 0);
    ST_ASSERT(st_str_equal(batch.name, again.name) && st_str_equal(batch.entries, again.entries));
    ST_ASSERT(st_str_equal(batch.jobs, again.jobs));
    ST_ASSERT(st_str_equal(batch.ends, again.ends) && st_str_equal(batch.parcel, again.parcel));
    return 0;
}
