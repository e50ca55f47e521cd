/* plan_version.c - see plan_version.h. */
#include "runner/planner/plan_version.h"

#include "actions/output/plan_files.h"
#include "api/commits/git_target.h"
#include "api/internal/remote_ledger.h"
#include "base/os/file_replace.h"
#include "base/util/text_scan.h"
#include "runner/planner/plan.h"

#include <inttypes.h>

/* Of the commits that change the file. Hardly anyone changes a plan so often without planning again. */
#define COMMITS_MAX "--max-count=200"
/* Without the fetch, only the history of the digests tells. So it need not succeed. */
#define FETCH_MS_MAX 10000

struct version_search {
    struct host *h;
    struct st_git git;
    const char *file;
    struct plan_source source;
    uint64_t changed_ms; /* of the file, on the wall clock */
    bool has_commits;    /* the last search has met the file */
};

/* Whether one of these commits gives the file the text that the tasks were made from. Both arguments go to rev-list. */
static bool has_source(struct version_search *x, const char *first, const char *second)
{
    ST_AUTO(st_buf_release) struct st_buf commits = st_buf_new();
    x->has_commits = st_git_read(&x->git, &commits, "rev-list", COMMITS_MAX, "--full-history",
                                 first, second, "--", x->file) &&
                     commits.n > 0;

    for (struct st_str rest = st_buf_str(&commits), commit;
         x->has_commits && st_line_next(&rest, &commit);) {
        struct st_str text;
        const char *blob = host_format(x->h, "%.*s:%s", (int)commit.n, commit.p, x->file);
        if (st_git_object_read(&x->git, blob, PLAN_SIZE_MAX, &text) == ST_OK &&
            strcmp(plan_digest_of(text).text, x->source.digest.text) == 0)
            return true;
    }
    return false;
}

/* `name` is one such as "origin/main". */
static bool awaits_pull_from(struct version_search *x, const char *name, bool fetches)
{
    struct st_git_target branch;
    if (name[0] == '\0' || st_git_target_find(&x->git, name, &branch) != ST_OK ||
        branch.remote[0] == '\0')
        return false;

    if (fetches)
        (void)st_git_target_fetch(&x->git, &branch);
    return has_source(x, branch.ref, "^HEAD");
}

/* The remedy, if a remote's branch has that version in a commit which HEAD lacks. Otherwise NULL. */
static const char *find_pull(struct version_search *x, bool fetches)
{
    char upstream[ST_GIT_REF_SIZE];
    if (st_git_line(&x->git, ST_GIT_ARGS("rev-parse", "--abbrev-ref", "@{upstream}"), upstream,
                    sizeof upstream) != ST_OK)
        upstream[0] = '\0';

    st_git_limit(&x->git, FETCH_MS_MAX);
    if (awaits_pull_from(x, upstream, fetches))
        return "run `git pull`";

    strata_landing_rule rule;
    if (strata_landing_rule_get(x->h->s, NULL, &rule) != STRATA_OK ||
        strcmp(rule.target, upstream) == 0)
        return NULL;

    const char *target = host_format(x->h, "%s", rule.target);
    return awaits_pull_from(x, target, fetches) ? host_format(x->h, "pull or merge %s", target)
                                                : NULL;
}

static bool is_of_other_replica(const struct version_search *x)
{
    strata_status status;
    return strata_status_get(x->h->s, &status) != STRATA_OK ||
           !st_text_starts(st_str_of(x->source.write_id), status.replica);
}

/* A shallow clone lacks the commits between two versions, so only the time shows a revert. */
static bool is_reverted_in_shallow_clone(struct version_search *x)
{
    char line[32];
    if (st_git_line(&x->git, ST_GIT_ARGS("rev-parse", "--is-shallow-repository"), line,
                    sizeof line) != ST_OK ||
        strcmp(line, "true") != 0)
        return false;

    ST_AUTO(st_buf_release) struct st_buf later = st_buf_new();
    const char *since = host_format(x->h, "--max-age=%" PRIu64, x->source.time_ms / 1000);
    return st_git_read(&x->git, &later, "rev-list", "-1", since, "HEAD", "--", x->file) &&
           later.n > 0;
}

static struct plan_version_verdict verdict_of(const struct version_search *x, enum plan_version is,
                                              const char *remedy)
{
    const char *relation = is == PLAN_VERSION_BEHIND ? "is older than" : "may be older than";
    const char *text = host_format(x->h, "%s here %s the version that was %s on %s %s", x->file,
                                   relation, x->source.was_split ? "split" : "imported",
                                   x->source.replica, say_age(x->source.time_ms).text);
    return (struct plan_version_verdict){is, text, remedy};
}

static struct plan_version_verdict judge(struct version_search *x, const char *digest)
{
    const struct plan_version_verdict current = {.is = PLAN_VERSION_CURRENT};
    bool is_of_other = is_of_other_replica(x);
    const char *pull = find_pull(x, is_of_other && st_lib_carries_records(x->h->s));
    if (pull != NULL)
        return verdict_of(x, PLAN_VERSION_BEHIND, pull);

    /* The other replica may have gone back to a version that HEAD has passed. Then the file is older than that split. */
    bool is_earlier = plan_source_has_had(x->h->s, x->file, digest);
    bool is_overruled = is_earlier && is_of_other && x->changed_ms < x->source.time_ms;
    if (has_source(x, "HEAD", "HEAD") && !is_overruled)
        return current;

    bool is_committed = x->has_commits;
    if (is_earlier && !is_overruled && has_source(x, "--branches", "--remotes"))
        return verdict_of(x, PLAN_VERSION_BEHIND, "pull or merge the branch that has it");
    if (!is_of_other)
        return current;

    const char *remedy = host_format(x->h, "have it committed and pushed on %s, and run `git pull`",
                                     x->source.replica);
    if (is_earlier && !is_reverted_in_shallow_clone(x))
        return verdict_of(x, PLAN_VERSION_BEHIND, remedy);
    return is_committed && !is_earlier ? verdict_of(x, PLAN_VERSION_UNRELATED, remedy) : current;
}

struct plan_version_verdict plan_version_judge(struct host *h, const char *file, const char *digest)
{
    char root[STRATA_PATH_SIZE];
    struct version_search x = {.h = h, .file = file, .source = plan_source_of(h->s, file)};
    bool differs = x.source.digest.text[0] != '\0' && strcmp(x.source.digest.text, digest) != 0;
    if (!differs || !strata_work_tree(h->dir, root))
        return (struct plan_version_verdict){.is = PLAN_VERSION_CURRENT};

    x.changed_ms = (uint64_t)st_file_mtime_ns(plan_file_path(root, file).text) / ST_NS_PER_MS;
    struct st_fault fault;
    st_git_init_at(&x.git, ST_GIT_FOR_LANDING, root, &fault);
    struct plan_version_verdict verdict = judge(&x, digest);
    st_git_release(&x.git);
    return verdict;
}
