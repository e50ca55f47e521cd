/* task_listed.c - the memory of the tasks that were found. See task_finder.h. */
#include "engine/markdown/task_finder.h"

#include <stdlib.h>

struct st_listed st_listed_new(size_t first)
{
    return (struct st_listed){
        .first = first,
        .title_end = first + 1,
        .end = first + 1,
        .notes = st_buf_new(),
        .depends = st_buf_new(),
        .blocks = st_buf_new(),
    };
}

void st_listed_release(struct st_listed *task)
{
    st_buf_release(&task->notes);
    st_buf_release(&task->depends);
    st_buf_release(&task->blocks);
}

struct st_listed *st_task_list_add(struct st_task_list *list, size_t first)
{
    if (!st_grow(&list->tasks, &list->cap, list->count + 1, sizeof *list->tasks)) {
        list->md->failed = true;
        return NULL;
    }
    list->tasks[list->count] = st_listed_new(first);
    list->roles[first].task = list->count + 1;
    return &list->tasks[list->count++];
}

void st_task_list_release(struct st_task_list *list)
{
    for (size_t i = 0; i < list->count; i++)
        st_listed_release(&list->tasks[i]);
    free(list->tasks);
    free(list->roles);
    free((void *)list->left_out);
    *list = (struct st_task_list){0};
}
