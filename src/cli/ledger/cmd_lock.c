/*
 * cmd_lock.c - locks: `lock NAME -- COMMAND` (held and renewed while the command lives), and the
 * plumbing for programs: acquire, renew, release, list.
 */
#include "cli/base/child.h"
#include "cli/ledger/cli_ledger.h"

#include <errno.h>
#include <inttypes.h>
#include <string.h>

#define TTL_MS_DEFAULT 30000

static int read_ttl(struct cli *c, uint64_t default_ms, uint64_t *ttl_ms)
{
    *ttl_ms = cli_ms(c, &opt_ttl, default_ms);
    if (*ttl_ms < 100)
        return cli_usage(c, "--ttl is at least 100ms: a shorter term ends before its renewal");
    return 0;
}

static json_t *lock_json(struct cli *c, const strata_lock *l)
{
    return json_pack("{s:s,s:s,s:I,s:b,s:o}", "name", l->name, "holder", l->holder, "token",
                     (json_int_t)l->token, "held", (int)l->held, "until",
                     out_json_time(cli_now(c) + l->left_ms));
}

static void put_lock(const strata_lock *l)
{
    char left[OUT_AGE_SIZE];
    out_span(l->left_ms, left);
    out_put_name(stdout, l->name);
    (void)printf(": held by %s, token %" PRIu64 ", for another %s\n", out_holder(l->holder),
                 l->token, left);
}

/* --- lock NAME -- COMMAND --------------------------------------------------------------------- */

struct holding {
    struct cli *c;
    const char *name;
    uint64_t token, ttl_ms;
    uint64_t until_ms; /* child_term_end() of the last renewal */
    bool lost;
};

/* A renewal that cannot be made now is tried again, as long as the term lasts. Whether it can or
 * not, the watchdog ends the command in time. */
static int renew(void *arg)
{
    struct holding *h = arg;
    uint64_t asked_ms = st_clock_ms(ST_CLOCK_BOOT);
    int code = strata_lock_renew(h->c->s, h->name, h->token, h->ttl_ms);
    if (code == STRATA_OK)
        h->until_ms = child_term_end(asked_ms, h->ttl_ms);
    h->lost = code == STRATA_CONFLICT || st_clock_ms(ST_CLOCK_BOOT) >= h->until_ms;
    return h->lost;
}

/* `run_fd`: as long as a descendant has it, and the term lasts, no other process gets the lock. */
static int run_locked(struct holding *h, int run_fd)
{
    struct cli *c = h->c;
    char fence[64];
    snprintf(fence, sizeof fence, "STRATA_FENCE=%" PRIu64, h->token);
    const char *const environment[] = {fence, NULL};
    struct child child = {
        .argv = c->args + 1,
        .environment = environment,
        .inherit_fd = run_fd,
        .until_ms = &h->until_ms,
        .term_ms = h->ttl_ms,
        .tick = renew,
        .tick_arg = h,
        .tick_ms = h->ttl_ms / 4,
    };
    bool ran = child_run(&child);
    int error = errno;
    h->lost = h->lost || st_clock_ms(ST_CLOCK_BOOT) >= h->until_ms;
    if (!h->lost)
        (void)strata_lock_release(c->s, h->name, h->token);
    if (!ran || !child.started)
        return child_wrapped(cli_error(c, STRATA_USAGE, NULL, "cannot run %s: %s", c->args[1],
                                       strerror(ran ? child.error : error)));
    if (h->lost)
        return child_wrapped(cli_error(c, STRATA_CONFLICT,
                                       "the process was delayed, and could not renew the lock in "
                                       "time; run it again if it is still wanted",
                                       "the lock %s was lost, the command was ended", h->name));
    return child.status;
}

static int lock_and_run(struct cli *c, uint64_t ttl_ms)
{
    strata_lock lock;
    uint64_t run = 0;
    int run_fd = -1;
    int code = strata_run_begin(c->s, &run, &run_fd);
    if (code == STRATA_OK)
        code = strata_lock_acquire(c->s, c->args[0], ttl_ms, cli_ms(c, &opt_wait, 0), run, &lock);
    int status;
    if (code == STRATA_OK) {
        struct holding h = {
            .c = c,
            .name = c->args[0],
            .token = lock.token,
            .ttl_ms = ttl_ms,
            .until_ms =
                child_term_end(st_clock_ms(ST_CLOCK_BOOT) - (ttl_ms - lock.left_ms), ttl_ms),
        };
        status = run_locked(&h, run_fd);
    } else {
        status = child_wrapped(cli_fail(c, code));
    }
    if (run_fd >= 0)
        strata_run_end(c->s, run, run_fd);
    return status;
}

