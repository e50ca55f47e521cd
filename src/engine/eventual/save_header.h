/*
 * save_header.h - the operation that makes the edits of a record a *save* of their file.
 *
 *   {"op":"save","at":["<dot>",..],"v":"RULES AFTER MERGED CHECKSUM[ WORD..]"}
 *
 *   at        the parents: the records of the saves that this one was made from
 *   RULES     the number of the merge rules that its writer had
 *   AFTER     how many edits all its ancestors have together
 *   MERGED    how many of the record's first operations are *merge edits*. Those turn the lines of the parents
 *             into the merged text that the author started from, so they are no change by that author.
 *   CHECKSUM  of the saved lines, in 16 hex digits; dashes if there is none
 *   WORD      see enum st_save_flag, "undoes:MS" for a save that takes back the one of that time, and "by:AGENT"
 *             for its presumed writer. A save that only records a merge has "as:MS:REPLICA" and "by:" for the
 *             latest of the merged saves. "commit:CHECKSUM:KEY" marks an import, with the text in its commit, and
 *             a hash that names its change. "saved:MS" is the file's modification time, if that is well before the record.
 *             "chooses:ID" marks an answer that keeps one of the versions which the file had of that conflict.
 *             "reverts:REPLICA:FROM:TO,.." takes back what each of those replicas did to the file from one time to the other.
 *             Unknown words are ignored.
 *
 * The operation changes no row. Releases before 0.9.0 keep it as an unknown one, also in their snapshots.
 */
#ifndef ST_SAVE_HEADER_H
#define ST_SAVE_HEADER_H

#include "engine/core/record.h"

enum st_save_flag {
    /* "continues": a long save takes several records. The parent of each further one is the record before it,
     * whose dot a job does not know in advance. Only the last has a checksum. */
    ST_SAVE_CONTINUES = 1,
    ST_SAVE_ANEW = 2,     /* "anew": its parent is the file's deletion, whose text is empty */
    ST_SAVE_RESTORED = 4, /* "restored": the same, but it brings the deleted lines back */
    ST_SAVE_WHOLE = 8, /* "whole": the file is tracked with `--all`, which decides what is code */
    ST_SAVE_UNMERGED =
        16,            /* "unmerged": it drops the text of one parent, so it has no merge edits */
    ST_SAVE_FULL = 32, /* "full": its merge edits remove all lines, and add the whole text */
    ST_SAVE_UNFINISHED = 64, /* "unfinished": a further record of this full save follows */
    ST_SAVE_VERIFY =
        128, /* "verify": its writer lacks old lines, so readers compare the checksum */
    ST_SAVE_TYPED =
        256, /* "typed": a writer has made its new lines here. No commit, copy or answer has brought them. */
    ST_SAVE_APPENDED = 512, /* "appended": `strata append` has typed them, so not even `cp` has */
    ST_SAVE_ADOPTED = 1024, /* "adopted": the file had this text before its replica tracked it */
    /* "undo": `revert` has written the record's attributes. Such a record has no edit, and so is no save. */
    ST_SAVE_UNDO = 2048,
};

struct st_save_header {
    const struct st_dot *parents; /* sorted; borrowed */
    size_t parent_count;
    uint64_t rules, edits_before, merge_edit_count;
    uint64_t checksum;                  /* 0: none */
    uint64_t imported, import_key;      /* see "commit:"; 0: none */
    uint64_t undone_ms;                 /* 0: none */
    uint64_t saved_ms;                  /* 0: none */
    uint64_t merged_ms, merged_replica; /* see "as:"; 0: none */
    uint64_t chosen_conflict;           /* see "chooses:"; 0: none */
    struct st_str reverted;             /* what follows "reverts:"; borrowed */
    unsigned flags;
    char presumed_writer[ST_AGENT_SIZE_MAX + 1]; /* only for display; "": none */
};

/* The operation borrows the parents, and `text`, which this fills. */
struct st_op st_save_header_op(const struct st_save_header *header, struct st_buf *text);
/* False: the record has no header that this release can read. The record lends the parents. */
bool st_save_header_read(const struct st_record *r, struct st_save_header *out);
/* The digits of the checksum, within the operation's value. Empty: it is no header, or has none. */
struct st_str st_save_checksum_digits(const struct st_op *op);
/* Whether an operation is a header, a merge edit, or gone. No list of events shows those. */
bool st_op_is_save_detail(const struct st_record *r, size_t index);

#endif
