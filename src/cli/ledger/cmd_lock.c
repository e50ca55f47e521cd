/*
 * cmd_lock.c - locks: `lock NAME -- COMMAND` (held and renewed while the command lives), and the
 * plumbing for programs: acquire, renew, release, list.
 */
#include "cli/base/child.h"
#include "cli/ledger/cli_ledger.h"

#include <inttypes.h>

static const struct cli_option opt_force_unlock = {
    "--force", 0, NULL, "also if another agent or a running command holds it", 0};

#define TTL_MS_DEFAULT 30000

static uint64_t read_ttl(struct cli *c, uint64_t default_ms)
{
    uint64_t ttl_ms = cli_ms(c, &opt_ttl, default_ms);
    if (ttl_ms < 100)
        cli_usage(c, "--ttl is at least 100ms: a shorter term ends before its renewal");
    return ttl_ms;
}

static json_t *lock_json(const strata_lock *l)
{
    return json_pack("{s:s,s:s,s:I,s:b,s:o}", "name", l->name, "holder", l->holder, "token",
                     (json_int_t)l->token, "held", l->held, "until",
                     out_json_time(out_now_ms() + l->left_ms));
}

/* --- lock NAME -- COMMAND --------------------------------------------------------------------- */

struct holding {
    struct cli *c;
    uint64_t token;
    struct child_term term;
};

static void renew(void *arg)
{
    struct holding *h = arg;
    uint64_t asked_ms = st_clock_ms(ST_CLOCK_BOOT);
    int code = strata_lock_renew(h->c->s, h->c->args[0], h->token, h->term.ms);
    child_term_renewed(&h->term, code, asked_ms);
}

/* `run_fd`: as long as a descendant has it, and the term lasts, no other process gets the lock. */
static int run_locked(struct cli *c, const strata_lock *lock, uint64_t ttl_ms, int run_fd)
{
    struct holding h = {c, lock->token, child_term_begin(ttl_ms, lock->left_ms)};
    const char *const environment[] = {cli_format(c, "STRATA_FENCE=%" PRIu64, h.token), NULL};
    struct child child = {
        .process = {.argv = c->args + 1, .environment = {environment}, .inherit_fd = run_fd},
        .term = &h.term,
        .tick = renew,
        .tick_arg = &h,
        .tick_ms = ttl_ms / 4,
    };
    child_run(c, &child);
    if (!h.term.lost)
        (void)strata_lock_release(c->s, c->args[0], h.token);
    if (child_refuse(c, c->args[1], child.process.error) != 0)
        return c->status;
    if (h.term.lost)
        return cli_error(c, STRATA_CONFLICT,
                         "the process was delayed, and could not renew the lock in time; run it "
                         "again if it is still wanted",
                         "the lock %s was lost, the command was ended", c->args[0]);
    return child.process.status;
}

static int cmd_lock(struct cli *c)
{
    uint64_t ttl_ms = read_ttl(c, TTL_MS_DEFAULT), run = 0;
    if (c->arg_count < 2)
        return cli_usage(
            c, "which command? strata lock NAME -- COMMAND; or did you mean `strata lock list`?");
    child_refuse(c, c->args[1], child_check(c, c->args[1]));
    if (cli_open(c) != 0)
        return c->status;
    strata_lock lock;
    int run_fd = -1;
    int code = strata_run_begin(c->s, &run, &run_fd);
    if (code == STRATA_OK)
        code = strata_lock_acquire(c->s, c->args[0], ttl_ms, cli_ms(c, &opt_wait, 0), run, &lock);
    int status = code == STRATA_OK ? run_locked(c, &lock, ttl_ms, run_fd) : cli_fail(c, code);
    if (run_fd >= 0)
        strata_run_end(c->s, run, run_fd);
    return status;
}

/* --- plumbing --------------------------------------------------------------------------------- */

static int cmd_lock_acquire(struct cli *c)
{
    uint64_t ttl_ms = read_ttl(c, 3600ull * 1000);
    strata_lock lock;
    if (cli_open(c) != 0)
        return c->status;
    int code = strata_lock_acquire(c->s, c->args[0], ttl_ms, cli_ms(c, &opt_wait, 0), 0, &lock);
    if (code != STRATA_OK)
        return cli_fail(c, code);
    if (c->json)
        return cli_json(c, lock_json(&lock));
    (void)printf("%" PRIu64 "\n", lock.token);
    return 0;
}

