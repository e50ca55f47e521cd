/*
 * beads_links.c - gives imported issues the links and holds that make them ready when `bd ready` lists them (beads.h).
 *
 * beads lists an open issue unless it is no work, is deferred, has a deferred parent, or is blocked. It is blocked
 * by its own dependencies, and by those of its unfinished ancestors that lead out of the ancestor's subtree.
 */
#include "actions/import_export/beads.h"
#include "engine/core/own_entities.h"
#include "engine/markdown/queue_names.h"
#include "engine/markdown/task_words.h"

#include <inttypes.h>
#include <stdlib.h>

/* Issues are numbered from 1; 0 is none. */
struct issue {
    size_t parent;          /* the first one, which its task gets */
    struct st_buf children; /* size_t: the unfinished issues that have it as any of their parents */
    bool has_finished_child, has_unfinished_part;
    bool group, finished, failed;
    bool pinned;         /* it has that status, and so blocks nothing */
    bool shelved;        /* it is deferred without a time */
    const char *until;   /* its own defer_until */
    size_t last_heir;    /* the issue that has inherited from it last */
    struct st_buf links; /* struct strata_task_link */
    size_t own_link_count;
    json_t *unstated; /* its keys are the dependencies that the issue does not name; or NULL */
};

struct issue_file {
    struct import *im;
    struct st_map numbers; /* by id */
    struct issue *issues;
    size_t link_count;
};

/* --- the issues ------------------------------------------------------------------------------- */

static size_t number_of(const struct issue_file *t, const char *id)
{
    return id != NULL ? st_map_get(&t->numbers, 0, st_str_of(id)) : 0;
}

/* 0: the issue has no such time. */
static uint64_t time_of(const strata_task_item *item, const char *field)
{
    json_auto_t *rest = json_loads(item->imported, 0, NULL);
    uint64_t ms;
    bool strict;
    return beads_time(out_json_get(rest, field), &ms, &strict) ? ms : 0;
}

/* A merge in Git may leave two versions of an issue. The newer one counts. */
static void number_issues(struct issue_file *t)
{
    struct import *im = t->im;
    size_t count = 0;
    for (size_t i = 0; i < im->task_count; i++) {
        size_t *number = st_map_at(&t->numbers, 0, st_str_of(im->tasks[i].key));
        if (*number == 0) {
            *number = ++count;
        } else {
            bool older = time_of(&im->tasks[i], "updated_at") <
                         time_of(&im->tasks[*number - 1], "updated_at");
            size_t line = im->lines[older ? i : *number - 1];
            import_unread(im, line, line, "the file has a newer version of %s", im->tasks[i].key);
            if (older)
                continue;
        }
        im->tasks[*number - 1] = im->tasks[i];
        im->lines[*number - 1] = im->lines[i];
    }
    im->task_count = count;
}

/* beads has no status for a failure. It looks for words in the reason. */
static bool has_failed(const strata_task_item *item)
{
    static const char *const words[] = {"abandoned", "aborted",  "blocked", "cancel",    "error",
                                        "failed",    "rejected", "timeout", "won't fix", "wontfix"};
    json_auto_t *rest = json_loads(item->imported, 0, NULL);
    for (size_t i = 0; i < sizeof words / sizeof *words; i++)
        if (strcasestr(out_json_get(rest, "close_reason"), words[i]) != NULL)
            return true;
    return false;
}

/* An issue may have several parents. *at begins as 0. Returns 0 behind the last one that the file has. */
static size_t next_parent(const struct issue_file *t, size_t n, size_t *at)
{
    const strata_task_item *item = &t->im->tasks[n - 1];
    size_t parent = 0;
    for (; parent == 0 && *at <= item->link_count; ++*at) {
        if (*at == 0)
            parent = number_of(t, item->parent);
        else if (strcmp(item->links[*at - 1].kind, "parent-child") == 0)
            parent = number_of(t, item->links[*at - 1].key);
    }
    return parent;
}

static void begin_issue(struct issue_file *t, size_t n)
{
    t->issues[n].links = st_buf_new();
    t->issues[n].children = st_buf_new();
}

