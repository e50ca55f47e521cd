/* uninit_leftovers.h - `uninit` names what Strata has left, and offers to remove what holds no work. */
#ifndef ST_CLI_UNINIT_LEFTOVERS_H
#define ST_CLI_UNINIT_LEFTOVERS_H

#include "frontends/cli/common/cli.h"
#include "runner/scheduler/leftovers.h"

extern const struct cli_option opt_clean;

/* Lists the things as --json has them; with --clean, it removes the spare ones. See cli_array(). */
json_t *uninit_leftovers_read(struct cli *c);
/* Whether it has only things like the files of other projects, which are not this one's to undo. */
bool uninit_leftovers_only_stay(const json_t *things);
/* Prints that list. If some may go, it asks a person, or else names the option. */
void uninit_leftovers_offer(struct cli *c, const json_t *things);

/* For `clean` too. The first appends to such a list. The last prints those with a state, and counts them. */
void leftovers_note(void *things, const struct leftover *thing);
bool leftover_has_state(const json_t *thing, enum leftover_state state);
size_t leftovers_put(const json_t *things, enum leftover_state state, const char *heading);

#endif
