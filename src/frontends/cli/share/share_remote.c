/* share_remote.c - which remote `strata share` uses, and what that has. */
#include "frontends/cli/share/share.h"

#include "api/internal/ledger_home.h"
#include "api/internal/remote_ledger.h"
#include "base/git/git_address.h"
#include "base/git/git_public.h"
#include "base/git/git_url.h"
#include "base/util/text_scan.h"
#include "frontends/cli/common/git_call.h"
#include "frontends/cli/common/sync_unit.h"

/* The name of an added remote, if `origin` is another repository. */
#define SECOND_REMOTE "strata"

/* How long the remote may take to list its refs. Milliseconds: a slow line with a login takes some seconds. */
#define ASK_MS 20000

bool share_has_repository(struct share *sh)
{
    return st_exists(st_path_in(sh->root, ".git/HEAD").text) ||
           st_is_file(st_path_in(sh->root, ".git").text);
}

/* --- choosing --------------------------------------------------------------------------------- */

/* Git is also called from the preview's repository, so a path has to be absolute. */
static const char *from_anywhere(struct share *sh, const char *start, const char *url)
{
    char real[ST_PATH_SIZE];
    struct st_pathname path = st_path_in(url[0] == '/' ? "" : start, "%s", url);
    bool is_path = url[0] != '\0' && st_is_directory(path.text) && st_real_path(path.text, real);
    return is_path ? cli_format(sh->c, "%s", real) : url;
}

/* NULL: the repository has no such remote. */
static const char *url_of(struct share *sh, const char *name)
{
    if (!share_has_repository(sh))
        return NULL;

    const char *url = cli_git_line(sh->c, ST_GIT_ARGS("remote", "get-url", "--", name));
    return url != NULL ? from_anywhere(sh, sh->root, url) : NULL;
}

static const char *without_login(struct cli *c, const char *url)
{
    char *shown = cli_format(c, "%s", url);
    st_git_remove_logins(shown);
    return shown;
}

static const char *find_by_url(struct share *sh, const char *url)
{
    ST_AUTO(st_buf_release) struct st_buf names = st_buf_new();
    if (!share_has_repository(sh) || !st_git_read(cli_git(sh->c), &names, "remote"))
        return NULL;

    /* Git may rewrite the URL, as it does that of a remote. */
    const char *rewritten = cli_git_line(sh->c, ST_GIT_ARGS("ls-remote", "--get-url", "--", url));
    const char *wanted = without_login(sh->c, rewritten != NULL ? rewritten : url);
    const char *of_ledger = st_remote_ledger_name(sh->s), *found = NULL;
    for (struct st_str rest = st_buf_str(&names), line; st_line_next(&rest, &line);) {
        const char *name = cli_format(sh->c, "%.*s", (int)line.n, line.p);
        const char *known = url_of(sh, name);
        bool is_same = known != NULL && st_git_address_alike(without_login(sh->c, known), wanted);
        if (is_same && (found == NULL || (of_ledger != NULL && strcmp(name, of_ledger) == 0)))
            found = name;
    }
    return found;
}

static const char *usual_remote(struct share *sh)
{
    const char *of_ledger = st_remote_ledger_name(sh->s);
    if (of_ledger != NULL)
        return cli_format(sh->c, "%s", of_ledger);
    return url_of(sh, SECOND_REMOTE) != NULL ? SECOND_REMOTE : "origin";
}

static int use_named(struct share *sh, const char *name)
{
    char address[ST_PATH_SIZE];
    struct st_git *git = cli_git(sh->c);
    const char *url = url_of(sh, name);
    if (url == NULL)
        return cli_error(
            sh->c, STRATA_USAGE,
            cli_format(sh->c,
                       "nothing was changed; give the URL of a private Git repository, which may "
                       "be empty: `strata share %sURL`",
                       sh->has_clients ? "--clients " : ""),
            "%s has no Git remote %s", sh->has_clients ? sh->root : "this folder",
            say_shown(name).text);
    if (st_git_remote_address(git, name, ST_GIT_FOR_PUSH, address) != ST_OK)
        return cli_error(sh->c, git->fault->code, git->fault->hint, "%s", git->fault->message);

    sh->remote = (struct share_remote){
        .name = name, .url = url, .address = cli_format(sh->c, "%s", address), .is_added = true};
    return 0;
}

