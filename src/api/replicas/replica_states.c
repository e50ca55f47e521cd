/* replica_states.c - compares what each replica has confirmed with what is here. */
#include "api/internal/front_links.h"
#include "api/replicas/replicas.h"

#include "api/files/commands/differences.h"
#include "api/files/rules/left_out.h"
#include "api/internal/remote_ledger.h"
#include "engine/core/version_rows.h"
#include "engine/store/log/heartbeat_slots.h"
#include "engine/store/log/lanes.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/param.h>

/* A comparison takes time for each epoch. Beyond so many replicas, most are clones that are gone. */
#define COMPARED_MAX 64
#define AGENTS_MAX   20
/* Of the files that a replica holds back. More would not fit a line. */
#define HELD_NAMED_MAX 3

struct state_reading {
    strata *s;
    const struct st_state *state;
    uint64_t now_ms;
    struct st_replica_state *list;
    size_t count;
    struct st_others_have others;
    struct st_str unrecorded; /* see st_files_list_unrecorded() */
    bool knows_files;         /* that has succeeded */
    bool failed;              /* memory ran out */
};

static struct st_replica_state *add_replica(struct state_reading *k, uint64_t replica)
{
    strata *s = k->s;
    char id[17];
    struct st_str version = ST_STR(STRATA_VERSION);
    bool is_self = replica == s->log.identity.replica;
    if (!is_self && st_version_read(st_index_kv(s->index), replica, &version) != ST_OK)
        version = ST_STR("");
    (void)snprintf(id, sizeof id, "%016" PRIx64, replica);

    struct st_replica_state *r = &k->list[k->count++];
    *r = (struct st_replica_state){.id = st_arena_text(&s->arena, st_str_of(id)),
                                   .name = st_lib_replica_name(s, replica),
                                   .version = st_arena_text(&s->arena, version),
                                   .is_self = is_self,
                                   .why = "",
                                   .remote = ""};
    k->failed |= r->id == NULL || r->version == NULL;
    if (!k->failed)
        st_replica_read_service(s, r);
    return r;
}

/* A replica may have every record, and yet another text on disk. */
static enum st_code judge_files(strata *s, struct st_replica_state *r)
{
    ST_AUTO(st_buf_release) struct st_buf held = st_buf_new(), why = st_buf_new();
    enum st_code code = st_held_back_read(s, r->id, &held);
    if (code != ST_OK || held.n == 0 || r->condition == ST_REPLICA_BLOCKED)
        return code;

    size_t count = 0;
    const char *last_verb = "";
    for (struct st_str rest = st_buf_str(&held); rest.n > 0; count++) {
        const char *item = st_take_until(&rest, '\0').p;
        if (count >= HELD_NAMED_MAX)
            continue;

        struct st_pathname seen = st_path_as_seen(s, item);
        struct st_str reason = st_str_of(r->is_self ? seen.text : item);
        struct st_str path = st_take_until(&reason, '\t');
        const char *verb = st_text_starts(reason, "not received") ? "it lacks " : "it holds back ";
        st_buf_printf(&why, "%s%s%.*s (%.*s)", count > 0 ? ", " : "",
                      strcmp(verb, last_verb) != 0 ? verb : "", (int)path.n, path.p, (int)reason.n,
                      reason.p);
        last_verb = verb;
    }
    if (count > HELD_NAMED_MAX)
        st_buf_printf(&why, " and %zu more", count - HELD_NAMED_MAX);

    r->condition = ST_REPLICA_BLOCKED;
    r->why = st_arena_text(&s->arena, st_buf_str(&why));
    return why.failed || r->why == NULL ? ST_NO_MEMORY : ST_OK;
}

static void mark_left(struct st_replica_state *r)
{
    r->condition = ST_REPLICA_LEFT;
    r->why = r->has_left ? "it ran `strata uninit`" : "an operator has retired it";
    r->changes = (struct st_change_summary){0};
    r->is_silent = false;
}

