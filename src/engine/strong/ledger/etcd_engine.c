/* etcd_engine.c - where the etcd engine differs from the file engine. See etcd_engine.h. */
#include "engine/strong/ledger/etcd_engine.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

/* If a brief read fails, the machine's commands show what is at hand for this long. */
#define SLOW_MS 2000
#define POLL_MS 5

static struct st_etcd *etcd_of(struct st_order *o)
{
    return st_file_of(o)->etcd;
}

void st_etcd_place(uint64_t cluster, char out[ST_PLACE_SIZE])
{
    snprintf(out, ST_PLACE_SIZE, "cluster:%016" PRIx64, cluster);
}

static void etcd_place(struct st_order *o, char out[ST_PLACE_SIZE])
{
    st_etcd_place(etcd_of(o)->settings.cluster, out);
}

enum st_code st_etcd_usable(struct st_etcd *e)
{
    enum st_code code = st_engine_follow(e->file);
    if (code != ST_OK || e->settings.cluster == 0)
        return code != ST_OK ? code : st_file_moved(e->file);
    if (e->copied) {
        st_fail(e->fault, ST_UNAVAILABLE,
                "this replica cannot use the ledger: %s was copied from a cluster's machine",
                e->file->state_dir);
        return st_hint(e->fault, "nothing was recorded; work in the original, or have an operator "
                                 "run `strata cluster join` in a new clone");
    }
    if (e->settings.phase != ST_PHASE_MOVING)
        return ST_OK;
    st_fail(e->fault, ST_UNAVAILABLE, "the ledger is moving into a cluster");
    return st_hint(e->fault,
                   "nothing was recorded; try again; if the move was interrupted, an operator must "
                   "rerun `strata cluster start` or `strata cluster recover`");
}

static enum st_code etcd_decides(struct st_order *o)
{
    struct st_etcd *e = etcd_of(o);
    enum st_code code = st_etcd_usable(e);
    if (o->engine != &e->engine)
        return o->engine->decides(o);
    /* A stopped ledger may have been recovered: only a request can tell. */
    struct st_etcd_guard guard = st_etcd_cursor(e).guard;
    return code == ST_OK && guard.state == ST_GUARD_SEALED ? st_etcd_guard_check(e, guard) : code;
}

static enum st_code etcd_append(struct st_order *o, const struct st_entry *entry,
                                struct st_mark *mark)
{
    struct st_etcd *e = etcd_of(o);
    if (e->moves)
        return st_file_engine.append(o, entry, mark);
    enum st_code code = st_etcd_usable(e);
    return code == ST_OK ? st_etcd_append(e, entry, mark) : code;
}

/* What a power failure takes from the copy, etcd still has. */
static enum st_code etcd_wait(struct st_order *o, struct st_mark mark)
{
    return etcd_of(o)->moves ? st_file_engine.wait(o, mark) : ST_OK;
}

static enum st_code etcd_answer(struct st_order *o, struct st_mark mark,
                                struct st_ledger_result *results, size_t count)
{
    const struct st_etcd_answer *passed = &etcd_of(o)->answer;
    if (count <= ST_SLOT_RESULTS && memcmp(&passed->mark, &mark, sizeof mark) == 0 &&
        passed->checksum == st_etcd_answer_checksum(passed)) {
        memcpy(results, passed->results, count * sizeof *results);
        return ST_OK;
    }
    if (mark.epoch != 0)
        return st_file_engine.answer(o, mark, results, count);
    /* The entry came in an archive, or its receiver died before it could pass on the mark. */
    return st_chain_results(st_etcd_ledger(etcd_of(o)), mark.number, results, count);
}

/* --- struct st_cluster_engine ----------------------------------------------------------------- */

static uint64_t etcd_machine(struct st_order *o)
{
    return etcd_of(o)->machine;
}

static bool etcd_gone(struct st_order *o, uint64_t machine)
{
    const struct st_etcd *e = etcd_of(o);
    uint64_t age_ms;
    const struct st_etcd_sample *sample = st_etcd_sample(e, &age_ms);
    if (sample == NULL || sample->count > ST_ETCD_MACHINES_MAX || machine == e->machine)
        return false;
    for (size_t i = 0; i < sample->count && i < ST_ETCD_MACHINES_MAX; i++)
        if (sample->machines[i] == machine)
            return false;
    return true;
}

static bool etcd_clock_error(struct st_order *o, int64_t *ms)
{
    uint64_t age_ms;
    const struct st_etcd_sample *sample = st_etcd_sample(etcd_of(o), &age_ms);
    if (sample == NULL || sample->median_ms == 0)
        return false;
    *ms = (int64_t)(o->engine->wall_ms(o) - sample->median_ms - age_ms);
    return true;
}

