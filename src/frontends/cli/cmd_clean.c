/* cmd_clean.c - `clean`: removes the worktrees, branches and refs of tasks that have ended. */
#include "frontends/cli/uninit_leftovers.h"

static const struct cli_option opt_failed = {"--failed", 0, NULL, "also those of failed tasks", 0};

static void put_leftovers(const json_t *things)
{
    (void)leftovers_put(things, LEFTOVER_REMOVED, "Removed:");
    (void)leftovers_put(things, LEFTOVER_SPARE, "Would remove, with any work that has not landed:");
    (void)leftovers_put(things, LEFTOVER_HOLDS_WORK, "Kept for a retry:");
    (void)leftovers_put(things, LEFTOVER_IN_USE, "In use:");
    (void)leftovers_put(things, LEFTOVER_STAYS, "Not removed:");
    if (json_array_size(things) == 0)
        cli_line("nothing to remove");
}

static int cmd_clean(struct cli *c)
{
    bool removes = !cli_given(c, &opt_dry_run);
    if (removes && cli_agent_variable() != NULL)
        return cli_error(c, STRATA_DENIED, "nothing was removed; ask the operator",
                         "`strata clean` is not for agents, and %s is set", cli_agent_variable());

    cli_refresh_ledger(c);
    json_t *things = cli_array(c);
    int code =
        leftovers_of_tasks(cli_host(c), removes, cli_given(c, &opt_failed), leftovers_note, things);
    if (code != STRATA_OK)
        return cli_fail(c, code);

    int status = 0;
    if (c->json)
        status = cli_pack(c, "{s:O}", "leftovers", things);
    else if (!c->quiet)
        put_leftovers(things);
    (void)cli_flush(c);

    for (size_t i = 0; i < json_array_size(things); i++)
        if (leftover_has_state(json_array_get(things, i), LEFTOVER_STAYS))
            return cli_error(c, STRATA_UNAVAILABLE, "fix the cause, and run `strata clean` again",
                             "cannot clean up %s", out_json_get(json_array_get(things, i), "name"));
    return status;
}

/* clang-format off */
const struct cli_command cli_clean_commands[] = {
    {"clean", "", 0, 0, {&opt_dry_run, &opt_failed},
     "remove the worktrees, branches and refs of done and cancelled tasks",
     "Work in them that has not landed is lost, so look at --dry-run first. The refs of their submitted "
     "commits are also deleted on the target branch's remote. `diff`, `undo` and `audit` still work for "
     "all that has landed.\n\n"
     "A failed task keeps its work for a retry, unless you pass --failed. Unfinished tasks are never "
     "touched, so a run may go on meanwhile. The exit code is 6 if something could not be removed.",
     {{"strata clean --dry-run", "list what would go"},
      {"strata clean --failed", "also give up the work of failed tasks"}},
     cmd_clean, CLI_OPENS},
    {0},
};
/* clang-format on */
