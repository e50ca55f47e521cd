/*
 * front_sharing.h - which files reach other replicas, for Strata's own programs. It is not installed.
 * An `int` is a code of strata.h.
 */
#ifndef ST_FRONT_SHARING_H
#define ST_FRONT_SHARING_H

#include "base/pure/buffer.h"
#include "strata.h"

enum st_reach {
    ST_REACH_SHARED, /* the records carry it: it is a tracked file, a view, or a shared deletion */
    ST_REACH_LEFT_OUT,  /* it stays here for its type, size or encoding, or it is on hold */
    ST_REACH_PRIVATE,   /* it is meant to stay: excluded, ignored, a credential, a dot file, .. */
    ST_REACH_UNTRACKED, /* nothing that is tracked here covers it, so only Git can carry it */
};

struct st_path_reach {
    enum st_reach reach;
    const char *reason; /* why it stays, such as "other file type"; otherwise "". Static. */
};

/* Whether this file, as the last update found it, reaches the replicas that track it. `path` is below
 * the top of the worktree, and need not exist. May run Git, and changes nothing. */
int st_path_reach(strata *s, const char *path, struct st_path_reach *out);

/* `reason` says why the records leave the file out. NULL: only Git can carry it, and it is not committed. */
typedef void st_stranded_work_visit(void *arg, const char *path, const char *reason);
/* Visits the files that may be work on this task, and that the next agent will not get. */
int st_stranded_work_each(strata *s, const char *task, st_stranded_work_visit *visit, void *arg);
/* The handle's agent knows of those files. Where a directory is tracked, they count again only after a change. */
void st_stranded_work_told(strata *s);

/* Whether this file or DIR/ below the top is at or below a directory that is tracked with `--all`. */
bool st_path_is_in_whole_directory(strata *s, const char *path);

/* Whether the entity begins with "file:", but only holds binary content or names. Nobody reads those. */
bool st_entity_is_file_data(const char *entity);

/* In the state directory, after `strata share`. While it exists, a file that this replica begins to track gets
 * the text of the others, and its own text is only offered. */
#define ST_SHARE_FILE "shared-folder"

/* Whether `path` is this file, or is at or below this directory, which ends with a slash. */
bool st_path_is_within(const char *path, const char *file_or_directory);
/* Whether `--except` or `untrack` keeps this file or DIR/ below the top out of the whole worktree's tracking. */
bool st_path_is_excepted(strata *s, const char *path);
/* The same by the repository at `root`, which needs no workspace. */
bool st_repository_excepts(const char *root, const char *path);
/* For the workspace that the repository is about to get. False: see errno. */
[[nodiscard]] bool st_repository_add_exception(const char *root, const char *name);
/* Whether a replica that tracks its directory has a view in this file below the top. */
bool st_path_is_shared_view(strata *s, const char *path);
/* For the base, our and their plain text in a merge of this file below the top. If it is the queue of a shared
 * folder, returns the index of the text that is the result. 0: they have to be merged.
 * Sets *omits_branch if the other text has edits that count only once their own commits are merged. */
int st_shared_queue_kept_side(strata *s, const char *path, const struct st_str texts[3],
                              bool *omits_branch);
/* Creates this file below the top if it is missing, and never through a symbolic link. */
[[nodiscard]] int st_file_create_empty(strata *s, const char *path);

struct st_stored_file {
    bool was_created, is_deleted, is_executable;
};
/* Appends the content that the records give a file's entity; for a deleted file, its last. It needs no
 * worktree. STRATA_NOT_FOUND: the file is binary, and the records lack its bytes. */
int st_stored_file_read(strata *s, const char *entity, struct st_stored_file *file,
                        struct st_buf *out);

/* `track DIR/ --all`. */
int st_track_whole(strata *s, const char *given);
/* Both are as the operator has typed them. */
bool st_given_path_is_inside(strata *s, const char *given, const char *given_directory);
/* Takes the files, on disk and in the records, that were skipped for a cause that is gone. */
int st_track_look_again(strata *s);
/* The same after new links. Their files were there before, so they join as in a first `track`. */
int st_track_adopt_linked(strata *s);
/* Records a file that is on hold for a secret. The caller has made sure that an operator asks. */
int st_secret_allow(strata *s, const char *given);

