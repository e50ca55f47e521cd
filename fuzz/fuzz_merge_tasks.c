/* fuzz_merge_tasks.c - any bytes as three texts, with a byte 0x1e between them: for a merge of ticks, for the
 * matching of tasks, and as a stored base. A merge of ticks changes nothing else, and partners are mutual. */
#include "base/util/text_scan.h"
#include "engine/merge/checkboxes.h"
#include "engine/merge/task_match.h"
#include "engine/merge/task_merge.h"

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t n);

#define TASKS_MAX 8

static void try_ticks(struct st_str base, struct st_str a, struct st_str b)
{
    ST_AUTO(st_buf_release) struct st_buf out = st_buf_new();
    if (st_ticks_merge(base, a, b, &out))
        ST_ASSERT(st_same_but_ticks(st_buf_str(&out), a) || st_same_but_ticks(st_buf_str(&out), b));
    if (st_same_but_ticks(a, b))
        ST_ASSERT(st_hash_but_ticks(a) == st_hash_but_ticks(b));
}

/* A semicolon ends a task, whose first line is its title. */
static size_t read_tasks(struct st_str text, struct st_match_task tasks[TASKS_MAX])
{
    size_t count = 0;
    for (; text.n > 0 && count < TASKS_MAX; count++) {
        tasks[count] = (struct st_match_task){.text = st_take_until(&text, ';')};
        tasks[count].title = st_take_until(&tasks[count].text, '\n');
    }
    return count;
}

static void check_heir(void *arg, size_t old_index, size_t new_index)
{
    const struct st_match_lists *lists = arg;
    ST_ASSERT(lists->old[old_index].partner != new_index + 1);
}

static void try_match(struct st_str before, struct st_str after, bool by_model)
{
    struct st_match_task old[TASKS_MAX], new[TASKS_MAX];
    struct st_match_lists lists = {old, new, read_tasks(before, old), read_tasks(after, new),
                                   by_model};
    ST_ASSERT(st_tasks_match(lists) && st_tasks_find_heirs(lists, check_heir, &lists));
    for (size_t i = 0; i < lists.old_count; i++)
        ST_ASSERT(old[i].partner == 0 || new[old[i].partner - 1].partner == i + 1);
}

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t n)
{
    struct st_str rest = {(const char *)bytes, n};
    struct st_str base = st_take_until(&rest, 0x1e);
    struct st_str ours = st_take_until(&rest, 0x1e);
    try_ticks(base, ours, rest);
    try_match(ours, rest, n % 2 == 0);

    struct st_arena memory = {0};
    ST_ASSERT(st_task_base_read(base, &memory, &(struct st_task_base){0}));
    st_arena_reset(&memory);
    return 0;
}
