/* cli_host.c - the command line as the host of landing and the runner; see runner/host/host.h. */
#include "frontends/cli/common/cli.h"

#include "runner/host/retrying.h"

static void tell(struct host *h, bool is_warning, const char *text)
{
    if (is_warning)
        cli_warn(h->front_end, "%s", text);
    else
        cli_note(h->front_end, "%s", text);
}

static int fail(struct host *h, int code, const char *hint, const char *text)
{
    return cli_error(h->front_end, code, hint, "%s", text);
}

static void show_notices(struct host *h)
{
    cli_notices(h->front_end);
}

static void update_files(struct host *h)
{
    struct cli *c = h->front_end;
    c->files_scanned_ms = 0; /* Git has written files since */
    cli_update_files(c);
}

struct host *cli_host(struct cli *c)
{
    c->host = (struct host){.s = c->s,
                            .dir = c->dir,
                            .open_options = cli_open_options(c),
                            .texts = &c->texts,
                            .output_error = &c->output_error,
                            .front_end = c,
                            .tell = tell,
                            .fail = fail,
                            .show_notices = show_notices,
                            .update_files = update_files};
    return &c->host;
}

/* The first write after a restart needs room. A handle that found none stays read-only. */
int cli_open_with_room(struct cli *c)
{
    while (cli_open(c) == 0 && c->s != NULL && strata_is_read_only(c->s) &&
           strata_check(c->s) == STRATA_NO_SPACE &&
           host_try_again(cli_host(c), STRATA_NO_SPACE, 0, 0)) {
        strata_close(c->s);
        c->s = NULL;
    }
    return c->status;
}

int cli_refuse_program(struct cli *c, const char *program, int error)
{
    if (error != 0)
        cli_refuse(c, st_machine_failed(error) ? STRATA_IO : STRATA_USAGE, NULL,
                   "cannot run %s: %s", program, strerror(error));
    return c->status;
}
