/*
 * format_survey.c - see format_survey.h.
 *
 * Records, requests in the ledger, and the list of names each give *sightings* of a machine or job. The latest
 * sighting of each tells its program. Jobs are told apart by their names alone.
 */
#include "api/replicas/format_survey.h"

#include "api/coordination/ledger_access.h"
#include "api/replicas/replicas.h"
#include "engine/core/ephemeral.h"
#include "engine/core/version_rows.h"
#include "engine/strong/ledger/ledger_programs.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

/* A holder renews its lease, which usually lasts minutes. So after this silence, its machine is taken to be off. */
#define ABSENT_MS (UINT64_C(60) * 60 * 1000)

struct program_sighting {
    uint64_t replica; /* 0: a job */
    char job[ST_AGENT_SIZE_MAX + 1];
    char version[24]; /* "": not reported */
    uint64_t time_ms;
    bool is_name_only; /* so its time is only an upper bound */
    bool is_current;
    bool has_old_process;
};

struct format_search {
    strata *s;
    uint32_t number; /* to which the format is to rise */
    uint64_t since_ms;
    uint64_t heard_since_ms; /* what has been silent since then holds nothing up; 0: all does */
    struct program_sighting *list;
    size_t count, cap;
    struct st_format_survey *out;
};

static enum st_code add(struct format_search *k, struct program_sighting seen)
{
    if (!st_grow(&k->list, &k->cap, k->count + 1, sizeof *k->list))
        return ST_NO_MEMORY;
    k->list[k->count++] = seen;
    return ST_OK;
}

static void set_version(struct program_sighting *seen, struct st_str version)
{
    (void)snprintf(seen->version, sizeof seen->version, "%.*s", (int)version.n, version.p);
    seen->is_current = !st_version_is_older(version, ST_STR(ST_FORMAT_RELEASE));
}

/* --- in the ledger ---------------------------------------------------------------------------- */

static void note_old_holder(struct format_search *k, const struct st_program_request *request)
{
    if (st_machine_is_silent(k->s->ledger, request->machine, k->heard_since_ms))
        return;

    if (request->lock.n == 0)
        k->out->has_old_worker = true;
    else
        (void)snprintf(k->out->old_lock, sizeof k->out->old_lock, "%.*s", (int)request->lock.n,
                       request->lock.p);
}

static enum st_code add_request(void *arg, const struct st_program_request *request)
{
    struct format_search *k = arg;
    bool is_current = request->format >= k->number;
    struct program_sighting seen = {.replica = request->machine,
                                    .time_ms = request->time_ms,
                                    .is_current = is_current,
                                    .has_old_process = request->is_running && !is_current};
    if (seen.has_old_process)
        note_old_holder(k, request);

    /* Without a machine, the entry is of the replica that was the coordinator then. */
    if (request->machine == 0 && !seen.has_old_process)
        return ST_OK;
    if (request->machine == 0)
        seen.replica = k->s->log.identity.replica;

    if (st_machine_is_ephemeral(request->machine)) {
        if (request->job[0] == '\0') /* the records of its tasks name it */
            return ST_OK;
        seen.replica = 0;
        (void)snprintf(seen.job, sizeof seen.job, "%.*s", ST_AGENT_SIZE_MAX, request->job);
    }
    return add(k, seen);
}

static int survey_ledger(struct format_search *k)
{
    strata *s = k->s;
    if (!st_ledger_exists(s->log.env, s->log.dir))
        return STRATA_OK;

    int code = st_lib_ledger_open(s);
    if (code != STRATA_OK)
        return code == STRATA_UNAVAILABLE ? STRATA_OK : code;

    k->out->is_raised_elsewhere = st_ledger_format(s->ledger) >= k->number;
    k->out->has_ledger = st_ledger_here(s->ledger);
    if (k->out->is_raised_elsewhere || !k->out->has_ledger)
        return STRATA_OK;

    code = st_lib_ledger_code(s, st_ledger_peek(s->ledger));
    if (code != STRATA_OK)
        return code;

    enum st_code got = st_program_requests_each(s->ledger, k->since_ms, add_request, k);
    if (got == ST_OK)
        got = st_running_key_find(s->ledger, k->heard_since_ms, k->out->running_key);
    if (got == ST_OK)
        got = st_job_lease_find(s->ledger, k->heard_since_ms, k->out->job_lease);

    /* Nothing tells the names and programs of these jobs any more. */
    struct program_sighting dropped = {.time_ms = st_dropped_jobs_seen_ms(s->ledger)};
    if (got == ST_OK && dropped.time_ms != 0)
        got = add(k, dropped);
    return st_lib_ledger_end(s, got);
}

