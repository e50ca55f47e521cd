/* task_items.c - what was read of another tracker's tasks, and the memory that it is in. */
#include "formats/task_items.h"
#include "store/system/alloc.h"

#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

void task_items_release(struct task_items *t)
{
    for (size_t i = 0; i < t->text_count; i++)
        free(t->texts[i]);
    free(t->texts);
    free(t->list);
    *t = (struct task_items){.count = 0};
}

void *task_items_memory(struct task_items *t, size_t size)
{
    if (!st_grow(&t->texts, &t->text_cap, t->text_count + 1, sizeof(*t->texts)))
        return NULL;
    void *p = calloc(1, size);
    if (p != NULL)
        t->texts[t->text_count++] = p;
    return p;
}

char *task_items_text(struct task_items *t, const char *p, size_t n)
{
    char *copy = task_items_memory(t, n + 1);
    if (copy != NULL && n > 0)
        memcpy(copy, p, n);
    return copy;
}

strata_task_item *task_items_add(struct task_items *t)
{
    if (!st_grow(&t->list, &t->cap, t->count + 1, sizeof(*t->list)))
        return NULL;
    strata_task_item *item = &t->list[t->count++];
    *item = (strata_task_item){.priority = STRATA_PRIORITY_NONE};
    return item;
}

int task_items_fail(struct task_items *t, int code, size_t line, const char *format, ...)
{
    va_list args;
    va_start(args, format);
    (void)vsnprintf(t->error, sizeof(t->error), format, args);
    va_end(args);
    t->error_line = line;
    return code;
}
