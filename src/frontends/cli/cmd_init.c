/* cmd_init.c - init, uninit. */
#include "api/internal/ephemeral_clone.h"
#include "api/internal/ledger_home.h"
#include "api/internal/remote_ledger.h"
#include "api/internal/replica_states.h"
#include "base/git/git_url.h"
#include "frontends/cli/agents/client_setup.h"
#include "frontends/cli/common/cli.h"
#include "frontends/cli/common/git_call.h"
#include "frontends/cli/common/git_driver_setup.h"
#include "frontends/cli/common/secret_review.h"
#include "frontends/cli/common/sync_progress.h"
#include "frontends/cli/common/sync_unit.h"
#include "frontends/cli/files/found_files.h"
#include "frontends/cli/files/git_records_setup.h"
#include "frontends/cli/files/shared_files.h"
#include "frontends/cli/share/share.h"
#include "frontends/cli/uninit_leftovers.h"
#include "frontends/cli/uninit_remains.h"

#include <stdlib.h>
#include <string.h>

static const struct cli_option opt_agents = {
    "--agents", 0, NULL, "also set up the agents' clients: tools, skill, hooks", 0};
static const struct cli_option opt_join = {"--join", 0, "REMOTE",
                                           "join the workspace on this remote", 0};
static const struct cli_option opt_new = {
    "--new", 0, NULL,
    "create a new workspace with an empty ledger, even in a fork; do not ask the remotes", 0};
static const struct cli_option opt_ephemeral = {
    "--ephemeral", 0, NULL, "for a CI job: join without an identity, and push each write at once",
    0};
static const struct cli_option opt_git_merge = {
    "--git-merge", 0, "PATTERN", "have Git merge files like '*.jsonl' with strata; may be repeated",
    CLI_OPTION_REPEATS};

static void note_joined(struct cli *c, strata *s, const char *given, uint64_t record_count)
{
    char *remote = cli_format(c, "%s", given);
    st_git_remove_logins(remote);
    const char *to_sync = strcmp(remote, given) == 0 ? remote : "NAME";
    for (const char *notice = strata_next_notice(s); notice != NULL; notice = strata_next_notice(s))
        cli_note(c, "%s", notice);

    struct st_ledger_home home = st_ledger_home_get(s);
    if (st_remote_ledger_name(s) == NULL)
        cli_note(c, "received %s of %s; `strata sync %s` sends what is written here",
                 say_count(record_count, "record", "records").text, remote, to_sync);
    else if (home.address[0] != '\0' && !home.is_remote)
        cli_note(
            c,
            "this workspace has its ledger at %s; the first claim, lock or `once` checks that "
            "%s is the same repository, and then all that this replica records is pushed there",
            home.address, remote);
    else
        cli_note(c,
                 "this workspace has its ledger on %s, so this replica can claim, lock and run "
                 "once if you may push there; all that it records is pushed, for every reader of "
                 "that repository, until `strata uninit`",
                 remote);
    shared_files_note_untracked(c, s);

    if (cli_is_in_ci() && st_remote_ledger_name(s) != NULL && !st_clone_is_ephemeral(s))
        cli_note(c, "CI is set: in a clone that ends with its job, use `strata init --ephemeral`, "
                    "which loses no write and leaves no replica behind");
}

/* If the state cannot be opened, the next command says so. */
static void return_to_replicas(struct cli *c, const char *state_dir)
{
    if (st_remote_ledger_return(state_dir))
        cli_note(c, "all that this replica records is pushed to the ledger's remote again");

    strata_options open = {.size = sizeof open, .state_dir = state_dir, .program = "strata init"};
    strata_error error = {0};
    strata *s = NULL;
    if (strata_open(c->dir, &open, &s, &error) != STRATA_OK)
        return;
    if (st_replica_has_left(s) && st_replica_announce_return(s) != STRATA_OK)
        cli_warn(c, "the other replicas are not told that this one is back: %s",
                 strata_last_error(s)->message);
    strata_close(s);
}

/* A joining replica receives the records at once. It sends none until an operator agrees, unless the
 * workspace has its ledger on that remote: no replica could claim without sending. */
