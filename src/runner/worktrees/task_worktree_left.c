/*
 * task_worktree_left.c - names the work that an agent has left outside its tree; see task_worktree.h.
 *
 * The tree's reflog tells which commits were made there, and goes with the tree. A commit needs no name if
 * it has landed, if the tree has it, or if a later one has replaced it. Nor does one that no branch has
 * after a reset: the agent has thrown that away.
 */
#include "runner/worktrees/task_worktree.h"

#include "base/git/git_branch_names.h"
#include "base/util/alloc.h"
#include "base/util/text_scan.h"

/* No line of a patch begins like this. */
#define MERGE_MARK "merge "

static bool has_comment(struct own_tree *t, const char *text)
{
    strata_task_details d = {.size = sizeof d};
    if (strata_task_describe(t->s, t->task, 0, &d) != STRATA_OK)
        return false;

    for (size_t i = 0; i < d.comment_count; i++)
        if (strcmp(d.comments[i].text, text) == 0)
            return true;
    return false;
}

bool task_tree_note_place(struct own_tree *t, const char *text)
{
    char clean[ST_PATH_SIZE];
    out_clean(text, clean, sizeof clean);
    return has_comment(t, clean) || strata_task_comment(t->s, t->task, clean) == STRATA_OK;
}

bool task_tree_name_place(struct own_tree *t, const char *text)
{
    char clean[ST_PATH_SIZE];
    out_clean(text, clean, sizeof clean);
    if (!t->says_only_news || !has_comment(t, clean))
        host_warn(t->h, "%s", clean);
    return task_tree_note_place(t, text);
}

static const char *kept_output(struct own_tree *t)
{
    return host_format(t->h, "%s", t->caller.out.p);
}

/* A confined tree takes its own references with it. So the person's repository gets the branch too.
 * NULL: Git has failed. */
static const char *make_branch(struct own_tree *t, const char *commit)
{
    const char *branch = host_format(t->h, "%sleft-%s-%.12s",
                                     st_git_branch_prefix(t->trees->root, NULL), t->task, commit);
    if (!task_tree_is_confined(t))
        return st_git_do(task_git(t), "branch", "--force", "--no-track", branch, commit) ? branch
                                                                                         : NULL;

    const char *ref = host_format(t->h, "refs/heads/%s", branch);
    bool is_made =
        st_git_do(task_git(t), "update-ref", ref, commit) && task_tree_fetch_commit(t, commit, ref);
    return is_made ? branch : NULL;
}

/* --- stashes ---------------------------------------------------------------------------------- */

/* The person's tree usually has the target, so a stash on that tells nothing. */
static bool was_on_branch(struct own_tree *t, const struct tree_moves *moves, struct st_str name)
{
    const char *branch = host_format(t->h, "%.*s", (int)name.n, name.p);
    if (strcmp(branch, t->branch) == 0)
        return true;
    if (strcmp(branch, t->target) == 0)
        return false;

    const char *ending = host_format(t->h, " to %s", branch);
    for (size_t i = 0; i < moves->count; i++)
        if (moves->list[i].kind == ST_GIT_MOVE_SWITCHES &&
            out_ends_with(moves->list[i].message, ending))
            return true;
    return false;
}

static bool may_have_stash(const struct own_tree *t)
{
    char own[ST_PATH_SIZE];
    char common[ST_PATH_SIZE];
    return !st_git_own_dir(t->path.text, own) || !st_git_common_dir(own, common) ||
           st_exists(st_path_in(common, "logs/refs/stash").text) ||
           st_exists(st_path_in(common, "reftable").text);
}

/* All trees share the stashes. The subject of one is "WIP on BRANCH: ..." or "On BRANCH: ...". */
static bool name_stashes(struct own_tree *t, const struct tree_moves *moves)
{
    if (!may_have_stash(t))
        return true;
    if (!st_git_do(task_git(t), "stash", "list", "--no-show-signature", "--format=%H %P%n%s"))
        return false;

    bool are_named = true;
    for (struct st_str rest = st_str_of(kept_output(t)); rest.n > 0;) {
        struct st_str ids = st_take_until(&rest, '\n');
        struct st_str stash = st_take_until(&ids, ' ');
        struct st_str subject = st_take_until(&rest, '\n');

        bool names_branch = st_take_text(&subject, "WIP on ") || st_take_text(&subject, "On ");
        bool is_ours = tree_moves_made(moves, st_take_until(&ids, ' ')) ||
                       (names_branch && was_on_branch(t, moves, st_take_until(&subject, ':')));
        if (task_tree_is_confined(t)) {
            is_ours = true;
            are_named &= make_branch(t, host_format(t->h, "%.*s", (int)stash.n, stash.p)) != NULL;
        }

        /* A short hash may have only digits, and `git stash` takes those for the number of a stash. */
        if (is_ours)
            are_named &= task_tree_name_place(
                t, host_format(t->h, "task %s has left work in a stash: git stash apply %.*s",
                               t->task, (int)stash.n, stash.p));
    }
    return are_named;
}

