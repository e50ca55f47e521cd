/* hook_marks.c - see hook_marks.h. */
#include "api/files/git/hook_marks.h"

#include "api/files/git/jujutsu.h"
#include "api/files/git/texts.h"
#include "api/internal/front_git.h"
#include "base/git/git_layout.h"

#include <stdio.h>
#include <stdlib.h>
#include <sys/param.h>

/* A hook or Git's configuration has a few pages. Bytes. */
#define SETTINGS_SIZE_MAX (1024 * 1024)

static int64_t written_ns(const struct st_git_activity *a, const char *name)
{
    return st_file_mtime_ns(st_git_own_file(a->s->files->root, name).text);
}

static bool names_restore_mark(const char *path)
{
    char *text = st_file_read(path, SETTINGS_SIZE_MAX, NULL);
    bool has_name = text != NULL && strstr(text, ST_GIT_RESTORE_MARK) != NULL;
    free(text);
    return has_name;
}

/* Without this hook, the other marks would show `git restore` as a command that has written nothing. */
static bool has_restore_hook(strata *s)
{
    struct st_pathname hook = st_git_common_file(s, "hooks/post-checkout");
    return (st_is_executable(hook.text) && names_restore_mark(hook.text)) ||
           names_restore_mark(st_git_common_file(s, "config").text);
}

/* A commit only reads the files. So does a move that keeps its commit, like the last one of a rebase.
 * If a reset has run the hooks, they have marked its writes too. */
static bool has_writing_move(const struct st_git_activity *a)
{
    bool has_marked_reset = written_ns(a, ST_GIT_RESET_MARK) >= a->last.saved_ns;
    struct st_str head = st_str_of(a->last.head);
    for (size_t i = 0; i < a->move_count; i++) {
        const struct st_head_move *move = &a->moves[i];
        bool checks_out = !move->reads_files && !st_str_equal(move->commit, head);
        bool may_write = move->is_reset ? !has_marked_reset : checks_out;
        if (may_write)
            return true;
        head = move->commit;
    }
    return false;
}

bool st_git_has_marks(const struct st_git_activity *a)
{
    return written_ns(a, ST_GIT_INDEX_MARK) != 0;
}

/* Some programs run no hooks, and a running checkout has not run them yet. */
static bool marks_are_complete(struct st_git_activity *a)
{
    int64_t marked_ns = written_ns(a, ST_GIT_INDEX_MARK);
    bool has_jj_acted = st_jj_checkout_ns(a->s->files->root) > a->last.saved_ns;
    if (marked_ns == 0 || marked_ns < written_ns(a, "index") || has_jj_acted)
        return false;

    bool has_unmarked_move = a->write_mark_ns < a->last.saved_ns && has_writing_move(a);
    bool is_outdated = a->write_mark_ns != st_git_write_mark_ns(a->s);
    return !has_unmarked_move && !is_outdated && !st_git_may_bypass_index(a->s, INT64_MAX) &&
           has_restore_hook(a->s);
}

/* The removal of a file changes its folder, or removes that too. */
int64_t st_path_removed_by_ns(const strata *s, const char *path)
{
    struct st_pathname folder = st_path_in(s->files->root, "%s", path);
    int64_t changed_ns = 0;
    while (changed_ns == 0 && st_path_cut_name(folder.text))
        changed_ns = st_file_stamp_follow(folder.text).ctime_ns;
    return changed_ns;
}

/* `git clean` runs no hook, and removes the files that a reset has unstaged. A file that was gone before is a writer's. */
static bool may_be_cleaned(struct st_git_activity *a, const char *path, int64_t from_ns,
                           int64_t until_ns)
{
    int64_t reset_ns = written_ns(a, ST_GIT_RESET_MARK);
    if (reset_ns < from_ns || reset_ns > until_ns || st_path_removed_by_ns(a->s, path) < reset_ns)
        return false;

    for (const struct st_head_move *move = a->moves; move < a->moves + a->move_count; move++) {
        char commit[ST_OBJECT_ID_SIZE];
        snprintf(commit, sizeof commit, "%.*s", (int)move->commit.n, move->commit.p);
        if (move->is_reset && !st_git_commit_has(a, commit, path))
            return true;
    }
    return false;
}

/* Git creates its next index before it writes a file. So the birth of that index precedes all its writes. */
static bool precedes_first_write(struct st_git_activity *a, const char *path, int64_t changed_ns)
{
    struct st_pathname mark = st_git_own_file(a->s->files->root, ST_GIT_FIRST_WRITE_MARK);
    struct st_file_info index;
    if (st_env_posix()->stat(NULL, mark.text, &index) != 0)
        return false;
    if (may_be_cleaned(a, path, a->last.saved_ns, (int64_t)index.birth_ns))
        return false;

    if (changed_ns == 0)
        changed_ns = st_path_removed_by_ns(a->s, path);

    bool is_copied_mark = (int64_t)index.birth_ns > st_file_mtime_ns(mark.text);
    return !is_copied_mark && changed_ns != 0 && changed_ns < (int64_t)index.birth_ns;
}

/* `jj commit` moves HEAD and renews the index, but writes no file. */
static bool is_saved_beside_jj(struct st_git_activity *a, int64_t changed_ns)
{
    const char *root = a->s->files->root;
    bool has_only_jj_acted = st_git_has_marks(a) && a->write_mark_ns < a->last.saved_ns &&
                             st_jj_checkout_ns(root) > a->last.saved_ns;
    return has_only_jj_acted && changed_ns != 0 && !st_jj_has_written(root, changed_ns);
}

int64_t st_git_last_write_ns(struct st_git_activity *a, const char *path, int64_t changed_ns)
{
    if (a->move_count == 0 && a->now.stamps.index == a->last.stamps.index)
        return 0;
    if (is_saved_beside_jj(a, changed_ns))
        return 0;
    if (!marks_are_complete(a))
        return ST_GIT_WRITE_UNKNOWN;
    if (precedes_first_write(a, path, changed_ns))
        return 0;

    /* `git stash push PATH` writes files after its last mark. */
    int64_t marked_ns = MAX(a->write_mark_ns, a->last.saved_ns);
    if (st_git_may_have_stashed(a, marked_ns) || may_be_cleaned(a, path, marked_ns, INT64_MAX))
        return ST_GIT_WRITE_UNKNOWN;
    return a->write_mark_ns >= a->last.saved_ns ? a->write_mark_ns : 0;
}
