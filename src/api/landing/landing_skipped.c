/*
 * landing_skipped.c - tasks that were finished without landing, or have landed without their sandbox or their
 * guards. That happens on a replica which the rule has not reached yet.
 */
#include "api/landing/landing_queue_order.h"

/* The shown value's record, and its time. Both stay 0 if there is no value. */
static enum st_code read_written(strata *s, const char *entity, const char *attribute,
                                 struct st_item *out)
{
    struct st_attribute a;
    struct st_str value;
    enum st_code code = st_task_shown(s, entity, attribute, &value, &a);
    *out = value.n > 0 ? a.items[a.shown] : (struct st_item){0};
    return code;
}

/* A task that was done before the rule came, or before it came under the rule, owes nothing. Nor does
 * one that was imported as done. */
static enum st_code was_done_under(strata *s, const char *entity,
                                   const struct st_landing_rule *rule, bool has_landed,
                                   uint64_t *done_ms)
{
    static const char *const placing[] = {"title", "channel", "parent"};
    struct st_item state;
    enum st_code code = read_written(s, entity, "state", &state);

    bool under_target = rule->lands && state.time.ms > rule->parts[ST_LAND_TARGET].since_ms;
    bool under_check = rule->checks && state.time.ms > rule->parts[ST_LAND_CHECK].since_ms;
    bool under_restraint = state.time.ms > st_landing_restrains_since_ms(rule);
    bool under = (under_target || under_check) && (!has_landed || under_restraint);

    for (size_t i = 0; i < sizeof placing / sizeof *placing && under && code == ST_OK; i++) {
        struct st_item item;
        code = read_written(s, entity, placing[i], &item);

        bool with_state = st_dot_compare(item.dot, state.dot) == 0;
        bool moved_later = i > 0 && item.time.ms > state.time.ms;
        under = !with_state && !moved_later;
    }

    *done_ms = under ? state.time.ms : 0;
    return code;
}

enum st_code st_landing_find_skipped(strata *s, const char *entity, uint64_t *done_ms)
{
    *done_ms = 0;
    struct st_task t;
    enum st_code code = st_task_summary(s, entity, &t);
    if (code != ST_OK || !t.is_task || t.is_group || t.state != ST_TASK_DONE)
        return code;

    struct st_item landed;
    code = st_task_beside_state(s, entity, "landed", &landed);
    bool has_landed =
        st_take_text(&landed.value, "on ") || st_str_equal(landed.value, ST_STR("checked"));
    if (code != ST_OK || (landed.value.n > 0 && !has_landed))
        return code;

    struct st_item restrained;
    code = st_task_beside_state(s, entity, "restrained", &restrained);
    if (code != ST_OK || restrained.value.n > 0)
        return code;

    struct st_landing_rule rule;
    code = st_landing_rule_read(s, entity, &rule);
    if (code != ST_OK || !st_landing_applies(&rule) || (has_landed && !st_landing_restrains(&rule)))
        return code;
    return was_done_under(s, entity, &rule, has_landed, done_ms);
}

int strata_landing_skipped_each(strata *s,
                                int (*visit)(void *arg, const strata_task *t, uint64_t done_ms),
                                void *arg)
{
    ST_ENTER(s);
    int result = st_landing_lists_begin(s, NULL);
    if (result != STRATA_OK)
        return result;

    char entity[ST_NUMBERED_SIZE + 1] = "";
    enum st_code code = ST_OK;
    while (code == ST_OK && result == 0) {
        uint64_t done_ms = 0;
        code = st_landing_next_skipped(s, entity);
        if (code == ST_OK)
            code = st_landing_find_skipped(s, entity, &done_ms);
        if (code != ST_OK || done_ms == 0)
            continue;

        strata_task t;
        code = st_task_fill(s, st_str_of(entity), &t);
        if (code == ST_OK)
            result = visit(arg, &t, done_ms);
    }
    return st_lib_end_visit(s, code == ST_NOT_FOUND ? ST_OK : code, result);
}

static int check_skipped(strata *s, void *entity)
{
    uint64_t done_ms;
    int code = st_task_code(s, st_landing_find_skipped(s, entity, &done_ms));
    if (code != STRATA_OK || done_ms != 0)
        return code;

    st_lib_fail(s, ST_CONFLICT, "%s has not bypassed the merge queue", (const char *)entity + 1);
    return st_lib_hint(s, "nothing was recorded; `strata pending` lists what needs an answer");
}

int strata_landing_skipped_settle(strata *s, const char *id, bool land)
{
    ST_ENTER(s);
    struct st_task_now now;
    int code = st_task_now(s, id, &now);
    if (code != STRATA_OK)
        return code;

    struct st_op ops[] = {
        st_task_op(ST_OP_SET, now.entity, "state", st_str_of(land ? STRATA_STATE_LANDING : "done")),
        land ? st_task_op(ST_OP_SET, now.entity, "landing", ST_STR("-"))
             : st_task_op(ST_OP_SET, now.entity, "landed", ST_STR("waived")),
    };
    struct st_record r = st_lib_record(s, ops, sizeof ops / sizeof *ops);
    code = st_lib_append(s, &r, check_skipped, now.entity, ST_APPEND_BY(ST_BY_DECREE));
    if (code == STRATA_OK)
        (void)st_task_upkeep(s); /* if it fails, a later command opens the group */
    return code;
}
