/*
 * task_next.c - taking the best task that is ready.
 *
 * Candidates are looked for in the channel, and claimed in the ledger; between the two the task may
 * have changed, so it is looked at again.
 */
#include "lib/task.h"

#include "lib/strong.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

/* Of ready tasks, that many are looked at for one that is free; more are claimed at no time. */
#define WINDOW_MIN 64
#define WINDOW_MAX 65536

/* The first entry asks for so many free tasks; if others took them all, the next asks for more. */
#define ASKED_FIRST 4

/* A worker that waits looks again after this at the latest: claims lapse without a record. */
#define LOOK_AGAIN_MS 1000

/* Between the look and the claim it may have been finished, given something to wait for, given back
 * for later, or to somebody else. */
static bool still_ready(strata *s, const strata_task_query *q, const char *entity)
{
    bool is = false, copied;
    uint64_t position;
#ifdef ST_DEFECT_CLAIM_UNCHECKED
    return true;
#endif
    if (st_claims_position(s, entity, &position) != STRATA_OK || st_lib_begin(s) != STRATA_OK)
        return false;
    /* What an earlier holder has left, as that it is for later, has to be in the channel. */
    enum st_code code = st_task_copied(s, entity, position, &copied);
    if (code == ST_OK && copied)
        code = st_task_may_take(s, q, st_str_of(entity), &is);
    st_lib_end(s);
    if (code == ST_OK && !copied)
        return st_task_settle(s) == STRATA_OK && still_ready(s, q, entity);
    return code == ST_OK && is;
}

/* Who has what, of the first three. *own: the first that this agent has itself; NULL: none. */
static void who_has(const strata *s, const strata_task_query *q, char *out, size_t size,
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

static int nothing_ready(strata *s, const strata_task_query *q)
{
    char why[320], hint[200], rest[64] = "";
    const char *own;
    strata_task_totals t = {0};
    int code = st_task_held(s);
    if (code == STRATA_OK)
        code = strata_task_totals_get(s, &t);
    if (code != STRATA_OK)
        return code;
    who_has(s, q, why, sizeof why, &own);
    uint64_t waiting = t.unfinished > t.ready ? t.unfinished - t.ready : 0;
    if (waiting > 0)
        snprintf(rest, sizeof rest, "; %" PRIu64 " more %s or %s held", waiting,
                 waiting == 1 ? "waits" : "wait", waiting == 1 ? "is" : "are");
    st_lib_fail(s, ST_TIMEOUT, "nothing ready%s%s: %s%s", q->channel != NULL ? " in " : "",
                q->channel != NULL ? q->channel : "",
                why[0] != '\0' ? why
                : waiting > 0  ? "nobody has taken any"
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
    return ST_TIMEOUT;
}

/* What one call of strata_task_next() is about. */
struct taking {
    strata *s;
    const strata_task_query *q;
    uint64_t term_ms, run;
    strata_task_taken *out;
    size_t window; /* how many of the best tasks it looks at */
    bool again;    /* others were faster: not a reason to wait */
    bool looked;   /* all that is ready was seen to be held */
};

/* Another copy decides: what is for this agent here can be had all the same. */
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
    return STRATA_UNAVAILABLE;
}

/* Takes the claim, unless its task is not to be had any more. */
static int keep_taken(struct taking *t, const struct st_claim *c)
{
    char entity[ST_NUMBERED_SIZE + 1];
    snprintf(entity, sizeof entity, "%s", c->name);
    st_task_taken(c, t->out);
    if (still_ready(t->s, t->q, entity))
        return STRATA_OK;
    t->again = true;
    int code = st_claims_release(t->s, entity, t->out->token);
    /* A conflict: the term was over before we came to it, and others have gone on. */
    return code == STRATA_OK || code == STRATA_CONFLICT ? STRATA_TIMEOUT : code;
}

/* The candidates of one try. */
struct wanted {
    struct st_candidates c;
    const char **names;
    bool all; /* there are no more than these */
};

static int want(struct taking *t, struct wanted *w)
{
    strata *s = t->s;
    size_t max = t->window;
    *w = (struct wanted){.c = {.entities = malloc(max * sizeof *w->c.entities), .max = max},
                         .names = malloc(max * sizeof *w->names)};
    if (w->c.entities == NULL || w->names == NULL)
        return st_lib_fail(s, ST_NO_MEMORY, "out of memory; nothing was recorded");
    int code = st_task_candidates(s, t->q, &w->c);
    w->all = w->c.all;
    for (size_t i = 0; i < w->c.count; i++)
        w->names[i] = w->c.entities[i];
    return code;
}

static void wanted_release(struct wanted *w)
{
    free(w->c.entities);
    free(w->names);
}

/* After an entry that gave nothing. */
static int none_given(struct taking *t, const struct wanted *w, bool outrun, int code)
{
    /* The only one has ended, and whoever ended it has not told so. */
    if (code == STRATA_CONFLICT) {
        code = STRATA_TIMEOUT;
        outrun = true;
    } else if (code != STRATA_OK && code != STRATA_TIMEOUT) {
        return code;
    }
    /* Where all are held, only time helps: whoever looks on and on takes it from who works. Once more, as
     * what was left to be copied may have been in the way. */
    bool helps = outrun || !w->all || !t->looked;
    t->looked = true;
    t->again = code == STRATA_TIMEOUT && w->c.count > 0 && helps;
    if (t->again && !w->all && t->window < WINDOW_MAX)
        t->window *= 2;
    code = st_task_settle(t->s);
    return code == STRATA_OK ? STRATA_TIMEOUT : code;
}

static int ask_for(struct taking *t, const struct wanted *w)
{
    struct st_claim c;
    int code = st_claims_take(t->s, w->names, w->c.count, t->looked ? ST_CLAIMS_MAX : ASKED_FIRST,
                              t->term_ms, t->run, &c);
    if (code == STRATA_UNAVAILABLE)
        return take_assigned(t);
    return code == STRATA_OK ? keep_taken(t, &c) : none_given(t, w, c.outrun, code);
}

/* One try. STRATA_TIMEOUT: nothing is there, or others were faster. */
static int try_next(struct taking *t)
{
    struct wanted w;
    t->again = false;
    int code = want(t, &w);
    if (code == STRATA_OK && w.c.count > 0 && w.c.assigned)
        snprintf(t->out->id, sizeof t->out->id, "%.95s", w.c.entities[0] + 1);
    else if (code == STRATA_OK && w.c.count == 0)
        code = STRATA_TIMEOUT;
    else if (code == STRATA_OK)
        code = ask_for(t, &w);
    wanted_release(&w);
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
        if (code != STRATA_TIMEOUT)
            return code;
        uint64_t spent = (env->boot_ns(env->ctx) - start) / 1000000;
        code = STRATA_OK;
        if (t->again && spent < (wait_ms > LOOK_AGAIN_MS ? wait_ms : LOOK_AGAIN_MS))
            continue;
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
    return code == STRATA_OK ? take_next(&t, wait_ms) : code;
}