static void judge(const struct state_reading *k, const struct st_confirmation *c,
                  struct st_replica_state *r)
{
    bool is_long_ago = r->as_of_ms + ST_REPLICA_PATIENCE_MS <= k->now_ms;
    if (r->is_silent) {
        r->condition = ST_REPLICA_SILENT;
    } else if (c->has_unapplied_changes && st_records_wait(k->s)) {
        r->condition = ST_REPLICA_BLOCKED;
        r->why = "its changes wait here for those of another replica";
    } else if (r->changes.count > 0) {
        r->condition = is_long_ago ? ST_REPLICA_SILENT : ST_REPLICA_BEHIND;
    } else if (r->changes.archived > 0 || r->changes.is_partial) {
        r->condition = ST_REPLICA_UNKNOWN;
        r->why = "it has not confirmed some old records, and will with the next change";
    } else if (r->as_of_ms == 0) {
        r->condition = ST_REPLICA_UNKNOWN;
        r->why = "it has confirmed nothing yet";
    }
}

static enum st_code compare(struct state_reading *k, const struct st_other_replica *other,
                            uint64_t retired_ms, struct st_replica_state *r)
{
    ST_AUTO(st_confirmation_release) struct st_confirmation c;
    enum st_code code = st_confirmation_read(k->s, k->state, other, &c);
    if (code == ST_OK)
        code =
            st_changes_between(k->s, &c.has, &k->state->applied, ST_STATE_RECORDS_MAX, &r->changes);
    if (code != ST_OK)
        return code;

    r->as_of_ms = MIN(c.time_ms, k->now_ms); /* its clock may be ahead */
    if (c.version != NULL)
        r->version = c.version;
    st_replica_read_heartbeat(k->s, other->replica, r);
    judge(k, &c, r);

    bool is_retired = retired_ms != 0 && c.time_ms <= retired_ms;
    if (r->has_left || is_retired)
        mark_left(r);
    else
        code = judge_files(k->s, r);

    k->others.latest_ms = MAX(k->others.latest_ms, r->as_of_ms);
    return st_vector_join(&k->others.records, &c.has) ? code : ST_NO_MEMORY;
}

static int later_first(uint64_t a_ms, uint64_t b_ms)
{
    return (a_ms < b_ms) - (a_ms > b_ms);
}

/* A replica that only receives has no time in the index, so it counts as recent. */
static int by_activity(const void *a, const void *b)
{
    const struct st_other_replica *x = a, *y = b;
    return later_first(x->unapplied_epoch != 0 ? UINT64_MAX : x->applied_ms,
                       y->unapplied_epoch != 0 ? UINT64_MAX : y->applied_ms);
}

static int by_contact(const void *a, const void *b)
{
    const struct st_replica_state *x = a, *y = b;
    return x->as_of_ms != y->as_of_ms ? later_first(x->as_of_ms, y->as_of_ms)
                                      : strcmp(x->id, y->id);
}

static enum st_code add_others(struct state_reading *k, struct st_other_replica *others,
                               size_t count)
{
    enum st_code code = ST_OK;
    qsort(others, count, sizeof *others, by_activity);
    for (size_t i = 0; code == ST_OK && i < count; i++) {
        struct st_replica_state *r = add_replica(k, others[i].replica);
        if (k->failed)
            return ST_NO_MEMORY;

        /* Only a change that announces no version proves the first release. */
        if (others[i].applied_epoch == 0)
            r->version = "";

        uint64_t retired_ms;
        st_replica_read_departure(k->s, r, &retired_ms);
        if (i < COMPARED_MAX || r->has_service || r->has_left || retired_ms != 0) {
            code = compare(k, &others[i], retired_ms, r);
            continue;
        }
        r->condition = ST_REPLICA_UNKNOWN;
        r->why = "only the most active replicas are compared";
        r->as_of_ms = others[i].applied_ms;
    }

    if (code == ST_OK && !k->failed)
        qsort(k->list + 1, count, sizeof *k->list, by_contact);
    return code;
}

