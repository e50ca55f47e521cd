/* entry_order.h - whether two texts differ only in the order of sibling entries. Pure, except for memory. */
#ifndef ST_ENTRY_ORDER_H
#define ST_ENTRY_ORDER_H

#include "engine/entries/entries.h"

/* Each entry must have the same parents in both, and be in the same paragraph. */
bool st_differ_only_in_order(enum st_format format, struct st_str a, struct st_str b);
/* Whether `text` has all lines of `part`, in their order. */
bool st_has_lines_in_order(struct st_str text, struct st_str part);

#endif
