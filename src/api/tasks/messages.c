/* messages.c - messages between agents. Like a task, a message is a numbered entity. It has a text
 * instead of a title. */
#include "api/tasks/tasks.h"

#include "base/os/job_note.h"
#include "engine/core/agent_address.h"
#include "engine/core/stored_phrases.h"

#include <stdio.h>

/* --- sending ---------------------------------------------------------------------------------- */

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
    st_lib_recommend(s, "agent list");
    return ST_LIMIT;
}

/* AGENT, or AGENT@REPLICA, as it is stored. */
struct recipient {
    char text[2 * ST_AGENT_SIZE_MAX + 2];
};

/* A run may be over before the message arrives, so the next one has to get it. `replica` may be "". */
static struct recipient recipient_of(const char *agent, const char *replica)
{
    struct recipient to;
    snprintf(to.text, sizeof to.text, "%s%s%s", st_agent_address(agent).text,
             replica[0] != '\0' ? "@" : "", replica);
    return to;
}

static int find_recipient(strata *s, const char *given, bool known, struct recipient *out)
{
    struct st_assignee to;
    if (!st_assignee_parse(given, &to)) {
        st_lib_fail(s, ST_INVALID, "'%.80s' is not an agent's name", given);
        return st_lib_hint(s, "`strata agent list` shows the names");
    }
    *out = recipient_of(to.agent, to.replica);

    int code = STRATA_OK;
    if (to.replica[0] != '\0' && !known)
        code = st_agent_check_replica(s, to.replica);
    if (code == STRATA_OK && !known)
        code = st_agent_is_known(s, st_agent_address(to.agent).text, &known);
    if (code != STRATA_OK || known)
        return code;
    st_lib_fail(s, ST_NOT_FOUND, "unknown agent: %s", out->text);
    st_lib_hint(s, "nothing was sent; an agent is known once it has done or read something here");
    return ST_NOT_FOUND;
}

static int check_message(strata *s, struct st_str text, struct st_str data)
{
    int code = st_lib_value(s, "message", text);
    if (code == STRATA_OK)
        code = st_lib_value(s, "data", data);
    if (code == STRATA_OK && text.n == 0)
        code = st_lib_fail(s, ST_INVALID, "the message is empty");
    return code;
}

static strata_message_new message_whole(const strata_message_new *m)
{
    strata_message_new whole = {0};
    size_t first_size = offsetof(strata_message_new, answers); /* of the struct's first version */
    memcpy(&whole, m, m->size >= sizeof whole ? sizeof whole : first_size);
    whole.size = sizeof whole;
    return whole;
}

/* The message that a new one answers. */
struct answered {
    char entity[ST_NUMBERED_SIZE + 1];
    struct recipient from;
    bool unread; /* it is in the inbox of the handle's agent */
};

/* A sender that names a replica may have a namesake here, so the answer names the sender's replica too. */
static void describe_answered(strata *s, const struct st_item *message, struct answered *out)
{
    char from[ST_AGENT_SIZE_MAX + 1];
    snprintf(from, sizeof from, "%.*s", (int)message->agent.n, message->agent.p);
    uint64_t replica = message->dot.writer.replica;

    struct st_task t;
    bool is_readable = st_task_summary(s, out->entity, &t) == ST_OK;
    struct recipient anywhere = recipient_of(s->agent, "");
    struct recipient here = recipient_of(s->agent, s->log.identity.name);
    bool is_for_here = is_readable && st_str_equal(t.to, st_str_of(here.text));
    bool is_own = is_for_here || (is_readable && st_str_equal(t.to, st_str_of(anywhere.text)));
    out->unread = is_own && st_task_in_inbox(&t);

    const char *name = st_lib_replica_name(s, replica);
    out->from = recipient_of(from, is_for_here && st_lib_knows_replica(s, name) ? name : "");
}

static int find_answered(strata *s, const char *id, struct answered *out)
{
    struct st_attribute a;
    struct st_str text;
    int code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;
    code = st_number_find(s, id, out->entity);
    if (code == STRATA_OK)
        code = st_task_code(s, st_task_shown(s, out->entity, "message", &text, &a));
    if (code == STRATA_NOT_FOUND || (code == STRATA_OK && text.n == 0))
        code = st_lib_fail(s, ST_NOT_FOUND, "%.90s is not a message", id);
    if (code == STRATA_OK)
        describe_answered(s, &a.items[a.shown], out);
    st_lib_end(s);
    return code;
}

