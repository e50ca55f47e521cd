/*
 * land_checkout.c - see land_checkout.h.
 *
 * The branch and the files cannot change at the same instant. If the branch went first, a person's
 * commit in between would undo the task. If the files went first, it would take in the task's changes.
 * So Git locks the branch at its expected commit, then the files change, and then the branch moves.
 * A commit in between fails, and can be repeated.
 */
#include "runner/merge_queue/land_checkout.h"

#include "api/commits/git_work.h"
#include "base/git/git_layout.h"
#include "base/os/file_replace.h"
#include "base/os/trace.h"
#include "runner/merge_queue/land_edits.h"
#include "runner/merge_queue/land_notes.h"

/* A move takes the lock of the index right after that of the branch. Nanoseconds. */
#define LOCKS_APART_NS_MAX (10000 * (int64_t)ST_NS_PER_MS)

/*
 * A shell does the steps, because it goes on to their end if the lander is killed. It keeps the guard
 * until then. Its input has the entries that the index gets first (see land_edits.h). The base gets them
 * too, or Git would refuse to leave a file that is no longer tracked. The second
 * read-tree is for files whose times have changed, but not their bytes.
 */
static const char move_script[] =
    "trap '' TERM PIPE\n"
    "pipe=$1 branch=$2 base=$3 result=$4 stages=$5 why=$6\n"
    "[ -p \"$pipe\" ] || mkfifo \"$pipe\" || exit\n"
    "from=$base\n"
    "[ -z \"$stages\" ] || from=$(\n"
    "    export GIT_INDEX_FILE=\"$pipe.index\"\n"
    "    rm -f \"$GIT_INDEX_FILE.lock\"\n"
    "    cat >\"$pipe.stages\" && git read-tree \"$base\" &&\n"
    "        git update-index -z --index-info <\"$pipe.stages\" && git write-tree\n"
    ") || exit\n"
    "git update-ref -m \"$why\" --stdin <\"$pipe\" | {\n"
    "    exec 9>\"$pipe\"\n"
    "    printf 'start\\nupdate %s %s %s\\nprepare\\n' \"$branch\" \"$result\" \"$base\" >&9\n"
    "    read -r started && read -r prepared || exit\n"
    "    [ \"$(git symbolic-ref --quiet HEAD)\" = \"$branch\" ] || exit\n"
    "    [ -z \"$stages\" ] || git update-index -z --index-info <\"$pipe.stages\" || exit\n"
    "    git read-tree -m -u \"$from\" \"$result\" 2>/dev/null || {\n"
    "        git update-index -q --refresh >/dev/null\n"
    "        git read-tree -m -u \"$from\" \"$result\"\n"
    "    } || exit\n"
    "    echo commit >&9\n"
    "    read -r committed\n"
    "}\n";

enum land_moved land_checkout_find(struct land_git *g, const struct land_target *target,
                                   const char **tree)
{
    *tree = NULL;
    if (!st_git_do(land_root(g), "worktree", "list", "--porcelain"))
        return LAND_MOVE_TROUBLE;

    const char *has_target = land_format(g, "branch %s", target->branch);
    const char *path = "";
    for (char *lines = land_format(g, "%s", g->out.p); lines != NULL;) {
        const char *line = strsep(&lines, "\n");
        if (strncmp(line, "worktree ", strlen("worktree ")) == 0)
            path = line + strlen("worktree ");

        bool is_target = strcmp(line, has_target) == 0;
        if (!is_target && strcmp(line, "detached") != 0)
            continue;

        /* For a repository apart from its work tree, such as a submodule, Git lists the former. */
        if (st_is_same_file(path, g->common))
            path = g->root;
        const char *git_dir = land_git_dir(g, path);
        if (git_dir == NULL)
            continue;

        if (st_git_is_amid_change(git_dir, target->branch, is_target)) {
            land_trouble(g, "a merge or rebase of %s is not finished in %s", target->name, path);
            return LAND_MOVE_WAITS;
        }
        if (is_target)
            *tree = path;
    }
    return LAND_MOVED;
}

