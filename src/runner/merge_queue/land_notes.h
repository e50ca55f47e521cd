/*
 * land_notes.h - what the lander remembers on this machine: files with lines "KEY VALUE".
 *
 * The notes are not flushed, and the oldest are dropped. The caller holds
 * the guard of their directory.
 */
#ifndef ST_LANDING_LAND_NOTES_H
#define ST_LANDING_LAND_NOTES_H

#include "runner/merge_queue/land_git.h"

/* Neither the key nor the value has a space or a newline. False with errno. */
bool land_note_add(const char *path, const char *key, const char *value);
/* All notes of the file; see land_format(). A failed read is an unanswered question. */
const char *land_notes_read(struct land_git *g, const char *path);
/* The newest value of the key, or NULL. */
const char *land_note_find(struct land_git *g, const char *notes, const char *key);

#endif
