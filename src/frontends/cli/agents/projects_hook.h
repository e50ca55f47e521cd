/* projects_hook.h - the hook in Claude Code's settings by which `share --clients` finds later projects. */
#ifndef ST_CLI_PROJECTS_HOOK_H
#define ST_CLI_PROJECTS_HOOK_H

#include "frontends/cli/agents/client_setup.h"

/* `root` is Claude Code's home. */
struct client_file projects_hook_file(struct cli *c, const char *root);
enum client_entries projects_hook_state(struct cli *c, const char *root);
/* Why new memory does not travel from the open workspace, with the remedy. NULL: nothing is wrong. */
const char *projects_hook_trouble(struct cli *c);

#endif
