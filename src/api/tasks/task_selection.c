/*
 * task_selection.c - lists of tasks: the ready ones, best first; others by number; and their counts.
 *
 * Each ready task has one row. The rows form one run for each channel and agent (engine/causal/task.h). A
 * page merges the beginnings of the runs.
 *
 * Tasks with a not-before time have runs of their own, and are also listed by time. The list by time is
 * fast if few are due, and the runs if few are not. A reader tries both in turn, with a growing budget.
 */
#include "api/tasks/tasks.h"

#include "api/internal/attention.h"
#include "api/tasks/task_many_claims.h"
#include "api/tasks/task_pauses.h"
#include "base/util/text_scan.h"
#include "engine/core/agent_address.h"
#include "engine/core/state_rows.h"

#include <stdio.h>
#include <stdlib.h>

/* A list by number collects so many tasks before it reads their attributes. */
#define BATCH 256
/* The first budget, in rows. Most workspaces have fewer tasks that are due. */
#define BUDGET_MIN 64

struct listed {
    uint64_t number, place;
    uint8_t priority;
    bool has_agent;
    bool assigned, elsewhere; /* for an agent@copy; and not the one of the query */
    char entity[ST_NUMBERED_SIZE + 1];
};

struct task_listing {
    strata *s;
    strata_task_query q;
    struct st_address address;                    /* of the query's agent */
    char on_this_copy[2 * ST_AGENT_SIZE_MAX + 2]; /* "ann@laptop" */
    uint64_t now_ms;
    struct st_paused paused; /* what the listing leaves out */
    struct st_crowd crowd;   /* also left out, except at the front of a run */
    bool passed_over;        /* a task of the crowd */
    struct listed *found;
    size_t count, cap;
    struct st_buf run;         /* the prefix of the run that is being read */
    size_t run_start, run_max; /* where it begins in `found`; how many of a run are needed */
    bool skip;                 /* the scan goes on after this run */
    size_t budget;             /* rows that a try may still read; 0: it has given up */
    int (*visit)(void *arg, const strata_task *t);
    void *arg;
};

strata_task_query st_task_query_whole(const strata_task_query *q)
{
    strata_task_query whole = {.view = q->view};
    memcpy(&whole, q, q->size < sizeof whole ? q->size : sizeof whole);
    return whole;
}

bool st_task_query_has_channel(const strata_task_query *q, struct st_str channel)
{
    for (size_t i = 0; i < q->channel_count; i++)
        if (st_str_equal(channel, st_str_of(q->channels[i])))
            return true;
    if (q->channel != NULL)
        return st_str_equal(channel, st_str_of(q->channel));
    return q->channel_count == 0;
}

int st_task_note_any(void *found, const strata_task *t)
{
    (void)t;
    *(bool *)found = true;
    return 1;
}

static struct task_listing listing_of(strata *s, const strata_task_query *q)
{
    struct task_listing l = {.s = s, .q = st_task_query_whole(q), .run.alloc = st_alloc_libc()};
    l.paused.channels = st_buf_new();
    l.crowd.names = st_buf_new();
    l.now_ms = s->log.env->wall_ms(s->log.env->ctx);
    if (l.q.agent != NULL) {
        l.address = st_agent_address(l.q.agent);
        snprintf(l.on_this_copy, sizeof l.on_this_copy, "%s@%s", l.address.text,
                 s->log.identity.name);
    }
    return l;
}

static void listing_release(struct task_listing *l)
{
    free(l->found);
    st_crowd_release(&l->crowd);
    st_buf_release(&l->run);
    st_buf_release(&l->paused.channels);
}

static bool fits(const struct task_listing *l, struct st_str channel, struct st_str agent)
{
    if (!st_task_query_has_channel(&l->q, channel) || st_paused_covers(&l->paused, channel))
        return false;
    return l->q.agent == NULL || agent.n == 0 || st_str_equal(agent, st_str_of(l->q.agent)) ||
           st_str_equal(agent, st_str_of(l->address.text)) ||
           st_str_equal(agent, st_str_of(l->on_this_copy));
}

