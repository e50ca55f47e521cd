/*
 * share_exclude.c - keeps the exceptions of `strata share` out of commits, which would carry them to the
 * other machines too.
 */
#include "frontends/cli/share/share.h"

#include "api/internal/front_sharing.h"
#include "base/util/text_scan.h"
#include "frontends/cli/common/git_call.h"

static const char *exception_at(const struct share *sh, size_t index)
{
    return json_string_value(json_array_get(sh->exceptions, index));
}

static bool is_noted(struct share *sh, const char *path)
{
    return sh->s != NULL && st_file_has_line(share_file(sh->c), cli_format(sh->c, "/%s", path));
}

bool share_has_excluded(struct share *sh)
{
    for (size_t i = 0; i < json_array_size(sh->exceptions); i++)
        if (!is_noted(sh, exception_at(sh, i)))
            return false;
    return true;
}

int share_exclude(struct share *sh)
{
    struct cli *c = sh->c;
    for (size_t i = 0; i < json_array_size(sh->exceptions); i++) {
        const char *path = exception_at(sh, i);
        if (is_noted(sh, path))
            continue;

        int code = st_path_exclude_from_git(sh->s, path, true);
        if (code != STRATA_OK)
            return cli_fail(c, code);
        if (!st_file_print(share_file(c), ST_FILE_APPEND, "/%s\n", path))
            return cli_cannot_write(c, share_file(c));
    }
    return 0;
}

/* If a commit removed the file, a pull would delete the other machines' copies. So a file that is committed
 * stays in the index. */
static void warn_if_in_git(struct share *sh, const char *path)
{
    struct cli *c = sh->c;
    ST_AUTO(st_buf_release) struct st_buf listing = st_buf_new();
    if (!st_git_read(cli_git(c), &listing, "--literal-pathspecs", "ls-files", "-t", "-z", "--",
                     path))
        return;

    for (struct st_str rest = st_buf_str(&listing); rest.n > 0;) {
        struct st_str file = st_take_until(&rest, '\0');
        if (!st_take_text(&file, "H "))
            continue;

        const char *const skip[] = {"update-index", "--skip-worktree", "--", file.p, NULL};
        const char *const unstage[] = {"rm", "--cached", "-f", "--", file.p, NULL};
        char id[ST_OBJECT_ID_SIZE];
        bool is_committed = st_git_resolve(cli_git(c), cli_format(c, "HEAD:%s", file.p), id);
        cli_warn(c,
                 "Git tracks %s, so a commit would carry it to the other machines; to end that, "
                 "run `git %s`",
                 say_shown(file.p).text, cli_shell_line(c, is_committed ? skip : unstage));
    }
}

void share_exclude_warn(struct share *sh)
{
    for (size_t i = 0; share_has_repository(sh) && i < json_array_size(sh->exceptions); i++)
        warn_if_in_git(sh, exception_at(sh, i));
}
