/*
 * client.h - the agents' clients: programs such as Claude Code and Codex, in which a model works.
 *
 * All about one client stands in one file, such as claude.c, which ends with its `struct client`.
 * client_table.h lists these rows. Other code asks a row, and compares no client's name.
 *
 * Strata meets a client in three ways. A client may lack the second or the third.
 *
 *   settings   `init --agents` writes files and runs the client's commands, so that the client finds
 *              Strata's MCP server and hooks. See client_settings.h; cli/agents applies them.
 *   hooks      In a session, the client calls `strata hook` at its start, around each tool call and
 *              at its end. The row says how it differs from the usual form: see hook_dialect.h.
 *   headless   `strata run` starts it without a person. The row gives its options and permissions
 *              (headless_command.h), and reads from its output the answer, an error or a usage limit
 *              (headless_result.h), the costs (agent_costs.h), and the transcript (transcript.h).
 *
 * A person's own script may start any client. So output is read with the events and costs of all
 * rows, whichever command printed it.
 *
 * Two things stand outside, because code below this folder needs them. The library offers
 * strata_session_find() to other programs, so api/coordination/agent_clients.c has the variables that name
 * a session. And frontends/mcp/session.c reads the session from a call of Codex.
 *
 * docs/internals/adding-a-client.md says how to add a client.
 */
#ifndef ST_CLIENTS_CLIENT_H
#define ST_CLIENTS_CLIENT_H

#include "actions/output/json.h"
#include "runner/clients/agent_costs.h"
#include "runner/clients/client_settings.h"
#include "runner/clients/client_table.h"
#include "runner/clients/headless_command.h"
#include "runner/clients/headless_result.h"
#include "runner/clients/hook_dialect.h"
#include "runner/clients/transcript.h"

#define CLIENT_VARIABLES_MAX 3

/* Each list ends with an empty entry. Only `name` and `parts` are needed. */
struct client {
    const char *name; /* in `run NAME`, in `hook --client NAME`, and in the names of its agents */
    /* The client sets these for its commands, so they show that no person is calling. */
    const char *agent_variables[CLIENT_VARIABLES_MAX + 1];

    /* What <NAME> means in a path: the value of the variable, or else this path below $HOME. */
    struct {
        const char *variable, *in_home;
    } directory;
    const struct client_part *parts;
    const struct client_file *plugin_files; /* its files in <state>/plugin */
    const struct client_home *home;

    struct hook_dialect hooks;

    /* Adds what stands between the program NAME and the person's arguments. NULL: `run` does not
     * start this client. */
    void (*add_options)(struct headless_words *argv, const struct headless_request *request);
    /* The same for a request that only reads. NULL: no option keeps this client from writing, so
     * `plan` does not start it. */
    void (*add_reading_options)(struct headless_words *argv,
                                const struct headless_request *request);
    const char *sandbox_options; /* those that `rules` has too, with spaces between; may be NULL */
    const char *default_setting; /* NAME=VALUE, unless the user has set NAME; may be NULL */
    const char *limit_option;    /* takes the dollars at which it stops itself; may be NULL */
    /* What tells its accounts apart. The lists have spaces between their words. */
    struct {
        const char *variables;
        const char *file;    /* of JSON, below `directory`; may be NULL */
        const char *members; /* of that file, as in a.b */
    } account;
    /* Under the rule --confine. The lists have spaces between their words; for the forms of paths, see
     * runner/worktrees/sandbox_view.c. All else that the client writes to the home is gone when it ends. */
    struct {
        const char *option;  /* allows any command; NULL: the client does so by itself */
        const char *rivals;  /* if the person passes one of these options, that one is left out */
        const char *setting; /* NAME=VALUE that this also needs; may be NULL */
        bool nests;          /* without the option, it starts a bubblewrap of its own */
        const char *folder;  /* it reads all that is in there, except: */
        const char *
            scratch; /* patterns for its own state there, which starts empty so that it can be written */
        const char *reads;            /* its other settings */
        const char *writes;           /* its login and conversations; a folder ends with a slash */
        const char *variables;        /* which it gets, although they look like a login */
        const char *project_settings; /* files in the project that may name the user's hooks */
        /* Environment variables, or words of its settings, that choose each cloud for its model. */
        const char *aws, *google, *azure;
    } confined;
    struct permission_form permission; /* zeroed: it needs no rule for a command */
    const struct headless_event *events;
    /* Puts what a person wants to read of an event into the transcript. False: the event is not
     * of this client. A client that `run` starts has this, and `resume`. */
    bool (*tell)(struct transcript *t, const json_t *event);
    const char *resume; /* with the id of a conversation behind it, the command that resumes that */
    const struct cost_source *costs;
    /* For a client that reports running totals. It sees each event, and may correct its costs. It
     * returns the conversation whose totals they are, or NULL if they are no totals. */
    struct cost_conversation *(*read_totals)(struct agent_costs *a, json_t *event,
                                             struct event_costs *e);
};

#define CLIENT_DECLARE(name, title, is_run, has_hooks) extern const struct client client_##name;
CLIENT_TABLE(CLIENT_DECLARE, CLIENT_DECLARE)

/* In the table's order, then NULL. */
extern const struct client *const clients[];

/* NULL: no client has this name. */
const struct client *client_named(const char *name);
/* The parts of all clients, one after the other. NULL: the index is past the last. */
const struct client_part *client_part_at(size_t index);
/* One of the `agent_variables` that is set, or NULL. */
const char *client_agent_variable(void);
/* A checksum of all that chooses the account of the client with these arguments. 0: nothing does. A
 * user's own command (NULL) may start any client, so those of all clients count. */
uint64_t client_account(const struct client *client, const char *const *arguments);

#endif
