/*
 * front_links.h - the symbolic links that Strata follows, for its own programs. It is not installed.
 *
 * With `share --clients`, a worktree shares folders that lie elsewhere. Each has a link in linked/. The *name* of
 * a link is its path below the top, without a final slash: linked/CLIENT or linked/memory/PROJECT.
 * `root` is the top of a Git worktree. An `int` is a code of strata.h.
 */
#ifndef ST_FRONT_LINKS_H
#define ST_FRONT_LINKS_H

#include "base/os/file_io.h"
#include "strata.h"

#define ST_LINKED        "linked/"
#define ST_LINKED_MEMORY ST_LINKED "memory/"
/* The names of the links to other clients' folders. */
#define ST_LINKED_HOMES ST_LINKED "codex " ST_LINKED "agents"
/* Says that such a folder has another owner. It takes the two paths. */
#define ST_OTHER_OWNER "%s is left to the workspace in %s, which has shared it first"
/* Matches the index of any project's memory. */
#define ST_LINKED_INDEX_PATTERN ST_LINKED_MEMORY "*/MEMORY.md"
/* Claude Code loads only so many lines and bytes of it. */
#define ST_INDEX_LINES_MAX 200
#define ST_INDEX_SIZE_MAX  25000

struct st_followed_link {
    const char *name;
    const char *target; /* an absolute path */
};

/* Whether the worktree is set up with `--clients`. That begins with its first link. */
bool st_root_has_links(const char *root);

/* Lists new links in one step, and creates their targets, which are real paths. So no file arrives where one
 * of them belongs. The next update makes them. Needs no workspace. */
enum st_code st_followed_links_begin(const char *root, const struct st_followed_link *links,
                                     size_t count, struct st_fault *fault);
/* Makes a link, or gives it another target. Creates a missing target. It can be run again after a crash.
 * If a real folder has the name, that is DELETED. So first copy its files, under the lock of the worktree. */
[[nodiscard]] int st_followed_link_make(strata *s, const char *name, const char *target);
/* Visits the listed links. Each target is a real path, and may be missing. */
void st_followed_links_each(const char *root,
                            void (*visit)(void *arg, const struct st_followed_link *link),
                            void *arg);
/* Removes the links and their list, but no target. Untrack first, or the files will count as deleted.
 * False: a link stays, and so does the list. */
[[nodiscard]] bool st_followed_links_remove(const char *root);

/* The start of the path that has the form of a link's name. Empty: there is none. */
struct st_str st_link_name_within(const char *path);
/* For a path behind a link: the absolute one that the user knows. Otherwise `path` itself. */
struct st_pathname st_path_as_seen(strata *s, const char *path);
/* The reverse, for a real path, which may be relative to the top. False: it is in no target. */
bool st_linked_path_of(strata *s, const char *path, struct st_pathname *out);
/* The same for a user's FILE or DIR/, which may be missing. projects/ and its folders stand for their memory. */
bool st_given_path_is_linked(strata *s, const char *given, char out[ST_PATH_SIZE]);
/* Whether an absolute path is in that worktree or one of its targets, and not in the worktree of `dir`'s workspace. */
bool st_path_is_only_of(const char *root, const char *dir, const char *path);
/* Whether it was set up with `--clients`, and has been restored without its links. */
bool st_workspace_has_lost_links(strata *s);
bool st_has_workspace(const char *dir);

#endif
