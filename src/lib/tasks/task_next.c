/*
 * task_next.c - taking the best task that is ready.
 *
 * A process finds candidates in the channel, and claims one in the ledger. The task may change in
 * between, so the process checks it again.
 */
#include "lib/tasks/tasks.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

/* How many ready tasks are searched for a free one. No fleet claims more than the maximum. */
#define WINDOW_MIN 64
#define WINDOW_MAX 65536

/* The first entry asks for so many free tasks; if others took them all, the next asks for more. */
#define ASKED_FIRST 4

/* Tries in a row before a call waits or gives up. Ten widen the window fully; every other one means
 * that other processes took 16 tasks meanwhile. */
#define TRIES_MAX 64

/* What a try can return beside STRATA_OK and errors, so that a read that timed out is never taken
 * for an empty list. */
enum { NONE_FREE = 1, TRY_AGAIN };

/* A worker that waits looks again after this at the latest: claims lapse without a record. */
#define LOOK_AGAIN_MS 1000

/* Between the look and the claim, the task may have been finished, given a dependency, deferred or
 * assigned. *copied: the channel has all that earlier holders left; if not, *ready is false. */
static int check_ready(strata *s, const strata_task_query *q, const char *entity, bool *copied,
                       bool *ready)
{
    uint64_t position = 0, known = 0;
#ifdef ST_DEFECT_CLAIM_UNCHECKED
    *copied = *ready = true;
    return STRATA_OK;
#endif
    int code = st_claims_position(s, entity, &position);
    if (code == STRATA_OK)
        code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;
    enum st_code got = st_task_shown_number(s, entity, "copied", &known, NULL);
    *copied = known >= position;
    if (got == ST_OK && *copied)
        got = st_task_may_take(s, q, entity, ready);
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
        bool ours = strcmp(holder, agent) == 0;
        if (ours && *own == NULL)
            *own = id;
        if (i < shown)
            used += (size_t)snprintf(out + used, size - used, "%s%.40s is claimed by %.40s%s",
                                     used > 0 ? ", " : "", id, holder, ours ? " (you)" : "");
    }
    if (s->held.count > shown)
        snprintf(out + used, size - used, ", and %zu more are claimed", s->held.count - shown);
}

