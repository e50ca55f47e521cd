/*
 * csv_formula.h - keeps a spreadsheet from running the cells of a CSV file.
 *
 * An export puts an apostrophe before a formula, and an import takes it off. A text that already
 * looks like a guarded formula gets one more, so every text comes back as it was.
 */
#ifndef ST_FORMATS_CSV_FORMULA_H
#define ST_FORMATS_CSV_FORMULA_H

#include "base/pure/buffer.h"

#define CSV_GUARD '\''

/* Whether a spreadsheet would compute something. Numbers and plain texts such as `- item`, `--force`
 * and `@ann` are no formulas. */
bool csv_is_formula(struct st_str cell);
/* Whether an export puts CSV_GUARD before the cell. */
bool csv_needs_guard(struct st_str cell);
/* The cell without the guard that an export gave it. Points into `cell`. */
const char *csv_unguarded(const char *cell);

#endif
