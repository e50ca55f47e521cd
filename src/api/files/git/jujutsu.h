/* jujutsu.h - Jujutsu writes files as Git does, but runs no hooks. Its log of operations tells instead. */
#ifndef ST_JUJUTSU_H
#define ST_JUJUTSU_H

#include <stdbool.h>
#include <stdint.h>

/* When it last finished with the files of this worktree. 0: never. */
int64_t st_jj_checkout_ns(const char *root);
/* Whether the change of a file at that time is its own. */
bool st_jj_has_written(const char *root, int64_t changed_ns);

#endif
