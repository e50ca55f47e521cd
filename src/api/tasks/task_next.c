/*
 * task_next.c - taking the best task that is ready, and waiting for one or for other news.
 *
 * A process finds candidates in the channel, and claims one in the ledger. The task may change in
 * between, so the process checks it again.
 */
#include "api/tasks/tasks.h"

#include "api/internal/git_remotes.h"
#include "api/internal/saved_outcomes.h"
#include "api/tasks/review_claims.h"
#include "api/tasks/task_pauses.h"
#include "api/tasks/task_trace.h"
#include "base/os/job_note.h"
#include "base/os/trace.h"
#include "base/os/utf8_snprintf.h"
#include "engine/core/agent_address.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

/* How many ready tasks are searched for a free one. No fleet claims more than the maximum. */
#define WINDOW_MIN 64
#define WINDOW_MAX 65536

/* The first entry asks for so many free tasks; if others took them all, the next asks for more. */
#define ASKED_FIRST 4

/* Tries in a row before a call waits or gives up. A try doubles the window, so ten tries bring it from
 * WINDOW_MIN to WINDOW_MAX. The others are for races, in which other processes took every task that
 * this one asked for. */
#define TRIES_MAX 64

/* What a try can return beside STRATA_OK and errors, so that a read that timed out is never taken
 * for an empty list. */
enum { NONE_FREE = 1, TRY_AGAIN };

/* A worker that waits looks again after this at the latest: claims lapse without a record. It is
 * well below the shortest term that a command accepts, a second. */
#define LOOK_AGAIN_MS 500

/* Between the look and the claim, the task may have been finished, given a dependency, deferred or
 * assigned. *mirrored: the log has all that earlier holders left; if not, *ready is false. */
static int check_ready(strata *s, const strata_task_query *q, struct st_grant *g, bool *mirrored,
                       bool *ready)
{
    const char *entity = g->claim.name;
    uint64_t position = 0, known = 0;
    int code = st_claims_position(s, entity, &position);
    if (code == STRATA_OK)
        code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;
    enum st_code got = st_task_mirrored(s, entity, &known, NULL);
    *mirrored = known >= position;
    if (got == ST_OK && *mirrored)
        got = st_task_may_take(s, q, entity, ready);
    if (got == ST_OK && *ready)
        got = st_grant_read(s, g);
    st_lib_end(s);
    return st_task_code(s, got);
}

/* Names the holders of the first three claims. *own: this agent's first task; NULL: none. */
static void describe_holders(const strata *s, const strata_task_query *q, char *out, size_t size,
                             const char **own)
{
    const char *agent = q->agent != NULL ? q->agent : s->agent;
    size_t used = 0, shown = s->held.count < 3 ? s->held.count : 3;
    out[0] = '\0';
    *own = NULL;
    for (size_t i = 0; i < s->held.count; i++) {
        const char *id = s->held.list[i].entity + 1, *holder = s->held.list[i].holder;
        bool ours = strcmp(holder, agent) == 0 && !s->held.list[i].is_in_other_clone;
        if (ours && *own == NULL)
            *own = id;
        if (i < shown)
            used += (size_t)snprintf(out + used, size - used, "%s%.40s is claimed by %.40s%s",
                                     used > 0 ? ", " : "", id, holder, ours ? " (you)" : "");
    }
    if (s->held.count > shown)
        snprintf(out + used, size - used, ", and %zu more are claimed", s->held.count - shown);
}

/* " in build, test", or "" for all channels. */
static void describe_channels(const strata_task_query *q, char *out, size_t size)
{
    size_t used = 0;
    out[0] = '\0';
    if (q->channel != NULL)
        used = (size_t)snprintf(out, size, " in %s", q->channel);
    for (size_t i = 0; i < q->channel_count && used < size; i++)
        used += (size_t)snprintf(out + used, size - used, "%s%s", used > 0 ? ", " : " in ",
                                 q->channels[i]);
}

static void advise_own_task(strata *s, const char *id, const char *more)
{
    st_lib_hint_format(
        s,
        "go on with %s (`strata show %s`), finish it (`strata done %s`) or give it back "
        "(`strata release %s`)%s",
        id, id, id, id, more);
    st_lib_recommend(s, "done");
}

