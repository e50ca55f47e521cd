/*
 * hook_dialect.h - how a client's hooks differ from the usual ones.
 *
 * Usually a hook reads one JSON object with `session_id`, `tool_name`, `tool_input` and
 * `tool_response`. It answers with `hookSpecificOutput`. To refuse a call or to wake the agent, it
 * prints to standard error and exits with 2. A member that is 0 or NULL means this usual form.
 */
#ifndef ST_CLIENTS_HOOK_DIALECT_H
#define ST_CLIENTS_HOOK_DIALECT_H

#include "runner/clients/client_settings.h"

/* TOOL_ASKS waits for a person, as the prompt does. */
enum tool_kind {
    TOOL_OTHER,
    TOOL_READS,
    TOOL_EDITS,
    TOOL_SHELL,
    TOOL_ASKS,
    TOOL_STRATA,
    TOOL_KINDS
};

enum tool_outcome { TOOL_DONE, TOOL_FAILED, TOOL_DENIED };
enum transcript_says { SAYS_NOTHING, SAYS_DENIED, SAYS_ENDED };

struct hook_dialect {
    /* The names of its tools, with spaces between them. Those of TOOL_STRATA are prefixes. */
    const char *tools[TOOL_KINDS];
    const char *tool_key, *arguments_key, *response_key; /* of the input */
    const char *own_argument; /* the client adds it to every call, so it tells no two calls apart */

    const char *project_variable; /* names the directory where the session began */
    const char *exports_variable; /* names a file whose `export` lines reach the session's shell */
    const char *foreign_plugin_variable; /* set while it runs a hook of another client's plugin */

    unsigned timeout_s; /* of a hook, if Strata's settings set none; 0: CLIENT_HOOK_S */

    bool starts_with_plain_text;       /* the answer to session-start is no JSON */
    bool is_refused_by_answer;         /* and not by the exit status */
    bool takes_no_text_before_call;    /* so a warning has to follow the call */
    bool hides_end_of_call;            /* post-tool may never come */
    bool names_caller_to_server;       /* an MCP call says which session or sub-agent makes it */
    bool shares_shell_with_sub_agents; /* their commands have the parent's variables */

    /* A text for the model, and new arguments for the tool. Both are borrowed, and may be NULL. */
    json_t *(*make_answer)(const char *text, json_t *arguments);
    /* What the response says beside the usual signs of an error. It may be NULL. */
    enum tool_outcome (*outcome_of)(const json_t *response);
    /* For a client that runs no hook after it has denied a call: what one line of its transcript
     * says about that call. `entry` may be NULL. */
    enum transcript_says (*read_transcript)(const json_t *entry, const char *call);
    /* For a client that an exit status does not wake. The command borrows both texts. */
    struct client_command (*wake_command)(const char *session, const char *text);
};

/* The usual one if no client has this name. */
const struct hook_dialect *hook_dialect_of(const char *client);

/* Whether the client's transcript shows that it has not made the call. The hook began at `began_ms`,
 * on ST_CLOCK_AWAKE. */
bool hook_transcript_denies(const struct hook_dialect *dialect, const char *path, const char *call,
                            uint64_t began_ms);

/* Clients adopt each other's tools and variables. So these three ask all rows, whoever calls. */
enum tool_kind hook_tool_kind(const char *name); /* `name` may be NULL */
const char *hook_project_dir(void);              /* NULL: no variable names it */
bool hook_is_in_foreign_plugin(void);

#endif