static void describe_issue(struct issue_file *t, size_t n)
{
    const strata_task_item *item = &t->im->tasks[n - 1];
    const char *status = item->state != NULL ? beads_status_for(item->state) : "open";
    struct issue *issue = &t->issues[n];
    issue->finished = strcmp(status, "closed") == 0;
    issue->failed = issue->finished && has_failed(item);
    issue->pinned = strcmp(status, "pinned") == 0;
    issue->shelved = strcmp(status, "deferred") == 0;
    issue->until = item->not_before;
    issue->parent = number_of(t, item->parent);
    t->issues[issue->parent].has_unfinished_part |= !issue->finished;

    for (size_t i = 0, parent; (parent = next_parent(t, n, &i)) != 0;) {
        t->issues[parent].has_finished_child |= issue->finished;
        if (!issue->finished)
            st_buf_add(&t->issues[parent].children, &n, sizeof n);
    }
}

static void add_link(struct issue_file *t, size_t n, const char *kind, const char *id)
{
    struct strata_task_link link = {kind, id};
    if (t->link_count++ < IMPORT_OPS_MAX)
        st_buf_add(&t->issues[n].links, &link, sizeof link);
    else
        import_fail(t->im, STRATA_LIMIT, "more than %zu dependencies", IMPORT_OPS_MAX);
}

/* A group is finished exactly if its parts are. But in beads, someone closes or pins an epic. So an epic is a group
 * only if it agrees with its parts. */
static void make_group(struct issue_file *t, size_t n)
{
    strata_task_item *item = &t->im->tasks[n - 1];
    struct issue *issue = &t->issues[n];
    if (issue->finished == issue->has_unfinished_part || issue->pinned)
        return;

    json_auto_t *rest = json_loads(item->imported, 0, NULL);
    issue->group = strcmp(out_json_get(rest, "issue_type"), "epic") == 0;
    if (!issue->group)
        return;

    add_link(t, n, STRATA_LINK_GROUP, item->key);
    if (strcmp(beads_state_of(rest, true), "open") == 0)
        item->state = NULL;
}

enum path { THROUGH_GROUPS, THROUGH_ANY };

static bool is_below(const struct issue_file *t, size_t n, size_t ancestor, enum path path)
{
    for (int level = 0; level < BEADS_LEVELS_MAX; level++) {
        n = t->issues[n].parent;
        if (n == 0 || (path == THROUGH_GROUPS && !t->issues[n].group))
            return false;
        if (n == ancestor)
            return true;
    }
    return false;
}

/* --- an issue's own dependencies -------------------------------------------------------------- */

/* A group and its parts wait for each other already. A dependency would stop both for ever. */
static bool wait_for(struct issue_file *t, size_t n, const char *id)
{
    size_t other = number_of(t, id);
    bool is_implied =
        is_below(t, n, other, THROUGH_GROUPS) || is_below(t, other, n, THROUGH_GROUPS);
    if (is_implied || t->issues[other].pinned)
        return false;

    bool is_awaited = other == 0 && !t->issues[n].finished;
    add_link(t, n, is_awaited ? ST_LINK_AWAITED : "depends", id);
    return true;
}

static bool names_dependency(const strata_task_item *item, const char *id)
{
    for (size_t i = 0; i < item->link_count; i++)
        if (strcmp(item->links[i].key, id) == 0 && beads_is_blocking(item->links[i].kind))
            return true;
    return false;
}

static void wait_unstated(struct issue_file *t, size_t n, const char *id)
{
    struct issue *issue = &t->issues[n];
    if (issue->unstated == NULL)
        issue->unstated = json_object();

    bool is_new =
        json_object_get(issue->unstated, id) == NULL && !names_dependency(&t->im->tasks[n - 1], id);
    if (is_new && wait_for(t, n, id))
        import_allocated(t->im, json_object_set_new(issue->unstated, id, json_true()) == 0);
}

static bool is_gate_of(const strata_task_item *item, const char *id)
{
    for (size_t i = 0; i < item->link_count; i++)
        if (strcmp(item->links[i].kind, "waits-for") == 0 && strcmp(item->links[i].key, id) == 0)
            return true;
    return false;
}

