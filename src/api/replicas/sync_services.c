/*
 * sync_services.c - which replicas sync by themselves, and which of those have stopped.
 *
 * A replica can confirm only what has reached the remote, and this one learns of it only by a sync. So the
 * age of a change proves nothing: two syncs, a day apart, must both find it unconfirmed. Each sync leaves
 * <state>/sync/lagging, with a line for each such replica:
 *
 *   <replica> <time of the oldest change that it lacks> <first such sync> <latest such sync>
 */
#include "api/replicas/replicas.h"

#include "api/facts/facts.h"
#include "base/os/file_replace.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#define LAGGING_FILE "sync/lagging"

/* --- the facts -------------------------------------------------------------------------------- */

struct st_replica_attribute st_replica_attribute(const char *id, const char *suffix)
{
    struct st_replica_attribute name;
    (void)snprintf(name.text, sizeof name.text, "%s%s", id, suffix);
    return name;
}

bool st_replica_fact_is_set(strata *s, const char *id, const char *suffix)
{
    struct st_attribute a;
    return st_fact_read(s, ST_REPLICAS_ENTITY, st_replica_attribute(id, suffix).text, &a) ==
               ST_OK &&
           a.present;
}

void st_replica_read_service(strata *s, struct st_replica_state *r)
{
    /* A killed service takes no fact back. But its lock ends with it. */
    bool is_announced = st_replica_fact_is_set(s, r->id, ST_REPLICA_SERVICE);
    r->is_stopped = is_announced && r->is_self &&
                    !st_file_is_locked(st_path_in(s->log.dir, ST_SYNC_SERVICE_NOTE).text);
    r->has_service = is_announced && !r->is_stopped;
    r->may_be_off = st_replica_fact_is_set(s, r->id, ST_REPLICA_MAY_BE_OFF);
}

int st_replica_announce(strata *s, const char *suffix, bool is_so)
{
    int code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;

    bool is_known = st_replica_fact_is_set(s, s->replica_id, suffix) == is_so;
    st_lib_end(s);
    if (is_known)
        return STRATA_OK;

    struct st_replica_attribute name = st_replica_attribute(s->replica_id, suffix);
    strata_op op = {.kind = STRATA_UNSET, .entity = ST_REPLICAS_ENTITY, .attribute = name.text};
    if (is_so) {
        op.kind = STRATA_SET;
        op.value = "yes";
        op.value_size = STRATA_NUL;
    }
    return strata_write(s, &op, 1, 0, NULL, NULL);
}

int st_replica_announce_service(strata *s, bool has_service)
{
    return st_replica_announce(s, ST_REPLICA_SERVICE, has_service);
}

int st_replica_announce_turns(strata *s, bool takes_turns)
{
    return st_replica_announce(s, ST_REPLICA_TAKES_TURNS, takes_turns);
}

static int add_turn_taker(void *ids, const strata_attribute *a)
{
    const char *suffix = strchr(a->attribute, '.');
    if (suffix != NULL && strcmp(suffix, ST_REPLICA_TAKES_TURNS) == 0 && a->shown != NULL)
        st_buf_add_item(ids, (struct st_str){a->attribute, (size_t)(suffix - a->attribute)});
    return 0;
}

void st_replicas_taking_turns(strata *s, struct st_buf *out)
{
    ST_AUTO(st_buf_release) struct st_buf ids = st_buf_new();
    const strata_fact_query query = {.size = sizeof query, .entity = ST_REPLICAS_ENTITY};
    (void)strata_fact_each(s, &query, add_turn_taker, &ids);
    for (struct st_str rest = st_buf_str(&ids); !ids.failed && rest.n > 0;) {
        struct st_str id = st_take_until(&rest, '\0');
        if (!st_replica_has_gone(s, strtoull(id.p, NULL, 16)))
            st_buf_add_item(out, id);
    }
}

bool st_another_replica_takes_turns(strata *s)
{
    ST_AUTO(st_buf_release) struct st_buf ids = st_buf_new();
    st_replicas_taking_turns(s, &ids);
    for (struct st_str rest = st_buf_str(&ids); !ids.failed && rest.n > 0;)
        if (strcmp(st_take_until(&rest, '\0').p, s->replica_id) != 0)
            return true;
    return false;
}

