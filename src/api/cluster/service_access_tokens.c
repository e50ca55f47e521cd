/*
 * service_access_tokens.c - see service_access_tokens.h.
 *
 * A secret is an attribute of ST_SECRETS_ENTITY, named by its hash. It is written once:
 *
 *     name ci
 *     by ann
 *     until 1800000000000
 *     rights work             or "read", or "tasks"
 *     rate 500
 *     waiting 512
 *     channel build           for each channel
 *
 * The attribute "HASH revoked_at" revokes it, and is never removed. So no merge brings a secret back.
 * A line of another kind may be a limit that a newer version knows. So such a secret opens nothing.
 */
#include "api/internal/service_access_tokens.h"

#include "api/coordination/agent_heartbeats.h"
#include "api/coordination/ledger_access.h"
#include "api/landing/landing_state.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#define REVOKED      " revoked_at"
#define REVOKED_SIZE (ST_SECRET_HASH_SIZE + sizeof REVOKED)

enum st_secret_state st_secret_state(const struct st_secret *secret, uint64_t now_ms)
{
    if (secret->revoked_ms != 0)
        return ST_SECRET_REVOKED;
    return now_ms < secret->until_ms ? ST_SECRET_VALID : ST_SECRET_EXPIRED;
}

bool st_secret_has_agent(const char *name, const char *agent)
{
    struct st_str rest = st_str_of(agent);
    return st_take_text(&rest, name) && (rest.n == 0 || rest.p[0] == '.');
}

/* --- reading ---------------------------------------------------------------------------------- */

/* A dot would let the agents of one secret pass for those of another. */
static bool is_valid_name(const char *name)
{
    return st_agent_check(st_str_of(name)) == ST_OK && strchr(name, '.') == NULL;
}

static bool copy_text(struct st_str text, char *out, size_t size)
{
    return text.n > 0 && snprintf(out, size, "%.*s", (int)text.n, text.p) < (int)size;
}

static bool read_number(struct st_str text, uint64_t *out)
{
    return st_take_digits(&text, STRATA_NUMBER_MAX, out) && text.n == 0;
}

static bool read_line(struct st_str line, struct st_secret *out)
{
    if (st_take_text(&line, "name "))
        return copy_text(line, out->name, sizeof out->name);
    if (st_take_text(&line, "by "))
        return copy_text(line, out->by, sizeof out->by);
    if (st_take_text(&line, "until "))
        return read_number(line, &out->until_ms);
    if (st_take_text(&line, "rate "))
        return read_number(line, &out->requests_per_second);
    if (st_take_text(&line, "waiting "))
        return read_number(line, &out->waiting_max);

    if (st_take_text(&line, "rights ")) {
        out->edits_tasks = st_str_equal(line, ST_STR("tasks"));
        out->read_only = !out->edits_tasks && !st_str_equal(line, ST_STR("work"));
        return true;
    }

    if (!st_take_text(&line, "channel ") || out->channel_count == ST_SECRET_CHANNELS_MAX)
        return false;
    return copy_text(line, out->channels[out->channel_count++], sizeof out->channels[0]);
}

/* Leaves revoked_ms at 0. */
static bool decode(const struct st_attribute *a, struct st_secret *out)
{
    *out = (struct st_secret){.read_only = true};
    bool has_one_value = a->count == 1 && a->items[0].kind == ST_ITEM_VALUE;
    if (!has_one_value || !copy_text(a->attribute, out->hash, sizeof out->hash))
        return false;

    out->granted_ms = a->items[0].time.ms;
    for (struct st_str rest = a->items[0].value; rest.n > 0;)
        if (!read_line(st_take_until(&rest, '\n'), out))
            return false;
    return is_valid_name(out->name) && out->requests_per_second > 0;
}

static void name_revocation(const struct st_secret *secret, char out[REVOKED_SIZE])
{
    snprintf(out, REVOKED_SIZE, "%s" REVOKED, secret->hash);
}

/* Within a read. Any write of the attribute counts, even one that removes its value. */
static enum st_code read_revocation(strata *s, struct st_secret *secret)
{
    char attribute[REVOKED_SIZE];
    name_revocation(secret, attribute);

    struct st_attribute a;
    struct st_str shown;
    enum st_code code = st_task_shown(s, ST_SECRETS_ENTITY, attribute, &shown, &a);
    if (code == ST_OK && a.count > 0)
        secret->revoked_ms = a.items[0].time.ms > 0 ? a.items[0].time.ms : 1;
    return code;
}

