/* turn_rule.c - see turn_rule.h. */
#include "engine/strong/rules/turn_rule.h"

enum st_turn_verdict st_turn_decide(struct st_turn_facts facts)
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
