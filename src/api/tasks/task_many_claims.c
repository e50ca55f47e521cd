/* task_many_claims.c - see task_many_claims.h. */
#include "api/tasks/task_many_claims.h"

#include "api/coordination/ledger_access.h"

struct crowd_reading {
    struct st_buf *names;
    size_t count;
};

static enum st_code add_name(void *arg, struct st_str place, struct st_str name)
{
    struct crowd_reading *r = arg;
    (void)place;
    st_buf_add(r->names, name.p, name.n + 1);
    r->count++;
    return r->names->failed ? ST_NO_MEMORY : ST_OK;
}

static size_t read_names(strata *s, struct st_buf *names)
{
    struct crowd_reading r = {.names = names};
    if (st_lib_ledger_open(s) != STRATA_OK || st_ledger_peek(s->ledger) != ST_OK)
        return 0;

    enum st_code code = st_claim_names_each(st_ledger_rules(s->ledger), ST_STR(""), add_name, &r);
    st_ledger_end(s->ledger);
    return code == ST_OK ? r.count : 0;
}

void st_crowd_read(strata *s, struct st_crowd *out)
{
    strata_error kept = s->error;
    *out = (struct st_crowd){.names = st_buf_new()};
    size_t count = read_names(s, &out->names);
    s->error = kept;
    if (count <= ST_CROWD_MIN)
        return;

    for (struct st_str rest = st_buf_str(&out->names); rest.n > 0;) {
        struct st_task_id id;
        if (st_task_id_parse(st_take_until(&rest, '\0'), &id))
            *st_map_at(&out->tasks, (size_t)id.number, id.suffix) = 1;
    }
}

bool st_crowd_has(const struct st_crowd *crowd, struct st_task_id id)
{
    return st_map_get(&crowd->tasks, (size_t)id.number, id.suffix) != 0;
}

void st_crowd_release(struct st_crowd *crowd)
{
    (void)st_map_release(&crowd->tasks); /* a task that found no room was only looked at closely */
    st_buf_release(&crowd->names);
}