static int finish_join(struct cli *c, strata_init_result *made, struct sync_progress *progress)
{
    char remote[STRATA_PATH_SIZE];
    if (!st_join_is_unfinished(made->state_dir, remote))
        return 0;

    const char *chosen = cli_value(c, &opt_join); /* `remote` has a URL without its login */
    strata_options open = {
        .size = sizeof open, .state_dir = made->state_dir, .program = "strata init"};
    strata_sync_options options = {.size = sizeof options,
                                   .dir = c->dir,
                                   .remote = chosen != NULL ? chosen : remote,
                                   .progress = sync_progress_show,
                                   .arg = progress,
                                   .network_ms = c->wait_ms};
    char shown[sizeof made->remote];
    st_git_url_without_login(options.remote, shown, sizeof shown);

    strata_sync_result result;
    strata_error error = {0};
    strata *s = NULL;
    int code = strata_open(c->dir, &open, &s, &error);
    if (code == STRATA_OK) {
        sync_progress_follow(progress);
        code = st_join_finish(s, options, &result);
        sync_progress_end(progress);
        error = *strata_last_error(s);
    }
    if (code == STRATA_OK)
        note_joined(c, s, options.remote, result.taken);
    strata_close(s);
    if (code != STRATA_OK) {
        const char *first = error.hint[0] != '\0' ? cli_format(c, "%s; ", error.hint) : "";
        return cli_error(c, code, cli_format(c, "%s`strata init` then completes the join", first),
                         "the join is not finished: %s", error.message);
    }

    made->joined = true;
    memcpy(made->remote, shown, sizeof shown);
    return 0;
}

static void note_untracked_in_job(struct cli *c, const strata_init_result *made)
{
    strata_options open = {
        .size = sizeof open, .state_dir = made->state_dir, .program = "strata init"};
    strata_error ignored;
    strata *s = NULL;
    if (strata_open(c->dir, &open, &s, &ignored) == STRATA_OK)
        shared_files_note_untracked(c, s);
    strata_close(s);
}

static bool ask_git_records(const struct cli *c, const char *remote, const char *state_dir)
{
    if (c->json || c->quiet || cli_given(c, &opt_yes) || !st_is_terminal(stdin) ||
        !st_is_terminal(stderr))
        return false;

    /* A new replica has agreed to a remote only by joining the ledger there. */
    return git_records_ask(remote, st_remote_ledger_is_at(NULL, state_dir));
}

/* The hook sends only to a remote that a sync has agreed to, so one sync comes first. */
static int offer_git_records(struct cli *c, const strata_init_result *made)
{
    const char *remote = made->joined ? made->remote : "origin";
    bool given = cli_given(c, &opt_git_records);
    if (!given && (!made->created || cli_given(c, &opt_ephemeral)))
        return 0;
    if (!st_git_do(cli_git(c), "remote", "get-url", "--", remote))
        return given ? cli_error(c, STRATA_INVALID, "name one: `strata sync REMOTE --git-records`",
                                 "the workspace is set up, but %s is not a remote of this clone",
                                 remote)
                     : 0;
    if (!given && !ask_git_records(c, remote, made->state_dir))
        return 0;
    struct sync_progress progress = sync_progress_begin(c);
    strata_sync_options options = {.size = sizeof options,
                                   .dir = c->dir,
                                   .remote = remote,
                                   .agreed = true,
                                   .ask_public = sync_public_ask,
                                   .arg = &progress,
                                   .network_ms = c->wait_ms};
    strata_sync_result result;
    int status = cli_open(c);
    if (status == 0)
        status = cli_review_secrets(c, c->dir, false);
    if (status != 0)
        return status;
    int code = strata_sync(c->s, &options, &result);
    status = code == STRATA_OK ? git_records_add(c, remote) : cli_fail(c, code);
    if (status == 0)
        cli_note(c,
                 "records now sync with each `git push` and `git fetch` of %s; `strata uninit` "
                 "ends that",
                 remote);
    return status;
}

