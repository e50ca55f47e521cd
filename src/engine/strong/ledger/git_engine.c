/* git_engine.c - where the Git engine differs from the file engine. See git_engine.h. */
#include "engine/strong/ledger/git_engine.h"

#include "engine/strong/ledger/git_machine.h"
#include "engine/strong/ledger/ledger_notes.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

/* For so long after an answer, a handle takes the remote for reachable, and the tip for current. */
#define REACHED_MS 1000
/* Only a fetch brings the signal of a machine that keeps losing. So none is skipped for longer. */
#define UNFETCHED_MS_MAX 15000
/* The jobs of a run look at the clock twice a second. So their renewals meet within this time. */
#define GATHER_MS 1000

static struct st_git_engine *git_of(struct st_order *o)
{
    return st_file_of(o)->git;
}

static bool is_recent(const struct st_git_engine *g, uint64_t then_ns, uint64_t age_ms)
{
    return then_ns != 0 && st_git_now_ns(g) - then_ns < age_ms * ST_NS_PER_MS;
}

static bool is_ready(const struct st_git_cursor *c)
{
    return c->tip[0] != '\0' && !c->contact.is_stopped && c->header.state == ST_BATCH_OPEN &&
           !c->owes_sync;
}

/* --- appending -------------------------------------------------------------------------------- */

static bool expects_same_tip(const struct st_git_engine *g)
{
    bool has_listened = st_clock_ms(ST_CLOCK_AWAKE) - g->rivals.fetched_ms < UNFETCHED_MS_MAX;
    if (!st_git_is_ephemeral(g))
        return has_listened && is_recent(g, g->reached_ns, REACHED_MS);

    /* A job is often alone. And if it has not pushed lately, nobody has a signal for it. */
    bool is_busy = is_recent(g, g->cursor.contact.pushed_ns, UNFETCHED_MS_MAX);
    return g->reached_ns != 0 && (has_listened || !is_busy);
}

bool st_git_is_at_tip(struct st_git_engine *g)
{
    return is_ready(&g->cursor) && st_git_copy_read(g) == ST_OK &&
           st_chain_equal(&g->end, &g->cursor.header.after);
}

/* A push on an old tip only fails. So a handle that has just fetched does not fetch again. */
bool st_git_may_skip_fetch(struct st_git_engine *g)
{
    return expects_same_tip(g) && !st_git_has_lost_on_tip(g) && st_git_is_at_tip(g);
}

static enum st_code append_turn(struct st_git_engine *g, void *waiter)
{
    (void)waiter;
    enum st_code code = st_git_may_skip_fetch(g) ? ST_OK : st_git_turn_begin(g);
    return code == ST_OK ? st_git_send_waiting(g, false) : code;
}

static bool has_final_fate(struct st_git_engine *g, void *waiter)
{
    return st_git_queue_look(g, waiter).fate >= ST_GIT_ORDERED;
}

static bool is_unsettled(struct st_git_engine *g, void *waiter)
{
    return st_git_queue_look(g, waiter).fate == ST_GIT_SENT;
}

static void wait_for_company(struct st_git_engine *g, struct st_git_waiter *waiter)
{
    const uint64_t step_ms = 20;
    for (uint64_t ms = 0; ms < GATHER_MS && !has_final_fate(g, waiter); ms += step_ms)
        st_sleep_ms(step_ms);
}

/* *mark names the last entry. */
static enum st_code append_all(struct st_git_engine *g, const struct st_entry *entry,
                               struct st_str later, struct st_mark *mark)
{
    struct st_git_waiter waiter;
    enum st_code code = st_git_queue_enter(g, entry, later, &waiter);
    if (code != ST_OK)
        return code;

    if (entry->renews_ms >= ST_GIT_PRESENCE_MS)
        wait_for_company(g, &waiter);
    struct st_git_goal goal = {.is_reached = has_final_fate,
                               .turn = append_turn,
                               .arg = &waiter,
                               .is_unsettled = is_unsettled,
                               .yields = entry->renews_ms == 0,
                               .lease_ms = entry->lease_ms,
                               .may_go_alone = st_entry_names_record(entry)};
    code = st_git_pursue(g, goal);

    struct st_git_ticket ticket = st_git_queue_leave(g, &waiter);
    *mark = (struct st_mark){.number = ticket.chain.position};
    if (ticket.fate == ST_GIT_ORDERED)
        return ST_OK;
    if (ticket.fate == ST_GIT_OVERTAKEN)
        return st_fail(g->fault, ST_CONFLICT, "another entry came first");
    if (code != ST_OK && (ticket.fate == ST_GIT_WAITING || ticket.fate == ST_GIT_BOUNCED))
        return code;

