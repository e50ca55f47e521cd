/* recurring_write.c - what adding and changing a task has to do for a recurring task. */
#include "api/recurring/recurring.h"

#include <stdio.h>

/* Models fill the arguments that they do not need with "" or 0. For a plain task, that is no change. */
static bool changes_schedule(const struct st_task_draft *d, bool recurs)
{
    for (enum st_field_id field = ST_TASK_FIELD_EVERY; field <= ST_TASK_FIELD_LATE_MS; field++)
        if (recurs ? st_draft_has(d, field) : st_draft_sets(d, field))
            return true;
    return false;
}

/* The task before the change. */
struct task_before {
    bool recurs, is_occurrence;
};

static int read_before(strata *s, const char *entity, struct task_before *out)
{
    int code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;

    struct st_attribute a;
    struct st_str every;
    enum st_code got = st_task_shown(s, entity, "every", &every, &a);
    out->recurs = every.n > 0;

    struct st_task_id id;
    out->is_occurrence = st_task_id_parse(st_str_of(entity), &id) && st_is_occurrence(id);
    return st_lib_end_with(s, got);
}

static int check_times(const struct st_task_draft *d)
{
    ST_AUTO(st_recurring_release) struct st_recurring recurring = {.runs = false};
    if (st_draft_sets(d, ST_TASK_FIELD_EVERY))
        st_recurring_parse(&recurring, d->values[ST_TASK_FIELD_EVERY], "UTC");
    if (recurring.fault[0] != '\0') {
        st_lib_fail(d->s, ST_INVALID, "%s", recurring.fault);
        return st_lib_hint(d->s, "\"0 7 * * 1-5\" is 07:00 on working days, and 2h is every two "
                                 "hours; nothing was recorded");
    }

    /* A stored schedule of this form keeps its times, so the parser accepts it. */
    if (recurring.schedule.differs_from_cron) {
        st_lib_fail(d->s, ST_INVALID,
                    "both fields for the day are given, and one begins with *: cron would want a "
                    "day to match both, and Strata only one");
        return st_lib_hint(d->s, "\"0 8 * * SUN#1\" is the first Sunday of each month; for days "
                                 "that match either field, write a range such as 1-31/2; nothing "
                                 "was recorded");
    }

    if (st_draft_sets(d, ST_TASK_FIELD_TZ))
        st_recurring_parse(&recurring, ST_STR("daily"), d->values[ST_TASK_FIELD_TZ].p);
    if (recurring.fault[0] != '\0') {
        st_lib_fail(d->s, ST_INVALID, "%s", recurring.fault);
        return st_lib_hint(d->s, "give a zone such as --tz Europe/Berlin; --tz UTC needs no data");
    }
    return STRATA_OK;
}

/* The recurring task keeps the zone, so that its times are the same on every machine. */
static int choose_zone(struct st_task_draft *d)
{
    _Static_assert(sizeof d->room[0] >= ST_ZONE_NAME_SIZE, "a draft has room for a zone");
    char *name = d->room[ST_TASK_FIELD_TZ];
    if (!st_zone_of_machine(name)) {
        st_lib_fail(d->s, ST_INVALID, "cannot find the name of this machine's time zone");
        return st_lib_hint(d->s, "give a zone such as --tz Europe/Berlin");
    }

    st_draft_text(d, ST_TASK_FIELD_TZ, name, STRATA_NUL);
    return STRATA_OK;
}

/* A recurring task is not open, so that no version of Strata hands it out. An agent that has claimed it
 * could not finish it. */
static int become_recurring(struct st_task_draft *d, const char *entity)
{
    int code = entity != NULL ? st_task_held(d->s) : STRATA_OK;
    if (code != STRATA_OK)
        return code;
    if (entity != NULL && st_task_holder(d->s, st_str_of(entity)) != NULL)
        return st_lib_fail(d->s, ST_CONFLICT, "%s is claimed, so it cannot be made recurring now",
                           entity + 1);

    if (!st_draft_has(d, ST_TASK_FIELD_STATE))
        st_draft_text(d, ST_TASK_FIELD_STATE, STRATA_STATE_RECURRING, STRATA_NUL);
    return STRATA_OK;
}

static int check_recurs(const struct st_task_draft *d, const char *entity,
                        const struct task_before *before)
{
    strata *s = d->s;
    if (before->is_occurrence) {
        st_lib_fail(s, ST_USAGE,
                    "%s is one occurrence of a recurring task; change the schedule on that task",
                    entity + 1);
        return st_lib_hint(s, "`strata list` shows it with the state recurring");
    }

    bool sets_every = st_draft_sets(d, ST_TASK_FIELD_EVERY);
    if (before->recurs && !sets_every && st_draft_has(d, ST_TASK_FIELD_EVERY)) {
        st_lib_fail(s, ST_USAGE, "a recurring task needs a schedule");
        return st_lib_hint_format(s, "`strata cancel %s` ends it", entity + 1);
    }
    if (!before->recurs && !sets_every) {
        st_lib_fail(s, ST_USAGE, "a time zone and an expiry apply only to recurring tasks");
        return st_lib_hint(s, "give it a schedule, as in --every \"0 7 * * *\" or --every 2h");
    }
    return STRATA_OK;
}

int st_draft_schedule(struct st_task_draft *d, const char *entity, bool *recurs)
{
    struct task_before before = {.recurs = false};
    int code = entity != NULL ? read_before(d->s, entity, &before) : STRATA_OK;
    *recurs = before.recurs;
    if (code != STRATA_OK || !changes_schedule(d, before.recurs))
        return code;

    *recurs = true;
    code = check_recurs(d, entity, &before);

    bool keeps_zone = before.recurs && !st_draft_has(d, ST_TASK_FIELD_TZ);
    if (code == STRATA_OK && !keeps_zone && !st_draft_sets(d, ST_TASK_FIELD_TZ))
        code = choose_zone(d);
    if (code == STRATA_OK)
        code = check_times(d);
    if (code == STRATA_OK && !before.recurs)
        code = become_recurring(d, entity);
    return code;
}

/* The row of an attribute has the dot of its record. So the value need not change. */
struct st_op st_recurring_changed_op(void)
{
    return st_task_op(ST_OP_SET, ST_SCHEDULE_ENTITY, "changed_at", ST_STR("this record"));
}

static void add_links(strata *s, const char *entity, struct st_record *r)
{
    struct st_op *op =
        st_draft_add_op(s, r, ST_OP_ADD, entity, "depends", ST_STR(ST_SCHEDULE_ENTITY));
    op->value_kind = ST_VALUE_LINK;

    op = st_draft_add_op(s, r, ST_OP_ADD, ST_SCHEDULE_ENTITY, "rules", st_str_of(entity));
    op->value_kind = ST_VALUE_LINK;
    op->new_value = entity == NULL;
}

void st_recurring_add_ops(strata *s, const char *entity, struct st_record *r)
{
    for (size_t i = 0; i < r->op_count; i++) {
        struct st_op *op = &r->ops[i];
        bool is_state = st_str_equal(op->attribute, ST_STR("state"));
        if (is_state && st_task_state_of(op->value) == ST_TASK_OPEN) {
            op->kind = ST_OP_SET;
            op->value = ST_STR(STRATA_STATE_RECURRING);
        }
    }

    bool sets_times = false;
    for (size_t i = 0; i < r->op_count; i++)
        sets_times = sets_times || st_str_equal(r->ops[i].attribute, ST_STR("every"));
    if (sets_times)
        add_links(s, entity, r);
    r->ops[r->op_count++] = st_recurring_changed_op();
}
