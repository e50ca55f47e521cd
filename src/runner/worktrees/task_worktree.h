/*
 * task_worktree.h - the work tree of one task.
 *
 * The trees of a workspace are in one directory of the user's, outside the repository: clients refuse
 * to edit below .git, and a build must not find other tasks' files. Task 7 has there
 *
 *     7                 its tree, on the branch strata/task-7
 *     7.lock            held by the one process that uses the tree
 *     7.worktree-state  all that is known about it; see api/commits/worktree_state.h
 *     7.confined        its wrapper, if it is confined; see sandbox.h
 *
 * Under --reuse-trees, 7 is a link to the worktree; see worktree_pool.h.
 *
 * A tree that is not ready has nothing that its branch lacks, so it can be made again. A ready one is removed
 * only if it is clean, and its commit has landed, or if the operator gives its work up.
 *
 * A function that returns false leaves the reason in caller.error.
 */
#ifndef ST_TASK_TREE_H
#define ST_TASK_TREE_H

#include "api/commits/git_target.h"
#include "api/commits/git_work.h"
#include "api/commits/worktree_state.h"
#include "base/git/git_reflog.h"
#include "runner/worktrees/sandbox.h"

#define TREE_PASSED ".passed"

#define TREE_MUST_CHECK __attribute__((warn_unused_result))

#define TREES_LIST_LOCK "list-lock"

#define TREE_HAS_COMMITS "it has commits that are not on the target branch"

struct own_tree {
    struct host *h; /* only to name places and cases; else it may be NULL */
    strata *s;
    const struct task_trees *trees;
    const char *task, *target;       /* borrowed */
    const struct tree_rules *rules;  /* borrowed; only to make or enter the tree, or to check */
    struct confined_command command; /* only to enter it */
    bool is_full;                    /* it is made with all files, also if the person's is sparse */
    struct tree_caller caller;
    /* Set by task_tree_lock(). */
    bool is_locked;
    int lock_fd;
    struct st_pathname path;
    char branch[STRATA_TASK_SIZE + 16];
    struct st_git_target place; /* the target; see task_tree_find_target() */
    const char *start;          /* its reference in this repository */
    bool is_entered;            /* an agent may have worked in it */
    bool is_from_target;        /* it was just made, and has no earlier work */
    bool is_reused;             /* it was just made, and has the ignored files of an earlier task */
    /* The commit on which the attempt began, if an earlier one has handed in work. Else "". */
    char sent_back[ST_OBJECT_ID_SIZE];
    bool is_fresh;                      /* this is the first attempt here after `reopen --fresh` */
    bool says_only_news;                /* see task_tree_name_place() */
    bool watches_stash, has_seen_stash; /* the second: one of others */
    int64_t stash_seen_ns;
};

/* --- task_worktree.c ------------------------------------------------------------------------------ */

bool task_tree_lock(struct own_tree *t, bool waits);
/* Git fails if it reads its list of worktrees while another process changes that. Returns a descriptor, or -1. */
int task_tree_lock_list(struct own_tree *t);
/* False if the agent has redirected .git, since the directory may then be another worktree's. */
bool task_tree_find_git_dir(const struct own_tree *t, char dir[ST_PATH_SIZE]);
bool task_tree_is_ready(const struct own_tree *t);
/* Checks the tree out from its branch, or else from `commit` if that is not "", or from the target. */
[[nodiscard]] bool task_tree_make(struct own_tree *t, const char *commit);
/* Makes it afresh, with all files and on no branch. */
[[nodiscard]] bool task_tree_make_detached(struct own_tree *t, const char *commit);
/* Removes it if the task is finished, and nothing would be lost. Returns whether it is gone. */
[[nodiscard]] bool task_tree_remove_if_landed(struct own_tree *t);
/* Whatever the task's state, says what would be lost with the tree and its branch. NULL: nothing. */
const char *task_tree_why_needed(struct own_tree *t);
/* Removes both if that is nothing. Returns whether they are gone. */
[[nodiscard]] bool task_tree_remove_if_spare(struct own_tree *t);
/* Removes both, whatever they hold, unless the branch is checked out elsewhere. */
bool task_tree_discard(struct own_tree *t);
/* Git removes a tree's directory first, and its own entry second. This finishes the second step. */
void task_tree_forget_if_gone(struct own_tree *t);
void task_tree_release(struct own_tree *t);
/* Sets t->place and t->start, and fetches the target if it is a remote's. */
bool task_tree_find_target(struct own_tree *t, bool fetches);
struct st_pathname task_tree_file(const struct own_tree *t, const char *ending);
/* Whether Strata writes a file of this name into the folder of the trees. */
bool task_trees_own_file(const char *name);