/* --- commits ---------------------------------------------------------------------------------- */

/* The move that took HEAD from this one's commit for the last time. The newest move is the first. */
static enum st_git_move way_out(const struct tree_moves *moves, size_t index)
{
    size_t last = 0;
    while (strcmp(moves->list[last].commit, moves->list[index].commit) != 0)
        last++;
    return last > 0 ? moves->list[last - 1].kind : ST_GIT_MOVE_OTHER;
}

static bool has_later_twin(const struct tree_moves *moves, size_t index, bool by_files)
{
    const struct tree_move *move = &moves->list[index];
    for (size_t i = 0; i < index; i++) {
        const struct tree_move *later = &moves->list[i];

        /* A new commit may have the author, the second and the subject of another, but is no copy. */
        bool is_copy =
            later->kind != ST_GIT_MOVE_COMMITS && strcmp(later->identity, move->identity) == 0;
        bool is_alike = by_files ? strcmp(later->files, move->files) == 0 : is_copy;
        if (is_alike && tree_move_makes_commit(later) && strcmp(later->commit, move->commit) != 0)
            return true;
    }
    return false;
}

/* A rebase or a squash replaces a commit together with its history. */
static bool is_rewritten(const struct tree_moves *moves, size_t index)
{
    return way_out(moves, index) == ST_GIT_MOVE_REBASES || has_later_twin(moves, index, true);
}

static bool is_replaced(const struct tree_moves *moves, size_t index)
{
    return way_out(moves, index) == ST_GIT_MOVE_AMENDS || has_later_twin(moves, index, false);
}

/* Lists commits that have not landed, and that the tree lacks: those that were made there, or else those
 * from which it has switched away. NULL: Git has failed. */
static const char *list_left(struct own_tree *t, const struct tree_moves *moves,
                             const char *handed_in, bool by_switch)
{
    ST_AUTO(st_buf_release) struct st_buf input = {.alloc = st_alloc_libc()};
    size_t count = 0;
    for (size_t i = 0; i < moves->count; i++) {
        const struct tree_move *move = &moves->list[i];
        bool is_made = tree_move_makes_commit(move);
        bool is_wanted = by_switch ? way_out(moves, i) == ST_GIT_MOVE_SWITCHES : is_made;
        if (is_made && is_rewritten(moves, i)) {
            st_buf_printf(&input, "^%s\n", move->commit);
        } else if (is_wanted && strcmp(move->commit, moves->list[0].commit) != 0) {
            st_buf_printf(&input, "%s\n", move->commit);
            count++;
        }
    }
    if (count == 0)
        return "";
    if (t->start == NULL && !task_tree_find_target(t, false))
        return NULL;

    st_buf_printf(&input, "^HEAD\n^%s\n", t->start);
    if (handed_in[0] != '\0')
        st_buf_printf(&input, "^%s\n", handed_in);
    out_need_memory(!input.failed);

    t->caller.input = st_buf_str(&input);
    return st_git_do(task_git(t), "rev-list", "--ignore-missing", "--stdin") ? kept_output(t)
                                                                             : NULL;
}

/* Git would delete a commit that no branch has. So it gets one, if the agent has only switched away from
 * it. "": it was thrown away. NULL: Git has failed. */
static const char *branch_of(struct own_tree *t, const char *commit, const char *switched_from)
{
    if (!st_git_do(task_git(t), "for-each-ref", "--format=%(refname:lstrip=2)", "--contains",
                   commit, "refs/heads"))
        return NULL;
    if (t->caller.out.n == 0 && strstr(switched_from, commit) == NULL)
        return "";

    const char *lasting = t->caller.out.p;
    if (task_tree_is_confined(t))
        lasting = strstr(lasting,
                         host_format(t->h, "%sleft-", st_git_branch_prefix(t->trees->root, NULL)));
    if (lasting == NULL || lasting[0] == '\0')
        return make_branch(t, commit);
    return host_format(t->h, "%.*s", (int)strcspn(lasting, "\n"), lasting);
}

static bool name_branch(struct own_tree *t, const char *branch, const char *commit)
{
    return task_tree_name_place(
        t, host_format(t->h, "task %s has left work that has not landed on the branch %s: %.12s",
                       t->task, branch, commit));
}

