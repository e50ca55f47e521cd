/* task_draft.c - see task_draft.h. Also the small steps with which other files build records. */
#include "api/tasks/task_draft.h"

#include "api/facts/facts.h"

#include <inttypes.h>
#include <stdio.h>
#include <time.h>

_Static_assert(STRATA_TASK_SIZE > ST_NUMBERED_SIZE && STRATA_TASK_SIZE >= ST_TIME_SIZE,
               "a draft has room for an entity and for a time");

#define DAY_MS (24ull * 3600 * 1000)
/* The last time with a year of four digits. */
#define TIME_MS_MAX 253402300799999ull

const strata_task_field *strata_task_field_at(size_t index)
{
    return index < st_task_field_count ? &st_task_fields[index] : NULL;
}

const strata_task_field *strata_task_field_named(const char *name)
{
    return strata_task_field_at(st_task_field_of(st_str_of(name)));
}

/* --- collecting ------------------------------------------------------------------------------- */

static void put(struct st_task_draft *d, enum st_field_id field, struct st_str value)
{
    d->values[field] = value;
    if (d->end <= (size_t)field)
        d->end = (size_t)field + 1;
}

void st_draft_text(struct st_task_draft *d, enum st_field_id field, const char *text, size_t size)
{
    if (text != NULL)
        put(d, field, st_lib_text(text, size));
}

void st_draft_number(struct st_task_draft *d, enum st_field_id field, uint64_t number)
{
    snprintf(d->room[field], sizeof d->room[field], "%" PRIu64, number);
    put(d, field, st_str_of(d->room[field]));
}

void st_draft_priority(struct st_task_draft *d, int priority)
{
    char *room = d->room[ST_TASK_FIELD_PRIORITY];
    if (priority == STRATA_PRIORITY_NONE)
        return;

    snprintf(room, sizeof d->room[0], "%d", priority);
    put(d, ST_TASK_FIELD_PRIORITY, st_str_of(room));
}

/* Whether the text is another way to say "". */
static bool means_removal(const strata_task_field *field, const char *text)
{
    if (field->type == STRATA_FIELD_FLAG)
        return strcmp(text, "no") == 0;

    bool zero_is_no_value = field->min > 0 || field->type == STRATA_FIELD_TIME;
    return zero_is_no_value && strcmp(text, "0") == 0;
}

int st_draft_by_name(struct st_task_draft *d, const strata_field_value *values, size_t count,
                     unsigned allowed)
{
    for (size_t i = 0; i < count; i++) {
        const char *name = values[i].name != NULL ? values[i].name : "";
        enum st_field_id field = st_task_field_of(st_str_of(name));
        if (field == ST_TASK_FIELDS_MAX)
            return st_lib_fail(d->s, ST_USAGE, "a task has no field '%.80s'", name);
        if ((st_task_fields[field].flags & allowed) == 0)
            return st_lib_fail(d->s, ST_USAGE, "this call cannot write the field %s", name);

        const char *text = values[i].text;
        if (text == NULL)
            continue;

        put(d, field, st_str_of(means_removal(&st_task_fields[field], text) ? "" : text));
        d->by_name[field] = true;
    }
    return STRATA_OK;
}

/* --- checking --------------------------------------------------------------------------------- */

static bool names_task(const struct st_task_draft *d, size_t field)
{
    return d->values[field].n > 0 && st_task_fields[field].type == STRATA_FIELD_TASK;
}

bool st_draft_names_tasks(const struct st_task_draft *d)
{
    for (size_t i = 0; i < d->end; i++)
        if (names_task(d, i))
            return true;
    return false;
}

int st_draft_find_tasks(struct st_task_draft *d)
{
    for (size_t i = 0; i < d->end; i++) {
        if (!names_task(d, i))
            continue;

        int code = st_task_find(d->s, d->values[i].p, d->room[i]);
        if (code != STRATA_OK)
            return code;
        d->values[i] = st_str_of(d->room[i]);
    }
    return STRATA_OK;
}

