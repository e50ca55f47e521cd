/* cmd_init.c - init, uninit. */
#include "cli/agents/client_setup.h"
#include "cli/base/cli.h"
#include "cli/base/git_call.h"
#include "cli/files/git_driver_setup.h"
#include "cli/files/git_records_setup.h"

#include <limits.h>
#include <string.h>

static const struct cli_option opt_name = {"--name", 0, "NAME",
                                           "the name of this copy; default: the host's name", 0};
static const struct cli_option opt_agents = {
    "--agents", 0, NULL, "also set up Claude Code, Codex and OpenClaw: tools, skill, hooks", 0};
static const struct cli_option opt_join = {"--join", 0, "REMOTE",
                                           "join the workspace on this remote", 0};
static const struct cli_option opt_new = {
    "--new", 0, NULL, "create a new workspace; do not look for one on the remotes", 0};
static const struct cli_option opt_git_merge = {
    "--git-merge", 0, "PATTERN", "have Git merge files like '*.jsonl' with strata; may be repeated",
    CLI_OPTION_REPEATS};

/* A joining copy receives the records at once. It sends none until a person agrees. */
static void receive_first(struct cli *c, const char *dir, const strata_init_result *joined)
{
    strata_options open = {
        .size = sizeof open, .state_dir = joined->state_dir, .program = "strata init"};
    strata_sync_options options = {.size = sizeof options,
                                   .dir = dir,
                                   .remote = joined->remote,
                                   .take_only = true,
                                   .network_ms = c->wait_ms};
    strata_sync_result result;
    strata_error error = {0};
    strata *s = NULL;
    int code = strata_open(dir, &open, &s, &error);
    if (code == STRATA_OK) {
        code = strata_sync(s, &options, &result);
        error = *strata_last_error(s);
    }
    if (code == STRATA_OK)
        cli_note(c, "received %llu records of %s; `strata sync %s` sends what is written here",
                 (unsigned long long)result.taken, joined->remote, joined->remote);
    else
        cli_warn(c, "its records are not here yet: %s; try `strata sync`", error.message);
    strata_close(s);
}

static bool ask_git_records(const struct cli *c, const char *remote)
{
    char name[512];
    if (c->json || c->quiet || cli_given(c, &opt_yes) || !st_is_terminal(stdin) ||
        !st_is_terminal(stderr))
        return false;
    (void)fprintf(
        stderr,
        "Records can travel with commits. Then all readers of %s can read them, from now on.\n",
        out_clean(remote, name, sizeof name));
    return git_records_ask(remote);
}

/* The hook sends only to a remote that a sync has agreed to, so one sync comes first. */
static int offer_git_records(struct cli *c, const char *dir, const strata_init_result *made)
{
    char url[8];
    const char *remote = made->joined ? made->remote : "origin";
    const char *const ask[] = {"remote", "get-url", "--", remote, NULL};
    bool given = cli_given(c, &opt_git_records);
    if (!given && !made->created)
        return 0;
    if (git_call(dir, ask, url, sizeof url) != 0)
        return given ? cli_error(c, STRATA_INVALID, "name one: `strata sync REMOTE --git-records`",
                                 "the workspace is set up, but %s is not a remote of this clone",
                                 remote)
                     : 0;
    if (!given && !ask_git_records(c, remote))
        return 0;
    strata_sync_options options = {.size = sizeof options,
                                   .dir = dir,
                                   .remote = remote,
                                   .agreed = true,
                                   .network_ms = c->wait_ms};
    strata_sync_result result;
    c->dir = dir;
    int status = cli_open(c);
    if (status != 0)
        return status;
    int code = strata_sync(c->s, &options, &result);
    status = code == STRATA_OK ? git_records_add(c, dir, remote) : cli_fail(c, code);
    if (status == 0)
        cli_note(c, "records travel with the commits of %s; `strata uninit` ends that", remote);
    return status;
}

static json_t *agents_json(const strata_init_result *made, const struct client_report *report)
{
    char plugin[PATH_MAX + 8];
    (void)snprintf(plugin, sizeof plugin, "%s/plugin", made->state_dir);
    return json_pack("{s:o,s:O,s:O,s:O}", "plugin", out_json_text(plugin, strlen(plugin)), "wired",
                     report->changes, "left", report->left, "missing", report->missing);
}

