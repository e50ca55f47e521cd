/*
 * audit_ledger.c - the ledger as events for an audit.
 *
 * It takes only each command, its verdict and the token that it got. It reads no state of the rules.
 */
#include "api/coordination/ledger_access.h"
#include "base/util/hash_map.h"
#include "engine/strong/ledger/rewrite.h"
#include "engine/strong/rules/command.h"

#include <inttypes.h>
#include <stdio.h>

struct ledger_walk {
    strata_audit_visit *visit;
    void *arg;
    int result;
    struct st_arena keys;
    struct st_map harmless_until; /* an operation: the time before which it may be repeated */
};

enum { NEVER_HARMLESS = 1 }; /* 0: always, or its proposal is in a gap */

static enum st_code note_class(struct ledger_walk *w, const struct st_command *c)
{
    bool extended = c->kind == ST_CMD_AGAIN && c->valid_until_ms != 0 &&
                    st_map_get(&w->harmless_until, 0, c->key) > NEVER_HARMLESS;
    if (!extended && (c->kind != ST_CMD_PROPOSE || c->class == ST_CLASS_IDEMPOTENT))
        return ST_OK;
    const char *key = st_arena_text(&w->keys, c->key);
    if (key != NULL)
        *st_map_at(&w->harmless_until, 0, st_str_of(key)) =
            extended || c->class == ST_CLASS_KEYED ? c->valid_until_ms : NEVER_HARMLESS;
    return key == NULL || w->harmless_until.failed ? ST_NO_MEMORY : ST_OK;
}

static int type_of_operation(const struct ledger_walk *w, const struct st_command *c)
{
    size_t until_ms = st_map_get(&w->harmless_until, 0, c->key);
    switch (c->kind) {
    case ST_CMD_GRANT:
        return STRATA_AUDIT_ACQUIRE;
    case ST_CMD_RENEW:
        return STRATA_AUDIT_RENEW;
    case ST_CMD_START:
        return STRATA_AUDIT_EFFECT;
    case ST_CMD_REPORT:
        return STRATA_AUDIT_FINISH;
    case ST_CMD_LAPSE:
    case ST_CMD_REFUSE: /* if a doubt remains, its executor may still report */
        return STRATA_AUDIT_EXPIRE;
    case ST_CMD_REISSUE:
        return until_ms == 0 || c->time_ms < until_ms ? STRATA_AUDIT_REOPEN : STRATA_AUDIT_OTHER;
    case ST_CMD_SETTLE:
        return c->outcome == ST_OUTCOME_RETRY ? STRATA_AUDIT_REOPEN : STRATA_AUDIT_OTHER;
    case ST_CMD_AGAIN:
        return STRATA_AUDIT_REOPEN;
    default:
        return STRATA_AUDIT_OTHER;
    }
}

static int type_of_lease(const struct st_command *c, uint64_t token)
{
    switch (c->kind) {
    case ST_CMD_LEASE_ACQUIRE:
        return c->token == token ? STRATA_AUDIT_RENEW : STRATA_AUDIT_ACQUIRE;
    case ST_CMD_LEASE_RENEW:
        return STRATA_AUDIT_RENEW;
    case ST_CMD_LEASE_RELEASE:
        return STRATA_AUDIT_RELEASE;
    case ST_CMD_LEASE_LAPSE:
        return STRATA_AUDIT_EXPIRE;
    case ST_CMD_CLAIM_CHECKPOINT:
        return c->deadline.clock != 0 ? STRATA_AUDIT_RENEW : STRATA_AUDIT_USE;
    case ST_CMD_CLAIM_FINISH:
        return c->outcome == ST_OUTCOME_RETRY ? STRATA_AUDIT_RELEASE : STRATA_AUDIT_FINISH;
    case ST_CMD_CLAIM_REOPEN:
        return STRATA_AUDIT_REOPEN;
    default:
        return STRATA_AUDIT_OTHER;
    }
}

static enum st_code pass_on(struct ledger_walk *w, const strata_audit_event *e)
{
    if (w->result == 0 && e->type != STRATA_AUDIT_OTHER)
        w->result = w->visit(w->arg, e);
    return w->result == 0 ? ST_OK : ST_SCAN_STOP;
}

