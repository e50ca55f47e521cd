/* partial_work.c - see partial_work.h. */
#include "actions/tasks/partial_work.h"

#include "actions/output/print_lines.h"
#include "actions/output/remarks.h"
#include "actions/output/summaries/report.h"
#include "api/internal/held_tasks.h"
#include "base/os/utf8_snprintf.h"
#include "base/util/text_scan.h"
#include "engine/causal/stage.h"
#include "engine/core/stored_phrases.h"

#include <ctype.h>
#include <strings.h>

#define REST_ATTRIBUTE "rest"
#define REMARK_KIND    "partial"
#define SAID_NOW       "is only partly finished, says its agent: "
#define SAID_EARLIER   "may be incomplete; an earlier attempt reported as missing: "
#define MARKUP         "*_`"
#define FENCE          "```"
/* Two replicas can make groups subtasks of each other, so the way up needs an end. */
#define GROUPS_MAX 16

static bool read_missing(struct st_str message, struct out_excerpt *missing)
{
    struct out_excerpt summary = report_summary_of(message);
    const char *at = summary.text + strspn(summary.text, MARKUP);
    if (strncasecmp(at, "partial", strlen("partial")) != 0)
        return false;

    at += strlen("partial");
    struct st_str rest = st_str_of(at + strspn(at, MARKUP));
    if (!st_take_text(&rest, ":") && !st_take_text(&rest, " - ") && !st_take_text(&rest, " \u2014"))
        return false;

    rest = st_text_trim(rest, "*_: ");
    (void)snprintf(missing->text, sizeof missing->text, "%.*s", (int)rest.n, rest.p);
    return true;
}

/* Without what may precede a paragraph's first word, such as a bullet or an emoji. The mark of a quotation stays. */
static struct st_str from_first_word(struct st_str line)
{
    while (line.n > 0 && !isalpha((unsigned char)line.p[0]) && strchr("\"'>|", line.p[0]) == NULL)
        (void)st_take_front(&line, 1);
    return line;
}

/* Each CR and each LF ends a line. False: none is left. */
static bool next_line(struct st_str *rest, struct st_str *line)
{
    size_t size = 0;
    while (size < rest->n && rest->p[size] != '\n' && rest->p[size] != '\r')
        size++;

    *line = st_take_front(rest, size);
    return st_take_text(rest, "\r") || st_take_text(rest, "\n") || size > 0;
}

struct st_str partial_work_find(struct st_str message)
{
    struct out_excerpt unused;
    if (read_missing(message, &unused))
        return message;

    bool is_code = false;
    for (struct st_str rest = message, line; next_line(&rest, &line);) {
        struct st_str fence = st_line_trim(line);
        if (st_take_text(&fence, FENCE) && st_text_find(fence, FENCE) == NULL)
            is_code = !is_code && st_text_find(rest, FENCE) != NULL;

        struct st_str words = from_first_word(line);
        if (is_code || words.n == 0 || tolower((unsigned char)words.p[0]) != 'p')
            continue;

        /* A list or an indented line may name an option `partial`. So there the word needs its capital. */
        if (words.p[0] == 'P' && read_missing(st_text_through(words, message), &unused))
            return st_text_through(words, message);

        bool is_indented = line.p[0] == ' ' || line.p[0] == '\t';
        if (!is_indented && read_missing(st_text_through(line, message), &unused))
            return st_text_through(line, message);
    }
    return ST_STR("");
}

/* A later attempt may have done the rest, or only have fixed the check. So the rest stays, but is no longer certain. */
static void weaken_remark(strata *s, const char *task)
{
    struct st_str missing = remark_read(s, task, REMARK_KIND);
    if (!st_take_text(&missing, SAID_NOW))
        return;

    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    st_buf_printf(&text, SAID_EARLIER "%.*s", (int)missing.n, missing.p);
    remark_write(s, task, REMARK_KIND, st_buf_text(&text));
}

void partial_work_remark(strata *s, const char *task, struct st_str message)
{
    struct out_excerpt missing;
    if (!read_missing(partial_work_find(message), &missing)) {
        weaken_remark(s, task);
        return;
    }

    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    st_buf_printf(&text, SAID_NOW "%s",
                  say_cut(missing.text, strlen(missing.text), SAY_VALUE_SHOWN).text);
    remark_write(s, task, REMARK_KIND, st_buf_text(&text));
}

