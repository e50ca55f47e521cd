/* cmd_prime.c - `strata prime`; output/prime.c has the text. */
#include "cli/base/cli.h"
#include "output/prime.h"

#include <stdlib.h>

static int cmd_prime(struct cli *c)
{
    char *text = NULL;
    size_t size = 0;
    /* Where the commands cannot write, the tools of the session can. */
    enum out_interface interface = strata_is_read_only(c->s) ? OUT_TOOLS : OUT_COMMANDS;
    FILE *f = c->json ? open_memstream(&text, &size) : stdout;
    int code = f != NULL ? out_prime(f, c->s, c->agent, out_now_ms(), interface) : STRATA_NO_MEMORY;
    if (c->json && f != NULL)
        (void)fclose(f);
    int status =
        code != STRATA_OK ? cli_fail(c, code)
        : c->json ? cli_pack(c, "{s:s?,s:o}", "agent", c->agent, "text", out_json_text(text, size))
                  : 0;
    free(text);
    return status;
}

/* clang-format off */
const struct cli_command cli_prime_commands[] = {
    {"prime", "", 0, 0, {NULL},
     "print what an agent needs to know when it starts",
     "Prints, in Markdown, the agent's unfinished task with its last checkpoint, its messages, "
     "the ready tasks, what is pending, and the rules of the workspace.",
     {{"strata prime --agent ann", "for ann"}},
     cmd_prime, CLI_READS | CLI_OPENS},
    {0},
};
/* clang-format on */
