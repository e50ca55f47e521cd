/*
 * locks.c - locks for the API. There is no daemon, so the first process that asks for a lapsed lock
 * records the lapse.
 */
#include "api/coordination/ledger_access.h"

#include "api/coordination/lock_order.h"
#include "api/internal/front_files.h"
#include "api/internal/giving_up.h"
#include "api/internal/inherited_grants.h"
#include "api/internal/ledger_home.h"
#include "base/util/text_scan.h"
#include "engine/strong/ledger/ledger_notes.h"

#include <inttypes.h>
#include <stdio.h>
#include <sys/param.h>

/* Between two looks at an outdated file. On a Git remote, each look is a fetch. */
#define FILES_PAUSE_MS        250
#define FILES_PAUSE_REMOTE_MS 2000

/* Borrows the strings of the lease. */
static strata_lock lock_of(strata *s, const struct st_lease *from)
{
    return (strata_lock){
        .name = from->name.p,
        .holder = from->holder.p,
        .token = from->token,
        .held = st_ledger_lease_holds(s->ledger, from),
        .left_ms = st_ledger_term(s->ledger, &from->term).left_ms,
        .since_ms = from->since_ms,
    };
}

uint64_t st_lock_left_ms(strata *s, const char *name, uint64_t token)
{
    struct st_lease lease;
    if (st_lib_lease_read(s, ST_LEASE_LOCK, name, &lease) != STRATA_OK)
        return 0;

    strata_lock lock = lock_of(s, &lease);
    return lock.held && lock.token == token ? lock.left_ms : 0;
}

/* A signal concerns the whole process, so this belongs to no handle. */
static _Atomic bool may_be_granted;

bool st_lock_may_be_granted(void)
{
    return may_be_granted;
}

/* Asks for the lock, unless *lease shows that another agent holds it. If its term is over, the same
 * entry records the lapse. Sets *got and *lease if the lock was granted. */
static int lock_ask(strata *s, struct st_lease *lease, uint64_t ttl_ms, uint64_t run, bool *got)
{
    struct st_request r = {.count = 0};
    struct st_command c = {.kind = ST_CMD_LEASE_ACQUIRE,
                           .key = lease->name,
                           .lease = ST_LEASE_LOCK,
                           .run = run,
                           .deadline = st_lib_deadline(s, ttl_ms)};
    may_be_granted = false;
    st_request_expire(s, &r, lease);
    if (lease->held && r.count == 0)
        return STRATA_OK;
    st_request_add(&r, c);

    may_be_granted = true;
    int code = st_request_submit(s, &r);
    may_be_granted = code == STRATA_OK && r.last.verdict == ST_VERDICT_DONE;
    if (code == STRATA_CONFLICT) /* another machine was first, so the request was not sent */
        return st_lib_lease_read(s, ST_LEASE_LOCK, c.key.p, lease);
    if (code != STRATA_OK)
        return code;
    if (r.last.verdict == ST_VERDICT_STALE)
        return st_lib_replaced(s);
    *got = r.last.verdict == ST_VERDICT_DONE;
    if (!*got)
        return st_lib_lease_read(s, ST_LEASE_LOCK, c.key.p, lease);
    *lease = (struct st_lease){.name = c.key,
                               .holder = st_str_of(s->agent),
                               .token = r.last.token,
                               .held = true,
                               .term = {{r.commands[r.count - 1].deadline}},
                               .since_ms = s->log.env->wall_ms(s->log.env->ctx)};
    return STRATA_OK;
}

static int check_term(strata *s, uint64_t ttl_ms)
{
    if (ttl_ms == 0 || ttl_ms > ST_TERM_MS_MAX)
        return st_lib_fail(s, ST_LIMIT, "a lock's lease must last from 1 ms to 30 days");
    return STRATA_OK;
}

