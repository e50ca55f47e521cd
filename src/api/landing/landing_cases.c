/*
 * landing_cases.c - what landing cannot settle without a person: a queue that is halted.
 *
 * A halt is the attribute "hold TARGET" of ST_LANDING_ENTITY. Its value is "KIND TASK COMMIT\nTEXT",
 * with "-" for a missing word. If a remote refuses the push, " refused" follows the commit, and " away"
 * if it cannot be fetched. The target is only a name to show there: no lander takes it from a halt.
 */
#include "api/internal/merge_queue.h"
#include "api/landing/landing_state.h"

#include <stdio.h>

#define HALT    "hold"
#define REFUSED "refused"
#define AWAY    "away"

static const char *const kind_words[] = {
    [ST_HOLD_RED] = "red",
    [ST_HOLD_CANNOT] = "cannot",
    [ST_HOLD_EDITS] = "edits",
};
#define KIND_COUNT ((int)(sizeof kind_words / sizeof *kind_words))

/* --- halts ------------------------------------------------------------------------------------ */

/* STRATA_EXISTS: the operation would change nothing. */
static int check_changes(strata *s, void *arg)
{
    const struct st_op *op = arg;
    struct st_attribute a;
    struct st_str value;
    int code = st_task_code(s, st_task_shown(s, ST_LANDING_ENTITY, op->attribute.p, &value, &a));
    bool same = code == STRATA_OK && !a.pending && st_str_equal(value, op->value);
    return same ? STRATA_EXISTS : code;
}

int st_landing_case_write(strata *s, const char *attribute, struct st_str value)
{
    struct st_op op =
        st_task_op(value.n > 0 ? ST_OP_SET : ST_OP_UNSET, ST_LANDING_ENTITY, attribute, value);
    struct st_record r = st_lib_record(s, &op, 1);
    int code = st_lib_append(s, &r, check_changes, &op, ST_APPEND_UNGUARDED);
    return code == STRATA_EXISTS ? STRATA_OK : code;
}

struct case_task_search {
    const char *prefix;
    bool (*is_wanted)(struct st_str value);
    struct st_buf *tasks;
};

static enum st_code note_task(void *arg, const struct st_attribute *a)
{
    const struct case_task_search *search = arg;
    struct st_str task = a->attribute;
    bool has_value = a->shown < a->count && a->items[a->shown].kind == ST_ITEM_VALUE;
    if (!has_value || !st_take_text(&task, search->prefix))
        return ST_OK;

    if (search->is_wanted == NULL || search->is_wanted(a->items[a->shown].value))
        st_buf_add_item(search->tasks, task);
    return ST_OK;
}

int st_landing_case_tasks(strata *s, const char *prefix, bool (*is_wanted)(struct st_str value),
                          struct st_buf *tasks)
{
    int code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;

    struct case_task_search search = {.prefix = prefix, .is_wanted = is_wanted, .tasks = tasks};
    enum st_code got = st_attribute_each(st_index_kv(s->index), ST_STR(ST_LANDING_ENTITY),
                                         ST_STR(""), ST_STR(""), &s->read, note_task, &search);
    return st_lib_end_with(s, tasks->failed ? ST_NO_MEMORY : got);
}

uint64_t st_landing_take_number(struct st_str *line)
{
    uint64_t number = 0;
    struct st_str word = st_take_until(line, ' ');
    return st_take_digits(&word, STRATA_NUMBER_MAX, &number) ? number : 0;
}

static int write_halt(strata *s, const char *target, struct st_str value)
{
    char attribute[ST_NAME_SIZE_MAX + 8] = HALT;
    if (target != NULL && target[0] != '\0')
        snprintf(attribute, sizeof attribute, HALT " %s", target);
    int code = st_lib_name(s, "target", attribute);
    return code == STRATA_OK ? st_landing_case_write(s, attribute, value) : code;
}

static const char *word_or_dash(const char *word)
{
    return word != NULL && word[0] != '\0' ? word : "-";
}

/* With the space before it. */
static const char *word_of_remote(const struct st_landing_halt *halt)
{
    if (halt->push_refused)
        return " " REFUSED;
    return halt->fetch_failed ? " " AWAY : "";
}

