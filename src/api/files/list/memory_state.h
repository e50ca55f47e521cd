/*
 * memory_state.h - the local files that say which of Claude Code's folders has which project's memory.
 *
 * Each file has the members of its struct, one on each line. If it is missing, they are empty. A reader puts the
 * texts into `texts`, and a writer returns false with errno. See also project_memory.h.
 */
#ifndef ST_MEMORY_STATE_H
#define ST_MEMORY_STATE_H

#include "api/files/list/worktree.h"
#include "api/internal/project_memory.h"

/* The kinds of files, as folders in Git's directory. Like the exceptions, those in info/ must outlast the state. */
#define ST_MEMORY_REQUESTS "strata/memory-requests" /* a request for each slug that waits */
#define ST_MEMORY_MIRRORS  "strata/memory-mirrors"  /* a base for the slug of each mirror */
#define ST_MEMORY_LONG     "strata/memory-too-long" /* see clients/long_indexes.h */
#define ST_MEMORY_CLONES   "info/strata-projects"   /* see struct st_clone_note */
#define ST_MEMORY_FORMER                                                                           \
    ST_MEMORY_CLONES "/former" /* a base for each name that a folder has left */
#define ST_MEMORY_DOUBTS ST_MEMORY_CLONES "/doubts" /* see st_memory_doubt_note() */

struct st_pathname st_memory_state_file(const char *root, const char *kind, const char *key);

/* See st_memory_folder_request(). */
struct st_memory_request {
    const char *name, *earlier_name;
};

/* False: memory has run out. */
bool st_memory_request_read(struct st_arena *texts, const char *root, const char *slug,
                            struct st_memory_request *out);

/* What a folder had when it was last equal to the shared one. */
struct st_memory_base {
    const char *name;
    uint64_t stamps; /* a checksum of the stamps in both folders; 0 for a former name */
    uint64_t
        folder_ids; /* the sum of those of both folders; for a former name, only the local one */
    struct st_str sums; /* all further lines; see update/memory_combining.h */
};

struct st_memory_base st_memory_base_read(struct st_arena *texts, const char *root,
                                          const char *kind, const char *key);
[[nodiscard]] bool st_memory_base_write(const char *root, const char *kind, const char *key,
                                        const struct st_memory_base *base);

/* As st_linked_path_of(), for an absolute path in a mirror. */
bool st_mirrored_path_of(strata *s, const char *real, struct st_pathname *out);

/* Whether the path is in the memory of a project that `--except` or `--only` keeps local. */
bool st_path_is_of_local_project(strata *s, const char *path);

#endif