/* --- task_worktree_state.c ------------------------------------------------------------------------ */

/* These four need no lock. If the state cannot be read, the worktree counts as ready, watched and to be squashed,
 * so that nothing removes it. No attempt starts there, and no work is committed. The caller releases the state. */
struct st_tree_state task_tree_state(const struct own_tree *t);
bool task_tree_has(const struct own_tree *t, enum st_tree_part part);
bool task_tree_has_line(const struct own_tree *t, enum st_tree_part part, const char *line);
int64_t task_tree_set_ns(const struct own_tree *t, enum st_tree_part part);

/* The functions of worktree_state.h, for a locked worktree. The end of a change releases the state. */
bool task_tree_read_state(struct own_tree *t, struct st_tree_state *state) TREE_MUST_CHECK;
bool task_tree_begin_change(struct own_tree *t, struct st_tree_state *state) TREE_MUST_CHECK;
bool task_tree_end_change(struct own_tree *t, struct st_tree_state *state) TREE_MUST_CHECK;
bool task_tree_set(struct own_tree *t, enum st_tree_part part, struct st_str text) TREE_MUST_CHECK;
bool task_tree_unset(struct own_tree *t, enum st_tree_part part) TREE_MUST_CHECK;
bool task_tree_forget_state(struct own_tree *t) TREE_MUST_CHECK;

/* --- task_worktree_enter.c ------------------------------------------------------------------------ */

/* Gets the locked tree ready for an attempt: makes it, brings in what has landed meanwhile, and prepares
 * it. A reviewer sees the work as it was handed in. Appends to `advice` what the agent has to know, as
 * paragraphs. Each line that is not Strata's own begins with "> ". Pass the result to tree_git_conclude(). */
bool task_tree_enter(struct own_tree *t, const char *commit, bool is_review, struct st_buf *advice);
/* For a tree whose work is committed: whether its branch in the person's repository has all of it. */
bool task_tree_can_be_made_again(struct own_tree *t);

/* --- task_worktree_own.c -------------------------------------------------------------------------- */

/* Before an attempt: recovers the task's own work, and puts all other out of the way. Sets *is_discarded if
 * the operator has removed the work that was handed in. */
bool task_tree_sort_out(struct own_tree *t, bool *is_discarded);
/* Whether the task was reopened with --fresh since the worktree was last used. */
bool task_tree_is_outdated(struct own_tree *t);
/* Whether the task existed at that time, and an attempt at it has ended. */
bool task_may_have_made(struct host *h, const char *task, uint64_t made_ms);
/* Before, during and after an attempt; see api/commits/git_stash.h. The second starts Git only if the stash
 * has changed. If the third fails, the list stays for the next attempt. */
bool task_tree_watch_stash(struct own_tree *t, struct st_buf *advice) TREE_MUST_CHECK;
[[nodiscard]] bool task_tree_note_stashes(struct own_tree *t);
void task_tree_settle_stashes(struct own_tree *t);

/* --- task_worktree_repair.c ----------------------------------------------------------------------- */

/* Brings the worktrees from before a move of the project into `trees`. */
void task_trees_recover(struct host *h, const struct task_trees *trees);
/* Whether `tree`, in the folder `old`, was made before the project moved. */
bool task_tree_is_of_former_place(struct host *h, const struct task_trees *old, const char *tree);
/* Whether it has been ready, but no longer leads to a repository. */
bool task_tree_is_cut_off(const struct own_tree *t);
/* Reconnects such a worktree. If its commit is unknown, the files move to a folder, which is named. */
[[nodiscard]] bool task_tree_repair(struct own_tree *t);

/* --- task_worktree_sandbox.c --------------------------------------------------------------------- */

bool task_tree_is_confined(const struct own_tree *t);
/* It has no files yet. `start` is a commit, or the full name of a reference. */
[[nodiscard]] bool task_tree_make_confined(struct own_tree *t, const char *start, bool is_detached);
/* Brings the tree under the rules as they are now. It may then have to be made again. */
bool task_tree_confine(struct own_tree *t);

/* These do nothing for a tree that is not confined, because that shares the person's references. */