static int init_json(struct cli *c, const strata_init_result *made,
                     const struct client_report *report)
{
    json_t *agents = NULL;
    if (cli_given(c, &opt_agents))
        agents = json_pack("{s:o,s:O,s:O,s:O,s:O,s:{s:O,s:O,s:O}}", "plugin",
                           cli_string(cli_format(c, "%s/plugin", made->state_dir)), "wired",
                           report->calls.changes, "left", report->calls.left, "missing",
                           report->calls.missing, "checks", report->checks, "settings", "wired",
                           report->settings.changes, "left", report->settings.left, "missing",
                           report->settings.missing);
    for (size_t i = 0; i < c->repeat_count; i++)
        (void)cli_append(c->list, cli_string(c->repeated[i]));
    json_t *ephemeral = cli_given(c, &opt_ephemeral) ? json_true() : NULL;
    return cli_pack(c, "{s:o,s:s,s:s,s:s,s:b,s:b,s:b,s:O,s:o?,s:O,s:o*}", "state_dir",
                    cli_string(made->state_dir), "workspace", made->workspace, "replica",
                    made->replica, "name", made->name, "created", made->created, "joined",
                    made->joined, "dry_run", cli_given(c, &opt_dry_run), "git_merge", c->list,
                    "agents", agents, "found", found_files(c), "ephemeral", ephemeral);
}

static void put_init(struct cli *c, const strata_init_result *made, bool dry_run,
                     bool clients_set_up)
{
    if (!made->created && !made->joined)
        cli_line("the workspace is there already: %s", made->state_dir);
    else if (dry_run)
        cli_line("would %s workspace, with its state in %s", made->joined ? "join the" : "make a",
                 made->state_dir);
    else if (cli_given(c, &opt_ephemeral))
        cli_line("joined the workspace as an ephemeral clone; each write goes to %s at once",
                 made->remote);
    else
        cli_line("%s workspace; its state is in %s", made->joined ? "joined the" : "made a",
                 made->state_dir);
    for (size_t i = 0; i < c->repeat_count; i++)
        cli_line("Git %s merge %s with strata (configuration and info/attributes of the clone)",
                 dry_run ? "would" : "will", c->repeated[i]);
    if (dry_run)
        cli_line("nothing was done (--dry-run)");
    else if (cli_given(c, &opt_agents) && cli_given(c, &opt_agents_md))
        cli_line("AGENTS.md has a block about it; no other tracked file was changed");
    else if (!clients_set_up)
        cli_line("no file of yours was changed");

    size_t i;
    const json_t *file, *found = found_files(c);
    json_array_foreach(found, i, file)
        cli_line("%s is %s; to import it: %s", out_json_get(file, "path"),
                 out_json_get(file, "what"), out_json_get(file, "command"));
}

/* The history names each write's job. NULL: the host's name has to do. */
static const char *job_name(struct cli *c)
{
    static const char *const variables[] = {"GITHUB_RUN_ID", "CI_JOB_ID"};
    for (size_t i = 0; i < sizeof variables / sizeof *variables; i++) {
        const char *id = getenv(variables[i]);
        if (id != NULL && id[0] != '\0' && id[strspn(id, "0123456789")] == '\0')
            return cli_format(c, "job-%.20s", id);
    }
    return NULL;
}

static int init_workspace(struct cli *c, strata_init_options options, strata_init_result *result,
                          strata_error *error)
{
    if (!cli_given(c, &opt_ephemeral))
        return strata_init(c->dir, &options, result, error);

    if (options.name == NULL)
        options.name = job_name(c);
    return st_init_ephemeral(c->dir, &options, result, error);
}

