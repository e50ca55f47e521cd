/*
 * sandbox_git.c - the repository of a confined tree; see sandbox.h.
 *
 * We write its files ourselves, because each process costs time; see gitrepository-layout(5).
 */
#include "runner/worktrees/sandbox.h"

#include "api/commits/git_work.h"
#include "base/os/file_replace.h"
#include "base/util/alloc.h"
#include "base/util/text_scan.h"
#include "runner/worktrees/sandbox_settings.h"

#include <errno.h>
#include <stdlib.h>

#define SHA1_DIGITS   40
#define MEMBER_BRANCH "strata-task"

struct repositories {
    char theirs[ST_PATH_SIZE]; /* the person's common directory */
    struct st_pathname ours;
};

static bool put(const struct repositories *r, const char *name, struct st_str text)
{
    struct st_pathname file = st_path_in(r->ours.text, "%s", name);
    return st_directory_make_above(file.text, 0777) &&
           st_file_write(file.text, ST_FILE_OVERWRITE, text);
}

static bool put_line(const struct repositories *r, const char *name, const char *start,
                     const char *end)
{
    char line[2 * ST_PATH_SIZE];
    (void)snprintf(line, sizeof line, "%s%s\n", start, end);
    return put(r, name, st_str_of(line));
}

static bool copy_if_there(const struct repositories *r, const char *name)
{
    size_t size = 0;
    char *text = st_file_read(st_path_in(r->theirs, "%s", name).text, ST_FILE_SIZE_MAX, &size);
    bool is_done = text == NULL || put(r, name, (struct st_str){text, size});
    free(text);
    return is_done;
}

static bool link_to_theirs(const struct repositories *r, const char *name)
{
    struct st_pathname link = st_path_in(r->ours.text, "%s", name);
    return st_directory_make_above(link.text, 0777) &&
           st_link_make(link.text, st_path_in(r->theirs, "%s", name).text);
}

/* Each hook has its own link, so that a set-up can add or replace one. */
static int link_hook(void *repositories, const char *name)
{
    if (name[0] == '.' || out_ends_with(name, ".sample"))
        return 0;
    return link_to_theirs(repositories, st_path_in("hooks", "%s", name).text) ? 0 : 1;
}

/* The person's settings hold, but the tree has no key to sign with.
 *
 * A commit in the target's reflog counts as one that a person has taken off it. But here only the agent
 * moves the target. So no branch gets a reflog. HEAD has one, because Git keeps up one that exists. */
static bool put_config(const struct repositories *r, struct st_str settings, const char *commit)
{
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    confined_settings_write(settings, &text);
    st_buf_add_text(&text, "[include]\npath = ");
    confined_settings_quote(st_str_of(st_path_in(r->theirs, "config").text), &text);

    st_buf_printf(&text,
                  "\n[core]\nrepositoryFormatVersion = 1\nbare = false\nlogAllRefUpdates = false\n"
                  "sparseCheckout = false\nfsmonitor = false\n"
                  "[extensions]\nobjectFormat = %s\n"
                  "[commit]\ngpgSign = false\n[tag]\ngpgSign = false\n"
                  "[gc]\nauto = 0\n[maintenance]\nauto = false\n",
                  strlen(commit) == SHA1_DIGITS ? "sha1" : "sha256");
    out_need_memory(!text.failed);
    return put(r, "config", st_buf_str(&text)) && put(r, "logs/HEAD", ST_STR(""));
}

static bool put_head(const struct repositories *r, const char *branch, const char *commit)
{
    if (branch == NULL)
        return put_line(r, "HEAD", "", commit);
    return put_line(r, branch, "", commit) && put_line(r, "HEAD", "ref: ", branch);
}