static int note_service(void *found, const strata_attribute *a)
{
    *(bool *)found = strstr(a->attribute, ST_REPLICA_SERVICE) != NULL;
    return *(bool *)found;
}

static bool has_any_service(strata *s)
{
    bool found = false;
    const strata_fact_query query = {.size = sizeof query, .entity = ST_REPLICAS_ENTITY};
    (void)strata_fact_each(s, &query, note_service, &found);
    return found;
}

/* --- the note --------------------------------------------------------------------------------- */

struct lag {
    struct st_str id;
    uint64_t oldest_ms, first_ms, latest_ms;
};

static bool take_lag(struct st_str *note, struct lag *out)
{
    struct st_str line = st_take_until(note, '\n');
    out->id = st_take_until(&line, ' ');
    return st_take_digits(&line, INT64_MAX, &out->oldest_ms) && st_take_text(&line, " ") &&
           st_take_digits(&line, INT64_MAX, &out->first_ms) && st_take_text(&line, " ") &&
           st_take_digits(&line, INT64_MAX, &out->latest_ms);
}

static bool find_lag(const char *note, const struct st_replica_state *r, struct lag *out)
{
    for (struct st_str rest = st_str_of(note); take_lag(&rest, out);)
        if (st_str_equal(out->id, st_str_of(r->id)))
            return out->oldest_ms == r->changes.oldest_ms;
    return false;
}

/* One outage is one pending item. So a missing heartbeat takes the place of a missing confirmation. */
static bool is_expected_to_confirm(const struct st_replica_state *r)
{
    return !r->is_self && r->has_service && !r->may_be_off && r->changes.count > 0 &&
           !r->misses_heartbeat;
}

static bool is_overdue(const struct lag *lag)
{
    return lag->latest_ms >= lag->first_ms + ST_REPLICA_PATIENCE_MS;
}

void st_replicas_note_lagging(strata *s)
{
    const struct st_replica_state *list;
    size_t count;
    if (!has_any_service(s) || st_replica_states_of_others(s, &list, &count) != STRATA_OK)
        return;

    struct st_pathname path = st_path_in(s->log.dir, LAGGING_FILE);
    char *before = st_file_read(path.text, SIZE_MAX, NULL);
    uint64_t now_ms = s->log.env->wall_ms(s->log.env->ctx);
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    for (const struct st_replica_state *r = list; r < list + count; r++) {
        if (!is_expected_to_confirm(r))
            continue;

        struct lag lag;
        uint64_t first_ms = find_lag(before, r, &lag) ? lag.first_ms : now_ms;
        st_buf_printf(&text, "%s %" PRIu64 " %" PRIu64 " %" PRIu64 "\n", r->id,
                      r->changes.oldest_ms, first_ms, now_ms);
    }
    free(before);
    st_replicas_store_note(s, LAGGING_FILE, &text);
}

/* Without a note, the wait only begins again. So a failure is ignored. */
void st_replicas_store_note(strata *s, const char *name, const struct st_buf *text)
{
    struct st_pathname path = st_path_in(s->log.dir, "%s", name);
    struct st_fault ignored;
    if (text->n == 0)
        (void)st_file_remove(path.text);
    else if (!text->failed)
        (void)st_file_put_shared(s->log.env, path.text, st_buf_str(text), false, &ignored);
}

static bool has_overdue(const char *note)
{
    struct lag lag;
    for (struct st_str rest = st_str_of(note); take_lag(&rest, &lag);)
        if (is_overdue(&lag))
            return true;
    return false;
}

int st_replicas_overdue_each(strata *s, int (*visit)(void *arg, const struct st_replica_state *r),
                             void *arg)
{
    const struct st_replica_state *list = NULL;
    size_t count = 0;
    char *note = st_file_read(st_path_in(s->log.dir, LAGGING_FILE).text, SIZE_MAX, NULL);
    bool may_have_any = has_overdue(note) || st_silences_may_exist(s);
    int code = may_have_any ? st_replica_states(s, &list, &count) : STRATA_OK;

    for (size_t i = 0; code == STRATA_OK && i < count; i++) {
        struct lag lag;
        bool lags =
            is_expected_to_confirm(&list[i]) && find_lag(note, &list[i], &lag) && is_overdue(&lag);
        if (lags || list[i].is_silent)
            code = visit(arg, &list[i]);
    }
    free(note);
    return code;
}
