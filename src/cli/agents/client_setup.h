/*
 * client_setup.h - what agents' clients need to find Strata: `init --agents`, and undoing it.
 *
 * <state>/plugin is one directory for Claude Code, Codex and OpenClaw; <state>/wired has a line for
 * each thing outside of the state directory that was changed: "client NAME", "client NAME MARKET
 * TREE" (of one work tree), "file PATH". Clients without work trees have one entry for all
 * workspaces of a user: a directory of the user lists the workspaces that need it
 * (client_shared.c).
 */
#ifndef ST_CLI_CLIENT_SETUP_H
#define ST_CLI_CLIENT_SETUP_H

#include "cli/base/cli.h"

/* The result: arrays of texts, from cli_array(). */
struct client_report {
    json_t *changes; /* lines of <state>/wired; of `uninit`: what was undone */
    json_t *left;    /* commands that are left to do (--dry-run: that would be asked for) */
    json_t *shared;  /* lines that other workspaces have, too: the client keeps its entry */
    json_t *missing; /* clients that are not installed */
};

/* Writes the plugin, asks before it calls a client's own program, says what is left to do. With
 * --dry-run only says so. */
int client_setup_add(struct cli *c, const strata_init_result *made, struct client_report *report);
/* Undoes client_setup_add(). */
int client_setup_remove(struct cli *c, const char *state_dir, struct client_report *report);

/* client_plugin.c */
int client_plugin_write(struct cli *c, const char *state_dir, const char *market);
void client_plugin_remove(struct cli *c, const char *state_dir, json_t *list);

/* client_shared.c: which workspaces of this user need a client's shared entry. */
/* False with errno. */
bool client_shared_add(struct cli *c, const char *client, const strata_init_result *made);
/* Takes this workspace off the list. Returns the state directory of another one, or NULL. */
const char *client_shared_remove(struct cli *c, const char *client, const char *state_dir);

#endif
