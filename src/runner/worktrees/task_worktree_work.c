/* task_worktree_work.c - committing the work in a task's tree; see task_worktree.h. */
#include "api/internal/uncommitted_work.h"
#include "runner/worktrees/task_worktree.h"

#include "actions/output/commit_message.h"
#include "api/commits/git_included.h"
#include "api/commits/git_nested.h"
#include "api/commits/git_span.h"
#include "api/commits/git_stash.h"
#include "base/os/file_replace.h"
#include "base/util/alloc.h"
#include "base/util/text_scan.h"
#include "runner/worktrees/task_worktree_live.h"

#include <stdlib.h>

/* A formatter needs two commits: one to change the files, and one to accept them. A second formatter
 * may then change them again. */
#define COMMIT_ROUNDS_MAX 4
/* With SHA-256, a newline and the NUL. */
#define HASH_LINE_SIZE 66

/* Leaves the author of a commit to Git's settings. */
#define USUAL_AUTHOR "--no-author"

bool task_tree_is_rebasing(const struct own_tree *t)
{
    return st_exists(st_git_own_file(t->path.text, "rebase-merge").text) ||
           st_exists(st_git_own_file(t->path.text, "rebase-apply").text);
}

bool task_tree_is_merging(const struct own_tree *t)
{
    return st_exists(st_git_own_file(t->path.text, "MERGE_HEAD").text);
}

/* What is uncommitted in a tree. */
struct changes {
    struct own_tree *tree;
    bool skips_recorded;     /* tracked files whose text Strata has do not count */
    struct st_buf *unstaged; /* gets what `git add` has yet to see, each with a NUL; may be NULL */
    json_t *unmoved;         /* the submodules that the agent has not moved, as keys */
    bool any, is_refused;

    /* Of a worktree with several repositories. */
    struct st_members members;
    const struct st_member *only; /* then paths begin in its folder; NULL: all count */
    bool is_changed[ST_MEMBERS_MAX];
    struct st_buf *unstaged_in; /* as `unstaged`, one for each member; may be NULL */
    char outside[ST_PATH_SIZE]; /* a change that no member has; "": none */
};

static void note_member(struct changes *c, const struct st_uncommitted *file)
{
    const struct st_member *m = st_member_with_path(&c->members, file->path);
    if (m == NULL) {
        if (!file->is_recorded)
            (void)snprintf(c->outside, sizeof c->outside, "%s", file->path);
        return;
    }

    ptrdiff_t index = m - c->members.list;
    c->is_changed[index] = true;
    if (!file->is_staged && c->unstaged_in != NULL)
        st_buf_add_item(&c->unstaged_in[index], st_str_of(file->path + strlen(m->name) + 1));
}

static int note_change(void *arg, const struct st_uncommitted *file)
{
    struct changes *c = arg;
    if (file->is_recorded && c->skips_recorded)
        return 0;
    if (!file->is_in_conflict && json_object_get(c->unmoved, file->path) != NULL)
        return 0;

    /* Git lists each file, but does not look into another repository. */
    if (out_ends_with(file->path, "/")) {
        c->is_refused = !task_tree_refuse_nested(c->tree, file->path);
        return 1;
    }

    struct st_str path = st_str_of(file->path);
    if (c->only != NULL && !(st_take_text(&path, c->only->name) && st_take_text(&path, "/")))
        return 0;

    /* The outer index does not have what is staged in a member. */
    bool is_for_outer = c->members.count > 0 && c->only == NULL;
    if (is_for_outer)
        note_member(c, file);

    c->any = true;
    if ((!file->is_staged || is_for_outer) && c->unstaged != NULL)
        st_buf_add_item(c->unstaged, path);
    return 0;
}

/* Each work tree has its own views and tracked files, so only a handle in the tree can judge it. */
static bool open_in_tree(struct own_tree *t, strata **s)
{
    strata_options options = {.size = sizeof options, .state_dir = strata_state_dir(t->s)};
    strata_error error;
    return strata_open(t->path.text, &options, s, &error) == STRATA_OK ||
           tree_call_fail(&t->caller, "%s", error.message);
}

const char *task_tree_ignored_sources(struct own_tree *t)
{
    strata *s;
    if (!task_tree_is_ready(t) || !open_in_tree(t, &s))
        return "";

    const char *names;
    (void)st_ignored_sources(s, &names);
    names = host_format(t->h, "%s", names);
    strata_close(s);
    return names;
}

