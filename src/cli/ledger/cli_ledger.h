/* cli_ledger.h - what the commands of the ledger share with each other and with later folders. */
#ifndef ST_CLI_LEDGER_H
#define ST_CLI_LEDGER_H

#include "cli/base/cli.h"
#include "output/evidence.h"

/* What `once` and `op begin` share: --key, --class, --valid-for, --needs-approval, --private.
 * `command` describes the action. */
strata_op_request cli_op_request(struct cli *c, const char *command);
extern const struct cli_option opt_private;
/* --token. `list`: the command that shows the token; NULL: none. */
uint64_t cli_token(struct cli *c, const char *list);
/* --result of an operation; a long result is cut, with a warning. */
struct st_str cli_result(struct cli *c);
/* Prints the data, or the error if `code` is not STRATA_OK. Takes the data. */
int cli_json_or_fail(struct cli *c, int code, json_t *data);
/* Prints lines that a command wrote, with control characters spelled out. */
void cli_put_output(struct st_str text);
/* One line about an operation. */
void cli_put_operation(const strata_operation *o);
/* Ends a command about a lock or reservation. With --json, prints the first argument as the member
 * `what`, the token and `held`. */
int cli_held(struct cli *c, int code, const char *what, uint64_t token, bool held);
/* Whether another agent holds the paths exclusively, in the requested work tree. */
bool cli_is_refused(const struct cli *c, const strata_reservation *r);
/* Warns if the reservation belongs to another work tree. */
void cli_warn_elsewhere(struct cli *c, const strata_reservation *r);
/* Whether cli_need_person() would accept the caller. */
bool cli_is_person(void);
/* For commands that a person's script may run, too. */
void cli_refuse_agents(struct cli *c);
/* Refuses (exit 4) where the environment says that an agent is calling, or without a terminal; else
 * returns --by, or the user's name. */
const char *cli_need_person(struct cli *c);
/* For commands that read the ledger. If another copy decides, notes that the data may be old. Fails
 * as unavailable instead if this copy has no ledger, or if `only` current data will do. */
int cli_known_here(struct cli *c, bool only);
/* log --ops: the last `limit` entries, or, with since, the first after a position. */
int cli_log_ops(struct cli *c, size_t limit, bool since, uint64_t after);

#endif