static bool name_commits(struct own_tree *t, const struct tree_moves *moves, const char *handed_in)
{
    const char *left = list_left(t, moves, handed_in, false);
    if (left == NULL || left[0] == '\0')
        return left != NULL;

    const char *switched_from = list_left(t, moves, handed_in, true);
    json_auto_t *named = json_object();
    bool are_named = switched_from != NULL;
    for (size_t i = 0; i < moves->count && are_named; i++) {
        const struct tree_move *move = &moves->list[i];
        if (!tree_move_makes_commit(move) || strstr(left, move->commit) == NULL ||
            is_replaced(moves, i))
            continue;

        const char *branch = branch_of(t, move->commit, switched_from);
        if (branch == NULL)
            return false;
        if (branch[0] == '\0' || json_object_get(named, branch) != NULL)
            continue;

        out_need_memory(json_object_set_new_nocheck(named, branch, json_true()) == 0);
        are_named = name_branch(t, branch, move->commit);
    }
    return are_named;
}

/* Lists the merges that a rebase has dropped: each with MERGE_MARK, its hash, and what it has that no
 * parent has. NULL: Git has failed. */
static const char *list_dropped_merges(struct own_tree *t, const struct tree_moves *moves)
{
    ST_AUTO(st_buf_release) struct st_buf input = {.alloc = st_alloc_libc()};
    for (size_t i = 1; i < moves->count; i++)
        if (moves->list[i - 1].kind == ST_GIT_MOVE_REBASES)
            st_buf_printf(&input, "%s\n", moves->list[i].commit);
    if (input.n == 0 && !input.failed)
        return "";
    if (t->start == NULL && !task_tree_find_target(t, false))
        return NULL;

    for (size_t i = 0; i < moves->count; i++)
        if (tree_move_makes_commit(&moves->list[i]) && has_later_twin(moves, i, true))
            st_buf_printf(&input, "^%s\n", moves->list[i].commit);
    st_buf_printf(&input, "^HEAD\n^%s\n", t->start);
    out_need_memory(!input.failed);

    t->caller.input = st_buf_str(&input);
    bool is_listed =
        st_git_do(task_git(t), "log", "--merges", "--cc", "--no-show-signature", "--no-color",
                  ("--format=%n" MERGE_MARK "%H"), "--ignore-missing", "--stdin");
    return is_listed ? kept_output(t) : NULL;
}

/* An agent may commit its edits together with a merge. A rebase drops that commit without a word. */
static bool name_dropped_merges(struct own_tree *t, const struct tree_moves *moves)
{
    const char *log = list_dropped_merges(t, moves);
    bool are_named = log != NULL;
    const char *merge = "";

    for (struct st_str rest = st_str_of(log); rest.n > 0 && are_named;) {
        struct st_str line = st_take_until(&rest, '\n');
        if (st_take_text(&line, MERGE_MARK))
            merge = host_format(t->h, "%.*s", (int)line.n, line.p);
        if (!st_text_starts(line, "diff --cc ") || !tree_moves_made(moves, st_str_of(merge)))
            continue;

        const char *branch = branch_of(t, merge, merge);
        are_named = branch != NULL &&
                    task_tree_name_place(
                        t, host_format(t->h,
                                       "a rebase in task %s has dropped a merge with edits, which "
                                       "is on the branch %s: %.12s",
                                       t->task, branch, merge));
        merge = "";
    }
    return are_named;
}

/* A confined tree takes all its branches with it, also those that were made in a further worktree. */
static bool name_other_branches(struct own_tree *t, const struct tree_moves *moves)
{
    if (!task_tree_is_confined(t))
        return true;
    if (!st_git_do(task_git(t), "for-each-ref", "--no-merged=HEAD", "--format=%(objectname)",
                   "refs/heads"))
        return false;
    if (t->caller.out.n == 0)
        return true;

    t->caller.input = st_str_of(kept_output(t));
    if (!st_git_do(task_root_git(t), "cat-file", "--batch-check"))
        return false;

    bool are_named = true;
    for (struct st_str rest = st_str_of(kept_output(t)), line;
         are_named && st_line_next(&rest, &line);) {
        struct st_str id = st_take_until(&line, ' ');
        if (!st_text_starts(line, "missing") || tree_moves_made(moves, id))
            continue;

        const char *branch = make_branch(t, host_format(t->h, "%.*s", (int)id.n, id.p));
        are_named = branch != NULL && name_branch(t, branch, id.p);
    }
    return are_named;
}

/* A pushed tag may start a release, so those of a separate repository stay there. The copies of the user's tags are
 * packed, so each file is a new one. */
static bool name_tags(struct own_tree *t, const char *folder)
{
    struct st_pathname dir = st_path_in(t->path.text, "%s/.git/refs/tags", folder);
    json_auto_t *tags = tree_names_in(dir.text);
    bool are_named = true;
    for (size_t i = 0; i < json_array_size(tags); i++) {
        const char *tag = json_string_value(json_array_get(tags, i));
        const char *more = st_is_directory(st_path_in(dir.text, "%s", tag).text) ? "/*" : "";
        are_named &= task_tree_name_place(
            t,
            host_format(t->h, "task %s has made the tag %s%s, which your repository does not get",
                        t->task, tag, more));
    }
    return are_named;
}

