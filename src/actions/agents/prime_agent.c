/* prime_agent.c - the action `prime`; actions/output/summaries/prime.c has its text. */
#include "actions/dispatch/action.h"

#include <stdlib.h>

static int put_prime(struct action_call *call, FILE *f)
{
    /* Where commands cannot write, the tools of the session can. So the advice then names those. */
    enum out_interface interface = call->caller.interface;
    if (strata_is_read_only(call->s))
        interface = OUT_TOOLS;
    return out_prime(f, call->s, call->caller.agent, out_now_ms(), interface);
}

static int prime(struct action_call *call)
{
    if (call->out != NULL)
        return put_prime(call, call->out);

    char *text = NULL;
    size_t size = 0;
    FILE *f = open_memstream(&text, &size);
    out_need_memory(f != NULL);
    int code = put_prime(call, f);
    out_need_memory(fclose(f) == 0);

    if (code == STRATA_OK)
        code = action_pack(call, "{s:s?,s:o}", "agent", call->caller.agent, "text",
                           out_json_text(text, size));
    free(text);
    return code;
}

/* The command line first gives a caller without a name an unused one. So it has a plain command of
 * this name, which then runs the action: frontends/cli/cmd_prime.c. */
const struct action prime_actions[] = {
    {
        .name = "prime",
        .offered = TO_MCP | TO_HTTP,
        .needs = RIGHT_ALL_CHANNELS,
        .reads = true,
        .run = prime,
        .summary = "print what an agent needs to know when it starts",
    },
    {0},
};
