/*
 * lease_renewal.c - every command of an agent extends its claims and its registration.
 *
 * <state>/strong/claims/<agent> exists once the agent has had a claim:
 *   <clock, 16 hex> <when the next extension is due on that clock, ns, 16 hex>\n
 *   <the directory in which it works>\n
 * With + instead of the space, short terms are extended too (ST_TERM_SHORT_MS).
 * The file is only a hint. If it is lost, the terms are not extended, and the claims lapse. If it
 * is stale, a process reads the ledger once in vain.
 */
#include "api/coordination/claims.h"

#include "api/coordination/agent_heartbeats.h"
#include "api/handle/background_wake.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>

/* A term is extended this many times, so that some attempts may fail. */
#define PARTS 6
/* A handle reads the file again after this time, because another process of the agent may have
 * taken a claim. It is below the time until the first extension of a usual term. */
#define LOOK_NS (60ull * 1000 * 1000 * 1000)

#define NEVER           UINT64_MAX
#define FIRST_LINE_SIZE 34

struct renewal_note {
    uint64_t due_ns;
    bool short_terms;
    char dir[ST_PATH_SIZE];
};

static void note_write(strata *s, uint64_t due_ns, bool short_terms)
{
    const struct st_env *env = s->log.env;
    struct st_pathname path = st_path_in(s->log.dir, "strong/claims/%s", s->agent);
    char text[FIRST_LINE_SIZE + ST_PATH_SIZE + 1];
    snprintf(text, sizeof text, "%016" PRIx64 "%c%016" PRIx64 "\n%s\n", env->clock_id(env->ctx),
             short_terms ? '+' : ' ', due_ns, s->dir != NULL ? s->dir : "");
    int fd = env->open(env->ctx, path.text, ST_OPEN_WRITE | ST_OPEN_CREATE);
    if (fd == -ENOENT) {
        (void)env->mkdir(env->ctx, st_path_in(s->log.dir, "strong/claims").text);
        fd = env->open(env->ctx, path.text, ST_OPEN_WRITE | ST_OPEN_CREATE);
    }
    if (fd < 0)
        return;
    (void)env->pwrite(env->ctx, fd, text, strlen(text), 0);
    env->close(env->ctx, fd);
}

/* A note from another clock is due at once. */
static void note_read(strata *s, const char *agent, struct renewal_note *out)
{
    const struct st_env *env = s->log.env;
    char text[FIRST_LINE_SIZE + ST_PATH_SIZE];
    uint64_t clock, due_ns;
    ssize_t n =
        st_file_head(st_path_in(s->log.dir, "strong/claims/%s", agent).text, text, sizeof text);
    *out = (struct renewal_note){.due_ns = n < 0 ? NEVER : 0};
    if (n < FIRST_LINE_SIZE || !st_parse_hex64(text, &clock) || !st_parse_hex64(text + 17, &due_ns))
        return;
    const char *line = text + FIRST_LINE_SIZE;
    snprintf(out->dir, sizeof out->dir, "%.*s", (int)strcspn(line, "\n"), line);
    out->short_terms = text[16] == '+';
    out->due_ns = due_ns == NEVER || clock == env->clock_id(env->ctx) ? due_ns : 0;
}

bool st_leases_directory(strata *s, const char *agent, char out[ST_PATH_SIZE])
{
    struct renewal_note note;
    note_read(s, agent, &note);
    strcpy(out, note.dir);
    return out[0] != '\0';
}

static void schedule(strata *s, uint64_t term_ms, bool is_short)
{
    const struct st_env *env = s->log.env;
    struct renewal_note note;
    if (s->agent[0] == '\0')
        return;
    uint64_t at_ns = term_ms != 0 ? env->boot_ns(env->ctx) + term_ms * ST_NS_PER_MS / PARTS : NEVER;
    note_read(s, s->agent, &note); /* of another claim */
    if (at_ns < note.due_ns || is_short || (s->dir != NULL && strcmp(note.dir, s->dir) != 0))
        note_write(s, at_ns < note.due_ns ? at_ns : note.due_ns, is_short || note.short_terms);
    s->renewal_ns = 0;
}

void st_leases_schedule(strata *s, uint64_t term_ms)
{
    schedule(s, term_ms, term_ms != 0 && term_ms < ST_TERM_SHORT_MS);
}

void st_registration_schedule(strata *s, uint64_t ttl_ms)
{
    schedule(s, ttl_ms, false);
}

/* --- extending -------------------------------------------------------------------------------- */

/* The term by which the holder's work extends a lease. 0: the holder has to renew it. */
static uint64_t extension_ns(strata *s, const struct st_lease *lease, bool short_terms)
{
    if (!st_ledger_got_lease(s->ledger, lease))
        return 0; /* an agent with the same name works on another machine */
    uint64_t term_ns = st_ledger_term(s->ledger, &lease->term).deadline.term_ns;
    return lease->run == 0 && (short_terms || term_ns >= ST_TERM_SHORT_MS * ST_NS_PER_MS) ? term_ns
                                                                                          : 0;
}

