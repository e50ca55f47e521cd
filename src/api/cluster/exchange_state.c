/* exchange_state.c - keeps the state open for the exchange, and knows what this copy has. */
#include "api/cluster/exchange_internal.h"

#include "api/storage/redact.h"
#include "engine/store/log/log_search.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

/* A watch is renewed this often, which covers directories that were missing or replaced. */
#define WATCH_MS 5000
/* A redaction that was killed, or met a full disk, is taken up this often, even if no record arrives. */
#define REDACT_MS 15000

struct st_office *st_office_new(const char *state_dir, struct st_opener opener)
{
    const struct st_env *env = st_env_posix();
    struct st_office *o = calloc(1, sizeof *o);
    if (o == NULL || env->random(env->ctx, &o->id, sizeof o->id) < 0) {
        free(o);
        return NULL;
    }
    o->state_dir = state_dir;
    o->opener = opener;
    o->parcel_size = ST_PARCEL_SIZE;
    st_tree_remove(st_path_in(state_dir, ST_ARRIVING_DIR).text);
    return o;
}

void st_office_free(struct st_office *o)
{
    o->opener.close(o->s);
    free(o->ends.list);
    free(o->notes.list);
    free(o);
}

static enum st_code fault_of(const strata_error *error, struct st_fault *fault)
{
    st_fail(fault, (enum st_code)error->code, "%s", error->message);
    return st_hint(fault, "%s", error->hint);
}

enum st_code st_office_end(struct st_office *o, int code, struct st_fault *fault)
{
    if (code == STRATA_OK)
        return ST_OK;
    fault_of(&o->s->error, fault);
    o->opener.close(o->s);
    o->s = NULL;
    o->tail = (struct st_dot){0};
    return fault->code;
}

const char *st_office_notice(struct st_office *o)
{
    return o->s != NULL ? strata_next_notice(o->s) : NULL;
}

/* --- the ends of the logs --------------------------------------------------------------------- */

/* Looks up only the checksums of the ends that have moved. */
static enum st_code ends_fill(struct st_office *o, const struct st_vector *context)
{
    struct st_log *log = &o->s->log;
    struct st_log_ends ends = {.count = context->count, .replica = log->identity.replica};
    enum st_code code = ST_OK;
    if (!st_grow(&ends.list, &ends.cap, ends.count + 1, sizeof *ends.list))
        return st_fail(&log->fault, ST_NO_MEMORY, "out of memory");
    for (size_t i = 0; code == ST_OK && i < ends.count; i++) {
        struct st_dot dot = {context->entries[i].writer, context->entries[i].counter};
        const struct st_log_end *before = st_log_ends_find(&o->ends, dot.writer);
        ends.list[i] = (struct st_log_end){dot.writer, dot.counter, 0};
        if (before != NULL && before->counter == dot.counter)
            ends.list[i] = *before;
        else
            code = st_log_checksum_at(log, dot, &ends.list[i].checksum);
    }
    free(o->ends.list);
    o->ends = ends;
    return code;
}

static enum st_code ends_update(struct st_office *o)
{
    struct st_log *log = &o->s->log;
    ST_AUTO(st_vector_release) struct st_vector context = {.alloc = log->alloc};
    struct st_tail tail;
    enum st_code code = st_log_tail(log, &tail);
    if (code != ST_OK ||
        st_dot_compare(o->tail, (struct st_dot){st_log_writer(log), tail.counter}) == 0)
        return code;
    code = st_log_context(log, &context);
    struct st_writer own = st_log_writer(log);
    if (st_writer_compare(own, o->tail.writer) != 0) /* a repair may have changed the logs */
        o->watch_after_ms = o->ends.count = 0;
    o->tail = (struct st_dot){own, st_vector_get(&context, own)};
    if (code == ST_OK && o->tail.counter > 0)
        code = st_log_wait_durable(log, own.epoch, o->tail.counter);
    return code == ST_OK ? ends_fill(o, &context) : code;
}

