/* cmd_coordinator.c - moving the role of the copy that decides, and declaring a rollback. Both are
 * about the directories and the disk of this machine, so they are no actions. */
#include "frontends/cli/coordination/cli_ledger.h"

#include "api/internal/ledger_home.h"
#include "api/internal/remote_ledger.h"
#include "frontends/cli/common/secret_review.h"
#include "frontends/cli/common/sync_progress.h"

static const struct cli_option opt_to = {"--to", 0, "DIR|PLACE", "the new coordinator", 0};
static const struct cli_option opt_accept = {
    "--accept", 0, NULL, "take over the ledger that was sealed for this replica", 0};
static const struct cli_option opt_to_remote = {
    "--to-remote", 0, "REMOTE", "keep the ledger on this Git remote, so that any clone can use it",
    0};
static const struct cli_option opt_from_remote = {
    "--from-remote", 0, NULL, "bring the ledger back from the Git remote to this replica", 0};
static const struct cli_option opt_same_repository = {
    "--same-repository", 0, NULL,
    "move nothing: REMOTE is the ledger's unreachable home under another URL, not a copy", 0};

static int moved(struct cli *c, int code, const char *note)
{
    if (code != STRATA_OK)
        return cli_fail(c, code);
    cli_note(c, "%s", note);
    return 0;
}

static int ask_consent(void *progress, const strata_sync_offer *offer)
{
    (void)progress;
    return sync_consent_ask(offer, true, "");
}

static int move_to_remote(struct cli *c, const char *person)
{
    int status = cli_review_secrets(c, c->dir, true);
    if (status != 0)
        return status;

    bool is_forced = cli_given(c, &opt_force);
    struct sync_progress progress = sync_progress_begin(c);
    strata_sync_options sync = {.size = sizeof sync,
                                .dir = c->dir,
                                .remote = cli_value(c, &opt_to_remote),
                                .agreed = cli_given(c, &opt_yes),
                                .network_ms = c->wait_ms,
                                .ask = ask_consent,
                                .ask_public = sync_public_ask,
                                .progress = sync_progress_show,
                                .arg = &progress};
    bool is_same = cli_given(c, &opt_same_repository);
    struct st_ledger_home before = st_ledger_home_get(c->s);
    int code =
        cli_given(c, &opt_allow_helper) ? st_remote_helper_allow(c->s, sync.remote) : STRATA_OK;
    if (code == STRATA_OK)
        code = st_remote_ledger_move_in(c->s, sync, person,
                                        is_forced ? cli_value(c, &opt_reason) : NULL, is_same);
    if (code == STRATA_OK && !is_same)
        st_ledger_file_save(c->s);
    if (is_same)
        return moved(
            c, code,
            cli_format(c,
                       "this replica takes %s for the ledger's home; to give all clones its "
                       "URL, repeat this without --same-repository",
                       sync.remote));
    if (is_forced)
        return moved(c, code,
                     cli_format(c,
                                "%s has this replica's ledger; unfinished operations and unknown "
                                "keys are in doubt: see `strata pending`",
                                sync.remote));

    struct st_ledger_home now = st_ledger_home_get(c->s);
    if (before.address[0] != '\0' && strcmp(before.address, now.address) != 0)
        return moved(c, code,
                     cli_format(c,
                                "the ledger has moved to %s; a clone with the old URL is refused, "
                                "and is told the new one",
                                now.address));
    return moved(c, code,
                 cli_format(c,
                            "the ledger is on %s; a new clone joins with `strata init`, and an "
                            "existing replica with `strata sync %s --ledger`",
                            sync.remote, sync.remote));
}

/* An interrupted move may have left the remote already, and only has to accept. */
static int move_from_remote(struct cli *c, const char *person)
{
    strata_coordinator ledger;
    int code = strata_coordinator_get(c->s, &ledger);
    if (code != STRATA_OK)
        return cli_fail(c, code);

    bool has_left = !strata_ledger_is_shared(c->s) && strcmp(ledger.successor, ledger.place) == 0;
    if (st_remote_ledger_name(c->s) == NULL && !has_left)
        return cli_error(c, STRATA_CONFLICT, "`strata coordinator show` says where it is",
                         "the ledger is not on a Git remote; nothing was changed");
    return moved(c, st_remote_ledger_move_out(c->s, person),
                 "this replica is the coordinator now, and no other can claim; records are "
                 "exchanged with `strata sync` again");
}

