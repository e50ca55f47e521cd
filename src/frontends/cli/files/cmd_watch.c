/*
 * cmd_watch.c - strata watch: records edits at once.
 */
#include "api/internal/sync_service.h"
#include "frontends/cli/common/cli.h"

/* Heartbeats cause no file events, so the views are checked this often. Milliseconds. */
#define WATCH_MS 15000

static int report(struct cli *c, const strata_files_result *r)
{
    char stamp[OUT_STAMP_SIZE];
    if (r->taken_in == 0 && r->written == 0)
        return 0;
    out_stamp(out_now_ms(), stamp);
    if (c->json)
        return cli_json_line(c,
                             json_pack("{s:s,s:I,s:I}", "time", stamp, "taken_in",
                                       (json_int_t)r->taken_in, "written", (json_int_t)r->written));
    (void)printf("%s %zu recorded, %zu written\n", stamp, r->taken_in, r->written);
    return 0;
}

static int cmd_watch(struct cli *c)
{
    int status = cli_open(c);
    if (status == 0)
        (void)st_files_announce_service(c->s); /* until the process ends */
    while (status == 0) {
        bool all = false;
        strata_files_result r = {0};
        int code = strata_files_wait(c->s, WATCH_MS, &all);
        if (code != STRATA_OK && code != STRATA_TIMEOUT)
            return cli_fail(c, code);
        code = strata_files_update(c->s, all ? STRATA_FILES_ALL : 0, &r);
        if (code != STRATA_OK)
            return cli_fail(c, code);
        status = report(c, &r);
        cli_notices(c);
        if (fflush(stdout) != 0)
            break; /* the reader has gone */
    }
    return status;
}

/* clang-format off */
const struct cli_command cli_watch_commands[] = {
    {"watch", "", 0, 0, {NULL}, "record edits as they happen, and keep the views up to date",
     "Runs until you stop it. It prints a line whenever it records an edit or writes a file; with "
     "--json, one JSON object per line. If a program truncates a tracked file and closes it, that "
     "counts as an edit too. To get the earlier text back, run `strata revert FILE --to TIME`.",
     {{"strata watch", "in a terminal of its own"}}, cmd_watch, CLI_ENDLESS},
    {0},
};
/* clang-format on */