/* An agent often has the name of its folder, which is the same on all machines. So the error names the machine too. */
static int timed_out(strata *s, const strata_lock *l, uint64_t machine)
{
    if (st_grant_is_inherited(l->name, l->token)) {
        s->has_outdated_file = false; /* so the caller does not wait */
        st_lib_fail(s, ST_TIMEOUT, ST_INHERITED_LOCK_ERROR, l->name);
        return st_lib_hint(s, ST_INHERITED_LOCK_HINT);
    }

    char where[ST_AGENT_SIZE_MAX + 32] = "";
    if (!st_ledger_is_own(s->ledger, machine))
        snprintf(where, sizeof where, ", on the machine %s",
                 st_lib_replica_name(s, st_ledger_machine_of(s->ledger, machine)));

    st_lib_fail(s, ST_TIMEOUT, "%s is held by %s for another %llu s at most%s", l->name,
                st_agent_shown(l->holder), (unsigned long long)((l->left_ms + 999) / 1000), where);
    st_lib_hint(s, "go on with other work, or wait for it: --wait 60s");
    return ST_TIMEOUT;
}

/* False: the lock is free, or was granted with `token` or later. */
static bool is_held_before(strata *s, const char *name, uint64_t token, struct st_lease *lease)
{
    /* Nearly always nobody holds the name. The local rows tell that without a request to a cluster. */
    if (st_ledger_peek(s->ledger) != ST_OK)
        return false;

    enum st_code code = st_lib_lease_get(s, ST_LEASE_LOCK, name, lease);
    st_ledger_end(s->ledger);
    if (code != ST_OK || !lease->held)
        return false;

    /* If the second read fails, the first one stands. */
    (void)st_lib_lease_read(s, ST_LEASE_LOCK, name, lease);
    return lease->token < token && st_ledger_lease_holds(s->ledger, lease);
}

bool st_lock_is_held(strata *s, const char *name)
{
    return is_held_before(s, name, UINT64_MAX, &(struct st_lease){0});
}

struct spellings {
    const char *path;
    struct st_buf names; /* each with a NUL */
};

static void add_spelling(void *arg, const struct st_guard *guard)
{
    struct spellings *spellings = arg;
    if (!guard->is_dead && strcmp(guard->path, spellings->path) == 0)
        st_buf_add_item(&spellings->names, st_str_of(guard->lock));
}

static struct st_pathname top_of(const strata *s)
{
    struct st_pathname top;
    if (s->dir == NULL || !strata_work_tree(s->dir, top.text))
        strcpy(top.text, ".");
    return top;
}

/* A grant has a note on its file only if that is shared. So the usual three spellings count without one. */
static void add_usual_spellings(strata *s, struct spellings *spellings)
{
    struct st_pathname dotted = st_path_in(".", "%s", spellings->path);
    struct st_pathname absolute = st_path_in(top_of(s).text, "%s", spellings->path);
    const char *names[] = {spellings->path, dotted.text, absolute.text};
    if (st_ledger_peek(s->ledger) != ST_OK)
        return;

    for (size_t i = 0; i < sizeof names / sizeof *names; i++) {
        struct st_lease lease;
        if (st_lib_lease_get(s, ST_LEASE_LOCK, names[i], &lease) == ST_OK && lease.held)
            st_buf_add_item(&spellings->names, st_str_of(names[i]));
    }
    st_ledger_end(s->ledger);
}

int st_lock_check_spellings(strata *s, const char *name, const char *path, uint64_t token,
                            strata_lock *out)
{
    struct spellings spellings = {path, st_buf_new()};
    add_usual_spellings(s, &spellings);
    int code = st_lib_ledger_code(s, st_guard_each(s->ledger, add_spelling, &spellings));

    ST_AUTO(st_buf_release) struct st_buf names = spellings.names;
    if (code != STRATA_OK || names.failed)
        return names.failed ? st_lib_no_memory(s) : code;

    for (struct st_str rest = st_buf_str(&names); rest.n > 0;) {
        struct st_lease lease;
        const char *spelling = st_take_until(&rest, '\0').p;
        if (strcmp(spelling, name) == 0 || !is_held_before(s, spelling, token, &lease))
            continue;
        if (!st_lib_keep(s, &lease.name))
            return st_lib_no_memory(s);

        *out = lock_of(s, &lease);
        s->has_outdated_file = true; /* its holder may be changing the file */
        return timed_out(s, out, lease.machine);
    }
    return STRATA_OK;
}

