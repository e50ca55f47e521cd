/*
 * long_indexes.h - a project's MEMORY.md that has outgrown what Claude Code loads, because two were combined.
 *
 * Each has an empty file in ST_MEMORY_LONG. It goes when the index fits again, or an operator accepts it.
 * `path` is the shared name of any file.
 */
#ifndef ST_LONG_INDEXES_H
#define ST_LONG_INDEXES_H

#include "api/files/list/worktree.h"

/* Whether Claude Code loads all of such a text. */
bool st_index_text_fits(struct st_str text);

void st_long_index_note(strata *s, const char *path);
void st_long_index_forget(strata *s, const char *path);
/* Since when the file is such an index; 0: it is not. */
uint64_t st_long_index_since_ms(strata *s, const char *path);

#endif