/* --- in the records --------------------------------------------------------------------------- */

static enum st_code add_replica(struct format_search *k, const struct st_state *state,
                                const struct st_other_replica *other)
{
    strata *s = k->s;
    ST_AUTO(st_confirmation_release) struct st_confirmation latest;
    enum st_code code = st_confirmation_read(s, state, other, &latest);
    struct st_str version = st_str_of(latest.version);
    if (code == ST_OK && version.n == 0 && other->applied_epoch != 0)
        code = st_version_read(st_index_kv(s->index), other->replica, &version);
    if (code != ST_OK)
        return code;

    struct program_sighting seen = {.replica = other->replica};
    set_version(&seen, version);

    /* An idle machine writes no record, but its service sends heartbeats. */
    char id[17];
    (void)snprintf(id, sizeof id, "%016" PRIx64, other->replica);
    struct st_replica_state heard = {.id = id, .as_of_ms = latest.time_ms};
    st_replica_read_service(s, &heard);
    st_replica_read_heartbeat(s, other->replica, &heard);
    seen.time_ms = heard.as_of_ms;
    return add(k, seen);
}

/* Each write of a job ends with "VERSION-JOB". */
static enum st_code add_jobs_of_lane(struct format_search *k, struct st_writer lane)
{
    ST_AUTO(st_record_reading_end) struct st_record_reading reading;
    enum st_code code = ST_OK;
    st_record_reading_begin(&reading, k->s, (struct st_dot){lane, 0});
    while (code == ST_OK && st_record_reading_next(&reading)) {
        const struct st_record *r = &reading.record;
        const struct st_op *last = &r->ops[r->op_count - 1];
        if (last->kind != ST_OP_VERSION || r->time.ms < k->since_ms)
            continue;

        struct program_sighting seen = {.time_ms = r->time.ms};
        struct st_str job = last->value;
        set_version(&seen, st_take_until(&job, '-'));
        (void)snprintf(seen.job, sizeof seen.job, "%.*s", (int)job.n, job.p);
        code = add(k, seen);
    }
    return code;
}

static enum st_code survey_records(struct format_search *k)
{
    const struct st_state *state;
    struct st_other_replica *others = NULL;
    size_t count = 0;
    enum st_code code = st_index_state(k->s->index, &state);
    if (code == ST_OK)
        code = st_other_replicas(k->s, state, &others, &count);
    for (size_t i = 0; code == ST_OK && i < count; i++)
        code = add_replica(k, state, &others[i]);

    for (size_t i = 0; code == ST_OK && i < state->writer_count; i++) {
        const struct st_writer_state *w = &state->writers[i];
        if (st_writer_is_lane(w->writer) && w->time.ms >= k->since_ms)
            code = add_jobs_of_lane(k, w->writer);
    }
    return code;
}

/* A replica may have synced without ever writing a record. */
static enum st_code add_name(void *arg, uint64_t replica, uint64_t met_by_ms)
{
    struct program_sighting seen = {.replica = replica, .time_ms = met_by_ms, .is_name_only = true};
    return st_replica_is_ephemeral(replica) ? ST_OK : add(arg, seen);
}

/* --- judging ---------------------------------------------------------------------------------- */

/* Machines come first. A machine's number in the ledger has only the high half of its replica's id. */
static int compare_subjects(const struct program_sighting *a, const struct program_sighting *b)
{
    uint64_t a_half = a->replica >> 32, b_half = b->replica >> 32;
    int order = st_compare_u64(&b_half, &a_half);
    return order != 0 ? order : strcmp(a->job, b->job);
}

static int by_subject_and_time(const void *first, const void *second)
{
    const struct program_sighting *a = first, *b = second;
    int order = compare_subjects(a, b);
    if (order == 0)
        order = b->is_name_only - a->is_name_only;
    return order != 0 ? order : st_compare_u64(&a->time_ms, &b->time_ms);
}

