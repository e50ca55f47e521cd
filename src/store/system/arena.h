/*
 * arena.h - memory that lives as long as one call, and is freed all at once.
 */
#ifndef ST_ARENA_H
#define ST_ARENA_H

#include "core/base.h"

struct st_arena {
    struct st_arena_block *blocks;
};

void st_arena_reset(struct st_arena *a);
void *st_arena_take(struct st_arena *a, size_t size); /* NULL: out of memory */
/* Grows an allocation of `size` bytes (NULL, 0: none) to `more`. If it is the latest and there is
 * room, it stays in place. Otherwise it is copied, and the old bytes stay readable. NULL: out of
 * memory. */
void *st_arena_extend(struct st_arena *a, void *p, size_t size, size_t more);
/* A copy with a NUL behind it; NULL: out of memory. */
const char *st_arena_text(struct st_arena *a, struct st_str text);

#endif
