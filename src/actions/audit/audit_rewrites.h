/* audit_rewrites.h - finds landed commits again after a squash, or a rebase onto renamed files. */
#ifndef ST_AUDIT_REWRITES_H
#define ST_AUDIT_REWRITES_H

#include "actions/audit/audit_history.h"

/* Sets `sum` and `carrier`, if a described commit is neither on the target nor has a copy there. */
enum st_code audit_rewrites_find(struct audit_history *h);
/* The target's commit that takes back a change with this sum, or 0. The lost landing that ends in `landed`
 * made the change, and `carrier` has brought it to the target. */
size_t audit_rewrites_revert_of(const struct audit_history *h, size_t sum, size_t landed,
                                size_t carrier);

#endif