/* --- the stored rests ------------------------------------------------------------------------- */

/* In memory, the rests are an object of objects: by each task of a rest, the set of the tasks that it completes. */
static void add_pair(json_t *rests, const char *rest, const char *completed)
{
    if (json_object_get(rests, rest) == NULL)
        out_need_memory(json_object_set_new(rests, rest, json_object()) == 0);
    out_need_memory(json_object_set_new(json_object_get(rests, rest), completed, json_true()) == 0);
}

static int take_members(void *rests, const strata_attribute *a)
{
    for (size_t i = 0; i < a->count; i++) {
        char rest[STRATA_TASK_SIZE] = "";
        for (struct st_str words = st_str_of(a->items[i].value); words.n > 0;) {
            char id[STRATA_TASK_SIZE];
            struct st_str word = st_take_until(&words, ' ');
            st_format_whole(id, sizeof id, "%.*s", (int)word.n, word.p);
            if (rest[0] == '\0')
                memcpy(rest, id, sizeof rest);
            else
                add_pair(rests, rest, id);
        }
    }
    return 0;
}

static int read_rests(strata *s, json_t *rests)
{
    strata_fact_query query = {
        .size = sizeof query, .entity = ST_REMARKS_ENTITY, .attribute = REST_ATTRIBUTE};
    return strata_fact_each(s, &query, take_members, rests);
}

/* A failed task still has to be done. An archived one has ended, and anyone may have written a name that is no task. */
static int drop_settled(strata *s, json_t *rests)
{
    for (void *at = json_object_iter(rests); at != NULL;) {
        const char *rest = json_object_iter_key(at);
        at = json_object_iter_next(rests, at);

        const char *end = "";
        bool is_group;
        int code = strata_task_end_get(s, rest, &end, &is_group);
        bool is_task = code != STRATA_NOT_FOUND && code != STRATA_INVALID && code != STRATA_USAGE;
        if (is_task && code != STRATA_OK)
            return code;

        enum strata_stage stage = st_stage_named(st_str_of(end));
        if (!is_task || stage == STRATA_STAGE_DONE || stage == STRATA_STAGE_CANCELLED)
            (void)json_object_del(rests, rest);
    }
    return STRATA_OK;
}

static int read_open_rests(strata *s, json_t *rests)
{
    int code = read_rests(s, rests);
    return code == STRATA_OK ? drop_settled(s, rests) : code;
}

static bool has_rest(json_t *rests, const char *task)
{
    for (void *at = json_object_iter(rests); at != NULL; at = json_object_iter_next(rests, at))
        if (json_object_get(json_object_iter_value(at), task) != NULL)
            return true;
    return false;
}

/* --- linking ---------------------------------------------------------------------------------- */

struct dependent_search {
    json_t *rests;
    json_t *links; /* [dependent, rest] */
};

static bool lacks_link(const strata_task *t, json_t *rests, const char *rest)
{
    const json_t *completed = json_object_get(rests, rest);
    bool builds_on_it = false;
    for (size_t i = 0; i < t->depends_count; i++) {
        if (strcmp(t->depends[i], rest) == 0)
            return false;

        /* The tasks of one rest may all follow the partial task, and keep the order that their agent gave them. */
        bool completes_it = json_object_get(json_object_get(rests, t->id), t->depends[i]) != NULL;
        builds_on_it |= json_object_get(completed, t->depends[i]) != NULL && !completes_it;
    }
    return builds_on_it;
}

static int note_dependent(void *arg, const strata_task *t)
{
    struct dependent_search *x = arg;
    enum strata_stage stage = strata_task_stage(t);
    if (stage == STRATA_STAGE_LANDING || stage == STRATA_STAGE_REVIEW)
        return 0;

    for (void *at = json_object_iter(x->rests); at != NULL;
         at = json_object_iter_next(x->rests, at)) {
        const char *rest = json_object_iter_key(at);
        if (lacks_link(t, x->rests, rest))
            x->links = out_json_append(x->links, json_pack("[s,s]", t->id, rest));
    }
    return 0;
}

struct earlier_link {
    const char *rest;
    bool is_found;
};

