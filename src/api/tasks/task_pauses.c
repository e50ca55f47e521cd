/*
 * task_pauses.c - pauses of the workspace, of a channel, and of a worker.
 *
 * A pause is an attribute of ST_RULES_ENTITY: "paused", "paused CHANNEL" or "stopped WORKER". `next`
 * looks at that entity anyway. The value has three lines, of which the last may go on:
 *
 *     until 2026-12-26T06:00:00.000Z      or "until resumed"
 *     by person NAME                      or "by agent NAME"
 *     REASON
 *
 * A value of another form pauses until it is resumed. A pause that has run out stays, and means
 * nothing. If two copies wrote at once, each value counts: a resume ends only the pauses that it saw.
 */
#include "api/tasks/task_pauses.h"

#include "base/os/trace.h"
#include "base/os/utf8_snprintf.h"

#include <stdio.h>
#include <stdlib.h>

#define PAUSED  "paused"
#define STOPPED "stopped"
/* Room for one of these words, a space and a name. */
#define ATTRIBUTE_SIZE (ST_NAME_SIZE_MAX + 16)
/* It stands in errors and status lines, but may quote what a client has printed. Bytes. */
#define REASON_SIZE_MAX 4096

/* --- reading ---------------------------------------------------------------------------------- */

struct stored_pause {
    bool of_worker, by_person;
    struct st_str name, by, reason; /* name "": the workspace */
    struct st_str value;            /* as it is stored */
    uint64_t since_ms, until_ms;
};

bool st_pause_is_attribute(struct st_str attribute)
{
    struct st_str word = st_take_until(&attribute, ' ');
    return st_str_equal(word, ST_STR(PAUSED)) || st_str_equal(word, ST_STR(STOPPED));
}

static struct stored_pause parse_value(const struct st_item *item)
{
    struct stored_pause p = {
        .since_ms = item->time.ms, .by = item->agent, .reason = item->value, .value = item->value};
    struct st_str rest = item->value;
    struct st_str until = st_take_until(&rest, '\n');
    struct st_str by = st_take_until(&rest, '\n');
    if (!st_take_text(&until, "until ") || !st_take_text(&by, "by "))
        return p;

    if (!st_time_parse(until, &p.until_ms))
        p.until_ms = 0;
    p.by_person = st_str_equal(st_take_until(&by, ' '), ST_STR("person"));
    p.by = by;
    p.reason = rest;
    return p;
}

static bool outlasts(const struct stored_pause *a, const struct stored_pause *b)
{
    return b->until_ms != 0 && (a->until_ms == 0 || a->until_ms > b->until_ms);
}

/* Of several values, a person's counts first, and then the longest. False: none is in force. */
static bool pause_in_force(const struct st_attribute *a, uint64_t now_ms, struct stored_pause *out)
{
    bool found = false;
    for (size_t i = 0; i < a->count; i++) {
        if (a->items[i].kind != ST_ITEM_VALUE)
            continue;

        struct stored_pause p = parse_value(&a->items[i]);
        if (p.until_ms != 0 && p.until_ms <= now_ms)
            continue;

        bool better = !found || (p.by_person != out->by_person ? p.by_person : outlasts(&p, out));
        if (better)
            *out = p;
        found = true;
    }

    out->name = a->attribute;
    out->of_worker = st_str_equal(st_take_until(&out->name, ' '), ST_STR(STOPPED));
    return found;
}

bool st_pause_of_person(strata *s, const struct st_attribute *a, struct st_str *value)
{
    struct stored_pause p = {0};
    bool in_force = pause_in_force(a, s->log.env->wall_ms(s->log.env->ctx), &p);
    *value = p.value;
    return in_force && p.by_person;
}

enum st_code st_channel_paused_by_person(strata *s, struct st_str channel, bool *paused)
{
    char attribute[ATTRIBUTE_SIZE];
    snprintf(attribute, sizeof attribute, PAUSED " %.*s", (int)channel.n, channel.p);