enum st_code st_office_begin(struct st_office *o, struct st_fault *fault)
{
    strata_options options = {
        .size = sizeof options, .state_dir = o->state_dir, .program = "strata serve"};
    strata_error error;
    if (o->s == NULL && o->opener.open(o->state_dir, &options, &o->s, &error) != STRATA_OK)
        return fault_of(&error, fault);
    return st_office_end(o, st_lib_log_code(o->s, ends_update(o)), fault);
}

/* --- looking for news ------------------------------------------------------------------------- */

/* False: something cannot be watched. */
static bool watch_renew(struct st_office *o, struct st_file_watch *watch)
{
    struct st_log *log = &o->s->log;
    struct st_pathname board = st_path_in(log->dir, "board");
    char own[ST_PATH_SIZE];
    (void)log->env->mkdir(log->env->ctx, board.text);
    return (watch->open || st_file_watch_open(watch)) &&
           st_writer_path(&log->fault, own, log->dir, st_log_writer(log)) == ST_OK &&
           st_file_watch_add(watch, own, ST_EVENTS_GROWTH) &&
           st_file_watch_add(watch, board.text, ST_EVENTS_GROWTH);
}

bool st_office_look(struct st_office *o, struct st_file_watch *watch, bool events)
{
    struct st_fault ignored; /* the next letter reports it */
    uint64_t now_ms = st_clock_ms(ST_CLOCK_BOOT), note = o->notes.number;
    /* The event comes before the writer has noted its tail. The append lock waits for that. */
    if (events && o->s != NULL)
        (void)strata_check(o->s);
    if (st_office_begin(o, &ignored) != ST_OK || o->s == NULL)
        return false;
    if (now_ms >= o->redact_after_ms) {
        if (st_lib_redact_unfinished(o->s))
            st_lib_redact_due(o->s);
        o->redact_after_ms = st_clock_ms(ST_CLOCK_BOOT) + REDACT_MS;
    }
    o->notes_stale |= events || now_ms >= o->watch_after_ms;
    if (now_ms >= o->watch_after_ms && watch_renew(o, watch))
        o->watch_after_ms = now_ms + WATCH_MS;
    if (o->notes_stale && now_ms >= o->notes_after_ms) {
        st_notes_scan(o);
        o->notes_stale = false;
        /* A note takes about 10 us, so scans use at most 2 % of a processor. */
        o->notes_after_ms = now_ms + ST_OFFICE_LOOK_MS / 2 + o->notes.count / 2;
    }
    bool written = st_dot_compare(o->reported, o->tail) != 0;
    o->reported = o->tail;
    return written || note != o->notes.number;
}

/* --- receiving -------------------------------------------------------------------------------- */

static void report_repair(strata *s, const struct st_fork_repaired *m)
{
    if (m->records > 0)
        st_lib_notice(s,
                      "this machine was rolled back, and written to afterwards: %" PRIu64
                      " records were written again in a new epoch; see `strata pending`",
                      m->records);
    if (m->number_high > m->number_low)
        st_lib_notice(s, "what it made as #%" PRIu64 " to #%" PRIu64 " is now called #N@%s",
                      m->number_low + 1, m->number_high, m->suffix);
}

int st_office_receive(struct st_office *o, const char *stage, struct st_str parcel)
{
    strata *s = o->s;
    struct st_received in;
    s->log.receive_op = st_version_due(s);
    enum st_code code = stage != NULL
                            ? st_receive_published(&s->log, stage, s->log.identity.workspace, &in)
                            : st_receive_parcel(&s->log, parcel, &in);
    if (code == ST_OK && s->log.receive_op != NULL && in.records > 0)
        st_version_announced(s);
    s->log.receive_op = NULL;
    report_repair(s, &in.mended);
    if (code != ST_OK || in.records == 0)
        return st_lib_log_code(o->s, code);
    /* The next parcel waits for the index, so a command never has much to catch up on. */
    int indexed = strata_idle(s);
    (void)strata_once_tools_refresh(s);
    st_lib_redact_due(s);
    return indexed;
}
