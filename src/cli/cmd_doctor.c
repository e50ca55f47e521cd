/* cmd_doctor.c - `strata doctor`: check and repair. */
#include "cli/base/cli.h"
#include "cli/files/git_records_setup.h"

struct examination {
    struct cli *c;
    unsigned bad;
};

static int visit_finding(void *arg, const strata_finding *f)
{
    static const char *const severities[] = {"ok", "note", "broken"};
    struct examination *x = arg;
    const char *severity = severities[f->severity < 2 ? f->severity : 2];
    const char *path = f->path != NULL ? f->path : "";
    x->bad += f->severity >= 2 && !f->fixed;
    if (x->c->json)
        return cli_append(x->c->list, json_pack("{s:s,s:o,s:o,s:b}", "severity", severity, "what",
                                                cli_string(f->what), "path", cli_string(path),
                                                "fixed", f->fixed));
    if (x->c->quiet && f->severity == 0)
        return 0;
    cli_put("%-7s%s", f->fixed ? "fixed" : severity, f->what);
    if (path[0] != '\0')
        cli_put(" (%s)", path);
    (void)putchar('\n');
    return 0;
}

static void visit_missing(void *arg, const char *what)
{
    const strata_finding f = {.severity = 1, .what = what};
    (void)visit_finding(arg, &f);
}

/* If damage blocks writes to the log, it must be repaired before the checks. Opening the log or
 * flushing it reveals such damage. */
static int repair_if_damaged(struct cli *c)
{
    strata_options options = cli_open_options(c);
    strata_error error = {0};
    strata *s = NULL;
    int code = strata_open(c->dir, &options, &s, &error);
    if (code == STRATA_OK && !strata_is_read_only(s)) {
        code = strata_check(s);
        error = *strata_last_error(s);
    }
    strata_close(s);
    if (code != STRATA_DAMAGED)
        return code == STRATA_OK ? 0 : cli_fail_with(c, code, &error);
    code = strata_repair(c->dir, &options, &error);
    if (code != STRATA_OK)
        return cli_fail_with(c, code, &error);
    cli_note(c, "the damaged end of the log was moved to quarantine; later records come back with "
                "`strata merge-state` from a copy that has them");
    return 0;
}

static int cmd_doctor(struct cli *c)
{
    bool fix = cli_given(c, &opt_fix);
    struct examination x = {.c = c};
    int status = fix ? repair_if_damaged(c) : 0;
    if (status == 0)
        status = cli_open(c);
    if (status != 0)
        return status;
    int code = strata_doctor(c->s, fix, visit_finding, &x);
    if (code != STRATA_OK && code != STRATA_DAMAGED)
        return cli_fail(c, code);
    git_records_check(c, visit_missing, &x);
    status = strata_code_exit(code);
    if (c->json) {
        int printed = cli_pack(c, "{s:b,s:O}", "healthy", code == STRATA_OK, "findings", c->list);
        return printed != 0 ? printed : status;
    }
    if (code == STRATA_OK)
        (void)puts("the workspace is in order");
    else
        (void)printf("%u %s to be repaired%s\n", x.bad, x.bad == 1 ? "thing has" : "things have",
                     fix ? " by a person" : "; try: strata doctor --fix");
    return status;
}

/* clang-format off */
const struct cli_command cli_doctor_commands[] = {
    {"doctor", "", 0, 0, {&opt_fix},
     "check the workspace, and repair it with --fix",
     "Reads all logs and compares them with the index. If something needs repair, the exit status "
     "is 1. --fix moves damaged parts aside, and never deletes them.",
     {{"strata doctor", "check"}, {"strata doctor --fix", "check and repair"}},
     cmd_doctor, 0},
    {0},
};
/* clang-format on */
