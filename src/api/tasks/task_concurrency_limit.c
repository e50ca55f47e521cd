/*
 * task_concurrency_limit.c - how many tasks of a group, a channel or the workspace may be claimed at once.
 *
 * The ledger does not know these limits. A process first gets its claim, and then counts the held
 * claims with a lower token. If they fill a limit, it gives its claim back. Tokens only grow, and a
 * limited claim that has lapsed is never held again. So of any claims that are kept together, the
 * latest has counted all the others. tests/engine/strong/rules/explore_claims.c checks this in every order.
 */
#include "api/tasks/tasks.h"

#include "base/os/trace.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

struct limit {
    bool group;
    char name[ST_NAME_SIZE_MAX + 1]; /* a group's entity, a channel, or "" for the workspace */
    uint64_t max, used;
    bool applies; /* to the task of the last limits_match() */
};

struct limits {
    strata *s;
    struct limit *list;
    size_t count, cap;
    struct st_buf claimed; /* entities, each with its NUL */
};

static void limits_release(struct limits *l)
{
    free(l->list);
    st_buf_release(&l->claimed);
}

static enum st_code limit_add(struct limits *l, bool group, const char *name, uint64_t max)
{
    if (max == 0)
        return ST_OK;
    if (!st_grow(&l->list, &l->cap, l->count + 1, sizeof *l->list))
        return ST_NO_MEMORY;
    struct limit *one = &l->list[l->count++];
    *one = (struct limit){.group = group, .max = max};
    snprintf(one->name, sizeof one->name, "%s", name);
    return ST_OK;
}

static int add_channel(void *l, const char *channel, const strata_rules *r)
{
    return limit_add(l, false, channel, r->at_once);
}

static enum st_code add_groups(struct limits *l)
{
    char entity[ST_NUMBERED_SIZE + 1] = "";
    enum st_code code;
    uint64_t max;
    while ((code = st_task_list_next(l->s, st_buf_add_str, "ql", entity)) == ST_OK) {
        code = st_task_shown_number(l->s, entity, "at_once", &max, NULL);
        if (code == ST_OK)
            code = limit_add(l, true, entity, max);
        if (code != ST_OK)
            return code;
    }
    return code == ST_NOT_FOUND ? ST_OK : code;
}

/* Notes which limits apply to a task. None does if the task is finished. In a cluster, a claim may
 * arrive before its task; then all do. */
static enum st_code limits_match(struct limits *l, const char *entity)
{
    struct st_groups groups;
    struct st_task t = {0};
    enum st_code code = st_task_groups(l->s, entity, &groups);
    if (code == ST_OK)
        code = st_task_summary(l->s, entity, &t);
    for (struct limit *one = l->list; one < l->list + l->count; one++) {
        one->applies =
            !one->group && (one->name[0] == '\0' || st_str_equal(t.channel, st_str_of(one->name)));
        for (size_t i = 0; one->group && i < groups.count; i++)
            one->applies = one->applies || strcmp(one->name, groups.entities[i]) == 0;
        one->applies = one->applies && code == ST_OK && !st_task_finished(t.state);
        one->applies = one->applies || (code == ST_NOT_FOUND && strata_ledger_is_shared(l->s));
    }
    return code == ST_NOT_FOUND ? ST_OK : code;
}

static enum st_code count_claims(struct limits *l)
{
    enum st_code code = l->claimed.failed ? ST_NO_MEMORY : ST_OK;
    for (struct st_str rest = st_buf_str(&l->claimed); rest.n > 0 && code == ST_OK;) {
        code = limits_match(l, st_take_until(&rest, '\0').p);
        for (size_t i = 0; i < l->count; i++)
            l->list[i].used += l->list[i].applies;
    }
    return code;
}

static bool has_room(const struct limits *l, uint64_t spare)
{
    for (const struct limit *one = l->list; one < l->list + l->count; one++) {
        if (!one->applies || one->used + spare < one->max)
            continue;
        const char *kind = one->name[0] != '\0' ? "channel " : "the workspace";
        st_lib_fail(l->s, ST_TIMEOUT, "%s%s allows %" PRIu64 " claimed at a time%s",
                    one->group ? "group " : kind, one->name + one->group, one->max,
                    spare > 0 ? ", and the last slot is not available for work ahead" : "");
        st_lib_hint(l->s, "`strata wait` takes a task as soon as there is room");
        st_lib_recommend(l->s, "wait");
        return false;
    }
    return true;
}

/* The claim on `uncounted` (may be "") takes no room. */
static int filter(strata *s, char (*entities)[ST_NUMBERED_SIZE + 1], size_t *count, uint64_t token,
                  uint64_t spare, const char *uncounted)
{
    ST_AUTO(limits_release) struct limits l = {.s = s, .claimed = st_buf_new()};
    struct st_leases *claims = NULL;
    size_t kept = 0;
    int code = strata_rules_each(s, add_channel, &l);
    if (code == STRATA_OK)
        code = st_lib_begin(s);
    if (code == STRATA_OK)
        code = st_lib_end_with(s, add_groups(&l));
    if (code != STRATA_OK || l.count == 0)
        return code;
    for (code = st_claims_standing(s, &claims); claims != NULL; claims = claims->next)
        if (claims->lease.token < token && strcmp(claims->lease.name.p, uncounted) != 0)
            st_buf_add(&l.claimed, claims->lease.name.p, claims->lease.name.n + 1);
    if (code == STRATA_OK)
        code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;
    enum st_code got = count_claims(&l);
    for (size_t i = 0; i < *count && got == ST_OK; i++) {
        got = limits_match(&l, entities[i]);
        if (has_room(&l, spare))
            memmove(entities[kept++], entities[i], sizeof *entities);
        else
            ST_TRACE("claim: %s would exceed a limit on parallel claims", entities[i]);
    }
    *count = kept;
    return st_lib_end_with(s, got);
}

int st_at_once_filter(strata *s, char (*entities)[ST_NUMBERED_SIZE + 1], size_t *count,
                      uint64_t token, uint64_t spare)
{
    return filter(s, entities, count, token, spare, "");
}

int st_at_once_check_others(strata *s, const char *entity, uint64_t spare)
{
    char list[1][ST_NUMBERED_SIZE + 1];
    size_t count = 1;
    snprintf(list[0], sizeof list[0], "%s", entity);

    int code = filter(s, list, &count, UINT64_MAX, spare, entity);
    return code == STRATA_OK && count == 0 ? STRATA_TIMEOUT : code;
}