static int post(strata *s, strata_message_new m, char id[STRATA_TASK_SIZE])
{
    struct st_str text = st_lib_text(m.text, m.text_size), data = st_lib_text(m.data, m.data_size);
    struct answered answered = {.from = {""}};
    struct recipient to;
    int code = m.answers != NULL ? find_answered(s, m.answers, &answered) : STRATA_OK;
    if (code == STRATA_OK)
        code = check_message(s, text, data);
    if (code == STRATA_OK)
        code = find_recipient(s, m.to != NULL ? m.to : answered.from.text, m.create || m.to == NULL,
                              &to);
    if (code != STRATA_OK)
        return code;
    struct st_op ops[6] = {st_task_op(ST_OP_SET, NULL, "to", st_str_of(to.text)),
                           st_task_op(ST_OP_SET, NULL, "message", text)};
    struct st_record r = st_task_record(s, ops, 2);
    if (data.n > 0)
        ops[r.op_count++] = st_task_op(ST_OP_SET, NULL, "data", data);
    if (m.question)
        ops[r.op_count++] = st_task_op(ST_OP_SET, NULL, "question", ST_STR("yes"));
    if (m.answers != NULL) {
        ops[r.op_count] = st_task_op(ST_OP_SET, NULL, "answers", st_str_of(answered.entity));
        ops[r.op_count++].value_kind = ST_VALUE_LINK;
    }
    if (answered.unread)
        ops[r.op_count++] = st_task_op(ST_OP_SET, answered.entity, "acknowledged", ST_STR("yes"));
    code = st_lib_append(s, &r, check_room, to.text, ST_APPEND_ONCE);
    if (code == STRATA_OK)
        snprintf(id, STRATA_TASK_SIZE, "%.*s", (int)ops[0].entity.n - 1, ops[0].entity.p + 1);
    return code;
}

int strata_message_post(strata *s, const strata_message_new *m, char id[STRATA_TASK_SIZE])
{
    ST_ENTER(s);
    return post(s, message_whole(m), id);
}

struct recipients {
    strata *s;
    struct st_buf names; /* each between two NUL bytes */
};

static void add_recipient(struct recipients *r, const char *name)
{
    struct st_address address = st_agent_address(name);
    size_t start = r->names.n - 1, size = strlen(address.text) + 1;
    st_buf_add(&r->names, address.text, size);
    if (!r->names.failed && memmem(r->names.p, start + 1, r->names.p + start, size + 1) != NULL)
        st_buf_truncate(&r->names, r->names.n - size);
}

static int add_listed(void *r, const strata_agent *a)
{
    if (a->state != STRATA_AGENT_GONE)
        add_recipient(r, a->agent);
    return 0;
}

/* An agent between two tasks may not be in the list of agents. */
static int add_seen(void *arg, const char *name)
{
    struct recipients *r = arg;
    strata_presence p = strata_agent_presence(r->s, name);
    if (p.state != STRATA_PRESENCE_ENDED &&
        p.since_ms + ST_SILENT_MS > r->s->log.env->wall_ms(r->s->log.env->ctx))
        add_recipient(r, name);
    return 0;
}

/* Each name in *names has a NUL behind it. The first one is empty. */
static int list_recipients(strata *s, struct st_buf *names)
{
    struct recipients r = {s, *names};
    st_buf_add_char(&r.names, '\0');
    int code = strata_agent_each(s, add_listed, &r);
    (void)s->log.env->list(s->log.env->ctx, st_path_in(s->log.dir, "agents").text, add_seen, &r);
    *names = r.names;
    return names->failed ? st_lib_no_memory(s) : code;
}

int strata_message_post_all(strata *s, const strata_message_new *message,
                            void (*sent)(void *arg, const char *to, const char *id), void *arg)
{
    ST_ENTER(s);
    ST_AUTO(st_buf_release) struct st_buf names = st_buf_new();
    strata_message_new m = message_whole(message);
    char id[STRATA_TASK_SIZE] = "";
    m.create = true;
    int code = list_recipients(s, &names);
    for (struct st_str rest = st_buf_str(&names); rest.n > 0 && code == STRATA_OK;) {
        m.to = st_take_until(&rest, '\0').p;
        if (m.to[0] == '\0' || strcmp(m.to, st_agent_address(s->agent).text) == 0)
            continue;
        code = post(s, m, id);
        if (code == STRATA_OK)
            sent(arg, m.to, id);
        if (code == STRATA_LIMIT) {
            st_lib_notice(s, "not sent: %s", s->error.message);
            code = STRATA_OK;
        }
    }
    if (id[0] != '\0')
        return st_lib_after_write(s, code, "some agents got the message",
                                  "send it to the others by name");
    return code == STRATA_OK
               ? st_lib_fail(s, ST_NOT_FOUND, "no other agent is there to get the message")
               : code;
}

int strata_message_send(strata *s, const char *to, const char *text, size_t size, bool create,
                        char id[STRATA_TASK_SIZE])
{
    ST_ENTER(s);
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
    if (code == ST_OK)
        code = st_task_shown(s, entity, "question", &data, &a);
    out->question = data.n > 0;
    if (code == ST_OK)
        code = st_task_shown(s, entity, "answers", &data, &a);
    out->answers = st_task_name(s, data);
    bool whole = out->id != NULL && out->from != NULL && out->text != NULL && out->data != NULL &&
                 out->answers != NULL;
    return whole ? code : ST_NO_MEMORY;
}