    struct st_git_refusal refusal = st_git_refusal_read(g->file->state_dir, g->settings.remote);
    st_fail(g->fault, ST_OUTCOME_UNKNOWN,
            "an entry was pushed to %.100s, which has not confirmed it%s%.340s", g->settings.remote,
            refusal.since_ms != 0 ? "; " : "", refusal.message);
    return st_hint(g->fault, "it may have taken effect: when the remote is back, look at `strata "
                             "log --ops` before you retry it");
}

static enum st_code git_append(struct st_order *o, const struct st_entry *entry,
                               struct st_mark *mark)
{
    return append_all(git_of(o), entry, ST_STR(""), mark);
}

/* The copy has only what the remote has confirmed. */
static enum st_code git_wait(struct st_order *o, struct st_mark mark)
{
    (void)o, (void)mark;
    return ST_OK;
}

static enum st_code git_answer(struct st_order *o, struct st_mark mark,
                               struct st_ledger_result *results, size_t count)
{
    return st_chain_results(st_git_ledger(git_of(o)), mark.number, results, count);
}

static enum st_code git_decides(struct st_order *o)
{
    enum st_code code = st_engine_follow(st_file_of(o));
    return code == ST_OK && o->engine != &git_of(o)->engine ? o->engine->decides(o) : code;
}

static void git_place(struct st_order *o, char out[ST_PLACE_SIZE])
{
    (void)snprintf(out, ST_PLACE_SIZE, "git:%016" PRIx64, git_of(o)->settings.cluster);
}

/* --- reading ---------------------------------------------------------------------------------- */

/* The cursor says up to when the rows are complete, so it is read before them. */
static enum st_code git_begin(struct st_order *o, struct st_mark *at)
{
    if (!git_of(o)->has_turn)
        st_git_cursor_load(git_of(o));
    return st_file_engine.begin(o, at);
}

static bool was_heard_since(struct st_git_engine *g, void *since_ns)
{
    st_git_cursor_load(g);
    return g->cursor.contact.heard_ns >= *(const uint64_t *)since_ns && is_ready(&g->cursor);
}

static enum st_code fetch_turn(struct st_git_engine *g, void *unused)
{
    (void)unused;
    return st_git_turn_begin(g);
}

/* The request of any process will do, if it begins after this call. */
static enum st_code fetch(struct st_git_engine *g)
{
    uint64_t since_ns = st_git_now_ns(g);
    return st_git_pursue(
        g,
        (struct st_git_goal){.is_reached = was_heard_since, .turn = fetch_turn, .arg = &since_ns});
}

static enum st_code refresh(struct st_git_engine *g, uint64_t age_ms)
{
    st_git_cursor_load(g);
    bool is_fresh = g->reached_ns != 0 && is_ready(&g->cursor) &&
                    is_recent(g, g->cursor.contact.heard_ns, age_ms);
    return is_fresh ? ST_OK : fetch(g);
}

/* --- struct st_cluster_engine ----------------------------------------------------------------- */

static uint64_t git_machine(struct st_order *o)
{
    return git_of(o)->numbers.current;
}

static const struct st_machine_numbers *git_numbers(struct st_order *o)
{
    return &git_of(o)->numbers;
}

static uint64_t git_heard_ns(struct st_order *o)
{
    return git_of(o)->cursor.contact.heard_ns;
}

/* Only fresh clones may follow a job, and none of them waits for long. So the wall clock decides too. */
static bool is_dead_job(struct st_order *o, uint64_t machine)
{
    const struct st_git_engine *g = git_of(o);
    if (!st_machine_is_ephemeral(machine) || git_heard_ns(o) == 0)
        return false;

    uint64_t unheard_ms = (st_git_now_ns(g) - git_heard_ns(o)) / ST_NS_PER_MS;
    uint64_t wall_ms = o->engine->wall_ms(o);
    return wall_ms > unheard_ms &&
           st_git_jobs_is_gone(&g->cursor.jobs, machine, wall_ms - unheard_ms);
}

static bool git_gone(struct st_order *o, uint64_t machine)
{
    const struct st_git_engine *g = git_of(o);
    uint64_t heard_ms = git_heard_ns(o) / ST_NS_PER_MS;
    if (is_dead_job(o, machine))
        return true;

    /* A copy's cursor says nothing about the original, which took its own batches for no sign. */
    bool has_listened = heard_ms >= g->numbers.since_ms + ST_GIT_PRESENCE_MS;

    /* After an archive, only the list of jobs still shows how long one has been silent. */
    uint64_t seen_ms = st_git_jobs_find(&g->cursor.jobs, machine).seen_s * UINT64_C(1000);
    bool is_silent_job = st_machine_is_ephemeral(machine) && seen_ms != 0 &&
                         heard_ms >= seen_ms + ST_GIT_PRESENCE_MS;
    return has_listened &&
           (is_silent_job || st_git_peers_is_gone(&g->cursor.peers, machine, heard_ms));
}

