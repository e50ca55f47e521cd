/* typed_numbers.h - numbers that a person wrote with a separator of thousands: `1 000`, `1.000`. */
#ifndef ST_CLI_TYPED_NUMBERS_H
#define ST_CLI_TYPED_NUMBERS_H

#include "cli/base/cli.h"

/* Notes what a valid amount means, if a reader may take its point for a separator of thousands. */
void cli_note_amount(struct cli *c, const char *amount);
/* Refuses a unit that is the rest of the amount before it. `unit` may be NULL. */
void cli_check_unit(struct cli *c, const char *amount, const char *unit);
/* Warns if the word after an option's number looks like the rest of that number. It may also be an
 * argument such as `007`, so it is not refused. */
void cli_warn_split_number(struct cli *c, const struct cli_given_option *given, const char *next);

#endif