static int cmd_coordinator_move(struct cli *c)
{
    const char *person = cli_need_person(c, "coordinator show");
    const char *to = cli_value(c, &opt_to), *reason = cli_value(c, &opt_reason);
    bool forces_here = cli_given(c, &opt_force) && !cli_given(c, &opt_to_remote);
    int ways = cli_given(c, &opt_to_remote) + cli_given(c, &opt_from_remote) +
               cli_given(c, &opt_to) + cli_given(c, &opt_accept) + forces_here;
    if (ways != 1)
        cli_usage(c, "give one of --to DIR (a reachable replica), --to PLACE (an unreachable "
                     "replica), --accept (on that replica), --force (the coordinator is lost for "
                     "good), --to-remote REMOTE (all clones), --from-remote (back to this one)");
    if (!cli_given(c, &opt_to_remote) &&
        (cli_given(c, &opt_same_repository) || cli_given(c, &opt_allow_helper)))
        cli_usage(c, "--same-repository and --allow-remote-helper need --to-remote REMOTE");
    if (cli_given(c, &opt_same_repository) && cli_given(c, &opt_force))
        cli_usage(c, "give either --same-repository or --force");
    if (cli_given(c, &opt_to) || cli_given(c, &opt_force))
        cli_need_option(c, &opt_reason, "--reason TEXT");
    if (cli_open(c) != 0)
        return c->status;
    if (cli_given(c, &opt_to_remote))
        return move_to_remote(c, person);
    if (cli_given(c, &opt_from_remote))
        return move_from_remote(c, person);
    if (cli_given(c, &opt_force))
        return moved(c, strata_coordinator_force(c->s, person, reason),
                     "this replica is now the coordinator; unfinished operations and unknown "
                     "idempotency keys are in doubt");
    if (cli_given(c, &opt_accept))
        return moved(c, strata_coordinator_accept(c->s, person),
                     "this replica is now the coordinator");
    if (st_is_directory(to))
        return moved(c, strata_coordinator_hand_over(c->s, to, person, reason),
                     cli_format(c, "the replica in %s is now the coordinator", to));
    return moved(c, strata_coordinator_seal(c->s, to, person, reason),
                 cli_format(c,
                            "the ledger is sealed; there is no coordinator until it has arrived at "
                            "%s (`strata merge-state`, or `strata sync REMOTE --ledger` on both) "
                            "and is accepted there (`strata coordinator move --accept`)",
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
    if (st_lib_carries_records(c->s))
        return cli_done(c, NULL,
                        "this replica counts as restored; `strata sync` brings back the ledger and "
                        "the records");
    if (strata_ledger_is_shared(c->s))
        return cli_done(c, NULL,
                        "this machine counts as restored, and its old data does not vote; `strata "
                        "cluster status` says if the cluster needs a recovery");
    (void)puts(
        "this replica counts as restored; `strata sync` brings back what other replicas have");
    (void)puts(here ? "every once-only operation that had not ended before the backup is in doubt, "
                      "as is every new idempotency key; see `strata help coordinator clear`"
                    : "it is not the coordinator for claims, locks and once-only operations; if no "
                      "other replica is, an operator can run `strata coordinator move --force`");
    return 0;
}

/* An inherited descriptor may be a run file, whose command would then seem to live on. */
static int cmd_background(struct cli *c)
{
    strata_options options = {
        .size = sizeof options, .state_dir = c->state_dir, .program = ST_BACKGROUND_COMMAND};
    strata_error error;
    strata *s = NULL;
    st_close_other_files();
    int code = strata_open(c->dir, &options, &s, &error);
    if (code != STRATA_OK)
        return cli_fail_with(c, code, &error);

    st_background_run(s);
    strata_close(s);
    return 0;
}

/* clang-format off */
const struct cli_command cli_coordinator_commands[] = {
    {"coordinator move", "", 0, 0,
     {&opt_reason, &opt_by, &opt_force, &opt_to, &opt_accept, &opt_to_remote, &opt_from_remote, &opt_yes,
      &opt_public, &opt_same_repository, &opt_allow_helper},
     "move the ledger to a Git remote or another replica (operators only)",
     "With --to-remote, every clone can claim, lock and run once, and any machine may be off. "
     "Run it on the coordinator. Anyone who can read the remote can then read the records and "
     "the ledger, so it asks first, unless you pass --yes. A public repository also needs --public, or "
     "a second yes. Commit the file " ST_LEDGER_FILE " that it "
     "writes. --from-remote makes this replica the only coordinator again. If either is "
     "interrupted, repeat it.\n\n"
     "To change hosts, give the remote its new URL, and use --to-remote again, in any clone. That "
     "seals the ledger on the old host, which then tells other clones the new URL. No key is lost.\n\n"
     "--to DIR hands over directly to the replica in DIR. If this machine cannot reach the other "
     "replica, first seal the ledger here with --to PLACE; `strata coordinator show` there "
     "prints its place. Then transfer the ledger with `strata merge-state`, or with `strata sync "
     "REMOTE --ledger` on both, and use --accept there. Until then, there is no coordinator.\n\n"
     "Use --force only if the coordinator or the remote is lost for good. With --to-remote, it "
     "recovers a ledger whose ref was deleted or rewound, and seals an old host that answers. This replica cannot know what ran "
     "last, so every unfinished operation and every unknown key is in doubt from then on, and "
     "does not run. Locks and claims that it does not know may still be held: wait until their "
     "leases expire.",
     {{"strata coordinator move --to-remote origin", "let every clone claim"},
      {"strata coordinator move --to ~/box/project --reason \"the laptop travels\"", "hand over"},
      {"strata coordinator move --accept", "on the other replica, once it has the sealed ledger"},
      {"strata coordinator move --force --reason \"the laptop was stolen\"",
       "this replica is the coordinator from now on"}},
     cmd_coordinator_move, 0},
    {"restored", "", 0, 0, {&opt_reason, &opt_by},
     "declare that this machine was rolled back",
     "Strata notices by itself when its files are restored with cp, rsync or tar. It cannot "
     "notice when a whole machine or disk returns to a snapshot. Run this after such a rollback, "
     "before any agent starts.\n\n"
     "Tasks get numbers that no forgotten task had. If this replica is the coordinator, every "
     "unfinished operation and every unknown idempotency key is in doubt from then on, as after "
     "`strata coordinator move --force`. End that with `strata coordinator clear`.\n\n"
     "A cluster member stops voting until a quorum gives it new data, or you run `strata cluster "
     "recover`.",
     {{"strata restored --reason \"snapshot of Monday\"", "after a rollback"}},
     cmd_restored, CLI_OPENS},
    {ST_BACKGROUND_COMMAND, "", 0, 0, {NULL}, "renew leases and send records to the ledger's Git remote", NULL,
     {{NULL, NULL}}, cmd_background, CLI_HIDDEN},
    {0},
};
/* clang-format on */
