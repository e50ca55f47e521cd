/* plan_version.c - see plan_version.h. */
#include "runner/planner/plan_version.h"

#include "actions/output/plan_files.h"
#include "api/commits/git_target.h"
#include "api/internal/remote_ledger.h"
#include "base/os/file_replace.h"
#include "base/util/text_scan.h"
#include "engine/markdown/task_planned.h"
#include "runner/planner/plan.h"

#include <inttypes.h>

/* Of the commits that change the file. Hardly anyone changes a plan so often without planning again. */
#define COMMITS_MAX "--max-count=200"
/* Without the fetch, only the history of the digests tells. So it need not succeed. */
#define FETCH_MS_MAX 10000

/* --- a plan that has moved -------------------------------------------------------------------- */

struct successor_search {
    const char *from;     /* the value of `imported` for the file's own tasks */
    struct st_buf others; /* the entity and the plan of each other task, each with a NUL */
    bool is_found;
};

static int take_origin(void *arg, const strata_attribute *a)
{
    struct successor_search *x = arg;
    struct st_str origin = st_str_of(a->shown != NULL ? a->shown->value : NULL);
    x->is_found = st_str_equal(origin, st_str_of(x->from));
    if (a->entity[0] == '#' && st_take_text(&origin, ST_IMPORTED_FROM))
        st_buf_printf(&x->others, "%s%c%s%c", a->entity, '\0', origin.p, '\0');
    return x->is_found;
}

static int note_origin(void *arg, const strata_event *e)
{
    struct successor_search *x = arg;
    x->is_found = st_str_equal(st_str_of(e->value), st_str_of(x->from));
    return x->is_found;
}

/* NULL: the file still has tasks, or no other plan has taken them over. */
static const char *find_successor(struct host *h, const char *file)
{
    struct successor_search x = {.from = host_format(h, ST_IMPORTED_FROM "%s", file),
                                 .others = st_buf_new()};
    strata_fact_query query = {.size = sizeof query, .attribute = "imported"};
    (void)strata_fact_each(h->s, &query, take_origin, &x);
    out_need_memory(!x.others.failed);

    const char *successor = NULL;
    for (struct st_str rest = st_buf_str(&x.others); rest.n > 0 && !x.is_found;) {
        const char *entity = st_take_until(&rest, '\0').p;
        const char *plan = st_take_until(&rest, '\0').p;
        (void)strata_history(h->s, entity, "imported", 0, note_origin, &x);
        if (x.is_found)
            successor = host_format(h, "%s", plan);
    }
    st_buf_release(&x.others);
    return successor;
}

static bool has_digest(struct host *h, const char *name)
{
    return plan_source_of(h->s, name).digest.text[0] != '\0';
}

const char *plan_current_name(struct host *h, const char *file, const char *former)
{
    const char *other = former;
    if (other == NULL && has_digest(h, file))
        other = find_successor(h, file);
    return other != NULL && has_digest(h, other) ? other : file;
}

/* --- its version ------------------------------------------------------------------------------ */

struct version_search {
    struct host *h;
    struct st_git git;
    const char *file;
    const char *current_name; /* of its plan, which `source` is about */
    struct plan_source source;
    const char *pull;    /* see find_pull() */
    uint64_t changed_ms; /* of the file, on the wall clock */
    bool has_commits;    /* the last search has met the file */
    bool is_in_git;      /* any search has */
};

/* Git refuses a path outside the repository. */
static const char *other_path(const struct version_search *x)
{
    return x->current_name[0] != '/' ? x->current_name : x->file;
}

static bool is_source(struct version_search *x, struct st_str commit, const char *file)
{
    struct st_str text;
    const char *blob = host_format(x->h, "%.*s:%s", (int)commit.n, commit.p, file);
    return st_git_object_read(&x->git, blob, PLAN_SIZE_MAX, &text) == ST_OK &&
           strcmp(plan_digest_of(text).text, x->source.digest.text) == 0;
}

