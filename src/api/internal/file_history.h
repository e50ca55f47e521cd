/*
 * file_history.h - the shared files of a workspace, their versions and their authors, for Strata's own
 * programs. It is not installed. An `int` is a code of strata.h, and a visitor borrows its arguments.
 *
 * `given` is a path as a user has typed it. `path` is below the top of the worktree.
 */
#ifndef ST_FILE_HISTORY_H
#define ST_FILE_HISTORY_H

#include "base/pure/buffer.h"
#include "strata.h"

/* --- authors ---------------------------------------------------------------------------------- */

struct st_change_origin {
    char agent[STRATA_AGENT_SIZE_MAX + 1];   /* as it is stored */
    char replica[STRATA_AGENT_SIZE_MAX + 1]; /* its name */
    uint64_t replica_id;                     /* 0: not known */
    uint64_t time_ms;
    char writer[STRATA_AGENT_SIZE_MAX + 1]; /* the presumed writer of a save; "": none */
};

/* `id` is that of an event or an item. */
struct st_change_origin st_change_origin(const char *agent, const char *replica, const char *id,
                                         uint64_t time_ms);

/* Only for an event that st_events_between() is visiting, which lends the name. "": there is none. */
const char *st_event_presumed_writer(const strata_event *e);
/* For the same events: whether `revert` has set this attribute back. */
bool st_event_is_undo(const strata_event *e);

/* The Git users that the replicas have named. All zero: none. */
struct st_git_users {
    struct st_git_user *list;
    size_t count, cap;
};

/* Release *out also after an error. */
int st_git_users_read(strata *s, struct st_git_users *out);
void st_git_users_release(struct st_git_users *users);
/* Who worked in the worktree, if a change has only that directory's name: its presumed writer, or
 * else the Git user. Lent by the arguments. NULL: the change has its agent's name, or Git had no user. */
const char *st_git_user_of(const struct st_git_users *users, const struct st_change_origin *origin);

/* The agent that a claim or command showed for the file's save of that time. False: there was none, or
 * many saves have followed. */
bool st_file_presumed_writer(strata *s, const char *path, uint64_t time_ms,
                             char out[STRATA_AGENT_SIZE_MAX + 1]);
/* For a caller that finds the saves of others, as a hook does after an edit by the user. */
void st_files_never_presume_caller(strata *s);

/* Whether this replica has met another one. */
bool st_workspace_has_peers(strata *s);

/* strata_file_lines(), with the origin of each line. */
typedef int st_file_line_visit(void *arg, struct st_str text,
                               const struct st_change_origin *origin);
int st_file_line_each(strata *s, const char *given, uint64_t as_of_ms, st_file_line_visit *visit,
                      void *arg);

/* --- files ------------------------------------------------------------------------------------ */

struct st_shared_file {
    const char *path;
    uint64_t changed_ms;
    bool is_deleted;
    bool is_tracked; /* in this worktree */
};

/* Visits the files that any replica has ever shared at or below `given` (NULL: all), sorted by path.
 * The visitor may call the library. */
int st_shared_file_each(strata *s, const char *given,
                        int (*visit)(void *arg, const struct st_shared_file *file), void *arg);
/* Whether there is such a file. */
bool st_path_has_history(strata *s, const char *given);

enum st_on_disk { ST_DISK_NOTHING, ST_DISK_FILE, ST_DISK_DIRECTORY };
/* A relative path begins at `dir`. NULL: there is no directory, so nothing is found. */
enum st_on_disk st_path_on_disk(const char *dir, const char *given);

/* --- versions --------------------------------------------------------------------------------- */

enum st_file_change {
    ST_FILE_UNCHANGED,
    ST_FILE_EDITED,
    ST_FILE_ADDED,
    ST_FILE_DELETED,
    ST_FILE_RESTORED,
};

/* What an event of a file has done to its text or its existence. */
enum st_file_change st_file_change_of(const strata_event *e);

/* What one save, deletion or restore has made of a file. */
struct st_file_version {
    enum st_file_change change;
    struct st_change_origin origin;
    uint64_t edits_before, edits_after; /* for st_file_text_after() */
    bool follows_dropped;               /* the version before it is dropped */
};

/* In the order of their arrival on this replica, the newest first. All zero: none. */
struct st_file_versions {
    struct st_file_version *list;
    size_t count, cap;
};

/* Reads at most `limit` versions (0: all), back to the first one that was made after `since_ms`. So an older
 * one is among them if it arrived later. Release *out also after an error. */
int st_file_versions_read(strata *s, const char *path, uint64_t since_ms, size_t limit,
                          struct st_file_versions *out);
void st_file_versions_release(struct st_file_versions *versions);
/* Appends the lines that the file had after so many edits, in UTF-8. One line describes a binary file. */
int st_file_text_after(strata *s, const char *path, uint64_t edits, struct st_buf *out);
/* If the author of a version had not seen all edits that arrived before it, those texts were in no file. Then this
 * sets *is_concurrent, and replaces the two by what the author had, and saved. */
int st_file_texts_of_author(strata *s, const char *path, const struct st_file_version *v,
                            struct st_buf *before, struct st_buf *after, bool *is_concurrent);

/* What the author of a version had, and saved. */
struct st_plain_edit {
    size_t index; /* of the version */
    struct st_str before, after;
    bool is_concurrent; /* as above; then it has certainly added a line */
};
/* Visits most edits, at a fraction of the cost of the two functions above. The visitor must not use the handle. */
int st_plain_edit_each(strata *s, const char *path, const struct st_file_versions *versions,
                       int (*visit)(void *arg, const struct st_plain_edit *edit), void *arg);

/* As strata_events(), for the cursors after `after`, up to `last`. Some cursors of a save have no event. */
int st_events_between(strata *s, uint64_t after, uint64_t last,
                      int (*visit)(void *arg, const strata_event *e), void *arg);
/* The ids of this replica's events begin with these digits. */
const char *st_own_replica_id(const strata *s);

#endif
