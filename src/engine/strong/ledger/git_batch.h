/*
 * git_batch.h - the file `batch` in each commit of the ledger's ref. Pure.
 *
 *   strata-ledger NUMBERS NAME\n    the numbers of struct st_git_header, and the sender's name;
 *                                   in an archive's first batch, also a tab and the jobs (git_peers.h)
 *   ENTRIES                         one on each line (entry_lines.h)
 *   \n
 *   ENDS\n                          the numbers of a struct st_git_end for each writer
 *   PARCEL                          engine/store/log/parcel.h
 */
#ifndef ST_GIT_BATCH_H
#define ST_GIT_BATCH_H

#include "engine/strong/ledger/entry_lines.h"
#include "engine/strong/ledger/ledger_internal.h"

#define ST_GIT_BATCH_FORMAT 1

enum { ST_BATCH_OPEN, ST_BATCH_SEALED, ST_BATCH_STOPPED };

struct st_git_header {
    uint64_t format, level, workspace, generation, state;
    uint64_t recovery;                  /* the last generation that was forced; 0: none */
    uint64_t replica, machine, wall_ms; /* of the sender */
    struct st_chain before, after;
};

/* How far the records of one writer have travelled. */
struct st_git_end {
    struct st_writer writer;
    uint64_t counter;
    uint64_t is_archived; /* by some replica, which then needs the next record's whole segment */
};

struct st_git_batch {
    struct st_git_header header;
    struct st_str name, jobs, entries, ends, parcel; /* borrowed */
};

void st_git_batch_format(const struct st_git_batch *batch, struct st_buf *out);
/* Also verifies that the entries lead from `before` to `after`. ST_VERSION, ST_DAMAGED. */
enum st_code st_git_batch_parse(struct st_str text, struct st_git_batch *out);
/* Moves the chain past an entry. The rows of a base have no position, so they leave it. */
void st_git_batch_step(struct st_chain *chain, const struct st_entry *entry);

#endif