/* Puts the reason into the handle's error, and returns NONE_FREE. */
static int nothing_ready(strata *s, const strata_task_query *q, const char *limit)
{
    char paused[128];
    int code = st_pause_check_query(s, q, paused, sizeof paused);
    if (code != STRATA_OK)
        return code == STRATA_TIMEOUT ? NONE_FREE : code;
    if (paused[0] != '\0')
        limit = paused;

    char channels[ST_NAME_SIZE_MAX + 8];
    describe_channels(q, channels, sizeof channels);

    char why[320], rest[128] = "";
    const char *own;
    strata_task_totals t = {0};
    code = strata_task_totals_get(s, &t); /* also reads s->held */
    if (code != STRATA_OK)
        return code;
    describe_holders(s, q, why, sizeof why, &own);
    uint64_t waiting = t.unfinished - t.ready + t.deferred;
    int used = 0;
    if (t.available > 0 && limit[0] == '\0')
        used = snprintf(rest, sizeof rest, "; %" PRIu64 " ready for other agents or channels",
                        t.available);
    if (waiting > 0)
        snprintf(rest + used, sizeof rest - (size_t)used, "; %" PRIu64 " more %s on hold", waiting,
                 waiting == 1 ? "is waiting or" : "are waiting or");
    if (why[0] == '\0')
        snprintf(why, sizeof why, "%s",
                 t.unfinished > 0 ? "no task is claimed"
                                  : "there is no open task, so no work is left");
    st_lib_fail(s, ST_TIMEOUT, "nothing ready%s: %s%s%s%s", channels, limit,
                limit[0] != '\0' ? "; " : "", why, rest);
    if (t.unfinished == 0) {
        st_lib_hint(s, "");
    } else if (own != NULL) {
        advise_own_task(s, own, "");
    } else {
        st_lib_hint(
            s, "`strata list` shows what is claimed or on hold, and `strata blocked` shows unmet "
               "dependencies");
        st_lib_recommend(s, "list");
    }
    return NONE_FREE;
}

/* What one call of strata_task_next() is about. */
struct taking {
    strata *s;
    const strata_task_query *q;
    uint64_t term_ms, run;
    strata_task_taken *out;
    size_t window;  /* how many of the best tasks it looks at */
    bool elsewhere; /* another copy decides */
    bool looked;    /* an earlier try found no free task */
    bool has_waited;
    bool whole_crowd; /* no task was free beside those that earlier tries passed over */
    char limit[160];  /* the limit or the rule that was in the way; "": none */
    int *news;        /* only for strata_wait() */
};

/* Another copy decides, but a task assigned to this agent on this copy is still available. */
static int take_assigned(struct taking *t)
{
    char entity[1][ST_NUMBERED_SIZE + 1];
    struct st_candidates c = {.entities = entity, .max = 1, .only_assigned = true};
    strata_error kept = t->s->error;
    int code = st_task_candidates(t->s, t->q, &c);
    if (code == STRATA_OK && c.count > 0)
        snprintf(t->out->id, sizeof t->out->id, "%.95s", entity[0] + 1);
    if (code != STRATA_OK || c.count > 0)
        return code;
    t->s->error = kept;
    t->elsewhere = true;
    return STRATA_UNAVAILABLE;
}

/* Keeps the claim if its task is still ready, and its rules allow that. */
static int keep_taken(struct taking *t, struct st_grant *g)
{
    ST_ASSERT(g->claim.held);
    bool mirrored = false, ready = false;
    int code = check_ready(t->s, t->q, g, &mirrored, &ready);
    if (code == STRATA_OK && !mirrored) {
        code = st_task_settle(t->s);
        if (code == STRATA_OK)
            code = st_task_mirror_one(t->s, g->claim.name, true);
        if (code == STRATA_OK)
            code = check_ready(t->s, t->q, g, &mirrored, &ready);
    }

    /* No agent begins a task before the log has what its earlier holders left. */
    ST_ASSERT(mirrored || !ready);
    if (code == STRATA_OK && !ready)
        ST_TRACE("next: gives %s back: it has changed since it was chosen", g->claim.name);
    if (code != STRATA_OK || !ready)
        return st_grant_give_back(t->s, g, code == STRATA_OK ? TRY_AGAIN : code);
    code = st_grant_keep(t->s, g, t->out);
    return code == ST_GRANT_REFUSED ? TRY_AGAIN : code;
}

/* Drops the candidates that a limit has no room for, and takes the term of the best. This only saves
 * entries: st_grant_keep() decides. */
