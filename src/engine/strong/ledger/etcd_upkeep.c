/* etcd_upkeep.c - what the service does for the ledger: following, announcing, archiving. */
#include "engine/strong/ledger/etcd_cluster.h"

#include "engine/strong/ledger/etcd_engine.h"
#include "engine/strong/ledger/git_engine.h"

#include <stdlib.h>

/* A watch costs etcd an event for each batch. After so many rounds with news and no pause, the service
 * closes it, and reads at this interval. */
#define BUSY_ROUNDS  4
#define BUSY_READ_MS 100
/* An older sample of the machines says nothing. It also bounds the error of their clocks. */
#define SAMPLE_AGE_MS 20000
/* A process that lost an answer finds its entry in a segment, but not always in an archive. So a
 * segment stays much longer than any process waits. */
#define SEGMENT_AGE_MS (10 * 60 * 1000ull)
/* For a compaction or defragmentation of gigabytes. */
#define MAINTENANCE_MS 300000
/* After a redaction, all machines republish at about the same time. In each try, one of them wins. */
#define REPUBLISH_TRIES 32

/* The value of a machine's key. */
struct machine_report {
    uint64_t machine, level, generation, position, head[2], wall_ms;
};

enum st_code st_etcd_serve(struct st_ledger *s, struct st_etcd **out)
{
    enum st_code code = st_engine_follow(st_file_of(s->order));
    if (code != ST_OK)
        return code;
    if (!st_ledger_traits(s).has_service) {
        st_fail(s->fault, ST_NOT_FOUND, "this replica is not in a cluster");
        st_hint(s->fault, "see `strata help cluster start` and `strata help cluster join`");
        return ST_NOT_FOUND;
    }
    *out = st_file_of(s->order)->etcd;
    st_etcd_allow(*out, ST_ETCD_WAIT_PATIENT);
    return st_etcd_usable(*out);
}

static uint64_t boot_ms(const struct st_etcd *e)
{
    return e->file->log.env->boot_ns(e->file->log.env->ctx) / ST_NS_PER_MS;
}

/* --- following -------------------------------------------------------------------------------- */

static enum st_cluster_ledger_state state_of(const struct st_etcd *e)
{
    const struct st_etcd_queue *queue = st_etcd_queue(e);
    struct st_etcd_guard guard = st_etcd_cursor(e).guard;
    if (e->settings.phase == ST_PHASE_MOVING)
        return ST_CLUSTER_MOVING;
    if (queue->level > ST_LEDGER_LEVEL)
        return ST_CLUSTER_NEWER;
    if (guard.state == ST_GUARD_SEALED)
        return ST_CLUSTER_ENDED;
    return queue->stopped || guard.state != ST_GUARD_OPEN ? ST_CLUSTER_STOPPED : ST_CLUSTER_OPEN;
}

enum st_code st_ledger_cluster_state(struct st_ledger *s, struct st_cluster_ledger *out)
{
    struct st_etcd *e = NULL;
    *out = (struct st_cluster_ledger){.state = ST_CLUSTER_NONE};
    enum st_code code = st_etcd_serve(s, &e);
    if (e == NULL)
        return code == ST_NOT_FOUND ? ST_OK : code;
    out->state = state_of(e);
    out->cluster = e->settings.cluster;
    out->cut_off = st_etcd_cut_off(e);
    out->full = st_etcd_queue(e)->full;
    out->machine = e->machine;
    struct st_chain end = {0};
    code = st_etcd_copy_read(e, &end, &out->generation);
    out->position = end.position;
    st_chain_text(&end, out->head);
    return code;
}

static enum st_code follow_watch(struct st_etcd *e, uint64_t before, uint64_t wait_ms)
{
    uint64_t start = st_etcd_now_ms();
    st_http_add(st_etcd_body(&e->client), "{'create_request':{'key':%k,'range_end':%k}}",
                st_etcd_key(e->settings.cluster, "e/").text,
                st_etcd_key(e->settings.cluster, "e0").text);
    bool news = !st_etcd_cut_off(e) && st_etcd_watch(&e->client, wait_ms);
    if (st_etcd_now_ms() - start >= BUSY_READ_MS / BUSY_ROUNDS)
        e->busy_rounds = 0;
    else if (!news) /* etcd refuses the watch */
        st_sleep_ms(BUSY_READ_MS);
    enum st_code code = st_etcd_receive(e, ST_ETCD_READ_LEADER);
    if (code != ST_OK || (!news && st_etcd_cursor(e).revision != before)) /* it may be dead */
        st_fd_close(&e->client.watch.fd);
    return code;
}

