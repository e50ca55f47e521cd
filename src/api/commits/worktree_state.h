/*
 * worktree_state.h - what Strata knows about a task's worktree. `strata run` writes it, and `strata done` reads it.
 *
 * It is one record, in the file with the worktree's path and ST_TREE_STATE_FILE. A change locks that file, and
 * replaces it by a flushed one. So a reader sees all of a change or nothing, also after a power failure.
 *
 *     strata worktree 1\n
 *     NAME TIME_NS SIZE\nBYTES\n      for each part that is set
 *     end\n
 *
 * Anything else is damage, and never counts as an empty state. A missing or empty file is no record.
 */
#ifndef ST_WORKTREE_STATE_H
#define ST_WORKTREE_STATE_H

#include "base/os/file_io.h"

#define ST_TREE_STATE_FILE ".worktree-state"

enum st_tree_part {
    /* Set once the setup has ended. It lists the files that the setup left, each with a NUL behind it. An entry
     * that ends with "/" is a whole folder that Git ignored. One that begins with "!" is an included file, which
     * no commit may add, or a folder that the setup has created. */
    ST_TREE_READY,
    /* What ST_TREE_READY was, while a worktree that has lost its repository is rebuilt. */
    ST_TREE_PARKED,
    /* The commits of the target branch on which the work has stood, one on each line. */
    ST_TREE_BASES,
    /* Set once `run` has committed the work of an attempt. */
    ST_TREE_COMMITTED,
    /* Set once a later attempt has begun. A check may have refused the earlier commit, for a secret in it, so it
     * must not land beneath its fix: the work lands as one commit. */
    ST_TREE_AS_ONE,
    /* A line "ID SUBJECT" for each stash of others, with "!" before it if the agent has popped it (git_stash.h). */
    ST_TREE_STASHES,
    ST_TREE_WATCH,    /* "TIP AGENT": where the target branch was when that agent started */
    ST_TREE_REVIEWED, /* the commit that a reviewer was given */
    ST_TREE_ADOPTED,  /* the commits that came from other machines, one on each line */
    ST_TREE_FRESH,    /* the id of the last `reopen --fresh` that the worktree has obeyed */
    ST_TREE_POOLED,   /* under --reuse-trees, a hash of the rules under which it was created */
    ST_TREE_PARTS
};

/* Begins an entry for an ignored file or folder of an earlier task. What the agent writes there is work. */
#define ST_TREE_INHERITED "/"
/* Begins an entry for a file that the check creates. It is work only if the agent stages it. */
#define ST_TREE_OF_CHECK ST_TREE_INHERITED "/"
/* Begins an entry with the checksum of a secret line of an included file. */
#define ST_TREE_OF_SECRET ST_TREE_OF_CHECK "/"

struct st_tree_value {
    bool is_set;
    int64_t
        set_ns; /* on the clock of the file system, so that it compares with the times of files */
    struct st_buf text;
};

/* Zero it before the first use. */
struct st_tree_state {
    struct st_tree_value parts[ST_TREE_PARTS];
    /* During a change. */
    bool is_locked, has_changed;
    int lock_fd;
    int64_t now_ns;
};

/* Whether any state may be stored. It reads no file. */
bool st_tree_state_exists(const char *tree);
/* Whether the file of this name belongs to the state of a worktree. */
bool st_tree_state_owns_file(const char *name);

/* The caller releases *state after each of these two, also after a failure. */
enum st_code st_tree_state_read(const char *tree, struct st_tree_state *state,
                                struct st_fault *fault) __attribute__((warn_unused_result));
/* Reads it for a change, and keeps other changes out until the release. */
enum st_code st_tree_state_begin(const char *tree, struct st_tree_state *state,
                                 struct st_fault *fault) __attribute__((warn_unused_result));
enum st_code st_tree_state_commit(const char *tree, struct st_tree_state *state,
                                  struct st_fault *fault) __attribute__((warn_unused_result));
void st_tree_state_release(struct st_tree_state *state);
/* Needs no room on the disk, and no readable record. */
enum st_code st_tree_state_remove(const char *tree, struct st_fault *fault);

void st_tree_state_set(struct st_tree_state *state, enum st_tree_part part, struct st_str text);
/* Keeps the value's time. */
void st_tree_state_copy(struct st_tree_state *state, enum st_tree_part part,
                        const struct st_tree_value *value);
/* Appends the line, unless it is the last one already. */
void st_tree_state_add_line(struct st_tree_state *state, enum st_tree_part part, const char *line);
void st_tree_state_unset(struct st_tree_state *state, enum st_tree_part part);

bool st_tree_state_has_line(const struct st_tree_state *state, enum st_tree_part part,
                            const char *line);

/* Lent, with a NUL behind it. Empty if the part is not set. */
static inline struct st_str st_tree_state_text(const struct st_tree_state *state,
                                               enum st_tree_part part)
{
    const struct st_buf *text = &state->parts[part].text;
    return (struct st_str){st_buf_text(text), text->n};
}

#endif