int st_secret_find(strata *s, const char *hash, struct st_secret *out)
{
    int code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;

    struct st_attribute a;
    struct st_str shown;
    enum st_code got = st_task_shown(s, ST_SECRETS_ENTITY, hash, &shown, &a);
    bool found = got == ST_OK && decode(&a, out);
    if (found)
        got = read_revocation(s, out);

    code = st_lib_end_with(s, got);
    if (code == STRATA_OK && !found)
        return st_lib_fail(s, ST_NOT_FOUND, "there is no such access token");
    return code;
}

struct secret_list {
    struct st_secret *secrets;
    size_t count, cap;
};

static void secret_list_release(struct secret_list *list)
{
    free(list->secrets);
}

static enum st_code keep_secret(void *arg, const struct st_attribute *a)
{
    struct secret_list *list = arg;
    if (!st_grow(&list->secrets, &list->cap, list->count + 1, sizeof *list->secrets))
        return ST_NO_MEMORY;

    if (decode(a, &list->secrets[list->count]))
        list->count++;
    return ST_OK;
}

/* Within a read. */
static enum st_code read_all(strata *s, struct secret_list *list)
{
    enum st_code code = st_attribute_each(st_index_kv(s->index), ST_STR(ST_SECRETS_ENTITY),
                                          ST_STR(""), ST_STR(""), &s->read, keep_secret, list);
    for (size_t i = 0; i < list->count && code == ST_OK; i++)
        code = read_revocation(s, &list->secrets[i]);
    return code;
}

static int compare_by_age(const void *left, const void *right)
{
    const struct st_secret *a = left, *b = right;
    if (a->granted_ms != b->granted_ms)
        return a->granted_ms < b->granted_ms ? -1 : 1;
    return strcmp(a->hash, b->hash);
}

int st_secret_each(strata *s, int (*visit)(void *arg, const struct st_secret *secret), void *arg)
{
    ST_AUTO(secret_list_release) struct secret_list list = {0};
    int code = st_lib_begin(s);
    if (code == STRATA_OK)
        code = st_lib_end_with(s, read_all(s, &list));
    if (list.count > 1)
        qsort(list.secrets, list.count, sizeof *list.secrets, compare_by_age);

    for (size_t i = 0; i < list.count && code == STRATA_OK; i++)
        code = visit(arg, &list.secrets[i]);
    return code < 0 ? code : STRATA_OK;
}

/* --- granting --------------------------------------------------------------------------------- */

static const char *rights_of(const struct st_secret *secret)
{
    if (secret->read_only)
        return "read";
    return secret->edits_tasks ? "tasks" : "work";
}

static void encode(const struct st_secret *secret, struct st_buf *out)
{
    st_buf_printf(out, "name %s\nby %s\nuntil %" PRIu64 "\nrights %s", secret->name, secret->by,
                  secret->until_ms, rights_of(secret));
    st_buf_printf(out, "\nrate %" PRIu64 "\nwaiting %" PRIu64, secret->requests_per_second,
                  secret->waiting_max);
    for (size_t i = 0; i < secret->channel_count; i++)
        st_buf_printf(out, "\nchannel %s", secret->channels[i]);
}

/* Under the append lock. */
static int check_name_is_free(strata *s, void *name)
{
    ST_AUTO(secret_list_release) struct secret_list list = {0};
    int code = st_task_code(s, read_all(s, &list));
    uint64_t now_ms = s->log.env->wall_ms(s->log.env->ctx);

    for (size_t i = 0; i < list.count && code == STRATA_OK; i++) {
        const struct st_secret *other = &list.secrets[i];
        if (strcmp(other->name, name) != 0 || st_secret_state(other, now_ms) != ST_SECRET_VALID)
            continue;

        st_lib_fail(s, ST_EXISTS, "a valid access token is already named %s", other->name);
        code = st_lib_hint_format(
            s, "choose another name, or revoke that token first: strata access revoke %s",
            other->name);
    }
    return code;
}

int st_secret_grant(strata *s, const struct st_secret *secret)
{
    if (!is_valid_name(secret->name)) {
        st_lib_fail(s, ST_INVALID, "'%s' is not a valid name for an access token", secret->name);
        return st_lib_hint(s, "letters, digits, dash and underscore; no dash in front");
    }

    int code = st_lib_name(s, "operator's name", secret->by);
    for (size_t i = 0; i < secret->channel_count && code == STRATA_OK; i++)
        code = st_lib_name(s, "channel", secret->channels[i]);
    if (code != STRATA_OK)
        return code;

    ST_AUTO(st_buf_release) struct st_buf value = st_buf_new();
    encode(secret, &value);
    if (value.failed)
        return st_lib_no_memory(s);

    struct st_op op = st_task_op(ST_OP_SET, ST_SECRETS_ENTITY, secret->hash, st_buf_str(&value));
    struct st_record r = st_lib_record(s, &op, 1);
    return st_lib_append(s, &r, check_name_is_free, (void *)secret->name, ST_APPEND_UNGUARDED);
}

