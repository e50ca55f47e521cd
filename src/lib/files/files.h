/*
 * files.h - the views and tracked files of one work tree.
 *
 * All work on files happens under the lock of the work tree (<home>/lock). If a process cannot get
 * the lock, it leaves the work to the holder. After unlocking, the holder checks again whether the
 * log has grown.
 */
#ifndef ST_FILES_H
#define ST_FILES_H

#include "lib/base/handle.h"
#include "lib/files/file_list.h"
#include "markdown/view.h"
#include "store/log/fork_repair.h"
#include "store/system/file_events.h"

/* How long a command waits for the lock before it leaves the work to the holder. Milliseconds: ten
 * times what a view of 1,000 lines takes. */
#define ST_FILES_WAIT_MS 200

/* Heartbeats age and claims lapse without a record. Views that show them are checked at this
 * interval. Milliseconds. */
#define ST_FILES_BOARD_MS 60000

/* The marks of one agent: what it has read of which files, for some thousand files. Bytes. */
#define ST_SEEN_SIZE_MAX (256u * 1024)

/* How often to rewrite a file that other processes keep changing. Then the next command tries. */
#define ST_FILES_TRIES 8

struct st_shown; /* tracked.h */

/* What strata_files_wait() watches. */
struct st_watch {
    struct st_file_watch events;   /* closed before the first call */
    struct st_file_stamp lists[2]; /* of the lists that the watches are for */
    uint64_t writer_epoch;
    bool blind; /* some directory is not watched */
};

struct st_files {
    char root[ST_PATH_SIZE];           /* of the work tree */
    char home[ST_PATH_SIZE];           /* list, lock, journal */
    char lists[2][ST_PATH_SIZE];       /* <home>/files, <home>/tracked */
    char kept[ST_PATH_SIZE];           /* <state>/views/kept */
    char agent[ST_AGENT_SIZE_MAX + 1]; /* author of edits: the work tree's name, or "" */
    struct st_file_list registry;
    struct st_file_stamp
        stamps[2]; /* of the lists that `registry` was read from; 0: there was none */
    int lock_fd;
    bool loaded, changed, changed_set; /* changed_set: entries came or went */
    bool recorded;                     /* this call has written a record, or appended to a file */
    strata_files_result result;        /* of the current strata_files_update() */
    struct st_watch watch;
};

/* --- view_staleness.c ------------------------------------------------------------------------- */

/* Whether records up to `tail` can have changed what an entry shows since it was last looked at. */
bool st_files_moved(strata *s, const struct st_file_entry *e, const struct st_tail *tail);

/* --- files.c ---------------------------------------------------------------------------------- */

/* Finds the work tree: s->files. False: there is none. */
bool st_files_find(strata *s);
void st_files_close(strata *s);
/* Finds the work tree, and reads its list if that has changed. A missing list counts as empty. */
int st_files_list(strata *s);

/* Takes the lock, loads the list, and recovers from an interrupted write. After STRATA_OK, call
 * st_files_end(): it saves the list, unlocks, and returns `code` or its own error. If something was
 * recorded, a temporary failure becomes STRATA_OUTCOME_UNKNOWN. */
int st_files_begin(strata *s);
int st_files_end(strata *s, int code);
/* As st_files_begin(), but it waits as long as the lock goes from one process to the next. */
int st_files_begin_in_turn(strata *s);

/* Makes a user's path relative to the work tree, and resolves symbolic links. */
int st_files_relative(strata *s, const char *given, char out[ST_PATH_SIZE]);
/* The view or tracked file with this path; NULL. */
struct st_file_entry *st_files_entry(strata *s, const char *path);
/* Adds a copy of the entry to the list. NULL: the list is full, see the error. */
struct st_file_entry *st_files_add(strata *s, const struct st_file_entry *entry);
/* Locks a file. If *fd is -1, opens or creates it first. close(2) or unlock releases it.
 * STRATA_TIMEOUT: another process holds the lock. */
int st_files_lock(strata *s, const char *path, int *fd, uint64_t wait_ms);

/* The absolute path of an entry. ST_LIMIT; ST_INVALID: a directory on the way leads elsewhere. */
int st_files_path(strata *s, const char *relative, char out[ST_PATH_SIZE]);

/* Whether any view shows claims or, if `claims` is false, heartbeats. */
bool st_files_show(const struct st_file_list *r, bool claims);

/* Appends the operations and flushes. Consecutive ones of one agent share a record if they fit. */
int st_files_write(strata *s, const struct st_file_ops *ops);
/* The same. The first *written operations are in the log, also after an error. */
int st_files_write_counting(strata *s, const struct st_file_ops *ops, size_t *written);

/* Whether the same edit would get this error again. */
bool st_files_is_refusal(int code);
/* Records an edit of a view: its operations, then its wishes. A line that is refused is reported and
 * left out, so the next rendering restores it. *refused counts operations and wishes. */
int st_files_record(strata *s, const char *path, const struct st_file_ops *ops, size_t *refused);

/* Applies the task changes that an edit asks for. Reports and counts refusals (another agent's
 * claim, a cycle). After an error, some changes are missing, and the call can be repeated. */
int st_files_wishes(strata *s, const char *path, const struct st_file_ops *ops, size_t *refused);

/* --- files_write.c ---------------------------------------------------------------------------- */

/* Replaces *text with the content of a file. `stamp` may be NULL. STRATA_NOT_FOUND. */
int st_files_read(strata *s, const char *path, struct st_buf *text, struct st_file_stamp *stamp);
/* Cleans up after a process that died while it replaced a file. Needs the lock. */
int st_files_recover(strata *s);

