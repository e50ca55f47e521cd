/*
 * guard_entries.h - whether a change touches the entries that a pattern FILE::NAME guards. Pure.
 *
 * The file's name tells its format. An entry is a member of a JSON object, a table or key of TOML, a section of an
 * INI file, or a target of Make. Each reader writes down all that decides the entry, and the two versions are
 * compared by that. If a reader is not certain of any part of the file, or there is no reader, the entry counts as changed.
 */
#ifndef ST_GUARD_ENTRIES_H
#define ST_GUARD_ENTRIES_H

#include "base/pure/buffer.h"

/* A version whose `p` is NULL stands for a missing file. */
bool guard_entries_differ(struct st_str patterns, const char *path, struct st_str before,
                          struct st_str after);

/* The reader in guard_make.c. False: it is not certain. */
bool guard_read_make(struct st_str name, struct st_str text, struct st_buf *out);

#endif