/* While this machine's own processes receive, the service has nothing to do. */
static enum st_code follow_busy(struct st_etcd *e, uint64_t before)
{
    st_fd_close(&e->client.watch.fd);
    st_sleep_ms(BUSY_READ_MS);
    enum st_code code =
        st_etcd_cursor(e).revision == before ? st_etcd_receive(e, ST_ETCD_READ_MEMBER) : ST_OK;
    if (st_etcd_cursor(e).revision == before)
        e->busy_rounds = 0;
    return code;
}

enum st_code st_ledger_watch(struct st_ledger *s, uint64_t wait_ms)
{
    struct st_etcd *e = NULL;
    enum st_code code = st_etcd_serve(s, &e);
    if (code != ST_OK || wait_ms == 0)
        return code != ST_OK ? code : st_etcd_receive(e, ST_ETCD_READ_SURE);
    uint64_t before = st_etcd_cursor(e).revision;
    if (e->busy_rounds >= BUSY_ROUNDS)
        return follow_busy(e, before);
    e->busy_rounds++;
    return follow_watch(e, before, wait_ms);
}

/* --- machines --------------------------------------------------------------------------------- */

const struct st_etcd_sample *st_etcd_sample(const struct st_etcd *e, uint64_t *age_ms)
{
    const struct st_env *env = e->file->log.env;
    const struct st_etcd_sample *sample = &st_etcd_queue(e)->sample;
    *age_ms = boot_ms(e) - sample->boot_ms;
    return sample->clock == env->clock_id(env->ctx) && *age_ms < SAMPLE_AGE_MS ? sample : NULL;
}

typedef enum st_code machine_visit(void *arg, const struct machine_report *m);

static enum st_code machines_each(struct st_etcd *e, machine_visit *visit, void *arg)
{
    enum st_code code = st_etcd_glance(e, st_etcd_key(e->settings.cluster, "m/").text,
                                       st_etcd_key(e->settings.cluster, "m0").text);
    for (size_t i = 0; code == ST_OK && i < e->client.reply.count; i++) {
        struct st_str value = e->client.reply.pairs[i].value;
        struct machine_report m;
        code = st_hex_numbers_take(&value, &m, sizeof m) ? visit(arg, &m) : st_etcd_garbled(e);
    }
    return code;
}

struct machine_survey {
    struct st_etcd *e;
    struct machine_report self;
    struct st_etcd_sample sample;
    uint64_t since; /* a key that changed after this revision shows a recent time */
    uint64_t clocks[ST_ETCD_MACHINES_MAX];
    size_t clock_count;
    bool heads_differ;
};

static bool head_differs(struct st_etcd *e, const struct machine_report *m)
{
    struct st_ledger *ledger = st_etcd_ledger(e);
    struct st_chain mine;
    return st_ledger_peek(ledger) == ST_OK &&
           st_ledger_end_with(ledger, st_chain_at(ledger, m->position, &mine)) == ST_OK &&
           memcmp(mine.head, m->head, sizeof mine.head) != 0;
}

static enum st_code survey_machine(void *arg, const struct machine_report *m)
{
    struct machine_survey *v = arg;
    size_t i = v->sample.count++;
    if (m->generation == v->self.generation && head_differs(v->e, m))
        v->heads_differ = true;
    if (i >= ST_ETCD_MACHINES_MAX)
        return ST_OK;
    v->sample.machines[i] = m->machine;
    if (v->e->client.reply.pairs[i].revision > v->since)
        v->clocks[v->clock_count++] = m->wall_ms;
    return ST_OK;
}

/* The key of a machine that has just died shows an old time, so only keys that changed count. The
 * sample keeps the revisions of two surveys, and uses the older one: a living machine that misses one
 * survey still counts. */
