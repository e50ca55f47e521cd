/* cmd_share.c - `strata share`: looks, shows, asks, and carries out the steps. See share.h. */
#include "frontends/cli/share/share.h"

#include "actions/pending/cases.h"
#include "api/internal/ephemeral_clone.h"
#include "api/internal/folder_owners.h"
#include "api/internal/front_links.h"
#include "api/internal/front_sharing.h"
#include "api/internal/project_memory.h"
#include "api/internal/remote_ledger.h"
#include "base/git/git_layout.h"
#include "base/os/trace.h"
#include "frontends/cli/agents/client_setup.h"
#include "frontends/cli/common/client_paths.h"
#include "frontends/cli/common/secret_review.h"
#include "frontends/cli/common/service_check.h"
#include "frontends/cli/files/git_records_setup.h"

#include <signal.h>
#include <stdlib.h>

/* A machine that has just put its ledger on the remote publishes its replica with its next push. */
#define WINNER_WAIT_MS  20000
#define WINNER_PAUSE_MS 500

static const struct cli_option opt_clients = {
    "--clients", 0, NULL, "share the instructions, skills and memory of Claude Code and Codex", 0};
const struct cli_option opt_no_adopt = {"--no-adopt", 0, NULL,
                                        "share QUEUE.md as a plain note, on all machines", 0};
static const struct cli_option opt_only_projects = {
    "--only", 0, "PLACE",
    "with --clients: share only the projects of this folder, HOST or HOST/OWNER; can be repeated",
    CLI_OPTION_REPEATS};

/* --- looking ---------------------------------------------------------------------------------- */

/* The hook gets no options, so the workspace must be in its usual place, whatever the environment says. */
static int go_to_clients(struct share *sh)
{
    struct cli *c = sh->c;
    if (cli_given(c, &opt_state_dir))
        return cli_usage(c, "--clients does not go with --state-dir");

    sh->start = cli_given(c, &opt_dir) ? c->dir : ".";
    c->state_dir = NULL;
    c->dir = cli_clients_root(c);
    if (c->dir == NULL || getenv("HOME") == NULL)
        return cli_usage(c, "--clients needs the environment variable HOME");

    for (char *dir = cli_format(c, "%s", c->dir); !st_exists(dir) && st_path_cut_name(dir);)
        sh->new_depth++;
    bool exists = st_directory_make_above(st_path_in(c->dir, ".").text, 0700);
    return exists ? 0 : cli_cannot_write(c, c->dir);
}

/* The preview needs the folder. If nothing was done, it is still empty, and goes again. */
static void remove_unused_folders(struct share *sh)
{
    char *dir = cli_format(sh->c, "%s", cli_dir(sh->c));
    for (size_t i = 0; i < sh->new_depth; i++) {
        st_directory_remove(dir);
        (void)st_path_cut_name(dir);
    }
}

/* Strata's state and Git's remotes belong to a whole repository, so a part of one cannot be shared. */
static int find_folder(struct share *sh)
{
    struct cli *c = sh->c;
    char here[ST_PATH_SIZE], top[STRATA_PATH_SIZE];
    if (!st_real_path(cli_dir(c), here) || !strata_work_tree(here, top) || !st_is_directory(here))
        return cli_error(c, STRATA_INVALID, NULL, "cannot open the directory %s", cli_dir(c));

    sh->is_nested = strcmp(here, top) != 0;
    sh->has_clients = cli_given(c, &opt_clients) || st_root_has_links(here);
    if (sh->is_nested && !sh->has_clients)
        return cli_error(
            c, STRATA_INVALID,
            "nothing was changed; to share all of that, run this there; to share only "
            "this folder, first run `git init` here, and `strata init` if that has a workspace",
            "this folder is a part of %s", top);
    if (st_exists(st_git_own_file(here, "commondir").text))
        return cli_error(c, STRATA_INVALID, "nothing was changed; run this in the main worktree",
                         "%s is a linked worktree", here);

    if (sh->is_nested) {
        cli_note(c, "%s is a part of %s, and will be a repository of its own", here, top);
        c->state_dir = cli_format(c, "%s/.git/strata", here);
    }
    sh->root = c->dir = cli_format(c, "%s", here);
    share_warn_of_owner(sh); /* first, because Git may refuse such a folder */
    return share_overlap_check_folder(sh);
}