static bool put_shared_parts(const struct confinement *c, struct repositories *r)
{
    static const char *const copied[] = {"info/exclude", "info/attributes", "shallow"};
    for (size_t i = 0; i < sizeof copied / sizeof *copied; i++)
        if (!copy_if_there(r, copied[i]))
            return false;

    static const char *const linked[] = {"lfs", "git-crypt", ST_GIT_LANDERS_DIR};
    for (size_t i = 0; i < sizeof linked / sizeof *linked; i++)
        if (st_exists(st_path_in(r->theirs, "%s", linked[i]).text) && !link_to_theirs(r, linked[i]))
            return false;

    /* Strata's commands look for the state there. */
    char state[ST_PATH_SIZE];
    bool has_state = c->state_dir != NULL && st_real_path(c->state_dir, state);
    if (has_state && !st_link_make(st_path_in(r->ours.text, "strata").text, state))
        return false;

    const struct st_env *env = st_env_posix();
    return st_directory_make(st_path_in(r->ours.text, "hooks").text, 0777) &&
           env->list(env->ctx, st_path_in(r->theirs, "hooks").text, link_hook, r) <= 0 &&
           put_line(r, "objects/info/alternates", r->theirs, "/objects");
}

static bool find_theirs(const struct confinement *c, struct repositories *r)
{
    char own[ST_PATH_SIZE];
    char common[ST_PATH_SIZE];
    return st_git_own_dir(c->root, own) && st_git_common_dir(own, common) &&
           st_real_path(common, r->theirs);
}

static int is_promisor_pack(void *arg, const char *name)
{
    (void)arg;
    return out_ends_with(name, ".promisor");
}

/* The options are those of Git's own fetch on demand; see its promisor-remote.c. False: nothing has come. */
static bool fetch_missing(struct tree_caller *caller, const char *root, const char *remote,
                          const char *commit)
{
    if (!st_git_do(tree_git_in(caller, root), "rev-list", "--objects", "--quiet", "--missing=print",
                   "--no-walk", commit))
        return false;

    ST_AUTO(st_buf_release) struct st_buf ids = st_buf_new();
    for (struct st_str rest = st_buf_str(&caller->out); st_take_text(&rest, "?");)
        st_buf_add_line(&ids, st_take_until(&rest, '\n'));
    if (ids.n == 0)
        return false;

    caller->input = st_buf_str(&ids);
    const char *const *args = ST_GIT_ARGS(
        "-c", "fetch.negotiationAlgorithm=noop", "fetch", "--no-tags", "--no-write-fetch-head",
        "--recurse-submodules=no", "--filter=blob:none", "--stdin", "--", remote);
    return st_git_do_call(tree_git_in(caller, root),
                          (struct st_git_call){.args = args, .network = true});
}

void sandbox_prefetch(const struct confinement *c, const char *commit)
{
    struct repositories r;
    bool is_partial =
        find_theirs(c, &r) && st_env_posix()->list(NULL, st_path_in(r.theirs, "objects/pack").text,
                                                   is_promisor_pack, NULL) > 0;
    ST_AUTO(tree_caller_release) struct tree_caller remotes = {0};
    if (!is_partial || !st_git_do(tree_git_in(&remotes, c->root), "config", "--name-only",
                                  "--get-regexp", "^remote\\..*\\.promisor$"))
        return;

    ST_AUTO(tree_caller_release)
    struct tree_caller user = {.goes_on = c->caller->goes_on, .arg = c->caller->arg};
    for (struct st_str rest = st_buf_str(&remotes.out); st_take_text(&rest, "remote.");) {
        char remote[ST_PATH_SIZE];
        struct st_str key = st_take_until(&rest, '\n');
        (void)snprintf(remote, sizeof remote, "%.*s", (int)(key.n - strlen(".promisor")), key.p);

        /* A clone without trees learns only from the first fetch which files it lacks. */
        if (fetch_missing(&user, c->root, remote, commit))
            (void)fetch_missing(&user, c->root, remote, commit);
    }
}

static bool list_references(const struct confinement *c)
{
    return st_git_do(tree_git_in(c->caller, c->root), "for-each-ref",
                     "--format=%(objectname) %(refname)", "refs/heads", "refs/remotes",
                     "refs/tags");
}