static bool is_chosen(const strata_task_query *q, const char *entity)
{
    for (const char *const *id = q->only; id != NULL && *id != NULL; id++)
        if (strcmp(*id, entity + 1) == 0)
            return true;
    return q->only == NULL;
}

/* A list of ready tasks leaves out those that are claimed. */
static enum st_code add(struct task_listing *l, struct st_task_id id, struct listed one)
{
    one.number = id.number;
    st_task_id_text(id, one.entity);
    if (!is_chosen(&l->q, one.entity))
        return ST_OK;
    if (l->q.view == STRATA_TASKS_READY && st_task_holder(l->s, st_str_of(one.entity)) != NULL)
        return ST_OK;
    if (!st_grow(&l->found, &l->cap, l->count + 1, sizeof *l->found))
        return ST_NO_MEMORY;
    l->found[l->count++] = one;
    return ST_OK;
}

/* --- ready ------------------------------------------------------------------------------------ */

static int compare_candidates(const void *a, const void *b)
{
    const struct listed *x = a, *y = b;
    if (x->priority != y->priority)
        return x->priority < y->priority ? -1 : 1;
    if (x->place != y->place)
        return x->place < y->place ? -1 : 1;
    if (x->number != y->number)
        return x->number < y->number ? -1 : 1;
    return strcmp(x->entity, y->entity);
}

static void note_agent(const struct task_listing *l, struct listed *c, struct st_str agent)
{
    c->has_agent = agent.n > 0;
    c->assigned = memchr(agent.p, '@', agent.n) != NULL;
    c->elsewhere = c->assigned && !st_str_equal(agent, st_str_of(l->on_this_copy));
}

static enum st_code visit_ready(void *arg, struct st_str key, struct st_str value)
{
    struct task_listing *l = arg;
    struct st_task_ready_key k;
    (void)value;
    if (!st_task_ready_split(key, &k))
        return ST_DAMAGED;
    if (l->run.n == 0 || key.n < l->run.n || memcmp(key.p, l->run.p, l->run.n) != 0) {
        st_buf_reset(&l->run);
        st_task_key_ready(&l->run, key.p[1], k.channel, k.agent);
        l->run_start = l->count;
    }
    if (l->run.failed)
        return ST_NO_MEMORY;
    if (l->count - l->run_start >= ST_CROWD_FRONT && st_crowd_has(&l->crowd, k.id)) {
        l->passed_over = true;
        return ST_OK;
    }

    struct listed one = {.priority = k.priority, .place = k.place};
    note_agent(l, &one, k.agent);
    l->skip = !fits(l, k.channel, k.agent) || l->count - l->run_start == l->run_max;
    if (!l->skip && k.not_before_ms > l->now_ms)
        return --l->budget > 0 ? ST_OK : ST_SCAN_STOP;
    return l->skip ? ST_SCAN_STOP : add(l, k.id, one);
}

/* Takes the beginning of each run that fits the query. */
static enum st_code list_runs(struct task_listing *l, struct st_str rows)
{
    ST_AUTO(st_buf_release) struct st_buf after = {.alloc = st_alloc_libc()};
    const struct st_kv *kv = st_index_kv(l->s->index);
    st_buf_reset(&l->run);
    while (!after.failed) {
        l->skip = false;
        enum st_code code = kv->scan(kv->ctx, rows, st_buf_str(&after), visit_ready, l);
        if (code != ST_OK || !l->skip)
            return code;
        st_buf_reset(&after);
        st_buf_add_str(&after, st_buf_str(&l->run));
        st_buf_add_text(&after, "\xff"); /* above every priority */
    }
    return ST_NO_MEMORY;
}

static enum st_code visit_due(void *arg, struct st_str key, struct st_str value)
{
    struct task_listing *l = arg;
    struct st_task_id id;
    uint64_t not_before_ms;
    (void)value;
    if (!st_task_deferred_split(key, &not_before_ms, &id))
        return ST_DAMAGED;
    return not_before_ms > l->now_ms || --l->budget == 0 ? ST_SCAN_STOP
                                                         : add(l, id, (struct listed){0});
}