/* The helpers that look at the setup use c->s. */
static int open_to_read(struct share *sh)
{
    struct cli *c = sh->c;
    strata_options options = cli_open_options(c);
    strata_error error = {0};
    options.read_only = true;
    int code = strata_open(sh->root, &options, &c->s, &error);
    sh->s = c->s;
    return code == STRATA_OK || code == STRATA_NO_WORKSPACE ? 0 : cli_fail_with(c, code, &error);
}

static void close_workspace(struct share *sh)
{
    strata_close(sh->c->s);
    sh->s = sh->c->s = NULL;
}

static int await_workspace(struct share *sh)
{
    const struct share_remote *remote = &sh->remote;
    int status = share_remote_look(sh);
    uint64_t patience_ms = sh->c->wait_ms != 0 ? sh->c->wait_ms : WINNER_WAIT_MS;
    uint64_t until_ms = st_clock_ms(ST_CLOCK_AWAKE) + patience_ms;
    while (status == 0 && sh->s == NULL && remote->has_ledger && !remote->has_workspace) {
        if (st_clock_ms(ST_CLOCK_AWAKE) >= until_ms)
            return cli_error(sh->c, STRATA_UNAVAILABLE,
                             "run `strata share` again on the machine that began, and then here",
                             "another machine has begun to set up %s, and has not finished",
                             remote->address);

        st_sleep_ms(WINNER_PAUSE_MS);
        status = share_remote_look(sh);
    }
    return status;
}

/* `init` refuses a wrong name, an unfit disk, and a fork of a project that has a ledger. */
static int check_init(struct share *sh)
{
    strata_init_options options = {.size = sizeof options,
                                   .state_dir = sh->c->state_dir,
                                   .name = sh->name,
                                   .dry_run = true,
                                   .found = sh->remote.has_workspace,
                                   .network_ms = sh->c->wait_ms};
    strata_init_result would;
    strata_error error = {0};
    int code = strata_init(sh->is_nested ? sh->temp.text : sh->root, &options, &would, &error);
    if (code != STRATA_OK)
        return cli_fail_with(sh->c, code, &error);
    if (sh->name != NULL && !would.created && strcmp(sh->name, would.name) != 0)
        cli_note(sh->c, "this replica keeps its name %s", would.name);
    sh->new_name = cli_format(sh->c, "%s", would.name);
    if (!would.joined)
        return 0;

    int status = await_workspace(sh); /* another machine may have been quicker */
    if (status != 0 || sh->remote.has_workspace)
        return status;
    return cli_error(sh->c, STRATA_CONFLICT,
                     "nothing was changed; join it with `strata init`, or begin another with "
                     "`strata init --new`; then run this again",
                     "this clone belongs to the workspace on %s", would.remote);
}

static int look(struct share *sh)
{
    struct cli *c = sh->c;
    (void)json_object_clear(sh->links);
    sh->projects = cli_array(c);
    sh->warnings = cli_array(c);
    int status = open_to_read(sh);
    if (status == 0 && sh->has_clients)
        status = share_clients_look(sh);
    if (status == 0)
        status = share_exceptions_find(sh);
    if (status == 0)
        status = share_remote_choose(sh, c->arg_count > 0 ? c->args[0] : NULL);
    if (status == 0)
        status = share_preview_begin(sh);
    if (status == 0)
        status = await_workspace(sh);
    if (status == 0)
        status = check_init(sh);
    if (status != 0)
        return status;

    share_remote_probe(sh);
    share_branch_look(sh);
    share_projects_plan(sh);
    status = share_preview_make(sh, !share_is_connected(sh));
    if (status == 0)
        status = share_check_syncthing_rules(sh);
    if (share_is_connected(sh) && !cli_given(c, &opt_dry_run))
        sh->files = NULL;

    const char *user = st_user_name();
    sh->person = NULL;
    if (share_creates_ledger(sh))
        sh->person = cli_format(c, "%s", user != NULL ? user : "operator");
    return status;
}

