/*
 * view_renderings.h - renderings that were put into files, kept so that an edit made hours later
 * can be compared with what its author was shown.
 *
 * <state>/views/kept/<hash>, hash as in the block's begin (st_rendering_hash):
 *
 *   strata-rendering 1 <checksum of the lines up to the empty one, 16 hex>\n
 *   <line number, from 0> <dot>[ <dot>...]\n       for each line that shows something
 *   \n
 *   <the lines of the rendering>
 *
 * Losing a rendering has a cost: of an edit that was based on it, only the new lines are recorded.
 * The cache is bounded by number and size, and drops the least recently used renderings first. A
 * rendering that fails its checksum counts as unknown.
 */
#ifndef ST_VIEW_RENDERINGS_H
#define ST_VIEW_RENDERINGS_H

#include "engine/markdown/view.h"

/* The number and the total bytes of the renderings that are kept for all work trees of a clone. If
 * one view changes every minute, they cover most of a day. */
#define ST_KEPT_COUNT_MAX 1000
#define ST_KEPT_SIZE_MAX  (64u * 1024 * 1024)
/* Deleting starts at the maximum and ends here, so that not every write has to look. */
#define ST_KEPT_COUNT_LOW 800
#define ST_KEPT_SIZE_LOW  (48u * 1024 * 1024)

/* `dir` is <state>/views/kept; made if need be. Replaces what is there under the hash. */
enum st_code st_kept_save(const struct st_env *env, const char *dir, const char *key,
                          const struct st_rendering *r, struct st_fault *fault);
bool st_kept_has(const char *dir, const char *hash);
/* ST_OK, ST_NOT_FOUND (unknown or not whole), ST_NO_MEMORY, ST_IO. *out is always initialised. */
enum st_code st_kept_load(const char *dir, const char *key, const char *hash,
                          struct st_rendering *out);

#endif
