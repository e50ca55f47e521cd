/* recurring_describe.c - what callers and views learn about a recurring task or an occurrence. */
#include "api/recurring/recurring.h"

#include <stdio.h>

/* An agent that is busy asks again within this time. */
#define UNASKED_S 3600
/* One or two agents may die by chance. */
#define UNFINISHED_MIN 3
/* Three skips in a row are a trouble of their own. So at most two lie between unfinished ones. */
#define LOOKED_BACK_MAX (3 * UNFINISHED_MIN + 1)

static enum st_code lend_value(strata *s, const char *entity, const char *attribute,
                               const char **out)
{
    struct st_attribute a;
    struct st_str value;
    enum st_code code = st_task_shown(s, entity, attribute, &value, &a);
    *out = st_arena_text(&s->arena, value);
    return *out != NULL ? code : ST_NO_MEMORY;
}

static enum st_code describe_previous(strata *s, const struct st_occurrence *previous,
                                      strata_recurrence *out)
{
    if (previous->time_s == 0)
        return ST_OK;

    bool done = previous->state == ST_TASK_DONE;
    out->previous_state = done ? "done" : "failed";
    out->previous = st_task_name(s, st_str_of(previous->entity));
    if (out->previous == NULL)
        return ST_NO_MEMORY;
    return lend_value(s, previous->entity, done ? "result" : "reason", &out->previous_result);
}

static enum st_code describe_last(strata *s, const struct st_occurrence *last,
                                  strata_recurrence *out)
{
    if (last->time_s == 0)
        return ST_OK;

    struct st_task t;
    enum st_code code = st_task_summary(s, last->entity, &t);
    out->time_ms = (uint64_t)last->time_s * 1000;
    out->last = st_task_name(s, st_str_of(last->entity));
    if (code != ST_OK || out->last == NULL)
        return code != ST_OK ? code : ST_NO_MEMORY;

    bool claimed = st_task_holder(s, st_str_of(last->entity)) != NULL;
    out->last_state = st_task_state_word(&t, claimed, s->log.env->wall_ms(s->log.env->ctx));
    return out->last_state != NULL ? ST_OK : lend_value(s, last->entity, "state", &out->last_state);
}

static void describe_next_times(const struct st_recurring *recurring, int64_t now_s,
                                strata_recurrence *out)
{
    int64_t time_s = now_s;
    for (size_t i = 0; i < STRATA_NEXT_TIMES; i++) {
        time_s = st_recurring_next(recurring, time_s);
        if (time_s == ST_NEVER_S)
            return;
        out->next_ms[i] = (uint64_t)time_s * 1000;
    }
}

/* Whether an agent could take a part of the occurrence, and none holds one or has finished one. */
static enum st_code find_unasked(strata *s, const char *occurrence, bool *unasked)
{
    ST_AUTO(st_buf_release) struct st_buf tree = st_buf_new();
    enum st_code code = st_recurring_tree(s, occurrence, &tree);
    bool ready = false, begun = false;
    for (struct st_str rest = st_buf_str(&tree); rest.n > 0 && code == ST_OK;) {
        struct st_str entity = st_take_until(&rest, '\0');
        struct st_task t;
        code = st_task_summary(s, entity.p, &t);
        ready |= st_task_ready(&t) &&
                 st_task_not_before(&t) / 1000 + UNASKED_S <= (uint64_t)st_recurring_now(s);
        begun |= t.state != ST_TASK_OPEN || st_task_holder(s, entity) != NULL;
    }
    *unasked = ready && !begun;
    return code;
}

static void describe_skips(const struct st_recurring *recurring, const struct st_occurrence *last,
                           strata_recurrence *out)
{
    out->skips = recurring->skips.in_a_row;
    out->skips_since_ms = (uint64_t)recurring->skips.row_began_s * 1000;
    out->skip_reason = recurring->skips.reason.p;
    out->expired =
        recurring->skips.last_s >= last->time_s && strcmp(out->skip_reason, ST_SKIP_EXPIRED) == 0;
}

/* An occurrence that an agent has begun is no skip, and ends a row of skips. So these count apart.
 * No time after `ran_s` has run. */
static enum st_code describe_unfinished(strata *s, const struct st_recurring *recurring,
                                        struct st_occurrence at, int64_t ran_s,
                                        strata_recurrence *out)
{
    int64_t first_s = st_recurring_next(recurring, ran_s);
    int count = 0;
    for (int i = 0; i < LOOKED_BACK_MAX && at.time_s >= first_s && count < UNFINISHED_MIN; i++) {
        const char *reason = "";
        enum st_code code = ST_OK;
        if (at.state == ST_TASK_CANCELLED)
            code = lend_value(s, at.entity, "reason", &reason);
        if (code == ST_OK && at.time_s > first_s)
            code = st_occurrence_last(s, recurring->series, ST_ANY_STATE, at.time_s - 1, &at);
        else
            at.time_s = 0;
        if (code != ST_OK)
            return code;

        if (strcmp(reason, ST_SKIPPED ST_SKIP_UNFINISHED) == 0)
            count++;
    }

    if (count == UNFINISHED_MIN)
        out->unfinished_since_ms = (uint64_t)first_s * 1000;
    return ST_OK;
}

