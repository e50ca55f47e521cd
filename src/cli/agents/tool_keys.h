/* tool_keys.h - which once-only operation a call of a listed tool is. */
#ifndef ST_CLI_TOOL_KEYS_H
#define ST_CLI_TOOL_KEYS_H

#include "cli/agents/hook.h"

/* The evidence of an operation whose call certainly was not made begins with this. */
#define TOOL_CALL_NOT_MADE "the call was not made"

/* Texts live as long as the command. */
struct tool_keys {
    const char *arguments; /* all of them, in one spelling */
    const char *task;      /* NULL: the call has none */
    bool is_filtered;      /* the key holds only for the rule's window */
    const char *first;     /* the key of the first call with these key arguments */
    const char *variant;   /* the key of this call, if the first had other arguments */
    bool variant_waits;    /* it was proposed before, and has not run */
};

/* Returns a code of strata.h. */
int tool_keys_find(struct hook *h, const strata_once_tool *rule, struct tool_keys *out);
/* For a filtered call whose first key was pruned: goes on to the next keys. */
void tool_keys_skip(struct hook *h, struct tool_keys *keys);

/* The arguments with sorted members, so that their order makes no difference. */
const char *tool_arguments_text(struct hook *h);
bool tool_call_was_not_made(const strata_operation *o);

#endif
