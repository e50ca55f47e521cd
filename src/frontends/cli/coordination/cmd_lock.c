/* cmd_lock.c - `lock NAME -- COMMAND`: the lock is held and renewed while the command lives. */
#include "api/internal/front_files.h"
#include "api/internal/giving_up.h"
#include "api/internal/inherited_grants.h"
#include "api/internal/remote_ledger.h"
#include "base/os/this_process.h"
#include "frontends/cli/common/cli.h"
#include "runner/host/child.h"

#include <inttypes.h>

#define TTL_MS_DEFAULT 30000
/* On a Git remote, the holders of a machine renew at the same moment. */
#define REMOTE_TICK_MS 500

static const struct cli_option opt_strict_files = {
    "--strict-files", 0, NULL,
    "fail if any shared file is outdated, or if any change cannot follow", 0};

struct holding {
    struct cli *c;
    uint64_t token;
    struct child_term term;
    uint64_t renewed_ms; /* 0: each tick renews */
};

static void renew(void *arg)
{
    struct holding *h = arg;
    uint64_t asked_ms = st_clock_ms(ST_CLOCK_BOOT);
    if (h->renewed_ms != 0) {
        bool is_due = asked_ms >= st_lease_renewal_ms(h->c->s, h->term.ms, h->renewed_ms);
        if (!is_due && !h->term.is_unsure)
            return;
        h->renewed_ms = asked_ms;
    }

    int code = reach_lock_renew(h->c->s, h->c->args[0], h->token, h->term.ms);
    child_term_renewed(&h->term, code, asked_ms);
}

/* False: the others have to wait for the end of the lease. */
static bool release(struct cli *c, const struct holding *h)
{
    int code = reach_lock_release(c->s, c->args[0], h->token);
    cli_notices(c);

    uint64_t now_ms = st_clock_ms(ST_CLOCK_BOOT), end_ms = child_term_end_ms(&h->term);
    bool has_failed = code != STRATA_OK && code != STRATA_CONFLICT;
    const char *why =
        c->s != NULL ? strata_last_error(c->s)->message : "the server has not answered";
    if (has_failed && now_ms < end_ms)
        cli_warn(c, "the lock %s stays until its lease expires, so others must wait up to %s: %s",
                 c->args[0], say_span(end_ms - now_ms).text, why);
    else if (has_failed)
        cli_warn(c,
                 "the lock %s has expired without a release, so the next holder may lack the "
                 "command's edits: %s",
                 c->args[0], why);
    return !has_failed;
}

/* The grant has just warned of the files. */
static int refuse_stale_files(struct cli *c, const struct holding *h)
{
    (void)release(c, h);
    return cli_error(
        c, STRATA_UNAVAILABLE,
        "on the machine that the warning names, close the file or answer `strata pending`, and run "
        "`strata sync`. If that machine is gone for good, run `strata sync --retire NAME` here. If "
        "it was a CI job, take the lock once without --strict-files",
        "the command was not started, because shared files have not followed the lock %s",
        c->args[0]);
}

/* `run_fd`: as long as a descendant has it, and the term lasts, no other process gets the lock. */
static int run_locked(struct cli *c, const strata_lock *lock, uint64_t ttl_ms, int run_fd)
{
    struct holding h = {c, lock->token, child_term_begin(ttl_ms, lock->left_ms), 0};
    bool is_strict = cli_given(c, &opt_strict_files);
    if (is_strict && st_grants_warning_count(c->s) > 0)
        return refuse_stale_files(c, &h);

    const char *const environment[] = {
        cli_format(c, "STRATA_FENCE=%" PRIu64, h.token),
        cli_format(c, ST_INHERITED_GRANT "%" PRIu64 "=%s", h.token, c->args[0]), NULL};
    struct child child = {
        .process = {.argv = c->args + 1,
                    .environment = {environment},
                    .inherit_fd = run_fd,
                    .joins_job = true},
        .term = &h.term,
        .tick = renew,
        .tick_arg = &h,
        .tick_ms = ttl_ms / 4,
    };
    if (st_lib_is_slow(c->s) && child.tick_ms > REMOTE_TICK_MS) {
        child.tick_ms = REMOTE_TICK_MS;
        h.renewed_ms = st_clock_ms(ST_CLOCK_BOOT);
    }
    child_run(cli_host(c), &child);
    bool is_released = !h.term.lost && release(c, &h);
    if (cli_refuse_program(c, c->args[1], child.process.error) != 0)
        return c->status;
    if (!h.term.lost && is_strict && (!is_released || st_grants_warning_count(c->s) > 0))
        return cli_error(
            c, STRATA_CONFLICT, "do not run it again until the warning above is settled",
            "the command has run (exit code %d), but its changes did not follow the lock %s",
            child.process.status, c->args[0]);
    if (!h.term.lost)
        return child.process.status;

    const char *why = c->s != NULL ? "the ledger was unreachable or the process was delayed, so "
                                     "the lock was not renewed in time"
                                   : "the server has not renewed the lock in time";
    return cli_error(c, STRATA_CONFLICT,
                     cli_format(c, "%s; run it again if it is still wanted", why),
                     "the lock %s was lost, so the command was stopped", c->args[0]);
}