/* The agent may have moved the tree's copy of the target, and others the target itself. */
bool task_tree_copy_target(struct own_tree *t);
/* Both copy to the person's repository. `ref` then names the commit there. */
[[nodiscard]] bool task_tree_fetch_commit(struct own_tree *t, const char *commit, const char *ref);
bool task_tree_fetch_branch(struct own_tree *t);
/* After an attempt: fetches the branch, and gives work that was handed in to the target's remote. */
void task_tree_pass_on(struct own_tree *t);

/* --- task_worktree_adopt.c ------------------------------------------------------------------------ */

/* These matter only if several machines share the ledger. */

bool task_tree_has_adopted(const struct own_tree *t, const char *commit);
/* Whether a review of this commit needs no adoption. */
bool task_tree_suits_review(struct own_tree *t, const char *commit);
/* Both move the task's branch, and its tree if that is ready, to the work that was last handed in. What
 * would be lost goes to a branch, which is named. Without the commit, a review fails, and an attempt is told. */
bool task_tree_adopt_for_review(struct own_tree *t, const char *commit, struct st_buf *advice);
bool task_tree_adopt_for_attempt(struct own_tree *t, struct st_buf *advice);

/* --- task_worktree_review.c ----------------------------------------------------------------------- */

/* Call it before a reviewer starts. */
[[nodiscard]] bool task_tree_note_review(struct own_tree *t);
/* Puts the tree back as it was before a review. What was changed since goes to a branch, which is named. */
[[nodiscard]] bool task_tree_undo_review(struct own_tree *t, struct st_buf *advice);

/* --- task_worktree_earlier.c ---------------------------------------------------------------------- */

/* Whether the tree may lack the code of a task that its own has waited for. `task` gets that one. */
bool task_tree_lacks_dependency(struct own_tree *t, char task[STRATA_TASK_SIZE]);

enum tree_edits {
    TREE_EDITS_STAY, /* no commit can hold them */
    TREE_EDITS_COMMITTED,
    TREE_EDITS_UNVERIFIED, /* committed without the hooks, so call task_tree_uncommit() later */
};

/* Commits what an interrupted agent has left, so that the target can be brought in. */
enum tree_edits task_tree_commit_edits(struct own_tree *t);
/* Turns the task's commits into edits again. */
bool task_tree_uncommit(struct own_tree *t);
/* Appends the files that earlier attempts have changed. Nothing, if there are none or Git fails. */
void task_tree_name_earlier_work(struct own_tree *t, struct st_buf *out);

/* --- task_worktree_ready.c ------------------------------------------------------------------------ */

/* What a tree had before it is prepared again, as the keys of objects. Zeroed for a new tree. */
struct earlier_files {
    json_t *of_agents; /* ignored, and not from a preparation */
    json_t *included;
};

bool task_tree_read_earlier(struct own_tree *t, struct earlier_files *earlier);
void earlier_files_release(struct earlier_files *earlier);
/* Call the first before tree_prepare(), and the second after it. That appends the folders that have appeared. */
bool task_tree_list_untracked(struct own_tree *t, struct st_buf *entries);
bool task_tree_add_setup_folders(struct own_tree *t, struct st_str before, struct st_buf *included);
/* Appends a line for each such folder of a ready worktree that Git does not ignore. */
void task_tree_setup_folders(const struct own_tree *t, struct st_buf *lines);
/* These warn of files that no commit has: what an agent has put into such a folder, its source files that Git
 * ignores, and what an earlier task has left. The first also saves its edits of included files. */
void task_tree_name_setup_output(struct own_tree *t);
void task_tree_name_ignored_sources(struct own_tree *t, bool is_submitted);
void task_tree_name_inherited(struct own_tree *t);
/* Makes the worktree ready. Call it right after tree_prepare(), whose list it needs. */
[[nodiscard]] bool task_tree_write_ready(struct own_tree *t, const struct earlier_files *earlier,
                                         struct st_str included);
/* Lists the unignored files that the check created in the last preflight, each with a NUL behind it. */
struct st_pathname task_tree_check_output_file(strata *s, const struct tree_rules *rules);

/* --- task_worktree_branch.c ----------------------------------------------------------------------- */

/* An agent may have switched to another branch, even to the target. Puts the tree back on the task's
 * branch, or else on none, and changes no file. So no commit of Strata moves a branch of the person's. */
