/*
 * kind_key.c - the cases of keys that two copies have added: work began on both tasks, or their
 * titles differ. engine/causal/task_same_key.h has the rules.
 */
#include "actions/pending/cases_internal.h"

#include "actions/output/task_output.h"
#include "base/os/utf8_snprintf.h"

#include <string.h>

struct task_name {
    char text[STRATA_TASK_SIZE];
};

/* In JSON, a name without a suffix is a number. */
static struct task_name name_of(const json_t *task)
{
    struct task_name name;
    const json_t *seq = json_object_get(task, "seq");
    if (json_is_integer(seq))
        (void)snprintf(name.text, sizeof name.text, "%" JSON_INTEGER_FORMAT,
                       json_integer_value(seq));
    else
        (void)snprintf(name.text, sizeof name.text, "%s", out_json_get(task, "seq"));
    return name;
}

/* --- finding ---------------------------------------------------------------------------------- */

/* The tasks of each key, by that key. */
static int note_task(void *keys, const strata_task *t)
{
    if (json_object_get(keys, t->key) == NULL)
        (void)json_object_set_new(keys, t->key, json_pack("{s:[],s:I}", "tasks", "since", 0LL));

    json_t *entry = json_object_get(keys, t->key);
    json_t *task = out_json_set(out_json_task(t, true), "finished", json_boolean(t->finished));
    if (json_array_append_new(json_object_get(entry, "tasks"), task) != 0)
        return STRATA_NO_MEMORY;

    json_t *since = json_object_get(entry, "since");
    if ((json_int_t)t->created_ms > json_integer_value(since))
        (void)json_integer_set(since, (json_int_t)t->created_ms);
    if (strata_task_value(t, "same_as")[0] != '\0')
        (void)json_object_set_new(entry, "twice", json_true());
    return STRATA_OK;
}

static int add_case(struct case_search *all, const char *key, const json_t *entry)
{
    json_t *tasks = json_object_get(entry, "tasks");
    struct task_name first = name_of(json_array_get(tasks, 0));
    struct task_name second = name_of(json_array_get(tasks, 1));
    bool twice = json_object_get(entry, "twice") != NULL;
    json_t *title = twice ? out_json_line("work on the key %s began twice, as %s and %s", key,
                                          first.text, second.text)
                          : out_json_line("the tasks %s and %s differ, but have the key %s",
                                          first.text, second.text, key);

    uint64_t since_ms = (uint64_t)json_integer_value(json_object_get(entry, "since"));
    return case_add(all, CASE_KEY, NULL, first.text, since_ms, title,
                    json_pack("{s:s,s:b,s:O}", "key", key, "twice", twice, "tasks", tasks));
}

int key_cases_find(struct case_search *all)
{
    json_auto_t *keys = json_object();
    int code = keys != NULL ? strata_task_disputes(all->s, note_task, keys) : STRATA_NO_MEMORY;
    for (void *at = json_object_iter(keys); at != NULL && code == STRATA_OK;
         at = json_object_iter_next(keys, at))
        code = add_case(all, json_object_iter_key(at), json_object_iter_value(at));
    return code;
}

/* --- describing ------------------------------------------------------------------------------- */

static void show_task(struct found_case *c, const json_t *task)
{
    char label[STRATA_TASK_SIZE + 48];
    st_format_whole(label, sizeof label, "task %s (%.32s)", name_of(task).text,
                    out_json_get(task, "state"));
    case_show(c, label, out_json_get(task, "title"));
    case_show(c, "result", out_json_get(task, "result"));
    case_show(c, "reason", out_json_get(task, "reason"));
    case_show(c, "checkpoint", out_json_get(task, "checkpoint"));
}

/* `number` tells the answers of one command apart. */
static void offer(struct found_case *c, const char *command, size_t number, const char *id,
                  const char *words)
{
    char name[32], label[STRATA_TASK_SIZE + 48];
    (void)snprintf(name, sizeof name, "%s-%zu", command, number);
    st_format_whole(label, sizeof label, "%s %s", words, id);

    struct case_answer answer = {.name = name, .label = label, .call = {.command = {command}}};
    answer.call.subject = id;
    case_offer(c, (struct case_answer[]){answer, {0}});
}

int key_case_describe(strata *s, struct found_case *c)
{
    const json_t *tasks = json_object_get(c->evidence, "tasks");
    bool twice = json_is_true(json_object_get(c->evidence, "twice"));
    for (size_t i = 0; i < json_array_size(tasks); i++) {
        const json_t *task = json_array_get(tasks, i);
        struct task_name name = name_of(task);
        show_task(c, task);

        strata_landing landing;
        bool is_landing = json_is_true(json_object_get(task, "landing"));
        if (is_landing && strata_landing_get(s, name.text, &landing) == STRATA_OK)
            case_show(c, "commit", landing.commit);

        offer(c, "keep", i + 1, name.text,
              twice ? "Use the work of task" : "Keep all; the key refers to");
        if (!json_is_true(json_object_get(task, "finished")))
            offer(c, "cancel", i + 1, name.text, "Cancel");
    }

    const char *meanwhile =
        twice ? "Lists show one task, and all results are kept."
              : "Agents get each of these tasks, and the key refers to none of them.";
    case_say_meanwhile(c, meanwhile);
    return STRATA_OK;
}