    struct st_attribute a;
    struct st_str value;
    enum st_code code = st_task_shown(s, ST_RULES_ENTITY, attribute, &value, &a);
    *paused = code == ST_OK && st_pause_of_person(s, &a, &value);
    return code;
}

struct pause_scan {
    uint64_t now_ms;
    enum st_code (*visit)(void *arg, struct stored_pause *p);
    void *arg;
};

static enum st_code visit_attribute(void *arg, const struct st_attribute *a)
{
    const struct pause_scan *scan = arg;
    struct stored_pause p = {0};
    if (!st_pause_is_attribute(a->attribute) || !pause_in_force(a, scan->now_ms, &p))
        return ST_OK;
    return scan->visit(scan->arg, &p);
}

/* Within a read. The strings of a pause are lent for the visit. */
static enum st_code scan_pauses(strata *s, enum st_code (*visit)(void *, struct stored_pause *),
                                void *arg)
{
    struct pause_scan scan = {s->log.env->wall_ms(s->log.env->ctx), visit, arg};
    return st_attribute_each(st_index_kv(s->index), ST_STR(ST_RULES_ENTITY), ST_STR(""), ST_STR(""),
                             &s->read, visit_attribute, &scan);
}

static enum st_code note_paused(void *arg, struct stored_pause *p)
{
    struct st_paused *paused = arg;
    if (p->of_worker)
        return ST_OK;

    if (p->name.n == 0) {
        paused->workspace = true;
        return ST_OK;
    }
    st_buf_add_item(&paused->channels, p->name);
    return paused->channels.failed ? ST_NO_MEMORY : ST_OK;
}

enum st_code st_paused_read(strata *s, struct st_paused *out)
{
    return scan_pauses(s, note_paused, out);
}

bool st_paused_covers(const struct st_paused *paused, struct st_str channel)
{
    if (st_text_lists(st_buf_str(&paused->channels), '\0', channel))
        return true;
    return paused->workspace;
}

enum st_code st_task_is_paused(strata *s, const char *entity, bool *paused)
{
    struct st_paused all = {.channels = st_buf_new()};
    enum st_code code = st_paused_read(s, &all);
    *paused = all.workspace;

    if (code == ST_OK && all.channels.n > 0) {
        struct st_task t;
        code = st_task_summary(s, entity, &t);
        *paused = code == ST_OK && st_paused_covers(&all, t.channel);
    }
    st_buf_release(&all.channels);
    return code;
}

/* --- listing ---------------------------------------------------------------------------------- */

struct pause_list {
    strata *s;
    strata_pause *pauses; /* their strings are in the handle's arena */
    size_t count, cap;
};

static void pause_list_release(struct pause_list *l)
{
    free(l->pauses);
}

static enum st_code keep_pause(void *arg, struct stored_pause *p)
{
    struct pause_list *l = arg;
    const char *name = st_arena_text(&l->s->arena, p->name);
    const char *by = st_arena_text(&l->s->arena, p->by);
    const char *reason = st_arena_text(&l->s->arena, p->reason);
    if (name == NULL || by == NULL || reason == NULL ||
        !st_grow(&l->pauses, &l->cap, l->count + 1, sizeof *l->pauses))
        return ST_NO_MEMORY;

    l->pauses[l->count++] = (strata_pause){
        .size = sizeof(strata_pause),
        .channel = !p->of_worker && name[0] != '\0' ? name : NULL,
        .worker = p->of_worker ? name : NULL,
        .reason = reason,
        .until_ms = p->until_ms,
        .person = p->by_person ? by : NULL,
        .by = by,
        .since_ms = p->since_ms,
    };
    return ST_OK;
}

static int read_pauses(struct pause_list *l)
{
    int code = st_lib_begin(l->s);
    return code == STRATA_OK ? st_lib_end_with(l->s, scan_pauses(l->s, keep_pause, l)) : code;
}