/* c->caller->out has the references. */
static bool put_all(const struct confinement *c, struct repositories *r, struct st_str settings,
                    const char *branch, const char *commit)
{
    return put(r, "packed-refs", st_buf_str(&c->caller->out)) &&
           st_directory_make(st_path_in(r->ours.text, "refs").text, 0777) &&
           put_config(r, settings, commit) && put_shared_parts(c, r) && put_head(r, branch, commit);
}

bool tree_confined_make(const struct confinement *c, const char *branch, const char *start)
{
    struct tree_caller *caller = c->caller;
    char commit[ST_OBJECT_ID_SIZE];
    if (st_object_id_valid(start))
        (void)snprintf(commit, sizeof commit, "%s", start);
    else if (!st_git_resolve(tree_git_in(caller, c->root), start, commit))
        return tree_git_failed(caller);

    sandbox_prefetch(c, commit);
    if (!list_references(c))
        return false;

    /* The steps below run Git with a caller of their own, so caller->out keeps the references. */
    ST_AUTO(st_buf_release) struct st_buf settings = st_buf_new();
    if (!confined_settings_read(c, &settings))
        return false;

    /* The file beside the tree comes before the repository, so no Git ever runs there without it. */
    struct repositories r = {.ours = st_path_in(c->tree, ".git")};
    st_tree_remove(c->tree);
    bool has_place = find_theirs(c, &r) && st_directory_make_above(r.ours.text, 0700);
    if (has_place && !tree_confine(c))
        return false;

    bool is_made = has_place && put_all(c, &r, st_buf_str(&settings), branch, commit);
    return is_made || tree_call_fail(caller, "cannot make %s: %s", r.ours.text, strerror(errno));
}

bool tree_member_repository_make(const struct confinement *c, const struct st_member *m,
                                 const char *outer)
{
    struct tree_caller *caller = c->caller;
    ST_AUTO(st_buf_release) struct st_buf settings = st_buf_new();
    if (!list_references(c) || !confined_settings_read(c, &settings))
        return false;

    char own[ST_PATH_SIZE];
    char common[ST_PATH_SIZE];
    struct repositories r = {.ours = st_path_in(c->tree, ".git.new")};
    st_tree_remove(r.ours.text);
    bool is_made = find_theirs(c, &r) && st_git_own_dir(outer, own) &&
                   st_git_common_dir(own, common) &&
                   put_all(c, &r, st_buf_str(&settings), "refs/heads/" MEMBER_BRANCH, m->tip) &&
                   put_line(&r, st_path_in("refs/heads", "%s", m->branch).text, "", m->tip) &&
                   put(&r, ST_MEMBER_MARK, st_buf_str(&caller->out)) &&
                   st_file_print(st_path_in(r.ours.text, "objects/info/alternates").text,
                                 ST_FILE_APPEND, "%s/objects\n", common) &&
                   st_file_rename(r.ours.text, st_path_in(c->tree, ".git").text);
    return is_made || tree_call_fail(caller, "cannot make %s: %s", r.ours.text, strerror(errno));
}

bool tree_member_references_renew(const struct confinement *c)
{
    return list_references(c) &&
           (st_git_own_file_write(c->tree, "packed-refs", st_buf_str(&c->caller->out)) ||
            tree_call_fail(c->caller, "cannot write in %s: %s", c->tree, strerror(errno)));
}

/* `git fetch` would start a second Git in the tree, without the wrapper. Here only a pack crosses over,
 * and --strict refuses one that is damaged, or lacks an object. */
bool tree_confined_fetch(struct tree_caller *caller, const char *root, const char *tree,
                         const char *commit, const char *known, const char *ref)
{
    char wanted[2 * ST_PATH_SIZE];
    (void)snprintf(wanted, sizeof wanted, "%s\n^%s\n", commit, known);
    caller->input = st_str_of(wanted);
    if (!st_git_do(tree_git_in(caller, tree), "pack-objects", "--quiet", "--revs", "--local",
                   "--stdout"))
        return false;

    caller->input = st_buf_str(&caller->out);
    return st_git_do(tree_git_in(caller, root), "unpack-objects", "-q", "--strict") &&
           (ref == NULL || st_git_do(tree_git_in(caller, root), "update-ref", ref, commit));
}
