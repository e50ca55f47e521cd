/*
 * once_result.h - the result of an operation that `strata once` has run. It is one line and two texts:
 *
 *   strata-result 1 exit=N out=BYTES err=BYTES cut=0|1\n <standard output> <standard error>
 */
#ifndef ST_ONCE_RESULT_H
#define ST_ONCE_RESULT_H

#include "base/pure/buffer.h"

#define ST_ONCE_RESULT_OPENING "strata-result 1 exit="
/* The standard error of a result whose output could not go to the ledger's remote. */
#define ST_ONCE_WITHHELD_NOTE                                                                      \
    "strata: note: its output was not saved, because the remote is public\n"

struct st_once_result {
    int exit;
    bool cut;               /* the command printed more than was kept */
    struct st_str out, err; /* parts of the parsed bytes */
};

/* False: the bytes are a result of another form, such as one that `op report` has given. */
bool st_once_result_parse(struct st_str bytes, struct st_once_result *out);

#endif