/* An agent, or an agent on one copy. */
static int check_agent(strata *s, struct st_str value)
{
    struct st_str copy = value;
    struct st_str agent = st_take_until(&copy, '@');
    bool has_copy = agent.n < value.n;
    if (st_agent_check(agent) == ST_OK && (!has_copy || st_agent_check(copy) == ST_OK))
        return STRATA_OK;

    st_lib_fail(s, ST_INVALID, "'%.140s' is not an agent's name", value.p);
    return st_lib_hint(s, "ann, or ann@pi for ann on the replica pi");
}

static bool is_digits(struct st_str value)
{
    return strspn(value.p, "0123456789") == value.n;
}

static int refuse_number(strata *s, const strata_task_field *field, struct st_str value,
                         enum st_code code)
{
    if (field->type == STRATA_FIELD_DURATION)
        return st_lib_fail(
            s, code,
            "%s is %.40s; %" PRIu64 " to %" PRIu64 " milliseconds (%" PRIu64 " days) are possible",
            field->name, value.p, field->min, field->max, (uint64_t)(field->max / DAY_MS));
    return st_lib_fail(s, code, "%s is %.40s; %" PRIu64 " to %" PRIu64 " are possible", field->name,
                       value.p, field->min, field->max);
}

static int check_number(struct st_task_draft *d, enum st_field_id index)
{
    const strata_task_field *field = &st_task_fields[index];
    struct st_str value = d->values[index];
    if (!is_digits(value))
        return refuse_number(d->s, field, value, ST_INVALID);

    /* Callers know a rule that is too large as STRATA_LIMIT, and a priority as STRATA_INVALID. */
    struct st_str rest = value;
    uint64_t number;
    bool is_rule = (field->flags & STRATA_FIELD_RULE) != 0;
    if (!st_take_digits(&rest, field->max, &number))
        return refuse_number(d->s, field, value, is_rule ? ST_LIMIT : ST_INVALID);

    /* Released programs may put a time below the minimum into strata_rules, and must keep working.
     * So the minimum applies only to a value that came by name. */
    if (d->by_name[index] && number < field->min)
        return refuse_number(d->s, field, value, ST_INVALID);

    st_draft_number(d, index, number);
    return STRATA_OK;
}

bool st_task_time(uint64_t ms, char out[ST_TIME_SIZE])
{
    struct tm t;
    time_t seconds = (time_t)(ms / 1000);
    if (gmtime_r(&seconds, &t) == NULL || t.tm_year > 9999 - 1900)
        return false;
    snprintf(out + strftime(out, ST_TIME_SIZE, "%FT%T", &t), 8, ".%03uZ", (unsigned)(ms % 1000));
    return true;
}

static int check_time(struct st_task_draft *d, enum st_field_id index)
{
    struct st_str value = d->values[index];
    uint64_t ms;
    bool valid;
    if (is_digits(value))
        valid = st_take_digits(&value, TIME_MS_MAX, &ms);
    else
        valid = st_time_parse(value, &ms);

    if (!valid || !st_task_time(ms, d->room[index]))
        return st_lib_fail(d->s, ST_INVALID,
                           "%s must be a time such as 2027-01-31T09:00:00Z, up to the year 9999",
                           st_task_fields[index].name);

    d->values[index] = st_str_of(d->room[index]);
    return STRATA_OK;
}

static int check_yes_no(struct st_task_draft *d, enum st_field_id index)
{
    struct st_str value = d->values[index];
    if (st_str_equal(value, ST_STR("yes")) || st_str_equal(value, ST_STR("no")))
        return STRATA_OK;

    /* A number comes from strata_rules, and callers know that mistake as STRATA_LIMIT. */
    enum st_code code = d->by_name[index] ? ST_INVALID : ST_LIMIT;
    return st_lib_fail(d->s, code, "%s must be yes or no", st_task_fields[index].name);
}