static enum st_code survey(struct machine_survey *v)
{
    struct st_etcd *e = v->e;
    const struct st_env *env = e->file->log.env;
    uint64_t age_ms;
    const struct st_etcd_sample *last = st_etcd_sample(e, &age_ms);
    v->since = last == NULL ? UINT64_MAX : last->revisions[last->revisions[1] != 0];
    enum st_code code = machines_each(e, survey_machine, v);
    if (code != ST_OK)
        return code;
    size_t n = v->clock_count;
    qsort(v->clocks, n, sizeof *v->clocks, st_compare_u64);
    v->sample.median_ms = n > 0 ? (v->clocks[(n - 1) / 2] + v->clocks[n / 2]) / 2 : 0;
    v->sample.revisions[0] = e->client.reply.revision;
    v->sample.revisions[1] = last != NULL && age_ms < SAMPLE_AGE_MS / 2 ? last->revisions[0] : 0;
    v->sample.clock = env->clock_id(env->ctx);
    v->sample.boot_ms = boot_ms(e);
    code = st_etcd_lock(e);
    if (code == ST_OK)
        e->queue->sample = v->sample;
    st_etcd_unlock(e);
    return code;
}

static enum st_code report_make(struct st_etcd *e, struct machine_report *out)
{
    struct st_chain chain = {0};
    enum st_code code = st_etcd_copy_read(e, &chain, &out->generation);
    out->machine = e->machine;
    out->level = ST_LEDGER_LEVEL;
    out->position = chain.position;
    memcpy(out->head, chain.head, sizeof out->head);
    out->wall_ms = e->engine.wall_ms(&e->file->order);
    return code;
}

/* The key lies on a lease of etcd, whose number follows from the machine's. */
static enum st_code report_put(struct st_etcd *e, const struct machine_report *self,
                               const char *note)
{
    struct st_etcd_client *c = &e->client;
    uint64_t lease = (e->machine ^ e->settings.cluster) >> 2 | UINT64_C(1) << 62;
    st_http_add(st_etcd_body(c), "{'ID':%u}", lease);
    enum st_code code = st_etcd_ask(e, "/v3/lease/keepalive");
    if (code != ST_OK)
        return code;
    if (st_http_number(st_buf_str(&c->text), "TTL") == 0) { /* if this fails, so does the put */
        st_http_add(st_etcd_body(c), "{'ID':%u,'TTL':%u}", lease, (uint64_t)ST_ETCD_PRESENCE_S);
        st_etcd_post(c, "/v3/lease/grant", ST_ETCD_LEADER, e->until_ms);
    }
    st_buf_reset(&e->value);
    st_hex_numbers_add(&e->value, self, sizeof *self);
    st_buf_add_text(&e->value, note);
    st_http_add(st_etcd_body(c), "{'key':%k,'value':%v,'lease':%u}",
                st_etcd_machine_key(e->settings.cluster, self->machine).text, st_buf_str(&e->value),
                lease);
    c->body.failed |= e->value.failed;
    code = st_etcd_ask(e, "/v3/kv/put");
    if (code == ST_OK && st_etcd_queue_writable(e))
        e->queue->full = false;
    return code;
}

enum st_code st_ledger_announce(struct st_ledger *s, const char *note)
{
    struct machine_survey v = {0};
    enum st_code code = st_etcd_serve(s, &v.e);
    if (code != ST_OK)
        return code;
    /* A machine is present even if it cannot receive. But its head counts only if it fits etcd. */
    bool fits = st_etcd_receive(v.e, ST_ETCD_READ_LEADER) == ST_OK;
    if (!fits && st_etcd_cut_off(v.e))
        return s->fault->code;
    (void)st_file_flush(v.e->file); /* for a recovery after a power failure */
    code = report_make(v.e, &v.self);
    v.self.generation = fits ? v.self.generation : 0;
    if (code == ST_OK)
        code = report_put(v.e, &v.self, note);
    if (code == ST_OK)
        code = survey(&v);
    return code == ST_OK && fits && v.heads_differ ? st_ledger_stop(s) : code;
}

/* --- upkeep ----------------------------------------------------------------------------------- */

