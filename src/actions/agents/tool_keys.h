/* tool_keys.h - which once-only operation a call of a listed tool is. */
#ifndef ST_ACTIONS_TOOL_KEYS_H
#define ST_ACTIONS_TOOL_KEYS_H

#include "actions/dispatch/action.h"

/* The evidence of an operation whose call certainly was not made begins with this. */
#define TOOL_CALL_NOT_MADE "the call was not made"

/* A call of a tool, as its hook tells it. Texts are borrowed. */
struct tool_use {
    const char *name;
    const char *arguments; /* from tool_arguments_spelled() */
    const char *parent;    /* of a sub-agent; else NULL */
    const char *occasion;  /* that the client names; may be NULL */
};

/* Texts live as long as the call. */
struct tool_keys {
    const char *arguments; /* all of them, in one spelling */
    const char *task;      /* NULL: the call has none */
    bool is_filtered;      /* the key holds only for the rule's window */
    const char *first;     /* the key of the first call with these key arguments */
    const char *variant;   /* the key of this call, if the first had other arguments */
    bool variant_waits;    /* it was proposed before, and has not run */
};

/* Whether an argument that the rule names is missing, null or an empty text. */
bool tool_use_lacks_key(const struct tool_use *use, const strata_once_tool *rule);
/* Returns a code of strata.h. */
int tool_keys_find(struct action_call *call, const struct tool_use *use,
                   const strata_once_tool *rule, struct tool_keys *out);
/* The key under which exactly this call is in doubt, whatever its task or the rule was then. NULL: none. */
int tool_keys_find_doubt(struct action_call *call, const struct tool_use *use, const char **key);
/* For a filtered call whose first key was pruned: goes on to the next keys. */
void tool_keys_skip(struct action_call *call, struct tool_keys *keys);

/* The arguments with sorted members, so that their order makes no difference. The caller frees the
 * text, which is never NULL. */
char *tool_arguments_spelled(const json_t *arguments);
bool tool_call_was_not_made(const strata_operation *o);

#endif
