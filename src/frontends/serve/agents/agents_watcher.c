/*
 * agents_watcher.c - the one thread that looks at the state for all waiting calls.
 *
 * If each change woke each call, 500 agents would run 500 actions for one new task. So in each round,
 * the watcher reads what is free, and wakes one call for each task, review or lock. It only guesses:
 * the action decides. If a woken call leaves the task, the next round wakes another one.
 *
 * It also ends what the agents of a revoked secret hold. `strata access revoke` does that too. But it
 * may lack the ledger, and this server may have granted a claim before the revocation arrived here.
 */
#include "frontends/serve/agents/agents_internal.h"

#include "engine/core/agent_address.h"

#include <stdlib.h>

/* Claims lapse and tasks become due without a record. A local agent looks this often, too. */
#define LOOK_MS 500
/* The release of a lock is no record either, and its next holder should not wait long. */
#define LOOK_FOR_LOCKS_MS 50
/* The least time between two rounds, so that a busy fleet does not keep the watcher running. */
#define PAUSE_MS 20
/* Tasks of one listing. If a round hands out so many, that causes the next round. */
#define TASKS_MAX 256
/* If nothing has changed, free tasks are probably held back by a limit. So few calls try them. */
#define WOKEN_WITHOUT_CHANGE_MAX 4
/* A claim with less time left needs a sign of life in each round. */
#define SHORT_TERM_MS 15000
/* After a revocation arrives, its waiting calls and claims end within this time. */
#define SECRETS_LOOK_MS 1000
/* A server that starts ends the claims of secrets that were revoked this recently. */
#define REVOKED_LATELY_MS (24ull * 3600 * 1000)
#define FOREVER_MS        3600000

struct agents_watcher {
    struct agents_server *server;
    struct agents_handle handle;
    uint64_t round;
    uint64_t cursor;
    bool has_cursor;
    bool changed;      /* there are events since the last round */
    size_t wakes_left; /* for tasks and reviews, in this round */
    uint64_t scouted_ms, secrets_seen_ms;
    struct agents_waiter *group; /* the first of the waiters whose channels are being listed */
};

static bool takes_tasks(const struct agents_waiter *w)
{
    return w->event == AWAITS_TASK || w->event == AWAITS_NEWS;
}

static bool has_same_names(const struct agents_waiter *a, const struct agents_waiter *b)
{
    return st_str_equal(st_buf_str(&a->names), st_buf_str(&b->names));
}

/* `to` is "ann" or "ann@copy". */
static bool is_addressed(const struct agents_waiter *w, struct st_str to)
{
    struct st_str name = st_take_until(&to, '@');
    const char *agent = w->request->agent;
    return st_str_equal(name, st_str_of(agent)) ||
           st_str_equal(name, st_str_of(st_agent_address(agent).text));
}

static void wake(const struct agents_watcher *watcher, struct agents_waiter *w)
{
    w->woken_round = watcher->round;
    agents_signal(w, AGENTS_SIGNAL_TRY);
}

/* --- messages --------------------------------------------------------------------------------- */

static int see_event(void *arg, const strata_event *event)
{
    struct agents_watcher *watcher = arg;
    watcher->changed = true;
    bool is_message = strata_entity_kind(event->entity) == STRATA_ENTITY_NUMBERED &&
                      strcmp(event->attribute, "to") == 0;
    if (!is_message)
        return 0;

    for (struct agents_waiter *w = watcher->server->waiters; w != NULL; w = w->next)
        if (is_addressed(w, (struct st_str){event->value, event->value_size}))
            wake(watcher, w);
    return 0;
}

/* At first, and after a restore, the watcher cannot tell what is new. Then each call looks itself. */
static void read_events(struct agents_watcher *watcher)
{
    strata *s = watcher->handle.s;
    uint64_t end = 0;
    bool has_end = strata_events_end(s, &end) == STRATA_OK;
    watcher->changed = false;

    bool can_follow = has_end && watcher->has_cursor && watcher->cursor <= end;
    if (can_follow &&
        strata_events(s, watcher->cursor, 0, &watcher->cursor, see_event, watcher) == STRATA_OK)
        return;

    watcher->cursor = end;
    watcher->has_cursor = has_end;
    watcher->changed = true;
    for (struct agents_waiter *w = watcher->server->waiters; w != NULL; w = w->next)
        wake(watcher, w);
}

