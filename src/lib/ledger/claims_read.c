/*
 * claims_read.c - reading claims: their holders, what the holders left, and what must be copied
 * into the channels. See claims.h.
 */
#include "lib/ledger/claims_read.h"

int st_claim_name_check(strata *s, const char *name, uint64_t term_ms)
{
    if (term_ms > ST_TERM_MS_MAX)
        return st_lib_fail(s, ST_LIMIT, "a claim is for 30 days at most");
    return st_lib_name(s, "claim's name", name);
}

static bool claim_of(strata *s, const struct st_lease *from, struct st_claim *out)
{
    *out = (struct st_claim){
        .name = st_arena_text(&s->arena, from->name),
        .holder = st_arena_text(&s->arena, from->holder),
        .token = from->token,
        .incarnation = from->incarnation,
        .run = from->run,
        .held = st_ledger_lease_holds(s->ledger, from),
        .outcome = from->outcome,
        .since_ms = from->since_ms,
        .left_ms = st_lib_deadline_left(s, &from->deadline, from->earlier),
    };
    return out->name != NULL && out->holder != NULL;
}

enum st_code st_claim_look_one(strata *s, const char *name, struct st_claim *out,
                               struct st_claim_entry *e)
{
    struct st_lease lease;
    enum st_code code =
        st_lease_read(st_ledger_rules(s->ledger), ST_LEASE_CLAIM, st_str_of(name), &lease);
    if (code != ST_OK && code != ST_NOT_FOUND)
        return code;
    if (!claim_of(s, &lease, out))
        return ST_NO_MEMORY;
    struct st_command first;
    if (e != NULL && st_ledger_expire(s->ledger, &lease, &first)) {
        first.key = st_str_of(name); /* the lease's name is only lent */
        ST_ASSERT(e->count < ST_ENTRY_COMMANDS_MAX);
        e->commands[e->count++] = first;
    }
    return ST_OK;
}

int st_claim_read(strata *s, const char *name, struct st_claim *out, struct st_claim_entry *e)
{
    memset(out, 0, sizeof *out);
    int code = st_lib_ledger_begin(s);
    return code == STRATA_OK ? st_lib_ledger_end(s, st_claim_look_one(s, name, out, e)) : code;
}

int st_claims_look(strata *s, const char *name, struct st_claim *out)
{
    int code = st_lib_ledger_open_for(s, "claim's name", name);
    return code == STRATA_OK ? st_claim_read(s, name, out, NULL) : code;
}

uint64_t st_claims_moves(const strata *s)
{
    return st_ledger_moves(s->log.env, s->log.dir);
}

struct claim_listing {
    strata *s;
    int (*visit)(void *arg, const struct st_claim *c);
    void *arg;
    int result;
};

static enum st_code visit_held(void *arg, const struct st_lease *lease)
{
    struct claim_listing *l = arg;
    struct st_claim claim;
    if (!claim_of(l->s, lease, &claim))
        return ST_NO_MEMORY;
    if (claim.held)
        l->result = l->visit(l->arg, &claim);
    return l->result != 0 ? ST_SCAN_STOP : ST_OK;
}

int st_claims_held_each(strata *s, const char *agent,
                        int (*visit)(void *arg, const struct st_claim *c), void *arg)
{
    struct claim_listing l = {s, visit, arg, 0};
    int code = st_lib_ledger_read(s);
    if (code != STRATA_OK)
        return code;
    code = st_lib_ledger_end(
        s, st_claim_held_each(st_ledger_rules(s->ledger), st_str_of(agent), visit_held, &l));
    return code == STRATA_OK && l.result < 0 ? l.result : code;
}

static bool lend(strata *s, struct st_str *text)
{
    const char *p = st_arena_text(&s->arena, *text);
    text->p = p;
    return p != NULL;
}

static enum st_code keep(strata *s, struct st_claim_kept *kept)
{
    return lend(s, &kept->by) && lend(s, &kept->result) && lend(s, &kept->checkpoint)
               ? ST_OK
               : ST_NO_MEMORY;
}

int st_claims_kept(strata *s, const char *name, struct st_claim_kept *out)
{
    int code = st_claim_name_check(s, name, 0);
    if (code == STRATA_OK)
        code = st_lib_ledger_read(s);
    if (code != STRATA_OK)
        return code;
    enum st_code got = st_claim_kept_read(st_ledger_rules(s->ledger), st_str_of(name), out);
    if (got == ST_OK)
        got = keep(s, out);
    st_ledger_end(s->ledger);
    if (got == ST_NOT_FOUND)
        return st_lib_fail(s, got, "%s has no checkpoint or outcome", name);
    return got == ST_OK ? STRATA_OK : st_lib_fail(s, got, "the ledger cannot be read");
}

int st_claims_position(strata *s, const char *name, uint64_t *position)
{
    struct st_claim_kept kept = {.position = 0};
    int code = st_lib_ledger_open(s);
    if (code != STRATA_OK)
        return code;
    if (st_ledger_peek(s->ledger) != ST_OK)
        return st_lib_ledger_fault(s);
    enum st_code got = st_claim_kept_read(st_ledger_rules(s->ledger), st_str_of(name), &kept);
    *position = got == ST_OK ? kept.position : 0;
    return st_lib_ledger_end(s, got == ST_NOT_FOUND ? ST_OK : got);
}

/* --- the outbox ------------------------------------------------------------------------------- */

struct outbox {
    strata *s;
    int (*visit)(void *arg, const char *name, const struct st_claim_kept *kept);
    void *arg;
    int result;
};

static enum st_code visit_uncopied(void *arg, struct st_str name, const struct st_claim_kept *from)
{
    struct outbox *o = arg;
    struct st_claim_kept kept = *from;
    const char *text = st_arena_text(&o->s->arena, name);
    if (text == NULL || keep(o->s, &kept) != ST_OK)
        return ST_NO_MEMORY;
    o->result = o->visit(o->arg, text, &kept);
    st_arena_reset(&o->s->arena);
    return o->result != 0 ? ST_SCAN_STOP : ST_OK;
}

int st_claims_uncopied(strata *s,
                       int (*visit)(void *arg, const char *name, const struct st_claim_kept *kept),
                       void *arg)
{
    struct outbox o = {s, visit, arg, 0};
    int code = st_lib_ledger_read(s);
    if (code != STRATA_OK)
        return code;
    code = st_lib_ledger_end(s, st_claim_uncopied_each(st_ledger_rules(s->ledger), s->claims_copied,
                                                       visit_uncopied, &o));
    return code == STRATA_OK && o.result < 0 ? o.result : code;
}

void st_claims_copied(strata *s, uint64_t position, size_t count, struct st_dot by)
{
    if (position > s->claims_copied)
        s->claims_copied = position;
    s->claims_unconfirmed += count;
    s->claims_by = by;
}
