/* task_items.h - the tasks of an import, in the form that cli/cmd_import.c reads. */
#ifndef ST_FORMATS_TASK_ITEMS_H
#define ST_FORMATS_TASK_ITEMS_H

#include "formats/import.h"

struct task_items {
    struct import im;
    strata_task_item *list;
    const struct task_unread *unread;
    const char *error;
    size_t count, unread_count, error_line;
};

static inline int task_items_fill(struct task_items *t, int code)
{
    *t = (struct task_items){t->im,           t->im.tasks,      t->im.unread,
                             t->im.error,     t->im.task_count, t->im.unread_count,
                             t->im.error_line};
    return code;
}

#define task_beads_parse(t, bytes, n) task_items_fill(t, import_parse_beads(&(t)->im, bytes, n))
#define task_queue_parse(t, bytes, n) task_items_fill(t, import_parse_queue(&(t)->im, bytes, n))

static inline void task_items_release(struct task_items *t)
{
    import_release(&t->im);
}

#endif