/* Batches can show that a clock is wrong, but never that it is right. */
static bool git_clock_error(struct st_order *o, int64_t *ms)
{
    const struct st_git_engine *g = git_of(o);
    *ms =
        st_git_peers_skew(&g->cursor.peers, st_git_now_ns(g) / ST_NS_PER_MS, o->engine->wall_ms(o));
    return *ms != 0;
}

/* No request is brief. So a handle that has not just reached the remote acts as if it were cut off. */
static enum st_code git_catch_up(struct st_order *o, enum st_catch_up how)
{
    struct st_git_engine *g = git_of(o);
    if (how == ST_CATCH_UP_SURELY)
        return fetch(g);
    return is_recent(g, g->reached_ns, REACHED_MS) ? ST_OK : ST_UNAVAILABLE;
}

static void git_moved(struct st_order *o, struct st_mark seen, uint64_t ms)
{
    if (st_file_check_tail(st_file_of(o), seen) != ST_CONFLICT)
        st_sleep_ms(ms);
}

/* --- git_ledger.h ----------------------------------------------------------------------------- */

void st_ledger_set_host(struct st_ledger *s, const struct st_git_host *host, void *arg,
                        struct st_log *records)
{
    struct st_file *f = st_file_of(s->order);
    f->host = host;
    f->host_arg = arg;
    f->records = records;
}

void st_ledger_set_request_ms(struct st_ledger *s, uint64_t request_ms)
{
    st_file_of(s->order)->request_ms = request_ms;
}

const char *st_ledger_remote(const struct st_ledger *s)
{
    return s->order->engine->append == git_append ? git_of(s->order)->settings.remote : NULL;
}

enum st_code st_git_ledger_refresh(struct st_ledger *s, uint64_t age_ms)
{
    s->ask_ns = 0;
    return refresh(git_of(s->order), age_ms);
}

void st_git_ledger_gather(struct st_ledger *s, bool is_on)
{
    s->is_gathering = is_on;
}

size_t st_git_ledger_gathered_size(const struct st_ledger *s)
{
    return s->is_gathering ? s->gathered.n : 0;
}

enum st_code st_git_ledger_send_gathered(struct st_ledger *s,
                                         enum st_code (*visit)(void *arg,
                                                               const struct st_ledger_event *e),
                                         void *arg)
{
    ST_ASSERT(!s->is_gathering);
    ST_AUTO(st_buf_release) struct st_buf lines = s->gathered;
    st_buf_init(&s->gathered, lines.alloc);
    if (lines.failed)
        return st_fail(s->fault, ST_NO_MEMORY, "out of memory");

    struct st_entry_line first;
    struct st_str later = st_buf_str(&lines);
    if (!st_entry_line_take(&later, &first))
        return ST_OK;
    if (st_ledger_remote(s) == NULL)
        return st_file_moved(st_file_of(s->order));

    struct st_mark last;
    enum st_code code = append_all(git_of(s->order), &first.entry, later, &last);
    st_machine_answered(s, code == ST_OK);
    if (code != ST_OK)
        return code;

    uint64_t count = st_line_count(st_buf_str(&lines));
    return st_ledger_events(s, last.number - count, count, visit, arg);
}

static bool is_pausing(const struct st_git_engine *g)
{
    return st_clock_ms(ST_CLOCK_AWAKE) < g->rivals.pace.next_ms;
}

uint64_t st_git_ledger_count_pushers(struct st_ledger *s, uint64_t since_ms, uint64_t until_ms)
{
    const struct st_git_engine *g = git_of(s->order);
    return st_git_peers_count_between(&g->cursor.peers, g->numbers.current, since_ms, until_ms);
}

bool st_git_ledger_is_pausing(struct st_ledger *s)
{
    st_git_rivals_load(git_of(s->order));
    return is_pausing(git_of(s->order));
}

/* During a pause, the entries that wait do so on purpose. */
static enum st_code exchange_turn(struct st_git_engine *g, void *always_pushes)
{
    bool always = *(const bool *)always_pushes;
    enum st_code code = st_git_turn_begin(g);
    if (code != ST_OK || (!always && is_pausing(g)))
        return code;
    return st_git_send_waiting(g, always);
}

enum st_code st_git_ledger_exchange(struct st_ledger *s, bool always_pushes, uint64_t wait_ms)
{
    s->ask_ns = 0;
    return st_git_pursue(
        git_of(s->order),
        (struct st_git_goal){.turn = exchange_turn, .arg = &always_pushes, .wait_ms = wait_ms});
}

