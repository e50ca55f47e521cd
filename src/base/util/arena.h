/*
 * arena.h - memory that lives as long as one call, and is freed all at once.
 */
#ifndef ST_ARENA_H
#define ST_ARENA_H

#include "base/pure/buffer.h"

#include <stdarg.h>

struct st_arena {
    struct st_arena_block *blocks;
};

void st_arena_reset(struct st_arena *a);
void *st_arena_take(struct st_arena *a, size_t size); /* NULL: out of memory */
/* A copy with a NUL behind it; NULL: out of memory. */
const char *st_arena_text(struct st_arena *a, struct st_str text);
/* The same for the text of a printf format. */
char *st_arena_format(struct st_arena *a, const char *format, va_list args);

#endif