static int use_url(struct share *sh, const char *url)
{
    const char *name = find_by_url(sh, url);
    if (name != NULL)
        return use_named(sh, name);

    name = url_of(sh, "origin") == NULL ? "origin" : SECOND_REMOTE;
    if (url_of(sh, name) != NULL)
        return cli_error(sh->c, STRATA_CONFLICT,
                         "nothing was changed; run `git remote add NAME URL`, and then `strata "
                         "share NAME`",
                         "the remotes origin and " SECOND_REMOTE " have other URLs");

    sh->remote =
        (struct share_remote){.name = name, .url = url, .address = without_login(sh->c, url)};
    return 0;
}

/* A consent to another URL would move the ledger of all machines. That is no part of a setup. */
static int check_ledger_stays(struct share *sh)
{
    const struct share_remote *remote = &sh->remote;
    const char *of_ledger = st_remote_ledger_name(sh->s);
    if (of_ledger == NULL && !st_git_address_is_native(remote->address))
        return cli_error(sh->c, STRATA_INVALID,
                         "nothing was changed; see --allow-remote-helper in `strata help "
                         "coordinator move`",
                         "%s needs a Git remote helper, which may accept two pushes that race",
                         remote->address);
    if (of_ledger == NULL)
        return 0;

    const char *home = cli_format(sh->c, "%s", of_ledger);
    bool is_home = remote->is_added && strcmp(home, remote->name) == 0 &&
                   st_move_warning_get(sh->s, remote->name).text[0] == '\0';
    if (is_home)
        return 0;

    struct st_ledger_home known = st_ledger_home_get(sh->s);
    return cli_error(sh->c, STRATA_CONFLICT,
                     "nothing was changed; to change hosts, see `strata help coordinator move`",
                     "this workspace has its ledger at %s, not at %s",
                     known.address[0] != '\0' ? known.address : home, remote->address);
}

int share_remote_choose(struct share *sh, const char *given)
{
    const char *name = given != NULL ? given : usual_remote(sh);
    const char *url = from_anywhere(sh, sh->start, name);
    bool is_url = given != NULL && url_of(sh, name) == NULL && strpbrk(url, ":/") != NULL;
    int status = is_url ? use_url(sh, url) : use_named(sh, name);
    return status == 0 ? check_ledger_stays(sh) : status;
}

/* --- the login -------------------------------------------------------------------------------- */

#define LIST_SETTINGS "config", "--list", "--show-origin", "--name-only", "-z"

/* Git matches `includeIf.gitdir` also against the path as it was given. So a path that leads through
 * the folder to the temporary repository selects the settings of a repository that does not exist yet. */
static const char *git_dir_in_folder(struct share *sh)
{
    if (share_has_repository(sh))
        return cli_format(sh->c, "%s/.git", sh->root);

    const char *top = sh->root;
    for (const char *slash = sh->root; slash != NULL; slash = strchr(slash + 1, '/'))
        top = cli_format(sh->c, "%s/..", top);
    return cli_format(sh->c, "%s%s/.git", top, sh->temp.text);
}

void share_remote_copy_login(struct share *sh, struct st_git *temp)
{
    ST_AUTO(st_buf_release) struct st_buf wanted = st_buf_new(), present = st_buf_new();
    const char *url = cli_format(sh->c, "remote.%s.url=%s", sh->remote.name, sh->remote.url);
    (void)st_git_read(temp, &wanted, "--git-dir", git_dir_in_folder(sh), "-c", url, LIST_SETTINGS);
    (void)st_git_read(temp, &present, LIST_SETTINGS);

    /* A host may refuse a header that comes twice, so no file is included again. */
    for (struct st_str rest = st_buf_str(&wanted); rest.n > 0; (void)st_take_until(&rest, '\0')) {
        struct st_str origin = st_take_until(&rest, '\0');
        bool is_present =
            strstr(origin.p, sh->temp.text) != NULL ||
            (present.n > 0 && memmem(present.p, present.n, origin.p, origin.n + 1) != NULL);
        if (is_present || !st_take_text(&origin, "file:"))
            continue;

        (void)st_git_do(temp, "config", "--add", "include.path", origin.p);
        (void)st_git_read(temp, &present, LIST_SETTINGS);
    }
}

/* --- looking ---------------------------------------------------------------------------------- */

static void note_refs(struct share_remote *remote, struct st_str listing)
{
    remote->has_workspace = remote->has_ledger = false;
    for (struct st_str line; st_line_next(&listing, &line);) {
        (void)st_take_until(&line, '\t');
        if (!st_take_text(&line, "refs/strata/"))
            continue;

        uint64_t replica;
        remote->has_ledger |= st_str_equal(line, ST_STR("ledger"));
        remote->has_workspace |= line.n >= 16 && st_parse_hex64(line.p, &replica);
    }
}