/* The options of a "waits-for", which beads stores as a text. The caller releases them. */
static json_t *options_of(const strata_task_item *item, const char *id)
{
    json_auto_t *rest = json_loads(item->imported, 0, NULL);
    const json_t *list = json_object_get(rest, "dependencies");
    for (size_t i = 0; i < json_array_size(list); i++) {
        const json_t *one = json_array_get(list, i);
        if (strcmp(out_json_get(one, "depends_on_id"), id) == 0)
            return json_loads(out_json_get(one, "metadata"), 0, NULL);
    }
    return NULL;
}

/* A task cannot wait for the first of several. So it waits for all, unless one is finished already. */
static void wait_for_children(struct issue_file *t, size_t n, const char *id)
{
    json_auto_t *options = options_of(&t->im->tasks[n - 1], id);
    size_t other = number_of(t, id);
    const struct issue *parent = &t->issues[other];
    if (other == 0 || json_is_true(json_object_get(options, "also_blocks")))
        (void)wait_for(t, n, id);
    if (parent->has_finished_child && strcmp(out_json_get(options, "gate"), "any-children") == 0)
        return;

    const size_t *children = (const void *)parent->children.p;
    for (size_t i = 0; i < parent->children.n / sizeof *children; i++) {
        const strata_task_item *child = &t->im->tasks[children[i] - 1];
        if (!is_gate_of(child, id))
            wait_unstated(t, n, child->key);
    }
}

static void wait_for_failure(struct issue_file *t, size_t n, const char *id)
{
    strata_task_item *item = &t->im->tasks[n - 1];
    size_t other = number_of(t, id);
    if (other == 0)
        (void)wait_for(t, n, id);
    if (other == 0 || t->issues[other].failed || t->issues[other].pinned)
        return;

    add_link(t, other, "on_failure", item->key);
    if (item->state == NULL)
        item->state = BEADS_IF_FAILED;
}

static void link_issue(struct issue_file *t, size_t n)
{
    const strata_task_item *item = &t->im->tasks[n - 1];
    t->im->line = t->im->lines[n - 1];
    for (size_t i = 0; i < item->link_count && t->im->code == STRATA_OK; i++) {
        const char *type = item->links[i].kind, *id = item->links[i].key;
        if (beads_is_blocking(type))
            (void)wait_for(t, n, id);
        else
            add_link(t, n, type, id);
        if (strcmp(type, "waits-for") == 0 && !t->issues[n].finished)
            wait_for_children(t, n, id);
        if (strcmp(type, "conditional-blocks") == 0)
            wait_for_failure(t, n, id);
    }
    t->issues[n].own_link_count = t->issues[n].links.n / sizeof *item->links;
}

/* --- what an issue does not state itself ------------------------------------------------------ */

struct heir {
    size_t number;
    bool has_shelved_parent;
    const char *until; /* the latest of its own time and those of its parents */
};

static void inherit_dependency(struct issue_file *t, struct heir *heir, size_t ancestor,
                               const char *id)
{
    size_t other = number_of(t, id);
    bool leads_out = other != heir->number && !is_below(t, other, ancestor, THROUGH_ANY);
    if (leads_out && !t->issues[other].finished)
        wait_unstated(t, heir->number, id);
}

static void inherit_dependencies(struct issue_file *t, struct heir *heir, size_t ancestor)
{
    const struct issue *issue = &t->issues[ancestor];
    const struct strata_task_link *links = (const void *)issue->links.p;
    for (size_t i = 0; i < issue->own_link_count; i++)
        if (st_word_in(st_str_of(links[i].kind), "depends,conditional-blocks," ST_LINK_AWAITED))
            inherit_dependency(t, heir, ancestor, links[i].key);
}

static void inherit_deferral(struct heir *heir, const struct issue *parent)
{
    heir->has_shelved_parent |= parent->shelved;
    if (strcmp(parent->until, heir->until) > 0)
        heir->until = parent->until;
}

