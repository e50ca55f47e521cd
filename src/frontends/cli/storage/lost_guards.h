/* lost_guards.h - tells a person which protections a restore or a repair has taken away. */
#ifndef ST_CLI_STORAGE_LOST_GUARDS_H
#define ST_CLI_STORAGE_LOST_GUARDS_H

#include "frontends/cli/common/cli.h"

/* Warns of each pause, rule and revocation that the state in `earlier_dir` has, and c->s lacks.
 * False: that state cannot be read, so nothing is known. */
bool cli_warn_of_lost_guards(struct cli *c, const char *earlier_dir);

/* Tells of each pause, rule and revocation that this entry of the quarantine has, and c->s lacks. */
void cli_quarantined_guards_each(struct cli *c, const char *name,
                                 void (*visit)(void *arg, const char *what), void *arg);

#endif
