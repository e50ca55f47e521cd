/* table.c - the list of the tables of actions. A new file of actions adds its table here. */
#include "actions/table.h"

extern const struct action prime_actions[];
extern const struct action last_output_actions[];
extern const struct action add_update_actions[];
extern const struct action reopen_assign_actions[];
extern const struct action dependency_actions[];
extern const struct action ending_actions[];
extern const struct action listing_actions[];
extern const struct action show_actions[];
extern const struct action board_actions[];
extern const struct action taking_actions[];
extern const struct action claimed_actions[];
extern const struct action rule_actions[];
extern const struct action planning_actions[];
extern const struct action landing_actions[];
extern const struct action pausing_actions[];
extern const struct action send_actions[];
extern const struct action inbox_actions[];
extern const struct action agent_actions[];
extern const struct action await_actions[];
extern const struct action fact_write_actions[];
extern const struct action fact_read_actions[];
extern const struct action search_actions[];
extern const struct action count_actions[];
extern const struct action revert_actions[];
extern const struct action op_list_actions[];
extern const struct action op_decision_actions[];
extern const struct action op_step_actions[];
extern const struct action lock_actions[];
extern const struct action reserve_path_actions[];
extern const struct action coordinator_actions[];
extern const struct action budget_actions[];
extern const struct action budget_statement_actions[];
extern const struct action op_machine_actions[];
extern const struct action pending_actions[];
extern const struct action resolve_actions[];
extern const struct action report_actions[];
extern const struct action history_actions[];
extern const struct action format_actions[];
extern const struct action worker_step_actions[];
extern const struct action once_step_actions[];
extern const struct action tool_begin_actions[];
extern const struct action tool_note_actions[];
extern const struct action hook_news_actions[];

/* Each table ends with a row that has no name. */
static const struct action *const tables[] = {
    prime_actions,        last_output_actions, add_update_actions,  reopen_assign_actions,
    dependency_actions,   ending_actions,      listing_actions,     show_actions,
    board_actions,        taking_actions,      claimed_actions,     rule_actions,
    planning_actions,     landing_actions,     worker_step_actions, send_actions,
    inbox_actions,        agent_actions,       await_actions,       hook_news_actions,
    fact_write_actions,   fact_read_actions,   search_actions,      count_actions,
    revert_actions,       op_list_actions,     op_decision_actions, op_step_actions,
    once_step_actions,    tool_begin_actions,  tool_note_actions,   lock_actions,
    reserve_path_actions, coordinator_actions, budget_actions,      budget_statement_actions,
    op_machine_actions,   pending_actions,     resolve_actions,     pausing_actions,
    report_actions,       history_actions,     format_actions,
};

bool action_next(struct action_cursor *at)
{
    for (; at->table < sizeof tables / sizeof tables[0]; at->table++) {
        at->action = &tables[at->table][at->row++];
        if (at->action->name != NULL)
            return true;
        at->row = 0;
    }
    return false;
}

const struct action *action_find(const char *name, enum action_front_end front_end)
{
    for (struct action_cursor at = {0}; action_next(&at);) {
        bool offered = (at.action->offered & front_end) != 0;
        if (offered && strcmp(at.action->name, name) == 0)
            return at.action;
    }
    return NULL;
}