static int cmd_init(struct cli *c)
{
    c->dir = c->arg_count > 0 ? c->args[0] : cli_dir(c);
    struct sync_progress progress = sync_progress_begin(c);
    strata_init_options options = {
        .size = sizeof(options),
        .state_dir = c->state_dir,
        .name = cli_value(c, &opt_replica_name),
        .dry_run = cli_given(c, &opt_dry_run),
        .join = cli_value(c, &opt_join),
        .found = cli_given(c, &opt_new),
        .network_ms = c->wait_ms,
        .progress = sync_progress_show,
        .arg = &progress,
    };
    strata_init_result result = {0};
    strata_error error = {0};

    const char *also = cli_value(c, &opt_dir);
    if (c->arg_count > 0 && also != NULL && strcmp(also, c->dir) != 0)
        return cli_usage(c, "give either DIR or --dir");
    if (options.join != NULL && options.found)
        return cli_usage(c, "give either --join or --new");
    if (cli_given(c, &opt_ephemeral) && (options.found || cli_given(c, &opt_git_records)))
        return cli_usage(c, "--ephemeral goes with neither --new nor --git-records");
    if (cli_given(c, &opt_wake) + cli_given(c, &opt_no_wake) > cli_given(c, &opt_agents))
        return cli_usage(c, "give --agents, and either --wake or --no-wake");
    if (cli_given(c, &opt_skip_heartbeats) &&
        (!cli_given(c, &opt_agents) || cli_given(c, &opt_no_wake)))
        return cli_usage(c, "--skip-heartbeats needs --agents, and does not go with --no-wake");
    if (cli_given(c, &opt_take_turns) + cli_given(c, &opt_no_take_turns) >
        cli_given(c, &opt_agents))
        return cli_usage(c, "give --agents, and either --take-turns or --no-take-turns");
    if (c->repeat_count > 0 && git_driver_check(c) != 0)
        return c->status;
    char before[STRATA_PATH_SIZE] = "", after[STRATA_PATH_SIZE];
    (void)strata_work_tree(c->dir, before);
    int code = init_workspace(c, options, &result, &error);
    if (code != STRATA_OK)
        return cli_fail_with(c, code, &error);
    if (error.message[0] != '\0')
        cli_warn(c, "%s; %s", error.message, error.hint);
    if (c->state_dir == NULL && strata_work_tree(c->dir, after) && strcmp(before, after) != 0)
        cli_warn(c, "this repository now has its own workspace, and no longer uses that of %s",
                 before);
    if (!options.dry_run && !result.created)
        return_to_replicas(c, result.state_dir);
    int status = options.dry_run ? 0 : finish_join(c, &result, &progress);
    bool is_new_job = cli_given(c, &opt_ephemeral) && result.created && !options.dry_run;
    if (status == 0 && is_new_job)
        status = git_driver_end_earlier_job(c);
    if (status != 0)
        return status;
    if (cli_given(c, &opt_ephemeral) && !options.dry_run)
        note_untracked_in_job(c, &result);
    struct client_report report = {0};
    status = cli_given(c, &opt_agents) ? client_setup_add(c, &result, &report) : 0;
    if (status != 0)
        return status;
    if (options.name != NULL && !result.created && strcmp(options.name, result.name) != 0)
        cli_note(c, "it keeps its name %s", result.name);
    if (c->repeat_count > 0 && !options.dry_run)
        status = git_driver_add(c);
    if (status == 0 && !options.dry_run)
        status = offer_git_records(c, &result);
    if (status != 0)
        return status;
    if (c->json)
        return init_json(c, &result, &report);
    if (c->quiet)
        (void)puts(result.replica);
    else
        put_init(c, &result, options.dry_run, CLIENT_COUNT(&report, changes) > 0);
    return 0;
}

/* The files of this work tree that Strata keeps updating after uninit. */
struct kept_files {
    size_t views, tracked;
};

static int count_view(void *arg, const strata_view *v)
{
    (void)v;
    ((struct kept_files *)arg)->views++;
    return 0;
}

static int count_tracked(void *arg, const strata_tracked *file)
{
    if (!file->directory)
        ((struct kept_files *)arg)->tracked++;
    return 0;
}

static void put_kept_files(const struct kept_files *k)
{
    if (k->views > 0)
        (void)printf("%zu %s of this worktree %s, and %s written as before: `strata view list`; "
                     "`strata view remove` removes one\n",
                     k->views, k->views == 1 ? "view" : "views", k->views == 1 ? "stays" : "stay",
                     k->views == 1 ? "is" : "are");
    if (k->tracked > 0)
        (void)printf(
            "%zu %s of this worktree %s tracked: `strata track`; `strata untrack` ends that\n",
            k->tracked, k->tracked == 1 ? "file" : "files", k->tracked == 1 ? "stays" : "stay");
}

