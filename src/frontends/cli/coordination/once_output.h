/* once_output.h - saving a long standard output in parts, and joining them (engine/strong/rules/once_result.h). */
#ifndef ST_CLI_ONCE_OUTPUT_H
#define ST_CLI_ONCE_OUTPUT_H

#include "engine/strong/rules/once_result.h"
#include "strata.h"

/* Shortens kept->out to what fits the result, saves the rest, and sets kept->cut. `token` 0: it saves nothing. */
void once_output_save(strata *s, const char *key, uint64_t token, struct st_once_result *kept);
/* Appends the parts of that run. STRATA_NOT_FOUND, without an error in the handle: one was pruned. */
int once_output_load(strata *s, uint64_t token, struct st_buf *out);

#endif
