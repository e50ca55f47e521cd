/*
 * files.h - the views and tracked files of one work tree.
 *
 * All work on files happens under the lock of the work tree (<home>/lock). If a process cannot get
 * the lock, it leaves the work to the holder. After unlocking, the holder checks again whether the
 * log has grown.
 */
#ifndef ST_FILES_H
#define ST_FILES_H

#include "api/files/file_list.h"
#include "api/handle/ephemeral_writing.h"
#include "api/internal/unfinished_files.h"
#include "base/os/file_events.h"
#include "base/util/hash_map.h"
#include "engine/markdown/view.h"
#include "engine/store/log/fork_repair.h"

/* How long a command waits for the lock before it leaves the work to the holder. Milliseconds: ten
 * times what a view of 1,000 lines takes. */
#define ST_FILES_WAIT_MS 200

/* Heartbeats age and claims lapse without a record. Views that show them are checked at this
 * interval. Milliseconds. */
#define ST_FILES_BOARD_MS 60000

/* How often to rewrite a file that other processes keep changing. Then the next command tries. */
#define ST_FILES_TRIES 8

/* Each costs a descriptor. */
#define ST_SEALED_FILES_MAX 64

/* What strata_files_wait() watches. */
struct st_watch {
    /* Descriptors of unread files, by the hash of the path; 0: none. */
    int sealed[ST_SEALED_FILES_MAX];
    struct st_file_watch events;   /* closed before the first call */
    struct st_file_stamp lists[2]; /* of the lists that the watches are for */
    uint64_t writer_epoch;
    size_t folder_count;
    bool blind; /* some directory is not watched */
};

/* What removals/removal_review.c needs to know of the time under the lock. */
struct st_removal_watch {
    uint64_t locked_ms;
    uint64_t interrupted_ms;    /* since when a process that died was busy; 0: none did */
    struct st_dot first_record; /* that removes lines or a file; counter 0: none */
    bool is_ordered;
};