/* The sightings are of one machine or job, the latest last. */
static struct st_laggard summarize(struct format_search *k, const struct program_sighting *list,
                                   size_t count)
{
    const struct program_sighting *latest = &list[count - 1];
    const char *version = "";
    bool has_old_process = false;
    for (const struct program_sighting *seen = list; seen <= latest; seen++) {
        has_old_process |= seen->has_old_process;
        if (seen->version[0] != '\0' && seen->is_current == latest->is_current)
            version = seen->version;
    }

    struct st_arena *arena = &k->s->arena;
    struct st_laggard one = {.version = st_arena_text(arena, st_str_of(version)),
                             .is_job = latest->replica == 0,
                             .has_old_process = has_old_process,
                             .seen_ms = latest->time_ms};
    if (!one.is_job)
        one.name = st_lib_replica_name(k->s, latest->replica);
    else if (latest->job[0] != '\0')
        one.name = st_arena_text(arena, st_str_of(latest->job));
    else
        one.name = ST_EPHEMERAL_NAME;
    return one;
}

static bool has_left(struct format_search *k, const struct program_sighting *list, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        bool has_whole_id = list[i].is_name_only || list[i].version[0] != '\0';
        if (has_whole_id && list[i].replica != 0)
            return st_replica_is_gone(k->s, list[i].replica);
    }
    return false;
}

static enum st_code judge_subject(struct format_search *k, const struct program_sighting *list,
                                  size_t count)
{
    struct st_format_survey *out = k->out;
    const struct program_sighting *latest = &list[count - 1];
    if (has_left(k, list, count))
        return ST_OK;

    bool is_self = latest->replica >> 32 == k->s->log.identity.replica >> 32;
    bool is_other_machine = latest->replica != 0 && !is_self;
    bool is_recent = latest->time_ms >= k->since_ms;
    out->known_count += is_other_machine;
    out->recent_count += is_other_machine && is_recent;

    struct st_laggard one = summarize(k, list, count);
    bool has_old_program = is_recent && !is_self && !latest->is_current;
    if (has_old_program)
        one.has_old_process = false;
    if (has_old_program || one.has_old_process)
        out->laggards[out->laggard_count++] = one;
    return one.name != NULL && one.version != NULL ? ST_OK : ST_NO_MEMORY;
}

static enum st_code judge(struct format_search *k)
{
    k->out->laggards = st_arena_take(&k->s->arena, (k->count + 1) * sizeof *k->out->laggards);
    if (k->out->laggards == NULL)
        return ST_NO_MEMORY;
    if (k->count > 0)
        qsort(k->list, k->count, sizeof *k->list, by_subject_and_time);

    enum st_code code = ST_OK;
    for (size_t first = 0, end = 0; code == ST_OK && first < k->count; first = end) {
        while (end < k->count && compare_subjects(&k->list[first], &k->list[end]) == 0)
            end++;
        code = judge_subject(k, k->list + first, end - first);
    }
    ST_ASSERT(k->out->recent_count <= k->out->known_count && k->out->laggard_count <= k->count);
    return code;
}

static int survey_all(struct format_search *k)
{
    int code = survey_ledger(k);
    if (code != STRATA_OK || k->out->is_raised_elsewhere)
        return code;

    code = st_lib_begin(k->s);
    if (code != STRATA_OK)
        return code;

    enum st_code got = survey_records(k);
    if (got == ST_OK)
        got = st_lib_names_each(k->s, add_name, k);
    return st_lib_end_with(k->s, got == ST_OK ? judge(k) : got);
}

static uint64_t time_ago_ms(strata *s, uint64_t span_ms)
{
    uint64_t now_ms = s->log.env->wall_ms(s->log.env->ctx);
    return now_ms > span_ms ? now_ms - span_ms : 0;
}

int st_format_survey(strata *s, struct st_format_survey *out)
{
    *out = (struct st_format_survey){0};
    struct format_search k = {.s = s,
                              .number = ST_FORMAT_NUMBER,
                              .since_ms = time_ago_ms(s, ST_COPY_SILENT_MS),
                              .out = out};
    int code = survey_all(&k);
    free(k.list);
    return code;
}

int st_format_survey_old(strata *s, struct st_format_survey *out)
{
    *out = (struct st_format_survey){0};
    struct format_search k = {.s = s,
                              .number = ST_FORMAT_OLDEST_WRITTEN,
                              .since_ms = time_ago_ms(s, ST_COPY_SILENT_MS),
                              .heard_since_ms = time_ago_ms(s, ABSENT_MS),
                              .out = out};
    int code = survey_ledger(&k);
    free(k.list);
    return code;
}