static enum st_code list_due_by_time(struct task_listing *l)
{
    const struct st_kv *kv = st_index_kv(l->s->index);
    enum st_code code = kv->scan(kv->ctx, ST_STR("qd"), ST_STR(""), visit_due, l);
    size_t due = l->budget > 0 ? l->count : 0;
    l->count = 0;
    for (size_t i = 0; i < due && code == ST_OK; i++) { /* their rows have only time and ID */
        struct st_task t;
        code = st_task_summary(l->s, l->found[i].entity, &t);
        if (code != ST_OK || !fits(l, t.channel, t.agent))
            continue;
        note_agent(l, &l->found[i], t.agent);
        l->found[i].priority = t.priority;
        l->found[i].place = st_task_place(&t, (struct st_task_id){.number = l->found[i].number});
        l->found[l->count++] = l->found[i];
    }
    return code;
}

static enum st_code list_due(struct task_listing *l)
{
    for (size_t budget = BUDGET_MIN, turn = 0;; budget *= 2, turn++) {
        l->count = 0;
        l->budget = budget;
        enum st_code code = turn % 2 == 0 ? list_due_by_time(l) : list_runs(l, ST_STR("qD"));
        if (code != ST_OK || l->budget > 0)
            return code;
    }
}

/* Collects the best ready tasks in order. max 0: all. */
static enum st_code list_ready(struct task_listing *l, size_t max)
{
    l->run_max = max != 0 ? max : SIZE_MAX;
    enum st_code code = list_due(l);
    if (code == ST_OK)
        code = list_runs(l, ST_STR("qr"));
    if (l->count > 1)
        qsort(l->found, l->count, sizeof *l->found, compare_candidates);
    if (l->count > l->run_max)
        l->count = l->run_max;
    return code;
}

enum st_code st_task_may_take(strata *s, const strata_task_query *q, const char *entity, bool *may)
{
    const struct task_listing l = listing_of(s, q);
    struct st_task t;
    enum st_code code = st_task_summary(s, entity, &t);
    *may = code == ST_OK && st_task_ready(&t) && st_task_not_before(&t) <= l.now_ms &&
           fits(&l, t.channel, t.agent) && memchr(t.agent.p, '@', t.agent.n) == NULL;

    bool must_land = false;
    if (*may && !st_task_can_hand_in(s))
        code = s->task_hooks->must_land(s, entity, &must_land);
    *may = *may && !must_land;
    return code;
}

/* No row tells the rule of a task. So this lists all that are ready, and keeps the best without one. */
static enum st_code list_ready_without_landing(struct task_listing *l, struct st_candidates *c)
{
    enum st_code code = list_ready(l, 0);
    size_t kept = 0;
    for (size_t i = 0; i < l->count && code == ST_OK && (kept < c->max || c->only_assigned); i++) {
        bool must_land = false;
        code = l->s->task_hooks->must_land(l->s, l->found[i].entity, &must_land);
        if (must_land)
            c->needs_tree = true;
        else
            l->found[kept++] = l->found[i];
    }
    l->count = kept;
    return code;
}

static enum st_code list_candidates(struct task_listing *l, struct st_candidates *c)
{
    if (!st_task_can_hand_in(l->s) && l->s->task_hooks->has_rules(l->s))
        return list_ready_without_landing(l, c);
    return list_ready(l, c->only_assigned ? 0 : c->max);
}

/* The candidates are all assigned or all unassigned, like the first one. */
static void choose_candidates(const struct task_listing *l, struct st_candidates *c)
{
    for (size_t i = 0; i < l->count && c->count < c->max; i++) {
        const struct listed *one = &l->found[i];
        if (one->elsewhere || (c->only_assigned && !one->assigned))
            continue;
        if (c->count == 0)
            c->assigned = one->assigned;
        if (one->assigned != c->assigned)
            continue;
        strcpy(c->entities[c->count++], one->entity);
    }
}

static enum st_code note_rule(void *ruled, const struct st_attribute *a)
{
    *(bool *)ruled = a->present;
    return a->present ? ST_SCAN_STOP : ST_OK;
}

