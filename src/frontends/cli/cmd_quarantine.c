/* cmd_quarantine.c - `strata quarantine`: what was set aside from the logs. */
#include "actions/pending/cases.h"
#include "api/internal/service_recovery.h"
#include "frontends/cli/common/cli.h"
#include "frontends/cli/coordination/cli_ledger.h"

#include <inttypes.h>

static const char *meaning(const char *kind)
{
    if (strcmp(kind, "changed") == 0)
        return "lines that another program changed";
    return strcmp(kind, "ledger") == 0
               ? "a ledger that was replaced or damaged"
               : "the end of a log, cut off after a crash, or in a repair or recovery";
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

static int show_ledger(struct cli *c, const char *name)
{
    json_auto_t *operations = NULL;
    int code = cases_lost_operations(c->s, name, &operations);
    if (code != STRATA_OK)
        return cli_fail(c, code);
    if (c->json)
        return cli_pack(c, "{s:o,s:O}", "name", cli_string(name), "operations", operations);

    for (size_t i = 0; i < json_array_size(operations); i++) {
        json_auto_t *line = case_lost_operation_line(json_array_get(operations, i));
        out_need_memory(line != NULL);
        cli_line("%s", json_string_value(line));
    }
    if (json_array_size(operations) == 0)
        cli_note(c, "this replica's ledger knows each operation that %s has started", name);
    return 0;
}

static int cmd_quarantine_show(struct cli *c)
{
    if (st_quarantined_is_ledger(c->s, c->args[0]))
        return show_ledger(c, c->args[0]);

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

static int restore_ledger(struct cli *c, const char *name, bool dry_run)
{
    struct st_lost_counts n;
    const char *person = dry_run ? NULL : cli_need_person(c, "pending");
    if (c->status != 0)
        return c->status;

    int code = st_quarantined_restore(c->s, name, person, dry_run, &n);
    if (code == STRATA_OK && !dry_run && n.others == 0)
        code = strata_quarantine_dismiss(c->s, name);
    if (code != STRATA_OK)
        return cli_fail(c, code);

    if (n.others > 0)
        cli_note(c,
                 "it stays in quarantine: this replica's ledger has another run or command for %s, "
                 "or the result was pruned; "
                 "read `strata quarantine show %s`, and then dismiss it",
                 say_count(n.others, "key", "keys").text, name);
    if (c->json)
        return cli_pack(c, "{s:o,s:b,s:I,s:i,s:I}", "name", cli_string(name), "dry_run", dry_run,
                        "written", (json_int_t)n.recorded, "outdated", 0, "others",
                        (json_int_t)n.others);
    return cli_done(c, NULL, "%s %srecorded in the ledger",
                    say_count(n.recorded, "operation", "operations").text,
                    dry_run ? "would be " : "");
}

static int cmd_quarantine_restore(struct cli *c)
{
    bool dry_run = cli_given(c, &opt_dry_run);
    if (st_quarantined_is_ledger(c->s, c->args[0]))
        return restore_ledger(c, c->args[0], dry_run);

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
     "print the text that was set aside",
     "Of a whole ledger, this lists the operations whose start or result only that ledger has.",
     {{"strata quarantine show 00014df30e9a9dc4-1.changed", "its lines, as they were found"}},
     cmd_quarantine_show, CLI_OPENS | CLI_READS},
    {"quarantine restore", "NAME", 1, 1, {&opt_dry_run, &opt_by},
     "take the facts or operations of something in quarantine back",
     "The facts become new writes of yours, which reach all replicas. If an attribute has a "
     "later write, Strata skips it. Strata never repeats counters, tasks, or edits of files. If "
     "NAME has only facts, Strata then dismisses it.\n\n"
     "If NAME is a whole ledger, an operator can import the operations that only it has. They do "
     "not run; later callers get their results, or find them in doubt. Budgets do not count them.",
     {{"strata quarantine restore 00014df30e9a9dc4-1.changed", "keep the changed values"}},
     cmd_quarantine_restore, CLI_OPENS},
    {"quarantine dismiss", "NAME", 1, 1, {NULL},
     "keep a text in quarantine, but stop mentioning it", NULL,
     {{"strata quarantine dismiss 00014df30e9a9dc4-1.changed", "it needs no more attention"}},
     cmd_quarantine_dismiss, CLI_OPENS},
    {0},
};
/* clang-format on */
