/* task_worktree_enter.c - gets a task's tree ready for an attempt; see task_worktree.h. */
#include "runner/worktrees/task_worktree.h"

#include "base/util/text_scan.h"
#include "runner/worktrees/worktree_pool.h"

/* Two hashes with SHA-256, each on its line. */
#define VERSION_SIZE 140

/* The processes of earlier attempts have ended, so nobody will finish what they have begun. */
static void clear_traces(struct own_tree *t, struct st_buf *advice)
{
    (void)st_file_remove(st_git_own_file(t->path.text, "index.lock").text);
    if (task_tree_is_rebasing(t))
        task_tree_abort_rebase(t, advice);
}

/* --- preparing -------------------------------------------------------------------------------- */

/* The last commit of the target that the tree has. The set-up runs again when that changes. */
static void read_version(struct own_tree *t, char version[VERSION_SIZE])
{
    version[0] = '\0';
    if (t->rules->setup[0] == '\0')
        return;

    const char *head = task_tree_is_merging(t) ? "MERGE_HEAD" : "HEAD";
    if (st_git_do(task_git(t), "merge-base", head, t->start))
        (void)snprintf(version, VERSION_SIZE, "%s", t->caller.out.p);
}

static struct tree_preparation preparation_of(struct own_tree *t, const char *version)
{
    return (struct tree_preparation){.caller = &t->caller,
                                     .root = t->trees->root,
                                     .tree = t->path.text,
                                     .rules = t->rules,
                                     .gets_hooks = true,
                                     .is_reused = t->is_reused,
                                     .version = version};
}

static bool setup_is_due(struct own_tree *t)
{
    char version[VERSION_SIZE];
    read_version(t, version);
    struct tree_preparation preparation = preparation_of(t, version);
    return tree_setup_is_due(&preparation);
}

/* A file's name or a program's output must not pass for Strata's own words. */
static void add_quote(struct st_buf *advice, const char *text)
{
    st_buf_add_text(advice, "\n\n");
    for (struct st_str rest = st_str_of(text); rest.n > 0;) {
        st_buf_add_text(advice, "> ");
        st_buf_add_line(advice, st_take_until(&rest, '\n'));
    }
    st_buf_add_char(advice, '\n');
}

static bool can_stay_warm(const struct own_tree *t, const struct tree_preparation *p)
{
    bool would_repeat_setup = p->rules->setup_runs_once && tree_setup_is_due(p);
    return !would_repeat_setup && !tree_pool_has_lost_included(t, p->included);
}

/* In the sandbox, the client asks for no approval. So it must not lack the deny rules and hooks that the
 * user keeps out of Git. */
static bool include_local_settings(struct own_tree *t, struct st_buf *included)
{
    if (!t->rules->confines || !st_is_directory(st_path_in(t->trees->root, ".claude").text))
        return true;

    ST_AUTO(st_buf_release) struct st_buf local = st_buf_new();
    if (!st_git_read(task_root_git(t), &local, "ls-files", "-z", "--others", "--",
                     ".claude/settings.json", ".claude/settings.local.json", ".claude/hooks"))
        return tree_git_failed(&t->caller);
    if (local.n == 0)
        return true;

    t->caller.input = st_buf_str(&local);
    if (!st_git_do(task_git(t), "--no-literal-pathspecs", "check-ignore", "-z", "--stdin"))
        return t->caller.runner.status > 0; /* none is ignored, or they lie behind a link */

    json_auto_t *names = tree_name_set(st_buf_str(included));
    for (struct st_str rest = st_buf_str(&t->caller.out); rest.n > 0;) {
        struct st_str name = st_take_until(&rest, '\0');
        if (json_object_get(names, name.p) == NULL)
            st_buf_add(included, name.p, name.n + 1);
    }
    out_need_memory(!included->failed);
    return true;
}

