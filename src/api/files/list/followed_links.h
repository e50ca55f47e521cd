/*
 * followed_links.h - the symbolic links that the files layer follows. See also front_links.h.
 *
 * A link is followed only if <git directory>/strata-links lists it with the target that it has. That file has the
 * lines "NAME\tTARGET". It is in no record, so no other replica can make this one read or write elsewhere.
 */
#ifndef ST_FOLLOWED_LINKS_H
#define ST_FOLLOWED_LINKS_H

#include "api/files/list/worktree.h"
#include "api/internal/front_links.h"
#include "engine/eventual/tracked_text_presence.h"

/* This line of info/exclude hides the real folders of memory from Git, and this file hides their links. */
#define ST_PROJECTS_PATTERN   "/projects/-*/"
#define ST_LINKED_IGNORE_FILE ST_LINKED ".gitignore"
/* See rules/skill_links.h. */
#define ST_SKILL_LINKS_ENTITY ST_FILE_DATA_PREFIX "skill-links"
#define ST_SKILL_LINKS_BASE   "skill-links-"

/* Whether the worktree, or the preview, is one of `share --clients`. */
bool st_files_have_links(strata *s);
/* Whether the path is linked/ of such a worktree, or below it. */
bool st_path_is_linked(strata *s, const char *path);
/* The start of the path that is the name of a link, or of a real folder in its place. Empty: there is none. */
struct st_str st_link_name_of(strata *s, const char *path);
/* Whether the path is such a name, with or without a final slash. */
bool st_path_is_link_name(strata *s, struct st_str path);
/* Whether the path is in Codex's folder or ~/.agents, and this worktree has no link to that. It is like an exception. */
bool st_path_lacks_link(strata *s, const char *path);
/* The target of the followed link that the path names or passes; NULL. Lent until the list changes. */
const char *st_followed_target(strata *s, const char *path);
/* The first folder of the path that is a link of the user's, with a slash. "": there is none. */
struct st_pathname st_link_in_way_of(strata *s, const char *path);
/* The absolute path, with a followed link replaced by its target. */
struct st_pathname st_place_of(strata *s, const char *path);
/* The top of the worktree, also while a preview scans a temporary one. */
const char *st_files_real_root(const strata *s);
/* The folder whose pending items list the file: that of its link, or else its tracked directory. "": none. */
struct st_pathname st_entry_item_folder(strata *s, const struct st_file_entry *e);

/* Under the lock. The target stays. Drop the entries below the name too, or they will be missing. */
[[nodiscard]] int st_followed_link_remove(strata *s, const char *name);
/* The installer may replace a skill's folder with a link to ~/.agents. Then its old files count as deleted. */
bool st_path_is_behind_skill_link(strata *s, const char *path);

/* Makes the missing links again, and hides them from Git. `git clean -x` removes them. */
void st_followed_links_restore(strata *s);
void st_link_list_release(struct st_link_list *list);

#endif
