/* once_output.h - saving a long standard output in parts, and joining them (engine/strong/rules/once_result.h). */
#ifndef ST_CLI_ONCE_OUTPUT_H
#define ST_CLI_ONCE_OUTPUT_H

#include "engine/strong/rules/once_result.h"
#include "strata.h"

/* Shortens kept->out to what fits the result, and sets kept->cut. Returns the rest, if that is to be saved. */
struct st_str once_output_split(struct st_once_result *kept, bool may_continue);
/* Saves that rest for the run with this fencing token. After an error, call it again, or mark the output as cut. */
[[nodiscard]] int once_output_save(strata *s, const char *key, uint64_t token, struct st_str rest);
/* Appends the parts of that run. STRATA_NOT_FOUND, without an error in the handle: one was pruned. */
int once_output_load(strata *s, uint64_t token, struct st_buf *out);

#endif