/* TREE_PREPARED: an agent can start. With `may_fail`, it may have to mend the set-up. */
static enum tree_prepared prepare(struct own_tree *t, const struct earlier_files *earlier,
                                  bool may_fail, struct st_buf *advice)
{
    char version[VERSION_SIZE];
    read_version(t, version);
    struct tree_preparation preparation = preparation_of(t, version);
    ST_AUTO(st_buf_release) struct st_buf included = st_buf_new();
    ST_AUTO(st_buf_release) struct st_buf before = st_buf_new();
    if (!tree_list_included(&preparation, &included) || !include_local_settings(t, &included))
        return TREE_TROUBLE;

    /* Finding the setup's folders takes two scans. In a reused worktree, `earlier` has them already. */
    bool may_set_up = !t->is_reused || included.n > 0 || tree_setup_is_due(&preparation);
    if (may_set_up && !task_tree_list_untracked(t, &before))
        return TREE_TROUBLE;

    preparation.included = st_buf_str(&included);
    if (t->is_reused && !can_stay_warm(t, &preparation))
        return TREE_SETUP_FAILED;

    enum tree_prepared prepared = tree_prepare(&preparation);
    if (prepared == TREE_TROUBLE)
        return prepared;

    /* If the tree has earlier work, that may have broken the set-up, and only its agent can mend it. */
    if (prepared == TREE_SETUP_FAILED &&
        !(may_fail && st_git_is_unmerged(task_git(t), "HEAD", t->start)))
        return prepared;
    if (prepared == TREE_SETUP_FAILED) {
        st_buf_add_text(
            advice, "This worktree may lack packages. Its setup command must pass with your work:");
        add_quote(advice, t->rules->setup);
        st_buf_add_text(advice, "Just now:");
        add_quote(advice, t->caller.error);
    }

    if (may_set_up && !task_tree_add_setup_folders(t, st_buf_str(&before), &included))
        return TREE_TROUBLE;
    return task_tree_write_ready(t, earlier, st_buf_str(&included)) ? TREE_PREPARED : TREE_TROUBLE;
}

/* The tree is as sparse as the person's, but its commands start in the rule's folder. If Git fails, the
 * first of them says that the folder is missing. */
static void check_out_folder(struct own_tree *t)
{
    bool may_be_sparse = st_exists(st_git_own_file(t->path.text, "info/sparse-checkout").text);
    if (may_be_sparse && t->rules->folder[0] != '\0')
        (void)st_git_do(task_git(t), "sparse-checkout", "add", t->rules->folder);
}

static bool make_and_prepare(struct own_tree *t, const char *commit, bool is_review,
                             struct st_buf *advice)
{
    if (!task_tree_make(t, commit))
        return false;

    check_out_folder(t);
    if (t->is_from_target &&
        !task_tree_note_base(t, st_path_in("refs/heads", "%s", t->branch).text))
        return false;
    if (!is_review)
        task_tree_bring_in_target(t);

    ST_AUTO(earlier_files_release)
    struct earlier_files earlier = {.included = tree_pool_former_folders(t)};
    enum tree_prepared prepared = prepare(t, &earlier, !t->is_reused, advice);

    /* What an earlier task has left must not cost this one an attempt. */
    if (prepared == TREE_SETUP_FAILED && t->is_reused)
        return make_and_prepare(t, commit, is_review, advice);
    return prepared == TREE_PREPARED;
}

bool task_tree_can_be_made_again(struct own_tree *t)
{
    if (!st_git_do(task_git(t), "branch", "--show-current"))
        return false;

    struct st_str line = st_buf_str(&t->caller.out);
    return st_str_equal(st_take_until(&line, '\n'), st_str_of(t->branch)) &&
           task_tree_holds_no_repository(t) && task_tree_has_no_nested_work(t) &&
           task_tree_fetch_branch(t);
}