static void put_removed(const json_t *changes)
{
    for (size_t i = 0; i < json_array_size(changes); i++)
        (void)printf("removed: %s\n", json_string_value(json_array_get(changes, i)));
}

static void put_undone(struct cli *c, const char *state_dir, const struct client_report *report,
                       const struct kept_files *kept, const json_t *leftovers,
                       const json_t *remains)
{
    put_removed(report->settings.changes);
    put_removed(report->calls.changes);

    size_t set_up =
        CLIENT_COUNT(report, changes) + CLIENT_COUNT(report, left) + CLIENT_COUNT(report, shared);
    if (set_up == 0 && uninit_leftovers_only_stay(leftovers) && remains == NULL)
        (void)fputs("nothing was set up outside the state directory, so there is nothing to undo\n",
                    stdout);

    uninit_leftovers_offer(c, leftovers);
    put_kept_files(kept);
    uninit_remains_put(remains);
    cli_line("your data stays in %s; `strata init` continues with it", state_dir);
}

/* The answer has to tell where the data is, too, and that it stays. */
static int cmd_uninit(struct cli *c)
{
    struct client_report report = {0};
    struct kept_files kept = {0};
    bool removed = false, records = false, unit = false, shared = false;
    const char *state_dir = cli_format(c, "%s", strata_state_dir(c->s));
    int code = st_remote_ledger_leave(c->s);
    int status = code == STRATA_OK ? sync_unit_remove(c, &unit) : cli_fail(c, code);
    if (status == 0)
        status = git_driver_remove(c, &removed);
    if (status == 0)
        status = git_records_remove(c, &records);
    if (status == 0)
        status = share_undo(c, &shared);
    if (status == 0)
        status = client_setup_remove(c, state_dir, &report);
    if (status == 0)
        status = share_clients_undo(c, report.calls.changes);
    if (status != 0)
        return status;
    if (st_replica_announce_leaving(c->s) != STRATA_OK)
        cli_warn(c, "the other replicas are not told that this one has left: %s",
                 strata_last_error(c->s)->message);
    if (removed)
        (void)cli_append(report.calls.changes, json_string("git-merge"));
    if (records)
        (void)cli_append(report.calls.changes, json_string("git-records"));
    if (unit)
        (void)cli_append(report.calls.changes, json_string("sync-unit"));
    if (shared)
        (void)cli_append(report.calls.changes, json_string("shared-folder"));
    if (strata_view_each(c->s, count_view, &kept) == STRATA_OK)
        (void)strata_file_each(c->s, count_tracked, &kept);

    json_t *leftovers = uninit_leftovers_read(c);
    json_auto_t *remains = uninit_remains_read(c);
    if (c->json)
        return cli_pack(c, "{s:o,s:O,s:O,s:O,s:b,s:I,s:I,s:{s:O,s:O,s:O},s:O*,s:O*}", "state_dir",
                        cli_string(state_dir), "unwired", report.calls.changes, "left",
                        report.calls.left, "shared", report.calls.shared, "data_kept", 1, "views",
                        (json_int_t)kept.views, "tracked", (json_int_t)kept.tracked, "settings",
                        "unwired", report.settings.changes, "left", report.settings.left, "shared",
                        report.settings.shared, "leftovers",
                        json_array_size(leftovers) > 0 ? leftovers : NULL, "remains", remains);
    put_undone(c, state_dir, &report, &kept, leftovers, remains);
    return 0;
}