static int foresee_rules(struct taking *t, struct st_candidates *c, uint64_t *term_ms)
{
    size_t before = c->count;
    strata_rules rules = {0};
    int code = st_at_once_filter(t->s, c->entities, &c->count, UINT64_MAX, 0);
    st_format_whole(t->limit, sizeof t->limit, "%.150s",
                    c->count < before ? t->s->error.message : "");
    if (code != STRATA_OK || c->count == 0 || *term_ms != 0)
        return code;
    code = st_lib_begin(t->s);
    if (code == STRATA_OK)
        code = st_lib_end_with(t->s, st_task_rules(t->s, c->entities[0], &rules));
    *term_ms = rules.term_ms;
    return code;
}

static struct st_grant grant_for(const struct taking *t)
{
    return (struct st_grant){.asked_ms = t->term_ms,
                             .by_script = (t->q->flags & STRATA_QUERY_EXTENDED) == 0};
}

static int keep_taken_earlier(struct taking *t)
{
    struct st_grant g = grant_for(t);
    int code = st_claims_taken_earlier(t->s, &g.claim);
    if (code == STRATA_NOT_FOUND)
        return TRY_AGAIN;
    return code == STRATA_OK ? keep_taken(t, &g) : code;
}

static int ask_for(struct taking *t, struct st_candidates *c, const char **names)
{
    struct st_grant g = grant_for(t);
    uint64_t term_ms = t->term_ms;
    int code = c->ruled ? foresee_rules(t, c, &term_ms) : STRATA_OK;
    for (size_t i = 0; i < c->count; i++)
        names[i] = c->entities[i];
    if (code == STRATA_OK)
        code = st_claims_take(t->s, names, c->count, t->looked ? ST_CLAIMS_MAX : ASKED_FIRST,
                              term_ms, t->run, &g.claim);
    bool opened = false;
    if (g.claim.ended != NULL && (code == STRATA_OK || g.claim.none_free)) {
        (void)st_task_mirror_one(t->s, g.claim.ended, g.claim.none_free);
        (void)st_task_follow_reopening(t->s, g.claim.ended, &opened);
    }
    if (code == STRATA_OK)
        return keep_taken(t, &g);
    if (!g.claim.none_free)
        return code == STRATA_UNAVAILABLE ? take_assigned(t) : code;
    /* If all are held, only time helps. But an end that the log lacks may make others ready: so
     * try once more, and again if the only candidate has ended (STRATA_CONFLICT). */
    bool widen = !c->all && t->window < WINDOW_MAX;
    bool again = g.claim.outrun || widen || !t->looked || code == STRATA_CONFLICT;
    if (c->passed_over && !widen && !g.claim.outrun)
        t->whole_crowd = again = true;
    t->looked = true;
    if (widen)
        t->window *= 2;
    code = st_task_settle(t->s);
    if (code != STRATA_OK)
        return code;
    return again || opened ? TRY_AGAIN : NONE_FREE;
}

static int try_next(struct taking *t)
{
    struct st_candidates c = {.entities = malloc(t->window * sizeof *c.entities),
                              .max = t->window,
                              .whole_crowd = t->whole_crowd};
    const char **names = malloc(t->window * sizeof *names);
    int code = c.entities != NULL && names != NULL ? st_task_candidates(t->s, t->q, &c)
                                                   : st_lib_no_memory(t->s);
    if (code == STRATA_OK && c.count == 0) {
        t->whole_crowd = t->whole_crowd || c.passed_over;
        code = c.passed_over ? TRY_AGAIN : NONE_FREE;
    } else if (code == STRATA_OK && c.assigned) {
        snprintf(t->out->id, sizeof t->out->id, "%.95s", c.entities[0] + 1);
    } else if (code == STRATA_OK) {
        code = ask_for(t, &c, names);
    }

    if (c.needs_tree && t->limit[0] == '\0')
        st_format_whole(t->limit, sizeof t->limit, "%s", ST_TASKS_NEED_TREE);
    free(c.entities);
    free(names);
    return code;
}

/* --- waiting ---------------------------------------------------------------------------------- */

/* The agent's own tasks that it could work on now; "" if there is none. */
struct own_tasks {
    char any[STRATA_TASK_SIZE], ahead[STRATA_TASK_SIZE];
};

