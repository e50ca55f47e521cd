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
extern const struct action worker_step_actions[];
extern const struct action once_step_actions[];
extern const struct action tool_begin_actions[];
extern const struct action tool_note_actions[];
extern const struct action hook_news_actions[];

/* Each table ends with a row that has no name. */
static const struct {
    enum action_subject subject;
    const struct action *rows;
} tables[] = {
    {SUBJECT_START, prime_actions},         {SUBJECT_TASKS, last_output_actions},
    {SUBJECT_TASKS, add_update_actions},    {SUBJECT_TASKS, reopen_assign_actions},
    {SUBJECT_TASKS, dependency_actions},    {SUBJECT_TASKS, ending_actions},
    {SUBJECT_TASKS, listing_actions},       {SUBJECT_TASKS, show_actions},
    {SUBJECT_TASKS, board_actions},         {SUBJECT_TASKS, taking_actions},
    {SUBJECT_TASKS, claimed_actions},       {SUBJECT_TASKS, rule_actions},
    {SUBJECT_TASKS, planning_actions},      {SUBJECT_TASKS, landing_actions},
    {SUBJECT_TASKS, worker_step_actions},   {SUBJECT_MESSAGES, send_actions},
    {SUBJECT_MESSAGES, inbox_actions},      {SUBJECT_MESSAGES, agent_actions},
    {SUBJECT_MESSAGES, await_actions},      {SUBJECT_MESSAGES, hook_news_actions},
    {SUBJECT_FACTS, fact_write_actions},    {SUBJECT_FACTS, fact_read_actions},
    {SUBJECT_FACTS, search_actions},        {SUBJECT_FACTS, count_actions},
    {SUBJECT_FILES, revert_actions},        {SUBJECT_LEDGER, op_list_actions},
    {SUBJECT_LEDGER, op_decision_actions},  {SUBJECT_LEDGER, op_step_actions},
    {SUBJECT_LEDGER, once_step_actions},    {SUBJECT_LEDGER, tool_begin_actions},
    {SUBJECT_LEDGER, tool_note_actions},    {SUBJECT_LEDGER, lock_actions},
    {SUBJECT_LEDGER, reserve_path_actions}, {SUBJECT_LEDGER, coordinator_actions},
    {SUBJECT_BUDGETS, budget_actions},      {SUBJECT_BUDGETS, budget_statement_actions},
    {SUBJECT_MACHINES, op_machine_actions}, {SUBJECT_OPERATOR, pending_actions},
    {SUBJECT_OPERATOR, resolve_actions},    {SUBJECT_OPERATOR, pausing_actions},
    {SUBJECT_OPERATOR, report_actions},     {SUBJECT_OPERATOR, history_actions},
};

bool action_next(struct action_cursor *at)
{
    for (; at->table < sizeof tables / sizeof tables[0]; at->table++) {
        at->subject = tables[at->table].subject;
        at->action = &tables[at->table].rows[at->row++];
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
