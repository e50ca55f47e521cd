/* service_recovery.c - the doubt that a recovery leaves, and ending it. See service_recovery.h. */
#include "api/internal/service_recovery.h"

#include "api/coordination/operations.h"
#include "engine/strong/rules/cluster_state.h"

static bool read_doubt(strata *s)
{
    struct st_head head = {0};
    if (s->ledger == NULL && st_lib_ledger_open(s) != STRATA_OK)
        return false;
    if (st_ledger_begin_at_hand(s->ledger) != ST_OK)
        return false;

    (void)st_head_read(st_ledger_rules(s->ledger), &head);
    st_ledger_end(s->ledger);
    return head.doubt != 0;
}

bool st_recovery_is_open(strata *s)
{
    if (!st_exists(st_path_in(s->log.dir, ST_CLUSTER_DIR "/" ST_CLUSTER_LEDGER_FILE).text))
        return false;

    strata_error kept = s->error;
    bool is_open = read_doubt(s) && strata_ledger_is_shared(s);
    s->error = kept;
    return is_open;
}

/* Each start needs a grant, and each grant leaves its token. */
bool st_recovery_is_unstarted(const strata_operation *o)
{
    return o->state == STRATA_OP_IN_DOUBT && o->token == 0;
}

static int refuse_key(strata *s, const char *key, const char *why)
{
    st_lib_fail(s, ST_CONFLICT, "%s cannot be settled with the others: %s", key, why);
    st_lib_hint(s, "`strata pending` lists the keys that are left");
    return st_lib_recommend(s, "pending");
}

static int check_key(strata *s, const char *key)
{
    strata_operation o;
    int code = strata_op_get(s, key, &o);
    if (code != STRATA_OK || st_recovery_is_unstarted(&o))
        return code;
    return refuse_key(
        s, key, o.state == STRATA_OP_IN_DOUBT ? "a machine has begun it" : "it is not in doubt");
}

/* The command has no token. So the ledger refuses it if a machine has begun the key since the check. */
static int settle_key(strata *s, const char *key, const char *person, const char *evidence)
{
    struct st_ledger_result result;
    struct st_command c = {.kind = ST_CMD_SETTLE,
                           .key = st_str_of(key),
                           .outcome = ST_OUTCOME_RETRY,
                           .person = st_str_of(person),
                           .evidence = st_str_of(evidence),
                           .quiescent = true};
    int code = st_lib_submit(s, &c, 1, &result);
    if (code == STRATA_OK && result.verdict == ST_VERDICT_STALE)
        return refuse_key(s, key, "a machine has just begun it");
    return code;
}

static int check_answer(strata *s, const char *person, const char *evidence)
{
    strata_coordinator ledger;
    int code = st_lib_text_check(s, "operator's name", person, true);
    if (code == STRATA_OK)
        code = st_lib_text_check(s, "evidence", evidence, true);
    if (code == STRATA_OK)
        code = strata_coordinator_get(s, &ledger);
    if (code == STRATA_OK && !ledger.doubt)
        return st_lib_fail(
            s, ST_CONFLICT,
            "unknown idempotency keys are not in doubt, so there is nothing to clear: this is "
            "needed only after a restore or a forced move of the coordinator");
    return code;
}

/* The doubt ends last. So if this is interrupted, the case stays open, and lists the other keys. */
int st_recovery_clear(strata *s, const char *const *keys, size_t count, const char *person,
                      const char *evidence)
{
    int code = count > 0 ? check_answer(s, person, evidence) : STRATA_OK;
    for (size_t i = 0; i < count && code == STRATA_OK; i++)
        code = check_key(s, keys[i]);

    size_t settled = 0;
    while (settled < count && code == STRATA_OK) {
        code = settle_key(s, keys[settled], person, evidence);
        settled += code == STRATA_OK;
    }

    if (code == STRATA_OK)
        code = strata_coordinator_clear(s, person, evidence);
    if (settled == 0)
        return code;
    return st_lib_after_write(s, code, "keys were settled", "`strata pending` lists what is left");
}
