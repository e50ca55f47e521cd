/* task_import_record.c - collects the operations of an import, and writes them as records. */
#include "api/imports/task_import.h"

#include "api/tasks/task_duplicates.h"

/* Bytes of values in one record; escaped they are at most twice as many. */
#define RECORD_BYTES (200u * 1024)
/* If a task would bring a record above this many operations, a new record begins. */
#define RECORD_OPS (ST_RECORD_OPS_MAX - 64)

int st_import_write_record(struct task_import *m, uint32_t new_count, struct st_record *r)
{
    *r = st_task_record(m->s, m->ops, m->op_count);
    r->new_count = new_count;
    m->op_count = m->bytes = 0;
    if (m->plan.dry_run || r->op_count == 0)
        return STRATA_OK;

    /* A new task has no twin here yet, and no rule of landing to escape. Looking for either would bring
     * the index up to date after each record, and on a full disk that means reading the whole import
     * again. */
    int code = STRATA_OK;
    unsigned flags = STRATA_NO_FLUSH | ST_APPEND_BY(ST_BY_DECREE);
    if (m->changes_known_task)
        code = st_twins_before_record(m->s, r->ops, r->op_count);
    else
        flags |= ST_APPEND_UNGUARDED;
    m->changes_known_task = false;

    if (code == STRATA_OK)
        code = st_lib_append(m->s, r, NULL, NULL, flags);
    m->last = r->dot;
    m->out->records += code == STRATA_OK;
    return code;
}

int st_import_make_room(struct task_import *m, const strata_task_item *t)
{
    struct st_record r;
    bool fits = m->op_count + t->link_count + 16 <= RECORD_OPS && m->bytes <= RECORD_BYTES;
    return m->op_count == 0 || fits ? STRATA_OK : st_import_write_record(m, 0, &r);
}

int st_import_write_if_full(struct task_import *m)
{
    struct st_record r;
    return m->op_count >= RECORD_OPS ? st_import_write_record(m, 0, &r) : STRATA_OK;
}

void st_import_add_text(struct task_import *m, size_t item, const char *attribute,
                        struct st_str value)
{
    if (value.p == NULL || value.n == 0)
        return;
    m->ops[m->op_count++] = st_task_op(ST_OP_SET, m->tasks[item].entity, attribute, value);
    m->bytes += value.n + 100;
}

const char *st_import_target_of(struct task_import *m, const char *key,
                                char room[ST_NUMBERED_SIZE + 1])
{
    const struct imported *on = *st_import_slot(m, key);
    if (on != NULL)
        return on->entity;
    return st_import_find_outside(m, key, room) == ST_OK ? room : NULL;
}

void st_import_add_link(struct task_import *m, size_t item, enum st_op_kind kind,
                        const char *attribute, const char *key)
{
    struct imported *t = &m->tasks[item];
    const char *target = st_import_target_of(m, key, m->targets[m->op_count]);
    if (target == NULL) {
        m->out->unknown++;
        if (t->unknown == NULL && strcmp(attribute, "depends") == 0)
            t->unknown = key;
        return;
    }

    m->ops[m->op_count] = st_task_op(kind, t->entity, attribute, st_str_of(target));
    m->ops[m->op_count++].value_kind = ST_VALUE_LINK;
    m->bytes += 150;
}