/* --- showing and asking ----------------------------------------------------------------------- */

static const char *const summaries[SHARE_TOPIC_COUNT] = {
    [SHARE_FILES] = "share this folder's files, now and whenever they change",
    [SHARE_WORKSPACE] = "keep the tasks, the locks and the files' history on the remote",
    [SHARE_GIT] = "set up Git in this folder, and commit none of your files",
    [SHARE_SERVICE] = "start a service that keeps syncing in the background",
};

static const char *summary_of(struct share *sh, enum share_topic topic)
{
    if (sh->has_clients && topic == SHARE_FILES)
        return "share the instructions, skills and memory of Claude Code and Codex, now and "
               "whenever they change";
    if (sh->has_clients && topic == SHARE_GIT)
        return cli_format(sh->c, "set up Git in %s, and commit none of your files",
                          share_with_tilde(sh->c, sh->root));
    if (topic == SHARE_GIT && sh->history == SHARE_HISTORY_UNBORN && sh->remote.branch != NULL)
        return "set up Git in this folder, check out missing files, and commit none of yours";
    if (topic == SHARE_QUEUE)
        return share_describe_queues(sh);
    return topic == SHARE_HOOK ? share_describe_hook(sh) : summaries[topic];
}

static json_t *list_open_steps(struct share *sh, bool has_topic[SHARE_TOPIC_COUNT])
{
    json_t *steps = cli_array(sh->c);
    for (const struct share_step *step = share_steps; step->name != NULL; step++) {
        if (step->is_done(sh))
            continue;

        has_topic[step->topic] = true;
        (void)cli_append(steps, json_pack("{s:s,s:o}", "step", step->name, "what",
                                          cli_string(step->describe(sh))));
    }
    return steps;
}

static void put_plan(struct share *sh, const json_t *steps, const bool has_topic[SHARE_TOPIC_COUNT])
{
    if (json_array_size(steps) > 0)
        cli_line("This will:");
    if (cli_given(sh->c, &opt_dry_run) || json_array_size(steps) < SHARE_TOPIC_COUNT) {
        for (size_t i = 0; i < json_array_size(steps); i++)
            cli_line("  %s", out_json_get(json_array_get(steps, i), "what"));
    } else {
        for (enum share_topic topic = 0; topic < SHARE_TOPIC_COUNT; topic++)
            if (has_topic[topic])
                cli_line("  %s", summary_of(sh, topic));
    }
    if (sh->files == NULL && sh->person == NULL)
        return;

    if (sh->files != NULL)
        share_preview_put(sh);
    if (sh->has_clients)
        cli_line("Sessions, settings and credentials stay on this machine.");
    cli_line("Everyone who can read %s", sh->remote.address);
    cli_line("  can read these and later files, all tasks, facts, messages and results, and their "
             "history.");
    cli_line("  Whoever can push there can change the scripts and instructions that agents use "
             "here.");
    if (sh->remote.is_unchecked)
        cli_line("  Strata could not check that this repository is private, so make sure that it "
                 "is not public.");
}

static void warn_if_public(struct share *sh)
{
    (void)fflush(stdout);
    if (sh->remote.public_address != NULL)
        cli_warn(sh->c,
                 "%s is public: anyone who can reach it can read all that you share, without a "
                 "login; make it private at its host",
                 sh->remote.public_address);
}

static volatile sig_atomic_t interrupted_by;

static void note_interruption(int number)
{
    interrupted_by = number;
}

