/*
 * sandbox_settings.h - the person's settings of Git that decide what a commit is, and which hooks see it.
 *
 * Git would not find all of them in a confined tree, and would not say so: an included file may be hidden,
 * and `includeIf "gitdir:..."` does not match there. So we ask Git in the person's own tree.
 */
#ifndef ST_TREE_CONFINE_SETTINGS_H
#define ST_TREE_CONFINE_SETTINGS_H

#include "runner/worktrees/sandbox.h"

/* Appends each as its key, a newline, its value and a NUL. Of two with one key, the later counts.
 * It leaves the caller's last output alone. */
bool confined_settings_read(const struct confinement *c, struct st_buf *settings);
/* `key` is in small letters. "" if it is not set. The value is part of `settings`. */
const char *confined_settings_get(struct st_str settings, const char *key);
/* Appends them in the form of Git's files. */
void confined_settings_write(struct st_str settings, struct st_buf *config);
/* Appends a value or the name of a subsection, in quotes. */
void confined_settings_quote(struct st_str text, struct st_buf *config);

#endif