static enum st_code tell(struct ledger_walk *w, int type, const char *text)
{
    return pass_on(w, &(strata_audit_event){.type = type, .value = text});
}

static enum st_code describe(struct ledger_walk *w, const struct st_ledger_event *e, int type,
                             const char *kind)
{
    const struct st_command *c = e->command;
    char id[32], token[24], agent[ST_AGENT_SIZE_MAX + 1], key[ST_KEY_SIZE_MAX + 16];
    /* A token of 0 means the one that the same entry got. */
    bool given = type == STRATA_AUDIT_ACQUIRE || c->token == 0;
    snprintf(token, sizeof token, "%" PRIu64, given ? e->result->token : c->token);
    snprintf(id, sizeof id, "entry-%" PRIu64, e->position);
    snprintf(key, sizeof key, "%s %.*s", kind, (int)c->key.n, c->key.p);
    strata_audit_event out = {type, c->time_ms, id, .key = key,
                              .token = type != STRATA_AUDIT_REOPEN ? token : NULL};
    /* In a hand-off, one agent acquires for another. */
    struct st_str actor = c->kind == ST_CMD_LEASE_ACQUIRE && c->agent.n > 0 ? c->agent : e->agent;
    if (actor.n > 0 && type != STRATA_AUDIT_EXPIRE) {
        snprintf(agent, sizeof agent, "%.*s", (int)actor.n, actor.p);
        out.agent = agent;
    }
    return pass_on(w, &out);
}

static enum st_code visit_command(void *arg, const struct st_ledger_event *e)
{
    struct ledger_walk *w = arg;
    const struct st_command *c = e->command;
    if (c == NULL)
        return tell(w, STRATA_AUDIT_NOTE,
                    "The ledger has commands of a newer Strata; update this one.");
    if (e->result == NULL)
        return tell(w, STRATA_AUDIT_GAP,
                    "The outcomes of some ledger entries are no longer known.");
    if (e->result->verdict != ST_VERDICT_DONE)
        return ST_OK;
    if (c->kind == ST_CMD_GENERATION && c->forced)
        return tell(
            w, STRATA_AUDIT_GAP,
            "The ledger was restored or moved by force. Entries before that may be missing.");
    enum st_lease_kind lease = st_command_lease(c);
    if (lease == ST_LEASE_PATH)
        return tell(w, STRATA_AUDIT_NOTE, "The audit does not judge reservations.");
    if (lease == ST_LEASE_LOCK || lease == ST_LEASE_CLAIM)
        return describe(w, e, type_of_lease(c, e->result->token),
                        lease == ST_LEASE_LOCK ? "lock" : "task");
    int type = type_of_operation(w, c);
    enum st_code code = note_class(w, c);
    return code == ST_OK && type != STRATA_AUDIT_OTHER ? describe(w, e, type, "operation") : code;
}

int strata_audit_ledger(strata *s, strata_audit_visit *visit, void *arg)
{
    ST_ENTER(s);
    struct ledger_walk w = {.visit = visit, .arg = arg};
    uint64_t base = 0;
    char text[96];
    int code = st_lib_ledger_open(s);
    if (code == STRATA_UNAVAILABLE) {
        tell(&w, STRATA_AUDIT_GAP,
             "This replica has no ledger to read; see `strata coordinator show`.");
        return w.result < 0 ? w.result : STRATA_OK;
    }
    if (code == STRATA_OK)
        code = st_lib_ledger_code(s, st_ledger_base(s->ledger, &base));
    if (code != STRATA_OK)
        return code;
    snprintf(text, sizeof text, "The entries of the ledger up to %" PRIu64 " were dropped.", base);
    if (base > 0)
        tell(&w, STRATA_AUDIT_GAP, text);
    code = strata_ledger_catch_up(s, false);
    if (code == STRATA_IO || code == STRATA_NO_MEMORY)
        return code;
    if (code != STRATA_OK)
        tell(&w, STRATA_AUDIT_NOTE,
             "This replica has the ledger only as far as it last received it.");
    code = st_lib_ledger_code(s, st_ledger_events(s->ledger, 0, 0, visit_command, &w));
    st_map_release(&w.harmless_until);
    st_arena_reset(&w.keys);
    return w.result < 0 ? w.result : code;
}
