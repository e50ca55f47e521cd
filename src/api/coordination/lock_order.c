/*
 * lock_order.c - see lock_order.h.
 *
 * The file strong/git/last-wait describes the last request that had to wait: "NAME ASKED_MS GRANTED_MS".
 */
#include "api/coordination/lock_order.h"

#include <inttypes.h>
#include <sys/param.h>

/* A machine that is next, or next but one, fetches this often. So it is faster than one that defers. */
#define NEXT_POLL_MS 2000
#define DEFER_MS     ST_GIT_POLL_MS
#define POLL_MS_MIN  1000

static uint64_t now_ms(const struct st_lock_waiter *w)
{
    return w->s->log.env->boot_ns(w->s->log.env->ctx) / ST_NS_PER_MS;
}

static bool is_on_remote(const struct st_lock_waiter *w)
{
    return st_ledger_traits(w->s->ledger).is_slow;
}

static struct st_pathname last_wait_path(const strata *s)
{
    return st_path_in(s->log.dir, ST_GIT_LEDGER_DIR "/last-wait");
}

static void read_last_wait(struct st_lock_waiter *w)
{
    char text[80];
    (void)st_file_head(last_wait_path(w->s).text, text, sizeof text);

    struct st_str rest = st_str_of(text);
    uint64_t name, asked_ms, granted_ms;
    if (!st_take_digits(&rest, UINT32_MAX, &name) || !st_take_text(&rest, " ") ||
        !st_take_digits(&rest, w->asked_ms, &asked_ms) || !st_take_text(&rest, " ") ||
        !st_take_digits(&rest, w->asked_ms, &granted_ms))
        return;

    if (name == w->name && w->asked_ms < granted_ms + ST_GIT_RACES_MS) {
        w->last_asked_ms = asked_ms;
        w->last_granted_ms = granted_ms;
    }
}

struct st_lock_waiter st_lock_waiter_begin(strata *s, const char *name, uint64_t wait_ms)
{
    struct st_lock_waiter w = {s, (uint32_t)st_checksum(name, strlen(name)), .wait_ms = wait_ms};
    w.asked_ms = now_ms(&w);
    if (is_on_remote(&w))
        read_last_wait(&w);
    return w;
}

static uint64_t count_ahead(const struct st_lock_waiter *w)
{
    if (w->last_granted_ms == 0)
        return 0;
    return st_git_ledger_count_pushers(w->s->ledger, w->last_asked_ms - 1, w->last_granted_ms);
}

bool st_lock_waiter_defers(struct st_lock_waiter *w, const struct st_lease *lease)
{
    if (!is_on_remote(w))
        return false;

    if (w->changed_ms == 0 || lease->held || lease->token != w->token)
        w->changed_ms = now_ms(w);
    if (lease->held && lease->token != w->token) {
        bool is_other_machine = !st_ledger_is_own(w->s->ledger, lease->machine);
        w->is_passed_over = lease->machine == w->holder && is_other_machine;
        w->holder = lease->machine;
    }
    w->token = lease->token;
    if (lease->held || count_ahead(w) == 0)
        return false;

    /* Only a fetch can show that the lock has stayed free. A request keeps time for that, and for a push. */
    uint64_t heard_ms = st_git_ledger_contact(w->s->ledger).heard_ns / ST_NS_PER_MS;
    bool has_time = now_ms(w) - w->asked_ms + 2 * DEFER_MS < w->wait_ms;
    return has_time && heard_ms < w->changed_ms + DEFER_MS;
}

/* Waiters that have lost the same race would otherwise go on fetching together, and race again. */
static uint64_t choose_poll_ms(const struct st_lock_waiter *w)
{
    const struct st_env *env = w->s->log.env;
    uint64_t random = 0;
    (void)env->random(env->ctx, &random, sizeof random);

    bool is_next = w->is_passed_over || (w->last_granted_ms != 0 && count_ahead(w) <= 1);
    uint64_t mean_ms = is_next ? NEXT_POLL_MS : ST_GIT_POLL_MS;
    uint64_t longest_ms = MAX(w->wait_ms / 2, POLL_MS_MIN);
    return MIN(mean_ms / 2 + random % mean_ms, longest_ms);
}

int st_lock_waiter_await(struct st_lock_waiter *w)
{
    if (!is_on_remote(w))
        return STRATA_OK;

    uint64_t heard_ns = st_git_ledger_contact(w->s->ledger).heard_ns;
    if (heard_ns != w->heard_ns || w->poll_ms == 0)
        w->poll_ms = choose_poll_ms(w);
    if (heard_ns != w->heard_ns && w->is_passed_over)
        st_git_ledger_signal(w->s->ledger, NEXT_POLL_MS);
    w->heard_ns = heard_ns;
    return st_lib_refresh(w->s, w->poll_ms);
}

void st_lock_waiter_granted(const struct st_lock_waiter *w)
{
    if (!is_on_remote(w))
        return;

    struct st_pathname path = last_wait_path(w->s);
    if (st_git_ledger_count_pushers(w->s->ledger, w->asked_ms - 1, UINT64_MAX) > 0)
        (void)st_file_print(path.text, ST_FILE_OVERWRITE, "%" PRIu64 " %" PRIu64 " %" PRIu64 "\n",
                            w->name, w->asked_ms, now_ms(w));
    else if (w->last_granted_ms != 0)
        (void)st_file_remove(path.text);
}
