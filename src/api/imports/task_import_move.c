/* task_import_move.c - lets the tasks of a plan follow its file, also those that the import lacks. */
#include "api/imports/task_import.h"

#include "base/util/text_scan.h"

#include <stdlib.h>

/* Tasks in one record. Each takes a name of a few hundred bytes at most. */
#define RECORD_TASKS_MAX 200

struct moved_tasks {
    const char *former_name;
    char (*entities)[ST_NUMBERED_SIZE + 1];
    size_t count, cap;
    bool failed; /* out of memory */
};

static int take_task(void *arg, const strata_attribute *a)
{
    struct moved_tasks *moved = arg;
    struct st_str origin = st_str_of(a->shown != NULL ? a->shown->value : NULL);
    bool is_of_plan = st_take_text(&origin, ST_IMPORTED_FROM) &&
                      st_str_equal(origin, st_str_of(moved->former_name));
    if (a->entity[0] != '#' || !is_of_plan)
        return 0;

    moved->failed |=
        !st_grow(&moved->entities, &moved->cap, moved->count + 1, sizeof *moved->entities);
    if (!moved->failed)
        (void)snprintf(moved->entities[moved->count++], sizeof *moved->entities, "%s", a->entity);
    return 0;
}

static int write_names(struct task_import *m, const struct moved_tasks *moved)
{
    int code = st_lib_begin(m->s);
    if (code != STRATA_OK)
        return code;

    for (size_t i = 0; i < moved->count && code == STRATA_OK; i++) {
        struct st_record r;
        m->ops[m->op_count++] =
            st_task_op(ST_OP_SET, moved->entities[i], "imported", st_str_of(m->from));
        if (m->op_count == RECORD_TASKS_MAX || i + 1 == moved->count)
            code = st_import_write_record(m, 0, &r);
    }
    st_lib_end(m->s);
    return code;
}

int st_import_move(struct task_import *m)
{
    /* A dry run writes no name, so its tasks are those of the former one. */
    if (m->plan.dry_run) {
        m->plan.name = m->former_name;
        return STRATA_OK;
    }

    struct moved_tasks moved = {.former_name = m->former_name};
    strata_fact_query query = {.size = sizeof query, .attribute = "imported"};
    int code = strata_fact_each(m->s, &query, take_task, &moved);
    if (code == STRATA_OK)
        code = moved.failed ? st_lib_no_memory(m->s) : write_names(m, &moved);
    free(moved.entities);
    return code;
}
