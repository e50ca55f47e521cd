/* run_chosen_tasks.c - see run_chosen_tasks.h. */
#include "frontends/cli/run/run_chosen_tasks.h"

struct chosen_tasks {
    struct cli *c;
    json_t *is_group; /* by id, in the order in which they were found */
    const char *waiting;
};

static int choose(void *arg, const strata_task *t)
{
    struct chosen_tasks *chosen = arg;
    out_need_memory(json_object_set_new(chosen->is_group, t->id, json_boolean(t->group)) == 0);
    return STRATA_OK;
}

/* "2,5" */
static int choose_typed(struct chosen_tasks *chosen, struct st_str list)
{
    struct cli *c = chosen->c;
    do {
        struct st_str name = st_take_until(&list, ',');
        strata_task t;
        int code = strata_task_get(c->s, cli_format(c, "%.*s", (int)name.n, name.p), &t);
        if (code != STRATA_OK)
            return code;

        if (t.finished && !cli_given(c, &opt_work_link))
            cli_note(c, "task %s has ended; to run it again: strata reopen %s", t.id, t.id);
        (void)choose(chosen, &t);
    } while (list.n > 0);
    return STRATA_OK;
}

/* A subtask joins the end of the object, so the loop also reaches nested groups. */
static int choose_subtasks(struct chosen_tasks *chosen)
{
    int code = STRATA_OK;
    void *at = json_object_iter(chosen->is_group);
    for (; at != NULL && code == STRATA_OK; at = json_object_iter_next(chosen->is_group, at)) {
        strata_task_query query = {
            .size = sizeof query, .view = STRATA_TASKS_ALL, .parent = json_object_iter_key(at)};
        if (json_is_true(json_object_iter_value(at)))
            code = strata_task_each(chosen->c->s, &query, choose, chosen);
    }
    return code;
}

static int warn_if_left_out(void *arg, const strata_task *t)
{
    const struct chosen_tasks *chosen = arg;
    if (json_object_get(chosen->is_group, t->id) == NULL)
        cli_warn(chosen->c, "task %s waits for task %s, which --task leaves out", chosen->waiting,
                 t->id);
    return STRATA_OK;
}

int run_find_chosen_tasks(struct cli *c, struct work_settings *settings)
{
    if (settings->tasks == NULL)
        return 0;

    json_auto_t *found = json_object();
    struct chosen_tasks chosen = {.c = c, .is_group = found};
    int code = STRATA_OK;
    for (const char *const *typed = settings->tasks; *typed != NULL && code == STRATA_OK; typed++)
        code = choose_typed(&chosen, st_str_of(*typed));
    if (code == STRATA_OK)
        code = choose_subtasks(&chosen);
    if (code != STRATA_OK)
        return cli_fail(c, code);

    const char **id = work_new_words(c, json_object_size(found));
    settings->tasks = id;
    for (void *at = json_object_iter(found); at != NULL; at = json_object_iter_next(found, at)) {
        chosen.waiting = cli_format(c, "%s", json_object_iter_key(at));
        *id++ = chosen.waiting;
        if (!cli_given(c, &opt_work_link))
            (void)strata_task_waits_for(c->s, chosen.waiting, STRATA_AFTER_MAX, warn_if_left_out,
                                        &chosen);
    }
    return 0;
}