/* --- the agents' own tasks -------------------------------------------------------------------- */

struct held_tasks {
    struct held_task {
        char holder[AGENTS_NAME_SIZE];
        bool is_blocked, ends_soon;
    } * list;
    size_t count, cap;
};

static int keep_held(void *arg, const strata_task *task)
{
    struct held_tasks *held = arg;
    if (!st_grow(&held->list, &held->cap, held->count + 1, sizeof *held->list))
        return STRATA_NO_MEMORY;

    struct held_task *kept = &held->list[held->count++];
    (void)snprintf(kept->holder, sizeof kept->holder, "%s", task->holder);
    kept->is_blocked = task->waits > 0;
    kept->ends_soon = task->left_ms < SHORT_TERM_MS;
    return 0;
}

/* A task that no longer waits can be handed in. And an agent that loses its task can take another. */
static void compare_held(struct agents_watcher *watcher, struct agents_waiter *w,
                         const struct held_tasks *held)
{
    size_t unblocked_count = 0;
    for (const struct held_task *task = held->list; task < held->list + held->count; task++) {
        if (strcmp(task->holder, w->request->agent) != 0)
            continue;

        unblocked_count += !task->is_blocked;
        if (task->ends_soon)
            agents_signal(w, AGENTS_SIGNAL_SIGN);
    }

    if (takes_tasks(w) && unblocked_count != w->unblocked_count)
        wake(watcher, w);
    w->unblocked_count = unblocked_count;
}

static void look_at_claims(struct agents_watcher *watcher)
{
    struct held_tasks held = {0};
    const strata_task_query query = {.size = sizeof query, .view = STRATA_TASKS_CLAIMED};
    if (strata_task_each(watcher->handle.s, &query, keep_held, &held) == STRATA_OK)
        for (struct agents_waiter *w = watcher->server->waiters; w != NULL; w = w->next)
            compare_held(watcher, w, &held);
    free(held.list);
}

/* --- free tasks and reviews ------------------------------------------------------------------- */

/* An agent with a task seldom takes another. Otherwise, the calls take turns. */
static bool is_preferred(const struct agents_waiter *w, const struct agents_waiter *best)
{
    if (best == NULL)
        return true;
    if ((w->unblocked_count > 0) != (best->unblocked_count > 0))
        return w->unblocked_count == 0;
    return w->woken_round < best->woken_round;
}

static bool may_take(const struct agents_waiter *w, const strata_task *task)
{
    if (task->in_review)
        return w->event == AWAITS_NEWS;
    return takes_tasks(w) && (task->agent[0] == '\0' || is_addressed(w, st_str_of(task->agent)));
}

static int offer_task(void *arg, const strata_task *task)
{
    struct agents_watcher *watcher = arg;
    struct agents_waiter *best = NULL;
    for (struct agents_waiter *w = watcher->group; w != NULL; w = w->next) {
        bool is_asleep = w->woken_round != watcher->round;
        if (is_asleep && has_same_names(w, watcher->group) && may_take(w, task) &&
            is_preferred(w, best))
            best = w;
    }

    if (best != NULL) {
        wake(watcher, best);
        watcher->wakes_left--;
    }
    return watcher->wakes_left == 0;
}

/* `wait` ends when the last open task of its channels does. */
static void tell_if_over(struct agents_watcher *watcher, const strata_task_query *query)
{
    bool has_open = strata_task_any_open(watcher->handle.s, query);
    for (struct agents_waiter *w = watcher->group; w != NULL; w = w->next) {
        if (w->event != AWAITS_NEWS || !has_same_names(w, watcher->group))
            continue;

        if (w->had_open_tasks && !has_open)
            agents_signal(w, AGENTS_SIGNAL_LAST);
        w->had_open_tasks = has_open;
    }
}