static int find_own(struct taking *t, struct own_tasks *out)
{
    ST_AUTO(st_buf_release) struct st_buf names = st_buf_new();
    const strata_task_query q = {.size = sizeof q,
                                 .channel = t->q->channel,
                                 .channels = t->q->channels,
                                 .channel_count = t->q->channel_count};
    struct st_leases *l;
    int code = st_lib_leases(t->s, ST_LEASE_CLAIM, t->s->agent, &l);
    for (; l != NULL; l = l->next) {
        bool is_here = st_ledger_may_hold(t->s->ledger, &l->lease);
        if (st_claims_holds(t->s, &l->lease) && st_lib_is_caller(t->s, l->lease.holder.p, is_here))
            st_buf_add(&names, l->lease.name.p, l->lease.name.n + 1);
    }
    if (code != STRATA_OK || names.n == 0 || (code = st_lib_begin(t->s)) != STRATA_OK)
        return code == STRATA_UNAVAILABLE ? STRATA_OK : code;
    for (struct st_str rest = st_buf_str(&names), ahead; rest.n > 0;) {
        const char *entity = st_take_until(&rest, '\0').p;
        struct st_attribute a;
        bool ready;
        if (st_task_may_take(t->s, &q, entity, &ready) != ST_OK || !ready)
            continue;
        snprintf(out->any, sizeof out->any, "%s", entity + 1);
        if (st_task_shown(t->s, entity, "ahead", &ahead, &a) == ST_OK && ahead.n > 0)
            snprintf(out->ahead, sizeof out->ahead, "%s", entity);
    }
    return st_lib_end_with(t->s, ST_OK);
}

static int has_saved_outcome(strata *s, const char *id)
{
    st_lib_fail(s, ST_TIMEOUT, "your outcome of %s is saved, and waits for the remote", id);
    st_lib_hint(s, "nothing is left to do on that task. When the remote is back, run `strata "
                   "sync`, and ask again");
    return NONE_FREE;
}

static int has_a_task(strata *s, const char *id, strata_task_taken *out)
{
    snprintf(out->id, sizeof out->id, "%s", id);
    if (st_task_waits_for_remote(s, id))
        return has_saved_outcome(s, id);

    st_lib_fail(s, ST_TIMEOUT, "one task at a time: %s is claimed by %s (you)", id, s->agent);
    advise_own_task(s, id, "; --more takes another");
    return NONE_FREE;
}

static int found(struct taking *t, int news, const char *id)
{
    *t->news = news;
    snprintf(t->out->id, sizeof t->out->id, "%s", id);
    return STRATA_OK;
}

/* Idle agents could keep each other busy with messages, so a pause of the workspace holds those back.
 * An agent with a task may need an answer to finish it. */
static bool sleeps_through_pause(struct taking *t)
{
    if (st_lib_begin(t->s) != STRATA_OK)
        return false;

    struct st_paused paused = {.channels = st_buf_new()};
    bool is_paused = st_paused_read(t->s, &paused) == ST_OK && paused.workspace;
    st_buf_release(&paused.channels);
    st_lib_end(t->s);

    struct own_tasks own = {"", ""};
    struct taking anywhere = {.s = t->s, .q = &(strata_task_query){0}};
    return is_paused && find_own(&anywhere, &own) == STRATA_OK && own.any[0] == '\0';
}

static int find_message(struct taking *t)
{
    const struct st_earlier_record *read = st_messages_read_earlier(t->s);
    if (read != NULL)
        return found(t, STRATA_NEWS_MESSAGE, read->ops[0].entity.p + 1);

    char entity[ST_NUMBERED_SIZE + 1] = "";
    int code = st_lib_begin(t->s);
    if (code != STRATA_OK)
        return code;
    enum st_code got = st_inbox_next(t->s, t->s->agent, entity);
    st_lib_end(t->s);
    if (got == ST_OK)
        return sleeps_through_pause(t) ? NONE_FREE : found(t, STRATA_NEWS_MESSAGE, entity + 1);
    return got == ST_NOT_FOUND ? NONE_FREE : st_task_code(t->s, got);
}

static int as_review_news(struct taking *t, int code)
{
    if (code == STRATA_OK)
        *t->news = STRATA_NEWS_REVIEW;
    return code == STRATA_TIMEOUT || code == STRATA_NOT_FOUND ? NONE_FREE : code;
}

static int take_review(struct taking *t)
{
    return as_review_news(t, strata_review_next(t->s, t->q, t->term_ms, t->run, t->out));
}

/* An agent that has a task of its own gets only a review that all other work waits for. */
static int take_blocking_review(struct taking *t)
{
    int code = st_review_resume(t->s, t->q, t->term_ms, t->run, t->out);
    if (code != STRATA_TIMEOUT)
        return as_review_news(t, code);

    char id[STRATA_TASK_SIZE];
    code = st_review_find_blocking(t->s, t->q, id);
    if (code == STRATA_OK)
        code = strata_review_claim(t->s, id, 0, t->term_ms, t->run, t->out);
    return code == STRATA_CONFLICT ? NONE_FREE : as_review_news(t, code);
}