static bool update_and_prepare(struct own_tree *t, bool is_review, struct st_buf *advice)
{
    /* Git or the setup may reset a nested repository, and work there would afterwards count as the setup's. */
    if (!task_tree_has_no_nested_work(t))
        return true;

    if (!is_review)
        task_tree_bring_in_target(t);
    if (st_git_answered(task_git(t)) != ST_OK)
        return false;
    if (!setup_is_due(t))
        return true;

    bool is_replaceable = task_tree_can_be_made_again(t);
    if (t->rules->setup_runs_once)
        return !is_replaceable || make_and_prepare(t, "", is_review, advice);

    ST_AUTO(earlier_files_release) struct earlier_files earlier = {0};
    if (!task_tree_read_earlier(t, &earlier))
        return false;

    /* If we are killed during the set-up, its changes would look like the agent's. */
    if (is_replaceable && !task_tree_unset(t, ST_TREE_READY))
        return false;
    enum tree_prepared prepared = prepare(t, &earlier, !is_replaceable, advice);

    /* A set-up may fail only because it has run here before. */
    if (prepared == TREE_SETUP_FAILED && is_replaceable)
        return make_and_prepare(t, "", is_review, advice);
    return prepared == TREE_PREPARED;
}

/* --- entering --------------------------------------------------------------------------------- */

static bool name_conflicts(struct own_tree *t, struct st_buf *advice)
{
    if (!task_tree_is_merging(t))
        return true;

    const char *merged = t->rules->merges_source ? t->rules->from : t->target;
    if (task_tree_is_merging_request(t))
        merged = "what people have pushed to the pull request";
    if (!st_git_do(task_git(t), "diff", "--name-only", "-z", "--diff-filter=U"))
        return false;

    if (t->caller.out.n == 0)
        return true;

    st_buf_printf(
        advice,
        "The merge of %s into this worktree has begun, so do not merge or rebase yourself. Resolve "
        "the conflicts in these files, and remove their markers. Where a file has none, such as a "
        "binary or a deleted one, write it, remove it, or keep it with `git add`:",
        merged);

    ST_AUTO(st_buf_release) struct st_buf lines = st_buf_new();
    for (struct st_str rest = st_buf_str(&t->caller.out); rest.n > 0;) {
        struct st_str name = st_take_until(&rest, '\0');
        st_buf_printf(&lines, "%s\n", say_cut(name.p, name.n, SAY_CUT_MAX).text);
    }
    add_quote(advice, st_buf_text(&lines));
    return true;
}

/* A stash or a picked commit leaves its conflicts without MERGE_HEAD. Keeps the caller's last error. */
static bool has_unfinished_merge(struct own_tree *t)
{
    if (task_tree_is_merging(t))
        return true;

    ST_AUTO(st_buf_release) struct st_buf unmerged = st_buf_new();
    return !task_tree_is_rebasing(t) &&
           st_git_ask(task_git(t), &unmerged, "ls-files", "--unmerged") && unmerged.n > 0;
}

static enum tree_edits make_way_for_dependencies(struct own_tree *t, struct st_buf *advice)
{
    char lacked[STRATA_TASK_SIZE];
    if (!task_tree_lacks_dependency(t, lacked))
        return TREE_EDITS_STAY;

    /* Git merges one thing at a time. So a merge that no commit can end has to make way. */
    enum tree_edits edits = task_tree_commit_edits(t);
    if (edits == TREE_EDITS_STAY && has_unfinished_merge(t) && task_tree_abort_merge(t, advice))
        edits = task_tree_commit_edits(t);
    if (edits != TREE_EDITS_STAY)
        return edits;

    st_buf_printf(advice,
                  "This worktree may lack the code of task %s, because its own changes cannot be "
                  "committed yet. Fix that first:",
                  lacked);
    add_quote(advice, t->caller.error);
    return edits;
}

/* No commit may land that the hooks have not seen, so the work becomes edits again. The set-up cannot
 * run then: its changes could not be told from the agent's. */
static bool update_beneath_edits(struct own_tree *t, struct st_buf *advice)
{
    task_tree_bring_in_target(t);
    if (!task_tree_uncommit(t))
        return false;

    if (setup_is_due(t)) {
        st_buf_add_text(advice, "This worktree may lack new packages. Its setup command is:");
        add_quote(advice, t->rules->setup);
    }
    return task_tree_note_base(t, t->start) && task_tree_note_submodules(t) &&
           name_conflicts(t, advice);
}