/* --- before a directory is tracked ------------------------------------------------------------ */

struct st_previewed_file {
    const char *path; /* below the top; that of a folder ends with a slash */
    struct st_path_reach reach;
    uint64_t size;
    bool has_secret; /* it would be on hold, with a pending item */
};

struct st_preview_request {
    const char *root;      /* the real path of the worktree's top */
    const char *directory; /* below it, with its slash; the top is "./" */
    /* As for `--except`: files and DIR/ below the top. */
    const char *const *exceptions;
    size_t exception_count;
    /* The workspace of that worktree, whose rules and holds count too. NULL: there is none yet. */
    strata *workspace;
    /* A replica with the remote's records, whose ignore rules would be adopted. May be NULL. */
    strata *remote;
    const char *temp; /* a directory that the preview may write to */
    /* If `root` is in no repository yet: an empty one, with which Git reads the ignore files. Or NULL. */
    const char *git_dir;
    void (*visit)(void *arg, const struct st_previewed_file *file); /* borrows the file */
    /* Gets each ignore rule that would be sent, with `replica` NULL, and each that would be adopted. Or NULL. */
    void (*visit_ignore_rule)(void *arg, const char *rule, const char *replica);
    void (*warn)(void *arg, const char *text); /* may be NULL */
    void *arg;
    /* For `share --clients`: the links that it would make; see front_links.h. */
    const struct st_followed_link *links;
    size_t link_count;
    const struct st_buf *project_rules; /* in place of the stored ones; may be NULL */
    /* Gets the target of each planned link that will not be made, because that memory is ignored. */
    void (*visit_ignored_memory)(void *arg, const char *target);
};

/* Visits what `track DIR/ --all` would send, and what would stay. Reads each file, and changes nothing.
 * Secrets are held only from that command on, so run it before a queue is adopted. */
int st_track_preview(const struct st_preview_request *request, strata_error *error);

/* The next three are for a temporary replica: they change its state, but write no file of its worktree. */

/* No other process will read its index. So it goes without the journal and the flushes of the shared file. */
int st_index_keep_to_handle(strata *s);

/* Visits the files that `track ./ --all` would receive into an empty worktree. */
int st_shared_path_each(strata *s, void (*visit)(void *arg, const char *path), void *arg);

/* Whether the records have each secret of this text, so that it will not be put on hold. */
bool st_secrets_are_shared(strata *s, struct st_str text);

/* What the shared history of a path says of a text that would join it. */
struct st_shared_past {
    bool is_deleted;
    bool has_text; /* now, byte for byte; then the next two are not set */
    bool had_text;
    bool had_all_lines; /* each at some time */
};

int st_shared_past_get(strata *s, const char *path, const char *bytes, size_t size,
                       struct st_shared_past *out);

/* --- the folders of agents' clients ----------------------------------------------------------- */

/* Why a path belongs to one machine, if it is in a home or a workspace of OpenClaw, Claude Code or Hermes
 * Agent: dreams, sessions, schedules, configuration or other state. A static text; NULL: it may be shared.
 * `path` is below the directory `root`, need not exist, and ends with a slash if it is a directory. The
 * client's folder is `root`, or lies between the two. Needs no workspace. */
const char *st_machine_local_reason(const char *root, const char *path);
/* The same for many paths. `homes` remembers each directory on the way, and borrows the paths. */
struct st_map;
const char *st_machine_local_reason_cached(const char *root, const char *path,
                                           struct st_map *homes);

/* `replica` is NULL for lines from replicas that share the file as usual. The text is borrowed. */
typedef void st_memory_visit(void *arg, const char *replica, const char *text, size_t size);
/* For the MEMORY.md or USER.md of an OpenClaw agent: visits what other machines know, and the file lacks. */
int st_memory_elsewhere_each(strata *s, const char *file, st_memory_visit *visit, void *arg);
/* Visits such files of the worktree that OpenClaw no longer loads. */
void st_memory_dropped_each(strata *s, void (*visit)(void *arg, const char *path), void *arg);

typedef void st_overfull_visit(void *arg, const char *path, uint64_t characters, uint64_t limit);
/* Visits the tracked memory files of Hermes Agent that are over its limit. */
void st_memory_overfull_each(strata *s, st_overfull_visit *visit, void *arg);

#endif
