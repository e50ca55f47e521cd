/* cmd_quarantine.c - `strata quarantine`: what was set aside from the logs. */
#include "cli/base/cli.h"

#include <inttypes.h>

static const char *meaning(const char *kind)
{
    if (strcmp(kind, "changed") == 0)
        return "lines that another program changed";
    return strcmp(kind, "ledger") == 0 ? "a ledger that was replaced or damaged"
                                       : "the end of a log, cut off after a crash or in a repair";
}

static int put_entry(void *arg, const strata_quarantined *q)
{
    struct cli *c = arg;
    char stamp[OUT_STAMP_SIZE];
    if (!cli_list_next(c))
        return 1;
    out_stamp(q->time_ms, stamp);
    if (c->json)
        return cli_append(c->list, json_pack("{s:o,s:o,s:s,s:I,s:s}", "name", cli_string(q->name),
                                             "path", cli_string(q->path), "kind", q->kind, "bytes",
                                             (json_int_t)q->size, "time", stamp));
    return cli_done(c, q->name, "%s  %s  %s", q->name, stamp, meaning(q->kind));
}

static int cmd_quarantine_list(struct cli *c)
{
    return cli_listed(c, strata_quarantine_each(c->s, put_entry, c), NULL,
                      "nothing is in quarantine");
}

static int cmd_quarantine_show(struct cli *c)
{
    struct st_str text;
    int code = strata_quarantine_read(c->s, c->args[0], &text.p, &text.n);
    if (code != STRATA_OK)
        return cli_fail(c, code);
    if (c->json)
        return cli_pack(c, "{s:o,s:o}", "name", cli_string(c->args[0]), "text",
                        out_json_text(text.p, text.n));
    if (!st_is_terminal(stdout))
        return fwrite(text.p, 1, text.n, stdout) == text.n ? 0 : 1;
    while (text.n > 0) {
        struct st_str line = st_take_until(&text, '\n');
        out_put_text(stdout, line.p, line.n, 0);
        (void)putchar('\n');
    }
    return 0;
}

static int cmd_quarantine_restore(struct cli *c)
{
    bool dry_run = cli_given(c, &opt_dry_run);
    strata_quarantine_restored r;
    int code = strata_quarantine_restore(c->s, c->args[0], dry_run, &r);
    if (code != STRATA_OK)
        return cli_fail(c, code);
    if (r.others > 0)
        cli_note(c,
                 "it stays in quarantine, because it has more than facts; read it with `strata "
                 "quarantine show %s`, and then dismiss it",
                 c->args[0]);
    if (c->json)
        return cli_pack(c, "{s:o,s:b,s:I,s:I,s:I}", "name", cli_string(c->args[0]), "dry_run",
                        dry_run, "written", (json_int_t)r.written, "outdated",
                        (json_int_t)r.outdated, "others", (json_int_t)r.others);
    return cli_done(c, NULL, "%s %swritten again, %" PRIu64 " skipped: a later write exists",
                    say_count(r.written, "fact", "facts").text, dry_run ? "would be " : "",
                    r.outdated);
}

static int cmd_quarantine_dismiss(struct cli *c)
{
    int code = strata_quarantine_dismiss(c->s, c->args[0]);
    if (code != STRATA_OK)
        return cli_fail(c, code);
    if (c->json)
        return cli_pack(c, "{s:o}", "name", cli_string(c->args[0]));
    return cli_done(c, NULL, "%s is dismissed; its bytes stay in the state directory", c->args[0]);
}

/* clang-format off */
const struct cli_command cli_quarantine_commands[] = {
    {"quarantine list", "", 0, 0, {NULL},
     "list what was set aside from the logs",
     "A crash, a repair or `strata doctor --fix` may set bytes of a log aside. Strata never deletes "
     "them. Until you restore or dismiss them, `strata doctor` mentions them.",
     {{"strata quarantine list", "the names, with time and cause"}},
     cmd_quarantine_list, CLI_OPENS | CLI_READS},
    {"quarantine show", "NAME", 1, 1, {NULL},
     "print the text that was set aside", NULL,
     {{"strata quarantine show 00014df30e9a9dc4-1.changed", "its lines, as they were found"}},
     cmd_quarantine_show, CLI_OPENS | CLI_READS},
    {"quarantine restore", "NAME", 1, 1, {&opt_dry_run},
     "write the facts of a text in quarantine again",
     "The facts become new writes of yours, which reach all copies. If an attribute has a later "
     "write, Strata skips it. Strata never repeats counters, tasks, edits of files, or entries of "
     "the ledger. If NAME has only facts, Strata then dismisses it.",
     {{"strata quarantine restore 00014df30e9a9dc4-1.changed", "keep the changed values"}},
     cmd_quarantine_restore, CLI_OPENS},
    {"quarantine dismiss", "NAME", 1, 1, {NULL},
     "keep a text in quarantine, but stop mentioning it", NULL,
     {{"strata quarantine dismiss 00014df30e9a9dc4-1.changed", "it needs no more attention"}},
     cmd_quarantine_dismiss, CLI_OPENS},
    {0},
};
/* clang-format on */