/* A Git remote may have tasks that this replica lacks. So "nothing is ready" needs its answer too. */
static int begin_tries(struct taking *t)
{
    if (!st_lib_carries_records(t->s))
        return TRY_AGAIN;

    bool polls = t->has_waited || t->run != 0;
    int code = polls ? st_remote_ledger_await(t->s, ST_AWAITS_ENTRY)
                     : st_lib_refresh(t->s, ST_RECORDS_DUE_MS);
    if (code == STRATA_UNAVAILABLE)
        return take_assigned(t);
    if (code == STRATA_OK)
        code = st_task_settle(t->s);
    return code == STRATA_OK ? TRY_AGAIN : code;
}

static int look_once(struct taking *t, struct own_tasks *own)
{
    bool one = (t->q->flags & STRATA_QUERY_ONE) != 0 && t->s->agent[0] != '\0';
    int code = t->news != NULL ? find_message(t) : NONE_FREE;
    if (code != NONE_FREE || ((one || t->news != NULL) && (code = find_own(t, own)) != STRATA_OK))
        return code;
    if (t->news != NULL && own->ahead[0] != '\0') { /* once `ahead` is removed, it is no news */
        code = st_task_note(t->s, own->ahead, "ahead", ST_STR(""));
        return code == STRATA_OK ? found(t, STRATA_NEWS_HAND_IN, own->ahead + 1) : code;
    }

    bool reviews = t->news != NULL && (t->q->flags & STRATA_QUERY_REVIEWS) != 0;
    if (one && own->any[0] != '\0')
        return reviews ? take_blocking_review(t) : NONE_FREE;

    own->any[0] = '\0';
    code = begin_tries(t);
    for (int tries = 0; code == TRY_AGAIN && tries < TRIES_MAX; tries++)
        code = try_next(t);
    /* Messages arrive even if another copy decides. */
    if (code == TRY_AGAIN || (code == STRATA_UNAVAILABLE && t->elsewhere && t->news != NULL))
        code = NONE_FREE;

    /* Ready tasks come first. An agent that begins one must not keep a review from the others. */
    if (code == STRATA_OK && reviews && one)
        (void)strata_review_release(t->s, NULL);
    return code == NONE_FREE && reviews ? take_review(t) : code;
}

/* Until something happens after the cursor. Waiting counts as work, and keeps the agent's claims. */
static int wait_for_more(struct taking *t, uint64_t cursor, uint64_t left_ms)
{
    t->has_waited = true;
    strata_agent_sign(t->s, t->news != NULL ? "wait" : "next");
    int code = strata_events_wait(t->s, cursor,
                                  (uint32_t)(left_ms < LOOK_AGAIN_MS ? left_ms : LOOK_AGAIN_MS));
    /* A process may have died between an end and the record that mirrors it. */
    return code == STRATA_OK ? st_task_settle(t->s) : code;
}

bool strata_task_any_open(strata *s, const strata_task_query *query)
{
    ST_ENTER_OR(s, false);
    const strata_task_query whole = st_task_query_whole(query);
    const strata_task_query q = {.size = sizeof q,
                                 .view = STRATA_TASKS_UNFINISHED,
                                 .channel = whole.channel,
                                 .limit = 1,
                                 .channels = whole.channels,
                                 .channel_count = whole.channel_count,
                                 .only = whole.only};
    bool found = false;
    return strata_task_each(s, &q, st_task_note_any, &found) != STRATA_OK || found;
}

static int take_next(struct taking *t, uint64_t wait_ms)
{
    const struct st_env *env = t->s->log.env;
    uint64_t start = env->boot_ns(env->ctx), cursor = 0;
    int code = keep_taken_earlier(t);
    if (code != TRY_AGAIN)
        return code;

    code = STRATA_OK;
    bool had_open = false;
    st_task_trace_passed_over(t->s, t->q);
    while (code == STRATA_OK) {
        struct own_tasks own = {"", ""};
        code = wait_ms > 0 ? strata_events_end(t->s, &cursor) : STRATA_OK;
        if (code == STRATA_OK)
            code = look_once(t, &own);
        if (code != NONE_FREE)
            return code;
        uint64_t spent = (env->boot_ns(env->ctx) - start) / ST_NS_PER_MS;
        if (own.any[0] != '\0' && (t->news == NULL || spent >= wait_ms))
            return has_a_task(t->s, own.any, t->out);
        if (spent >= wait_ms)
            return nothing_ready(t->s, t->q, t->limit);

        /* An agent that waits for the rest of a plan has no reason to go on once that is over. */
        bool has_open = t->news != NULL && strata_task_any_open(t->s, t->q);
        if (had_open && !has_open)
            return nothing_ready(t->s, t->q, t->limit);
        had_open = has_open;

        code = wait_for_more(t, cursor, wait_ms - spent);
    }
    return code;
}