struct st_files {
    char root[ST_PATH_SIZE];                  /* of the work tree */
    char home[ST_PATH_SIZE];                  /* list, lock, journal */
    char lists[2][ST_PATH_SIZE];              /* <home>/files, <home>/tracked */
    char kept[ST_PATH_SIZE];                  /* <state>/views/kept */
    char agent[ST_AGENT_SIZE_MAX + 1];        /* author of edits: the work tree's name, or "" */
    const struct st_preview_request *preview; /* NULL, unless this handle only makes one */
    struct st_file_list registry;
    struct st_file_stamp
        stamps[2]; /* of the lists that `registry` was read from; 0: there was none */
    int lock_fd;
    int root_fd; /* see st_files_stamp() */
    bool loaded;
    bool changed, changed_tracked; /* a view or the state; any other entry */
    bool changed_set;              /* entries came or went */
    bool is_locked;
    bool has_added_exception; /* so the operator wants less shared, not more */
    bool is_busy;             /* see st_files_busy() */
    bool was_interrupted;     /* a process died while it was busy, so entries may be out of date */
    bool has_skipped_update;  /* another process had the lock, so edits may be unrecorded */
    bool has_asked_remotes;   /* for records; once is enough for all files of an update */
    bool has_asked_git_user;  /* see tracked_authors.c */
    bool is_bystander;        /* see st_files_never_presume_caller() */
    bool is_sync_of_job;      /* see sync_ephemeral.c */
    bool is_adopting;         /* `track` is adding files that were there before */
    bool defers_index;        /* many files are recorded, so several share a commit of the index */
    bool left_out_may_differ; /* see tracked_left_out.c */
    struct st_buf skipped_names; /* that it may have to add, each with a NUL */
    struct st_buf erased;        /* see tracked/erased_paths.h */
    uint64_t recorded_ms;        /* the time of the last record */
    struct st_dot unflushed;    /* the last record of st_files_append(); counter 0: it is durable */
    bool recorded;              /* this call has written a record, or appended to a file */
    strata_files_result result; /* of the current strata_files_update() */
    struct st_drafts drafts;    /* under this lock; see st_files_draft_begin() */
    uint64_t earlier_draft_count;
    struct st_map known_secrets; /* see tracked/new_secrets.h; the scopes are their checksums */
    bool has_recorded_secrets;   /* that map has those of all records */
    struct st_head_reader *head; /* NULL: none runs; see st_git_head_file() */
    /* During a job's sync, in the main worktree; else NULL. They save a Git command each. */
    struct st_git *sync_git;
    const char *git_user; /* its user.name */
    struct st_watch watch;
    struct st_removal_watch removals;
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
/* As st_files_begin(), for an update: it waits only for ST_FILES_WAIT_MS. */
int st_files_begin_update(strata *s);
/* Call it before a step that makes the saved entry of a tracked file wrong. */
void st_files_busy(strata *s);
/* The entry has to be saved. */
void st_files_changed(strata *s, const struct st_file_entry *e);
/* Whether the worktree has a list of tracked files, or needs one. */
bool st_files_has_tracked(const struct st_files *f);
/* Whether the state belongs to this worktree. */
bool st_files_is_main_worktree(const strata *s);
/* Whether the same call may succeed later. */
bool st_files_is_temporary(int code);

/* Makes a user's path relative to the work tree, and resolves symbolic links. */
int st_files_relative(strata *s, const char *given, char out[ST_PATH_SIZE]);
/* The same, but the file's directories need not exist. A path that ends with a slash names a
 * directory, and keeps that slash; the top is "./". */
int st_files_relative_any(strata *s, const char *given, char out[ST_PATH_SIZE]);
/* The view or tracked file with this path; NULL. */
struct st_file_entry *st_files_entry(strata *s, const char *path);
/* Adds a copy of the entry to the list. NULL: the list is full, or the file is erased; see the error. */
struct st_file_entry *st_files_add(strata *s, const struct st_file_entry *entry);
/* Locks a file. If *fd is -1, opens or creates it first. close(2) or unlock releases it.
 * STRATA_TIMEOUT: another process holds the lock. */
int st_files_lock(strata *s, const char *path, int *fd, uint64_t wait_ms);

/* The absolute path of an entry. ST_LIMIT; ST_INVALID: a directory on the way leads elsewhere. */
int st_files_path(strata *s, const char *relative, char out[ST_PATH_SIZE]);
/* Creates the directories above a file. ST_INVALID: one of them is a symbolic link or a file. */
int st_files_make_parents(strata *s, const char *relative);
enum st_file_type st_files_stamp(strata *s, const char *relative, struct st_file_stamp *out);

/* Whether any view shows claims or, if `claims` is false, heartbeats. */
bool st_files_show(const struct st_file_list *r, bool claims);

/* --- files_records.c -------------------------------------------------------------------------- */

/* Appends the operations and flushes. Consecutive ones of one agent share a record if they fit. */
int st_files_write(strata *s, const struct st_file_ops *ops);
/* The same. The first *written operations are in the log, also after an error. */
int st_files_write_counting(strata *s, const struct st_file_ops *ops, size_t *written);
/* The two steps of st_files_write(), so that many files share one flush. Replacing a file and saving
 * the list flush first. */
int st_files_append(strata *s, const struct st_file_ops *ops, size_t *written);
/* The same for the operations of one file. Each record with an edit gets its part of the header. */
struct st_save_header;
int st_files_append_save(strata *s, const struct st_file_ops *ops,
                         const struct st_save_header *save);
int st_files_flush(strata *s);

/* In an ephemeral clone, each append is a push. So between these two calls, appends there only make drafts, which
 * share a push. No read shows a draft, and so nothing may depend on one, until st_files_push_drafts() has
 * succeeded for it. st_files_end() pushes the rest. False: the clone is not ephemeral. */
bool st_files_draft_begin(strata *s);
/* Returns the number of the last draft since the beginning; 0: there was none. */
uint64_t st_files_draft_end(strata *s);
/* Returns when the remote has the drafts up to that number. */
int st_files_push_drafts(strata *s, uint64_t number);
/* Whether the host has refused the drafts for their content or their size. */
bool st_files_drafts_are_declined(strata *s);
/* Forgets the drafts. Until st_files_end(), each record then has its own push. */
void st_files_stop_drafting(strata *s);

/* --- views/view_task_edits.c ------------------------------------------------------------------ */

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

/* Whether no program has read the text of the entry's last arrival. `path` may still have its inode. */
bool st_entry_is_unread(strata *s, const struct st_file_entry *e, const char *path);
/* Opens the pending item ST_PROBLEM_GUESSED, unless the file has it. */
void st_entry_note_guess(strata *s, struct st_file_entry *e);

/* --- late_writes.c ---------------------------------------------------------------------------- */

/* Reads the file `name`, which was at the entry's `path`. If a program may still write to it, keeps
 * it. `in_place`: that is likely. Of a tracked file that is kept and open, *text gets only what is
 * `recorded`, and st_late_writes_record() judges the rest. If that is NULL, it gets the whole lines. */
int st_displaced_read(strata *s, const char *path, const char *name, bool in_place,
                      const struct st_str *recorded, struct st_buf *text);
void st_late_writes_each_unfinished(strata *s, st_unfinished_visit *visit, void *arg);
/* Whether st_late_writes_record() has work. */
bool st_late_writes_due(strata *s);
/* Records what programs have written to such files, or puts it aside. Needs the lock. */
void st_late_writes_record(strata *s);

/* --- files_update.c --------------------------------------------------------------------------- */

/* strata_files_update() for a caller that has the lock. May move the entries. */
void st_files_update_locked(strata *s, unsigned flags);

/* --- tracked files ---------------------------------------------------------------------------- */

/* Records an edit, then writes the file if the shared text differs. ST_VIEW_FORCE also writes a
 * missing file. */
int st_document_update(strata *s, struct st_file_entry *e, unsigned why);

struct st_document_job {
    struct st_file_entry *e;
    unsigned why;
};

struct st_documents_update {
    const struct st_document_job *jobs;
    size_t count;
    void (*report)(void *arg, const char *path, int code); /* the outcome of a step for one file */
    void *arg;
};

/* The same for all files of an update, which are judged together. */
int st_documents_update(strata *s, const struct st_documents_update *call);
/* Deletes the old names of the files that were moved to a held name, if that is shared now. */
int st_held_moves_finish(strata *s);
/* Makes the file's text the shared text. */
int st_document_take(strata *s, struct st_file_entry *e);
/* Whether the base of the entry names another text than the file had. A restore of the state does
 * that to a linked work tree: its list stays, and the edits are counted anew. */
bool st_document_base_moved(strata *s, struct st_file_entry *e);
/* Records any edit, then appends a line by the handle's agent: first to the log, then to the
 * file. *has_secret: it has refused for a secret, and recorded nothing. */
int st_document_append(strata *s, struct st_file_entry *e, struct st_str text, bool *has_secret);
/* As st_view_absorb(). */
int st_document_absorb(strata *s, struct st_file_entry *e, struct st_str unseen, struct st_str now);
/* As st_files_put_aside(), and `pending --unseen` lists the text. */
int st_document_put_aside(strata *s, struct st_file_entry *e, struct st_str text, const char *why);

/* Whether Git has this file of the work tree in its index (runs git). */
bool st_git_has(strata *s, const char *path);
/* Whether Git would ignore a new file with this path. */
bool st_git_ignores(strata *s, const char *path);
/* Whether the file is as in HEAD (runs git). */
bool st_git_has_unchanged(strata *s, const char *path);

/* If records travel with commits, adds the files with `is_new` to Git's index, and removes the
 * deleted ones. Clears that flag, and `cuts_unshown`. */
void st_git_stage_new_files(strata *s);

/* Under the lock: records which files stay on this replica, if that has changed. */
void st_left_out_publish(strata *s);

/* --- removals/removal_review.c: under the lock ------------------------------------------------ */

void st_removals_watch(strata *s, uint64_t interrupted_ms);
void st_removals_note_record(strata *s, const struct st_record *record);
/* An operator has asked for what is removed under this lock, so it is not reported. */
void st_removals_are_ordered(strata *s);
/* Reports large removals, and closes the reports of repaired ones. False: try again later. */
bool st_removals_review(strata *s);

/* --- git_head.c ------------------------------------------------------------------------------- */

/* Lends the content of a file in HEAD until the next call. STRATA_NOT_FOUND: HEAD lacks it. One process
 * reads all files, until st_git_head_close() or st_files_end(). */
int st_git_head_file(strata *s, const char *path, struct st_str *out);
/* As st_git_has_unchanged(), but Git compares all files once for that time. */
bool st_git_is_as_in_head(strata *s, const char *path);
void st_git_head_close(strata *s);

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
