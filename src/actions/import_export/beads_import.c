/*
 * beads_import.c - issues of the tracker beads as tasks (beads.h).
 *
 * The first pass reads each issue alone. The second pass turns dependencies into links, because
 * their meaning depends on the issue that they lead to.
 */
#include "actions/import_export/beads.h"
#include "actions/output/escapes_and_times.h"
#include "engine/causal/task.h"
#include "engine/core/own_entities.h"

#include <ctype.h>
#include <inttypes.h>
#include <stdlib.h>

/* --- one issue -------------------------------------------------------------------------------- */

static const char *keep_trimmed(struct import *im, const char *text)
{
    return import_keep(im, st_line_trim(st_str_of(text)));
}

static void set_text(struct import *im, json_t *o, const char *key, const char *text)
{
    import_allocated(im, json_object_set_new(o, key, json_string(text)) == 0);
}

/* beads reads its keys in any letter case, and writes them in small letters. */
static void tidy_keys(struct import *im, json_t *o)
{
    const char *key;
    json_t *value;
    void *next;
    json_object_foreach_safe(o, next, key, value)
    {
        char small[STRATA_NAME_SIZE_MAX + 1] = "";
        for (size_t i = 0; key[i] != '\0' && i + 1 < sizeof small; i++)
            small[i] = (char)tolower((unsigned char)key[i]);
        if (isupper((unsigned char)key[0]) && json_object_get(o, small) == NULL &&
            import_allocated(im, json_object_set(o, small, value) == 0))
            (void)json_object_del(o, key);
    }
}

/* Spells a keyword as beads does: "In Progress " becomes "in_progress". */
static void tidy_word(struct import *im, json_t *o, const char *key)
{
    char word[STRATA_NAME_SIZE_MAX + 1] = "";
    struct st_str text = st_text_trim(st_str_of(import_string(im, o, key)), " \t.");
    if (text.n == 0 || text.n >= sizeof word)
        return;
    for (size_t i = 0; i < text.n; i++)
        word[i] = (char)(text.p[i] == ' ' ? '_' : tolower((unsigned char)text.p[i]));
    set_text(im, o, key, strcmp(word, "in-progress") == 0 ? "in_progress" : word);
}

/* Spells a time as beads does, and returns it in UTC; "" if there is none. */
static const char *tidy_time(struct import *im, json_t *o, const char *key,
                             char stamp[OUT_STAMP_SIZE])
{
    uint64_t ms;
    bool strict;
    if (!beads_time(out_json_get(o, key), &ms, &strict))
        return "";
    out_stamp(ms, stamp);
    if (!strict)
        set_text(im, o, key, stamp);
    return stamp;
}

/* Returns the task's not_before. */
static const char *read_times(struct import *im, json_t *o)
{
    static const char *const others[] = {"created_at", "updated_at", "closed_at", "due_at"};
    char stamp[OUT_STAMP_SIZE];
    for (size_t i = 0; i < sizeof others / sizeof *others; i++)
        (void)tidy_time(im, o, others[i], stamp);
    const char *given = import_string(im, o, "defer_until");
    if (st_str_of(given).n == 0)
        return "";
    const char *until = tidy_time(im, o, "defer_until", stamp);
    if (until[0] == '\0')
        import_fail(im, STRATA_INVALID,
                    "\"defer_until\" has to be a time such as 2026-11-23T10:00:00Z, not \"%.40s\"",
                    given);
    import_allocated(im, json_object_set_new(o, BEADS_TIME_TAKEN, json_true()) == 0);
    return import_keep(im, st_str_of(until));
}

static int take_priority(struct import *im, json_t *o)
{
    const json_t *given = import_member(o, "priority");
    const char *text = out_json_get(o, "priority");
    int64_t number;
    bool known = text[0] == 'P' || text[0] == 'p' ? import_whole_number(text + 1, &number)
                                                  : import_integer(given, &number);
    known = known && number >= 0 && number <= 4;
    if (given != NULL && !known)
        import_note(im, "a priority is not one of 0 to 4; such tasks get 2");
    (void)json_object_del(o, "priority");
    return known ? (int)number : STRATA_PRIORITY_NONE;
}