/* The run chooses the tasks, and keeps to its channels and its budget. A worker that its agent has
 * started would not. The handle's name does not count: it may be that of the job itself. */
static int refuse_agent_of_run(strata *s)
{
    struct st_job_note job;
    if (!st_job_note_of_caller(s->log.dir, NULL, &job))
        return STRATA_OK;
    return st_lib_fail(s, ST_DENIED, "no task was taken: you were started only for task %s",
                       job.task);
}

int strata_wait(strata *s, const strata_task_query *query, uint64_t wait_ms, uint64_t term_ms,
                uint64_t run, int *news, strata_task_taken *out)
{
    ST_ENTER(s);
    const strata_task_query whole = st_task_query_whole(query);
    struct taking t = {.s = s,
                       .q = &whole,
                       .term_ms = term_ms,
                       .run = run,
                       .out = out,
                       .window = WINDOW_MIN,
                       .news = news};
    *out = (strata_task_taken){.token = 0};
    *news = STRATA_NEWS_TASK;
    if (s->agent[0] == '\0')
        return st_lib_fail(s, ST_USAGE, "waiting needs an agent's name");
    int code = refuse_agent_of_run(s);
    if (code == STRATA_OK)
        code = st_task_settle(s);
    if (code == STRATA_OK)
        code = take_next(&t, wait_ms);
    if (code == STRATA_TIMEOUT) /* callers would take it for "no news" */
        code = s->error.code = STRATA_UNAVAILABLE;
    return code == NONE_FREE ? STRATA_TIMEOUT : code;
}

/* An end cannot be taken back. So a term that the next claim cannot have is refused before it. */
static int end_before_next(const struct taking *t, const strata_task_end *end, bool *accepted)
{
    if (t->term_ms > ST_TERM_MS_MAX)
        return st_lib_fail(t->s, ST_LIMIT, "a claim's lease can last at most 30 days");
    return strata_task_finish(t->s, end, accepted);
}

static void note_reported(strata *s, const char *id)
{
    struct st_git_refusal refusal = st_remote_ledger_refusal(s);
    const char *why = "another replica is the coordinator";
    if (refusal.since_ms != 0)
        why = refusal.message;
    else if (strata_ledger_is_shared(s))
        why = "the shared ledger does not answer";
    st_lib_notice(s, "%s: the outcome of %s is kept as reported", why, id);
}

int strata_task_next(strata *s, const strata_task_query *q, uint64_t wait_ms, uint64_t term_ms,
                     uint64_t run, const strata_task_end *end, strata_task_taken *out)
{
    ST_ENTER(s);
    const strata_task_query whole = st_task_query_whole(q);
    struct taking t = {
        .s = s, .q = &whole, .term_ms = term_ms, .run = run, .out = out, .window = WINDOW_MIN};
    bool accepted = true;
    int code = refuse_agent_of_run(s);
    if (code == STRATA_OK)
        code = end != NULL ? end_before_next(&t, end, &accepted) : st_task_settle(s);
    bool ended = end != NULL && code == STRATA_OK;
    if (ended && !accepted)
        note_reported(s, end->id);
    *out = (strata_task_taken){.ended = ended}; /* not earlier: `end` may point into it */
    if (code == STRATA_OK)
        code = take_next(&t, wait_ms);
    if (code == NONE_FREE)
        return STRATA_TIMEOUT;
    if (ended && t.elsewhere)
        st_lib_hint(s, strata_ledger_is_shared(s)
                           ? "the outcome is recorded; try `strata next` later"
                           : "the outcome is recorded; take the next task on the coordinator");
    else if (ended)
        code = st_lib_after_write(s, code, "the outcome is recorded", "go on with `strata next`");
    else if (code == STRATA_TIMEOUT) /* callers would take it for "nothing ready" */
        code = s->error.code = STRATA_UNAVAILABLE;
    return code;
}