[[nodiscard]] bool task_tree_leave_other_branch(struct own_tree *t);
/* Reads Git's file, and starts no process. With the reftable format, it is always false. */
bool task_tree_is_on_own_branch(const struct own_tree *t);
/* tree_git_in() for the task's worktree, and for the operator's. */
struct st_git *task_git(struct own_tree *t);
struct st_git *task_root_git(struct own_tree *t);
/* Notes that the target has, or has had, this commit. */
bool task_tree_note_base(struct own_tree *t, const char *revision) TREE_MUST_CHECK;
/* The task's own commits in the tree. */
bool task_tree_find_work(struct own_tree *t, struct st_git_work *work);
/* A hard reset. If it fails, that is an unanswered question, so no agent starts on the wrong files. */
void task_tree_reset(struct own_tree *t, const char *commit);
/* For a tree whose work is committed. If the target conflicts, a merge stays open for the agent. */
void task_tree_bring_in_target(struct own_tree *t);
/* The same for a merge task (runner/merge_queue/land_run_branch.h), which also gets the source. */
void task_tree_merge_source(struct own_tree *t);
/* A night's branch that is missing will begin at its source, so t->start becomes that. False: it has none. */
bool task_tree_start_at_source(struct own_tree *t, bool fetches);

/* --- task_worktree_pull_request.c ---------------------------------------------------------------------- */

/* These are about the commits that people have pushed to the task's pull request, if it has one. */

/* For a tree whose work is committed. If they conflict, a merge stays open for the agent. */
void task_tree_merge_request(struct own_tree *t);
/* For a tree with an open merge. */
bool task_tree_is_merging_request(struct own_tree *t);
/* Then no rebase or squash may rewrite the tree's commits. */
bool task_tree_has_commits_of_people(struct own_tree *t);

/* --- task_worktree_moves.c ------------------------------------------------------------------------ */

struct tree_move {
    enum st_git_move kind;
    const char *message;
    const char *commit, *files, *identity; /* of HEAD after it; see ST_GIT_IDENTITY_FORMAT */
};

struct tree_moves {
    struct tree_move *list; /* the newest first */
    size_t count, capacity;
    struct st_arena texts;
};

void task_tree_ensure_reflog(const struct own_tree *t);
/* The caller releases *moves, also after a failure. */
bool task_tree_read_moves(struct own_tree *t, struct tree_moves *moves);
/* Appends those of any work tree. `head` is Git's name for its HEAD. */
bool tree_moves_add(struct own_tree *t, const char *head, struct tree_moves *moves);
bool tree_move_makes_commit(const struct tree_move *move);
bool tree_moves_made(const struct tree_moves *moves, struct st_str commit);
void tree_moves_release(struct tree_moves *moves);

/* --- task_worktree_watch.c ------------------------------------------------------------------------ */

/* Commits that an agent has put on the target by itself. */
struct tree_bypass {
    char agent[STRATA_NAME_SIZE_MAX + 1];
    char since[ST_OBJECT_ID_SIZE], tip[ST_OBJECT_ID_SIZE]; /* of the target: before it, and now */
    json_t *commits;                                       /* lines; see struct st_landing_bypass */
};

struct st_pathname task_tree_common_dir(const struct own_tree *t);
/* Call it before the agent starts. The tree cannot be removed while it is watched. */
bool task_tree_watch_target(struct own_tree *t, const char *agent) TREE_MUST_CHECK;
bool task_tree_is_watched(const struct own_tree *t);
/* Whether there are such commits. If there are none, the watch ends. The caller releases *b. */
bool task_tree_find_bypass(struct own_tree *t, struct tree_bypass *b);
/* Checks the target, opens the case, and ends the watch. Returns a line about it; see host_format(). */
const char *task_tree_open_bypass(struct own_tree *t, const struct tree_bypass *b);
void tree_bypass_release(struct tree_bypass *b);
/* Both steps, for an attempt that has had no verdict. */
void task_tree_notice_bypass(struct own_tree *t);

/* --- task_worktree_outside.c ---------------------------------------------------------------------- */

/* These are for a tree that is watched. */

/* Appends the moves of the work trees that were added during the watch. */
void task_tree_read_added_moves(struct own_tree *t, struct tree_moves *moves);
/* Names those of them that have work. */
void task_tree_name_added_trees(struct own_tree *t);
/* Appends to b->commits those that the agent may have taken off the target. */
bool task_tree_find_lost(struct own_tree *t, struct tree_bypass *b);

/* --- task_worktree_check.c ------------------------------------------------------------------------ */

/* Runs the set-up and the check in another tree. Returns ST_BYPASS_PASSES or its like. */
int task_tree_check_commit(struct own_tree *t, const char *commit, char output[TREE_ERROR_SIZE]);

