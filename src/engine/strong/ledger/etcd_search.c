/*
 * etcd_search.c - finding the place of this machine's copy in etcd: after a boot, a join, a restore,
 * or a long absence. All reads are of one revision, behind a barrier.
 *
 * If the copy has entries that etcd lacks, the generations decide. A later one in etcd means that a
 * person has recovered the cluster without them: the copy goes to quarantine. Otherwise etcd has lost
 * what it had acknowledged, and this machine stops the ledger for all.
 */
#include "engine/strong/ledger/etcd_engine.h"

#include <inttypes.h>

struct search {
    struct st_etcd_floor floor;
    uint64_t revision;
    uint32_t changes;       /* of the cursor, before the barrier */
    struct st_chain before; /* the copy, before the barrier */
    uint64_t generation;    /* of the copy */
    struct st_etcd_arrival in;
};

enum st_code st_etcd_copy_read(struct st_etcd *e, struct st_chain *end, uint64_t *generation)
{
    struct st_ledger *ledger = st_etcd_ledger(e);
    struct st_head head = {0};
    enum st_code code = st_ledger_peek(ledger);
    if (code != ST_OK)
        return code;
    code = st_chain_read(ledger, end);
    if (code == ST_OK)
        code = st_head_read(st_ledger_rules(ledger), &head);
    *generation = head.generation;
    return st_ledger_end_with(ledger, code);
}

static enum st_code segments_receive(struct st_etcd *e, struct search *s)
{
    const struct st_etcd_reply *reply = &e->client.reply;
    struct st_etcd_cursor *c = &s->in.cursor;
    *c = (struct st_etcd_cursor){.start = s->floor.at, .chain = s->floor.at.chain};
    for (;;) {
        uint64_t last = c->start.segment + ST_ETCD_READ_SEGMENTS - 1;
        enum st_code code = st_etcd_segments_ask(e, c, ST_ETCD_READ_SURE, s->revision);
        if (code == ST_OK)
            code = st_etcd_arrival_begin(e, &s->in);
        if (code == ST_OK)
            code = st_etcd_arrival_end(
                e, st_etcd_arrival_pairs(e, &s->in, reply->pairs, reply->count));
        if (code != ST_OK)
            return code;
        if (c->start.segment < last)
            return c->revision != 0 ? ST_OK : st_etcd_garbled(e);
    }
}

static enum st_code found(struct st_etcd *e, struct search *s)
{
    struct st_etcd_cursor *c = &s->in.cursor;
    st_point(&e->file->log, "etcd.searched");
    enum st_code code = st_etcd_lock(e);
    if (code != ST_OK)
        return code;
    struct st_shared_settings settings;
    code = st_shared_settings_read(e->file->log.env, e->file->state_dir, &settings, e->fault);
    if (code == ST_OK && settings.phase == ST_PHASE_JOINING) {
        e->settings.phase = settings.phase = ST_PHASE_IN;
        code = st_shared_settings_write(e->file, settings);
    }
    /* Another process may have found the place meanwhile, and lost it again. */
    if (code == ST_OK && st_etcd_cursor(e).search == 0 && e->queue->changes == s->changes) {
        st_etcd_tickets_settle(e, &s->floor);
        c->search = st_etcd_random(e);
        c->next_name = st_etcd_random(e);
        e->queue->stopped = false;
        e->queue->level = c->guard.level;
        e->queue->ripening.segment = 0;
        st_etcd_cursor_store(e, c);
    }
    st_etcd_unlock(e);
    st_etcd_wake(e);
    st_point(&e->file->log, "etcd.found");
    return code;
}

/* Moves the copy to quarantine, and opens an empty one. Commands that run keep their run files. */
static enum st_code set_aside(struct st_etcd *e)
{
    struct st_file *f = e->file;
    const struct st_env *env = f->log.env;
    struct st_pathname to =
        st_path_in(f->state_dir, "quarantine/strong-%08" PRIx32, (uint32_t)st_etcd_random(e));
    enum st_code code = st_etcd_lock(e);
    if (code != ST_OK)
        return code;
    int r = env->rename(env->ctx, f->log.dir, to.text);
    if (r >= 0) {
        env->mkdir(env->ctx, f->log.dir);
        env->rename(env->ctx, st_path_in(to.text, "run").text, st_path_in(f->log.dir, "run").text);
        e->queue->retired = true;
    }
    st_etcd_unlock(e);
    return r < 0 ? st_fail_system(e->fault, r, "cannot move %s aside", f->log.dir)
                 : st_engine_follow(f);
}

static enum st_code stopped(struct st_etcd *e)
{
    if (st_etcd_queue_writable(e))
        e->queue->stopped = true;
    return st_etcd_guard_check(e, (struct st_etcd_guard){.state = ST_GUARD_STOPPED});
}

/* After ST_OK, the caller searches again. */
static enum st_code forked(struct st_etcd *e, const struct search *s)
{
    const struct st_etcd_cursor *c = &s->in.cursor;
    uint64_t generation = st_etcd_generation(c->start.segment);
    bool joins = e->settings.phase == ST_PHASE_JOINING;
    if (s->before.position == 0)
        return st_etcd_garbled(e);
    if (s->generation < generation || (joins && s->generation == generation))
        return set_aside(e);
    if (joins) {
        st_fail(e->fault, ST_CONFLICT,
                "this replica's ledger has generation %" PRIu64 ", and the cluster's only %" PRIu64,
                s->generation, generation);
        return st_hint(e->fault, "start the cluster from this replica, or join from a new clone");
    }
    if (c->guard.state != ST_GUARD_OPEN)
        return stopped(e);
    return st_etcd_segment_end(e, c, (struct st_etcd_guard){.state = ST_GUARD_STOPPED});
}

enum st_code st_etcd_search(struct st_etcd *e)
{
    struct search s = {0};
    uint64_t floor_revision = 0;
    enum st_code code = st_etcd_lock(e); /* from here on, the queue is valid */
    s.changes = st_etcd_queue(e)->changes;
    st_etcd_unlock(e);
    if (code == ST_OK)
        code = st_etcd_copy_read(e, &s.before, &s.generation);
    s.in.copy = s.before;
    if (code == ST_OK)
        code = st_etcd_floor_read(e, &s.floor, &floor_revision, &s.revision);
    if (code == ST_OK && floor_revision == 0)
        return stopped(e);
    s.in.forked = s.generation > st_etcd_generation(s.floor.at.segment);
    if (code == ST_OK)
        code = st_etcd_archives_receive(e, &s.floor, s.revision, &s.in);
    if (code == ST_OK)
        code = segments_receive(e, &s);
    if (code != ST_OK)
        return code;
    if (s.in.cursor.guard.level > ST_LEDGER_LEVEL)
        return st_etcd_guard_check(e, s.in.cursor.guard);
    if (s.in.forked || s.in.cursor.chain.position < s.before.position)
        return forked(e, &s);
    return found(e, &s);
}