/* The remote's default branch; else the one with the local branch's name; else its first. NULL: none. */
static const char *choose_branch(struct share *sh, struct st_str listing)
{
    const char *local = share_local_branch(sh), *of_head = NULL, *chosen = NULL;
    for (struct st_str line; st_line_next(&listing, &line);) {
        struct st_str value = st_take_until(&line, '\t');
        if (st_str_equal(line, ST_STR("HEAD")) && st_take_text(&value, "ref: refs/heads/"))
            of_head = cli_format(sh->c, "%.*s", (int)value.n, value.p);
        if (!st_take_text(&line, "refs/heads/"))
            continue;

        if (of_head != NULL && st_str_equal(line, st_str_of(of_head)))
            return of_head;
        if (chosen == NULL || (local != NULL && st_str_equal(line, st_str_of(local))))
            chosen = cli_format(sh->c, "%.*s", (int)line.n, line.p);
    }
    return chosen;
}

/* Returns what Git cannot do: "read" or "push to". NULL: it can do both. */
static const char *try_remote(struct share *sh, struct st_buf *listing, struct st_fault *fault)
{
    const char *dir = share_has_repository(sh) ? sh->root : sh->temp.text;
    const char *target = sh->remote.is_added ? sh->remote.name : sh->remote.url;

    struct st_git git;
    st_git_init_at(&git, ST_GIT_FOR_RECORDS, dir, fault);
    git.network_ms = sh->c->wait_ms != 0 ? sh->c->wait_ms : ASK_MS;
    struct st_git_call call = {.args = ST_GIT_ARGS("ls-remote", "--symref", "--quiet", "--", target,
                                                   "HEAD", "refs/heads/*", "refs/strata/*"),
                               .out = listing,
                               .network = true};
    st_buf_reset(listing);
    if (st_git_must(&git, &call) != ST_OK)
        return "read";
    return sync_can_push(dir, target, NULL, fault) ? NULL : "push to";
}

/* An empty remote lists no id that would show its hash, but the trial push fails. Git 2.39 gives the
 * second message for a push from SHA-256 to an empty remote with SHA-1. */
static bool is_about_hash(const struct st_fault *fault)
{
    return strstr(fault->message, "hash algorithm") != NULL ||
           strstr(fault->message, "unexpected capabilities^{}") != NULL;
}

static const char *other_hash(const struct share *sh)
{
    return strcmp(sh->hash, "sha1") == 0 ? "sha256" : "sha1";
}

static int take_other_hash(struct share *sh)
{
    if (share_has_repository(sh)) {
        const char *hint = cli_format(
            sh->c,
            "nothing was changed; use a remote with %s, as from `git init --bare "
            "--object-format=%s PATH`, or run this in a folder that is no Git repository yet",
            sh->hash, sh->hash);
        return cli_error(sh->c, STRATA_UNAVAILABLE, hint,
                         "%s uses the hash %s, but this folder's repository uses %s",
                         sh->remote.address, other_hash(sh), sh->hash);
    }

    sh->hash = other_hash(sh);
    share_preview_end(sh);
    return share_preview_begin(sh);
}

int share_remote_look(struct share *sh)
{
    struct share_remote *remote = &sh->remote;
    ST_AUTO(st_buf_release) struct st_buf listing = st_buf_new();
    struct st_fault fault;
    const char *failed = try_remote(sh, &listing, &fault);

    if (failed != NULL && is_about_hash(&fault)) {
        int status = take_other_hash(sh);
        if (status != 0)
            return status;
        failed = try_remote(sh, &listing, &fault);
    }
    if (failed != NULL)
        return cli_error(sh->c, STRATA_UNAVAILABLE,
                         "nothing was changed; check that the repository exists, and that Git can "
                         "fetch and push there without a prompt",
                         "cannot %s %s: %s", failed, remote->address,
                         without_login(sh->c, fault.message));
    note_refs(remote, st_buf_str(&listing));
    remote->branch = choose_branch(sh, st_buf_str(&listing));
    return 0;
}

void share_remote_probe(struct share *sh)
{
    struct share_remote *remote = &sh->remote;
    struct st_git git;
    struct st_fault ignored;
    const char *dir = share_has_repository(sh) ? sh->root : sh->temp.text;
    st_git_init_at(&git, ST_GIT_FOR_RECORDS, dir, &ignored);

    char address[ST_PATH_SIZE];
    const char *name = remote->is_added ? remote->name : remote->url;
    enum st_git_readers readers = st_git_remote_readers(&git, name, sh->temp.text, address);
    remote->public_address = readers == ST_GIT_PUBLIC ? cli_format(sh->c, "%s", address) : NULL;
    remote->is_unchecked = readers != ST_GIT_PUBLIC && readers != ST_GIT_NOT_PUBLIC;
}
