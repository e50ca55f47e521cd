/* releases.c - see releases.h. */
#include "api/coordination/releases.h"

#include <sys/param.h>

static bool is_release(const struct st_command *c)
{
    switch (c->kind) {
    case ST_CMD_LEASE_RELEASE:
        return c->lease != ST_LEASE_AGENT;
    case ST_CMD_CLAIM_FINISH:
    case ST_CMD_UNRESERVE:
    case ST_CMD_REPORT:
    case ST_CMD_REFUSE:
        return true;
    default:
        return false;
    }
}

const struct st_command *st_release_among(const struct st_command *commands, size_t count)
{
    for (size_t i = 0; i < count; i++)
        if (is_release(&commands[i]))
            return &commands[i];
    return NULL;
}

/* How long the others would have to wait without the release. 0: it is not worth a retry. */
static uint64_t blocking_ms(strata *s, const struct st_command *release)
{
    if (release->kind == ST_CMD_REPORT || release->kind == ST_CMD_REFUSE)
        return s->op_run != 0 ? ST_GIT_PRESENCE_MS : 0;
    if (release->kind == ST_CMD_LEASE_RELEASE && release->lease == ST_LEASE_LOCK)
        return st_lock_left_ms(s, release->key.p, release->token);
    return 0;
}

void st_releasing_begin(strata *s, const struct st_command *release)
{
    /* The background process has other leases to renew, and tries again by itself. */
    if (!st_ledger_traits(s->ledger).is_slow || s->is_background)
        return;

    uint64_t retry_ms = MIN(blocking_ms(s, release), ST_GIT_RACES_MS);
    s->releasing.is_on = true;
    s->releasing.retries_until_ms = retry_ms != 0 ? st_clock_ms(ST_CLOCK_AWAKE) + retry_ms : 0;
}

void st_releasing_end(strata *s)
{
    s->releasing.is_on = false;
    s->releasing.retries_until_ms = 0;
}

void st_release_on_retries(strata *s, void (*tell)(void *arg), void *arg)
{
    s->releasing.tell_of_retries = tell;
    s->releasing.arg = arg;
}
