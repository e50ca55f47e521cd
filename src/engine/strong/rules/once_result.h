/*
 * once_result.h - the result of an operation that `strata once` has run. It is one line and two texts:
 *
 *   strata-result 1 exit=N out=BYTES err=BYTES cut=N\n <standard output> <standard error>
 *
 * `cut` has the flags below; the last stands alone. A longer standard output continues in parts, which are texts of their own in
 * the ledger, and count from 0. A part begins with "+", or with "." if it is the last.
 */
#ifndef ST_ONCE_RESULT_H
#define ST_ONCE_RESULT_H

#include "base/pure/buffer.h"

#define ST_ONCE_RESULT_OPENING "strata-result 1 exit="
/* The standard error of a result whose output could not go to the ledger's remote. */
#define ST_ONCE_WITHHELD_NOTE                                                                      \
    "strata: note: its output was not saved, because the remote is public\n"

/* Of each stream in the result itself. Bytes: together they fit one result. */
#define ST_ONCE_STREAM_SIZE_MAX ((size_t)63 * 1024)
/* Of a standard output that can be replayed. Each replica keeps it until it is pruned. Bytes. */
#define ST_ONCE_OUTPUT_SIZE_MAX ((size_t)4 * 1024 * 1024)
/* Each part but the last is at least half full. */
#define ST_ONCE_PARTS_MAX 66

/* 0.11.0 wrote 1 if it had cut either stream. */
enum { ST_ONCE_ERR_CUT = 2, ST_ONCE_OUT_CONTINUES = 4, ST_ONCE_OUT_CUT = 8 };

struct st_once_result {
    int exit;
    unsigned cut;           /* 0: the result has all that the command printed */
    struct st_str out, err; /* parts of the parsed bytes */
};

/* False: the bytes are a result of another form, such as one that `op report` has given. */
bool st_once_result_parse(struct st_str bytes, struct st_once_result *out);

#endif