static int ask_consent(struct share *sh)
{
    struct cli *c = sh->c;
    const char *why_not = sh->person != NULL ? cli_why_no_person(c) : NULL;
    if (why_not != NULL)
        return cli_error(
            c, STRATA_DENIED,
            "nothing was changed; ask an operator (a human, not an agent or script) to "
            "run it at a terminal. On further machines, a script can use --yes",
            "creating the ledger on %s needs an operator%s", sh->remote.address, why_not);

    if (cli_given(c, &opt_yes) && sh->sends_code)
        return cli_error(c, STRATA_DENIED,
                         "nothing was changed; to share its code all the same, run this at a "
                         "terminal without --yes",
                         "a code repository needs an answer of its own, which --yes does not give");
    if (cli_given(c, &opt_yes))
        return 0;

    if (c->json || c->quiet || !st_is_terminal(stdin) || !cli_can_ask())
        return cli_error(c, STRATA_DENIED,
                         "nothing was changed; an operator can agree at a terminal, or with --yes",
                         "sharing %s through %s needs consent",
                         sh->has_clients ? "the clients' files" : "this folder",
                         sh->remote.address);

    bool agrees = cli_confirm_text(sh->has_clients ? "Share these files?" : "Share this folder?");
    if (agrees || interrupted_by != 0)
        return 0;
    return cli_error(c, STRATA_DENIED, "--except PATH keeps a file or folder on this machine",
                     "nothing was changed");
}

/* The preview has announced the adoption, so only a no prevents it. */
static void ask_about_queue(struct share *sh)
{
    const char *path = json_string_value(json_array_get(sh->queues, 0));
    if (path == NULL || sh->shared_queue != NULL || cli_given(sh->c, &opt_yes))
        return;

    (void)fprintf(stderr, "Make tasks of the lines of %s? Otherwise it stays a plain note.", path);
    if (cli_recommend_in_time() == CLI_ANSWER_NO)
        (void)json_array_clear(sh->queues);
}

/* The preview's repository has the shared records, so Ctrl-C must not leave it behind. */
static int ask(struct share *sh, bool lacks_public_answer)
{
    (void)fflush(stdout);
    st_on_end_signals(note_interruption);
    int status = ask_consent(sh);
    bool asks_again = status == 0 && interrupted_by == 0 && lacks_public_answer;
    bool declines = asks_again && !sync_public_ask(&sh->progress, sh->remote.public_address);
    if (status == 0 && interrupted_by == 0 && !declines)
        ask_about_queue(sh);
    st_on_end_signals(NULL);
    if (interrupted_by != 0)
        return 128 + interrupted_by;
    if (!declines)
        return status;

    return cli_error(
        sh->c, STRATA_DENIED,
        "nothing was changed; make it private, or add --public if you are the operator "
        "and everyone may read these files",
        "a public repository needs an answer of its own, which --yes does not give");
}

/* --json has always had "+clone-N". The scan needs another mark, because a project may have such a name. */
static void respell_clone_marks(struct cli *c, json_t *files)
{
    for (size_t i = 0; i < json_array_size(files); i++) {
        char *name = cli_format(c, "%s", out_json_get(json_array_get(files, i), "file"));
        if (strcmp(name, st_path_without_clone_mark(name).text) == 0)
            continue;
        *strchr(name, '@') = '-';
        (void)out_json_set(json_array_get(files, i), "file", cli_string(name));
    }
}

static int put_json(struct share *sh, json_t *steps, json_t *pending)
{
    json_t *answer = json_pack(
        "{s:b,s:o,s:o,s:o,s:O,s:O*,s:o*}", "dry_run", cli_given(sh->c, &opt_dry_run), "folder",
        cli_string(sh->root), "remote", cli_string(sh->remote.name), "url",
        cli_string(sh->remote.address), "steps", steps, "unit", sh->unit.json, "pending", pending);
    if (sh->remote.public_address != NULL)
        (void)out_json_set(answer, "public", json_true());
    for (void *at = json_object_iter(sh->files); at != NULL;
         at = json_object_iter_next(sh->files, at))
        respell_clone_marks(sh->c, json_object_iter_value(at));
    if (sh->files != NULL)
        (void)json_object_update(answer, sh->files);
    return cli_json(sh->c, answer);
}

static int note_file(void *has_file, const strata_tracked *file)
{
    *(bool *)has_file |= !file->pattern;
    return 0;
}

static int note_view(void *has_file, const strata_view *view)
{
    *(bool *)has_file |= view->adopted;
    return 0;
}

static bool shares_a_file(strata *s)
{
    bool has_file = false;
    (void)strata_file_each(s, note_file, &has_file);
    (void)strata_view_each(s, note_view, &has_file);
    return has_file;
}