/* Moves a text out of the object. Returns NULL, and leaves the field, if it is empty. */
static const char *take_text(struct import *im, json_t *o, const char *key)
{
    struct st_str text = st_str_of(import_string(im, o, key));
    if (text.n == 0)
        return NULL;
    const char *copy = import_keep(im, text);
    (void)json_object_del(o, key);
    return copy;
}

/* Each link has the type of its dependency as its kind, until the second pass. */
static void read_dependencies(struct import *im, json_t *o, strata_task_item *item)
{
    json_t *list = json_object_get(o, "dependencies");
    size_t count = json_array_size(list);
    struct strata_task_link *links = st_arena_take(&im->texts, (count + 1) * sizeof *links);
    import_allocated(im, links != NULL);
    if (links == NULL)
        return;
    item->links = links;
    if (strcmp(out_json_get(o, "issue_type"), "epic") == 0)
        links[item->link_count++] = (struct strata_task_link){STRATA_LINK_GROUP, item->key};
    for (size_t i = 0; i < count; i++) {
        json_t *one = json_array_get(list, i);
        tidy_keys(im, one);
        /* `bd show --json` has the whole other issue here. */
        if (json_object_get(one, "dependency_type") != NULL) {
            one = json_pack("{s:s,s:s,s:s}", "issue_id", item->key, "depends_on_id",
                            out_json_get(one, "id"), "type", out_json_get(one, "dependency_type"));
            import_allocated(im, json_array_set_new(list, i, one) == 0);
        }
        tidy_word(im, one, "type");
        const char *type = keep_trimmed(im, out_json_get(one, "type"));
        const char *on = keep_trimmed(im, import_string(im, one, "depends_on_id"));
        if (type[0] == '\0' || on[0] == '\0') {
            import_fail(im, STRATA_INVALID, "a dependency needs \"type\" and \"depends_on_id\"");
            return;
        }
        set_text(im, one, "depends_on_id", on);
        if (strcmp(type, "parent-child") == 0 && item->parent == NULL)
            item->parent = on;
        else
            links[item->link_count++] = (struct strata_task_link){type, on};
    }
}

static void read_issue(struct import *im, json_t *o)
{
    tidy_keys(im, o);
    strata_task_item item = {.key = keep_trimmed(im, take_text(im, o, "id"))};
    item.title = take_text(im, o, "title");
    if (item.key[0] == '\0' || item.title == NULL)
        import_fail(im, STRATA_INVALID, "an issue needs \"id\" and \"title\"");
    item.data = take_text(im, o, "description");
    item.data_size = st_str_of(item.data).n;
    item.priority = take_priority(im, o);
    item.not_before = read_times(im, o);
    tidy_word(im, o, "status");
    tidy_word(im, o, "issue_type");
    if (st_task_state_of(st_str_of(beads_state_of(o))) != ST_TASK_OPEN)
        item.state = keep_trimmed(im, beads_state_of(o));
    read_dependencies(im, o, &item);
    char *rest = json_dumps(o, JSON_COMPACT | JSON_PRESERVE_ORDER);
    import_allocated(im, rest != NULL);
    item.imported = import_keep(im, st_str_of(rest));
    item.imported_size = strlen(item.imported);
    free(rest);
    import_check_task(im, &item);
    if (im->code == STRATA_OK)
        import_add_task(im, &item);
}

static void read_record(struct import *im, json_t *o)
{
    const char *type = out_json_get(o, "_type");
    if (type[0] != '\0' && !import_is_word(type, "issue"))
        import_unread(im, im->line, im->line, "its _type is \"%.40s\", so it is no issue", type);
    else if (json_object_get(o, "_schema") == NULL || json_object_get(o, "id") != NULL)
        read_issue(im, o);
}

/* --- issues among each other ------------------------------------------------------------------ */

/* Issues are numbered from 1; 0 is none. */
struct issue {
    size_t parent, first_child, next_sibling;
    bool epic, finished, failed;
    struct st_buf links; /* struct strata_task_link */
};

struct issue_file {
    struct import *im;
    struct st_map numbers; /* by id */
    struct issue *issues;
    size_t link_count;
};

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

