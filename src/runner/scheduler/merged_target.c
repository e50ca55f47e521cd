/* merged_target.c - see merged_target.h. */
#include "runner/scheduler/merged_target.h"

#include "api/commits/git_run_branch.h"
#include "base/git/git_members.h"
#include "base/util/text_scan.h"

#define LOCAL_PREFIX "refs/heads/"
/* Without the fetch, the branches count as this clone knows them. */
#define FETCH_MS_MAX 10000

/* Teams merge these again and again. */
static const char *const lasting_names[] = {"main", "master", "trunk",   "develop", "development",
                                            "dev",  "next",   "staging", NULL};

struct merge_search {
    struct host *h;
    struct st_git git;
    const char *name;
    struct st_git_target target;
};

static bool has_line(struct merge_search *x, const char *const *args, const char *wanted)
{
    ST_AUTO(st_buf_release) struct st_buf out = st_buf_new();
    if (!st_git_read_args(&x->git, &out, args))
        return false;

    for (struct st_str rest = st_buf_str(&out), line; st_line_next(&rest, &line);)
        if (st_str_equal(line, st_str_of(wanted)))
            return true;
    return false;
}

/* A remote's branch counts as checked out with the local one of its name. */
static bool is_in_use(struct merge_search *x)
{
    const char *branch = x->target.branch;
    return st_text_is_one_of(st_str_of(branch + strlen(LOCAL_PREFIX)), lasting_names) ||
           has_line(x, ST_GIT_ARGS("worktree", "list", "--porcelain"),
                    host_format(x->h, "branch %s", branch)) ||
           has_line(x, ST_GIT_ARGS("config", "--get-all", MERGED_TARGET_KEEP), x->name);
}

/* NULL: this clone has not heard it from the remote. */
static const char *default_branch(struct merge_search *x, const char *remote)
{
    char line[ST_GIT_REF_SIZE];
    struct st_git_target head;
    bool is_named =
        st_git_target_find(&x->git, host_format(x->h, "%s/HEAD", remote), &head) == ST_OK &&
        st_git_line(&x->git, ST_GIT_ARGS("symbolic-ref", "--quiet", "--short", head.ref), line,
                    sizeof line) == ST_OK;
    if (!is_named || strlen(line) <= strlen(remote))
        return NULL;
    return host_format(x->h, "%s", line + strlen(remote) + 1);
}

struct landing_search {
    const char *words;
    bool is_found;
};

static int note_landing(void *arg, const strata_attribute *a)
{
    struct landing_search *x = arg;
    x->is_found = a->shown != NULL && strcmp(a->shown->value, x->words) == 0;
    return x->is_found;
}

/* A new branch is an ancestor of the default branch too. After a fast-forward, only a landed task tells them apart. */
static bool had_own_work(struct merge_search *x, const char *base)
{
    char steps[32], tip[ST_OBJECT_ID_SIZE], on_line[ST_OBJECT_ID_SIZE];
    const char *range = host_format(x->h, "%s..%s", x->target.ref, base);
    if (st_git_line(&x->git, ST_GIT_ARGS("rev-list", "--first-parent", "--count", range), steps,
                    sizeof steps) != ST_OK ||
        !st_git_resolve(&x->git, x->target.ref, tip))
        return false;
    if (!st_git_resolve(&x->git, host_format(x->h, "%s~%s", base, steps), on_line) ||
        strcmp(tip, on_line) != 0)
        return true;

    struct landing_search landing = {.words = host_format(x->h, "on %s", x->name)};
    strata_fact_query query = {.size = sizeof query, .attribute = "landed"};
    (void)strata_fact_each(x->h->s, &query, note_landing, &landing);
    return landing.is_found;
}

static bool is_merged_into(struct merge_search *x, const char *name)
{
    struct st_git_target base;
    struct st_git_night_state state;
    if (st_git_target_find(&x->git, name, &base) != ST_OK)
        return false;

    (void)st_git_target_fetch(&x->git, &base);
    return st_git_has_commit(&x->git, base.ref) &&
           st_git_night_compare(&x->git, x->target.ref, base.ref, &state) == ST_OK &&
           !state.has_news && had_own_work(x, base.ref);
}

/* The name of that branch, here or on the remote, if it has all the work. Otherwise NULL. */
static const char *find_merge(struct merge_search *x, const char *remote, const char *branch)
{
    const char *shared = host_format(x->h, "%s/%s", remote, branch);
    if (!st_git_has_commit(&x->git, shared) && !st_git_has_commit(&x->git, branch))
        return NULL;

    if (is_merged_into(x, shared))
        return shared;
    return is_merged_into(x, branch) ? branch : NULL;
}

static const char *find_base(struct merge_search *x)
{
    if (st_git_target_find(&x->git, x->name, &x->target) != ST_OK || is_in_use(x))
        return NULL;

    const char *remote = x->target.remote[0] != '\0' ? x->target.remote : "origin";
    const char *branch = default_branch(x, remote);
    if (branch != NULL && strcmp(branch, x->target.branch + strlen(LOCAL_PREFIX)) == 0)
        return NULL;

    st_git_limit(&x->git, FETCH_MS_MAX);
    (void)st_git_target_fetch(&x->git, &x->target);
    if (branch != NULL)
        return find_merge(x, remote, branch);

    /* Any of the usual names may be the default branch. */
    const char *base = NULL;
    for (const char *const *name = lasting_names; *name != NULL && base == NULL; name++)
        base = find_merge(x, remote, *name);
    return base;
}

const char *merged_target_find(struct host *h, const char *target)
{
    if (st_target_has_members(target))
        return NULL;

    struct st_fault fault;
    struct merge_search x = {.h = h, .name = target};
    st_git_init_at(&x.git, ST_GIT_FOR_LANDING, host_dir(h), &fault);
    const char *base = find_base(&x);
    st_git_release(&x.git);
    if (base == NULL)
        return NULL;
    return host_format(h, "%s is merged into %s, and no longer checked out", target, base);
}