int st_landing_hold(strata *s, const struct st_landing_halt *halt)
{
    ST_ENTER(s);
    if (halt->kind < 0 || halt->kind >= KIND_COUNT)
        return st_lib_fail(s, ST_USAGE, "no hold has the kind %d", halt->kind);

    ST_AUTO(st_buf_release) struct st_buf value = st_buf_new();
    st_buf_printf(&value, "%s %.100s %.100s%s\n", kind_words[halt->kind], word_or_dash(halt->task),
                  word_or_dash(halt->commit), word_of_remote(halt));
    int code = st_lib_fit(s, "text", st_str_of(halt->text), ST_VALUE_SIZE_MAX - value.n, &value);
    return code == STRATA_OK ? write_halt(s, halt->target, st_buf_str(&value)) : code;
}

int st_landing_resume(strata *s, const char *target)
{
    ST_ENTER(s);
    return write_halt(s, target, st_str_of(NULL));
}

struct halt_listing {
    strata *s;
    int (*visit)(void *arg, const struct st_landing_halt *h);
    void *arg;
    int result;
};

static const char *take_word(strata *s, struct st_str *line)
{
    struct st_str word = st_take_until(line, ' ');
    return st_str_equal(word, ST_STR("-")) ? "" : st_arena_text(&s->arena, word);
}

static enum st_code visit_halt(void *arg, const struct st_attribute *a)
{
    struct halt_listing *l = arg;
    struct st_str target = a->attribute;
    bool is_halt = st_str_equal(st_take_until(&target, ' '), ST_STR(HALT));
    if (!is_halt || a->shown >= a->count || a->items[a->shown].kind != ST_ITEM_VALUE)
        return ST_OK;

    struct st_str text = a->items[a->shown].value;
    struct st_str head = st_take_until(&text, '\n');
    struct st_str kind = st_take_until(&head, ' ');
    struct st_landing_halt halt = {.kind = ST_HOLD_CANNOT};
    for (int i = 0; i < KIND_COUNT; i++)
        if (st_str_equal(kind, st_str_of(kind_words[i])))
            halt.kind = i;

    halt.target = st_arena_text(&l->s->arena, target);
    halt.task = take_word(l->s, &head);
    halt.commit = take_word(l->s, &head);
    halt.push_refused = st_str_equal(head, ST_STR(REFUSED));
    halt.fetch_failed = st_str_equal(head, ST_STR(AWAY));
    halt.text = st_arena_text(&l->s->arena, text);
    halt.since_ms = a->items[a->shown].time.ms;
    if (halt.target == NULL || halt.task == NULL || halt.commit == NULL || halt.text == NULL)
        return ST_NO_MEMORY;

    l->result = l->visit(l->arg, &halt);
    return l->result != 0 ? ST_SCAN_STOP : ST_OK;
}

int st_landing_hold_each(strata *s, int (*visit)(void *arg, const struct st_landing_halt *h),
                         void *arg)
{
    ST_ENTER(s);
    struct halt_listing l = {.s = s, .visit = visit, .arg = arg};
    int code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;

    enum st_code got = st_attribute_each(st_index_kv(s->index), ST_STR(ST_LANDING_ENTITY),
                                         ST_STR(""), ST_STR(""), &s->read, visit_halt, &l);
    return st_lib_end_visit(s, got, l.result);
}

static int check_landing(strata *s, void *entity)
{
    strata_task t;
    int code = st_task_code(s, st_task_fill(s, st_str_of(entity), &t));
    if (code != STRATA_OK)
        return code;
    if (strata_task_is_landing(&t))
        return s->queue_guard(s, st_str_of(entity));
    st_lib_fail(s, ST_CONFLICT, "%s is not in the merge queue", t.id);
    return st_lib_hint(s, "`strata landing list` shows the tasks that wait to land");
}

int strata_landing_waive(strata *s, const char *id)
{
    ST_ENTER(s);
    struct st_task_now now;
    int code = st_task_now(s, id, &now);
    if (code != STRATA_OK)
        return code;

    struct st_op ops[] = {
        st_task_op(ST_OP_SET, now.entity, "state", ST_STR("done")),
        st_task_op(ST_OP_SET, now.entity, "landed", ST_STR("waived")),
        st_task_op(ST_OP_UNSET, now.entity, "reason", st_str_of(NULL)),
    };
    struct st_record r = st_lib_record(s, ops, sizeof ops / sizeof *ops);
    code = st_lib_append(s, &r, check_landing, now.entity, ST_APPEND_BY(ST_BY_DECREE));
    if (code == STRATA_OK)
        (void)st_task_upkeep(s); /* if it fails, a later command ends the group */
    return code;
}