static void remove_if_near(const char *path, int64_t locked_ns)
{
    int64_t made_ns = st_file_mtime_ns(path);
    if (made_ns >= locked_ns && made_ns - locked_ns <= LOCKS_APART_NS_MAX)
        (void)st_file_remove(path);
}

/* The lock of a branch holds its next commit. If that is a result of ours, so is the lock. And
 * because we hold the guard, the process that took it is dead. */
void land_checkout_clear_locks(struct land_git *g, const struct land_scratch *scratch,
                               const struct land_target *target, const char *tree)
{
    const char *lock = land_format(g, "%s/%s.lock", g->common, target->branch);
    char next[sizeof(struct land_hash) + 1];
    if (st_file_head(lock, next, sizeof next) <= 0)
        return;

    const char *notes =
        land_notes_read(g, st_path_in(scratch->home.text, ST_GIT_LANDED_NOTES).text);
    if (strchr(next, '\n') == NULL || strstr(notes, land_format(g, " %s", next)) == NULL)
        return;

    ST_TRACE("land: removes the locks of a move that was killed");
    const char *git_dir = tree != NULL ? land_git_dir(g, tree) : NULL;
    if (git_dir != NULL) {
        remove_if_near(land_format(g, "%s/index.lock", git_dir), st_file_mtime_ns(lock));
        remove_if_near(land_format(g, "%s/HEAD.lock", git_dir), st_file_mtime_ns(lock));
    }
    (void)st_file_remove(lock);
}

enum land_moved land_checkout_move(struct land_git *g, const struct land_scratch *scratch,
                                   const struct land_target *target, const char *tree,
                                   const char *result)
{
    ST_AUTO(st_buf_release) struct st_buf stages = {.alloc = g->out.alloc};
    enum land_moved clear = land_edits_look(g, scratch, target, tree, result, &stages);
    if (clear != LAND_MOVED)
        return clear;

    const char *why = target->is_pull ? "pull: for strata land" : "strata land";
    const char *const args[] = {land_format(g, "%s/pipe", scratch->home.text),
                                target->branch,
                                target->tip.text,
                                result,
                                stages.n > 0 ? "yes" : "",
                                why,
                                NULL};
    struct st_git_call call = {.dir = tree,
                               .script = move_script,
                               .name = "update-ref or read-tree",
                               .args = args,
                               .input = st_buf_str(&stages)};
    return st_git_do_call(land_root(g), call) ? LAND_MOVED : LAND_MOVE_TROUBLE;
}

/* Git would write over a file that it ignores. */
static bool lacks_new_files(struct land_git *g, const char *tree, const char *base,
                            const char *result)
{
    if (!st_git_do(land_git_in(g, tree), "diff-tree", "-r", "-z", "--name-only", "--diff-filter=A",
                   base, result))
        return false;

    for (struct st_str rest = st_buf_str(&g->out); rest.n > 0;) {
        struct st_str name = st_take_until(&rest, '\0');
        if (name.n > 0 && st_exists(st_path_in(tree, "%.*s", (int)name.n, name.p).text))
            return false;
    }
    return true;
}

/* `git switch` takes no lock on the branch. If it came between our look and the move, its tree has the
 * files from before, and its next commit would undo the task. For a tree that has the result, this changes
 * nothing. */
void land_checkout_catch_up(struct land_git *g, const struct land_target *target,
                            const char *result)
{
    const char *tree;
    if (land_checkout_find(g, target, &tree) != LAND_MOVED || tree == NULL)
        return;

    const char *base = target->tip.text;
    bool is_clear = lacks_new_files(g, tree, base, result);
    if (!is_clear || !st_git_do(land_git_in(g, tree), "read-tree", "-m", "-u", base, result))
        ST_TRACE("land: %s has switched to the target branch during the move, and stays as it is",
                 tree);
}