static enum st_code find_rules(strata *s, bool *ruled)
{
    char group[ST_NUMBERED_SIZE + 1] = "";
    enum st_code code = st_task_list_next(s, st_buf_add_str, "ql", group);
    *ruled = code == ST_OK;
    if (code != ST_NOT_FOUND)
        return code;
    return st_attribute_each(st_index_kv(s->index), ST_STR(ST_RULES_ENTITY), ST_STR(""), ST_STR(""),
                             &s->read, note_rule, ruled);
}

int st_task_candidates(strata *s, const strata_task_query *q, struct st_candidates *c)
{
    ST_AUTO(listing_release) struct task_listing l = listing_of(s, q);
    s->held.count = 0; /* the ledger checks the claims later */
    if (!c->whole_crowd && !c->only_assigned)
        st_crowd_read(s, &l.crowd);

    int code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;
    code = st_task_code(s, find_rules(s, &c->ruled));
    if (code == STRATA_OK && c->ruled)
        code = st_task_code(s, st_paused_read(s, &l.paused));
    if (code == STRATA_OK && !l.paused.workspace)
        code = st_task_code(s, list_candidates(&l, c));
    st_lib_end(s);
    c->all = l.count < c->max;
    c->passed_over = l.passed_over;
    choose_candidates(&l, c);
    return code;
}

/* --- showing ---------------------------------------------------------------------------------- */

static bool is_own_work(const struct task_listing *l, const char *entity)
{
    struct st_attribute a;
    struct st_str by;
    return st_task_shown(l->s, entity, "submitted", &by, &a) == ST_OK &&
           st_str_equal(by, st_str_of(l->q.agent));
}

static bool task_fits(const struct task_listing *l, const char *entity, const strata_task *t)
{
    strata_rules rules;
    if (l->q.parent != NULL && strcmp(t->parent, l->q.parent) != 0)
        return false;
    if (l->q.view == STRATA_TASKS_TO_REVIEW)
        return fits(l, st_str_of(t->channel), ST_STR("")) && !is_own_work(l, entity);
    if (!fits(l, st_str_of(t->channel), st_str_of(t->agent)))
        return false;
    if (l->q.view == STRATA_TASKS_GIVEN_UP)
        return st_task_rules(l->s, entity, &rules) == ST_OK &&
               st_task_last_attempt(&rules, t->retries);
    return l->q.view != STRATA_TASKS_BLOCKED ||
           (t->waits > 0 && strata_task_stage(t) == STRATA_STAGE_WAITING);
}

/* Few of the unfinished tasks are held, and a summary is much cheaper than a whole task. */
static bool may_fit(const struct task_listing *l, const char *entity)
{
    struct st_task t;
    if (l->q.view != STRATA_TASKS_HELD)
        return true;
    return st_task_summary(l->s, entity, &t) == ST_OK && t.state == ST_TASK_HELD;
}

/* Visits what a scan with the result `got` has collected. A positive code means "enough". */
static int show(struct task_listing *l, enum st_code got)
{
    int code = st_task_code(l->s, got);
    for (size_t i = 0; i < l->count && code == STRATA_OK; i++) {
        if (!may_fit(l, l->found[i].entity))
            continue;

        strata_task t;
        st_arena_reset(&l->s->arena);
        code = st_task_code(l->s, st_task_fill(l->s, st_str_of(l->found[i].entity), &t));
        if (code != STRATA_OK || !task_fits(l, l->found[i].entity, &t))
            continue;
        code = l->visit(l->arg, &t);
        if (code == STRATA_OK && l->q.limit != 0 && --l->q.limit == 0)
            return 1;
    }
    return code;
}

/* Collects tasks by number. Filters on attributes apply later, so some may not be shown. */
static enum st_code visit_numbered(void *arg, struct st_str key, struct st_str value)
{
    struct task_listing *l = arg;
    struct st_task t;
    struct st_task_id id;
    if (!st_task_id_take(key, 2, &id))
        return ST_DAMAGED;
    if (key.p[1] == 't') {
        enum st_code code = st_task_decode(value, &t);
        if (code != ST_OK || !st_task_counts(&t) || !fits(l, t.channel, t.agent) ||
            (l->q.view == STRATA_TASKS_FINISHED && !st_task_finished(t.state)))
            return code;
    }
    return l->count == BATCH ? ST_SCAN_STOP : add(l, id, (struct listed){0});
}

