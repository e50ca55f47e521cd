/* turn_rule.c - see turn_rule.h. */
#include "engine/strong/rules/turn_rule.h"

#include "base/pure/buffer.h"

static enum st_turn_verdict verdict_on(struct st_turn_facts facts)
{
    bool is_others = facts.latest != ST_TURN_RUN_NONE && !facts.is_own;

    /* Whoever began the latest run knows of it. So one Gateway goes on, however old the others' news are. */
    if (!facts.has_ledger)
        return is_others ? ST_TURN_SKIP : ST_TURN_RUN;

    if (facts.latest == ST_TURN_RUN_ACTIVE) {
        /* An active run keeps the others away, so it covers this turn too. */
        if (facts.is_own)
            return ST_TURN_RUN;
        return facts.may_wait ? ST_TURN_WAIT : ST_TURN_SKIP;
    }

    bool covers_turn = is_others && !facts.is_counted && !facts.is_outdated;
    bool is_done = facts.latest == ST_TURN_RUN_FINISHED && covers_turn;
    return is_done ? ST_TURN_SKIP : ST_TURN_CLAIM;
}

enum st_turn_verdict st_turn_decide(struct st_turn_facts facts)
{
    enum st_turn_verdict verdict = verdict_on(facts);

    bool yields = verdict == ST_TURN_SKIP || verdict == ST_TURN_WAIT;
    ST_ASSERT(!yields || (facts.latest != ST_TURN_RUN_NONE && !facts.is_own));
    ST_ASSERT(verdict != ST_TURN_WAIT || facts.may_wait);
    ST_ASSERT(verdict != ST_TURN_CLAIM || facts.has_ledger);
    return verdict;
}

bool st_turn_counts_run(struct st_turn_facts facts)
{
    return st_turn_decide(facts) == ST_TURN_SKIP && !facts.catches_up;
}
