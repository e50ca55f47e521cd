/* hook.h - one call of `strata hook`. */
#ifndef ST_CLI_HOOK_H
#define ST_CLI_HOOK_H

#include "actions/remote/remote_step.h"
#include "frontends/cli/common/cli.h"
#include "runner/clients/client.h"

/* The exit status with which a hook refuses a tool call, or wakes an agent. */
#define HOOK_INTERRUPTS 2

/* The hook that pre-tool starts for a listed tool. It says with this status in place of 0 that it has
 * done its work, because no error of the program ends so. */
#define HOOK_LISTED_TOOL  "listed-tool"
#define HOOK_HAS_ANSWERED 40

struct hook {
    struct cli *c;
    const char *client;
    const struct hook_dialect *dialect; /* of that client */
    json_t *input, *arguments;          /* owned; either may be NULL */
    enum tool_kind tool;
    const char *tool_name; /* may be NULL */
    struct st_str
        added_text; /* of the visited file, if a patch gives all of it; otherwise p is NULL */
    bool is_listed; /* the tool must not run twice */
    bool is_before_call;
    uint64_t began_ms;
    bool is_ledger_remote; /* only known for a listed tool */
    const char *call;      /* the id of the tool call, or else the name of its tool; may be NULL */
    const char *parent;    /* of a sub-agent; else NULL */

    /* the answer */
    FILE *say; /* for the model */
    enum { HOOK_INFORMS, HOOK_STARTS, HOOK_REFUSES, HOOK_CONTINUES, HOOK_WAKES } verdict;
    bool rewritten; /* the arguments */
    json_t *memory; /* see hook_memory(); owned; may be NULL */
};

/* --- cmd_hook.c ------------------------------------------------------------------------------- */

/* step_run_at() for the hook's workspace. A client does not wait long, so the step is brief. */
int hook_run_step(struct hook *h, struct remote_request *step);

/* --- hook_memory.c ---------------------------------------------------------------------------- */

/* For OpenClaw: a new object with a text for MEMORY.md and one for USER.md, if other machines know more.
 * The plugin decides which sessions get them. NULL: there is nothing. */
json_t *hook_memory(struct hook *h);

/* --- hook_protocol.c: how the clients spell input and answer ---------------------------------- */

/* Finds the dialect, and reads standard input into h and h->c->session. */
void hook_read(struct hook *h);
/* The first member with one of these names that is a text and not empty, or NULL. */
const char *hook_text(const json_t *object, const char *names);
/* The member of the input with the dialect's `key`, or with the usual one if that is NULL. */
json_t *hook_member(const struct hook *h, const char *key, const char *usual);
/* Visits the files that the tool reads or edits. */
void hook_each_file(struct hook *h, void (*visit)(struct hook *h, const char *file));
/* Prints the answer to an event, and returns the exit status. */
int hook_answer(struct hook *h, const char *event, const char *text);

/* --- hook_tools.c ----------------------------------------------------------------------------- */

void hook_pre_tool(struct hook *h);
void hook_post_tool(struct hook *h);

/* --- hook_once.c, hook_once_deadline.c: listed tools ------------------------------------------ */

/* Asks the workspace. After an error, true for a successful call of a tool that is not the client's own. */
bool hook_once_is_listed(struct hook *h);
/* Begins the operation of the call, or refuses the call. */
void hook_once_begin(struct hook *h);
/* Refuses the call because of an error. Needs no workspace. */
void hook_once_fail(struct hook *h, const char *why);
/* How long the hook of a listed tool may take. */
uint64_t hook_once_time_ms(const struct hook *h);
/* Has a second process run pre-tool, prints its answer, and returns the exit status.
 * -1: there is no answer, and h has a refusal. */
int hook_once_supervise(struct hook *h);

void hook_once_report(struct hook *h);
/* Tells the agent that the outcome of its call is not recorded. Needs no workspace. */
void hook_once_tell_loss(struct hook *h, const char *why);
/* Ends the session's calls that the client has denied without a hook, and puts its other calls
 * without a report in doubt. */
void hook_once_close_all(struct hook *h);

/* --- hook_session.c --------------------------------------------------------------------------- */

/* In a job, sends the edits of shared files. False: one is left, and the answer says so. */
[[nodiscard]] bool hook_send_job_edits(struct hook *h);
void hook_session_start(struct hook *h);
void hook_stop(struct hook *h);
/* Agents may keep each other busy with messages. So none is woken while the workspace is paused. */
bool hook_is_paused(strata *s);
void hook_idle(struct hook *h);
void hook_session_end(struct hook *h);
/* The agent calls a tool: ends its idle hook, and gives it the rules that it still lacks. */
void hook_agent_works(struct hook *h);
/* A sub-agent of a session with a given name has that name too. Its start and end change nothing. */
bool hook_shares_name(const struct hook *h);
/* Gives the agent's name to the commands of the session, if the client has a way for that. */
void hook_tell_environment(const struct hook *h);

/* --- hook_waiting.c, hook_turn.c: the questions of OpenClaw's Gateway -------------------------- */

/* Opens c->s without an agent. */
bool hook_open_for_gateway(struct cli *c);
int hook_waiting(struct cli *c);
int hook_turn(struct cli *c);

/* --- hook_remote.c ---------------------------------------------------------------------------- */

bool hook_open_remote(struct hook *h, strata_error *error);
bool hook_may_be_listed_remotely(struct hook *h, bool is_before_call);
void hook_remote_session_start(struct hook *h);
void hook_remote_pre_tool(struct hook *h);
void hook_remote_post_tool(struct hook *h);

#endif
