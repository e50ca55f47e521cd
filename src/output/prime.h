/* prime.h - what an agent has to know when it starts, in Markdown: `strata prime` and the tool. */
#ifndef ST_OUTPUT_PRIME_H
#define ST_OUTPUT_PRIME_H

#include <stdio.h>

#include "strata.h"

/* Whether the rules name MCP tools or commands. An agent usually knows only one kind. */
enum out_interface { OUT_TOOLS, OUT_COMMANDS };

/* A code of strata.h. The agent may be NULL. */
int out_prime(FILE *f, strata *s, const char *agent, uint64_t now_ms, enum out_interface interface);

#endif