/* The name may be a path from the top. api/grants/ finds the file that any other spelling means. */
static int check_other_spellings(strata *s, const char *name, uint64_t token, strata_lock *out)
{
    struct st_str path = st_str_of(name);
    if (!st_take_text(&path, "./") && name[0] == '/')
        (void)st_take_text(&path, st_path_in(top_of(s).text, "%s", "").text);
    return st_lock_check_spellings(s, name, path.p, token, out);
}

static int await_lock(strata *s, const char *name, uint64_t ttl_ms, uint64_t wait_ms, uint64_t run,
                      strata_lock *out)
{
    const struct st_env *env = s->log.env;
    struct st_lease lease = {.name = st_str_of(name)}; /* usually it is free */
    bool got = false;
    memset(out, 0, sizeof *out);
    int code = check_term(s, ttl_ms);
    if (code == STRATA_OK)
        code = st_lib_ledger_open_for(s, "lock's name", name);
    if (code != STRATA_OK)
        return code;

    /* Asking a Git remote for a lock that is held would cost a push. */
    uint64_t start = env->boot_ns(env->ctx);
    struct st_lock_waiter waiter = st_lock_waiter_begin(s, name, wait_ms);
    if (st_ledger_traits(s->ledger).is_slow) {
        code = st_lib_confirm(s);
        if (code == STRATA_OK)
            code = st_lib_lease_read(s, ST_LEASE_LOCK, name, &lease);
    }
    if (code == STRATA_OK)
        code = check_other_spellings(s, name, UINT64_MAX, out);
    if (code == STRATA_OK && !st_lock_waiter_defers(&waiter, &lease))
        code = lock_ask(s, &lease, ttl_ms, run, &got);
    while (code == STRATA_OK && !got) {
        if (!st_lock_waiter_defers(&waiter, &lease))
            code = lock_ask(s, &lease, ttl_ms, run, &got);
        if (code != STRATA_OK || got || env->boot_ns(env->ctx) - start >= wait_ms * ST_NS_PER_MS)
            break;
        if (lease.held && st_grant_is_inherited(name, lease.token))
            break;
        st_ledger_pause(s->ledger);
        code = st_lock_waiter_await(&waiter);
        if (code != STRATA_OK && st_ledger_has_moved_away(s))
            break;
        strata_agent_sign(s, "lock");
        st_arena_reset(&s->arena);
        code = st_lib_lease_read(s, ST_LEASE_LOCK, name, &lease);
    }
    if (got)
        st_lock_waiter_granted(&waiter);
    if (code != STRATA_OK)
        return code;
    if (!st_lib_keep(s, &lease.name))
        return st_lib_no_memory(s);
    *out = lock_of(s, &lease);
    return got ? STRATA_OK : timed_out(s, out, lease.machine);
}

static int lock_command(strata *s, enum st_command_kind kind, const char *name, uint64_t token,
                        uint64_t ttl_ms)
{
    struct st_ledger_result result;
    int code = st_lib_ledger_open_for(s, "lock's name", name);
    if (code != STRATA_OK)
        return code;
    struct st_command c = {
        .kind = kind, .key = st_str_of(name), .lease = ST_LEASE_LOCK, .token = token};
    if (kind == ST_CMD_LEASE_RENEW)
        c.deadline = st_lib_deadline(s, ttl_ms);
    code = st_lib_submit(s, &c, 1, &result);
    if (code != STRATA_OK || result.verdict == ST_VERDICT_DONE || result.verdict == ST_VERDICT_SAME)
        return code;
    st_lib_fail(s, ST_CONFLICT, "%s is no longer yours: fencing token %llu is stale", name,
                (unsigned long long)token);
    st_lib_hint(s, "stop the work that needs this lock; your latest writes may be refused");
    return ST_CONFLICT;
}

/* Two spellings of a name may be granted at nearly the same time. All grants have one order, so the later one yields. */
static int take_lock(strata *s, const char *name, uint64_t ttl_ms, uint64_t wait_ms, uint64_t run,
                     strata_lock *out)
{
    int code = await_lock(s, name, ttl_ms, wait_ms, run, out);
    while (code == STRATA_OK) {
        uint64_t token = out->token;
        int check = check_other_spellings(s, name, token, out);
        if (check == STRATA_OK)
            break;

        code = lock_command(s, ST_CMD_LEASE_RELEASE, name, token, 0);
        if (check != STRATA_TIMEOUT)
            return check;
        if (code == STRATA_OK)
            code = await_lock(s, name, ttl_ms, 0, run, out);
    }
    return code;
}