static void describe_issue(struct issue_file *t, size_t n)
{
    const strata_task_item *item = &t->im->tasks[n - 1];
    struct issue *issue = &t->issues[n];
    issue->links = st_buf_new();
    issue->epic = item->link_count > 0 && strcmp(item->links[0].kind, STRATA_LINK_GROUP) == 0;
    issue->finished = item->state != NULL && strcmp(beads_status_for(item->state), "closed") == 0;
    issue->failed = issue->finished && has_failed(item);
    issue->parent = number_of(t, item->parent);
    if (issue->parent != 0 && !issue->finished) {
        issue->next_sibling = t->issues[issue->parent].first_child;
        t->issues[issue->parent].first_child = n;
    }
}

/* Whether only epics lead from the issue up to this epic. */
static bool is_part_of(const struct issue_file *t, size_t n, size_t epic)
{
    for (int level = 0; level < BEADS_LEVELS_MAX && t->issues[n = t->issues[n].parent].epic;
         level++)
        if (n == epic)
            return true;
    return false;
}

static void add_link(struct issue_file *t, size_t n, const char *kind, const char *id)
{
    struct strata_task_link link = {kind, id};
    if (t->link_count++ < IMPORT_OPS_MAX)
        st_buf_add(&t->issues[n].links, &link, sizeof link);
    else
        import_fail(t->im, STRATA_LIMIT, "more than %zu dependencies", IMPORT_OPS_MAX);
}

/* A group and its parts wait for each other already. A dependency would stop both for ever. */
static void wait_for(struct issue_file *t, size_t n, const char *id)
{
    size_t other = number_of(t, id);
    if (!is_part_of(t, n, other) && !is_part_of(t, other, n))
        add_link(t, n, "depends", id);
}

static bool is_gate_of(const strata_task_item *item, const char *id)
{
    for (size_t i = 0; i < item->link_count; i++)
        if (strcmp(item->links[i].kind, "waits-for") == 0 && strcmp(item->links[i].key, id) == 0)
            return true;
    return false;
}

/* The issue waits for the other one, which may still get children, and for those that it has. */
static void wait_for_children(struct issue_file *t, size_t n, const char *id)
{
    size_t other = number_of(t, id);
    const struct issue *parent = &t->issues[other];
    bool sibling = other != 0 && t->issues[n].parent == other;
    if (!sibling)
        wait_for(t, n, id);
    if (!sibling && parent->epic && !parent->finished)
        return;
    for (size_t child = parent->first_child; child != 0; child = t->issues[child].next_sibling)
        if (!is_gate_of(&t->im->tasks[child - 1], id))
            wait_for(t, n, t->im->tasks[child - 1].key);
}

static void wait_for_failure(struct issue_file *t, size_t n, size_t other)
{
    strata_task_item *item = &t->im->tasks[n - 1];
    if (other == 0 || t->issues[other].failed)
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
            wait_for(t, n, id);
        else
            add_link(t, n, type, id);
        if (strcmp(type, "waits-for") == 0 && !t->issues[n].finished)
            wait_for_children(t, n, id);
        if (strcmp(type, "conditional-blocks") == 0)
            wait_for_failure(t, n, number_of(t, id));
    }
}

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
    import_allocated(t->im, !links->failed);
    item->links = (const void *)import_keep(t->im, st_buf_str(links));
    item->link_count = links->n / sizeof *item->links;
    st_buf_release(links);
}

int import_parse_beads(struct import *im, const char *text, size_t n)
{
    static void (*const steps[])(struct issue_file *, size_t) = {describe_issue, link_issue,
                                                                 link_exported, keep_links};
    if (import_records(im, (struct st_str){text, n}, read_record) != STRATA_OK)
        return im->code;
    struct issue_file t = {.im = im, .issues = calloc(im->task_count + 1, sizeof *t.issues)};
    number_issues(&t);
    for (size_t step = 0; t.issues != NULL && step < sizeof steps / sizeof *steps; step++)
        for (size_t number = 1; number <= im->task_count; number++)
            steps[step](&t, number);
    import_allocated(im, st_map_release(&t.numbers) && t.issues != NULL);
    free(t.issues);
    return im->code;
}