static bool is_for_people(const struct cli *c)
{
    return !c->json && !c->quiet;
}

struct service_warnings {
    struct cli *c;
    bool has_any;
};

static void put_service_warning(void *arg, const char *kind, const char *text)
{
    struct service_warnings *warnings = arg;
    (void)kind;
    warnings->has_any = true;
    if (is_for_people(warnings->c))
        cli_line("But %s", text);
    else
        cli_warn(warnings->c, "%s", text);
}

/* A script gets only the warnings. */
static void put_service(struct share *sh)
{
    struct cli *c = sh->c;
    struct service_warnings warnings = {.c = c};
    if (st_clone_is_ephemeral(sh->s)) {
        if (is_for_people(c))
            cli_line("A job does not sync in the background, so end it with: strata sync");
        return;
    }
    if (sh->unit.remedy != NULL) {
        put_service_warning(&warnings, NULL, sh->unit.remedy);
        return;
    }

    bool has_synced = service_await_round(c);
    if (has_synced && is_for_people(c))
        cli_line("It now syncs in the background.");
    service_check(c, true, put_service_warning, &warnings);
    if (!has_synced && !warnings.has_any && is_for_people(c))
        cli_line("The service is set up, but has not been seen to sync yet. Check it with `strata "
                 "status`.");
}

static void put_state(struct share *sh)
{
    if (sh->has_clients)
        cli_line("This machine shares the clients' files through %s.", sh->remote.address);
    else if (shares_a_file(sh->s))
        cli_line("This folder is shared through %s.", sh->remote.address);
    else
        cli_line("Connected to %s, but no file is shared yet. `strata track` lists what stays "
                 "here, and why.",
                 sh->remote.address);

    put_service(sh);

    if (sh->is_first)
        cli_line("The host's web page will show no shared files, because Strata stores them "
                 "outside the branches.");
}

/* How a command begins that reaches this workspace. With --clients, the user may be anywhere. */
static const char *program_for(struct share *sh)
{
    if (!sh->has_clients)
        return "strata";
    if (st_is_same_file(sh->root, share_real_path(sh->c, "~/.claude")))
        return "strata -C ~/.claude";
    return cli_shell_line(sh->c, (const char *const[]){"strata", "-C", sh->root, NULL});
}

static void put_client_commands(struct share *sh)
{
    const char *const join[] = {"strata", "share", "--clients", sh->remote.address, NULL};
    const char *program = program_for(sh);
    cli_line("Next, from any directory:");
    if (sh->is_first)
        cli_line("  on each further machine:  %s", cli_shell_line(sh->c, join));
    if (sh->is_first && share_rules_shown(sh)[0] != '\0')
        cli_line("    rules are per machine, so add them there too:%s", share_rules_shown(sh));
    cli_line("  see if all is in sync:    %s status", program);
    cli_line("  decide on conflicts:      %s pending", program);
    cli_line("  see who wrote a line:     strata blame FILE");
    cli_line("  undo the last hour:       strata revert FILE --to 1h");
}

static void put_next_steps(struct share *sh)
{
    bool has_hooks = client_offer_setup(sh->c);
    cli_line("Next:");
    if (sh->is_first) {
        const char *const join[] = {"strata", "share", sh->remote.address, NULL};
        share_branch_advise(sh);
        cli_line("  on each further machine:        %s", cli_shell_line(sh->c, join));
    }
    if (!has_hooks) {
        cli_line("  set up the agents' clients:     strata init --agents");
        cli_line("    (only their hooks tell Strata what an agent has read, and who has saved)");
    }
    cli_line("  hear of conflicts and outages:  strata notify add --url "
             "https://ntfy.sh/YOUR-SECRET-TOPIC");
}

