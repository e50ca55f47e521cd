/* git_batch.c - see git_batch.h. */
#include "engine/strong/ledger/git_batch.h"

#include "engine/strong/ledger/rewrite.h"

#define OPENING "strata-ledger "

void st_git_batch_format(const struct st_git_batch *batch, struct st_buf *out)
{
    st_buf_add_text(out, OPENING);
    st_hex_numbers_add(out, &batch->header, sizeof batch->header);
    st_buf_add_str(out, batch->name);
    if (batch->jobs.n > 0)
        st_buf_add_char(out, '\t');
    st_buf_add_str(out, batch->jobs);
    st_buf_add_char(out, '\n');
    st_buf_add_str(out, batch->entries);
    st_buf_add_char(out, '\n');
    st_buf_add_str(out, batch->ends);
    st_buf_add_char(out, '\n');
    st_buf_add_str(out, batch->parcel);
}

void st_git_batch_step(struct st_chain *chain, const struct st_entry *entry)
{
    if (!st_entry_is_rows(entry))
        st_chain_step(chain, entry);
}

static bool take_entries(struct st_str *text, struct st_git_batch *out)
{
    struct st_chain chain = out->header.before;
    out->entries = *text;
    while (!st_take_text(text, "\n")) {
        struct st_entry_line line;
        if (!st_entry_line_take(text, &line))
            return false;
        st_git_batch_step(&chain, &line.entry);
    }

    out->entries.n -= text->n + 1;
    return st_chain_equal(&chain, &out->header.after);
}

enum st_code st_git_batch_parse(struct st_str text, struct st_git_batch *out)
{
    struct st_git_header *header = &out->header;
    *out = (struct st_git_batch){0};
    bool has_header =
        st_take_text(&text, OPENING) && st_hex_numbers_take(&text, header, sizeof *header);
    if (header->format > ST_GIT_BATCH_FORMAT || header->level > ST_LEDGER_LEVEL)
        return ST_VERSION;
    if (!has_header || header->state > ST_BATCH_STOPPED)
        return ST_DAMAGED;

    out->jobs = st_take_until(&text, '\n');
    out->name = st_take_until(&out->jobs, '\t');
    if (!take_entries(&text, out))
        return ST_DAMAGED;
    out->ends = st_take_until(&text, '\n');
    out->parcel = text;
    return ST_OK;
}