int strata_pause_each(strata *s, int (*visit)(void *arg, const strata_pause *pause), void *arg)
{
    ST_ENTER(s);
    ST_AUTO(pause_list_release) struct pause_list l = {.s = s};
    int code = read_pauses(&l);
    for (size_t i = 0; i < l.count && code == STRATA_OK; i++)
        code = visit(arg, &l.pauses[i]);
    return code < 0 ? code : STRATA_OK;
}

/* --- refusing --------------------------------------------------------------------------------- */

/* The pause that covers a channel (NULL: all channels), or NULL. */
static const strata_pause *pause_of(const struct pause_list *l, const char *channel)
{
    for (const strata_pause *p = l->pauses; p < l->pauses + l->count; p++) {
        if (p->worker != NULL)
            continue;
        if (p->channel == NULL || (channel != NULL && strcmp(p->channel, channel) == 0))
            return p;
    }
    return NULL;
}

static int refuse_paused(strata *s, const strata_pause *p)
{
    char until[ST_TIME_SIZE] = "";
    if (p->until_ms != 0)
        (void)st_task_time(p->until_ms, until);

    ST_TRACE("pause: no task of %s is given out", p->channel != NULL ? p->channel : "any channel");
    const char *scope = p->channel != NULL ? "channel " : "the workspace";
    const char *channel = p->channel != NULL ? p->channel : "";
    const char *before_until = until[0] != '\0' ? " until " : "";
    const char *before_reason = p->reason[0] != '\0' ? ": " : "";
    st_lib_fail(s, ST_TIMEOUT, "%s%s is paused by %s%s%s%s%.200s", scope, channel,
                st_agent_shown(p->by), before_until, until, before_reason, p->reason);
    st_lib_hint(s, "finish the tasks that you have claimed, and begin no other; `strata wait` "
                   "takes a task when the pause has ended");
    st_lib_recommend(s, "wait");
    return STRATA_TIMEOUT;
}

int st_pause_check_query(strata *s, const strata_task_query *q, char *some, size_t some_size)
{
    ST_AUTO(pause_list_release) struct pause_list l = {.s = s};
    int code = read_pauses(&l);
    if (code != STRATA_OK)
        return code;

    const strata_pause *all = pause_of(&l, q->channel);
    bool list_is_paused = q->channel_count > 0 && (q->channel == NULL || all != NULL);
    for (size_t i = 0; i < q->channel_count; i++)
        list_is_paused = list_is_paused && pause_of(&l, q->channels[i]) != NULL;
    if (q->channel_count > 0)
        all = list_is_paused ? pause_of(&l, q->channels[0]) : NULL;
    if (all != NULL)
        return refuse_paused(s, all);

    if (some == NULL)
        return STRATA_OK;
    some[0] = '\0';
    for (const strata_pause *p = l.pauses; p < l.pauses + l.count && some[0] == '\0'; p++)
        if (p->channel != NULL && st_task_query_has_channel(q, st_str_of(p->channel)))
            st_format_whole(some, some_size, "channel %.100s is paused", p->channel);
    return STRATA_OK;
}

int st_pause_check_task(strata *s, const char *entity)
{
    int code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;

    char channel[ST_NAME_SIZE_MAX + 1] = "";
    struct st_task t;
    enum st_code got = st_task_summary(s, entity, &t);
    if (got == ST_OK)
        snprintf(channel, sizeof channel, "%.*s", (int)t.channel.n, t.channel.p);
    code = st_lib_end_with(s, got);

    const strata_task_query q = {.size = sizeof q, .channel = channel};
    return code == STRATA_OK ? st_pause_check_query(s, &q, NULL, 0) : code;
}

/* --- pausing and resuming --------------------------------------------------------------------- */

struct pause_change {
    const strata_pause *pause;
    char attribute[ATTRIBUTE_SIZE];
    bool ends, was_in_force;
};

