/*
 * conversation_costs.h - what has been booked for each conversation of a headless agent. Clients report
 * running totals, so a run that resumes a conversation costs only the difference.
 *
 * <state>/cost-totals has a line "ID DOLLARS TOKENS" for each of the latest conversations, the
 * newest first; the amounts are in millionths. Clients keep conversations on one machine, so the
 * file is not synced. If a line is lost, the next run books too much, never too little.
 */
#ifndef ST_RUN_CONVERSATION_COSTS_H
#define ST_RUN_CONVERSATION_COSTS_H

#include "runner/clients/agent_costs.h"

/* Sets `booked` of each conversation that the file knows. */
void conversation_costs_recall(const char *state_dir, struct agent_costs *costs);
/* Stores the total of each conversation. False with errno. */
[[nodiscard]] bool conversation_costs_store(const char *state_dir, const struct agent_costs *costs);

#endif
