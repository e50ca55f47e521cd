/*
 * adopted_tasks.c - adds the new tasks of an adopted queue.
 *
 * A number is free if this copy has not yet counted up to it. One record takes all numbers up to the
 * highest that the file asks for, and as many more as the other tasks need. So later tasks count
 * above them.
 */
#include "api/files/views/adopted_tasks.h"

#include "api/files/recording/writers.h"
#include "api/files/views/view_task_edits.h"
#include "api/tasks/tasks.h"

#include <inttypes.h>
#include <stdio.h>

/* This many clashes are named: a notice is one line. */
#define CLASHES_NAMED_MAX 3

struct numbering {
    const struct st_new_tasks *new;
    uint64_t *numbers; /* for each new task */
    struct st_record record;
};

/* Runs under the append lock, so no other process takes a number meanwhile. */
static int choose_numbers(strata *s, void *arg)
{
    struct numbering *n = arg;
    struct st_tail tail;
    if (st_log_tail(&s->log, &tail) != ST_OK)
        return st_lib_fault(s, &s->log.fault);

    struct st_map taken = {0};
    uint64_t highest = tail.number;
    for (size_t i = 0; i < n->new->count; i++) {
        const uint64_t *wanted = &n->new->list[i].wanted;
        size_t *is_taken = st_map_at(&taken, 0, st_map_key(wanted));
        n->numbers[i] = *wanted > tail.number && !*is_taken ? *wanted : 0;
        *is_taken = true;
        if (n->numbers[i] > highest)
            highest = n->numbers[i];
    }
    for (size_t i = 0; i < n->new->count; i++)
        if (n->numbers[i] == 0)
            n->numbers[i] = ++highest;

    n->record.new_count = (uint32_t)(highest - tail.number);
    n->record.ops[0].new_entity = n->record.new_count;
    return st_map_release(&taken) ? STRATA_OK : st_lib_no_memory(s);
}

static int take_numbers(strata *s, struct numbering *n)
{
    struct st_op op = st_task_op(ST_OP_SET, NULL, "imported", ST_STR("yes"));
    n->record = st_task_record(s, &op, 1);
    int code =
        st_lib_append(s, &n->record, choose_numbers, n, STRATA_NO_FLUSH | ST_APPEND_SCREENED);
    n->record.ops = NULL;
    s->files->recorded = s->files->recorded || code == STRATA_OK;
    return code;
}

static void report_clashes(strata *s, const char *path, const struct st_new_tasks *new)
{
    ST_AUTO(st_buf_release) struct st_buf named = st_buf_new();
    size_t count = 0;
    for (size_t i = 0; i < new->count; i++) {
        const struct st_file_task *task = new->list[i].task;
        bool clashes = task->seq.n > 0 && !st_str_equal(task->seq, task->number);
        if (!clashes && !new->list[i].key_taken)
            continue;
        struct st_str name = clashes ? task->seq : st_str_of(task->planned->item.key);
        if (count++ < CLASHES_NAMED_MAX)
            st_buf_printf(&named, "%s%.*s is now %s", count > 1 ? ", " : "",
                          (int)st_text_cut(name, 24).n, name.p, task->number.p);
    }
    if (count > 0)
        st_lib_notice(s, "%s: %zu %s not free here: %.*s%s", path, count,
                      count == 1 ? "number or key was" : "numbers or keys were", (int)named.n,
                      named.p, count > CLASHES_NAMED_MAX ? ", ..." : "");
}

static int add_tasks(strata *s, const char *path, const struct st_new_tasks *new,
                     struct st_arena *arena)
{
    struct numbering n = {.new = new};
    n.numbers = st_arena_take(arena, new->count * sizeof *n.numbers);
    char(*entities)[ST_NUMBERED_SIZE + 1] = st_arena_take(arena, new->count * sizeof *entities);
    if (n.numbers == NULL || entities == NULL)
        return st_lib_no_memory(s);

    /* A number that was taken is never free again. So the tasks are checked first. */
    strata_task_imported imported;
    int code = strata_task_import(s, new->items, new->count, true, &imported);
    if (code == STRATA_OK)
        code = take_numbers(s, &n);
    if (code != STRATA_OK)
        return code;

    struct st_str suffix = st_str_of(s->log.identity.number_suffix);
    for (size_t i = 0; i < new->count; i++)
        st_task_id_text((struct st_task_id){n.numbers[i], suffix}, entities[i]);
    code = st_files_import(s, new->items, new->count, entities, &imported);
    if (code != STRATA_OK)
        return code;

    for (size_t i = 0; i < new->count; i++) {
        new->list[i].task->fate = ST_FATE_KNOWN;
        new->list[i].task->number = st_str_of(entities[i] + 1);
    }
    report_clashes(s, path, new);
    if (imported.unknown > 0)
        st_lib_notice(s, "%s: new lines name %" PRIu64 " %s not known", path, imported.unknown,
                      imported.unknown == 1 ? "task that is" : "tasks that are");
    return STRATA_OK;
}

int st_adopted_add_tasks(strata *s, const char *path, const struct st_new_tasks *new,
                         struct st_arena *arena)
{
    if (new->count == 0)
        return STRATA_OK;

    ST_AUTO(st_file_ops_release) struct st_file_ops none = {0};
    struct st_acting acting = st_act_as(s, st_view_presume_editor(s, path, &none));
    int code = add_tasks(s, path, new, arena);
    st_acting_end(&acting);
    return code;
}
