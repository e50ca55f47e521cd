/* prime.h - what Strata tells an agent by itself: at its start, and while it works. */
#ifndef ST_OUTPUT_PRIME_H
#define ST_OUTPUT_PRIME_H

#include <stdio.h>

#include "actions/output/interface.h"
#include "strata.h"

/* The clients of names that a shell cannot find by itself: from `prime`, and of an MCP connection. */
#define OUT_CLIENT_PLAIN "agent"
#define OUT_CLIENT_MCP   "mcp"

/* A code of strata.h. The agent may be NULL. */
int out_prime(FILE *f, strata *s, const char *agent, uint64_t now_ms, enum out_interface interface);
/* The rules for a directory that several agents share, without the commands that are refused if this
 * replica is not the coordinator. An agent of `run` has its rules from the start, and gets "". */
const char *out_company_rules_here(strata *s, enum out_interface interface);
/* The messages that the handle's agent has not been told of, each after a newline. */
void out_new_messages(FILE *f, strata *s, enum out_interface interface);
/* Text that Strata did not write: in quotes, on one line, and cut after about `max` bytes. */
void out_put_quoted(FILE *f, const char *text, size_t max);

/* Two lines about the files that Strata shares in this worktree; nothing if there are none. */
int out_put_shared_files(FILE *f, strata *s);

#endif
