/* hook.h - one call of `strata hook`. */
#ifndef ST_CLI_HOOK_H
#define ST_CLI_HOOK_H

#include "cli/base/cli.h"

/* The exit status with which a hook refuses a tool call, or wakes an agent. */
#define HOOK_INTERRUPTS 2

enum hook_tool { HOOK_OTHER, HOOK_READS, HOOK_EDITS, HOOK_SHELL, HOOK_ASKS, HOOK_STRATA };

struct hook {
    struct cli *c;
    const char *client;
    json_t *input, *arguments; /* owned; either may be NULL */
    enum hook_tool tool;
    const char *call;   /* the id of the tool call, or else the name of its tool; may be NULL */
    const char *parent; /* of a sub-agent; else NULL */

    /* the answer */
    FILE *say; /* for the model */
    enum { HOOK_INFORMS, HOOK_STARTS, HOOK_REFUSES, HOOK_CONTINUES, HOOK_WAKES } verdict;
    bool rewritten; /* the arguments */
};

/* --- hook_protocol.c: how the clients spell input and answer ---------------------------------- */

/* Reads standard input into h and h->c->session. */
void hook_read(struct hook *h);
bool hook_is(const struct hook *h, const char *client);
/* Visits the files that the tool reads or edits. */
void hook_each_file(struct hook *h, void (*visit)(struct hook *h, const char *file));
/* Prints the answer to an event, and returns the exit status. */
int hook_answer(struct hook *h, const char *event, const char *text);

/* --- hook_tools.c ----------------------------------------------------------------------------- */

void hook_pre_tool(struct hook *h);
void hook_post_tool(struct hook *h);

/* --- hook_session.c --------------------------------------------------------------------------- */

void hook_session_start(struct hook *h);
void hook_stop(struct hook *h);
void hook_idle(struct hook *h);
void hook_session_end(struct hook *h);
/* The agent calls a tool: ends its idle hook, and gives it the rules that it still lacks. */
void hook_agent_works(struct hook *h);

#endif
