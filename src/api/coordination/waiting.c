/* waiting.c - how a wait for other agents learns what other machines have done. */
#include "api/coordination/ledger_access.h"

#include "api/handle/background_wake.h"

int st_remote_ledger_await(strata *s, enum st_awaited what)
{
    if (s == NULL)
        return STRATA_OK;
    if (what == ST_AWAITS_ENTRY)
        return st_remote_ledger_refresh(s);
    if (st_remote_ledger_is_left(s))
        return STRATA_OK;

    bool is_on_its_own = st_background_is_missing(s);
    st_remote_ledger_keep_current(s);
    return is_on_its_own ? st_remote_ledger_refresh(s) : STRATA_OK;
}

/* How often a waiting process polls: too fast for a person to notice, and still cheap. */
#define POLL_NS         20000000ull
#define POLLS_IN_SECOND 50

int strata_events_wait(strata *s, uint64_t after, uint32_t wait_ms)
{
    ST_ENTER(s);
    const struct st_env *env = s->log.env;
    uint64_t start = env->boot_ns(env->ctx);
    uint64_t cursor;
    struct st_tail first, now;
    (void)st_remote_ledger_await(s, ST_AWAITS_RECORD);
    /* The tail is read first: a record that the cursor misses then changes it. */
    enum st_code got = st_log_tail(&s->log, &first);
    int code = strata_events_end(s, &cursor);
    if (code != STRATA_OK || cursor > after)
        return code;
    for (uint64_t polls = 1;
         got == ST_OK && env->boot_ns(env->ctx) - start < wait_ms * ST_NS_PER_MS; polls++) {
        env->sleep_ns(env->ctx, POLL_NS);
        if (polls % POLLS_IN_SECOND == 0)
            (void)st_remote_ledger_await(s, ST_AWAITS_RECORD);
        got = st_log_tail(&s->log, &now);
        if (now.counter != first.counter || now.checksum != first.checksum)
            break;
    }
    return st_lib_log_code(s, got);
}