static int cmd_init(struct cli *c)
{
    const char *dir = c->arg_count > 0 ? c->args[0] : c->dir != NULL ? c->dir : ".";
    strata_init_options options = {
        .size = sizeof(options),
        .state_dir = c->state_dir,
        .name = cli_value(c, &opt_name),
        .dry_run = cli_given(c, &opt_dry_run),
        .join = cli_value(c, &opt_join),
        .found = cli_given(c, &opt_new),
        .network_ms = c->wait_ms,
    };
    strata_init_result result = {0};
    strata_error error = {0};

    const char *also = cli_value(c, &opt_dir);
    if (c->arg_count > 0 && also != NULL && strcmp(also, dir) != 0)
        return cli_usage(c, "give either DIR or --dir");
    if (options.join != NULL && options.found)
        return cli_usage(c, "give either --join or --new");
    int status = c->repeat_count > 0 ? git_driver_check(c, dir, c->repeated, c->repeat_count) : 0;
    if (status != 0)
        return status;
    int code = strata_init(dir, &options, &result, &error);
    if (code != STRATA_OK)
        return cli_fail_with(c, code, &error);
    if (error.message[0] != '\0')
        cli_warn(c, "%s; %s", error.message, error.hint);
    if (result.joined && !options.dry_run)
        receive_first(c, dir, &result);
    struct client_report report = {0};
    if (cli_given(c, &opt_agents))
        status = client_setup_add(c, &result, dir, &report);
    json_t *agents = c->json && cli_given(c, &opt_agents) ? agents_json(&result, &report) : NULL;
    client_report_release(&report);
    if (status != 0) {
        json_decref(agents);
        return status;
    }
    if (options.name != NULL && !result.created && strcmp(options.name, result.name) != 0)
        cli_note(c, "it keeps its name %s", result.name);
    if (c->repeat_count > 0 && !options.dry_run)
        status = git_driver_add(c, dir, c->repeated, c->repeat_count);
    if (status == 0 && !options.dry_run)
        status = offer_git_records(c, dir, &result);
    if (status != 0) {
        json_decref(agents);
        return status;
    }
    json_t *merged = c->json ? json_array() : NULL;
    for (size_t i = 0; c->json && i < c->repeat_count; i++)
        (void)json_array_append_new(merged, out_json_text(c->repeated[i], strlen(c->repeated[i])));
    if (c->json)
        return cli_json(c, json_pack("{s:o,s:s,s:s,s:s,s:b,s:b,s:b,s:o,s:o?}", "state_dir",
                                     out_json_text(result.state_dir, strlen(result.state_dir)),
                                     "workspace", result.workspace, "replica", result.replica,
                                     "name", result.name, "created", result.created, "joined",
                                     result.joined, "dry_run", options.dry_run, "git_merge", merged,
                                     "agents", agents));
    if (c->quiet) {
        (void)printf("%s\n", result.replica);
        return 0;
    }
    const char *what = !result.created ? "the workspace is there already: "
                       : options.dry_run
                           ? (result.joined ? "would join the workspace, with its state in "
                                            : "would make a workspace, with its state in ")
                           : (result.joined ? "joined the workspace; its state is in "
                                            : "made a workspace; its state is in ");
    (void)fputs(what, stdout);
    out_put_text(stdout, result.state_dir, strlen(result.state_dir), 0);
    for (size_t i = 0; i < c->repeat_count; i++) {
        (void)printf("\nGit %s merge ", options.dry_run ? "would" : "will");
        out_put_text(stdout, c->repeated[i], strlen(c->repeated[i]), 0);
        (void)fputs(" with strata (configuration and info/attributes of the clone)", stdout);
    }
    bool agents_md = cli_given(c, &opt_agents) && cli_given(c, &opt_agents_md);
    (void)fputs(options.dry_run ? "\nnothing was done (--dry-run)\n"
                : agents_md     ? "\nAGENTS.md has a block about it; no other file of "
                                  "yours was changed\n"
                                : "\nno file of yours was changed\n",
                stdout);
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
    (void)file;
    ((struct kept_files *)arg)->tracked++;
    return 0;
}

static void put_kept_files(const struct kept_files *k)
{
    if (k->views > 0)
        (void)printf("%zu %s of this work tree %s, and %s written as before: `strata view list`; "
                     "`strata view remove` removes one\n",
                     k->views, k->views == 1 ? "view" : "views", k->views == 1 ? "stays" : "stay",
                     k->views == 1 ? "is" : "are");
    if (k->tracked > 0)
        (void)printf(
            "%zu %s of this work tree %s tracked: `strata track`; `strata untrack` ends that\n",
            k->tracked, k->tracked == 1 ? "file" : "files", k->tracked == 1 ? "stays" : "stay");
}