/* --- revoking --------------------------------------------------------------------------------- */

struct revocation {
    strata *s;
    const char *name;
    bool found;
};

static int revoke_if_named(void *arg, const struct st_secret *secret)
{
    struct revocation *revocation = arg;
    strata *s = revocation->s;
    if (strcmp(secret->name, revocation->name) != 0)
        return 0;

    revocation->found = true;
    if (secret->revoked_ms != 0)
        return 0;

    char attribute[REVOKED_SIZE];
    name_revocation(secret, attribute);

    /* The time is that of the record. The name is for people that read the log. */
    struct st_op op = st_task_op(ST_OP_SET, ST_SECRETS_ENTITY, attribute, st_str_of(secret->name));
    struct st_record r = st_lib_record(s, &op, 1);
    return st_lib_append(s, &r, NULL, NULL, ST_APPEND_UNGUARDED);
}

int st_secret_revoke(strata *s, const char *name)
{
    struct revocation revocation = {.s = s, .name = name};
    int code = st_secret_each(s, revoke_if_named, &revocation);
    if (code != STRATA_OK || revocation.found)
        return code;

    st_lib_fail(s, ST_NOT_FOUND, "no access token is named %.80s", name);
    return st_lib_hint(s, "`strata access list` shows the names");
}

/* Appends the holders under the name, each with its NUL. */
static int collect_holders(strata *s, const char *name, struct st_buf *holders)
{
    static const enum st_lease_kind kinds[] = {ST_LEASE_CLAIM, ST_LEASE_LOCK, ST_LEASE_PATH};
    for (size_t i = 0; i < sizeof kinds / sizeof kinds[0]; i++) {
        struct st_leases *l;
        int code = st_lib_leases(s, kinds[i], NULL, &l);
        if (code != STRATA_OK)
            return code;

        for (; l != NULL; l = l->next)
            if (st_secret_has_agent(name, l->lease.holder.p))
                st_buf_add(holders, l->lease.holder.p, l->lease.holder.n + 1);
    }
    return holders->failed ? st_lib_no_memory(s) : STRATA_OK;
}

int st_secret_free_agents(strata *s, const char *name, strata_freed *out)
{
    *out = (strata_freed){0};
    ST_AUTO(st_buf_release) struct st_buf holders = st_buf_new();
    int code = collect_holders(s, name, &holders);

    for (struct st_str rest = st_buf_str(&holders); rest.n > 0 && code == STRATA_OK;) {
        strata_freed freed;
        code = strata_agent_free(s, st_take_until(&rest, '\0').p, "its access token was revoked",
                                 &freed);
        out->tasks += freed.tasks;
        out->locks += freed.locks;
        out->reservations += freed.reservations;
    }
    return code;
}

int st_service_recipient(strata *s, const char *id, char out[STRATA_AGENT_SIZE_MAX + 1])
{
    int code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;

    char entity[ST_NUMBERED_SIZE + 1];
    struct st_attribute a;
    struct st_str to = {0};
    code = st_number_find(s, id, entity);
    if (code == STRATA_OK)
        code = st_task_code(s, st_task_shown(s, entity, "to", &to, &a));
    if (code == STRATA_OK && !copy_text(st_take_until(&to, '@'), out, STRATA_AGENT_SIZE_MAX + 1))
        code = st_lib_fail(s, ST_NOT_FOUND, "%.90s is not a message", id);
    st_lib_end(s);
    return code;
}

/* --- handles ---------------------------------------------------------------------------------- */

void st_service_leave_work_tree(strata *s)
{
    free(s->dir);
    s->dir = NULL;
}

void st_service_act_as(strata *s, const char *agent)
{
    const char *name = agent != NULL ? agent : "";
    ST_ASSERT(agent == NULL || st_agent_check(st_str_of(agent)) == ST_OK);

    /* The agent's last call may have used another handle. So nothing is kept, even for the same one. */
    snprintf(s->agent, sizeof s->agent, "%s", name);
    st_fd_close(&s->marks_fd);
    st_fd_close(&s->slot_fd);
    s->last_status[0] = '\0';
    s->signed_ms = 0;
    s->waits = false;
    s->renewal_ns = 0;
    s->notice_count = s->notice_next = 0;
    s->error = (strata_error){0};
}

void st_service_arrive(strata *s, bool has_waited)
{
    s->waits = has_waited;
    strata_agent_sign(s, NULL);
}
