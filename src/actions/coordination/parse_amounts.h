/* parse_amounts.h - amounts as people type them, also with a separator of thousands: `1 000`, `1.000`. */
#ifndef ST_ACTIONS_TYPED_AMOUNTS_H
#define ST_ACTIONS_TYPED_AMOUNTS_H

#include "actions/dispatch/action.h"

/* A format for an error; it takes the wrong text. */
#define TYPED_AMOUNT_WRONG                                                                         \
    "`%s` is not an amount; write it like 1200 or 12.50, with up to 12 digits before the point "   \
    "and 6 after it"

/* What a valid amount means, if a reader may take its point for a separator of thousands. Else "". */
struct say_words typed_amount_remark(const char *amount);
/* Whether two words look like one number with a space as its separator of thousands. */
bool typed_number_is_split(const char *first, const char *second);
/* Whether the word after an amount is a part of that amount, or another number, and so no unit. */
bool typed_unit_is_number(const char *amount, const char *unit);

/* Reads a parameter that is given as an exact decimal, and notes its remark. Returns a code. */
int ledger_read_amount(struct action_call *call, const struct param *param, uint64_t *amount);

#endif