static void put_undone(const char *state_dir, const struct client_report *report,
                       const struct kept_files *kept)
{
    size_t count = json_array_size(report->changes);
    for (size_t i = 0; i < count; i++)
        (void)printf("removed: %s\n", json_string_value(json_array_get(report->changes, i)));
    if (count == 0 && json_array_size(report->left) == 0 && json_array_size(report->shared) == 0)
        (void)fputs("nothing was set up outside the state directory, so there is nothing to undo\n",
                    stdout);
    put_kept_files(kept);
    (void)fputs("your data stays in ", stdout);
    out_put_text(stdout, state_dir, strlen(state_dir), 0);
    (void)fputs("; `strata init` continues with it\n", stdout);
}

/* The answer has to tell where the data is, too, and that it stays. */
static int cmd_uninit(struct cli *c)
{
    struct client_report report = {0};
    struct kept_files kept = {0};
    bool removed = false, records = false;
    int status = cli_open(c);
    if (status == 0)
        status = git_driver_remove(c, c->dir != NULL ? c->dir : ".", &removed);
    if (status == 0)
        status = git_records_remove(c, c->dir != NULL ? c->dir : ".", &records);
    if (status != 0)
        return status;
    const char *state_dir = strata_state_dir(c->s);
    status = client_setup_remove(c, state_dir, &report);
    if (status == 0 && removed)
        (void)json_array_append_new(report.changes, json_string("git-merge"));
    if (status == 0 && records)
        (void)json_array_append_new(report.changes, json_string("git-records"));
    if (status == 0 && strata_view_each(c->s, count_view, &kept) == STRATA_OK)
        (void)strata_file_each(c->s, count_tracked, &kept);
    if (status == 0 && c->json)
        status = cli_json(c, json_pack("{s:o,s:O,s:O,s:O,s:b,s:I,s:I}", "state_dir",
                                       out_json_text(state_dir, strlen(state_dir)), "unwired",
                                       report.changes, "left", report.left, "shared", report.shared,
                                       "data_kept", 1, "views", (json_int_t)kept.views, "tracked",
                                       (json_int_t)kept.tracked));
    else if (status == 0)
        put_undone(state_dir, &report, &kept);
    client_report_release(&report);
    return status;
}

/* clang-format off */
const struct cli_command cli_init_commands[] = {
    {"init", "[DIR]", 0, 1,
     {&opt_name, &opt_dry_run, &opt_agents, &opt_agents_md, &opt_yes, &opt_join, &opt_new,
      &opt_git_merge, &opt_git_records},
     "set up a workspace, or say where it is",
     "Creates the state directory. In a Git repository it is inside .git, so all work trees share "
     "it and Git never tracks it. Elsewhere it is DIR/.strata. Your files stay unchanged. It is "
     "safe to run init again.\n\n"
     "If a remote of the clone already has a workspace (see `strata sync`), init joins it as "
     "another copy and receives its records. If a remote cannot be reached, init creates "
     "nothing.\n\n"
     "--git-merge sets up `merge-driver` in the clone's configuration and in "
     ".git/info/attributes. `strata uninit` undoes that.\n\n"
     "--git-records sends the records to the joined remote, or to origin. All readers of that "
     "remote can read them. From then on, records travel with commits, and Git's autostash is on "
     "(see `strata help sync`). At a terminal, a new copy offers this.\n\n"
     "--agents writes a plugin into the state directory, and registers Strata with `claude`, "
     "`codex` and `openclaw`. It asks before it runs them. Without a terminal, or with --dry-run, "
     "it prints the commands instead.",
     {{"strata init", "in this directory"},
      {"strata init --git-merge '*.jsonl'", "and merge trackers without loss"},
      {"strata init --dry-run", "only say what would be made"},
      {"strata init --name laptop ~/project", "in ~/project, with a name for this copy"},
      {"strata init --agents", "also set up the agents' clients"}},
     cmd_init, 0},
    {"uninit", "", 0, 0, {&opt_yes},
     "undo the set-up of clients and Git; keep the data",
     "Undoes what init changed outside the state directory. Facts, history and all other data "
     "stay, and `strata init` continues with them. Views and tracked files stay too; to end them, "
     "use `strata view remove` and `strata untrack`.\n\n"
     "It asks before it runs a client's program. Without your consent, it prints the commands "
     "instead. If several of your workspaces share a client's entry, the entry stays until you "
     "run uninit in the last one.",
     {{"strata uninit", "undo the set-up"},
      {"strata uninit --yes", "do not ask about each client"}},
     cmd_uninit, 0},
    {0},
};
/* clang-format on */
