/* prime.h - what an agent has to know when it starts, in Markdown: `strata prime` and the tool. */
#ifndef ST_OUTPUT_PRIME_H
#define ST_OUTPUT_PRIME_H

#include <stdio.h>

#include "strata.h"

/* In which words the rules are: who has tools does not know the commands, and the other way round. */
enum out_interface { OUT_TOOLS, OUT_COMMANDS };

/* A code of strata.h. agent NULL: nobody in particular. */
int out_prime(FILE *f, strata *s, const char *agent, uint64_t now_ms, enum out_interface interface);

#endif
