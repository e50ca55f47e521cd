/* case_list.c - orders the cases, and finds out how one was settled. */
#include "actions/output/escapes_and_times.h"
#include "actions/output/timeline.h"
#include "actions/pending/cases_internal.h"

#include <inttypes.h>
#include <stdlib.h>

/* Of one file, in a list with a limit. They fill about a screen. */
#define OVERLAPS_LISTED 10

/* An operation blocks its caller, and a question its own task, even if no other task waits. */
static bool is_blocking(const struct found_case *c)
{
    return c->blocked_count > 0 || c->kind == CASE_DOUBT || c->kind == CASE_APPROVAL ||
           c->kind == CASE_QUESTION || c->kind == CASE_STOPPED || case_is_stop(c);
}

static int compare_cases(const void *a, const void *b)
{
    const struct found_case *x = a, *y = b;
    if (x->comes_last != y->comes_last)
        return x->comes_last ? 1 : -1;
    if (case_is_stop(x) != case_is_stop(y))
        return case_is_stop(x) ? -1 : 1;

    size_t x_weight = x->blocked_count + is_blocking(x);
    size_t y_weight = y->blocked_count + is_blocking(y);
    if (x_weight != y_weight)
        return x_weight > y_weight ? -1 : 1;
    if (x->rank != y->rank)
        return x->rank < y->rank ? -1 : 1;
    if (x->since_ms != y->since_ms)
        return x->since_ms < y->since_ms ? -1 : 1;
    return strcmp(out_json_get(x->json, "id"), out_json_get(y->json, "id"));
}

/* Keeps only the first of the tasks, because many cases may block the same long chain. */
static int weigh(strata *s, struct found_case *c)
{
    int code = case_weigh(s, c);
    json_t *tasks = json_array();
    for (void *at = json_object_iter(c->blocked);
         at != NULL && json_array_size(tasks) < CASE_BLOCKED_NAMED;
         at = json_object_iter_next(c->blocked, at))
        tasks = out_json_append(tasks, json_pack("{s:s,s:O}", "id", json_object_iter_key(at),
                                                 "title", json_object_iter_value(at)));
    c->blocked_count = json_object_size(c->blocked);
    json_decrefp(&c->blocked);
    case_set(c, c->json, "blocking", json_boolean(is_blocking(c)));
    case_set(c, c->json, "holds_up",
             json_pack("{s:I,s:o}", "count", (json_int_t)c->blocked_count, "tasks", tasks));
    return code;
}

static int describe(strata *s, struct found_case *c)
{
    int code = case_describe(s, c);
    case_set(c, c->json, "evidence", json_incref(c->evidence));
    case_set(c, c->json, "answers", json_incref(c->answers));
    return c->failed ? STRATA_NO_MEMORY : code;
}

/* The cases must be in order. */
static int apply_limit(struct case_search *all)
{
    size_t limit = all->query->limit, entries = 0;
    json_auto_t *listed_by_path = json_object();
    for (size_t i = 0; i < all->count; i++) {
        struct found_case *c = &all->list[i];
        bool is_grouped = all->query->for_people && c->kind == CASE_OVERLAP;
        json_int_t of_file = 0;
        if (is_grouped)
            of_file = json_integer_value(json_object_get(listed_by_path, c->subject));

        bool has_room = of_file > 0 ? of_file < OVERLAPS_LISTED : entries < limit;
        c->is_listed = limit == 0 || has_room;
        if (!c->is_listed)
            continue;

        if (of_file == 0)
            entries++;
        if (is_grouped)
            case_set(c, listed_by_path, c->subject, json_integer(of_file + 1));
        if (is_grouped && c->failed)
            return STRATA_NO_MEMORY;
    }
    return STRATA_OK;
}

static json_t *page_of(const struct case_search *all)
{
    json_int_t count[CASE_KINDS] = {0};
    json_t *cases = json_array(), *counts = json_object();
    for (size_t i = 0; i < all->count; i++) {
        count[all->list[i].kind]++;
        if (all->list[i].is_listed)
            cases = out_json_append(cases, json_incref(all->list[i].json));
    }
    for (int kind = 0; kind < CASE_KINDS; kind++) {
        /* Programs may compare the counts of 0.6.0 as a whole, so later kinds appear only when set. */
        bool is_always_shown = kind <= CASE_REQUEST;
        if (is_always_shown || count[kind] > 0)
            counts = out_json_set(counts, case_kind_names[kind], json_integer(count[kind]));
    }
    bool has_more = json_array_size(cases) < all->count;
    return json_pack("{s:o,s:b,s:I,s:o}", "cases", cases, "more", has_more, "total",
                     (json_int_t)all->count, "counts", counts);
}

static bool answers_to(const struct found_case *c, const char *id)
{
    for (size_t i = 0; i < json_array_size(c->aliases); i++)
        if (strcmp(json_string_value(json_array_get(c->aliases, i)), id) == 0)
            return true;
    return out_json_has(c->json, "id", id);
}