/* For all waiters that have the channels of `first`. */
static void look_for_group(struct agents_watcher *watcher, struct agents_waiter *first)
{
    bool has_newcomer = false;
    for (struct agents_waiter *w = first; w != NULL; w = w->next) {
        if (!takes_tasks(w) || !has_same_names(w, first))
            continue;

        has_newcomer = has_newcomer || w->seen_round == 0;
        w->seen_round = watcher->round;
    }

    strata_task_query query = {
        .size = sizeof query,
        .limit = TASKS_MAX,
        .flags = STRATA_QUERY_UNPAUSED,
    };
    const char **channels = NULL;
    size_t cap = 0;
    for (struct st_str rest = st_buf_str(&first->names); rest.n > 0;) {
        out_need_memory(st_grow(&channels, &cap, query.channel_count + 1, sizeof *channels));
        channels[query.channel_count++] = st_take_until(&rest, '\0').p;
    }
    query.channels = channels;

    watcher->group = first;
    watcher->wakes_left = watcher->changed ? TASKS_MAX : WOKEN_WITHOUT_CHANGE_MAX;
    (void)strata_task_each(watcher->handle.s, &query, offer_task, watcher);
    if (watcher->wakes_left > 0)
        (void)strata_review_each(watcher->handle.s, &query, offer_task, watcher);
    if (watcher->changed || has_newcomer)
        tell_if_over(watcher, &query);
    free(channels);
}

/* Taking a task also does upkeep, such as adding a recurring task that is due. So now and then, one
 * call tries without a reason. */
static void send_scout(struct agents_watcher *watcher)
{
    uint64_t now_ms = st_clock_ms(ST_CLOCK_BOOT);
    if (now_ms - watcher->scouted_ms < LOOK_MS)
        return;
    watcher->scouted_ms = now_ms;

    struct agents_waiter *scout = NULL;
    for (struct agents_waiter *w = watcher->server->waiters; w != NULL; w = w->next)
        if (takes_tasks(w) && (scout == NULL || w->woken_round < scout->woken_round))
            scout = w;
    if (scout != NULL)
        wake(watcher, scout);
}

static void look_at_tasks(struct agents_watcher *watcher)
{
    for (struct agents_waiter *w = watcher->server->waiters; w != NULL; w = w->next)
        if (takes_tasks(w) && w->seen_round != watcher->round)
            look_for_group(watcher, w);
    send_scout(watcher);
}

/* --- locks ------------------------------------------------------------------------------------ */

static void pass_over_lock(struct agents_watcher *watcher, const char *name)
{
    for (struct agents_waiter *w = watcher->server->waiters; w != NULL; w = w->next)
        if (w->event == AWAITS_LOCK && strcmp(w->names.p, name) == 0)
            w->seen_round = watcher->round;
}

static int see_held_lock(void *watcher, const strata_holding *lock)
{
    pass_over_lock(watcher, lock->name);
    return 0;
}

/* Returns whether any call waits for a lock. The one that has waited longest gets a free one. */
static bool look_at_locks(struct agents_watcher *watcher)
{
    struct agents_waiter *w = watcher->server->waiters;
    while (w != NULL && w->event != AWAITS_LOCK)
        w = w->next;
    if (w == NULL)
        return false;

    (void)strata_holding_each(watcher->handle.s, NULL, STRATA_HOLDS_LOCKS, see_held_lock, watcher);
    for (; w != NULL; w = w->next) {
        if (w->event != AWAITS_LOCK || w->seen_round == watcher->round)
            continue;

        wake(watcher, w);
        pass_over_lock(watcher, w->names.p);
    }
    return true;
}

/* --- revoked secrets -------------------------------------------------------------------------- */

static int open_account(void *arg, const struct st_secret *secret)
{
    struct agents_server *server = arg;
    uint64_t now_ms = out_now_ms();
    bool is_valid = st_secret_state(secret, now_ms) == ST_SECRET_VALID;
    if (!is_valid && secret->revoked_ms + REVOKED_LATELY_MS < now_ms)
        return 0;

    st_monitor_enter(&server->books);
    (void)agents_account_of(server, secret->hash);
    st_monitor_leave(&server->books);
    return 0;
}

static void end_waiting_calls(struct agents_server *server, const struct agents_account *account)
{
    st_monitor_enter(&server->room);
    for (struct agents_waiter *w = server->waiters; w != NULL; w = w->next)
        if (w->request->account == account)
            agents_signal(w, AGENTS_SIGNAL_LAST);
    st_monitor_leave(&server->room);
}