static enum st_code describe_schedule(strata *s, const char *entity, strata_recurrence *out)
{
    ST_AUTO(st_recurring_release) struct st_recurring recurring = {.runs = false};
    struct st_occurrence last, previous;
    int64_t now_s = st_recurring_now(s);
    enum st_code code = st_recurring_read(s, entity, now_s, &recurring);
    if (code == ST_OK)
        code = st_occurrence_last(s, recurring.series, ST_ANY_STATE, now_s, &last);
    if (code == ST_OK)
        code = st_occurrence_last(s, recurring.series, ST_RAN, last.time_s, &previous);
    if (code == ST_OK)
        code = describe_last(s, &last, out);
    if (code == ST_OK)
        code = describe_previous(s, &previous, out);
    if (code == ST_OK && last.state == ST_TASK_OPEN && last.time_s > recurring.since_s)
        code = find_unasked(s, last.entity, &out->unasked);
    if (code == ST_OK && recurring.fault[0] == '\0')
        code = describe_unfinished(s, &recurring, last, previous.time_s, out);
    if (code != ST_OK)
        return code;

    if (recurring.runs && recurring.fault[0] == '\0')
        describe_next_times(&recurring, now_s, out);
    if (recurring.skips.last_s > previous.time_s && recurring.skips.last_s > recurring.since_s)
        describe_skips(&recurring, &last, out);
    out->fault = st_arena_text(&s->arena, st_str_of(recurring.fault));
    return out->fault != NULL ? ST_OK : ST_NO_MEMORY;
}

enum st_code st_recurrence_read(strata *s, const strata_task *t, const strata_recurrence **out)
{
    char entity[ST_NUMBERED_SIZE + 1];
    snprintf(entity, sizeof entity, "#%s", t->id);

    struct st_task_id id;
    struct st_series series;
    int64_t time_s;
    bool is_occurrence =
        st_task_id_parse(st_str_of(entity), &id) && st_occurrence_parse(id, &series, &time_s);

    strata_recurrence *r = st_arena_take(&s->arena, sizeof *r);
    if (r == NULL)
        return ST_NO_MEMORY;
    *out = r;
    *r = (strata_recurrence){
        .is_rule = !is_occurrence,
        .rule = t->id,
        .previous = "",
        .previous_state = "",
        .previous_result = "",
        .last = "",
        .last_state = "",
        .skip_reason = "",
        .fault = "",
    };
    if (r->is_rule)
        return describe_schedule(s, entity, r);

    struct st_occurrence previous;
    r->time_ms = (uint64_t)time_s * 1000;
    enum st_code code = lend_value(s, entity, "rule", &r->rule);
    if (code == ST_OK && r->rule[0] == '#')
        r->rule++;
    if (code == ST_OK)
        code = st_occurrence_last(s, series, ST_RAN, time_s - 1, &previous);
    return code == ST_OK ? describe_previous(s, &previous, r) : code;
}

const char *st_recurring_mark(void *handle, struct st_str entity)
{
    strata *s = handle;
    strata_task t;
    if (st_task_fill(s, entity, &t) != ST_OK || !st_task_recurs(&t))
        return NULL;

    ST_AUTO(st_zone_file_release) struct st_zone_file file = {.bytes = NULL};
    const char *zone = strata_task_value(&t, "tz");
    bool has_zone = st_zone_load(&file, zone) == ST_OK;

    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    char time[ST_ZONE_TIME_SIZE];
    const strata_recurrence *r = strata_task_recurrence(&t);
    st_buf_printf(&text, "%s in %s", strata_task_value(&t, "every"), zone);
    if (has_zone && r->time_ms != 0) {
        st_zone_time_text(&file.zone, (int64_t)(r->time_ms / 1000), time);
        st_buf_printf(&text, "; last %s, %s", time, r->last_state);
    }
    if (r->next_ms[0] != 0) {
        st_zone_time_text(&file.zone, (int64_t)(r->next_ms[0] / 1000), time);
        st_buf_printf(&text, "; next %s", time);
    }
    return text.failed ? NULL : st_arena_text(&s->arena, st_buf_str(&text));
}

int strata_recurring_get(strata *s, const char *recurring, strata_task *out)
{
    ST_ENTER(s);
    char entity[ST_NUMBERED_SIZE + 1];
    return st_task_look(s, recurring, entity, out);
}

int strata_recurring_each(strata *s, int (*visit)(void *arg, const strata_task *t), void *arg)
{
    ST_ENTER(s);
    ST_AUTO(st_buf_release) struct st_buf recurring_tasks = st_buf_new();
    int code = st_task_begin(s);
    if (code != STRATA_OK)
        return code;

    code = st_task_code(s, st_recurring_list(s, &recurring_tasks));
    for (struct st_str rest = st_buf_str(&recurring_tasks); rest.n > 0 && code == STRATA_OK;) {
        strata_task t;
        st_arena_reset(&s->arena);
        enum st_code got = st_task_fill(s, st_take_until(&rest, '\0'), &t);
        bool is_twin = got == ST_OK && strata_task_value(&t, "same_as")[0] != '\0';
        if (got == ST_OK && st_task_recurs(&t) && !is_twin)
            code = visit(arg, &t);
        else if (got != ST_NOT_FOUND)
            code = st_task_code(s, got);
    }
    st_lib_end(s);
    return code < 0 ? code : STRATA_OK;
}
