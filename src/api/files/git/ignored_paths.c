/* ignored_paths.c - asks Git which paths its ignore rules match. */
#include "api/files/git/ignored_paths.h"

#include "api/files/git/file_questions.h"
#include "api/files/list/entry_state.h"
#include "base/git/git_layout.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>

static bool find_git_dir(const strata *s, char out[ST_PATH_SIZE])
{
    const struct st_preview_request *preview = s->files->preview;
    if (preview != NULL && preview->git_dir != NULL)
        return snprintf(out, ST_PATH_SIZE, "%s", preview->git_dir) < ST_PATH_SIZE;
    return st_git_own_dir(s->files->root, out) && st_exists(st_path_in(out, "HEAD").text);
}

bool st_git_can_ignore(const strata *s)
{
    char git_dir[ST_PATH_SIZE];
    return find_git_dir(s, git_dir);
}

/* Git refuses a path behind a symbolic link, and with it all others. Strata writes no such path. The
 * folders that it shares with the `checked` path are no links. */
static bool is_behind_link(const char *directory, const char *path, const char *checked)
{
    size_t i = 0;
    while (path[i] != '\0' && path[i] == checked[i])
        i++;
    for (; path[i] != '\0'; i++)
        if (path[i] == '/' && st_is_link(st_path_in(directory, "%.*s", (int)i, path).text))
            return true;
    return false;
}

/* With "./", a leading colon is no pathspec magic. With its slash, Git would take a directory for one of
 * the names in it. */
static struct st_pathname spelled_for_git(const char *prefix, struct st_str path)
{
    path = st_text_trim(path, "/");
    return st_path_in(".", "%s%.*s", prefix, (int)path.n, path.p);
}

/* Asks about `prefix` and each of the paths, in a worktree whose top is `top`. */
static int check_ignore(strata *s, const char *top, const char *prefix, struct st_str paths,
                        struct st_buf *out)
{
    ST_AUTO(st_buf_release) struct st_buf asked = st_buf_new(), ignored = st_buf_new();
    size_t last = 0; /* where the last path begins in `asked` */
    for (struct st_str rest = paths; rest.n > 0;) {
        struct st_pathname name = spelled_for_git(prefix, st_take_until(&rest, '\0'));
        if (asked.failed || is_behind_link(top, name.text, st_buf_text(&asked) + last))
            continue;
        last = asked.n;
        st_buf_add(&asked, name.text, strlen(name.text) + 1);
    }

    struct st_git git;
    struct st_fault fault;
    const char *const args[] = {
        "--work-tree=.", "check-ignore", "--no-index", "-z", "--stdin", NULL};
    struct st_git_call call = {args, .input = st_buf_str(&asked), .out = &ignored,
                               .may_say_no = true};
    st_git_init_at(&git, ST_GIT_FOR_RECORDS, top, &fault);
    if (asked.failed)
        return st_lib_no_memory(s);
    if (find_git_dir(s, git.dir) && st_git_must(&git, &call) != ST_OK)
        return st_lib_fault(s, &fault);

    /* Git answers in the order of the questions. */
    for (struct st_str answers = st_buf_str(&ignored); answers.n > 0 && paths.n > 0;) {
        struct st_str path = st_take_until(&paths, '\0');
        if (strcmp(answers.p, spelled_for_git(prefix, path).text) != 0)
            continue;
        (void)st_take_until(&answers, '\0');
        st_buf_add(out, path.p, path.n + 1);
    }
    return out->failed ? st_lib_no_memory(s) : STRATA_OK;
}

int st_git_ignored_below(strata *s, const char *folder, struct st_str paths, struct st_buf *out)
{
    const char *root = s->files->root;
    int code = check_ignore(s, root, folder, paths, out);
    if (code != STRATA_OK || out->n == 0 || folder[0] == '\0' || !st_git_ignores(s, folder))
        return code;

    /* Git ignores the whole directory, and yet the operator tracks it. So only the ignore files
     * within it count. */
    struct st_pathname top = st_path_in(root, "%s", folder);
    st_buf_reset(out);
    return st_is_directory(top.text) ? check_ignore(s, top.text, "", paths, out) : STRATA_OK;
}

/* A pattern that ends with a slash matches only a directory that exists. */
static bool make_worktree(const char *top, struct st_str rules, const char *folder,
                          struct st_str paths)
{
    bool is_made = st_directory_make(top, 0700) &&
                   st_file_write(st_path_in(top, ".gitignore").text, ST_FILE_NEW, rules);
    while (is_made && paths.n > 0) {
        const char *path = st_take_until(&paths, '\0').p;
        if (st_path_is_directory(path))
            is_made = st_directory_make_above(st_path_in(top, "%s%sfile", folder, path).text, 0700);
    }
    return is_made;
}

int st_git_ignored_by(strata *s, struct st_str rules, const char *folder, struct st_str paths,
                      struct st_buf *out)
{
    uint64_t unique = 0;
    (void)st_env_posix()->random(NULL, &unique, sizeof unique);
    struct st_pathname top = st_path_in(s->files->home, "ignoring-%016" PRIx64, unique);
    int code = make_worktree(top.text, rules, folder, paths)
                   ? check_ignore(s, top.text, folder, paths, out)
                   : st_lib_fail_system(s, -errno, "create", top.text);
    st_tree_remove(top.text);
    return code;
}
