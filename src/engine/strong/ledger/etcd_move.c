/*
 * etcd_move.c - moving the ledger into a cluster and out of it.
 *
 * In: seal the ledger for the cluster, note the cluster with the phase "moving", append the next
 * generation to the copy, archive the copy in etcd, and note the phase "in". Recovery takes the last
 * four steps, with a forced generation. Out: order the seal in etcd, leave the cluster, and accept.
 * The ledger and the phase show which steps are done, and no copy decides in between.
 */
#include "engine/strong/ledger/etcd_cluster.h"

#include "engine/store/archive/gzip.h"
#include "engine/strong/ledger/etcd_engine.h"
#include "engine/strong/ledger/git_engine.h"

static enum st_code settle(struct st_file *f, struct st_shared_settings settings, uint64_t phase)
{
    settings.phase = phase;
    enum st_code code = st_engine_fence(f, &settings);
    return code == ST_OK ? st_engine_follow(f) : code;
}

static enum st_code order_move(struct st_ledger *s, struct st_command c, const char *place,
                               const char *person, const char *reason)
{
    struct st_ledger_result result = {0};
    c.successor = st_str_of(place);
    c.person = st_str_of(person);
    c.evidence = st_str_of(reason);
    enum st_code code = st_ledger_order(s, (struct st_entry){.agent = ST_STR("")}, &c, 1, &result);
    if (code == ST_OK && result.verdict != ST_VERDICT_DONE)
        code =
            st_fail(s->fault, ST_CONFLICT,
                    "the move was refused (%s); `strata coordinator show` says where the ledger is",
                    st_verdict_name(result.verdict));
    return code;
}

/* In the phase "moving". With a `reason`, it forces a generation above `generation`. */
static enum st_code publish(struct st_etcd *e, const char *person, const char *reason,
                            uint64_t generation)
{
    struct st_ledger *s = st_etcd_ledger(e);
    struct st_ledger_head head;
    struct st_etcd_boundary start = {0};
    enum st_code code = st_ledger_head(s, &head); /* waits for the disk */
    if (code == ST_OK && (head.sealed || reason != NULL)) {
        struct st_command c = {
            .kind = ST_CMD_GENERATION,
            .generation = (generation > head.generation ? generation : head.generation) + 1,
            .position = head.position,
            .forced = reason != NULL};
        code = order_move(s, c, head.place, person, reason);
    }
    if (code == ST_OK)
        code = st_etcd_copy_read(e, &start.chain, &generation);
    start.segment = generation << ST_SEGMENT_GENERATION_SHIFT;
    st_etcd_allow(e, ST_ETCD_WAIT_PATIENT);
    return code == ST_OK ? st_etcd_archive(e, start, false) : code;
}

static enum st_code enter(struct st_etcd *e, struct st_shared_settings settings, const char *person,
                          const char *reason, uint64_t generation)
{
    struct st_order *o = &e->file->order;
    enum st_code code = o->engine->hold(o);
    if (code != ST_OK)
        return code;
    code = settle(e->file, settings, ST_PHASE_MOVING);
    e->moves = true;
    if (code == ST_OK)
        code = publish(e, person, reason, generation);
    e->moves = false;
    if (code == ST_OK)
        code = settle(e->file, settings, ST_PHASE_IN);
    o->engine->release(o);
    return code == ST_OK ? st_etcd_receive(e, ST_ETCD_READ_SURE) : code;
}