static bool read_changes(struct changes *c)
{
    struct own_tree *t = c->tree;
    strata *s;
    bool must_align = c->only == NULL && task_tree_members(t, &c->members);
    if ((must_align && !task_tree_align(t, ST_MOVED_SIDE_LEADS)) || !open_in_tree(t, &s))
        return false;

    json_auto_t *unmoved = json_object();
    task_tree_unmoved_submodules(t, unmoved);
    c->unmoved = unmoved;
    c->any = c->only == NULL && task_tree_is_merging(t);

    int code = st_uncommitted_each(s, note_change, c);
    if (code != STRATA_OK)
        tree_call_fail(&t->caller, "%s", strata_last_error(s)->message);
    c->unmoved = NULL;
    strata_close(s);
    return code == STRATA_OK && !c->is_refused;
}

static bool is_unchanged(struct own_tree *t, bool skips_recorded)
{
    struct changes changes = {.tree = t, .skips_recorded = skips_recorded};
    return read_changes(&changes) && !changes.any && !task_tree_is_rebasing(t);
}

bool task_tree_has_no_nested_work(struct own_tree *t)
{
    return st_git_refuse_nested_work(task_git(t), t->path.text) == ST_OK ||
           tree_git_failed(&t->caller);
}

/* Strata keeps the text of a tracked file, and writes the lines of other agents into it. */
bool task_tree_is_clean(struct own_tree *t)
{
    return is_unchanged(t, true) && task_tree_has_no_nested_work(t);
}

bool task_tree_is_committed(struct own_tree *t)
{
    return is_unchanged(t, false);
}

static bool is_all_staged(struct own_tree *t, const struct st_member *m)
{
    ST_AUTO(st_buf_release) struct st_buf unstaged = st_buf_new();
    struct changes changes = {.tree = t, .unstaged = &unstaged, .only = m};
    return read_changes(&changes) && unstaged.n == 0 && !unstaged.failed;
}

static bool stage_paths(struct own_tree *t, const struct st_member *m, const struct st_buf *paths)
{
    out_need_memory(!paths->failed);
    if (paths->n == 0)
        return true;

    /* Without --sparse, Git refuses a file outside a sparse checkout. It stages a tracked file in an ignored
     * folder, but then exits with 1. */
    t->caller.input = st_buf_str(paths);
    return st_git_do(task_member_git(t, m), "--literal-pathspecs", "add", "--sparse",
                     "--pathspec-from-file=-", "--pathspec-file-nul") ||
           (t->caller.runner.status == 1 && is_all_staged(t, m));
}

/* *any: there is something to commit. */
static bool stage_changes(struct own_tree *t, const struct st_member *m, bool *any)
{
    ST_AUTO(st_buf_release) struct st_buf added = {.alloc = st_alloc_libc()};
    struct changes changes = {.tree = t, .unstaged = &added, .only = m};
    if (!read_changes(&changes))
        return false;

    *any = changes.any;
    return stage_paths(t, m, &added);
}

static bool read_staged(struct own_tree *t, const struct st_member *m, char hash[HASH_LINE_SIZE])
{
    if (!st_git_do(task_member_git(t, m), "write-tree"))
        return false;

    (void)snprintf(hash, HASH_LINE_SIZE, "%.*s", (int)strcspn(t->caller.out.p, "\n"),
                   t->caller.out.p);
    return true;
}

/* Staging decides a conflict, and we may be killed at any moment. So the tree's index stays as it is. */
bool task_tree_snapshot(struct own_tree *t, const char *message, char commit[ST_OBJECT_ID_SIZE])
{
    ST_AUTO(st_buf_release) struct st_buf unstaged = {.alloc = st_alloc_libc()};
    struct changes changes = {.tree = t, .unstaged = &unstaged};
    if (!read_changes(&changes))
        return false;

    out_need_memory(!unstaged.failed);
    struct st_git *git = task_git(t);
    return st_git_snapshot_of(git, st_buf_str(&unstaged), message, commit) == ST_OK ||
           tree_git_failed(&t->caller);
}

/* A report shows only the first line of a reason, but a hook says its cause last. */
static bool fail_by_refusal(struct own_tree *t, const char *words)
{
    const char *last_break = strrchr(words, '\n');
    if (last_break == NULL)
        return tree_call_fail(&t->caller, "Git or one of its hooks refused the commit: %s", words);

    const char *last = last_break + 1;
    return tree_call_fail(&t->caller, "Git or one of its hooks refused the commit: %s\n%s",
                          say_cut(last, strlen(last), SAY_CUT_MAX).text, words);
}

static int is_hook(void *unused, const char *name)
{
    (void)unused;
    return strstr(name, "commit") != NULL && !out_ends_with(name, ".sample");
}

static bool may_have_commit_hooks(struct own_tree *t, const struct st_member *m)
{
    const struct st_env *env = st_env_posix();
    struct st_pathname hooks = st_path_in(task_tree_common_dir(t).text, "hooks");
    if (m != NULL)
        hooks = st_path_in(t->path.text, "%s/.git/hooks", m->name);
    return env->list(env->ctx, hooks.text, is_hook, NULL) != 0 ||
           st_git_ask(task_member_git(t, m), NULL, "config", "--get-regexp",
                      "^(core\\.hookspath|hook\\.)");
}