bool st_leases_kept_by_call(strata *s, const struct st_lease *lease)
{
    struct renewal_note note;
    if (!lease->held || !st_presence_in_tool_call(s, lease->holder.p))
        return false;
    note_read(s, lease->holder.p, &note);
    return extension_ns(s, lease, note.short_terms) != 0;
}

bool st_leases_kept_by_sign(strata *s, const struct st_lease *lease)
{
    struct renewal_note note;
    if (!lease->held || !st_ledger_traits(s->ledger).is_slow)
        return false;

    note_read(s, lease->holder.p, &note);
    uint64_t term_ms = extension_ns(s, lease, note.short_terms) / ST_NS_PER_MS;
    struct st_term_now term = st_ledger_term(s->ledger, &lease->term);
    /* After a restart or under a new host name, the age of the term is unknown. The others count on. */
    uint64_t left_ms = term.state == ST_TERM_OTHER_CLOCK ? 0 : term.left_ms;
    uint64_t renewed_ms = s->log.env->wall_ms(s->log.env->ctx) - (term_ms - left_ms);
    strata_presence holder = strata_agent_presence(s, lease->holder.p);
    return term_ms != 0 && holder.state != STRATA_PRESENCE_ENDED && holder.since_ms > renewed_ms;
}

/* Adds the renewal of a lease, and keeps the shortest term in *term_ns_min. */
static void add_renewal(strata *s, struct st_request *r, const struct st_lease *lease,
                        bool short_terms, uint64_t *term_ns_min)
{
    uint64_t term_ns = extension_ns(s, lease, short_terms);
    if (term_ns == 0)
        return;
    st_request_add(r, (struct st_command){.kind = ST_CMD_LEASE_RENEW,
                                          .lease = lease->kind,
                                          .key = lease->name,
                                          .token = lease->token,
                                          .deadline = st_ledger_deadline(s->ledger, term_ns)});
    if (term_ns < *term_ns_min)
        *term_ns_min = term_ns;
}

/* No command may wait for a Git remote just because an agent has called it. So the background process
 * renews these leases: see st_leases_kept_by_sign(). */
static int submit_renewals(strata *s, struct st_request *r)
{
    if (!st_ledger_traits(s->ledger).is_slow)
        return st_request_submit(s, r);
    st_background_wake_for_holder(s);
    return STRATA_OK;
}

static void extend(strata *s, bool short_terms)
{
    struct st_request r = {.count = 0};
    struct st_leases *claims;
    struct st_lease registration;
    uint64_t term_ns_min = UINT64_MAX, registration_ns = UINT64_MAX;
    if (st_lib_leases(s, ST_LEASE_CLAIM, s->agent, &claims) != STRATA_OK ||
        (!st_ledger_traits(s->ledger).is_slow && st_ledger_reach(s->ledger) != ST_OK) ||
        st_lib_lease_read(s, ST_LEASE_AGENT, s->agent, &registration) != STRATA_OK)
        return;
    if (registration.held && (s->incarnation == 0 || s->incarnation == registration.token))
        add_renewal(s, &r, &registration, true, &registration_ns);
    for (; claims != NULL; claims = claims->next) {
        if (claims->lease.incarnation == s->incarnation)
            add_renewal(s, &r, &claims->lease, short_terms, &term_ns_min);
        if (r.count < ST_CLAIMS_MAX)
            continue;
        if (submit_renewals(s, &r) != STRATA_OK)
            return;
        r.count = 0;
    }

    bool has_short_claim = term_ns_min < ST_TERM_SHORT_MS * ST_NS_PER_MS;
    if (registration_ns < term_ns_min)
        term_ns_min = registration_ns;
    if (term_ns_min == UINT64_MAX) {
        note_write(s, NEVER, false);
    } else if (r.count == 0 || submit_renewals(s, &r) == STRATA_OK) {
        s->renewal_ns = s->log.env->boot_ns(s->log.env->ctx) + term_ns_min / PARTS;
        note_write(s, s->renewal_ns, has_short_claim);
    }
}

void st_leases_renew(strata *s)
{
    const struct st_env *env = s->log.env;
    uint64_t now = env->boot_ns(env->ctx);
    struct renewal_note note;
    if (s->agent[0] == '\0' || s->log.read_only || now < s->renewal_ns)
        return;
    s->renewal_ns = now + LOOK_NS; /* also if the renewal fails */
    note_read(s, s->agent, &note);
    if (now < note.due_ns) {
        s->renewal_ns = note.due_ns < s->renewal_ns ? note.due_ns : s->renewal_ns;
        return;
    }
    strata_error kept = s->error;
    extend(s, note.short_terms);
    s->error = kept;
}
