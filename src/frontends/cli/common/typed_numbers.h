/* typed_numbers.h - numbers that a person wrote with a separator of thousands: `1 000`, `1.000`. */
#ifndef ST_CLI_TYPED_NUMBERS_H
#define ST_CLI_TYPED_NUMBERS_H

#include "frontends/cli/common/cli.h"

/* An exact decimal; 0 if the text is NULL. Notes what it means, if its point may mislead. */
uint64_t cli_amount(struct cli *c, const char *text);
/* Warns if the word after an option's number looks like the rest of that number. It may also be an
 * argument such as `007`, so it is not refused. */
void cli_warn_split_number(struct cli *c, const struct cli_given_option *given, const char *next);

#endif