static void add_agent(void *arg, const struct st_slot *slot)
{
    struct state_reading *k = arg;
    char id[17];
    (void)snprintf(id, sizeof id, "%016" PRIx64, slot->replica);

    struct st_replica_state *r = k->list, *end = k->list + MIN(k->count, COMPARED_MAX + 1);
    while (r < end && strcmp(r->id, id) != 0)
        r++;
    if (r == end || r->agent_count == AGENTS_MAX ||
        slot->time_ms + ST_REPLICA_PATIENCE_MS < r->as_of_ms)
        return;

    struct st_arena *arena = &k->s->arena;
    if (r->agents == NULL)
        r->agents = st_arena_take(arena, AGENTS_MAX * sizeof *r->agents);
    const char *name = st_arena_text(arena, st_str_of(slot->agent));
    if (r->agents == NULL || name == NULL)
        k->failed = true;
    else
        r->agents[r->agent_count++] = name;
}

static enum st_code judge_self(struct state_reading *k, struct st_own_links *links,
                               struct st_replica_state *self)
{
    uint64_t retired_ms; /* only the others can tell that this one is gone */
    st_replica_read_departure(k->s, self, &retired_ms);
    self->has_left |= st_remote_ledger_is_left(k->s);

    enum st_code code = st_own_state(k->s, k->state, links, &k->others, k->unrecorded, self);
    if (code == ST_OK)
        code = judge_files(k->s, self);
    if (code != ST_OK || self->condition != ST_REPLICA_UP_TO_DATE)
        return code;

    if (self->has_left) {
        mark_left(self);
    } else if (!k->knows_files) {
        self->condition = ST_REPLICA_UNKNOWN;
        self->why = "its tracked files cannot be checked; run `strata doctor`";
    }
    return ST_OK;
}

static enum st_code compare_all(struct state_reading *k, struct st_own_links *links)
{
    strata *s = k->s;
    struct st_other_replica *others = NULL;
    size_t other_count = 0;
    enum st_code code = st_index_state(s->index, &k->state);
    if (code == ST_OK)
        code = st_other_replicas(s, k->state, &others, &other_count);
    if (code != ST_OK || other_count + links->count == 0)
        return code;

    k->list = st_arena_take(&s->arena, (other_count + 1) * sizeof *k->list);
    if (k->list == NULL)
        return ST_NO_MEMORY;

    struct st_replica_state *self = add_replica(k, s->log.identity.replica);
    code = add_others(k, others, other_count);
    if (code == ST_OK && !k->failed)
        code = judge_self(k, links, self);

    struct st_fault ignored;
    if (code == ST_OK && !k->failed)
        (void)st_heartbeat_each(s->log.env, s->log.dir, add_agent, k, &ignored);
    return code == ST_OK && k->failed ? ST_NO_MEMORY : code;
}

static int read_states(strata *s, bool checks_files, const struct st_replica_state **out,
                       size_t *count)
{
    *out = NULL;
    *count = 0;
    if (st_log_is_ephemeral(&s->log)) /* it is only a cache of the remote */
        return STRATA_OK;

    ST_AUTO(st_own_links_release) struct st_own_links links;
    int code = st_own_links_read(s, &links);
    if (code != STRATA_OK || (links.count == 0 && !st_lib_knows_replica(s, NULL)))
        return code;

    /* The server's reads record no edits, and any command leaves them while another has the lock. */
    ST_AUTO(st_buf_release) struct st_buf unrecorded = st_buf_new();
    bool knows_files = checks_files && st_files_list_unrecorded(s, &unrecorded) == STRATA_OK;
    code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;

    struct state_reading k = {.s = s,
                              .now_ms = s->log.env->wall_ms(s->log.env->ctx),
                              .others.records.alloc = s->log.alloc,
                              .unrecorded = st_buf_str(&unrecorded),
                              .knows_files = knows_files};
    code = st_lib_end_with(s, compare_all(&k, &links));
    st_vector_release(&k.others.records);
    *out = k.list;
    *count = code == STRATA_OK ? k.count : 0;
    return code;
}

int st_replica_states(strata *s, const struct st_replica_state **out, size_t *count)
{
    return read_states(s, true, out, count);
}

int st_replica_states_of_others(strata *s, const struct st_replica_state **out, size_t *count)
{
    return read_states(s, false, out, count);
}
