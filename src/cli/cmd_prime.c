/* cmd_prime.c - `strata prime`; output/prime.c has the text. */
#include "cli/cli.h"
#include "output/prime.h"

#include <stdlib.h>

int cmd_prime(struct cli *c)
{
    char *text = NULL;
    size_t size = 0;
    int status = cli_open(c);
    if (status != 0)
        return status;
    /* Where the commands cannot write, the tools of the session can. */
    enum out_interface interface = strata_is_read_only(c->s) ? OUT_TOOLS : OUT_COMMANDS;
    FILE *f = c->json ? open_memstream(&text, &size) : stdout;
    int code = f != NULL ? out_prime(f, c->s, c->agent, cli_now(c), interface) : STRATA_NO_MEMORY;
    if (c->json && f != NULL)
        (void)fclose(f);
    status = code != STRATA_OK ? cli_fail(c, code)
             : c->json         ? cli_json(c, json_pack("{s:s?,s:o}", "agent", c->agent, "text",
                                                       out_json_text(text, size)))
                               : 0;
    free(text);
    return status;
}