/* A handle that cannot write waits until another process, such as the service, has received. */
static enum st_code await_receiver(struct st_etcd *e)
{
    uint64_t revision;
    enum st_code code = st_etcd_barrier(e, &revision);
    for (; code == ST_OK && st_etcd_now_ms() < e->until_ms; st_sleep_ms(POLL_MS)) {
        struct st_etcd_cursor c = st_etcd_cursor(e);
        if (c.search == 0)
            break;
        revision = c.revision > revision ? c.revision : revision;
        code = st_etcd_segments_ask(e, &c, ST_ETCD_READ_SURE, revision);
        if (st_etcd_overtaken(e))
            code = st_etcd_barrier(e, &revision);
        else if (code == ST_OK && e->client.reply.count == 1 &&
                 st_etcd_has_anchor(&e->client.reply, &c))
            return st_etcd_guard_check(e, c.guard);
    }
    if (code != ST_OK)
        return code;
    st_fail(e->fault, ST_UNAVAILABLE, "this machine's copy of the ledger is behind, and read-only");
    return st_hint(e->fault, "start `strata serve`, which keeps it current");
}

static enum st_code catch_up_briefly(struct st_etcd *e)
{
    uint64_t slow_ms = st_etcd_queue(e)->slow_ms;
    st_etcd_allow(e, ST_ETCD_WAIT_BRIEF);
    if (st_etcd_cut_off(e) || (slow_ms != 0 && e->since_ms - slow_ms < SLOW_MS))
        return st_etcd_unreachable(e);
    enum st_code code = e->file->log.read_only ? ST_OK : st_etcd_receive(e, ST_ETCD_READ_LEADER);
    if (code != ST_OK && st_etcd_now_ms() >= e->until_ms && st_etcd_queue_writable(e))
        e->queue->slow_ms = st_etcd_now_ms();
    return code;
}

static enum st_code etcd_catch_up(struct st_order *o, enum st_catch_up how)
{
    struct st_etcd *e = etcd_of(o);
    enum st_code code = st_etcd_usable(e);
    if (code != ST_OK || how == ST_CATCH_UP_BRIEFLY)
        return code != ST_OK ? code : catch_up_briefly(e);
    st_etcd_allow(e, ST_ETCD_WAIT_USUAL);
    return e->file->log.read_only ? await_receiver(e) : st_etcd_receive(e, ST_ETCD_READ_SURE);
}

static void etcd_moved(struct st_order *o, struct st_mark seen, uint64_t ms)
{
    struct st_etcd *e = etcd_of(o);
    const struct st_env *env = e->file->log.env;
    uint32_t none = 0, *word = e->queue != NULL ? &e->queue->wake : &none;
    uint32_t wake = st_shared_load(word);
    if (st_file_check_tail(e->file, seen) != ST_CONFLICT)
        env->futex_wait(env->ctx, word, wake, ms * ST_NS_PER_MS);
}

/* --- opening ---------------------------------------------------------------------------------- */

enum st_code st_etcd_open(struct st_file *f)
{
    static const struct st_cluster_engine cluster = {
        .machine = etcd_machine,
        .gone = etcd_gone,
        .clock_error = etcd_clock_error,
        .catch_up = etcd_catch_up,
        .moved = etcd_moved,
    };
    if (f->etcd != NULL)
        return ST_OK;
    struct st_etcd *e = f->etcd = calloc(1, sizeof *e);
    if (e == NULL)
        return st_fail(&f->order.fault, ST_NO_MEMORY, "out of memory");
    e->file = f;
    e->fault = &f->order.fault;
    e->line.alloc = e->value.alloc = e->tickets.alloc = f->log.alloc;
    st_etcd_client_open(&e->client, f->log.alloc, f->state_dir);
    e->engine = st_file_engine;
    e->engine.name = "etcd";
    e->engine.traits = (struct st_engine_traits){.has_service = true};
    e->engine.cluster = &cluster;
    e->engine.decides = etcd_decides;
    e->engine.append = etcd_append;
    e->engine.wait = etcd_wait;
    e->engine.answer = etcd_answer;
    e->engine.place = etcd_place;
    return ST_OK;
}

void st_etcd_close(struct st_etcd *e)
{
    if (e == NULL)
        return;
    st_etcd_queue_unmap(e);
    st_etcd_client_close(&e->client);
    st_buf_release(&e->line);
    st_buf_release(&e->value);
    st_buf_release(&e->tickets);
    free(e);
}
