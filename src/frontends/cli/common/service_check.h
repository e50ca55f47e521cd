/* service_check.h - whether this replica really syncs in the background, and what to do if it does not. */
#ifndef ST_CLI_SERVICE_CHECK_H
#define ST_CLI_SERVICE_CHECK_H

#include "frontends/cli/common/cli.h"

/* `kind` names the warning in JSON. The text has the remedy. */
typedef void service_warn(void *arg, const char *kind, const char *text);

/* `is_expected`: the replica needs a service, even if it has no unit. */
void service_check(struct cli *c, bool is_expected, service_warn *warn, void *arg);
/* Whether a service of this program has synced. It waits a few seconds for one that is starting. */
bool service_await_round(struct cli *c);
/* Names each sync unit of this user whose folder is gone. It needs no workspace. */
void service_check_orphans(struct cli *c, void (*warn)(void *arg, const char *text), void *arg);

#endif