static int check_value(struct st_task_draft *d, enum st_field_id index)
{
    const strata_task_field *field = &st_task_fields[index];
    struct st_str value = d->values[index];
    switch (field->type) {
    case STRATA_FIELD_TEXT:
        return st_lib_value(d->s, field->name, value);
    case STRATA_FIELD_NAME:
        return st_lib_name(d->s, field->name, value.p);
    case STRATA_FIELD_AGENT:
        return check_agent(d->s, value);
    case STRATA_FIELD_NUMBER:
    case STRATA_FIELD_DURATION:
        return check_number(d, index);
    case STRATA_FIELD_TIME:
        return check_time(d, index);
    case STRATA_FIELD_FLAG:
    case STRATA_FIELD_YES_NO:
        return check_yes_no(d, index);
    case STRATA_FIELD_TASK:
        break; /* st_draft_find_tasks() has found it */
    }
    return STRATA_OK;
}

int st_draft_check(struct st_task_draft *d)
{
    int code = STRATA_OK;
    for (size_t i = 0; i < d->end && code == STRATA_OK; i++)
        if (d->values[i].n > 0)
            code = check_value(d, (enum st_field_id)i);
    return code;
}

int st_draft_check_at_once(const struct st_task_draft *d, bool group)
{
    if (group || !st_draft_sets(d, ST_TASK_FIELD_AT_ONCE))
        return STRATA_OK;

    st_lib_fail(d->s, ST_USAGE,
                "only a group or a channel can limit how many tasks run in parallel");
    st_lib_hint(d->s, "add --group, or use `strata rules --channel NAME --at-once N`");
    return st_lib_recommend(d->s, "rules");
}

/* --- building a record ------------------------------------------------------------------------ */

struct st_op st_task_op(enum st_op_kind kind, const char *entity, const char *attribute,
                        struct st_str value)
{
    return (struct st_op){.kind = kind,
                          .entity = st_str_of(entity),
                          .new_entity = entity == NULL,
                          .attribute = st_str_of(attribute),
                          .value = value};
}

struct st_record st_task_record(const strata *s, struct st_op *ops, size_t count)
{
    return (struct st_record){.agent = st_str_of(s->agent),
                              .incarnation = s->incarnation,
                              .ops = ops,
                              .op_count = count,
                              .new_count = ops[0].new_entity};
}

int st_task_note(strata *s, const char *entity, const char *attribute, struct st_str value)
{
    struct st_op op = st_task_op(value.n > 0 ? ST_OP_SET : ST_OP_UNSET, entity, attribute, value);
    struct st_record r = st_lib_record(s, &op, 1);
    return st_lib_append(s, &r, NULL, NULL, STRATA_NO_FLUSH);
}

struct st_op *st_draft_add_op(strata *s, struct st_record *r, enum st_op_kind kind,
                              const char *entity, const char *attribute, struct st_str value)
{
    struct st_op *op = &r->ops[r->op_count++];
    *op = st_task_op(kind, entity, attribute, value);

    /* The write names what the agent last read, so that it can tell what the agent has not seen. */
    if (entity != NULL && (kind == ST_OP_SET || kind == ST_OP_UNSET))
        st_mark_get(s, entity, attribute, &op->dot);
    return op;
}

void st_draft_add_ops(const struct st_task_draft *d, const char *entity, size_t first, size_t end,
                      struct st_record *r)
{
    for (size_t i = first; i < end && i < d->end; i++) {
        const strata_task_field *field = &st_task_fields[i];
        struct st_str value = d->values[i];
        if (value.n > 0) {
            struct st_op *op = st_draft_add_op(d->s, r, ST_OP_SET, entity, field->name, value);
            if (field->type == STRATA_FIELD_TASK)
                op->value_kind = ST_VALUE_LINK;
        } else if (value.p != NULL && entity != NULL) {
            st_draft_add_op(d->s, r, ST_OP_UNSET, entity, field->name, st_str_of(NULL));
        }
    }
}
