/*
 * case_identity.c - gives a pending item one ID on all replicas, although several records may tell of it.
 *
 * The ID has the time of the first of these records. But each replica may copy an outcome from a shared
 * ledger before it has seen the others' copies. So the ID of an outcome has its position in the ledger.
 * Another replica may have only some of the records, so the times of all records are aliases.
 *
 * A lapse of the last attempt has the position of the change before it. The failure that follows is the same event.
 */
#include "actions/output/escapes_and_times.h"
#include "actions/output/print_lines.h"
#include "actions/pending/cases_internal.h"
#include "api/internal/attention.h"

#include <stdlib.h>

/* The most copies and rewrites that count for one item. It bounds the cost of `status`. */
#define WRITES_MAX 256
/* Files that are found within this time have arrived together. */
#define TOGETHER_MS 60000

/* The latest writes of one attribute that tell of the same event. */
struct event_writes {
    char word[32];             /* with which their values begin */
    uint64_t position;         /* for copies of an outcome */
    uint64_t earlier_position; /* of the change before that one */
    uint64_t times_ms[WRITES_MAX];
    size_t count;
};

static int note_rewrite(void *arg, const strata_event *e)
{
    struct event_writes *w = arg;
    char word[sizeof w->word];
    (void)snprintf(word, sizeof word, "%.*s", (int)strcspn(e->value, " "), e->value);
    if (w->count > 0 && strcmp(word, w->word) != 0)
        return 1;

    memcpy(w->word, word, sizeof word);
    w->times_ms[w->count++] = e->time_ms;
    return w->count == WRITES_MAX;
}

/* The copy of an earlier outcome may arrive late, so the highest position counts. */
static int note_copy(void *arg, const strata_event *e)
{
    struct event_writes *w = arg;
    uint64_t position = strtoull(e->value, NULL, 10);
    if (position > w->position) {
        w->earlier_position = w->position;
        w->position = position;
        w->count = 0;
    } else if (position < w->position && position > w->earlier_position) {
        w->earlier_position = position;
    }
    if (position == w->position)
        w->times_ms[w->count++] = e->time_ms;
    return w->count == WRITES_MAX;
}

static bool share_a_record(const struct event_writes *a, const struct event_writes *b)
{
    for (size_t i = 0; i < a->count; i++)
        for (size_t k = 0; k < b->count; k++)
            if (a->times_ms[i] == b->times_ms[k])
                return true;
    return false;
}

void case_add_write(struct found_case *c, uint64_t time_ms)
{
    if (json_array_size(c->aliases) == 0 || time_ms < c->since_ms) {
        c->since_ms = time_ms;
        case_set(c, c->json, "id", case_id_json(c->kind, c->subject, time_ms));
        case_set(c, c->json, "since", out_json_time(time_ms));
    }
    case_alias(c, c->subject, time_ms);
}

int case_trace_origin(strata *s, struct found_case *c, const char *entity, const char *attribute)
{
    struct event_writes rewrites = {0}, copies = {0};
    int code = st_recent_history(s, entity, attribute, note_rewrite, &rewrites);
    if (code == STRATA_OK)
        code = st_recent_history(s, entity, "copied", note_copy, &copies);

    bool is_outcome = share_a_record(&rewrites, &copies);
    const struct event_writes *writes = is_outcome ? &copies : &rewrites;
    for (size_t i = 0; i < writes->count; i++)
        case_add_write(c, writes->times_ms[i]);
    if (is_outcome)
        case_alias(c, c->subject, copies.position);
    if (is_outcome && c->kind == CASE_FAILED) {
        json_t *lapse = case_id_json(CASE_STRANDED, c->subject, copies.earlier_position);
        c->failed |= json_array_append_new(c->aliases, lapse) != 0;
    }
    if (is_outcome && strata_ledger_is_shared(s))
        case_set(c, c->json, "id", case_id_json(c->kind, c->subject, copies.position));
    return code;
}

static int note_time_of_copy(void *arg, const strata_event *e)
{
    struct event_writes *w = arg;
    if (strtoull(e->value, NULL, 10) == w->position)
        w->times_ms[0] = e->time_ms;
    return 0;
}

uint64_t case_task_time_ms(strata *s, const char *task, uint64_t number)
{
    char entity[STRATA_NAME_SIZE_MAX + 2];
    struct event_writes w = {.position = number, .times_ms = {number}};
    (void)snprintf(entity, sizeof entity, "#%s", task);
    (void)strata_history(s, entity, "copied", 0, note_time_of_copy, &w);
    return w.times_ms[0];
}

struct closing_search {
    const char *key;
    json_t *words;
};

static int note_closing(void *arg, const strata_event *e)
{
    struct closing_search *search = arg;
    struct st_str member = st_str_of(e->value);
    if (e->kind != STRATA_REMOVE ||
        !st_str_equal(st_take_until(&member, ' '), st_str_of(search->key)))
        return 0;
    search->words = out_json_line("it was settled on %s %s", e->replica, say_age(e->time_ms).text);
    return 1;
}

json_t *case_ending(strata *s, const char *id)
{
    enum case_kind kind;
    char subject[STRATA_NAME_SIZE_MAX + 1];
    uint64_t since_ms;
    if (!case_id_split(id, &kind, subject, &since_ms))
        return NULL;

    struct closing_search search = {.key = strchr(id, ':') + 1};
    if (kind == CASE_DELETION)
        (void)st_recent_history(s, ST_DELETIONS_ENTITY, "open", note_closing, &search);
    if (search.words != NULL)
        return search.words;
    if (kind == CASE_STORAGE && strcmp(subject, "disk-full") == 0)
        return json_string("this machine's disk has room now");
    if (kind == CASE_COMMAND)
        return json_string("each failed command was accepted, or allowed to run again");
    return json_string(
        "if it was announced on this machine, it has been answered, or its cause has ended");
}

json_t *case_successor(strata *s, const char *id)
{
    const unsigned growing_kinds = 1U << CASE_FILE | 1U << CASE_COMMAND | 1U << CASE_BYPASS |
                                   1U << CASE_REQUEST | 1U << CASE_RECURRING;
    enum case_kind kind;
    char subject[STRATA_NAME_SIZE_MAX + 1];
    uint64_t since_ms;
    if (!case_id_split(id, &kind, subject, &since_ms) || (growing_kinds & 1U << kind) == 0)
        return NULL;

    json_auto_t *page = NULL;
    (void)cases_list(s, &(struct case_query){.kinds = 1U << kind}, &page);
    const json_t *cases = json_object_get(page, "cases");
    for (size_t i = 0; i < json_array_size(cases); i++) {
        json_t *one = json_array_get(cases, i);
        bool is_unreceived =
            out_json_has(json_object_get(one, "evidence"), "problem", "unreceived");
        uint64_t ms = out_json_get_ms(one, "since");
        bool came_with_it =
            is_unreceived && ms < since_ms + TOGETHER_MS && since_ms < ms + TOGETHER_MS;
        if (kind == CASE_COMMAND || came_with_it || out_json_has(one, "subject", subject))
            return json_incref(one);
    }
    return NULL;
}