bool st_grant_await_files(strata *s, uint64_t until_ms)
{
    if (s == NULL || !s->has_outdated_file)
        return false;

    const struct st_env *env = s->log.env;
    uint64_t now_ms = env->boot_ns(env->ctx) / ST_NS_PER_MS;
    s->has_outdated_file = false;
    until_ms = MAX(until_ms, s->git_deadline_ms);
    if (now_ms >= until_ms) {
        s->git_deadline_ms = 0;
        return false;
    }

    uint64_t pause_ms = st_lib_is_slow(s) ? FILES_PAUSE_REMOTE_MS : FILES_PAUSE_MS;
    env->sleep_ns(env->ctx, MIN(pause_ms, until_ms - now_ms) * ST_NS_PER_MS);
    return true;
}

int strata_lock_acquire(strata *s, const char *name, uint64_t ttl_ms, uint64_t wait_ms,
                        uint64_t run, strata_lock *out)
{
    ST_ENTER(s);
    const struct st_env *env = s->log.env;
    uint64_t until_ms = env->boot_ns(env->ctx) / ST_NS_PER_MS + MIN(wait_ms, ST_TERM_MS_MAX);
    s->has_outdated_file = false;
    int code = take_lock(s, name, ttl_ms, wait_ms, run, out);
    while (code != STRATA_OK && st_grant_await_files(s, until_ms)) {
        uint64_t now_ms = env->boot_ns(env->ctx) / ST_NS_PER_MS;
        code = take_lock(s, name, ttl_ms, until_ms - MIN(until_ms, now_ms), run, out);
    }
    return code;
}

int strata_lock_renew(strata *s, const char *name, uint64_t token, uint64_t ttl_ms)
{
    ST_ENTER(s);
    /* Any term is accepted, because released programs may use any. */
    return lock_command(s, ST_CMD_LEASE_RENEW, name, token, ttl_ms);
}

int strata_lock_release(strata *s, const char *name, uint64_t token)
{
    ST_ENTER(s);
    int code = lock_command(s, ST_CMD_LEASE_RELEASE, name, token, 0);
    if (code != STRATA_UNAVAILABLE || !st_lib_is_slow(s))
        return code;

    strata_error failure = s->error;
    uint64_t left_s = (st_lock_left_ms(s, name, token) + 999) / 1000;
    s->error = failure;
    if (left_s > 0)
        st_lib_hint_format(s, "others must wait up to %" PRIu64 " s for the lock; %s", left_s,
                           failure.hint);
    return code;
}

int strata_fence(strata *s, const char *name, uint64_t token)
{
    ST_ENTER(s);
    struct st_lease lease;
    int code = st_lib_ledger_open_for(s, "lock's name", name);
    if (code == STRATA_OK)
        code = st_lib_confirm(s); /* another copy's view of the ledger may be stale */
    if (code == STRATA_OK)
        code = st_lib_lease_read(s, ST_LEASE_LOCK, name, &lease);
    if (code != STRATA_OK)
        return code;
    strata_lock lock = lock_of(s, &lease);
    if (lock.held && lock.token == token)
        return STRATA_OK;
    if (!lock.held) {
        st_lib_fail(s, ST_CONFLICT, "%s is not held", name);
        return st_lib_hint(s, "nobody has this lock now, so your fencing token is no longer valid; "
                              "stop the work that needs it");
    }
    st_lib_fail(s, ST_CONFLICT, "the current fencing token of %s is %llu (%s)", name,
                (unsigned long long)lock.token, st_agent_shown(lock.holder));
    return st_lib_hint(
        s, "the token that you gave is not the current one; stop the work that needs this lock");
}

int strata_lock_each(strata *s, int (*visit)(void *arg, const strata_lock *l), void *arg)
{
    ST_ENTER(s);
    struct st_leases *l;
    int code = st_lib_leases(s, ST_LEASE_LOCK, NULL, &l);
    for (; code == STRATA_OK && l != NULL; l = l->next) {
        strata_lock lock = lock_of(s, &l->lease);
        if (lock.held)
            code = visit(arg, &lock);
    }
    return code < 0 ? code : STRATA_OK;
}