/* Whether one of these commits gives the file the text that the tasks were made from. Both arguments go to rev-list. */
static bool has_source(struct version_search *x, const char *first, const char *second)
{
    ST_AUTO(st_buf_release) struct st_buf commits = st_buf_new();
    x->has_commits = st_git_read(&x->git, &commits, "rev-list", COMMITS_MAX, "--full-history",
                                 first, second, "--", x->file, other_path(x)) &&
                     commits.n > 0;
    x->is_in_git |= x->has_commits;

    bool has_moved = strcmp(other_path(x), x->file) != 0;
    for (struct st_str rest = st_buf_str(&commits), commit;
         x->has_commits && st_line_next(&rest, &commit);)
        if (is_source(x, commit, x->file) || (has_moved && is_source(x, commit, other_path(x))))
            return true;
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

/* A line "<EMAIL>" for each commit of HEAD that has changed the file, from that second on. */
static struct st_buf list_authors_since(struct version_search *x, uint64_t seconds)
{
    struct st_buf authors = st_buf_new();
    const char *since = host_format(x->h, "--max-age=%" PRIu64, seconds);
    if (!st_git_read(&x->git, &authors, "log", "--no-show-signature", "--format=<%ae>", since,
                     "HEAD", "--", x->file))
        st_buf_reset(&authors);
    return authors;
}

/* A shallow clone lacks the commits between two versions, so only the time shows a revert. */
static bool is_reverted_in_shallow_clone(struct version_search *x)
{
    char line[32];
    if (st_git_line(&x->git, ST_GIT_ARGS("rev-parse", "--is-shallow-repository"), line,
                    sizeof line) != ST_OK ||
        strcmp(line, "true") != 0)
        return false;

    ST_AUTO(st_buf_release) struct st_buf authors = list_authors_since(x, x->source.time_ms / 1000);
    return authors.n > 0;
}

/* The other replica may have touched up the text before its commit, so that no commit has the version itself. */
static bool has_later_edit_of_others(struct version_search *x)
{
    char own[ST_PATH_SIZE];
    if (st_git_line(&x->git, ST_GIT_ARGS("var", "GIT_AUTHOR_IDENT"), own, sizeof own) != ST_OK)
        return false;

    uint64_t next_second = x->source.time_ms / 1000 + 1;
    ST_AUTO(st_buf_release) struct st_buf authors = list_authors_since(x, next_second);
    for (struct st_str rest = st_buf_str(&authors), author; st_line_next(&rest, &author);)
        if (strstr(own, host_format(x->h, "%.*s", (int)author.n, author.p)) == NULL)
            return true;
    return false;
}

static struct plan_version_verdict verdict_of(const struct version_search *x, enum plan_version is,
                                              const char *remedy)
{
    const char *relation = is == PLAN_VERSION_BEHIND ? "is older than" : "may be older than";
    bool is_piped = st_text_starts(st_str_of(x->file), PLAN_OF_INPUT);
    const char *subject = is_piped ? "this text" : host_format(x->h, "%s here", x->file);
    bool has_moved = strcmp(x->current_name, x->file) != 0;
    const char *as = has_moved ? host_format(x->h, " as %s", x->current_name) : "";
    const char *text = host_format(x->h, "%s %s the version that was %s%s on %s %s", subject,
                                   relation, x->source.was_split ? "split" : "imported", as,
                                   x->source.replica, say_age(x->source.time_ms).text);
    return (struct plan_version_verdict){is, text, remedy, is_of_other_replica(x), x->is_in_git};
}

static bool is_on_some_branch(struct version_search *x)
{
    return has_source(x, "--branches", "--remotes");
}

enum version_fact {
    AWAITS_PULL = 1 << 0, /* a pull would bring the planned version */
    IN_HISTORY = 1 << 1,  /* a commit of HEAD has that version */
    OF_OTHER = 1 << 2,    /* another replica has planned it */
    COMMITTED = 1 << 3,   /* a commit of HEAD has the file */
    EARLIER = 1 << 4,     /* the text at hand was planned before */
    OVERRULED = 1 << 5,   /* and the other replica has replaced it since the file last changed */
};

/* The first row that fits counts, and the last one always fits. */
static const struct version_rule {
    unsigned with, without;
    bool (*only_if)(struct version_search *x); /* a fact that costs more calls of Git; or NULL */
    enum plan_version is;
    const char *remedy; /* NULL: the version has to come from elsewhere */
} version_rules[] = {
    {AWAITS_PULL, 0, NULL, PLAN_VERSION_BEHIND, NULL},
    {IN_HISTORY, OVERRULED, NULL, PLAN_VERSION_CURRENT, NULL},
    {EARLIER, OVERRULED, is_on_some_branch, PLAN_VERSION_BEHIND,
     "pull or merge the branch that has it"},
    {0, OF_OTHER, NULL, PLAN_VERSION_CURRENT, NULL},
    {EARLIER, 0, is_reverted_in_shallow_clone, PLAN_VERSION_CURRENT, NULL},
    {EARLIER, 0, NULL, PLAN_VERSION_BEHIND, NULL},
    {COMMITTED, 0, has_later_edit_of_others, PLAN_VERSION_CURRENT, NULL},
    {COMMITTED, 0, NULL, PLAN_VERSION_UNRELATED, NULL},
    {0, 0, NULL, PLAN_VERSION_CURRENT, NULL},
};

static unsigned find_facts(struct version_search *x, const char *digest)
{
    bool is_of_other = is_of_other_replica(x);
    x->pull = find_pull(x, is_of_other && st_lib_carries_records(x->h->s));
    if (x->pull != NULL)
        return AWAITS_PULL;

    bool is_earlier = plan_source_has_had(x->h->s, x->file, digest) ||
                      plan_source_has_had(x->h->s, x->current_name, digest);
    bool is_overruled = is_earlier && is_of_other && x->changed_ms < x->source.time_ms;
    unsigned facts = has_source(x, "HEAD", "HEAD") ? IN_HISTORY : 0;
    facts |= x->has_commits ? COMMITTED : 0;
    facts |= is_of_other ? OF_OTHER : 0;
    facts |= is_earlier ? EARLIER : 0;
    facts |= is_overruled ? OVERRULED : 0;
    return facts;
}

static const char *how_to_get_version(const struct version_search *x)
{
    if (x->pull != NULL)
        return x->pull;
    if (st_text_starts(st_str_of(x->file), PLAN_OF_INPUT))
        return "run `git pull`, or ask for the text";
    return host_format(x->h, "have it committed and pushed on %s, and run `git pull`",
                       x->source.replica);
}

static struct plan_version_verdict judge(struct version_search *x, const char *digest)
{
    unsigned facts = find_facts(x, digest);
    const struct version_rule *rule = version_rules;
    for (;; rule++) {
        bool fits = (facts & rule->with) == rule->with && (facts & rule->without) == 0;
        if (fits && (rule->only_if == NULL || rule->only_if(x)))
            break;
    }

    if (rule->is == PLAN_VERSION_CURRENT)
        return (struct plan_version_verdict){.is = PLAN_VERSION_CURRENT};
    return verdict_of(x, rule->is, rule->remedy != NULL ? rule->remedy : how_to_get_version(x));
}

struct plan_version_verdict plan_version_judge(struct host *h, const char *file, const char *former,
                                               const char *digest)
{
    char root[STRATA_PATH_SIZE];
    struct version_search x = {
        .h = h, .file = file, .current_name = plan_current_name(h, file, former)};
    x.source = plan_source_of(h->s, x.current_name);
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
