/*
 * skill_links.h - shares the links from a client's skills/NAME to ~/.agents/skills/NAME, under `share --clients`.
 *
 * The records have a set of names for each client, and no targets. So no replica can ask for any other link.
 * An update merges that set with the folder. The base, <home>/skill-links-CLIENT, has the names that both had.
 * It begins with the folder's identity, so a folder that was wiped has no base, and removes nothing elsewhere.
 */
#ifndef ST_SKILL_LINKS_H
#define ST_SKILL_LINKS_H

#include "api/files/list/worktree.h"

bool st_path_is_skill_link(strata *s, const char *path);
/* Under the lock, after the files of the skills are up to date. */
int st_skill_links_update(strata *s);
/* Names the shared links that could not be made. */
void st_skill_links_describe(strata *s, void (*say)(void *arg, const char *text), void *arg);

#endif