static enum st_code list_claimed(struct task_listing *l, const char *after)
{
    enum st_code code = ST_OK;
    struct st_task_id id, start;
    struct st_task t;
    (void)st_task_id_parse(st_str_of(after), &start);
    for (size_t i = 0; i < l->s->held.count && code == ST_OK; i++) {
        const char *entity = l->s->held.list[i].entity;
        if (!st_task_id_parse(st_str_of(entity), &id) || id.number <= start.number)
            continue;
        code = st_task_summary(l->s, entity, &t);
        if (code == ST_NOT_FOUND)
            code = ST_OK;
        else if (code == ST_OK && !st_task_finished(t.state))
            code = add(l, id, (struct listed){0});
    }
    if (l->count > 1)
        qsort(l->found, l->count, sizeof *l->found, compare_candidates);
    return code;
}

static const char *rows_of(int view)
{
    if (view == STRATA_TASKS_UNFINISHED || view == STRATA_TASKS_HELD)
        return "qo";
    if (view == STRATA_TASKS_BLOCKED)
        return "qb";
    if (view == STRATA_TASKS_GIVEN_UP || view == STRATA_TASKS_FAILED)
        return "qf";
    return view == STRATA_TASKS_IN_REVIEW || view == STRATA_TASKS_TO_REVIEW ? "qa" : "qt";
}

static int show_by_number(struct task_listing *l, const char *after)
{
    const struct st_kv *kv = st_index_kv(l->s->index);
    const char *rows = rows_of(l->q.view);
    for (;; after = l->found[BATCH - 1].entity) {
        ST_AUTO(st_buf_release) struct st_buf key = {.alloc = st_alloc_libc()};
        struct st_task_id id;
        if (st_task_id_parse(st_str_of(after), &id))
            st_task_key(&key, id);
        if (key.failed)
            return st_lib_no_memory(l->s);
        if (key.n > 0)
            key.p[1] = rows[1];
        l->count = 0;
        int code = show(l, kv->scan(kv->ctx, st_str_of(rows), st_buf_str(&key), visit_numbered, l));
        if (code != STRATA_OK || l->count < BATCH)
            return code;
    }
}

int strata_task_each(strata *s, const strata_task_query *q,
                     int (*visit)(void *arg, const strata_task *t), void *arg)
{
    ST_ENTER(s);
    ST_AUTO(listing_release) struct task_listing l = listing_of(s, q);
    char parent[ST_NUMBERED_SIZE + 1], after[ST_NUMBERED_SIZE + 1] = "";
    l.visit = visit;
    l.arg = arg;
    int code = st_task_begin(s);
    if (code != STRATA_OK)
        return code;
    if ((l.q.flags & STRATA_QUERY_UNPAUSED) != 0)
        code = st_task_code(s, st_paused_read(s, &l.paused));
    if (code == STRATA_OK && l.q.parent != NULL) {
        code = st_task_find(s, l.q.parent, parent);
        l.q.parent = parent + 1;
    }
    if (code == STRATA_OK && l.q.after != NULL)
        code = st_number_find(s, l.q.after, after); /* a place in the order */
    if (code == STRATA_OK && l.q.view == STRATA_TASKS_CLAIMED)
        code = show(&l, list_claimed(&l, after));
    else if (code == STRATA_OK && l.q.view != STRATA_TASKS_READY)
        code = show_by_number(&l, after);
    else if (code == STRATA_OK) /* the parent is known only after reading each task */
        code = show(&l, list_ready(&l, l.q.parent != NULL ? 0 : l.q.limit));
    st_lib_end(s);
    return code < 0 ? code : STRATA_OK;
}

