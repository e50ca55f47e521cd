/* amount.h - exact decimals, counted in millionths, and the periods of budgets. */
#ifndef ST_AMOUNT_H
#define ST_AMOUNT_H

#include "base/pure/buffer.h"
#include "strata_limits.h"

#define ST_AMOUNT_ONE  STRATA_AMOUNT_ONE
#define ST_AMOUNT_MAX  STRATA_AMOUNT_MAX
#define ST_AMOUNT_SIZE 24

bool st_amount_parse(struct st_str text, uint64_t *amount);
/* A fraction has at least two digits. Returns a text within `out`. */
const char *st_amount_text(uint64_t amount, char out[ST_AMOUNT_SIZE]);

#define ST_DAY_MS (UINT64_C(24) * 3600 * 1000)

enum st_per { ST_PER_TOTAL, ST_PER_DAY, ST_PER_WEEK, ST_PER_MONTH, ST_PER_YEAR, ST_PER_COUNT };
extern const char *const st_per_names[ST_PER_COUNT];

struct st_period {
    uint64_t start_ms, end_ms; /* both 0 for ST_PER_TOTAL */
};
struct st_period st_period_of(enum st_per per, uint64_t time_ms);

#endif