static int name_attribute(strata *s, struct pause_change *c)
{
    const strata_pause *p = c->pause;
    if (p->channel != NULL && p->worker != NULL)
        return st_lib_fail(s, ST_USAGE,
                           "you can pause a channel or a worker, but not both in one command");

    int code = p->person != NULL ? st_lib_name(s, "operator's name", p->person) : STRATA_OK;
    const char *name = p->worker != NULL ? p->worker : p->channel;
    if (code == STRATA_OK && name != NULL)
        code = st_lib_name(s, p->worker != NULL ? "worker" : "channel", name);
    if (code != STRATA_OK)
        return code;

    const char *kind = p->worker != NULL ? STOPPED : PAUSED;
    if (name != NULL)
        snprintf(c->attribute, sizeof c->attribute, "%s %s", kind, name);
    else
        snprintf(c->attribute, sizeof c->attribute, "%s", kind);
    return st_lib_name(s, "pause with its channel", c->attribute);
}

/* Under the append lock. STRATA_EXISTS: there is nothing to end. */
static int check_change(strata *s, void *arg)
{
    struct pause_change *c = arg;
    struct st_attribute a;
    struct st_str shown;
    int code = st_task_code(s, st_task_shown(s, ST_RULES_ENTITY, c->attribute, &shown, &a));
    if (code != STRATA_OK)
        return code;

    struct stored_pause old = {0};
    c->was_in_force = pause_in_force(&a, s->log.env->wall_ms(s->log.env->ctx), &old);
    if (c->was_in_force && old.by_person && c->pause->person == NULL) {
        st_lib_fail(s, ST_DENIED,
                    "%.*s has paused this, and only an operator at a terminal or in the dashboard "
                    "may change that",
                    (int)old.by.n, old.by.p);
        st_lib_hint(s, "nothing was recorded; `strata wait` takes a task when the pause has ended");
        st_lib_recommend(s, "wait");
        return STRATA_DENIED;
    }
    return c->ends && !c->was_in_force ? STRATA_EXISTS : STRATA_OK;
}

static int write_change(strata *s, struct pause_change *c, struct st_str value)
{
    struct st_op op =
        st_task_op(c->ends ? ST_OP_UNSET : ST_OP_SET, ST_RULES_ENTITY, c->attribute, value);
    struct st_record r = st_lib_record(s, &op, 1);
    int code = st_lib_append(s, &r, check_change, c, ST_APPEND_UNGUARDED);
    return code == STRATA_EXISTS ? strata_flush(s) : code;
}

int strata_pause_begin(strata *s, const strata_pause *pause)
{
    ST_ENTER(s);
    struct pause_change c = {.pause = pause};
    int code = name_attribute(s, &c);
    if (code != STRATA_OK)
        return code;

    char until[ST_TIME_SIZE] = "resumed";
    if (pause->until_ms != 0 && pause->until_ms <= s->log.env->wall_ms(s->log.env->ctx))
        return st_lib_fail(s, ST_INVALID, "the pause would end in the past");
    if (pause->until_ms != 0 && !st_task_time(pause->until_ms, until))
        return st_lib_fail(s, ST_INVALID, "the pause would end after the year 9999");

    ST_AUTO(st_buf_release) struct st_buf reason = st_buf_new();
    code = st_lib_fit(s, "reason", st_str_of(pause->reason), REASON_SIZE_MAX, &reason);
    if (code != STRATA_OK)
        return code;

    ST_AUTO(st_buf_release) struct st_buf value = st_buf_new();
    st_buf_printf(&value, "until %s\nby %s %s\n%s", until,
                  pause->person != NULL ? "person" : "agent",
                  pause->person != NULL ? pause->person : s->agent, reason.p);
    return value.failed ? st_lib_no_memory(s) : write_change(s, &c, st_buf_str(&value));
}

int strata_pause_end(strata *s, const strata_pause *pause, bool *ended)
{
    ST_ENTER(s);
    struct pause_change c = {.pause = pause, .ends = true};
    int code = name_attribute(s, &c);
    if (code == STRATA_OK)
        code = write_change(s, &c, st_str_of(NULL));

    if (ended != NULL)
        *ended = code == STRATA_OK && c.was_in_force;
    return code;
}
