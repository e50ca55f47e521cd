/*
 * skill_links.h - shares the links from a client's skills/NAME to ~/.agents/skills/NAME, under `share --clients`.
 *
 * The records have a set of names for each client, and no targets. So no replica can ask for any other link.
 * An update merges that set with the folder. The base, <home>/skill-links-CLIENT, has the names that both had.
 * It begins with the folder's identity, so a folder that was made anew has no base, and removes nothing elsewhere.
 */
#ifndef ST_SKILL_LINKS_H
#define ST_SKILL_LINKS_H

#include "api/files/list/worktree.h"

bool st_path_is_skill_link(strata *s, const char *path);
/* Under the lock, after the files of the skills are up to date. */
[[nodiscard]] int st_skill_links_update(strata *s);

/* Whether the operation takes a link out of a set. */
bool st_skill_link_removed_by(const struct st_op *op, struct st_pathname *path);
/* How many links the set for that link's folder has, and whether it has this one. */
int st_skill_links_beside(strata *s, const char *path, size_t *count, bool *has_it);
/* Puts the link into its set again. The next update makes it. */
[[nodiscard]] int st_skill_link_restore(strata *s, const char *path);

/* Names the shared links that could not be made. */
void st_skill_links_describe(strata *s, void (*say)(void *arg, const char *text), void *arg);

#endif
