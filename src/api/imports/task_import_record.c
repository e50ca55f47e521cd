/* task_import_record.c - collects the operations of an import, and writes them as records. */
#include "api/imports/task_import.h"

#include "api/tasks/task_duplicates.h"
#include "base/util/text_scan.h"

/* Bytes of values in one record; escaped they are at most twice as many. */
#define RECORD_BYTES (200u * 1024)
/* If a task would bring a record above this many operations, a new record begins. */
#define RECORD_OPS (ST_RECORD_OPS_MAX - 64)
/* The operations of one task, apart from its links. */
#define TASK_OPS_MAX 20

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

int st_import_make_room(struct task_import *m, size_t link_count)
{
    struct st_record r;
    bool fits = m->op_count + link_count + TASK_OPS_MAX <= RECORD_OPS && m->bytes <= RECORD_BYTES;
    return m->op_count == 0 || fits ? STRATA_OK : st_import_write_record(m, 0, &r);
}

int st_import_write_if_full(struct task_import *m)
{
    struct st_record r;
    bool is_full = m->op_count >= RECORD_OPS || m->bytes > RECORD_BYTES + STRATA_VALUE_SIZE_MAX;
    return is_full ? st_import_write_record(m, 0, &r) : STRATA_OK;
}

void st_import_add_op(struct task_import *m, enum st_op_kind kind, const char *entity,
                      const char *attribute, struct st_str value)
{
    m->ops[m->op_count++] = st_task_op(kind, entity, attribute, value);
    m->bytes += value.n + 100;
}

void st_import_add_text(struct task_import *m, const char *entity, const char *attribute,
                        struct st_str value)
{
    if (value.n > 0)
        st_import_add_op(m, ST_OP_SET, entity, attribute, value);
}

void st_import_add_dated(struct task_import *m, const char *entity, const char *attribute,
                         struct st_str stored, struct st_str value)
{
    (void)st_take_until(&stored, ' ');
    if (st_str_equal(stored, value))
        return;

    const struct st_env *env = m->s->log.env;
    char now[ST_TIME_SIZE] = "";
    (void)st_task_time(env->wall_ms(env->ctx), now);
    ST_AUTO(st_buf_release) struct st_buf dated = st_buf_new();
    st_buf_printf(&dated, "%s %.*s", now, (int)value.n, value.p);
    m->lacks_memory |= dated.failed;
    st_import_add_text(m, entity, attribute, st_import_keep(m, st_buf_str(&dated)));
}

void st_import_add_link(struct task_import *m, enum st_op_kind kind, const char *entity,
                        const char *attribute, const char *target)
{
    st_import_add_op(m, kind, entity, attribute, st_str_of(target));
    m->ops[m->op_count - 1].value_kind = ST_VALUE_LINK;
}

const char *st_import_target_of(struct task_import *m, const char *key)
{
    const struct imported *on = *st_import_slot(m, key);
    if (on != NULL)
        return on->entity;

    char entity[ST_NUMBERED_SIZE + 1];
    bool is_found = st_import_find_outside(m, key, entity) == ST_OK;
    return is_found ? st_import_keep(m, st_str_of(entity)).p : NULL;
}
