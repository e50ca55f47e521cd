/* cmd_coordinator.c - moving the role of the copy that decides, and declaring a rollback. Both are
 * about the directories and the disk of this machine, so they are no actions. */
#include "frontends/cli/coordination/cli_ledger.h"

static const struct cli_option opt_to = {"--to", 0, "DIR|PLACE", "the copy that will decide", 0};
static const struct cli_option opt_accept = {
    "--accept", 0, NULL, "take over the ledger that was sealed for this copy", 0};

static int moved(struct cli *c, int code, const char *note)
{
    if (code != STRATA_OK)
        return cli_fail(c, code);
    cli_note(c, "%s", note);
    return 0;
}

static int cmd_coordinator_move(struct cli *c)
{
    const char *person = cli_need_person(c, "coordinator show");
    const char *to = cli_value(c, &opt_to), *reason = cli_value(c, &opt_reason);
    if (cli_given(c, &opt_to) + cli_given(c, &opt_accept) + cli_given(c, &opt_force) != 1)
        cli_usage(c, "give one of --to DIR (a reachable copy), --to PLACE (an unreachable copy), "
                     "--accept (on that copy), --force (the deciding copy is lost for good)");
    if (!cli_given(c, &opt_accept))
        cli_need_option(c, &opt_reason, "--reason TEXT");
    if (cli_open(c) != 0)
        return c->status;
    if (cli_given(c, &opt_force))
        return moved(
            c, strata_coordinator_force(c->s, person, reason),
            "this copy decides from now on; unfinished operations and unknown keys are in doubt");
    if (cli_given(c, &opt_accept))
        return moved(c, strata_coordinator_accept(c->s, person), "this copy decides from now on");
    if (st_is_directory(to))
        return moved(c, strata_coordinator_hand_over(c->s, to, person, reason),
                     cli_format(c, "the copy in %s decides from now on", to));
    return moved(c, strata_coordinator_seal(c->s, to, person, reason),
                 cli_format(c,
                            "the ledger is sealed; no copy decides until it has arrived at %s "
                            "(`strata merge-state`, or `strata sync REMOTE --ledger` on both) and "
                            "is accepted there (`strata coordinator move --accept`)",
                            to));
}

/* A script may call it: it only adds doubt, and gives no copy a role that it did not have. */
static int cmd_restored(struct cli *c)
{
    const char *by = cli_value(c, &opt_by), *reason = cli_value(c, &opt_reason);
    int code = strata_restored(c->s, by != NULL ? by : c->agent,
                               reason != NULL ? reason : "restored from a backup");
    if (code != STRATA_OK)
        return cli_fail(c, code);
    bool here = strata_coordinator_here(c->s) == STRATA_OK;
    if (c->json)
        return cli_pack(c, "{s:b}", "here", (int)here);
    if (c->quiet)
        return 0;
    if (strata_ledger_is_shared(c->s))
        return cli_done(c, NULL,
                        "this machine counts as restored, and its old data does not vote; `strata "
                        "cluster status` says if the cluster needs a recovery");
    (void)puts("this copy counts as restored; `strata sync` brings back what other copies have");
    (void)puts(
        here
            ? "every once-only key that had not ended before the backup is in doubt, new keys too; "
              "see `strata help coordinator clear`"
            : "it does not decide about claims, locks and once-only operations; if no other copy "
              "does, a person runs `strata coordinator move --force`");
    return 0;
}

/* clang-format off */
const struct cli_command cli_coordinator_commands[] = {
    {"coordinator move", "", 0, 0, {&opt_reason, &opt_by, &opt_force, &opt_to, &opt_accept},
     "let another copy decide (people only)",
     "--to DIR hands over at once to the copy of this workspace in DIR.\n\n"
     "If this machine cannot reach the other copy, take three steps. First, seal the ledger here "
     "with --to PLACE; `strata coordinator show` on the other copy prints its place. Second, "
     "transfer the ledger with `strata merge-state`, or with `strata sync REMOTE --ledger` on "
     "both copies. Third, use --accept on the other copy. Until then, no copy decides.\n\n"
     "Use --force only if the deciding copy is lost for good. This copy cannot know what ran "
     "there last. So every unfinished operation and every unknown key is in doubt from then on, "
     "and does not run. Locks and claims that only the lost copy knew may still be held: wait "
     "until their terms end.",
     {{"strata coordinator move --to ~/box/project --reason \"the laptop travels\"", "hand over"},
      {"strata coordinator move --to box:5f3a9e10c2b84d67 --reason \"the laptop travels\"",
       "seal, for a copy that is not reachable"},
      {"strata coordinator move --accept", "on the other copy, once it has the ledger"},
      {"strata coordinator move --force --reason \"the laptop was stolen\"",
       "this copy decides from now on"}},
     cmd_coordinator_move, 0},
    {"restored", "", 0, 0, {&opt_reason, &opt_by},
     "declare that this machine was rolled back",
     "Strata notices by itself when its files are restored with cp, rsync or tar. It cannot notice "
     "when a whole machine or disk returns to a snapshot. Run this after such a rollback, before "
     "any agent starts.\n\n"
     "Tasks get numbers that no forgotten task had. If this copy decides, every operation that had "
     "not ended, and every key that it does not know, is in doubt from then on, as after `strata "
     "coordinator move --force`. A person ends that with `strata coordinator clear`.\n\n"
     "A member of a cluster stops voting, until a majority gives it new data or a person runs "
     "`strata cluster recover`.",
     {{"strata restored --reason \"snapshot of Monday\"", "after a rollback"}},
     cmd_restored, CLI_OPENS},
    {0},
};
/* clang-format on */