struct renewed {
    uint64_t token;
    json_t *lock;
};

static int find_renewed(void *arg, const strata_lock *l)
{
    struct renewed *r = arg;
    if (l->token == r->token)
        r->lock = lock_json(l);
    return r->lock != NULL;
}

static int cmd_lock_renew(struct cli *c)
{
    uint64_t ttl_ms = read_ttl(c, 3600ull * 1000);
    uint64_t token = cli_token(c, "strata lock list");
    if (cli_open(c) != 0)
        return c->status;
    int code = strata_lock_renew(c->s, c->args[0], token, ttl_ms);
    if (code != STRATA_OK)
        return cli_fail(c, code);
    if (!c->json)
        return 0;
    struct renewed r = {.token = token};
    if (strata_lock_each(c->s, find_renewed, &r) != STRATA_OK)
        return cli_recorded(c);
    const strata_lock ended_since = {.name = c->args[0], .holder = "", .token = token};
    return cli_json(c, r.lock != NULL ? r.lock : lock_json(&ended_since));
}

static int cmd_lock_release(struct cli *c)
{
    uint64_t token = cli_token(c, "strata lock list");
    if (cli_open(c) != 0)
        return c->status;
    return cli_held(c, strata_lock_release(c->s, c->args[0], token), "name", token, false);
}

struct unlocking {
    struct cli *c;
    strata_holding lock; /* token 0: it is not held */
};

static int find_lock(void *arg, const strata_holding *h)
{
    struct unlocking *u = arg;
    if (strcmp(h->name, u->c->args[0]) != 0)
        return 0;
    u->lock = *h;
    u->lock.holder = cli_format(u->c, "%s", h->holder);
    return 1;
}

/* Without --force, an agent releases only its own lock, or that of an agent that has ended. */
static int check_unlock(struct cli *c, const strata_holding *lock)
{
    if (lock->running)
        return cli_error(c, STRATA_CONFLICT, "the lock ends with that command",
                         "%s is held by a command of %s, which still runs", c->args[0],
                         out_holder(lock->holder));
    strata_presence holder = strata_agent_presence(c->s, lock->holder);
    if (strcmp(lock->holder, c->agent != NULL ? c->agent : "") == 0 ||
        holder.state == STRATA_PRESENCE_ENDED)
        return 0;
    return cli_error(c, STRATA_CONFLICT,
                     "ask its holder; if that is gone, see `strata help unlock`",
                     "%s is held by %s (%s)", c->args[0], out_holder(lock->holder), holder.text);
}

static int cmd_unlock(struct cli *c)
{
    struct unlocking u = {.c = c};
    if (cli_given(c, &opt_token))
        return cmd_lock_release(c);
    int status = cli_open(c) != 0 ? c->status : cli_known_here(c, true);
    if (status != 0)
        return status;
    int code = strata_holding_each(c->s, NULL, STRATA_HOLDS_LOCKS, find_lock, &u);
    bool held = code == STRATA_OK && u.lock.token != 0;
    if (held && !cli_given(c, &opt_force_unlock) && (status = check_unlock(c, &u.lock)) != 0)
        return status;
    if (held)
        code = strata_lock_release(c->s, c->args[0], u.lock.token);
    if (code != STRATA_OK || c->json)
        return cli_held(c, code, "name", u.lock.token, false);
    return cli_done(c, NULL, "%s %s", say_name(c->args[0]).text,
                    held ? "is free" : "was not locked; for files, use `strata reserve release`");
}

static int visit_lock(void *arg, const strata_lock *l)
{
    struct cli *c = arg;
    c->listed++;
    if (c->json)
        return cli_append(c->list, lock_json(l));
    cli_line("%s: held by %s, token %" PRIu64 ", for another %s", say_name(l->name).text,
             out_holder(l->holder), l->token, say_span(l->left_ms).text);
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
     {{"strata lock list", "all locks"}}, cmd_lock_list, CLI_READS | CLI_OPENS | CLI_PAGE_READS},
    {"unlock", "NAME", 1, 1, {&opt_force_unlock, &opt_token}, "give a lock back, without its token",
     "This releases your own lock, or that of an agent whose client has ended. For other locks, "
     "the exit status is 3. After --force, a command that runs under the lock goes on until its "
     "next renewal, and is then stopped.",
     {{"strata unlock deploy", "done"}}, cmd_unlock, CLI_PAGE_ACTS},
    {0},
};
/* clang-format on */