/* Inherits from the parents of issue `n`, and from their ancestors. A group passes all that on by itself. */
static void inherit(struct issue_file *t, struct heir *heir, size_t n, int level)
{
    for (size_t i = 0, parent; level < BEADS_LEVELS_MAX && (parent = next_parent(t, n, &i)) != 0;) {
        struct issue *issue = &t->issues[parent];
        if (parent == heir->number || issue->finished)
            continue;

        bool is_own_group = is_below(t, heir->number, parent, THROUGH_GROUPS);
        if (level == 0 && !is_own_group)
            inherit_deferral(heir, issue);
        if (issue->pinned || issue->last_heir == heir->number)
            continue;

        issue->last_heir = heir->number;
        if (!is_own_group)
            inherit_dependencies(t, heir, parent);
        inherit(t, heir, parent, level + 1);
    }
}

static void derive(struct issue_file *t, size_t n)
{
    strata_task_item *item = &t->im->tasks[n - 1];
    if (t->issues[n].finished)
        return;

    struct heir heir = {.number = n, .until = item->not_before};
    inherit(t, &heir, n, 0);

    json_auto_t *rest = json_loads(item->imported, 0, NULL);
    const char *state = heir.has_shelved_parent ? "deferred" : NULL;
    if (beads_kind_of_record(rest) != NULL)
        state = beads_kind_of_record(rest);
    if (item->state != NULL || t->issues[n].group)
        state = NULL;

    json_t *depends = t->issues[n].unstated;
    const char *until = heir.until != item->not_before ? heir.until : NULL;
    if (state == NULL && until == NULL && json_object_size(depends) == 0)
        return;

    item->state = state != NULL ? state : item->state;
    item->not_before = heir.until;
    json_t *derived =
        json_pack("{s:s*,s:s*,s:O*}", "state", state, "not_before", until, "depends", depends);
    import_allocated(t->im, json_object_set_new(rest, BEADS_DERIVED, derived) == 0);
    beads_keep_rest(t->im, rest, item);
}

/* --- the pass --------------------------------------------------------------------------------- */

/* The issue may be a task of the workspace that has no key. */
static void link_exported(struct issue_file *t, size_t n)
{
    const strata_task_item *item = &t->im->tasks[n - 1];
    struct st_str id = st_str_of(item->key);
    if (!st_take_text(&id, BEADS_MADE_PREFIX))
        return;

    struct st_str ending = ST_STR(BEADS_MADE_ENDING);
    while (id.n > ending.n && st_str_equal(st_text_from(id, id.n - ending.n), ending))
        id.n -= ending.n;

    char mark[STRATA_TASK_SIZE + 24];
    (void)snprintf(mark, sizeof mark, "%" PRIu64 " %.*s", time_of(item, "created_at"), (int)id.n,
                   id.p);
    add_link(t, n, ST_LINK_EXPORTED, import_keep(t->im, st_str_of(mark)));
}

static void keep_links(struct issue_file *t, size_t n)
{
    struct st_buf *links = &t->issues[n].links;
    strata_task_item *item = &t->im->tasks[n - 1];
    import_allocated(t->im, !links->failed && !t->issues[n].children.failed);
    item->links = (const void *)import_keep(t->im, st_buf_str(links));
    item->link_count = links->n / sizeof *item->links;
    st_buf_release(links);
    st_buf_release(&t->issues[n].children);
    json_decref(t->issues[n].unstated);
}

void beads_link_issues(struct import *im)
{
    static void (*const steps[])(struct issue_file *, size_t) = {
        begin_issue, describe_issue, make_group, link_issue, derive, link_exported, keep_links};
    struct issue_file t = {.im = im, .issues = calloc(im->task_count + 1, sizeof *t.issues)};
    number_issues(&t);
    for (size_t step = 0; t.issues != NULL && step < sizeof steps / sizeof *steps; step++)
        for (size_t number = 1; number <= im->task_count; number++)
            steps[step](&t, number);
    import_allocated(im, st_map_release(&t.numbers) && t.issues != NULL);
    free(t.issues);
}