/* A hook may format files. Some hooks then refuse the commit, and others let it pass without their
 * changes. So we commit again for as long as a hook changes something. */
static bool commit_staged(struct own_tree *t, const struct st_member *m, const char *message,
                          const char *author_option)
{
    char tried[HASH_LINE_SIZE] = "";
    char refusal[TREE_ERROR_SIZE] = "";
    bool has_committed = false;

    for (int round = 0; round < COMMIT_ROUNDS_MAX; round++) {
        char staged[HASH_LINE_SIZE];
        bool any = true;
        if (round > 0 && !stage_changes(t, m, &any))
            return false;
        if (!any && refusal[0] == '\0')
            return true;
        if (!read_staged(t, m, staged))
            return false;
        if (!any || strcmp(staged, tried) == 0)
            break;

        memcpy(tried, staged, sizeof tried);
        t->caller.input = st_str_of(message);
        bool is_made = st_git_do(task_member_git(t, m), "commit", "--quiet", "--allow-empty",
                                 "--cleanup=whitespace", "--file=-", author_option,
                                 has_committed ? "--amend" : NULL);
        if (t->caller.runner.status < 0)
            return false;

        has_committed |= is_made;
        if (is_made && !task_tree_set(t, ST_TREE_COMMITTED, ST_STR("")))
            return false;

        /* Another round scans all files, and only a hook can have changed one. */
        if (is_made && !may_have_commit_hooks(t, m))
            return true;
        (void)snprintf(refusal, sizeof refusal, "%s", is_made ? "" : t->caller.error);
    }
    return refusal[0] == '\0' || fail_by_refusal(t, refusal);
}

static bool commit_changes(struct own_tree *t, const struct st_member *m, const char *message,
                           const char *author_option)
{
    bool any = false;
    return stage_changes(t, m, &any) && (!any || commit_staged(t, m, message, author_option));
}

/* Each member commits by itself, so that its hooks run. */
static bool commit_members(struct changes *c, const char *message)
{
    struct own_tree *t = c->tree;
    if (c->outside[0] != '\0')
        return tree_call_fail(&t->caller, ST_OUTSIDE_MEMBERS, c->outside);

    for (size_t i = 0; i < c->members.count; i++) {
        const struct st_member *m = &c->members.list[i];
        if (!c->is_changed[i])
            continue;
        if (!stage_paths(t, m, &c->unstaged_in[i]) || !commit_staged(t, m, message, USUAL_AUTHOR))
            return false;
    }
    return task_tree_align(t, ST_MEMBERS_LEAD);
}

static bool commit_everywhere(struct own_tree *t, const char *message)
{
    struct st_buf unstaged[ST_MEMBERS_MAX];
    struct changes changes = {.tree = t, .unstaged_in = unstaged};
    if (!task_tree_members(t, &changes.members))
        return commit_changes(t, NULL, message, USUAL_AUTHOR);

    for (size_t i = 0; i < ST_MEMBERS_MAX; i++)
        unstaged[i] = st_buf_new();
    bool is_committed = read_changes(&changes) && commit_members(&changes, message);
    for (size_t i = 0; i < ST_MEMBERS_MAX; i++)
        st_buf_release(&unstaged[i]);
    return is_committed;
}

/* If the work has merged commits that are left out, no single commit is its start; the lander squashes it. */
static bool has_one_start(const struct own_tree *t, const struct st_git_work *work)
{
    return !t->rules->merges_source && !(work->has_merges && work->left_out_count > 0);
}

/* A rebase drops a merge, and would meet the conflict again that the merge has resolved. */
static bool needs_one_commit(struct own_tree *t, const struct st_git_work *work, bool linear)
{
    if (!has_one_start(t, work))
        return false;

    bool is_as_one = work->count > 1 && task_tree_has(t, ST_TREE_AS_ONE);
    return (is_as_one || (linear && work->has_merges)) && !task_tree_has_commits_of_people(t);
}

/* A commit that `run` has made begins with the task's own message, which is needed only once. */
static void add_message(struct st_buf *all, const char *own, struct st_str message)
{
    struct st_str rest = message;
    bool begins_with_own = st_take_text(&rest, own) && st_take_text(&rest, "\n");
    if (!begins_with_own)
        st_buf_add_text(all, "\n* ");
    st_buf_add_str(all, begins_with_own ? rest : message);
}

