/*
 * lease_renewal.c - every command of an agent extends its claims and its registration.
 *
 * <state>/strong/claims/<agent> exists while the agent has, or lately had, claims with a term:
 *   <clock, 16 hex> <when the next extension is due on that clock, ns, 16 hex>\n
 * The file is only a hint. If it is lost, the terms are not extended, and the claims lapse. If it
 * is stale, a process reads the ledger once in vain.
 */
#include "lib/ledger/claims.h"

#include "lib/ledger/ledger_access.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

/* A term is extended this many times, so that some attempts may fail. */
#define PARTS 6
/* A handle without claims reads the file again after this time, because another process of the
 * agent may have taken one. It is far below the shortest time until a first extension. */
#define LOOK_NS (60ull * 1000 * 1000 * 1000)
/* If a term is shorter, the process that took the claim renews it. */
#define TERM_MS_MIN (10ull * 60 * 1000)

#define NOTE_SIZE 34

static bool note_path(strata *s, char out[ST_PATH_SIZE])
{
    return snprintf(out, ST_PATH_SIZE, "%s/strong/claims/%s", s->log.dir, s->agent) < ST_PATH_SIZE;
}

static void note_write(strata *s, uint64_t due_ns)
{
    const struct st_env *env = s->log.env;
    char path[ST_PATH_SIZE], text[NOTE_SIZE + 1];
    if (!note_path(s, path))
        return;
    snprintf(text, sizeof text, "%016" PRIx64 " %016" PRIx64 "\n", env->clock_id(env->ctx), due_ns);
    int fd = env->open(env->ctx, path, ST_OPEN_WRITE | ST_OPEN_CREATE);
    if (fd == -ENOENT) {
        char dir[ST_PATH_SIZE];
        snprintf(dir, sizeof dir, "%.*s", (int)(strlen(path) - strlen(s->agent) - 1), path);
        (void)env->mkdir(env->ctx, dir);
        fd = env->open(env->ctx, path, ST_OPEN_WRITE | ST_OPEN_CREATE);
    }
    if (fd < 0)
        return;
    (void)env->pwrite(env->ctx, fd, text, NOTE_SIZE, 0);
    env->close(env->ctx, fd);
}

/* False: the agent has no claims with a term. A note from another clock is due at once. */
static bool note_read(strata *s, uint64_t *due_ns)
{
    const struct st_env *env = s->log.env;
    char path[ST_PATH_SIZE], text[NOTE_SIZE + 1] = "";
    uint64_t clock;
    *due_ns = 0;
    ssize_t n = note_path(s, path) ? st_file_head(path, text, sizeof text) : -1;
    if (n < 0)
        return false;
    if (n == NOTE_SIZE && st_parse_hex64(text, &clock) && st_parse_hex64(text + 17, due_ns) &&
        clock != env->clock_id(env->ctx))
        *due_ns = 0;
    return true;
}

static void note_remove(strata *s)
{
    char path[ST_PATH_SIZE];
    if (note_path(s, path))
        (void)s->log.env->unlink(s->log.env->ctx, path);
}

void st_leases_schedule(strata *s, uint64_t term_ms)
{
    const struct st_env *env = s->log.env;
    uint64_t due_ns;
    if (s->agent[0] == '\0' || term_ms < TERM_MS_MIN)
        return;
    uint64_t at_ns = env->boot_ns(env->ctx) + term_ms / PARTS * ST_NS_PER_MS;
    if (note_read(s, &due_ns) && due_ns != 0 && due_ns < at_ns)
        at_ns = due_ns; /* of another claim */
    note_write(s, at_ns);
    s->renewal_ns = at_ns;
}

/* --- extending -------------------------------------------------------------------------------- */

struct renewals {
    strata *s;
    struct st_command *commands; /* renewals */
    size_t count, cap;
    uint64_t term_ns_min;
};

/* Borrows `key` until the renewals are submitted. */
static enum st_code add_renewal(struct renewals *t, const struct st_lease *lease, const char *key,
                                uint64_t term_ns)
{
    if (!st_grow(&t->commands, &t->cap, t->count + 1, sizeof *t->commands))
        return ST_NO_MEMORY;
    t->commands[t->count++] =
        (struct st_command){.kind = ST_CMD_LEASE_RENEW,
                            .lease = lease->kind,
                            .key = st_str_of(key),
                            .token = lease->token,
                            .deadline = st_ledger_deadline(t->s->ledger, term_ns)};
    if (term_ns < t->term_ns_min)
        t->term_ns_min = term_ns;
    return ST_OK;
}

static enum st_code visit_claim(void *arg, const struct st_lease *lease)
{
    struct renewals *t = arg;
    strata *s = t->s;
    struct st_deadline d = st_ledger_deadline_here(s->ledger, &lease->deadline, lease->earlier);
    if (lease->run != 0 || lease->incarnation != s->incarnation ||
        d.term_ns < TERM_MS_MIN * ST_NS_PER_MS)
        return ST_OK;
    const char *name = st_arena_text(&s->arena, lease->name);
    return name != NULL ? add_renewal(t, lease, name, d.term_ns) : ST_NO_MEMORY;
}

/* The agent's registration is extended with its claims. */
static enum st_code add_registration(struct renewals *t)
{
    strata *s = t->s;
    struct st_lease lease;
    enum st_code code =
        st_lease_read(st_ledger_rules(s->ledger), ST_LEASE_AGENT, st_str_of(s->agent), &lease);
    if (code != ST_OK || !lease.held || (s->incarnation != 0 && s->incarnation != lease.token))
        return code == ST_NOT_FOUND ? ST_OK : code;
    return add_renewal(t, &lease, s->agent, ST_CLAIM_TERM_MS * ST_NS_PER_MS);
}

static int submit(struct renewals *t)
{
    struct st_ledger_result results[ST_CLAIMS_MAX];
    int code = STRATA_OK;
    for (size_t at = 0; at < t->count && code == STRATA_OK; at += ST_CLAIMS_MAX) {
        size_t left = t->count - at;
        code = st_lib_submit(t->s, t->commands + at, left < ST_CLAIMS_MAX ? left : ST_CLAIMS_MAX,
                             results);
    }
    return code;
}

static void extend(strata *s)
{
    struct renewals t = {.s = s, .term_ns_min = UINT64_MAX};
    if (st_lib_ledger_open(s) != STRATA_OK || st_ledger_begin(s->ledger) != ST_OK)
        return;
    enum st_code code = add_registration(&t);
    if (code == ST_OK)
        code = st_claim_held_each(st_ledger_rules(s->ledger), st_str_of(s->agent), visit_claim, &t);
    st_ledger_end(s->ledger);
    if (code == ST_OK && t.count == 0)
        note_remove(s);
    if (code == ST_OK && t.count > 0 && submit(&t) == STRATA_OK) {
        s->renewal_ns = s->log.env->boot_ns(s->log.env->ctx) + t.term_ns_min / PARTS;
        note_write(s, s->renewal_ns);
    }
    free(t.commands);
}

void st_leases_renew(strata *s)
{
    const struct st_env *env = s->log.env;
    uint64_t now = env->boot_ns(env->ctx), due_ns;
    if (s->agent[0] == '\0' || s->log.read_only || now < s->renewal_ns)
        return;
    s->renewal_ns = now + LOOK_NS; /* also if the renewal fails */
    if (!note_read(s, &due_ns))
        return;
    if (now < due_ns) {
        s->renewal_ns = due_ns;
        return;
    }
    strata_error kept = s->error;
    extend(s);
    s->error = kept;
}