static int cmd_lock(struct cli *c)
{
    uint64_t ttl_ms = 0;
    int status = read_ttl(c, TTL_MS_DEFAULT, &ttl_ms);
    if (status == 0 && c->arg_count < 2)
        status = cli_usage(c, "which command? strata lock NAME -- COMMAND");
    int error = status == 0 ? child_check(c->args[1]) : 0;
    if (error != 0)
        status = cli_error(c, STRATA_USAGE, NULL, "cannot run %s: %s", c->args[1], strerror(error));
    if (status == 0)
        status = cli_open(c);
    return status == 0 ? lock_and_run(c, ttl_ms) : child_wrapped(status);
}

/* --- plumbing --------------------------------------------------------------------------------- */

static int cmd_lock_acquire(struct cli *c)
{
    uint64_t ttl_ms = 0;
    strata_lock lock;
    int status = read_ttl(c, 3600ull * 1000, &ttl_ms);
    if (status == 0)
        status = cli_open(c);
    if (status != 0)
        return status;
    int code = strata_lock_acquire(c->s, c->args[0], ttl_ms, cli_ms(c, &opt_wait, 0), 0, &lock);
    if (code != STRATA_OK)
        return cli_fail(c, code);
    if (c->json)
        return cli_json(c, lock_json(c, &lock));
    (void)printf("%" PRIu64 "\n", lock.token);
    return 0;
}

struct renewed {
    struct cli *c;
    uint64_t token;
    json_t *lock;
};

static int find_renewed(void *arg, const strata_lock *l)
{
    struct renewed *r = arg;
    if (l->token == r->token)
        r->lock = lock_json(r->c, l);
    return r->lock != NULL;
}

static int cmd_lock_renew(struct cli *c)
{
    uint64_t ttl_ms = 0, token = 0;
    int status = read_ttl(c, 3600ull * 1000, &ttl_ms);
    if (status == 0)
        status = cli_token(c, "strata lock list", &token);
    if (status == 0)
        status = cli_open(c);
    if (status != 0)
        return status;
    int code = strata_lock_renew(c->s, c->args[0], token, ttl_ms);
    if (code != STRATA_OK)
        return cli_fail(c, code);
    if (!c->json)
        return 0;
    struct renewed r = {.c = c, .token = token};
    code = strata_lock_each(c->s, find_renewed, &r);
    return code == STRATA_OK && r.lock != NULL ? cli_json(c, r.lock) : cli_recorded(c);
}

static int cmd_lock_release(struct cli *c)
{
    uint64_t token;
    int status = cli_token(c, "strata lock list", &token);
    if (status == 0)
        status = cli_open(c);
    if (status != 0)
        return status;
    return cli_held(c, strata_lock_release(c->s, c->args[0], token), "name", token, false);
}

static int visit_lock(void *arg, const strata_lock *l)
{
    struct cli *c = arg;
    c->listed++;
    if (c->json)
        return cli_append(c->list, lock_json(c, l));
    put_lock(l);
    return 0;
}

static int cmd_lock_list(struct cli *c)
{
    int status = cli_known_here(c, false);
    if (status != 0)
        return status;
    int code = strata_lock_each(c->s, visit_lock, c);
    return cli_listed(c, code, NULL, "nothing is locked");
}

/* clang-format off */
const struct cli_command cli_lock_commands[] = {
    {"lock", "NAME -- COMMAND [ARGUMENT ...]", 1, 4096, {&opt_ttl},
     "run a command while holding a lock",
     "Strata renews the lock while the command runs. The default term (--ttl) is 30s. If a "
     "renewal comes too late, or Strata is killed, the command and its process group are asked to "
     "stop. They are killed before the term ends.\n\n"
     "A descendant that left the group keeps running. It can check STRATA_FENCE in its "
     "environment, a token that only grows (see `strata help fence`).\n\n"
     "Without --wait, Strata does not wait for the lock. The exit status is the command's own, "
     "113 if the lock was lost, or 115 if waiting timed out.",
     {{"strata lock deploy --wait 10s -- ./deploy.sh", "one at a time"}},
     cmd_lock, CLI_WRAPS},
    {"lock acquire", "NAME", 1, 1, {&opt_ttl}, "take a lock; prints its token",
     "The default term (--ttl) is an hour. If the lock is not free within --wait, the exit status "
     "is 5.",
     {{"token=$(strata lock acquire deploy --ttl 10m --wait 5s)", "for programs"}},
     cmd_lock_acquire, 0},
    {"lock renew", "NAME", 1, 1, {&opt_ttl, &opt_token}, "restart the term of a lock",
     "If the token is not the current one, the lock is lost, and the exit status is 3.",
     {{"strata lock renew deploy --token $token --ttl 10m", "still needed"}},
     cmd_lock_renew, 0},
    {"lock release", "NAME", 1, 1, {&opt_token}, "give a lock back", NULL,
     {{"strata lock release deploy --token $token", "done"}}, cmd_lock_release, 0},
    {"lock list", "", 0, 0, {NULL},
     "list the locks, with their holders and remaining terms", NULL,
     {{"strata lock list", "all locks"}}, cmd_lock_list, CLI_READS | CLI_OPENS},
    {0},
};
/* clang-format on */