static void apply_query(struct case_search *all)
{
    const struct case_query *query = all->query;
    size_t kept = 0;
    for (size_t i = 0; i < all->count; i++) {
        struct found_case *c = &all->list[i];
        c->comes_last = query->for_people && json_object_get(c->json, "can_wait") != NULL;
        if (query->with_aliases)
            case_set(c, c->json, "aliases", json_incref(c->aliases));

        if (case_is_wanted(all, c->kind) && (query->id == NULL || answers_to(c, query->id)))
            all->list[kept++] = *c;
        else
            case_release(c);
    }
    all->count = kept;
}

int cases_list(strata *s, const struct case_query *query, json_t **out)
{
    struct case_search all = {.s = s, .query = query};
    int code = cases_find(&all);
    if (code == STRATA_DAMAGED && all.ledger_damaged)
        code = STRATA_OK;

    apply_query(&all);
    for (size_t i = 0; i < all.count && code == STRATA_OK && !query->brief; i++)
        code = weigh(s, &all.list[i]);
    if (all.count > 1)
        qsort(all.list, all.count, sizeof *all.list, compare_cases);
    if (code == STRATA_OK)
        code = apply_limit(&all);
    for (size_t i = 0; i < all.count && code == STRATA_OK && !query->brief; i++)
        if (all.list[i].is_listed)
            code = describe(s, &all.list[i]);
    *out = code == STRATA_OK ? page_of(&all) : NULL;
    for (size_t i = 0; i < all.count; i++)
        case_release(&all.list[i]);
    free(all.list);
    return code == STRATA_OK && *out == NULL ? STRATA_NO_MEMORY : code;
}

/* --- settled cases ---------------------------------------------------------------------------- */

/* The actions of the timeline that end a case. */
static const char *const endings[CASE_KINDS][6] = {
    [CASE_DOUBT] = {"settled", "committed", "reissued"},
    [CASE_APPROVAL] = {"approved", "rejected", "expired"},
    [CASE_FAILED] = {"reopened", "cancelled"},
    [CASE_REVIEW] = {"accepted", "rejected", "cancelled", "failed", "reopened"},
    [CASE_QUESTION] = {"reopened", "cancelled", "failed"},
    [CASE_SILENT] = {"awaited", "taken away"},
};

static bool ends_case(const json_t *entry, enum case_kind kind, const char *subject)
{
    if (kind == CASE_SILENT && strcmp(out_json_get(entry, "holder"), subject) != 0)
        return false;
    for (const char *const *action = endings[kind]; *action != NULL; action++)
        if (strcmp(*action, out_json_get(entry, "action")) == 0)
            return true;
    return false;
}

static int conflict_settled(strata *s, const char *id, json_t **out)
{
    char before[32], after[32];
    uint64_t cursor;
    json_auto_t *page = NULL;
    int code = strata_pending_settled(s, id, &cursor);
    if (code != STRATA_OK)
        return code;
    (void)snprintf(before, sizeof before, "%" PRIu64 "_0", cursor);
    (void)snprintf(after, sizeof after, "%" PRIu64 "_0", cursor - 1);
    code = out_timeline(s, &(struct out_timeline_query){.before = before, .after = after}, &page);
    *out = json_incref(json_array_get(json_object_get(page, "entries"), 0));
    return code;
}

static int first_ending(strata *s, enum case_kind kind, const char *subject, uint64_t since_ms,
                        json_t **out)
{
    bool of_task = kind == CASE_FAILED || kind == CASE_REVIEW || kind == CASE_QUESTION;
    struct out_timeline_query q = {
        .since_ms = of_task ? case_task_time_ms(s, subject, since_ms) : since_ms,
        .task = of_task ? subject : NULL,
        .key = kind == CASE_DOUBT || kind == CASE_APPROVAL ? subject : NULL,
        .kind = of_task ? "task" : NULL,
    };
    json_auto_t *page = NULL;
    int code = endings[kind][0] != NULL ? out_timeline(s, &q, &page) : STRATA_OK;
    const json_t *entries = json_object_get(page, "entries");
    for (size_t i = 0; i < json_array_size(entries) && *out == NULL; i++)
        if (ends_case(json_array_get(entries, i), kind, subject))
            *out = json_incref(json_array_get(entries, i));
    return code;
}

int case_settled(strata *s, const char *id, json_t **out)
{
    enum case_kind kind;
    char subject[STRATA_NAME_SIZE_MAX + 1];
    uint64_t since_ms;
    *out = NULL;
    int code = case_id_split(id, &kind, subject, &since_ms)
                   ? first_ending(s, kind, subject, since_ms, out)
                   : conflict_settled(s, id, out);
    return code == STRATA_NOT_FOUND ? STRATA_OK : code;
}