bool task_tree_name_left_work(struct own_tree *t, const char *handed_in)
{
    struct st_members members = {0};
    bool are_named = task_tree_members(t, &members) || name_tags(t, ".");
    ST_EACH_MEMBER (m, &members)
        are_named &= name_tags(t, m->name);

    ST_AUTO(tree_moves_release) struct tree_moves moves = {0};
    return are_named && task_tree_read_moves(t, &moves) && name_stashes(t, &moves) &&
           name_commits(t, &moves, handed_in) && name_dropped_merges(t, &moves) &&
           name_other_branches(t, &moves);
}

/* --- the task's own branch -------------------------------------------------------------------- */

/* Work that was sent back does not count: its agent may well start afresh. */
bool task_tree_has_work_of_branch(struct own_tree *t)
{
    const char *branch = host_format(t->h, "refs/heads/%s", t->branch);
    if (task_tree_is_on_own_branch(t) || st_git_is_ancestor(task_git(t), branch, "HEAD"))
        return true;

    ST_AUTO(tree_moves_release) struct tree_moves moves = {0};
    if (!task_tree_read_moves(t, &moves))
        return false;

    const char *left = list_left(t, &moves, t->sent_back, false);
    if (left == NULL)
        return false;

    for (size_t i = 0; i < moves.count; i++) {
        const char *commit = moves.list[i].commit;
        bool is_left = tree_move_makes_commit(&moves.list[i]) && strstr(left, commit) != NULL;
        bool is_given_up = is_replaced(&moves, i) || way_out(&moves, i) == ST_GIT_MOVE_RESETS;
        if (is_left && !is_given_up && st_git_is_ancestor(task_git(t), commit, branch))
            return tree_call_fail(&t->caller,
                                  "the branch %s has commits that the worktree lacks: merge it, or "
                                  "discard them with `git branch -D %s`",
                                  t->branch, t->branch);
    }
    return true;
}

/* --- an unfinished rebase --------------------------------------------------------------------- */

const char *task_tree_keep_on_branch(struct own_tree *t, const char *message,
                                     char commit[ST_OBJECT_ID_SIZE])
{
    return task_tree_snapshot(t, message, commit) ? make_branch(t, commit) : NULL;
}

void task_tree_abort_rebase(struct own_tree *t, struct st_buf *advice)
{
    char commit[ST_OBJECT_ID_SIZE];
    const char *message = host_format(t->h, "Unfinished rebase of task %s", t->task);
    const char *branch = task_tree_keep_on_branch(t, message, commit);
    if (branch == NULL)
        return;

    const char *text = host_format(
        t->h, "task %s has left work of an unfinished rebase on the branch %s", t->task, branch);
    if (task_tree_name_place(t, text) && st_git_do(task_git(t), "rebase", "--abort"))
        st_buf_printf(
            advice,
            "An unfinished rebase in this worktree was aborted. The edits and commits that were "
            "made during it are on the branch %s. Take from there what the task needs.\n\n",
            branch);
}

/* With its markers, AUTO_MERGE is what Git has made of the merge. An older Git does not note that. */
static bool is_untouched_merge(struct own_tree *t, const char *snapshot)
{
    return task_tree_is_merging(t) &&
           st_git_do(task_git(t), "diff-tree", "--quiet", "-r", "AUTO_MERGE", snapshot, "--");
}

static bool keep_work_of_merge(struct own_tree *t, const char *snapshot, struct st_buf *advice)
{
    const char *branch = make_branch(t, snapshot);
    if (branch == NULL)
        return false;

    const char *text = host_format(
        t->h, "task %s has left work of an unfinished merge on the branch %s", t->task, branch);
    if (!task_tree_name_place(t, text))
        return tree_call_fail(&t->caller, "cannot note where the edits of the merge are");

    st_buf_printf(advice,
                  "An unfinished merge in this worktree was aborted, because the task needs newer "
                  "code. The edits that were not committed are on the branch %s. Take from there "
                  "what the task needs.\n\n",
                  branch);
    return true;
}

bool task_tree_abort_merge(struct own_tree *t, struct st_buf *advice)
{
    char snapshot[ST_OBJECT_ID_SIZE];
    const char *message = host_format(t->h, "Unfinished merge of task %s", t->task);
    if (!task_tree_has_no_nested_work(t) || !task_tree_snapshot(t, message, snapshot))
        return false;
    if (!is_untouched_merge(t, snapshot) && !keep_work_of_merge(t, snapshot, advice))
        return false;

    return st_git_do(task_git(t), "reset", "--quiet", "--hard");
}
