/*
 * new_secrets.h - finds the secrets that a text would send to other replicas for the first time.
 *
 * A secret is *known* if a task has it, or if any shared file has ever had it. It has left already, so
 * holding it would protect nothing. Therefore neither an upgrade nor a move puts a shared file on hold.
 * Until the workspace has a remote, only the files below a directory that is tracked with `--all` are screened.
 */
#ifndef ST_NEW_SECRETS_H
#define ST_NEW_SECRETS_H

#include "api/files/list/worktree.h"
#include "engine/privacy/secret_formats.h"

/* How much unchanged text is screened around a change. It exceeds the longest private key. Bytes. */
#define ST_SECRET_CONTEXT_SIZE ((size_t)32 * 1024)

/* All is borrowed. */
struct st_outgoing_text {
    const char *path; /* NULL: screen it, wherever it is */
    struct st_str text;
    struct st_str shared;     /* a recorded text like it, if there is one; it saves work */
    struct st_str unrecorded; /* the part of the text that will not be recorded */
};

bool st_path_is_of_whole(strata *s, const char *path);
/* Finds the first secret that is not known. It points into the text. Must not run within a read. */
bool st_new_secret_find(strata *s, struct st_outgoing_text outgoing,
                        struct st_found_secret *secret);
/* Whether this one is known. Must not run within a read either. */
bool st_secret_is_shared(strata *s, const struct st_found_secret *secret);
/* The secrets of this text count as known, until the lock of the worktree is released. */
void st_secrets_add_known(strata *s, struct st_str text);
/* Fails with STRATA_DENIED, and with words that do not quote the secret. `text` has it, and gives it a
 * line number. An empty one stands for a change of the file. */
int st_refuse_secret(strata *s, struct st_str text, const struct st_found_secret *secret);

#endif