static int put_result(struct share *sh, json_t *steps)
{
    struct cli *c = sh->c;
    cli_notices(c);
    if (!strata_ledger_is_shared(sh->s))
        cli_warn(c, "only the coordinator can claim, lock and run once, until an operator runs "
                    "`strata share` there too; `strata coordinator show` names it");

    if (!is_for_people(c))
        put_service(sh);

    json_auto_t *cases = NULL;
    (void)cases_list(sh->s, &(struct case_query){.brief = true}, &cases);
    size_t pending = json_array_size(json_object_get(cases, "cases"));
    if (c->json)
        return put_json(sh, steps, json_integer((json_int_t)pending));

    if (c->quiet)
        return 0;

    put_state(sh);
    if (pending > 0)
        cli_line("%s pending: %s pending", say_count(pending, "item is", "items are").text,
                 program_for(sh));
    if (sh->has_clients)
        put_client_commands(sh);
    else if (json_array_size(steps) > 0 && !st_clone_is_ephemeral(sh->s))
        put_next_steps(sh);
    if (json_array_size(steps) > 0) /* otherwise the first warning is just above */
        warn_if_public(sh);
    return 0;
}

/* --- doing ------------------------------------------------------------------------------------ */

static int carry_out(struct share *sh)
{
    int status = share_begin(sh);
    bool has_synced = false;
    if (status == 0)
        share_look_again(sh, st_track_look_again);

    for (const struct share_step *step = share_steps; step->name != NULL; step++) {
        if (status != 0 || sh->has_lost_race)
            break;
        if (step->is_done(sh))
            continue;

        ST_TRACE("share: %s", step->name);
        /* The trial of the service shows no progress, so it must not find an unfinished upload. */
        if (step->topic == SHARE_SERVICE && !has_synced)
            status = share_sync(sh);
        if (status == 0)
            status = step->carry_out(sh);
        if (st_env_posix()->point != NULL)
            st_env_posix()->point(NULL, "share.step");
        has_synced |= step->carry_out == share_sync;
    }
    if (status == 0 && !sh->has_lost_race) {
        git_records_renew(sh->c);
        git_records_set_up_job(sh->c);
    }
    if (status != 0)
        cli_note(sh->c, "the setup is not complete; `strata share%s` continues it",
                 sh->has_clients ? " --clients" : "");
    if (status != 0 || sh->has_lost_race)
        return status;

    if (!st_clone_is_ephemeral(sh->s))
        st_shared_folder_register(sh->root);
    status = has_synced ? 0 : share_sync(sh);
    if (status == 0)
        share_renew_service(sh);
    return status;
}

static void begin_progress(struct share *sh)
{
    sh->progress = sync_progress_begin(sh->c);
    sh->progress.wanted = !sh->c->quiet && !sh->c->json; /* in a log too */
    sync_progress_follow(&sh->progress);
}

static int look_and_share(struct share *sh)
{
    struct cli *c = sh->c;
    bool is_dry_run = cli_given(c, &opt_dry_run);
    begin_progress(sh);
    int status = look(sh);
    sync_progress_end(&sh->progress);
    bool has_topic[SHARE_TOPIC_COUNT] = {0};
    json_t *steps = status == 0 ? list_open_steps(sh, has_topic) : NULL;
    bool lacks_public_answer = status == 0 && share_lacks_public_answer(sh);
    close_workspace(sh);
    if (status != 0)
        return status;

    if (!c->json && !c->quiet)
        put_plan(sh, steps, has_topic);
    (void)fflush(stdout);
    share_branch_warn(sh);
    if (sh->files != NULL)
        share_warn_of_code(sh);
    client_home_warn_of_skills(c, sh->root);
    if (has_topic[SHARE_SERVICE])
        share_warn_of_service(sh);
    for (size_t i = 0; i < json_array_size(sh->warnings); i++)
        cli_warn(c, "%s", json_string_value(json_array_get(sh->warnings, i)));
    warn_if_public(sh);
    status = sh->is_nested ? 0 : cli_review_secrets(c, sh->root, true);
    if (status != 0)
        return status;
    if (is_dry_run && c->json)
        return put_json(sh, steps, NULL);
    if (is_dry_run)
        return cli_done(c, NULL, "%s",
                        json_array_size(steps) > 0 ? "Nothing was done (--dry-run)."
                                                   : "The setup is complete.");

    /* Only the JSON answer has these lists once more, and those of a large folder take much memory. */
    if (!c->json) {
        (void)json_array_clear(json_object_get(sh->files, "leaves"));
        (void)json_array_clear(json_object_get(sh->files, "arrives"));
    }

    status = json_array_size(steps) > 0 ? ask(sh, lacks_public_answer) : 0;
    (void)fflush(stdout);
    begin_progress(sh);
    if (status == 0)
        status = carry_out(sh);
    st_background_resume(sh->s);
    sync_progress_end(&sh->progress);
    return status != 0 || sh->has_lost_race ? status : put_result(sh, steps);
}

