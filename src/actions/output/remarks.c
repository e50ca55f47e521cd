/* remarks.c - see remarks.h. */
#include "actions/output/remarks.h"

#include "actions/output/print_lines.h"
#include "actions/output/task_output.h"
#include "base/util/text_scan.h"
#include "engine/core/own_entities.h"

/* With the NUL. */
#define REMARK_SIZE 1000

void remark_write(strata *s, const char *task, const char *kind, const char *text)
{
    char attribute[STRATA_NAME_SIZE_MAX + 1];
    char line[REMARK_SIZE];
    (void)snprintf(attribute, sizeof attribute, "%s %s", kind, task);
    (void)out_clean(text != NULL ? text : "", line, sizeof line);

    /* Another run may have written it. A write replaces only what its writer has read. */
    strata_attribute before = {0};
    (void)strata_fact_get(s, ST_REMARKS_ENTITY, attribute, 0, &before);
    if (text == NULL && !before.present && !before.pending)
        return;

    strata_op op = {.kind = text != NULL ? STRATA_SET : STRATA_UNSET,
                    .entity = ST_REMARKS_ENTITY,
                    .attribute = attribute,
                    .value = line,
                    .value_size = strlen(line)};
    (void)strata_write(s, &op, 1, STRATA_NO_FLUSH, NULL, NULL);
}

struct st_str remark_read(strata *s, const char *task, const char *kind)
{
    char attribute[STRATA_NAME_SIZE_MAX + 1];
    (void)snprintf(attribute, sizeof attribute, "%s %s", kind, task);

    strata_attribute remark;
    int code = strata_fact_get(s, ST_REMARKS_ENTITY, attribute, 0, &remark);
    return st_str_of(code == STRATA_OK && remark.shown != NULL ? remark.shown->value : "");
}

json_t *remark_repositories(strata *s, const char *task)
{
    json_t *list = NULL;
    for (struct st_str rest = remark_read(s, task, REMARK_REPOSITORIES); rest.n > 0;) {
        struct st_str commit = st_line_trim(st_take_until(&rest, ','));
        struct st_str name = st_take_until(&commit, ' ');
        json_t *entry =
            json_pack("{s:s%,s:s%}", "name", name.p, name.n, "commit", commit.p, commit.n);
        list = out_json_append(list != NULL ? list : json_array(), entry);
    }
    return list;
}

void remarks_note(json_t *remarks, const strata_event *e)
{
    if (e->kind != STRATA_SET || strcmp(e->entity, ST_REMARKS_ENTITY) != 0)
        return;

    char line[REMARK_SIZE];
    struct st_str task = st_str_of(e->attribute);
    struct st_str kind = st_take_until(&task, ' ');
    if (task.n == 0 || st_str_equal(kind, ST_STR(REMARK_REPOSITORIES)))
        return;

    json_t *remark = json_pack("{s:o,s:s%,s:s}", "seq", out_json_task_name(task.p), "kind", kind.p,
                               kind.n, "text", out_clean(e->value, line, sizeof line));
    (void)json_object_set_new(remarks, e->attribute, remark);
}

struct fresh_failure_search {
    const char *target;
    json_t *texts;
};

static int note_failure(void *arg, const strata_attribute *a)
{
    const struct fresh_failure_search *search = arg;
    struct st_str task = st_str_of(a->attribute);
    if (!st_take_text(&task, REMARK_FRESH_FAILED " "))
        return 1;

    /* If another clone has removed it concurrently, it stands until the next verdict replaces both writes. */
    for (size_t i = 0; i < a->count; i++) {
        struct st_str rest = st_str_of(a->items[i].value);
        struct st_str target = st_take_until(&rest, ' ');
        bool is_wanted = search->target == NULL || st_str_equal(target, st_str_of(search->target));
        if (is_wanted && target.n > 0)
            (void)json_object_set_new(search->texts, task.p, json_string(a->items[i].value));
    }
    return 0;
}

int remarks_find_fresh_failures(strata *s, const char *target, json_t *texts)
{
    strata_fact_query query = {.size = sizeof query,
                               .entity = ST_REMARKS_ENTITY,
                               .after_entity = ST_REMARKS_ENTITY,
                               .after_attribute = REMARK_FRESH_FAILED,
                               .with_absent = true};
    return strata_fact_each(s, &query, note_failure, &(struct fresh_failure_search){target, texts});
}

struct fresh_failure remark_failure_of(const json_t *text)
{
    struct fresh_failure failure = {.commit = "unknown"};
    const char *line = json_string_value(text);
    (void)snprintf(failure.target, sizeof failure.target, "%.*s", (int)strcspn(line, " "), line);
    (void)sscanf(line, "%*s (%40[0-9a-f]", failure.commit);
    return failure;
}

void remarks_add_fresh_checks(strata *s, json_t *report, json_t *remarks)
{
    json_auto_t *by_text = json_object();
    json_auto_t *all = json_copy(remarks);
    for (void *at = json_object_iter(all); at != NULL; at = json_object_iter_next(all, at)) {
        const json_t *remark = json_object_iter_value(at);
        const char *text = out_json_get(remark, "text");
        bool has_failed = strcmp(out_json_get(remark, "kind"), REMARK_FRESH_FAILED) == 0;
        if (!has_failed && strcmp(out_json_get(remark, "kind"), REMARK_FRESH_UNKNOWN) != 0)
            continue;

        const char *attribute = json_object_iter_key(at);
        (void)json_object_del(remarks, attribute);
        strata_attribute now;
        if (strata_fact_get(s, ST_REMARKS_ENTITY, attribute, 0, &now) == STRATA_NOT_FOUND)
            continue;

        if (json_object_get(by_text, text) == NULL)
            (void)json_object_set_new(
                by_text, text,
                json_pack("{s:b,s:s,s:[]}", "failed", has_failed, "text", text, "tasks"));
        json_t *tasks = json_object_get(json_object_get(by_text, text), "tasks");
        out_need_memory(json_array_append(tasks, json_object_get(remark, "seq")) == 0);
    }

    json_auto_t *list = json_array();
    for (void *at = json_object_iter(by_text); at != NULL; at = json_object_iter_next(by_text, at))
        list = out_json_append(list, json_incref(json_object_iter_value(at)));
    if (json_array_size(list) > 0)
        out_need_memory(json_object_set(report, "fresh_checks", list) == 0);
}

void remarks_add(json_t *report, json_t *remarks, size_t limit)
{
    if (json_object_size(remarks) == 0)
        return;

    json_t *list = json_array();
    for (void *at = json_object_iter(remarks); at != NULL; at = json_object_iter_next(remarks, at))
        if (limit == 0 || json_array_size(list) < limit)
            list = out_json_append(list, json_incref(json_object_iter_value(at)));

    json_t *all =
        json_pack("{s:I,s:o}", "count", (json_int_t)json_object_size(remarks), "tasks", list);
    out_need_memory(json_object_set_new(report, "remarks", all) == 0);
}