static int note_link(void *arg, const strata_event *e)
{
    struct earlier_link *x = arg;
    x->is_found = e->value[0] == '#' && strcmp(e->value + 1, x->rest) == 0;
    return x->is_found;
}

/* If the task has had this dependency, an operator has removed it. A conflict means that the rest waits for it. */
static int link_once(strata *s, const char *dependent, const char *rest)
{
    char entity[STRATA_TASK_SIZE + 1];
    (void)snprintf(entity, sizeof entity, "#%s", dependent);
    struct earlier_link earlier = {.rest = rest};
    int code = strata_history(s, entity, "depends", 0, note_link, &earlier);
    if (code == STRATA_OK && !earlier.is_found)
        code = strata_task_depend(s, dependent, rest, false, NULL);
    return code == STRATA_CONFLICT ? STRATA_OK : code;
}

int partial_work_link(strata *s, bool *has_open)
{
    json_auto_t *rests = json_object();
    int code = read_open_rests(s, rests);
    *has_open = json_object_size(rests) > 0;
    if (code != STRATA_OK || !*has_open)
        return code;

    struct dependent_search x = {rests, json_array()};
    strata_task_query query = {.size = sizeof query, .view = STRATA_TASKS_UNFINISHED};
    code = strata_task_each(s, &query, note_dependent, &x);
    for (size_t i = 0; i < json_array_size(x.links) && code == STRATA_OK; i++) {
        const json_t *link = json_array_get(x.links, i);
        code = link_once(s, json_string_value(json_array_get(link, 0)),
                         json_string_value(json_array_get(link, 1)));
    }
    json_decref(x.links);
    return code;
}

struct rest_search {
    json_t *rests;
    bool is_found;
};

static int note_partial(void *arg, const strata_task *t)
{
    struct rest_search *x = arg;
    x->is_found = has_rest(x->rests, t->id);
    return x->is_found;
}

bool partial_work_remains(strata *s, strata_task_query query)
{
    json_auto_t *rests = json_object();
    struct rest_search x = {.rests = rests};
    query.view = STRATA_TASKS_FINISHED;
    int code = read_open_rests(s, rests);
    if (code == STRATA_OK && json_object_size(rests) > 0)
        code = strata_task_each(s, &query, note_partial, &x);
    return code != STRATA_OK || x.is_found;
}

/* --- recording -------------------------------------------------------------------------------- */

struct addition_search {
    const char *task;
    json_t *added; /* its keys */
};

static int note_addition(void *arg, const strata_attribute *a)
{
    struct addition_search *x = arg;
    struct st_str id = st_str_of(a->attribute);
    struct st_str adder = st_str_of(a->shown != NULL ? a->shown->value : NULL);
    if (st_take_text(&id, REMARK_ADDED " ") && st_take_text(&adder, ST_PHRASE_ADDED_BY) &&
        strcmp(adder.p, x->task) == 0)
        out_need_memory(json_object_set_new(x->added, id.p, json_true()) == 0);
    return 0;
}

static int find_additions(strata *s, const char *task, uint64_t began_ms, json_t *added)
{
    strata_fact_query query = {
        .size = sizeof query, .entity = ST_REMARKS_ENTITY, .since_ms = began_ms};
    return strata_fact_each(s, &query, note_addition, &(struct addition_search){task, added});
}