/* A server cannot see our environment. So it is asked whether an inherited grant of this lock is still current. */
static bool server_has_inherited(const char *name)
{
    for (const char *const *setting = st_process_environment(); *setting != NULL; setting++) {
        uint64_t token;
        bool is_inherited = sscanf(*setting, ST_INHERITED_GRANT "%" SCNu64, &token) == 1 &&
                            st_grant_is_inherited(name, token);
        if (is_inherited && reach_server_fence(name, token) == STRATA_OK)
            return true;
    }
    return false;
}

static bool may_be_granted(void *unused)
{
    (void)unused;
    return st_lock_may_be_granted();
}

/* Other machines cannot see that we have died, so they would wait out the lease. That is why a signal ends a wait at
 * once, but lets a request finish, and then gives the lock back. */
static int acquire(struct cli *c, uint64_t ttl_ms, uint64_t run, strata_lock *lock)
{
    st_postpone_end(may_be_granted, NULL, ST_GIVE_UP_GRACE_S);
    int code = reach_lock_acquire(c->s, c->args[0], ttl_ms, cli_ms(c, &opt_wait, 0), run, lock);
    if (!st_postpone_end_finish())
        return code;

    if (code == STRATA_OK)
        (void)release(c, &(struct holding){c, .token = lock->token});
    st_end_as_asked();
}

static int cmd_lock(struct cli *c)
{
    uint64_t ttl_ms = cli_ms(c, &opt_ttl, TTL_MS_DEFAULT), run = 0;
    if (ttl_ms < 100)
        cli_usage(c,
                  "--ttl must be at least 100ms: a shorter lease would expire before its renewal");
    if (c->arg_count < 2)
        return cli_usage(c, "the command to run is missing: strata lock NAME -- COMMAND; or did "
                            "you mean `strata lock list`?");
    cli_refuse_program(c, c->args[1], child_check(cli_host(c), c->args[1]));
    struct st_pathname input = st_input_path();
    if (cli_open(c) != 0)
        return c->status;
    if (cli_given(c, &opt_strict_files) && c->s == NULL)
        return cli_usage(
            c, "--strict-files needs a replica; an agent with STRATA_URL has no shared files");
    if (cli_given(c, &opt_strict_files) && st_grants_be_strict(c->s) != STRATA_OK)
        return cli_fail(c, STRATA_UNAVAILABLE);

    if (c->s == NULL && server_has_inherited(c->args[0]))
        return cli_error(c, STRATA_TIMEOUT, ST_INHERITED_LOCK_HINT, ST_INHERITED_LOCK_ERROR,
                         c->args[0]);

    ttl_ms = cli_ms(c, &opt_ttl, st_lease_default_ms(c->s, TTL_MS_DEFAULT));
    strata_lock lock;
    int run_fd = -1;
    st_grants_set_input(c->s, input.text);
    int code = reach_run_begin(c->s, &run, &run_fd);
    if (code == STRATA_OK)
        code = acquire(c, ttl_ms, run, &lock);
    if (code == STRATA_OK) {
        st_grants_follow_redirections(c->s);
        cli_notices(c);
    }
    int status = code == STRATA_OK ? run_locked(c, &lock, ttl_ms, run_fd) : cli_fail(c, code);
    if (run_fd >= 0)
        strata_run_end(c->s, run, run_fd);
    return status;
}

/* clang-format off */
const struct cli_command cli_lock_commands[] = {
    {"lock", "NAME -- COMMAND [ARGUMENT ...]", 1, 4096, {&opt_ttl, &opt_strict_files},
     "run a command while holding a lock",
     "Strata renews the lock while the command runs. Unless you give --ttl, the lease lasts 30s, "
     "or 5m if the ledger is on a Git remote. "
     "If a renewal comes too late, or Strata is killed, the command and its descendants are "
     "asked to stop. They are killed before the lease expires. That also holds after Ctrl-Z, which "
     "stops the renewals.\n\n"
     "The lock carries the shared files. Strata writes the received files before the command "
     "starts, and sends the command's edits with the release. So the command sees what earlier "
     "holders have written, on any machine. To guard a file, name the lock after it. Any "
     "path to a shared file names the same lock.\n\n"
     "A file cannot follow if it is on hold, is still open for writing, or is declined by the host. "
     "The command does not start if it depends on such a file: the lock is named after it, it is "
     "the standard input, or it changed during each of the lock's last three grants. Other files "
     "only give a warning. With --strict-files, each warning is an error.\n\n"
     "If a holder dies, each file that its lock depends on is in doubt until that machine has "
     "synced. "
     "A lock that is named after a file that is never shared, such as a database, works on one "
     "machine. In both cases, an operator can decide otherwise in `strata pending`.\n\n"
     "A daemon, which has left the session, keeps running. It can check STRATA_FENCE in its "
     "environment, a token that only grows (see `strata help fence`).\n\n"
     "Without --wait, Strata waits for neither the lock nor a file. The exit code is the command's own, or one "
     "of these. 113: the command has run, but the lock was lost, or with --strict-files its changes "
     "did not follow. 115: waiting timed out, or an ancestor holds the lock. 116: the command has not "
     "run, because the ledger is unavailable, or a file is outdated or has a conflict.",
     {{"strata lock deploy --wait 10s -- ./deploy.sh", "one at a time"},
      {"strata lock data/next-id.txt --wait 1m -- ./invoice.sh", "never with an outdated file"}},
     cmd_lock, CLI_WRAPS | CLI_AWAITS_WORK},
    {0},
};
/* clang-format on */
