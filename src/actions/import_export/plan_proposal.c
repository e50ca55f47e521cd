/* plan_proposal.c - see plan_proposal.h. Texts stay texts: no mark or field in them has a meaning. */
#include "actions/import_export/plan_proposal.h"

#include "actions/output/json.h"
#include "engine/causal/task.h"
#include "engine/markdown/task_words.h"

/* More than a digest has. Bytes. */
#define DIGEST_SIZE_MAX 32

bool import_has_proposal(struct st_str text)
{
    return st_text_find(text, "\"" PROPOSAL_MARK "\"") != NULL;
}

bool import_is_proposal(struct st_str text)
{
    return st_text_starts(st_text_trim(text, " \t\r\n"), "{") && import_has_proposal(text);
}

int proposal_priority(const json_t *value)
{
    json_int_t number = json_integer_value(value);
    if (json_is_integer(value) && number >= 0 && number <= ST_PRIORITY_MAX)
        return (int)number;
    return json_string_length(value) > 0 ? st_word_priority(st_str_of(json_string_value(value)))
                                         : STRATA_PRIORITY_NONE;
}

static void check_members(struct import *im, json_t *object, const char *name, const char *allowed)
{
    const char *key;
    json_t *value;
    json_object_foreach(object, key, value)
    {
        if (!st_text_lists(st_str_of(allowed), ' ', st_str_of(key)))
            import_fail(im, STRATA_INVALID, "%.60s has the unknown member `%.40s`; it may have: %s",
                        name, key, allowed);
    }
}

/* The import owns the result. */
static struct st_str read_text(struct import *im, const json_t *object, const char *name,
                               const char *key)
{
    const json_t *value = json_object_get(object, key);
    if (json_is_string(value))
        return st_str_of(json_string_value(value));

    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    bool is_sound = value == NULL || json_is_array(value);
    for (size_t i = 0; i < json_array_size(value); i++) {
        const char *line = json_string_value(json_array_get(value, i));
        is_sound &= line != NULL;
        st_buf_add_text(&text, i > 0 ? "\n" : "");
        st_buf_add_str(&text, st_str_of(line));
    }

    if (!is_sound)
        import_fail(im, STRATA_INVALID, "`%s` of %.60s must be a list of texts", key, name);
    (void)import_allocated(im, !text.failed);
    return st_str_of(import_keep(im, st_buf_str(&text)));
}

static const char *read_person(const json_t *person)
{
    if (person == NULL || json_is_false(person) || json_is_null(person))
        return NULL;
    return json_string_length(person) > 0 ? json_string_value(person) : PROPOSAL_ANY_DECISION;
}

static void read_task(struct import *im, json_t *task, const struct st_map *ids)
{
    const char *id = out_json_get(task, "id");
    const json_t *needs = json_object_get(task, "needs");
    check_members(im, task, id, "id title needs person priority channel files lines headings text");
    const json_t *priority = json_object_get(task, "priority");
    if (priority != NULL && !json_is_null(priority) && proposal_priority(priority) < 0)
        import_fail(im, STRATA_INVALID, "`priority` of %.60s must be a number from 0 to 4", id);
    if (needs != NULL && !json_is_array(needs))
        import_fail(im, STRATA_INVALID, "`needs` of %.60s must be a list of ids", id);

    size_t count = json_array_size(needs);
    const char **depends = st_arena_take(&im->texts, (count + 1) * sizeof *depends);
    if (!import_allocated(im, depends != NULL) || depends == NULL)
        return;

    for (size_t i = 0; i < count; i++) {
        const char *need = json_string_value(json_array_get(needs, i));
        depends[i] = need != NULL ? need : "";
        if (st_map_get(ids, 0, st_str_of(depends[i])) == 0)
            import_fail(im, STRATA_INVALID, "%.60s needs `%.60s`, but no task has that id", id,
                        depends[i]);
    }

    struct import_step step = {
        .key = id,
        .title = out_json_get(task, "title"),
        .text = read_text(im, task, id, "text"),
        .headings = read_text(im, task, id, "headings"),
        .depends = depends,
        .depends_count = count,
        .priority = proposal_priority(priority),
        .channel = read_text(im, task, id, "channel"),
        .person = read_person(json_object_get(task, "person")),
    };
    if (im->code == STRATA_OK)
        (void)import_add_step(im, &step);
}

static void read_tasks(struct import *im, const json_t *tasks)
{
    struct st_map ids = {0};
    for (size_t i = 0; i < json_array_size(tasks); i++) {
        const json_t *task = json_array_get(tasks, i);
        if (out_json_get(task, "id")[0] == '\0' || out_json_get(task, "title")[0] == '\0')
            import_fail(im, STRATA_INVALID, "entry %zu of `tasks` needs an `id` and a `title`",
                        i + 1);
        *st_map_at(&ids, 0, st_str_of(out_json_get(task, "id"))) = 1;
    }

    for (size_t i = 0; i < json_array_size(tasks) && im->code == STRATA_OK; i++)
        read_task(im, json_array_get(tasks, i), &ids);
    (void)import_allocated(im, st_map_release(&ids));
}

/* People edit this as they like, so anything that is no line is skipped. */
static void read_left_out(struct import *im, const json_t *parts)
{
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    for (size_t i = 0; i < json_array_size(parts); i++) {
        const json_t *lines = json_object_get(json_array_get(parts, i), "text");
        for (size_t k = 0; k < json_array_size(lines); k++)
            st_buf_add_line(&text, st_str_of(json_string_value(json_array_get(lines, k))));
    }
    (void)import_allocated(im, !text.failed);
    im->left_out = st_str_of(import_keep(im, st_buf_str(&text)));
}

int import_parse_proposal(struct import *im, const char *text, size_t n)
{
    json_error_t error;
    json_auto_t *root = json_loadb(n > 0 ? text : "", n, JSON_REJECT_DUPLICATES, &error);
    im->line = root == NULL && error.line > 0 ? (size_t)error.line : 0;
    if (root == NULL)
        return import_fail(im, STRATA_INVALID,
                           "a proposal must be plain JSON, without comments: %s", error.text);

    const json_t *tasks = json_object_get(root, "tasks");
    const char *plan = out_json_get(root, "plan");
    if (json_integer_value(json_object_get(root, PROPOSAL_MARK)) != PROPOSAL_VERSION)
        return import_fail(im, STRATA_INVALID, "this Strata reads only a proposal with \"%s\": %d",
                           PROPOSAL_MARK, PROPOSAL_VERSION);
    if (!json_is_array(tasks) || plan[0] == '\0')
        return import_fail(im, STRATA_INVALID,
                           "a proposal needs the name of its `plan`, and a list of `tasks`");

    check_members(im, root, "the proposal",
                  PROPOSAL_MARK " plan digest tasks common left_out replaces");
    im->plan = import_keep(im, st_str_of(plan));
    im->digest =
        import_keep(im, st_text_cut(st_str_of(out_json_get(root, "digest")), DIGEST_SIZE_MAX));
    import_set_common(im, read_text(im, root, "the proposal", "common"));
    im->replaces = read_text(im, root, "the proposal", "replaces");
    read_left_out(im, json_object_get(root, "left_out"));
    read_tasks(im, tasks);
    return im->code;
}
