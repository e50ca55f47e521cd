/* client_openclaw.h - one workspace for all agents of an OpenClaw Gateway. */
#ifndef ST_CLI_CLIENT_OPENCLAW_H
#define ST_CLI_CLIENT_OPENCLAW_H

#include "cli/agents/client_setup.h"

/* Lines of <state>/wired. The first goes on with the work tree. */
#define OPENCLAW_HOME_LINE "openclaw-home "
#define OPENCLAW_SKIP_LINE "skip-heartbeats"

extern const struct cli_option opt_skip_heartbeats;
extern const char openclaw_script[], openclaw_manifest[];

/* Whether the work tree is OpenClaw's home, or lies in it. */
bool openclaw_is_home(struct cli *c, const char *tree);
/* Adds or removes the entries in openclaw.json, and the view of facts. False: a warning says why. */
bool openclaw_home_change(const struct client_place *at, bool add);
/* Asks about each queue and graph of OpenClaw's agents, and takes it in. */
void openclaw_offer_files(const struct client_place *at,
                          bool (*ask)(struct cli *c, const char *question));
/* Visits a warning for each HEARTBEAT.md that OpenClaw would remove. */
void openclaw_each_warning(struct cli *c, void (*visit)(void *arg, const char *what), void *arg);

/* `strata hook waiting`, in hook_waiting.c. */
int hook_waiting(struct cli *c);

#endif
