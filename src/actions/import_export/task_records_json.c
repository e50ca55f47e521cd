/* task_records_json.c - JSON objects as records of tasks: task-master, prd.json, GitHub, others. */
#include "actions/import_export/task_records.h"

#include "actions/output/json.h"
#include "engine/markdown/task_words.h"

#include <stdlib.h>

/* task-master has two levels of tasks. Lists within lists end here too. */
#define DEPTH_MAX 8

/* --- values ----------------------------------------------------------------------------------- */

/* The member that stands for a whole object: a label's name, a user's login, an issue's address. */
static json_t *name_within(json_t *o, bool is_link)
{
    static const char *const names[] = {"nodes", "login", "name", "title", NULL};
    static const char *const ids[] = {"nodes",      "html_url", "url",           "number", "key",
                                      "identifier", "id",       "depends_on_id", NULL};

    for (const char *const *key = is_link ? ids : names; *key != NULL; key++)
        if (import_member(o, *key) != NULL)
            return import_member(o, *key);
    return NULL;
}

static void add_dumped(struct task_reader *r, struct st_str name, const json_t *value, bool listed)
{
    char *text = json_dumps(value, JSON_ENCODE_ANY | JSON_PRESERVE_ORDER | JSON_REAL_PRECISION(15));
    if (import_allocated(r->im, text != NULL))
        task_record_add(r, name, st_str_of(text), listed);
    free(text);
}

static void add_value(struct task_reader *r, struct st_str name, json_t *value, unsigned depth)
{
    enum record_field field = task_reader_field(r, name);
    bool is_link = field == FIELD_PARENT || field == FIELD_DEPENDS || field == FIELD_BLOCKS;
    bool is_text = field == FIELD_OTHER || field == FIELD_TEXT || field == FIELD_DETAIL;
    bool listed = depth > 0;
    int64_t number;

    /* A closed issue blocks no more, and a list of open issues lacks it. */
    bool is_settled =
        field == FIELD_DEPENDS && import_is_word(out_json_get(value, "state"), "closed");
    bool is_record = field == FIELD_PARTS && json_is_object(value); /* see read_task() */
    if (field == FIELD_IGNORED || json_is_null(value) || is_settled || is_record)
        return;

    if (json_is_string(value)) {
        task_record_add(r, name, st_str_of(json_string_value(value)), listed);
    } else if (import_integer(value, &number)) {
        char digits[24];
        (void)snprintf(digits, sizeof digits, "%lld", (long long)number);
        task_record_add(r, name, st_str_of(digits), listed);
    } else if (json_is_array(value) && depth < DEPTH_MAX) {
        for (size_t i = 0; i < json_array_size(value); i++)
            add_value(r, name, json_array_get(value, i), depth + 1);
    } else if (field == FIELD_BLOCKER_SUMS) {
        if (import_integer(import_member(value, "blocked_by"), &number) && number > 0)
            r->draft.record.blockers = (size_t)number;
    } else if (!is_text && depth < DEPTH_MAX && name_within(value, is_link) != NULL) {
        add_value(r, name, name_within(value, is_link), depth + 1);
    } else if (!json_is_object(value) || json_object_size(value) > 0 || field == FIELD_NO_TASK) {
        add_dumped(r, name, value, listed);
    }
}

/* --- records ---------------------------------------------------------------------------------- */

/* Subtask 1 of task 2 is 2.1. */
static void make_part(struct task_reader *r, size_t parent)
{
    struct task_record *part = &r->draft.record;
    const char *outer = r->records[parent].id;
    char id[STRATA_NAME_SIZE_MAX + 1];

    part->parent = parent;
    if (outer == NULL || part->id == NULL || st_text_trim(st_str_of(part->id), "0123456789").n > 0)
        return;

    struct st_str start = st_text_cut(st_str_of(outer), 200);
    (void)snprintf(id, sizeof id, "%.*s.%.20s", (int)start.n, start.p, part->id);
    part->id = import_keep(r->im, st_str_of(id));
}

