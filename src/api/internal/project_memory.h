/*
 * project_memory.h - sharing the memory of Claude Code's projects, for Strata's own programs. It is not installed.
 *
 * Claude Code keeps a project's memory in ROOT/projects/SLUG/memory, where the *slug* stems from the project's
 * path. Strata shares that folder as linked/memory/NAME, where the *name* is the same on all machines.
 */
#ifndef ST_PROJECT_MEMORY_H
#define ST_PROJECT_MEMORY_H

#include "api/internal/front_links.h"
#include "base/util/arena.h"
#include "engine/privacy/project_rules.h"

/* --- project_names.c, which is pure ----------------------------------------------------------- */

/* A shared path has 250 bytes, and the notes need room for their names. */
#define ST_PROJECT_NAME_MAX 100
/* Claude Code cuts a longer slug, and adds a hash that it does not document. */
#define ST_PROJECT_SLUG_MAX 200

/* One part of a path, in lower case, such as example.com+ann+shop. An address is as in git_address.h. */
struct st_pathname st_project_name_of_address(const char *address);
/* The same for a user's text. A name stays as it is, so the user can choose that of another clone. */
struct st_pathname st_project_name_of_text(const char *text);
struct st_pathname st_project_slug(const char *path);

/* --- memory_state.c --------------------------------------------------------------------------- */

/* Which clone has a folder of memory, and under which name. It is stored under the slug and under the ID, so that
 * exceptions follow both the folder and a clone that has moved. If there is none, the members are empty. */
struct st_clone_note {
    const char *id, *config_time, *name, *slug, *path;
};

/* `key` is a slug or an ID. False: memory has run out. */
bool st_clone_note_read(struct st_arena *texts, const char *root, const char *key,
                        struct st_clone_note *out);
/* False: see errno. */
[[nodiscard]] bool st_clone_note_write(const char *root, const struct st_clone_note *note);

/* Asks the next update to share the folder under `name`, or under none if that is empty. `earlier_name` is the one
 * that the same clone had before. Memory that is shared under a third name belongs to another project, and is
 * moved aside. Needs no lock. False: see errno. */
bool st_memory_folder_request(const char *root, const char *slug, const char *name,
                              const char *earlier_name);

/* Notes why the folder may have memory of another project. It then gets no link, until `track` ends the doubt.
 * An earlier reason stays. False: see errno. */
[[nodiscard]] bool st_memory_doubt_note(const char *root, const char *slug, const char *reason);
/* "": there is no doubt. NULL: memory has run out. */
const char *st_memory_doubt_read(struct st_arena *texts, const char *root, const char *slug);

/* The rules of project_rules.h. They are in no record, and outlast the state directory. */
#define ST_PROJECT_RULES "info/strata-project-rules" /* in Git's directory */
#define ST_BACKUP_PROJECT_RULES                                                                    \
    "project-rules" /* in a backup, and in a state that was restored outside Git */
struct st_pathname st_project_rules_file(const char *root);
/* Replaces the text of `out`. A file that cannot be read gives an invalid line. */
void st_project_rules_read(const char *root, struct st_buf *out);
/* Whether a path below the top is in the memory of a project that these rules keep local. */
bool st_project_rules_keep(const struct st_buf *rules, const char *path);
/* Stores what has been added to the first `stored_size` bytes. Needs no lock. False: see errno. */
[[nodiscard]] bool st_project_rules_store(const char *root, const struct st_buf *rules,
                                          size_t stored_size);

/* A preview reads the notes of a second clone under the project's name with this mark and a number. */
#define ST_CLONE_MARK "+clone@"
struct st_pathname st_path_without_clone_mark(const char *path);

/* --- project_owners.c ------------------------------------------------------------------------- */

#define ST_PROJECT_OWNERS "info/strata-project-owners" /* in Git's directory */
#define ST_ALL_OWNERS     "*"
/* Whether the user has agreed that memory leaves for the owner of this project. If not, it gets no link. */
bool st_project_owner_is_agreed(const char *root, const char *name);
/* Takes a result of st_project_owner(). Needs no lock. False: see errno. */
bool st_project_owner_agree(const char *root, struct st_str owner);

/* --- memory_folders.c ------------------------------------------------------------------------- */

/* How the slug of a folder begins that has a project's memory, because another project has taken its path. */
#define ST_SPARE_SLUG "strata-"

/* Gives the folder `to` each exception that `from` has, or has within it. Both are below the top. False: see errno. */
bool st_memory_exceptions_copy(const char *root, const char *from, const char *to);
/* Call it before the links are removed, so that later edits are recognized if the folders are shared again. */
void st_memory_folders_leave(const char *root);
/* When this folder of memory left the link's name for another; 0: it has not. */
uint64_t st_memory_folder_left_ms(const char *root, const char *folder,
                                  const struct st_followed_link *link);
/* Whether a clone here has left this link's name, and memory has recently arrived for it all the same. */
bool st_memory_link_is_left_behind(const char *root, const struct st_followed_link *link);

/* Whether an exception keeps the whole folder on this machine. */
bool st_memory_folder_is_excepted(const char *root, const char *slug, const char *name);
/* Whether ignore rules or encryption keep all of this absolute folder here, by its path or by the name of its link.
 * Then it gets no link. If Git fails, yes. */
bool st_memory_folder_is_ignored(strata *s, const char *folder, const char *name);
/* Whether the link of that name leads to the folder. */
bool st_memory_folder_is_linked(const char *root, const char *slug, const char *name);
/* Whether the folder is kept equal to that of another clone, which has the link. */
bool st_memory_folder_is_mirror(const char *root, const char *slug, const char *name);

/* Carries out the requests now, but leaves the recording to the next update. */
int st_memory_folders_link(strata *s);

#endif
