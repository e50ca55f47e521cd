/* once_advice.h - what `once`, `op begin` and the tool once_begin say when the caller must not
 * act. */
#ifndef ST_OUTPUT_ONCE_ADVICE_H
#define ST_OUTPUT_ONCE_ADVICE_H

#include "strata.h"

#define ONCE_ADVICE_IN_DOUBT                                                                       \
    "do not retry and do not use another key. An operator has been asked; go on with other work"

/* Indexed by STRATA_NAKED and the other classes; ends with NULL. */
extern const char *const once_classes[];

struct once_advice {
    char state[8 * STRATA_NAME_SIZE_MAX + 1024]; /* how the operation stands; begins with its key */
    const char *next;                            /* what the caller should do; static */
};

/* Says that a person can let the key run again, and with which command. */
struct once_again {
    char text[4 * STRATA_NAME_SIZE_MAX + 96]; /* quotes can make a key four times as long */
};
struct once_again once_again(const char *key);

/* For every answer except STRATA_OP_RUN. */
struct once_advice once_advice(const char *key, const strata_op_answer *answer);

#endif
