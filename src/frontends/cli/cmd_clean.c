/* cmd_clean.c - `clean`: removes the worktrees, branches and refs of tasks that have ended. */
#include "frontends/cli/uninit_leftovers.h"

static const struct cli_option opt_failed = {"--failed", 0, NULL, "also those of failed tasks", 0};

static void put_leftovers(const json_t *things)
{
    (void)leftovers_put(things, LEFTOVER_REMOVED, "Removed:");
    (void)leftovers_put(things, LEFTOVER_SPARE, "Would remove:");
    (void)leftovers_put(things, LEFTOVER_IN_USE, "In use:");
    (void)leftovers_put(things, LEFTOVER_STAYS, "Not removed:");
    (void)leftovers_put(things, LEFTOVER_HOLDS_WORK, "Kept, with work that has not landed:");
    if (json_array_size(things) == 0)
        cli_line("nothing to remove");
}

/* Replaces the entries of `things`. */
static int clean(struct cli *c, struct cleaning_request request, json_t *things)
{
    (void)json_array_clear(things);
    int code = leftovers_of_tasks(cli_host(c), request, leftovers_note, things);
    if (code != STRATA_OK)
        return cli_fail(c, code);

    int status = 0;
    if (c->json)
        status = cli_pack(c, "{s:O}", "leftovers", things);
    else if (!c->quiet)
        put_leftovers(things);
    (void)cli_flush(c);
    return status;
}

/* Another task may end while the question waits, so the answer counts only for what was listed. */
static int offer_to_delete_work(struct cli *c, struct cleaning_request request, json_t *things)
{
    json_auto_t *names = json_object();
    for (size_t i = 0; i < json_array_size(things); i++) {
        const json_t *thing = json_array_get(things, i);
        bool awaits_retry = strcmp(out_json_get(thing, "why"), LEFTOVER_OF_FAILED_TASK) == 0;
        if (leftover_has_state(thing, LEFTOVER_HOLDS_WORK) && !awaits_retry)
            tree_name_set_add(names, out_json_get(thing, "name"));
    }
    if (json_object_size(names) == 0)
        return 0;

    if (!request.removes || c->json || c->quiet || !cli_can_ask()) {
        cli_note(c, "at a terminal, `strata clean` offers to delete the work of done and cancelled "
                    "tasks too");
        return 0;
    }

    request.given_up = names;
    bool agrees = cli_confirm_text("Delete that work of done and cancelled tasks, for good?");
    return agrees ? clean(c, request, things) : 0;
}

static int cmd_clean(struct cli *c)
{
    struct cleaning_request request = {.removes = !cli_given(c, &opt_dry_run),
                                       .takes_failed = cli_given(c, &opt_failed)};
    if (request.removes && cli_agent_variable() != NULL)
        return cli_error(c, STRATA_DENIED, "nothing was removed; ask the operator",
                         "`strata clean` is not for agents, and %s is set", cli_agent_variable());

    cli_refresh_ledger(c);
    json_t *things = cli_array(c);
    int status = clean(c, request, things);
    if (status == 0)
        status = offer_to_delete_work(c, request, things);
    if (status != 0)
        return status;

    for (size_t i = 0; i < json_array_size(things); i++)
        if (leftover_has_state(json_array_get(things, i), LEFTOVER_STAYS))
            return cli_error(c, STRATA_UNAVAILABLE, "fix the cause, and run `strata clean` again",
                             "cannot clean up %s", out_json_get(json_array_get(things, i), "name"));
    return 0;
}

/* clang-format off */
const struct cli_command cli_clean_commands[] = {
    {"clean", "", 0, 0, {&opt_dry_run, &opt_failed},
     "remove the worktrees, branches and refs of done and cancelled tasks",
     "Work that has not landed stays, unless you agree at a terminal. The refs of their submitted "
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
