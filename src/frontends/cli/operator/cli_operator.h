/* cli_operator.h - what the commands for the person in charge share. */
#ifndef ST_CLI_OPERATOR_H
#define ST_CLI_OPERATOR_H

#include "frontends/cli/common/cli.h"

/* --- log_timeline.c --------------------------------------------------------------------------- */

extern const struct cli_option opt_follow, opt_since_cursor, opt_timeline, opt_log_by, opt_log_task,
    opt_log_file, opt_log_patch, opt_log_key, opt_log_kind, opt_log_until, opt_log_before,
    opt_log_hide_internal;

/* Whether `log` has an option that only the timeline knows. */
bool cli_wants_timeline(const struct cli *c);
int cli_timeline(struct cli *c);
int cli_log_patches(struct cli *c);

/* --- landing_audit.c -------------------------------------------------------------------------- */

int cli_audit_landing(struct cli *c);

/* --- answer.c --------------------------------------------------------------------------------- */

extern const struct cli_option opt_case; /* valid with every command */

/* With --case, fails unless the case is open. Close *turn after the command. */
int cli_take_turn(struct cli *c, int *turn);

#endif
