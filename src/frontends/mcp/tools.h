/* tools.h - the tools of `strata mcp`, by what they are about. */
#ifndef ST_MCP_TOOLS_H
#define ST_MCP_TOOLS_H

#include "frontends/mcp/session.h"

/* tools_fact.c */
extern const struct mcp_field fact_set_input[], fact_search_input[], fact_search_output[];
int tool_fact_set(struct mcp_call *call);
int tool_fact_search(struct mcp_call *call);
/* Every attribute of an entity, for resources. */
int tool_put_entity(FILE *f, strata *s, const char *entity);

/* tools_prime.c */
extern const struct mcp_field prime_input[];
int tool_prime(struct mcp_call *call);
/* Whether the caller has no name of its own, and so may be one agent with others. */
bool tool_caller_is_nameless(const struct mcp_call *call);
/* Tells such a caller how to become an agent of its own. */
void tool_offer_name(struct mcp_call *call);

/* tools_task.c */
extern struct mcp_field add_input[];
extern const struct mcp_field next_input[], update_input[], plan_input[];
extern const struct mcp_field answer_output[], id_output[], next_output[];
/* Adds the bounds and the plain fields of the library's table to add_input. */
void tool_add_complete_input(void);
int tool_add(struct mcp_call *call);
int tool_next(struct mcp_call *call);
int tool_update(struct mcp_call *call);
int tool_plan(struct mcp_call *call);
/* One task, whole. */
void tool_put_task(FILE *f, const strata_task_details *d);

/* tools_message.c, tools_once.c, tools_reserve.c */
extern const struct mcp_field message_input[], once_begin_input[], once_begin_output[];
extern const struct mcp_field once_report_input[], reserve_input[];
/* Acknowledges the messages in `read` (may be NULL), and answers with the rest. */
int tool_inbox(struct mcp_call *call, const json_t *read);
int tool_message(struct mcp_call *call);
int tool_once_begin(struct mcp_call *call);
int tool_once_report(struct mcp_call *call);
int tool_reserve(struct mcp_call *call);

#endif