/* As with a squash, the commit gets the author of the last commit, and the messages of all. */
static bool squash(struct own_tree *t, const struct st_member *m, const char *start,
                   const char *message)
{
    if (!st_git_do(task_member_git(t, m), "log", "-1", "--no-show-signature",
                   "--format=--author=%an <%ae>"))
        return false;
    const char *line = t->caller.out.p;
    const char *author = host_format(t->h, "%.*s", (int)strcspn(line, "\n"), line);

    if (!st_git_do(task_member_git(t, m), "log", "-z", "--reverse", "--no-merges",
                   "--no-show-signature", "--format=%B", "HEAD", "--not", start, "--"))
        return false;

    ST_AUTO(st_buf_release) struct st_buf all = st_buf_new();
    st_buf_printf(&all, "%s\n", message);
    for (struct st_str rest = st_buf_str(&t->caller.out); rest.n > 0;) {
        struct st_str other = st_take_until(&rest, '\0');
        const char *reverted = strstr(other.p, "\nThis reverts commit ");
        if (!commit_message_is_whole(t->rules->message))
            add_message(&all, message, other);
        else if (reverted != NULL)
            st_buf_add_text(&all, reverted);
    }
    out_need_memory(!all.failed);

    return st_git_do(task_member_git(t, m), "reset", "--quiet", "--soft", start) &&
           commit_changes(t, m, all.p, author);
}

static bool make_one_commit(struct own_tree *t, const char *start, const char *message)
{
    struct st_members members;
    if (!task_tree_members(t, &members))
        return squash(t, NULL, start, message);

    ST_EACH_MEMBER (m, &members)
        if (strcmp(m->head, m->tip) != 0 && !squash(t, m, m->tip, message))
            return false;
    return task_tree_align(t, ST_MEMBERS_LEAD);
}

/* An agent may also commit live files. Those must not even reach the history, so the work becomes one commit
 * without them, if it can be rewritten. */
static bool leave_out_lent(struct own_tree *t, const struct st_git_work *work, const char *start,
                           const char *message)
{
    ST_AUTO(st_buf_release) struct st_buf paths = st_buf_new();
    task_tree_list_live_files(t, start, &paths);
    if (paths.n == 0 || !has_one_start(t, work))
        return true;

    t->caller.input = st_str_of(host_format(t->h, "HEAD\n^%s\n--\n%s", start, st_buf_text(&paths)));
    if (!st_git_do(task_git(t), "--literal-pathspecs", "rev-list", "-1", "--full-history",
                   "--stdin"))
        return false;
    if (t->caller.out.n == 0 || task_tree_has_commits_of_people(t))
        return true;

    t->caller.input = st_buf_str(&paths);
    return st_git_do(task_git(t), "--literal-pathspecs", "reset", "--quiet",
                     "--pathspec-from-file=-", start) &&
           make_one_commit(t, start, message);
}

bool task_tree_commit(struct own_tree *t, const char *message, bool linear, bool *changed)
{
    if (!task_tree_repair(t))
        return false;
    if (!st_exists(task_tree_file(t, "/.git").text))
        return tree_call_fail(&t->caller, "%s is not a Git worktree", t->path.text);
    if (task_tree_is_rebasing(t))
        return tree_call_fail(&t->caller, "a rebase was left unfinished");
    if (!task_tree_leave_other_branch(t) || !task_tree_has_work_of_branch(t))
        return false;
    if (!task_tree_copy_target(t))
        return false;
    if (!task_tree_conflicts_are_decided(t) || !commit_everywhere(t, message))
        return false;

    struct st_git_work work;
    if (!task_tree_find_work(t, &work))
        return false;

    const char *start = work.start;
    if (start[0] == '\0')
        return tree_call_fail(&t->caller, "the work shares no history with %s", t->target);
    if (needs_one_commit(t, &work, linear) && !make_one_commit(t, start, message))
        return false;
    if (!leave_out_lent(t, &work, start, message) || !task_tree_note_stashes(t))
        return false;

    struct st_git *git = task_git(t);
    if (st_git_refuse_included(git, t->path.text, "HEAD", t->start) != ST_OK)
        return tree_git_failed(&t->caller);
    if (st_git_refuse_stashed(git, t->path.text, "HEAD", t->start) != ST_OK)
        return tree_git_failed(&t->caller);

    if (!st_git_do(task_git(t), "diff", "--raw", "-z", "--no-renames", "--ignore-submodules=none",
                   start, "HEAD", "--"))
        return false;

    /* The merge of a source counts even if each conflict was decided against it. */
    *changed = t->caller.out.n > 0 || (t->rules->merges_source && work.count > 0);
    if (st_text_find(st_buf_str(&t->caller.out), ".gitignore") != NULL)
        task_tree_name_inherited(t);
    if (!task_tree_check_links(t, st_buf_str(&t->caller.out)))
        return false;

    /* With a change, the hand-in looks for that. */
    return (*changed || task_tree_has_no_nested_work(t)) && task_tree_fetch_branch(t);
}