static void note_sent_back(struct own_tree *t)
{
    if (task_tree_has(t, ST_TREE_AS_ONE))
        (void)st_git_resolve(task_git(t), "HEAD", t->sent_back);
}

static bool enter(struct own_tree *t, const char *commit, bool is_review, struct st_buf *advice)
{
    if (!task_tree_confine(t))
        return false;

    bool is_new = !task_tree_is_ready(t);
    if (is_review && !is_new && task_tree_suits_review(t, commit))
        return task_tree_note_review(t);
    if (!is_new)
        clear_traces(t, advice);
    if (!task_tree_find_target(t, true) || (!is_new && !task_tree_leave_other_branch(t)))
        return false;
    if (!is_new && !task_tree_copy_target(t))
        return false;

    /* Only the agent knows what its unfinished steps in a member mean. */
    if (!is_new && !task_tree_align(t, ST_MOVED_SIDE_LEADS)) {
        st_buf_add_text(advice, "Put this right first:");
        add_quote(advice, t->caller.error);
        t->is_entered = t->caller.fault.code == ST_CONFLICT;
        return t->is_entered;
    }
    if (!task_tree_undo_review(t, advice))
        return false;

    bool can_begin = is_review ? task_tree_adopt_for_review(t, commit, advice)
                               : task_tree_adopt_for_attempt(t, advice);
    ST_AUTO(st_tree_state_release) struct st_tree_state state = {0};
    if (!can_begin || !task_tree_read_state(t, &state))
        return false;

    bool has_earlier_hand_in =
        state.parts[ST_TREE_COMMITTED].is_set || (is_new && commit[0] != '\0');
    if (has_earlier_hand_in && !is_review && !task_tree_set(t, ST_TREE_AS_ONE, ST_STR("")))
        return false;
    t->is_entered = true;

    /* An agent that was interrupted goes on exactly where it was, unless it needs newer code. */
    bool has_edits = !is_new && !is_review && !task_tree_is_committed(t);
    enum tree_edits edits = has_edits ? make_way_for_dependencies(t, advice) : TREE_EDITS_COMMITTED;
    if (edits == TREE_EDITS_STAY)
        return name_conflicts(t, advice);
    if (edits == TREE_EDITS_UNVERIFIED)
        return update_beneath_edits(t, advice);

    bool is_prepared = is_new ? make_and_prepare(t, commit, is_review, advice)
                              : update_and_prepare(t, is_review, advice);
    if (!is_prepared || (is_review && !task_tree_note_review(t)))
        return false;

    if (!task_tree_note_base(t, t->start) || !task_tree_note_submodules(t))
        return false;

    note_sent_back(t);
    return name_conflicts(t, advice);
}

static void name_setup_folders(struct own_tree *t, struct st_buf *advice)
{
    ST_AUTO(st_buf_release) struct st_buf folders = st_buf_new();
    task_tree_setup_folders(t, &folders);
    if (folders.n == 0)
        return;

    st_buf_add_text(
        advice,
        "The setup has created these directories, so commit your own files in them yourself:");
    add_quote(advice, st_buf_text(&folders));
}

bool task_tree_enter(struct own_tree *t, const char *commit, bool is_review, struct st_buf *advice)
{
    bool is_discarded = false;
    if (!task_tree_sort_out(t, &is_discarded))
        return false;
    if (!enter(t, is_discarded && !is_review ? "" : commit, is_review, advice))
        return false;

    if (!task_tree_align(t, ST_MOVED_SIDE_LEADS) && t->caller.fault.code != ST_CONFLICT)
        return false;

    task_tree_name_members(t, advice);
    name_setup_folders(t, advice);
    const char *ignored = t->is_from_target ? "" : task_tree_ignored_sources(t);
    if (ignored[0] != '\0') {
        st_buf_add_text(advice, "Git ignores these new files. They land only after `git add -f`:");
        add_quote(advice, ignored);
    }
    return task_tree_watch_stash(t, advice);
}