int st_ready_tasks_list(strata *s, struct st_buf *all, struct st_buf *assigned)
{
    ST_ENTER(s);
    strata_task_query ready = {.size = sizeof ready, .view = STRATA_TASKS_READY};
    ST_AUTO(listing_release) struct task_listing l = listing_of(s, &ready);
    int code = st_task_begin(s);
    if (code != STRATA_OK)
        return code;

    code = st_task_code(s, list_ready(&l, 0));
    st_lib_end(s);
    for (size_t i = 0; i < l.count; i++) {
        st_buf_add_item(all, st_str_of(l.found[i].entity));
        if (l.found[i].has_agent)
            st_buf_add_item(assigned, st_str_of(l.found[i].entity));
    }
    return all->failed || assigned->failed ? st_lib_no_memory(s) : code;
}

/* --- counts ----------------------------------------------------------------------------------- */

struct row_count {
    struct st_str end; /* "": none */
    uint64_t count, budget;
};

static enum st_code count_row(void *arg, struct st_str key, struct st_str value)
{
    struct row_count *c = arg;
    (void)value;
    return (c->end.n > 0 && st_str_compare(key, c->end) >= 0) || ++c->count == c->budget
               ? ST_SCAN_STOP
               : ST_OK;
}

/* Takes the tasks that are due off *deferred. It counts either those or the others. */
static enum st_code subtract_due(const struct st_kv *kv, uint64_t now_ms, uint64_t *deferred)
{
    ST_AUTO(st_buf_release) struct st_buf key = st_buf_new();
    st_buf_add_text(&key, "qd");
    st_row_add_u64(&key, now_ms + 1);
    const struct st_str present = st_buf_str(&key), none = ST_STR("");
    for (uint64_t budget = BUDGET_MIN, turn = 0; !key.failed; budget *= 2, turn++) {
        bool due = turn % 2 == 0;
        struct row_count c = {due ? present : none, 0, budget};
        enum st_code code = kv->scan(kv->ctx, ST_STR("qd"), due ? none : present, count_row, &c);
        if (code != ST_OK || c.count < budget) {
            *deferred = due ? *deferred - c.count : c.count;
            return code;
        }
    }
    return ST_NO_MEMORY;
}

/* How many of the claimed ones would be ready otherwise. */
static enum st_code count_claimed(strata *s, uint64_t now_ms, uint64_t *ready, uint64_t *deferred)
{
    enum st_code code = ST_OK;
    for (size_t i = 0; code == ST_OK && i < s->held.count; i++) {
        struct st_task t;
        code = st_task_summary(s, s->held.list[i].entity, &t);
        *ready += code == ST_OK && st_task_ready(&t);
        *deferred += code == ST_OK && st_task_ready(&t) && st_task_not_before(&t) > now_ms;
        if (code == ST_NOT_FOUND)
            code = ST_OK;
    }
    return code;
}

static enum st_code totals(strata *s, strata_task_totals *out)
{
    const struct st_kv *kv = st_index_kv(s->index);
    struct st_task_totals t;
    uint64_t now_ms = s->log.env->wall_ms(s->log.env->ctx), claimed = 0, claimed_early = 0;
    enum st_code code = st_task_totals_read(kv, &t);
    if (code == ST_OK)
        code = subtract_due(kv, now_ms, &t.deferred);
    if (code == ST_OK)
        code = count_claimed(s, now_ms, &claimed, &claimed_early);
    *out = (strata_task_totals){
        .tasks = t.tasks,
        .unfinished = t.unfinished,
        .messages = t.messages,
        .ready = t.ready,
        .waiting = t.waiting,
        .deferred = t.deferred - claimed_early,
        .held = t.unfinished - t.ready - t.waiting,
        .done = t.tasks - t.unfinished - t.failed - t.cancelled,
        .failed = t.failed,
        .cancelled = t.cancelled,
        .claimed = s->held.count,
    };
    out->available = out->ready - out->deferred - claimed;
    return code;
}

int strata_task_totals_get(strata *s, strata_task_totals *out)
{
    ST_ENTER(s);
    int result = st_task_held(s);
    if (result == STRATA_OK)
        result = st_lib_begin(s);
    if (result != STRATA_OK)
        return result;
    result = st_task_code(s, totals(s, out));
    st_lib_end(s);
    return result;
}
