/*
 * git_history.c - continues a ledger on a Git remote, for git_ledger.py, without a push for each entry.
 *
 *   git_history TIP_BATCH ENTRIES | git fast-import --date-format=now
 *
 * Each line of the file ENTRIES becomes one commit on refs/history, which must be at the ledger's tip.
 */
#include "base/os/file_io.h"
#include "base/util/text_scan.h"
#include "engine/strong/ledger/git_batch.h"

#include <stdio.h>
#include <stdlib.h>

static void print_commit(const struct st_git_batch *batch)
{
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    st_git_batch_format(batch, &text);
    printf("commit refs/history\ncommitter bench <bench@strata> now\ndata 0\n");
    printf("M 100644 inline batch\ndata %zu\n%s\n", text.n, st_buf_text(&text));
}

int main(int argc, char **argv)
{
    ST_ASSERT(argc == 3);
    char *tip = st_file_read(argv[1], SIZE_MAX, NULL);
    char *entries = st_file_read(argv[2], SIZE_MAX, NULL);
    struct st_git_batch batch;
    ST_ASSERT(st_git_batch_parse(st_str_of(tip), &batch) == ST_OK);
    batch.parcel = ST_STR("");

    printf("reset refs/history\nfrom refs/history^0\n");
    for (struct st_str rest = st_str_of(entries); rest.n > 0;) {
        struct st_entry_line line;
        batch.entries = rest;
        ST_ASSERT(st_entry_line_take(&rest, &line));
        batch.entries.n -= rest.n;

        batch.header.before = batch.header.after;
        st_git_batch_step(&batch.header.after, &line.entry);
        print_commit(&batch);
    }
    free(tip);
    free(entries);
    return 0;
}
