/* messages.c - messages between agents. Like a task, a message is a numbered entity. It has a text
 * instead of a title. */
#include "lib/tasks/tasks.h"

#include <stdio.h>

/* --- sending ---------------------------------------------------------------------------------- */

struct looked_for {
    const char *agent;
    bool found;
};

static int visit_agent(void *arg, const strata_agent *a)
{
    struct looked_for *l = arg;
    l->found = strcmp(a->agent, l->agent) == 0;
    return l->found;
}

static int visit_author(void *arg, const strata_event *e)
{
    struct looked_for *l = arg;
    l->found = strcmp(e->agent, l->agent) == 0;
    return l->found;
}

/* If an agent wrote none of this many events, and left no other sign, it may be gone for good. */
#define LOOK_BACK 10000

/* An agent is known if it has shown a sign of life, read something here, taken a task, or lately
 * written something on any copy. */
static int agent_known(strata *s, const char *agent, bool *known)
{
    static const char *const notes[] = {"reads", "strong/claims"};
    char path[ST_PATH_SIZE + 80];
    struct looked_for l = {agent, false};
    uint64_t end = 0, next;
    int code = strata_agent_each(s, visit_agent, &l);
    for (size_t i = 0; i < sizeof notes / sizeof *notes && !l.found; i++) {
        snprintf(path, sizeof path, "%s/%s/%s", s->log.dir, notes[i], agent);
        l.found = st_exists(path);
    }
    if (code == STRATA_NOT_FOUND || code == STRATA_OK)
        code = l.found ? STRATA_OK : strata_events_end(s, &end);
    if (code == STRATA_OK && !l.found)
        code = strata_events(s, end > LOOK_BACK ? end - LOOK_BACK : 0, LOOK_BACK, &next,
                             visit_author, &l);
    *known = l.found;
    return code;
}

static int check_room(strata *s, void *arg)
{
    const char *to = arg;
    ST_AUTO(st_buf_release) struct st_buf key = {.alloc = st_alloc_libc()};
    struct st_str row;
    uint64_t count = 0;
    st_task_key_inbox_count(&key, st_str_of(to));
    const struct st_kv *kv = st_index_kv(s->index);
    enum st_code code = key.failed ? ST_NO_MEMORY : kv->get(kv->ctx, st_buf_str(&key), &row);
    if (code == ST_OK && !st_take_varint(&row, &count))
        code = ST_DAMAGED;
    if (code != ST_OK && code != ST_NOT_FOUND)
        return st_lib_index_fault(s, code);
    if (count < STRATA_INBOX_MAX)
        return STRATA_OK;
    st_lib_fail(s, ST_LIMIT, "%d messages wait in the inbox of %s: it is full", STRATA_INBOX_MAX,
                to);
    st_lib_hint(s, "nothing was recorded; is that agent still there? `strata agent list`");
    return ST_LIMIT;
}

static int check_message(strata *s, const char *to, struct st_str text, struct st_str data,
                         bool known)
{
    int code = st_lib_value(s, "message", text);
    if (code == STRATA_OK)
        code = st_lib_value(s, "data", data);
    if (code == STRATA_OK && st_agent_check(st_str_of(to)) != ST_OK)
        code = st_lib_fail(s, ST_INVALID, "'%.80s' is not an agent's name", to);
    if (code == STRATA_OK && text.n == 0)
        code = st_lib_fail(s, ST_INVALID, "the message is empty");
    if (code == STRATA_OK && !known)
        code = agent_known(s, to, &known);
    if (code != STRATA_OK || known)
        return code;
    st_lib_fail(s, ST_NOT_FOUND, "unknown agent: %s", to);
    st_lib_hint(s, "nothing was sent; an agent is known once it has done or read something here");
    return ST_NOT_FOUND;
}