const struct st_earlier_record *st_messages_read_earlier(const strata *s)
{
    for (const struct st_earlier_record *e = s->request.records; e != NULL; e = e->next)
        if (st_str_equal(e->ops[0].attribute, ST_STR("acknowledged")))
            return e;
    return NULL;
}

static bool comes_before(const char *entity, const char *other)
{
    struct st_task_id a, b;
    if (!st_task_id_parse(st_str_of(entity), &a) || !st_task_id_parse(st_str_of(other), &b))
        return false;
    return a.number != b.number ? a.number < b.number : st_str_compare(a.suffix, b.suffix) < 0;
}

enum st_code st_inbox_next(strata *s, const char *agent, char entity[ST_NUMBERED_SIZE + 1])
{
    char for_here[ST_NUMBERED_SIZE + 1];
    snprintf(for_here, sizeof for_here, "%s", entity);
    struct recipient here = recipient_of(agent, s->log.identity.name);
    enum st_code got_here = st_task_list_next(s, st_task_key_inbox, here.text, for_here);
    if (got_here != ST_OK && got_here != ST_NOT_FOUND)
        return got_here;

    enum st_code got =
        st_task_list_next(s, st_task_key_inbox, recipient_of(agent, "").text, entity);
    bool is_first = got == ST_NOT_FOUND || (got == ST_OK && comes_before(for_here, entity));
    if (got_here != ST_OK || !is_first)
        return got;
    memcpy(entity, for_here, sizeof for_here);
    return ST_OK;
}

/* A resumed request may have marked messages as read that its caller never got. Then it lists those. */
static enum st_code next_message(strata *s, const char *address, size_t index,
                                 char entity[ST_NUMBERED_SIZE + 1])
{
    const struct st_earlier_record *read = st_messages_read_earlier(s);
    if (read == NULL)
        return st_inbox_next(s, address, entity);
    if (index == read->op_count || read->ops[index].kind != ST_OP_SET)
        return ST_NOT_FOUND;

    snprintf(entity, ST_NUMBERED_SIZE + 1, "%s", read->ops[index].entity.p);
    return ST_OK;
}

/* What Strata sends to the agent that has, or has had, a task. The task's name follows each lead. */
static const char *const leads_of_notices[] = {ST_PHRASE_COMMENT, ST_PHRASE_REJECTION,
                                               ST_PHRASE_TAKEOVER, ST_PHRASE_HANDOVER};

/* The agents of one job share its name, so a notice for an earlier one may come at any time. And the job
 * itself takes up work that did not land. */
static bool is_for_another_attempt(const strata_message *m, const struct st_job_note *job)
{
    struct st_str text = {m->text, m->text_size};
    if (st_take_text(&text, ST_PHRASE_TASK)) {
        (void)st_take_until(&text, ' ');
        return st_take_text(&text, ST_PHRASE_NOT_LANDED);
    }

    for (size_t i = 0; i < sizeof leads_of_notices / sizeof *leads_of_notices; i++) {
        if (!st_take_text(&text, leads_of_notices[i]))
            continue;

        bool begins_alike = st_take_text(&text, job->task);
        bool is_own = begins_alike && text.n > 0 && strchr(":. ", text.p[0]) != NULL;
        return !is_own && !m->question;
    }
    return false;
}

int strata_message_each(strata *s, const char *agent, size_t limit,
                        int (*visit)(void *arg, const strata_message *m), void *arg)
{
    ST_ENTER(s);
    char entity[ST_NUMBERED_SIZE + 1] = "";
    struct st_address address = st_agent_address(agent);
    struct st_job_note job;
    bool is_of_run = st_job_note_of_agent(s->log.dir, agent, &job);

    int code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;

    size_t visited = 0;
    for (size_t i = 0; code == STRATA_OK && (limit == 0 || visited < limit); i++) {
        strata_message m;
        enum st_code got = next_message(s, address.text, i, entity);
        if (got == ST_NOT_FOUND)
            break;
        st_arena_reset(&s->arena);
        if (got == ST_OK)
            got = message_of(s, entity, agent, &m);
        if (got == ST_OK && is_of_run && is_for_another_attempt(&m, &job))
            continue;

        visited++;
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
    ST_ENTER(s);
    if (count == 0 || count > ST_RECORD_OPS_MAX)
        return st_lib_fail(s, ST_LIMIT, "cannot handle %zu messages in one call; give 1 to %d",
                           count, ST_RECORD_OPS_MAX);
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
    return st_lib_append(s, &r, NULL, NULL, ST_APPEND_ONCE);
}