enum st_code st_ledger_upkeep(struct st_ledger *s)
{
    struct st_etcd *e = NULL;
    enum st_code code = st_etcd_serve(s, &e);
    if (code == ST_OK)
        code = st_etcd_receive(e, ST_ETCD_READ_SURE);
    if (code == ST_OK)
        code = st_etcd_raise_level(e);
    if (code != ST_OK)
        return code;
    struct st_etcd_boundary ripe = e->queue->ripening;
    if (ripe.segment != 0 && boot_ms(e) - e->queue->ripening_ms < SEGMENT_AGE_MS)
        return ST_OK;
    code = st_etcd_lock(e);
    if (code != ST_OK)
        return code;
    e->queue->ripening = st_etcd_cursor(e).start;
    e->queue->ripening_ms = boot_ms(e);
    st_etcd_unlock(e);
    return ripe.segment != 0 ? st_etcd_archive(e, ripe, false) : ST_OK;
}

static enum st_code maintain(struct st_etcd *e, const char *path)
{
    bool done = st_etcd_post(&e->client, path, ST_ETCD_LEADER, st_etcd_now_ms() + MAINTENANCE_MS) ==
                ST_ETCD_ANSWERED;
    if (done || strstr(e->client.why, "has been compacted") != NULL)
        return ST_OK;
    return st_fail(e->fault, ST_UNAVAILABLE, "etcd's %s failed: %s", strrchr(path, '/') + 1,
                   e->client.why);
}

/* Drops the history of all members, and the free pages of one. The barrier shows that this member is
 * not catching up, when some versions must not be defragmented. */
static enum st_code shrink(struct st_etcd *e)
{
    uint64_t revision;
    enum st_code code = st_etcd_barrier(e, &revision);
    st_http_add(st_etcd_body(&e->client), "{'revision':%u,'physical':true}", revision);
    if (code == ST_OK)
        code = maintain(e, "/v3/kv/compaction");
    st_http_add(st_etcd_body(&e->client), "{}");
    return code == ST_OK ? maintain(e, "/v3/maintenance/defragment") : code;
}

static enum st_code alarms_clear(struct st_etcd *e)
{
    st_http_add(st_etcd_body(&e->client), "{'alarm':'NOSPACE'}");
    enum st_code code = maintain(e, "/v3/maintenance/alarm");
    st_buf_reset(&e->value);
    st_buf_add_str(&e->value, st_buf_str(&e->client.text));
    for (struct st_str rest = st_buf_str(&e->value); code == ST_OK && rest.n > 0;) {
        uint64_t member = st_http_number(st_take_until(&rest, '}'), "memberID");
        st_http_add(st_etcd_body(&e->client),
                    "{'action':'DEACTIVATE','alarm':'NOSPACE','memberID':%u}", member);
        code = member != 0 ? maintain(e, "/v3/maintenance/alarm") : ST_OK;
    }
    return code;
}

static enum st_code archive_all(struct st_etcd *e, bool anew)
{
    enum st_code code = st_etcd_turn(e, (struct st_etcd_guard){.state = ST_GUARD_OPEN});
    if (code == ST_OK)
        code = st_etcd_archive(e, st_etcd_cursor(e).start, anew);
    return code == ST_OK ? shrink(e) : code;
}

enum st_code st_ledger_make_room(struct st_ledger *s)
{
    struct st_etcd *e = NULL;
    enum st_code code = st_etcd_serve(s, &e);
    if (code == ST_OK)
        code = shrink(e);
    if (code == ST_OK)
        code = alarms_clear(e);
    if (code == ST_OK)
        code = archive_all(e, false);
    if (code == ST_OK && st_etcd_queue_writable(e))
        e->queue->full = false;
    return code;
}

enum st_code st_ledger_republish(struct st_ledger *s)
{
    struct st_etcd *e = NULL;
    if (s->order->engine->cluster == NULL)
        return ST_OK;
    if (st_ledger_remote(s) != NULL)
        return st_git_republish(st_file_of(s->order)->git);
    enum st_code code = st_etcd_serve(s, &e);
    if (code != ST_OK)
        return code;
    int tries = 0;
    do
        code = archive_all(e, true);
    while (code == ST_CONFLICT && ++tries < REPUBLISH_TRIES);
    return code;
}