static void read_task(struct task_reader *r, json_t *o, size_t parent, unsigned depth)
{
    const char *tag = r->im->section, *key;
    json_t *value, *parts = NULL;

    task_record_begin(r);
    json_object_foreach(o, key, value)
    {
        add_value(r, st_str_of(key), value, 0);
        if (task_reader_field(r, st_str_of(key)) == FIELD_PARTS)
            parts = value;
    }

    if (tag != NULL && strcmp(tag, "master") != 0) {
        r->draft.record.scope = tag;
        r->draft.record.item.channel = tag;
    }
    if (parent != 0)
        make_part(r, parent);
    if (depth == DEPTH_MAX && json_array_size(parts) > 0)
        import_fail(r->im, STRATA_LIMIT, "subtasks have more than %d levels", DEPTH_MAX);

    size_t record = task_record_end(r);
    for (size_t i = 0; i < json_array_size(parts) && r->im->code == STRATA_OK; i++)
        if (json_is_object(json_array_get(parts, i)))
            read_task(r, json_array_get(parts, i), record, depth + 1);
}

static void read_record(struct import *im, json_t *o)
{
    read_task(im->reader, o, 0, 0);
}

static int parse_with(struct import *im, const struct tracker *tracker, struct st_str text)
{
    struct task_reader r;

    task_reader_init(&r, im, tracker);
    im->reader = &r;
    (void)import_task_records(im, text, read_record);
    im->reader = NULL;

    bool only_strangers = r.count == 0 && im->unread_count > 0 && tracker != &tracker_github;
    im->line = im->unread[0].from;
    if (only_strangers && !im->skip_broken)
        import_fail(im, STRATA_INVALID, "a task needs a \"title\"");
    return task_reader_finish(&r);
}

int import_parse_taskmaster(struct import *im, const char *text, size_t n)
{
    return parse_with(im, &tracker_taskmaster, (struct st_str){text, n});
}

int import_parse_prd(struct import *im, const char *text, size_t n)
{
    return parse_with(im, &tracker_prd, (struct st_str){text, n});
}

int import_parse_github(struct import *im, const char *text, size_t n)
{
    return parse_with(im, &tracker_github, (struct st_str){text, n});
}

int import_parse_tasks(struct import *im, const char *text, size_t n)
{
    return parse_with(im, &tracker_any, (struct st_str){text, n});
}

/* --- recognising ------------------------------------------------------------------------------ */

static bool has_any(json_t *o, const char *names)
{
    const char *key;
    json_t *value;

    json_object_foreach(o, key, value)
    {
        if (st_word_in(st_str_of(key), names))
            return true;
    }
    return false;
}

/* Whether the record says something that the reader of beads would keep aside without effect. */
static bool is_foreign_to_beads(json_t *o)
{
    const char *key;
    json_t *value;

    if (st_word_in(st_str_of(json_string_value(import_member(o, "status"))),
                   "todo,to do,pending,backlog,not started,complete,completed"))
        return true;

    json_object_foreach(o, key, value)
    {
        bool of_beads =
            st_word_in(st_str_of(key), "id,title,description,status,priority,assignee,owner,labels,"
                                       "notes,acceptance criteria,defer until,dependency count,"
                                       "dependent count,type");
        enum record_field field = tracker_field(&tracker_any, st_str_of(key));

        if (import_is_word(key, "dependencies")) {
            json_t *first = json_is_array(value) ? json_array_get(value, 0) : value;
            if (first != NULL && !json_is_null(first) && !json_is_object(first))
                return true;
        } else if (!of_beads && field > FIELD_NAME && field != FIELD_DETAIL) {
            return true;
        }
    }
    return false;
}

enum import_format import_tracker_of(json_t *o, const char *tag)
{
    bool titled = has_any(o, "title,summary,subject,task");
    bool described = titled || has_any(o, "name,description,text");

    if (has_any(o, "id") && titled && has_any(o, "issue_type"))
        return IMPORT_BEADS;
    if (described && has_any(o, "passes"))
        return IMPORT_PRD;
    if (titled && (tag != NULL || has_any(o, "teststrategy,subtasks")))
        return IMPORT_TASKMASTER;
    if (titled && has_any(o, "acceptancecriteria"))
        return IMPORT_PRD;
    if (titled && has_any(o, "number,html_url"))
        return IMPORT_GITHUB;
    if (titled && st_text_find(st_str_of(out_json_get(o, "url")), "/issues/") != NULL)
        return IMPORT_GITHUB;

    bool may_be_beads = has_any(o, "id") && has_any(o, "title") && !is_foreign_to_beads(o);
    if (may_be_beads)
        return IMPORT_UNKNOWN;
    if (titled || (described && has_any(o, "status,done,completed")))
        return IMPORT_TASKS;
    return IMPORT_UNKNOWN;
}