/* clang-format off */
const struct cli_command cli_init_commands[] = {
    {"init", "[DIR]", 0, 1,
     {&opt_replica_name, &opt_dry_run, &opt_agents, &opt_agents_md, &opt_yes, &opt_join, &opt_new,
      &opt_ephemeral, &opt_git_merge, &opt_git_records, &opt_public, &opt_wake, &opt_no_wake,
      &opt_skip_heartbeats, &opt_no_take_turns, &opt_take_turns},
     "set up a workspace, or say where it is",
     "Creates the state directory. In a Git repository it is inside .git, so all worktrees share "
     "it and Git never tracks it. Elsewhere it is DIR/.strata. Your files stay unchanged. It is "
     "safe to run init again. It names the queues, plans and knowledge graphs that it finds, "
     "with the command that takes each in. To use a folder on several machines, run `strata share` "
     "instead.\n\n"
     "If a remote of the clone already has a workspace (see `strata sync`), init joins it as "
     "another replica and receives its records. If a remote cannot be reached, init creates "
     "nothing. If the join fails later, run init again.\n\n"
     "If the file " ST_LEDGER_FILE " names a ledger that no remote has, as in a fork, init refuses. "
     "Add that ledger's repository as a remote, or use --new.\n\n"
     "--ephemeral needs the ledger on a remote. Each write returns when the remote has it, and fails "
     "without it. End a job that edits tracked files with `strata sync`. On a runner that keeps its "
     "folder, each job of GitHub or GitLab starts afresh.\n\n"
     "--git-merge sets up `merge-driver` in the clone's configuration and in "
     ".git/info/attributes. `strata uninit` undoes that.\n\n"
     "--git-records sends the records to the joined remote, or to origin. All readers of that "
     "remote can read them. From then on, records travel with commits, and Git's autostash is on "
     "(see `strata help sync`). At a terminal, `init` offers this for a new replica.\n\n"
     "--agents sets up each client that is installed: " CLIENT_TITLES ". "
     "It asks before each change. Without a terminal, or with --dry-run, "
     "it prints what is left to do. At the end, it asks each client whether Strata is live. --yes "
     "agrees to all but waking, which has its own option.\n\n"
     "In OpenClaw's home (~/.openclaw, or a directory in it), --agents also gives all agents of the "
     "Gateway this workspace, under their own ids. --skip-heartbeats saves the model call of a "
     "heartbeat while nothing waits in Strata; --no-wake ends that too. A cron job or heartbeat "
     "that several Gateways have runs on only one. To exempt a job, end its name with @here. To "
     "exempt this machine, give --no-take-turns.\n\n"
     "In an OpenClaw workspace, --agents offers to adopt the queue and to track the directory. --yes "
     "does not agree to those, and prints their commands.",
     {{"strata init", "in this directory"},
      {"strata init --git-merge '*.jsonl'", "and merge trackers without loss"},
      {"strata init --ephemeral", "in a CI job"},
      {"strata init --name laptop ~/project", "in ~/project, with a name for this replica"},
      {"strata init --agents", "also set up the agents' clients"}},
     cmd_init, 0},
    {"uninit", "", 0, 0, {&opt_yes, &opt_clean},
     "remove Strata from the clients' and Git's settings; keep the data",
     "Undoes what init changed outside the state directory, and removes the unit of `strata sync "
     "--unit`. Facts, history and all other data stay, and `strata init` continues with them. "
     "It ends the tracking and the queue of `strata share`, removes the hook and the links of "
     "`share --clients`, and leaves your files as they are. Other "
     "views and tracked files stay; to end them, use `strata view remove` and `strata untrack`.\n\n"
     "Afterwards, only `strata sync`, claims, locks, `once` and the ledger's other commands use a "
     "remote. Nothing there is deleted; uninit names what remains.\n\n"
     "It asks before it runs a client's program. Without your consent, it prints the commands "
     "instead. If several of your workspaces share a client's entry, the entry stays until you "
     "run uninit in the last one.\n\n"
     "It also names the worktrees, branches and directories that Strata has left. At a terminal, "
     "it offers to remove those that hold no work; --clean does so without a question, and --yes "
     "does not. Work is uncommitted changes, or commits that are not on the target branch. Files "
     "that Git ignores do not count, nor does anything in the worktree of a check. While a run "
     "is at work, everything stays.\n\n"
     "That cleanup also removes the destinations of `strata notify`. If nothing else stays, it "
     "removes the landing rules stored on this machine.",
     {{"strata uninit", "undo the setup"},
      {"strata uninit --yes", "do not ask about each client"},
      {"strata uninit --clean", "also remove what holds no work"}},
     cmd_uninit, CLI_OPENS},
    {0},
};
/* clang-format on */