enum st_code st_ledger_move_in(struct st_ledger *s, uint64_t cluster, uint64_t replica,
                               const char *person)
{
    struct st_file *f = st_file_of(s->order);
    char place[ST_PLACE_SIZE];
    uint64_t revision;
    enum st_code code = st_engine_follow(f);
    if (code == ST_OK)
        code = st_ledger_remote(s) != NULL ? st_ledger_refuse_move(s) : st_etcd_open(f);
    if (code != ST_OK)
        return code;
    struct st_etcd *e = f->etcd;
    if (e->settings.cluster != 0 && (e->settings.cluster != cluster || e->copied)) {
        st_fail(s->fault, ST_EXISTS, "the ledger is in another cluster; nothing was changed");
        return st_hint(s->fault, "`strata cluster status` shows that cluster");
    }
    if (e->settings.cluster != 0 && e->settings.phase != ST_PHASE_MOVING)
        return ST_OK;
    st_etcd_place(cluster, place);
    st_etcd_allow(e, ST_ETCD_WAIT_PATIENT);
    /* Seal only if the later steps can work. */
    code = st_gzip_check(&f->log) == ST_OK ? st_etcd_barrier(e, &revision) : st_file_log_fault(f);
    if (code == ST_OK && e->settings.cluster == 0)
        code = st_ledger_seal(s, place, person, "a cluster begins");
    struct st_shared_settings settings = {.cluster = cluster, .replica = replica};
    return code == ST_OK ? enter(e, settings, person, NULL, 0) : code;
}

enum st_code st_ledger_attach(struct st_ledger *s, uint64_t cluster, uint64_t replica)
{
    struct st_shared_settings settings = {.cluster = cluster, .replica = replica};
    s->env->random(s->env->ctx, &settings.salt, sizeof settings.salt);
    return settle(st_file_of(s->order), settings, ST_PHASE_JOINING);
}

enum st_code st_ledger_detach(struct st_ledger *s)
{
    struct st_file *f = st_file_of(s->order);
    enum st_code code = st_engine_follow(f);
    if (code != ST_OK || s->order->engine->cluster == NULL)
        return code;
    return settle(f, (struct st_shared_settings){0}, ST_PHASE_IN);
}

static enum st_code seal_for_here(struct st_ledger *s, const char *person)
{
    struct st_ledger_head head;
    char place[ST_PLACE_SIZE];
    st_role_place(s->order, place);
    const char *reason =
        st_ledger_remote(s) != NULL ? "the ledger leaves the Git remote" : "the cluster ends";
    enum st_code code =
        order_move(s, (struct st_command){.kind = ST_CMD_SEAL}, place, person, reason);
    struct st_fault why = *s->fault;
    /* An earlier call may have ordered the seal. */
    if (st_ledger_head(s, &head) == ST_OK && head.sealed && strcmp(head.successor, place) == 0)
        return ST_OK;
    *s->fault = why;
    return code;
}

enum st_code st_ledger_move_out(struct st_ledger *s, const char *person)
{
    enum st_code code = st_engine_follow(st_file_of(s->order));
    if (code == ST_OK && s->order->engine->cluster != NULL)
        code = seal_for_here(s, person);
    if (code == ST_OK)
        code = st_file_flush(st_file_of(s->order));
    if (code == ST_OK)
        code = st_ledger_detach(s);
    if (code == ST_OK)
        code = st_ledger_accept(s, person);
    return code == ST_EXISTS ? ST_OK : code;
}

enum st_code st_ledger_stop(struct st_ledger *s)
{
    if (st_ledger_remote(s) != NULL)
        return st_git_stop(st_file_of(s->order)->git);

    struct st_etcd *e = NULL;
    enum st_code code = st_etcd_serve(s, &e);
    return code == ST_OK ? st_etcd_turn(e, (struct st_etcd_guard){.state = ST_GUARD_STOPPED})
                         : code;
}

enum st_code st_ledger_recover(struct st_ledger *s, const char *person, const char *reason)
{
    struct st_etcd *e = NULL;
    struct st_etcd_floor floor = {0};
    uint64_t changed, barrier;
    enum st_code code = st_etcd_serve(s, &e);
    /* An interrupted call may have opened the ledger, and other machines may have added to it. */
    if (e != NULL && e->settings.phase == ST_PHASE_MOVING && !e->copied)
        code = settle(e->file, e->settings, ST_PHASE_IN);
    if (e == NULL || code != ST_OK)
        return code;
    if (st_ledger_stop(s) == ST_VERSION)
        return ST_VERSION;
    code = st_etcd_floor_read(e, &floor, &changed, &barrier);
    uint64_t generation = floor.at.segment >> ST_SEGMENT_GENERATION_SHIFT;
    return code == ST_OK ? enter(e, e->settings, person, reason, generation) : code;
}