int strata_message_post(strata *s, const strata_message_new *m, char id[STRATA_TASK_SIZE])
{
    struct st_str text = st_lib_text(m->text, m->text_size),
                  data = st_lib_text(m->data, m->data_size);
    int code = check_message(s, m->to, text, data, m->create);
    if (code != STRATA_OK)
        return code;
    struct st_op ops[] = {st_task_op(ST_OP_SET, NULL, "to", st_str_of(m->to)),
                          st_task_op(ST_OP_SET, NULL, "message", text),
                          st_task_op(ST_OP_SET, NULL, "data", data)};
    struct st_record r = st_task_record(s, ops, data.n > 0 ? 3 : 2);
    code = st_lib_append(s, &r, check_room, (void *)(uintptr_t)m->to, 0);
    if (code != STRATA_OK)
        return code;
    snprintf(id, STRATA_TASK_SIZE, "%.*s", (int)ops[0].entity.n - 1, ops[0].entity.p + 1);
    return STRATA_OK;
}

int strata_message_send(strata *s, const char *to, const char *text, size_t size, bool create,
                        char id[STRATA_TASK_SIZE])
{
    const strata_message_new m = {
        .size = sizeof m, .to = to, .text = text, .text_size = size, .create = create};
    return strata_message_post(s, &m, id);
}

/* --- reading ---------------------------------------------------------------------------------- */

static enum st_code message_of(strata *s, const char *entity, const char *agent,
                               strata_message *out)
{
    struct st_attribute a;
    struct st_str data;
    enum st_code code = st_attribute_read(st_index_kv(s->index), st_str_of(entity),
                                          ST_STR("message"), &s->read, &a);
    if (code != ST_OK)
        return code;
    if (a.shown >= a.count)
        return ST_NOT_FOUND;
    const struct st_item *item = &a.items[a.shown];
    *out = (strata_message){
        .id = st_task_name(s, st_str_of(entity)),
        .from = st_arena_text(&s->arena, item->agent),
        .to = agent,
        .text = st_arena_text(&s->arena, item->value),
        .text_size = item->value.n,
        .time_ms = item->time.ms,
    };
    code = st_task_shown(s, entity, "data", &data, &a);
    out->data = st_arena_text(&s->arena, data);
    out->data_size = data.n;
    return out->from != NULL && out->text != NULL && out->data != NULL ? code : ST_NO_MEMORY;
}

int strata_message_each(strata *s, const char *agent, size_t limit,
                        int (*visit)(void *arg, const strata_message *m), void *arg)
{
    char entity[ST_NUMBERED_SIZE + 1] = "";
    int code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;
    for (size_t i = 0; code == STRATA_OK && (limit == 0 || i < limit); i++) {
        strata_message m;
        enum st_code got = st_task_list_next(s, st_task_key_inbox, agent, entity);
        if (got == ST_NOT_FOUND)
            break;
        st_arena_reset(&s->arena);
        if (got == ST_OK)
            got = message_of(s, entity, agent, &m);
        code = got == ST_OK ? visit(arg, &m) : st_lib_index_fault(s, got);
    }
    st_lib_end(s);
    return code < 0 ? code : STRATA_OK;
}

/* --- acknowledging ---------------------------------------------------------------------------- */

static int acknowledge(strata *s, const char *id, struct st_op *op)
{
    struct st_task t;
    char *entity = st_arena_take(&s->arena, ST_NUMBERED_SIZE + 1);
    int code = entity != NULL ? st_number_find(s, id, entity) : st_lib_no_memory(s);
    if (code == STRATA_OK)
        code = st_task_code(s, st_task_summary(s, entity, &t));
    if (code != STRATA_OK)
        return code;
    *op = st_task_op(ST_OP_SET, entity, "acknowledged", ST_STR("yes"));
    return t.is_message ? STRATA_OK : st_lib_fail(s, ST_NOT_FOUND, "%.90s is not a message", id);
}

int strata_message_ack(strata *s, const char *const *ids, size_t count)
{
    if (count == 0 || count > ST_RECORD_OPS_MAX)
        return st_lib_fail(s, ST_LIMIT, "%zu messages at once; 1 to %d are possible", count,
                           ST_RECORD_OPS_MAX);
    int code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;
    struct st_op *ops = st_arena_take(&s->arena, count * sizeof *ops);
    for (size_t i = 0; code == STRATA_OK && i < count; i++)
        code = ops != NULL ? acknowledge(s, ids[i], &ops[i]) : st_lib_no_memory(s);
    st_lib_end(s);
    if (code != STRATA_OK)
        return code;
    struct st_record r = st_task_record(s, ops, count);
    return st_lib_append(s, &r, NULL, NULL, 0);
}
