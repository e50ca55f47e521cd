/* headless_command.h - the command that runs an agent's client without a person. */
#ifndef ST_HEADLESS_COMMAND_H
#define ST_HEADLESS_COMMAND_H

#include "clients/agent_costs.h"

enum headless_client {
    HEADLESS_OTHER, /* any command of the person's */
    HEADLESS_CLAUDE,
    HEADLESS_CODEX,
    HEADLESS_GEMINI,
    HEADLESS_OPENCODE,
    HEADLESS_COPILOT,
    HEADLESS_CLIENTS
};

#define HEADLESS_NAMES "claude, codex, gemini, opencode or copilot"

/* HEADLESS_OTHER if no client has this name. */
enum headless_client headless_client_named(const char *name);
/* Whether the client prints its cost in this measure. Of HEADLESS_OTHER, nothing is known. */
bool headless_client_reports(enum headless_client client, enum cost_measure measure);

/* All strings are borrowed. */
struct headless_request {
    enum headless_client client;
    const char *check;     /* the check's command; NULL or "": none */
    const char *directory; /* where the command will run */
    bool review;           /* it judges work, and so needs no right to edit */
    bool is_opencode_2;
    const char *state_dir;        /* Strata's, which a sandbox has to leave writable */
    const char *const *arguments; /* the person's, ended by NULL; HEADLESS_OTHER: the command */
};

/* Both lists end with NULL. The command reads its brief from standard input, and works in its
 * current directory. */
struct headless_command {
    char **argv;
    char **environment; /* "NAME=VALUE", to add to the process's own */
};

/* Ends the process if there is no memory. */
struct headless_command headless_command_make(const struct headless_request *request);
void headless_command_release(struct headless_command *command);

#endif