static int end_at_any(void *unused, const char *name)
{
    (void)unused, (void)name;
    return -EEXIST;
}

/* Within a turn. */
static bool is_current(struct st_git_engine *g, const char *tip, uint64_t asked_ns)
{
    const struct st_env *env = g->file->log.env;
    st_git_cursor_load(g);
    bool has_read_it = strcmp(g->cursor.tip, tip) == 0 || g->cursor.contact.heard_ns > asked_ns;
    bool has_no_entries = env->list(env->ctx, st_git_path(g, "queue").text, end_at_any, NULL) >= 0;
    return has_read_it && has_no_entries && st_git_is_at_tip(g);
}

bool st_git_ledger_confirm_tip(struct st_ledger *s, const char *tip, uint64_t asked_ns)
{
    struct st_git_engine *g = git_of(s->order);
    const struct st_env *env = s->env;
    int fd = env->open(env->ctx, st_git_path(g, "send.lock").text, ST_OPEN_WRITE);
    g->has_turn = fd >= 0 && env->lock_try(env->ctx, fd) >= 0;

    bool is_confirmed = g->has_turn && is_current(g, tip, asked_ns);
    if (is_confirmed && asked_ns > g->cursor.contact.heard_ns) {
        g->cursor.contact.heard_ns = asked_ns;
        is_confirmed = st_git_cursor_store(g) == ST_OK;
    }
    g->has_turn = false;
    st_fd_close(&fd);
    return is_confirmed;
}

struct st_git_contact st_git_ledger_contact(struct st_ledger *s)
{
    st_git_cursor_load(git_of(s->order));
    return git_of(s->order)->cursor.contact;
}

struct st_git_history st_git_ledger_history(struct st_ledger *s)
{
    st_git_cursor_load(git_of(s->order));
    return git_of(s->order)->cursor.history;
}

struct st_git_job st_git_ledger_job(struct st_ledger *s, uint64_t machine)
{
    if (st_ledger_remote(s) == NULL)
        return (struct st_git_job){0};
    return st_git_jobs_find(&git_of(s->order)->cursor.jobs, machine);
}

uint64_t st_git_ledger_jobs_pushed_ms(struct st_ledger *s, uint64_t position)
{
    if (st_ledger_remote(s) == NULL)
        return 0;

    const struct st_git_job *jobs = git_of(s->order)->cursor.jobs.list;
    uint64_t latest_s = 0;
    for (const struct st_git_job *job = jobs; job < jobs + ST_GIT_JOBS_MAX; job++)
        if (job->position <= position && job->pushed_s > latest_s)
            latest_s = job->pushed_s;
    return latest_s * 1000;
}

/* --- opening ---------------------------------------------------------------------------------- */

static struct st_git_engine *engine_new(struct st_file *f)
{
    static const struct st_cluster_engine cluster = {
        .machine = git_machine,
        .gone = git_gone,
        .clock_error = git_clock_error,
        .catch_up = git_catch_up,
        .moved = git_moved,
        .heard_ns = git_heard_ns,
        .numbers = git_numbers,
    };
    struct st_git_engine *g = calloc(1, sizeof *g);
    if (g == NULL)
        return NULL;

    g->file = f;
    g->fault = &f->order.fault;
    g->ends = st_buf_new();
    g->synced_ends = st_buf_new();
    g->engine = st_file_engine;
    g->engine.name = "remote";
    g->engine.traits = (struct st_engine_traits){
        .is_slow = true,
        .carries_records = true,
        .trusts_own_clock = true,
        .presence_ms = ST_GIT_PRESENCE_MS,
        .round_ms = ST_GIT_ROUND_MS,
    };
    g->engine.cluster = &cluster;
    g->engine.decides = git_decides;
    g->engine.append = git_append;
    g->engine.wait = git_wait;
    g->engine.answer = git_answer;
    g->engine.begin = git_begin;
    g->engine.place = git_place;
    return g;
}

enum st_code st_git_engine_open(struct st_file *f, const struct st_shared_settings *settings)
{
    if (f->git == NULL)
        f->git = engine_new(f);
    if (f->git == NULL)
        return st_fail(&f->order.fault, ST_NO_MEMORY, "out of memory");

    struct st_git_engine *g = f->git;
    g->settings = *settings;
    g->numbers = st_git_machine_load(f, settings);
    if (!f->log.read_only) { /* after a failure, the first turn says why */
        (void)st_directory_make(st_git_path(g, "").text, 0777);
        (void)st_directory_make(st_git_path(g, "queue").text, 0777);
    }
    return ST_OK;
}

void st_git_engine_close(struct st_git_engine *g)
{
    if (g == NULL)
        return;
    st_buf_release(&g->ends);
    st_buf_release(&g->synced_ends);
    free(g);
}
