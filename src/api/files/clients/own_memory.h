/*
 * own_memory.h - the memory files that OpenClaw's trust marks (openclaw_marks.h) keep on one machine.
 *
 * If Strata wrote to MEMORY.md, OpenClaw would stop loading it. And if it sent a text that OpenClaw
 * distrusts to the same path elsewhere, that text would have no mark there, and so be trusted. Therefore
 * a file with a mark may be *kept apart*: it neither sends nor receives edits, and Strata records its text
 * as a *copy*, the tracked file strata-memory/REPLICA/NAME in the agent's workspace.
 *
 *                    trusted here                       distrusted here
 *   curated file     kept apart, with a copy            kept apart; the copy keeps the last trusted text
 *   note             shared as usual                    kept apart, with a copy
 *
 * OpenClaw trusts no copy. The plugin adds those of curated files to the prompt, but only the lines that
 * their own replica has recorded this way.
 */
#ifndef ST_OWN_MEMORY_H
#define ST_OWN_MEMORY_H

#include "api/files/clients/openclaw_marks.h"
#include "api/files/versions/tracked.h"

/* The agent that records a copy. */
#define ST_MEMORY_AUTHOR "openclaw-memory"

static inline bool st_refusal_is_of_memory(enum st_file_refusal refusal)
{
    return refusal == ST_REFUSAL_OWN_MEMORY || refusal == ST_REFUSAL_DISTRUSTED;
}

/* Begins the copy that a replica has of a file, and reads its text. False in *exists: it has none. */
int st_own_memory_read_copy(strata *s, const struct st_memory_path *file, const char *replica,
                            struct st_tracked *out, bool *exists);
/* Adds ST_IS_OWN_MEMORY or ST_IS_DISTRUSTED_MEMORY to *facts if the file is kept apart. Call it after reading the file. */
int st_own_memory_facts(strata *s, const char *path, unsigned *facts);
/* Brings the copy up to date. `screened` is the result of the screening, which this passes on. */
int st_own_memory_copy(struct st_tracked *t, struct st_str file, int screened);
/* The file is missing, so its copy is emptied. */
[[nodiscard]] int st_own_memory_forget(struct st_tracked *t);

/* The names of the other replicas, each with a NUL. */
int st_own_memory_list_replicas(strata *s, struct st_buf *names);

#endif