/*
 * Replaces a file. `made_from` is the text that `text` was made from. ST_OK, or ST_CONFLICT:
 * another process wrote in between; `text` is in the file, and what was displaced is in
 * *displaced. The entry's content and stamp are set to what was written.
 */
int st_files_replace(strata *s, struct st_file_entry *e, const char *path, struct st_str text,
                     struct st_str made_from, struct st_buf *displaced);
/* The displaced text is recorded, so a recovery must not read it again. */
void st_files_displaced_done(strata *s, const char *path);
/* Removes a file. As st_files_replace(); after ST_CONFLICT there is no file. */
int st_files_take_away(strata *s, struct st_file_entry *e, const char *path,
                       struct st_str made_from, struct st_buf *displaced);
/* Saves a text that cannot be recorded in <state>/views/aside, and reports where. If that fails,
 * the caller must keep the text. */
int st_files_put_aside(strata *s, const char *path, struct st_str text, const char *why);

/* Notes the stamp and the text that the file has now. */
void st_files_looked(strata *s, struct st_file_entry *e, const struct st_file_stamp *stamp,
                     struct st_str text);

/* --- late_writes.c ---------------------------------------------------------------------------- */

/* Reads the file `name`, which was at the entry's `path`. If a program may still write to it, keeps
 * it. `in_place`: that is likely. */
int st_displaced_read(strata *s, const char *path, const char *name, bool in_place,
                      struct st_buf *text);
/* Whether st_late_writes_record() has work. */
bool st_late_writes_due(strata *s);
/* Records what programs have written to such files, or puts it aside. Needs the lock. */
void st_late_writes_record(strata *s);

/* --- tracked_list.c --------------------------------------------------------------------------- */

/* Tracks the files that match the pattern now. May reallocate the list of entries. */
int st_pattern_update(strata *s, struct st_file_entry *e);
/* Whether the pattern's directory has changed since the last update. */
bool st_pattern_moved(strata *s, const struct st_file_entry *e);

/* Which text the handle's agent has marked as read. A mark is valid for one edit: drop it when the
 * file shows that edit. False: there is no valid mark. */
bool st_files_seen_get(strata *s, const char *path, struct st_shown *out);
/* An empty mark drops the old one. False: it could not be written. */
bool st_files_seen_set(strata *s, const char *path, const char *mark);

/* --- tracked.c -------------------------------------------------------------------------------- */

/* Records an edit, then writes the file if the shared text differs. ST_VIEW_FORCE also writes a
 * missing file. */
int st_document_update(strata *s, struct st_file_entry *e, unsigned why);
/* Makes the file's text the shared text. */
int st_document_take(strata *s, struct st_file_entry *e);
/* Whether the base of the entry names another text than the file had. A restore of the state does
 * that to a linked work tree: its list stays, and the edits are counted anew. */
bool st_document_base_moved(strata *s, struct st_file_entry *e);
/* Records any edit, then appends a line by the handle's agent: first to the log, then to the
 * file. */
int st_document_append(strata *s, struct st_file_entry *e, struct st_str text);
/* As st_view_absorb(). */
int st_document_absorb(strata *s, struct st_file_entry *e, struct st_str unseen, struct st_str now);

/* Whether Git has this file of the work tree in its index (runs git). */
bool st_git_has(strata *s, const char *path);
/* Whether Git would ignore a new file with this path. */
bool st_git_ignores(strata *s, const char *path);
/* Whether the file is as in HEAD (runs git). */
bool st_git_has_unchanged(strata *s, const char *path);

/* --- git_exclude.c ---------------------------------------------------------------------------- */

/* Adds the file to Git's ignored files, or removes it. Does nothing outside a clone. */
void st_git_ignore(strata *s, const char *path, bool ignored);

/* --- view_missing.c --------------------------------------------------------------------------- */

/* Makes one pending case of the removals that an edit holds back. */
int st_view_missing_ask(strata *s, const struct st_file_entry *e, const struct st_edits *edits);
/* If this conflict is such a case, does what the chosen value says. It can be repeated. */
int st_view_missing_settle(strata *s, const char *entity, const char *attribute,
                           struct st_str chosen);

/* --- views.c ---------------------------------------------------------------------------------- */

enum { ST_VIEW_DIRTY = 1, ST_VIEW_STALE = 2, ST_VIEW_FORCE = 4 };

/* Records an edit, and rewrites the view if its meaning changed. */
int st_view_update(strata *s, struct st_file_entry *e, unsigned why);
/* The same for a displaced text that a process did not read before it died. */
int st_view_absorb(strata *s, struct st_file_entry *e, struct st_str unseen, struct st_str now);
/* The same for any text that is to count in place of the file's. `adoption` may be NULL. */
int st_view_update_from(strata *s, struct st_file_entry *e, struct st_str text, struct st_str file,
                        strata_adoption *adoption);
/* What a view is rendered from, and edits are applied to; between begin and end of a read. */
struct st_view_source st_view_source(strata *s, const char *subject);
/* Begins a read of what the view shows. */
int st_view_begin(strata *s, const struct st_view *view);
/* Turns edits of a view into operations. */
int st_view_apply(strata *s, const struct st_view *view, const char *subject,
                  const struct st_edits *edits, struct st_file_ops *ops);
/* Records any edit, then removes the block from its file. */
int st_view_take_out(strata *s, struct st_file_entry *e);

#endif
