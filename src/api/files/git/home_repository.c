/*
 * home_repository.c - see api/internal/home_repository.h.
 *
 * Within a repository for dotfiles, the new one hides their ignore rules, so `git add -A` would take the
 * credentials. Ignoring all files is no remedy, because no release of Strata shares an ignored file. So each file
 * has to pass a filter, which refuses it, and says why.
 *
 * .git/strata-attributes assigns that filter. In a repository of the user's own, it is empty and unused.
 */
#include "api/internal/home_repository.h"

#include "api/files/list/followed_links.h"
#include "base/git/git_layout.h"

#define ATTRIBUTES "strata-attributes"

/* Git also runs the filter to compare a file, and that must go on working. So it passes the files that Git tracks
 * already, and the calls of Strata, which give this setting in every release (git_command.c).
 * It is an alias, because Git prints the whole command of a filter that fails. */
static const char refusing_filter[] =
    "!guard() { "
    "case $GIT_CONFIG_PARAMETERS in *core.filesRefLockTimeout*) exec cat;; esac; "
    "git --literal-pathspecs ls-files --error-unmatch -- \"$1\" >/dev/null 2>&1 && exec cat; "
    "echo 'strata: `strata share` has begun this repository, and a commit could publish your "
    "credentials. Sharing needs no commits. To commit to your dotfiles, run Git in their top "
    "folder.' >&2; exit 1; }; guard";

/* The file comes last, because it tells that the rest is done. */
enum st_code st_home_repository_guard(const char *root, struct st_fault *fault)
{
    static const char *const settings[][2] = {{"alias.strata-guard", refusing_filter},
                                              {"filter.strata.clean", "git strata-guard %f"},
                                              {"filter.strata.smudge", "cat"},
                                              {"filter.strata.required", "true"},
                                              {"core.attributesFile", ".git/" ATTRIBUTES},
                                              {"push.default", "nothing"}};
    struct st_git git;
    st_git_init_at(&git, ST_GIT_FOR_RECORDS, root, fault);
    for (size_t i = 0; i < sizeof settings / sizeof *settings; i++)
        if (!st_git_do(&git, "config", settings[i][0], settings[i][1]))
            return fault->code;
    return st_file_put(st_env_posix(), st_git_own_file(root, ATTRIBUTES).text,
                       ST_STR("* filter=strata\n"), true, fault);
}

void st_home_repository_leave(const char *root)
{
    (void)st_file_write(st_git_own_file(root, ATTRIBUTES).text, ST_FILE_APPEND, ST_STR(""));
}

bool st_home_repository_is_users(const char *root)
{
    struct st_file_stamp attributes = st_file_stamp_follow(st_git_own_file(root, ATTRIBUTES).text);
    return attributes.inode != 0 && attributes.size == 0;
}

static bool has_root_of_share(struct st_git *git)
{
    ST_AUTO(st_buf_release) struct st_buf said = st_buf_new();
    return st_git_ask(git, &said, "rev-list", "--first-parent", "--max-parents=0",
                      "--author=<strata@localhost>", "HEAD", "--") &&
           said.n > 0;
}

/* `share` begins the branch without a message in the reflog. A user's `clone`, `commit` or `pull` leaves one. */
static struct st_str oldest_move(struct st_git *git, struct st_buf *said)
{
    if (!st_git_ask(git, said, "log", "--walk-reflogs", "--format=format:>%gs", "HEAD", "--"))
        return ST_STR("");

    struct st_str entries = st_buf_str(said);
    return st_take_last(&entries, '\n');
}

/* `share` adds only origin. */
static bool was_begun_by_share(struct st_git *git)
{
    ST_AUTO(st_buf_release) struct st_buf said = st_buf_new();
    char head[ST_OBJECT_ID_SIZE];
    if (!st_git_ask(git, &said, "remote") || strcmp(said.p, "origin\n") != 0)
        return false;
    if (!st_git_resolve(git, "HEAD", head))
        return true;

    struct st_str oldest = oldest_move(git, &said);
    if (st_str_equal(oldest, ST_STR(">")))
        return true;
    if (st_text_starts(oldest, ">clone") || st_text_starts(oldest, ">initial pull"))
        return false;

    /* That entry may have expired. Then the author of the first commit tells. */
    return has_root_of_share(git);
}

bool st_home_repository_settle(const char *root)
{
    if (st_exists(st_git_own_file(root, ATTRIBUTES).text))
        return false;

    struct st_git git;
    struct st_fault ignored; /* the next call tries again */
    st_git_init_at(&git, ST_GIT_FOR_RECORDS, root, &ignored);
    bool is_ours = was_begun_by_share(&git);
    if (st_git_answered(&git) != ST_OK)
        return false;

    if (!is_ours)
        st_home_repository_leave(root);
    return is_ours && st_home_repository_guard(root, &ignored) == ST_OK;
}

void st_home_repository_upgrade(strata *s)
{
    const char *root = s->files->root;
    if (st_files_have_links(s) && st_home_repository_settle(root))
        st_lib_notice(s, ST_HOME_GUARD_NOTICE, root);
}

void st_repository_restrict_if_ours(const char *root)
{
    struct st_git git;
    struct st_fault ignored;
    st_git_init_at(&git, ST_GIT_FOR_RECORDS, root, &ignored);
    if (was_begun_by_share(&git))
        st_repository_restrict(root);
}