/* --- task_worktree_left.c ------------------------------------------------------------------------- */

/* Says the text, and makes it a comment of the task, unless that has it. False: it was not stored.
 * With t->says_only_news, such a repeat is not said either. The second function never says it. */
bool task_tree_name_place(struct own_tree *t, const char *text);
[[nodiscard]] bool task_tree_note_place(struct own_tree *t, const char *text);
/* Names the stashes and the branches that have work of this tree. `handed_in` has landed, or is "".
 * False: not all are named, so the tree has to stay. */
bool task_tree_name_left_work(struct own_tree *t, const char *handed_in);
/* False if the agent has committed on the task's branch, and has then gone on without that work. */
bool task_tree_has_work_of_branch(struct own_tree *t);
/* Puts a snapshot of the tree on a new branch, and returns its name. NULL: Git has failed. */
const char *task_tree_keep_on_branch(struct own_tree *t, const char *message,
                                     char commit[ST_OBJECT_ID_SIZE]);
/* Aborts an open rebase. All that the tree has then goes to a branch first, which is named.
 * If that fails, the rebase stays open. */
void task_tree_abort_rebase(struct own_tree *t, struct st_buf *advice);
/* The same for a merge, also that of a stash or a picked commit. One that nobody has touched needs no branch. */
bool task_tree_abort_merge(struct own_tree *t, struct st_buf *advice);

/* --- task_worktree_conflicts.c -------------------------------------------------------------------- */

/* Whether the agent has decided each path that was in conflict. */
bool task_tree_conflicts_are_decided(struct own_tree *t);

/* --- task_worktree_work.c ------------------------------------------------------------------------- */

bool task_tree_is_merging(const struct own_tree *t);
bool task_tree_is_rebasing(const struct own_tree *t);
/* Whether all of the agent's work is committed. False also if Git fails. */
bool task_tree_is_committed(struct own_tree *t);
/* See api/commits/git_nested.h. False also if Git fails. */
bool task_tree_has_no_nested_work(struct own_tree *t);
/* See st_ignored_sources(), and host_format(). "" also if it cannot tell. */
const char *task_tree_ignored_sources(struct own_tree *t);
/* Commits what the agent has left. `linear`: the commits must be fit for a rebase.
 * *changed: the tree differs from the target that it builds on. Pass the result to tree_git_conclude(). */
[[nodiscard]] bool task_tree_commit(struct own_tree *t, const char *message, bool linear,
                                    bool *changed);
/* Makes a commit of HEAD and all uncommitted work. It moves no branch, and changes no file and no index. */
bool task_tree_snapshot(struct own_tree *t, const char *message, char commit[ST_OBJECT_ID_SIZE]);
/* False also if Git fails. What the set-up or Strata has written does not count. */
bool task_tree_is_clean(struct own_tree *t);

/* --- task_worktree_members.c ---------------------------------------------------------------------- */

/* False: the worktree has one repository. The others then do nothing. See api/commits/composed_worktree.h. */
bool task_tree_members(const struct own_tree *t, struct st_members *members);
/* `m` NULL: task_git(). */
struct st_git *task_member_git(struct own_tree *t, const struct st_member *m);
bool task_tree_align(struct own_tree *t, enum st_leading leading);
/* Whether each member's HEAD has all its commits and stashes. False also if Git fails. */
bool task_tree_has_no_left_work(struct own_tree *t);
void task_tree_name_members(struct own_tree *t, struct st_buf *advice);

/* --- task_worktree_nested.c ----------------------------------------------------------------------- */

/* Moves the submodules that are checked out to the commits that the tree names, as far as that works. */
void task_tree_follow_submodules(struct own_tree *t);
/* Notes where the submodules are, before the agent starts. */
bool task_tree_note_submodules(struct own_tree *t) TREE_MUST_CHECK;
/* Adds those that are still there to the keys of an object. If the tree names another commit for one,
 * that has come with the target. To commit the submodule would take it back. */
void task_tree_unmoved_submodules(struct own_tree *t, json_t *paths);
/* For a repository in the tree that is not committed yet. Returns false. */
bool task_tree_refuse_nested(struct own_tree *t, const char *path);
/* Whether others can get each repository that `git diff --raw -z` names. */
bool task_tree_check_links(struct own_tree *t, struct st_str raw_diff);
/* The same for all repositories that are committed in the tree. False also if Git fails. */
bool task_tree_holds_no_repository(struct own_tree *t);

#endif
