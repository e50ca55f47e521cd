/*
 * lease_renewal.c - every command of an agent extends its claims and its registration.
 *
 * <state>/strong/claims/<agent> exists while the agent has, or lately had, claims with a term:
 *   <clock, 16 hex> <when the next extension is due on that clock, ns, 16 hex>\n
 * The file is only a hint. If it is lost, the terms are not extended, and the claims lapse. If it
 * is stale, a process reads the ledger once in vain.
 */
#include "lib/ledger/claims.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>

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
    else
        note_write(s, at_ns);
    s->renewal_ns = at_ns;
}

/* --- extending -------------------------------------------------------------------------------- */

/* Adds the renewal of a lease, and keeps the shortest term in *term_ns_min. */
static void add_renewal(strata *s, struct st_request *r, const struct st_lease *lease,
                        uint64_t *term_ns_min)
{
    uint64_t term_ns = st_ledger_term(s->ledger, &lease->term).deadline.term_ns;
    if (lease->run != 0 || term_ns < TERM_MS_MIN * ST_NS_PER_MS)
        return;
    st_request_add(r, (struct st_command){.kind = ST_CMD_LEASE_RENEW,
                                          .lease = lease->kind,
                                          .key = lease->name,
                                          .token = lease->token,
                                          .deadline = st_ledger_deadline(s->ledger, term_ns)});
    if (term_ns < *term_ns_min)
        *term_ns_min = term_ns;
}

static void extend(strata *s)
{
    struct st_request r = {.count = 0};
    struct st_leases *claims;
    struct st_lease registration;
    uint64_t term_ns_min = UINT64_MAX;
    if (st_lib_leases(s, ST_LEASE_CLAIM, s->agent, &claims) != STRATA_OK ||
        st_lib_lease_read(s, ST_LEASE_AGENT, s->agent, &registration) != STRATA_OK)
        return;
    if (registration.held && (s->incarnation == 0 || s->incarnation == registration.token))
        add_renewal(s, &r, &registration, &term_ns_min);
    for (; claims != NULL; claims = claims->next) {
        if (claims->lease.incarnation == s->incarnation)
            add_renewal(s, &r, &claims->lease, &term_ns_min);
        if (r.count < ST_CLAIMS_MAX)
            continue;
        if (st_request_submit(s, &r) != STRATA_OK)
            return;
        r.count = 0;
    }
    if (term_ns_min == UINT64_MAX) {
        note_remove(s);
    } else if (r.count == 0 || st_request_submit(s, &r) == STRATA_OK) {
        s->renewal_ns = s->log.env->boot_ns(s->log.env->ctx) + term_ns_min / PARTS;
        note_write(s, s->renewal_ns);
    }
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