static int share_once(struct share *sh)
{
    int status = look_and_share(sh);
    share_preview_end(sh);
    return status;
}

static int cmd_share(struct cli *c)
{
    json_auto_t *links = json_object();
    struct share sh = {.c = c,
                       .start = cli_dir(c),
                       .name = cli_value(c, &opt_replica_name),
                       .links = links,
                       .rules = st_buf_new()};
    int status = cli_given(c, &opt_clients) ? go_to_clients(&sh) : 0;
    if (status == 0)
        status = cli_find_agent(c);
    if (status == 0)
        status = find_folder(&sh);
    if (status == 0)
        status = share_once(&sh);

    /* Joining replaces files, so it needs its own preview and consent. */
    if (status == 0 && sh.has_lost_race) {
        cli_note(c, "another machine has just created the workspace, so this one joins it");
        close_workspace(&sh);
        sh.has_lost_race = false;
        status = share_once(&sh);
    }
    if (status == 0 && sh.has_lost_race)
        status = cli_error(c, STRATA_CONFLICT, "run it again", "the remote has changed meanwhile");

    /* The program would record the edits of tracked files as it ends, also before secrets are held. */
    if (status != 0) {
        cli_notices(c);
        close_workspace(&sh);
    }
    remove_unused_folders(&sh);
    json_decref(sh.unit.json);
    st_buf_release(&sh.rules);
    return status;
}

/* clang-format off */
const struct cli_command cli_share_commands[] = {
    {"share", "[REMOTE|URL]", 0, 1, {&opt_dry_run, &opt_yes, &opt_public, &opt_replica_name, &opt_except, &opt_no_adopt, &opt_clients, &opt_only_projects},
     "share this folder and its tasks between machines",
     "Run it in the folder on each machine, with the same private Git repository, which may be "
     "empty. The default is origin. It shows what will leave the machine, what will arrive and who "
     "can read it, and asks. Run it again to complete or repair the setup. `strata uninit` "
     "stops sharing.\n\n"
     "It creates a Git repository and a remote if they are missing, and creates or joins the "
     "workspace. It puts the ledger on the remote, makes tasks of the lines of QUEUE.md, and runs `track ./ --all` and "
     "`sync --git-records --unit`. It turns on automatic archiving, unless an operator has set that or "
     "turned it off. It commits none of your files. Credentials, dot files, dependencies, and a "
     "client's sessions, schedules and configuration stay local.\n\n"
     "At a terminal, it then offers to set up the agents' clients. --yes does not agree to that.\n\n"
     "The first machine needs an operator at a terminal. Others can join in a script, with --yes. "
     "If a file differs there, it gets the shared text, and `strata pending` offers the local one.\n\n"
     "With --clients, run it in any directory. It shares Claude Code's home (~/.claude), Codex's "
     "AGENTS.md and skills, and the skills in ~/.agents. A project's memory is matched by its Git "
     "remote, and combined if both machines have some. A hook in settings.json finds later projects, and `strata pending` asks once for each new owner. "
     "--except also takes a folder of projects, HOST or HOST/OWNER. With --only, no other project's "
     "memory leaves or arrives. Both cover later projects, and add to the rules of earlier runs. "
     "Run other commands as `strata -C ~/.claude COMMAND`.",
     {{"strata share git@example.com:me/agents.git", "the same command on every machine"},
      {"strata share --clients git@example.com:me/memory.git", "for Claude Code and Codex"},
      {"strata share --dry-run", "list every step and file, and change nothing"},
      {"strata share --yes --name pi --except USER.md", "join in a script, and keep one file local"}},
     cmd_share, 0},
    {0},
};
/* clang-format on */