struct valid_name_search {
    const char *name;
    bool is_valid;
};

static int find_valid_name(void *arg, const struct st_secret *secret)
{
    struct valid_name_search *search = arg;
    search->is_valid = strcmp(secret->name, search->name) == 0 &&
                       st_secret_state(secret, out_now_ms()) == ST_SECRET_VALID;
    return search->is_valid;
}

/* If a new secret has the name, the claims may be its own. */
static bool free_agents(strata *s, const char *name)
{
    struct valid_name_search search = {.name = name};
    if (st_secret_each(s, find_valid_name, &search) != STRATA_OK)
        return false;

    strata_freed freed;
    return search.is_valid || st_secret_free_agents(s, name, &freed) == STRATA_OK;
}

static void close_if_revoked(struct agents_watcher *watcher, struct agents_account *account)
{
    struct agents_server *server = watcher->server;
    struct st_secret secret;
    if (st_secret_find(watcher->handle.s, account->hash, &secret) != STRATA_OK ||
        secret.revoked_ms == 0)
        return;

    /* A request that is still running may claim a task after this. Then the next look ends that. */
    st_monitor_enter(&server->books);
    bool is_idle = account->request_count == 0;
    st_monitor_leave(&server->books);

    end_waiting_calls(server, account);
    account->is_closed = free_agents(watcher->handle.s, secret.name) && is_idle;
}

static void look_at_secrets(struct agents_watcher *watcher, struct agents_account *accounts)
{
    uint64_t now_ms = st_clock_ms(ST_CLOCK_BOOT);
    if (now_ms - watcher->secrets_seen_ms < SECRETS_LOOK_MS)
        return;
    watcher->secrets_seen_ms = now_ms;

    for (struct agents_account *account = accounts; account != NULL; account = account->next)
        if (!account->is_closed)
            close_if_revoked(watcher, account);
}

/* --- the thread ------------------------------------------------------------------------------- */

/* A server that no secret has reached leaves the workspace alone. */
static struct agents_account *await_accounts(struct agents_watcher *watcher)
{
    struct agents_server *server = watcher->server;
    st_monitor_enter(&server->books);
    if (server->accounts == NULL)
        agents_handle_close(&watcher->handle);
    while (server->accounts == NULL)
        st_monitor_wait(&server->books, FOREVER_MS);

    struct agents_account *accounts = server->accounts;
    st_monitor_leave(&server->books);
    return accounts;
}

/* Returns how long the state may go unwatched. 0: no call waits. */
static uint32_t look_for_waiters(struct agents_watcher *watcher)
{
    struct agents_server *server = watcher->server;
    uint32_t next_ms = 0;

    st_monitor_enter(&server->room);
    if (server->waiters == NULL) {
        watcher->has_cursor = false;
        st_monitor_wait(&server->room, SECRETS_LOOK_MS);
    } else {
        watcher->round++;
        read_events(watcher);
        look_at_claims(watcher);
        look_at_tasks(watcher);
        next_ms = look_at_locks(watcher) ? LOOK_FOR_LOCKS_MS : LOOK_MS;
    }
    st_monitor_leave(&server->room);
    return next_ms;
}

void *agents_watch(void *server)
{
    struct agents_watcher watcher = {.server = server};
    const char *state_dir = watcher.server->state_dir;
    strata_error error;
    if (agents_handle_open(&watcher.handle, state_dir, &error))
        (void)st_secret_each(watcher.handle.s, open_account, server);

    for (;;) {
        struct agents_account *accounts = await_accounts(&watcher);
        if (!agents_handle_open(&watcher.handle, state_dir, &error)) {
            st_sleep_ms(LOOK_MS);
            continue;
        }

        look_at_secrets(&watcher, accounts);
        uint32_t next_ms = look_for_waiters(&watcher);
        if (next_ms == 0)
            continue;

        st_sleep_ms(PAUSE_MS);
        if (strata_events_wait(watcher.handle.s, watcher.cursor, next_ms - PAUSE_MS) != STRATA_OK)
            st_sleep_ms(LOOK_MS);
    }
    return NULL;
}