/* The new task has the place of the partial one, so that the same rules apply to it. */
static int add_asking_task(strata *s, const char *task, struct st_str message, json_t *added)
{
    strata_task t;
    int code = strata_task_get(s, task, &t);
    if (code != STRATA_OK)
        return code;

    char title[sizeof(struct out_excerpt) + 2 * STRATA_TASK_SIZE];
    char channel[STRATA_NAME_SIZE_MAX + 1];
    char parent[STRATA_TASK_SIZE];
    (void)snprintf(title, sizeof title, "Finish task %s: %s", t.id, out_excerpt(t.title).text);
    (void)snprintf(channel, sizeof channel, "%s", t.channel);
    (void)snprintf(parent, sizeof parent, "%s", t.parent);

    char words[STRATA_NAME_SIZE_MAX * 16];
    char data[sizeof words + 4 * STRATA_TASK_SIZE];
    (void)snprintf(words, sizeof words, "%.*s", (int)message.n, message.p);
    int size = snprintf(data, sizeof data,
                        "Do what task %s has left undone; `strata show %s` has its text. One of "
                        "its attempts said: ",
                        t.id, t.id);
    (void)out_clean(words, data + size, sizeof data - (size_t)size);

    strata_task_new rest = {.size = sizeof rest,
                            .title = title,
                            .channel = channel[0] != '\0' ? channel : NULL,
                            .parent = parent[0] != '\0' ? parent : NULL,
                            .priority = t.priority,
                            .data = data,
                            .data_size = strlen(data),
                            .after = &task,
                            .after_count = 1};
    char id[STRATA_TASK_SIZE];
    code = st_task_add_asking(s, &rest, 0, ST_PHRASE_ADDED, id, NULL);
    if (code == STRATA_OK)
        code = st_task_inherit(s, id, task, 0);
    if (code == STRATA_OK)
        out_need_memory(json_object_set_new(added, id, json_true()) == 0);
    return code;
}

/* Appends " TASK OTHER...". */
static int list_completed(strata *s, const char *task, json_t *rests, struct st_buf *out)
{
    st_buf_printf(out, " %s", task);
    json_t *earlier = json_object_get(rests, task);
    for (void *at = json_object_iter(earlier); at != NULL; at = json_object_iter_next(earlier, at))
        st_buf_printf(out, " %s", json_object_iter_key(at));

    strata_task t;
    int code = strata_task_get(s, task, &t);
    for (size_t depth = 0; code == STRATA_OK && t.parent[0] != '\0' && depth < GROUPS_MAX;
         depth++) {
        char parent[STRATA_TASK_SIZE];
        (void)snprintf(parent, sizeof parent, "%s", t.parent);
        code = strata_task_get(s, parent, &t);
        if (code != STRATA_OK || !t.group)
            break;
        st_buf_printf(out, " %s", t.id);
    }
    return code == STRATA_NOT_FOUND ? STRATA_OK : code;
}

/* The rest builds on the first part, so it waits until that has landed. */
static int store_rest(strata *s, const char *task, json_t *added, const struct st_buf *completed)
{
    int code = STRATA_OK;
    for (void *at = json_object_iter(added); at != NULL && code == STRATA_OK;
         at = json_object_iter_next(added, at)) {
        ST_AUTO(st_buf_release) struct st_buf member = st_buf_new();
        st_buf_printf(&member, "%s%s", json_object_iter_key(at), st_buf_text(completed));
        out_need_memory(!member.failed && !completed->failed);

        strata_op op = {.kind = STRATA_ADD,
                        .entity = ST_REMARKS_ENTITY,
                        .attribute = REST_ATTRIBUTE,
                        .value = member.p,
                        .value_size = member.n};
        code = strata_write(s, &op, 1, 0, NULL, NULL);
        if (code == STRATA_OK)
            code = link_once(s, json_object_iter_key(at), task);
    }
    return code;
}

int partial_work_record(strata *s, const char *task, uint64_t began_ms, struct st_str message)
{
    message = partial_work_find(message);
    if (message.n == 0)
        return STRATA_OK;

    json_auto_t *rests = json_object();
    json_auto_t *added = json_object();
    ST_AUTO(st_buf_release) struct st_buf completed = st_buf_new();
    int code = read_rests(s, rests);
    if (code == STRATA_OK)
        code = list_completed(s, task, rests, &completed);
    if (code == STRATA_OK)
        code = drop_settled(s, rests);
    if (code == STRATA_OK)
        code = find_additions(s, task, began_ms, added);
    if (code == STRATA_OK)
        code = drop_settled(s, added);
    for (void *at = json_object_iter(added); at != NULL && code == STRATA_OK;
         at = json_object_iter_next(added, at))
        code = st_task_inherit(s, json_object_iter_key(at), task, began_ms);

    /* An earlier attempt may have left the same rest, and then failed the check. */
    if (code == STRATA_OK && json_object_size(added) == 0 && !has_rest(rests, task))
        code = add_asking_task(s, task, message, added);
    if (code == STRATA_OK)
        code = store_rest(s, task, added, &completed);
    return code == STRATA_OK ? partial_work_link(s, &(bool){false}) : code;
}