/* Puts the reason into the handle's error, and returns NONE_FREE. */
static int nothing_ready(strata *s, const strata_task_query *q)
{
    char why[320], hint[200], rest[64] = "";
    const char *own;
    strata_task_totals t = {0};
    int code = strata_task_totals_get(s, &t); /* also reads s->held */
    if (code != STRATA_OK)
        return code;
    describe_holders(s, q, why, sizeof why, &own);
    uint64_t waiting = t.unfinished > t.ready ? t.unfinished - t.ready : 0;
    if (waiting > 0)
        snprintf(rest, sizeof rest, "; %" PRIu64 " more %s or %s held", waiting,
                 waiting == 1 ? "waits" : "wait", waiting == 1 ? "is" : "are");
    st_lib_fail(s, ST_TIMEOUT, "nothing ready%s%s: %s%s", q->channel != NULL ? " in " : "",
                q->channel != NULL ? q->channel : "",
                why[0] != '\0' ? why
                : waiting > 0  ? "no task is claimed"
                               : "there is no open task",
                rest);
    if (own != NULL)
        snprintf(
            hint, sizeof hint,
            "go on with %.40s (`strata show %.40s`), finish it (`strata done`) or give it back "
            "(`strata release`)",
            own, own);
    else
        snprintf(hint, sizeof hint,
                 "`strata list` shows what is held, `strata list --blocked` what waits for what");
    st_lib_hint(s, hint);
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

/* Keeps the claim if its task is still ready. */
static int keep_taken(struct taking *t, const struct st_claim *c)
{
    bool copied = false, ready = false;
    st_task_taken(c, t->out);
    int code = check_ready(t->s, t->q, c->name, &copied, &ready);
    if (code == STRATA_OK && !copied) {
        code = st_task_settle(t->s);
        if (code == STRATA_OK)
            code = check_ready(t->s, t->q, c->name, &copied, &ready);
    }
    if (code == STRATA_OK && ready)
        return STRATA_OK;
    return st_task_give_back(t->s, c->name, t->out, code == STRATA_OK ? TRY_AGAIN : code);
}

static int ask_for(struct taking *t, const struct st_candidates *c, const char **names)
{
    struct st_claim claim;
    for (size_t i = 0; i < c->count; i++)
        names[i] = c->entities[i];
    int code = st_claims_take(t->s, names, c->count, t->looked ? ST_CLAIMS_MAX : ASKED_FIRST,
                              t->term_ms, t->run, &claim);
    if (code == STRATA_OK)
        return keep_taken(t, &claim);
    if (!claim.none_free)
        return code == STRATA_UNAVAILABLE ? take_assigned(t) : code;
    /* If all are held, only time helps. But an end that the channel lacks may make others ready: so
 * try once more, and again if the only candidate has ended (STRATA_CONFLICT). */
    bool widen = !c->all && t->window < WINDOW_MAX;
    bool again = claim.outrun || widen || !t->looked || code == STRATA_CONFLICT;
    t->looked = true;
    if (widen)
        t->window *= 2;
    code = st_task_settle(t->s);
    if (code != STRATA_OK)
        return code;
    return again ? TRY_AGAIN : NONE_FREE;
}

static int try_next(struct taking *t)
{
    struct st_candidates c = {.entities = malloc(t->window * sizeof *c.entities), .max = t->window};
    const char **names = malloc(t->window * sizeof *names);
    int code = c.entities != NULL && names != NULL ? st_task_candidates(t->s, t->q, &c)
                                                   : st_lib_no_memory(t->s);
    if (code == STRATA_OK && c.count == 0)
        code = NONE_FREE;
    else if (code == STRATA_OK && c.assigned)
        snprintf(t->out->id, sizeof t->out->id, "%.95s", c.entities[0] + 1);
    else if (code == STRATA_OK)
        code = ask_for(t, &c, names);
    free(c.entities);
    free(names);
    return code;
}

/* Until something happens, or a second has passed: claims lapse without a record. */
static int wait_for_more(strata *s, uint64_t left_ms)
{
    uint64_t cursor;
    int code = strata_events_end(s, &cursor);
    return code == STRATA_OK
               ? strata_events_wait(s, cursor,
                                    (uint32_t)(left_ms < LOOK_AGAIN_MS ? left_ms : LOOK_AGAIN_MS))
               : code;
}

static int take_next(struct taking *t, uint64_t wait_ms)
{
    const struct st_env *env = t->s->log.env;
    uint64_t start = env->boot_ns(env->ctx);
    int code = STRATA_OK;
    while (code == STRATA_OK) {
        code = try_next(t);
        for (int tries = 1; code == TRY_AGAIN && tries < TRIES_MAX; tries++)
            code = try_next(t);
        if (code != NONE_FREE && code != TRY_AGAIN)
            return code;
        uint64_t spent = (env->boot_ns(env->ctx) - start) / 1000000;
        if (spent >= wait_ms)
            return nothing_ready(t->s, t->q);
        code = wait_for_more(t->s, wait_ms - spent);
        /* A process may have died between an end and its copy. */
        if (code == STRATA_OK)
            code = st_task_settle(t->s);
    }
    return code;
}

int strata_task_next(strata *s, const strata_task_query *q, uint64_t wait_ms, uint64_t term_ms,
                     uint64_t run, const strata_task_end *end, strata_task_taken *out)
{
    const strata_task_query whole = st_task_query_whole(q);
    struct taking t = {
        .s = s, .q = &whole, .term_ms = term_ms, .run = run, .out = out, .window = WINDOW_MIN};
    bool accepted = true;
    int code = end != NULL ? strata_task_finish(s, end, &accepted) : st_task_settle(s);
    bool ended = end != NULL && code == STRATA_OK;
    if (ended && !accepted)
        st_lib_notice(s, "another copy decides: the end of %s is kept as reported", end->id);
    *out = (strata_task_taken){.ended = ended}; /* not earlier: `end` may point into it */
    if (code == STRATA_OK)
        code = take_next(&t, wait_ms);
    if (code == NONE_FREE)
        return STRATA_TIMEOUT;
    if (ended && t.elsewhere)
        st_lib_hint(s, "the end is recorded; take the next task on the copy that decides");
    else if (ended)
        code = st_lib_after_write(s, code, "the end is recorded", "go on with `strata next`");
    else if (code == STRATA_TIMEOUT) /* callers would take it for "nothing ready" */
        code = s->error.code = STRATA_UNAVAILABLE;
    return code;
}
