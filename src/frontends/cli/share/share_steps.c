/*
 * share_steps.c - the steps of `strata share`, and their undoing.
 *
 * The order keeps three rules. Of two machines that create a workspace, only the one whose ledger the
 * remote accepts publishes anything. The others' records come before a local file is recorded. And no
 * file is recorded or sent before secrets are held, except a queue in which the preview found none.
 *
 * <state>/ST_SHARE_FILE has the path of each queue that was adopted here, one on a line.
 */
#include "frontends/cli/share/share.h"

#include "api/internal/ephemeral_clone.h"
#include "api/internal/front_files.h"
#include "api/internal/front_links.h"
#include "api/internal/front_sharing.h"
#include "api/internal/front_storage.h"
#include "api/internal/home_repository.h"
#include "api/internal/ledger_home.h"
#include "api/internal/public_remote.h"
#include "api/internal/remote_ledger.h"
#include "api/internal/replica_states.h"
#include "base/git/git_layout.h"
#include "base/util/text_scan.h"
#include "frontends/cli/common/client_paths.h"
#include "frontends/cli/common/git_call.h"
#include "frontends/cli/common/git_driver_setup.h"
#include "frontends/cli/common/running_service.h"
#include "frontends/cli/common/sync_unit.h"
#include "frontends/cli/common/user_file.h"
#include "frontends/cli/files/git_records_setup.h"

static int outcome(struct share *sh, int code)
{
    return code == STRATA_OK ? 0 : cli_fail(sh->c, code);
}

static int run_git(struct share *sh, const char *const *args)
{
    struct st_git *git = cli_git(sh->c);
    if (st_git_read_args(git, NULL, args))
        return 0;
    return cli_error(sh->c, git->fault->code, git->fault->hint, "%s", git->fault->message);
}

static bool is_untracked(struct share *sh, const char *path)
{
    const char *listed =
        cli_git_line(sh->c, ST_GIT_ARGS("ls-files", "--others", "--exclude-standard", "--", path));
    return listed != NULL && listed[0] != '\0';
}

/* Each machine writes this file. Git refuses to pull over an untracked one, but not over a staged one. */
static void stage(struct share *sh, const char *path)
{
    struct st_git *git = cli_git(sh->c);
    if (is_untracked(sh, path) && !st_git_do(git, "add", "--", path))
        cli_warn(sh->c, "run `git add %s`, or it may block `git pull`: %s", path,
                 git->fault->message);
}

const char *share_file(struct cli *c)
{
    return cli_format(c, "%s/" ST_SHARE_FILE, strata_state_dir(c->s));
}

static strata_sync_options sync_options(struct share *sh)
{
    return (strata_sync_options){.size = sizeof(strata_sync_options),
                                 .dir = sh->root,
                                 .remote = sh->remote.name,
                                 .agreed = true,
                                 .network_ms = sh->c->wait_ms,
                                 .progress = sync_progress_show,
                                 .arg = &sh->progress};
}

int share_sync(struct share *sh)
{
    strata_sync_options options = sync_options(sh);
    strata_sync_result result;
    struct st_sync_report report;
    options.ledger = !st_lib_has_service(sh->s);
    return outcome(sh, st_sync_reported(sh->s, &options, true, NULL, &result, &report));
}

/* --- the repository and the remote ------------------------------------------------------------ */

static const char *describe_repository(struct share *sh)
{
    return cli_format(sh->c, "make %s a Git repository", sh->root);
}

static int make_repository(struct share *sh)
{
    struct st_pathname git_dir = st_path_in(sh->root, ".git");
    bool is_new = !st_exists(git_dir.text);
    int status = run_git(sh, ST_GIT_ARGS("init", "--quiet", "--object-format", sh->hash));

    /* In another user's folder, Git creates a repository that neither user may use. So that goes again. */
    if (status == 0)
        status = run_git(sh, ST_GIT_ARGS("rev-parse", "--git-dir"));

    if (status == 0 && is_new)
        st_repository_restrict(sh->root);

    struct st_fault fault;
    if (status == 0 && sh->has_clients && st_home_repository_guard(sh->root, &fault) != ST_OK)
        status = cli_error(sh->c, fault.code, fault.hint, "%s", fault.message);
    if (status != 0 && is_new)
        st_tree_remove(git_dir.text);
    return status == 0 ? share_exceptions_store(sh) : status;
}

static bool has_remote(struct share *sh)
{
    return sh->remote.is_added;
}

static const char *describe_remote(struct share *sh)
{
    return cli_format(sh->c, "add the Git remote %s", sh->remote.name);
}

static int add_remote(struct share *sh)
{
    int status = run_git(sh, ST_GIT_ARGS("remote", "add", "--", sh->remote.name, sh->remote.url));
    sh->remote.is_added = status == 0;
    return status;
}

/* --- the workspace ---------------------------------------------------------------------------- */

static bool has_consent(struct share *sh)
{
    return sh->s != NULL && sh->remote.is_added && st_remote_has_consent(sh->s, sh->remote.name);
}

static bool is_joining(const struct share *sh)
{
    char remote[STRATA_PATH_SIZE];
    return st_join_is_unfinished(strata_state_dir(sh->s), remote);
}

static bool is_empty(strata *s)
{
    strata_status status;
    return strata_status_get(s, &status) == STRATA_OK && status.records == 0;
}

bool share_creates_ledger(struct share *sh)
{
    if (sh->s == NULL)
        return !sh->remote.has_workspace;
    if (st_lib_has_service(sh->s) || sh->remote.has_other_workspace)
        return false;

    /* A move that was interrupted has sealed the ledger for the remote. */
    strata_coordinator ledger;
    bool is_moving = !sh->remote.has_ledger &&
                     strata_coordinator_get(sh->s, &ledger) == STRATA_OK && ledger.sealed &&
                     st_text_starts(st_str_of(ledger.successor), "git:");
    bool is_here = !strata_ledger_is_shared(sh->s) && strata_coordinator_here(sh->s) == STRATA_OK;
    return is_here || is_moving;
}

static bool has_workspace(struct share *sh)
{
    if (sh->s == NULL || is_joining(sh) || sh->remote.has_other_workspace)
        return false;
    return !sh->remote.has_workspace || has_consent(sh);
}

static const char *describe_workspace(struct share *sh)
{
    if (!sh->remote.has_workspace)
        return "create a workspace";

    bool is_member = sh->s != NULL && !sh->remote.has_other_workspace;
    return is_member ? "receive the remote's records" : "join the workspace on the remote";
}

/* Unlike cli_open(), this records no edit, because secrets may not be held yet. */
static int open_workspace(struct share *sh)
{
    struct cli *c = sh->c;
    strata_error error = {0};
    cli_notices(c);
    strata_close(c->s);
    c->s = NULL;

    /* Another process may be recording or uploading the folder, which takes as long as it would here. */
    strata_options options = cli_open_options(c);
    if (options.wait_ms == 0)
        options.wait_ms = ST_GIT_NETWORK_WAIT_MS;

    int code = cli_open_as_agent(c, &options, &c->s, &error);
    sh->s = c->s;
    if (code == STRATA_OK)
        st_background_leave_to_sync(sh->s);
    return code == STRATA_OK || code == STRATA_NO_WORKSPACE ? 0 : cli_fail_with(c, code, &error);
}

static int receive(struct share *sh)
{
    strata_sync_result result;
    int status = outcome(sh, st_join_finish(sh->s, sync_options(sh), &result));

    /* A replica that was empty may have another workspace now. */
    return status == 0 ? open_workspace(sh) : status;
}

/* A repository that is there before the home is shared is the user's own. A later `--clients` needs to know that too. */
static void note_own_repository(struct share *sh)
{
    const char *home = cli_clients_root(sh->c);
    bool is_home = home != NULL && st_is_same_file(home, sh->root);
    bool was_shared = st_root_has_links(sh->root) || has_consent(sh);
    if (is_home && !was_shared && share_has_repository(sh))
        st_home_repository_leave(sh->root);
}

int share_begin(struct share *sh)
{
    int status = open_workspace(sh);
    if (status != 0)
        return status;

    note_own_repository(sh);
    status = share_exceptions_store(sh);

    bool may_be_behind = status == 0 && sh->files != NULL && sh->remote.has_workspace;
    return may_be_behind && has_workspace(sh) ? receive(sh) : status;
}

static int make_workspace(struct share *sh)
{
    strata_init_options options = {.size = sizeof options,
                                   .state_dir = sh->c->state_dir,
                                   .name = sh->name,
                                   .join = sh->remote.has_workspace ? sh->remote.name : NULL,
                                   .network_ms = sh->c->wait_ms,
                                   .progress = sync_progress_show,
                                   .arg = &sh->progress};
    share_preview_hand_over(sh);
    share_preview_end(sh);

    strata_init_result made;
    strata_error error = {0};
    int code = strata_init(sh->root, &options, &made, &error);
    if (code != STRATA_OK)
        return cli_fail_with(sh->c, code, &error);
    if (error.message[0] != '\0')
        cli_warn(sh->c, "%s; %s", error.message, error.hint);

    sh->has_lost_race = made.joined && !sh->remote.has_workspace;
    int status = sh->has_lost_race ? 0 : open_workspace(sh);
    return status == 0 && sh->remote.has_workspace ? receive(sh) : status;
}

bool share_lacks_public_answer(struct share *sh)
{
    const char *address = sh->remote.public_address;
    if (address == NULL || sh->remote.has_public_answer)
        return false;
    return sh->s == NULL || !st_public_is_allowed(sh->s, address);
}

static bool has_public_answer(struct share *sh)
{
    return !share_lacks_public_answer(sh);
}

static const char *describe_public_answer(struct share *sh)
{
    return cli_format(sh->c, "allow the public repository %s", sh->remote.public_address);
}

/* The operator has answered, or the steps would not run. */
static int add_public_answer(struct share *sh)
{
    return outcome(sh, st_public_allow(sh->s, sh->remote.public_address));
}

/* --- the ledger ------------------------------------------------------------------------------- */

static bool has_ledger(struct share *sh)
{
    return sh->person == NULL;
}

static const char *describe_ledger(struct share *sh)
{
    (void)sh;
    return "put the ledger on the remote, so that every machine can claim, lock and run once";
}

/* Nothing was recorded in this workspace, and nothing of it has reached the remote. */
static void discard_workspace(struct share *sh)
{
    const char *state_dir = cli_format(sh->c, "%s", strata_state_dir(sh->s));
    const char *discarded = cli_format(sh->c, "%s-discarded", state_dir);
    strata_close(sh->s);
    sh->s = sh->c->s = NULL;
    if (st_file_rename(state_dir, discarded))
        st_tree_remove(discarded);
}

static int create_ledger(struct share *sh)
{
    strata_sync_options options = sync_options(sh);
    strata_status before, after;
    int code = strata_status_get(sh->s, &before);
    if (code != STRATA_OK)
        return cli_fail(sh->c, code);

    const char *workspace = cli_format(sh->c, "%s", before.workspace);
    code = st_remote_ledger_begin(sh->s, options, sh->person);
    strata_error error = *strata_last_error(sh->s);
    if (code == STRATA_OK) {
        sh->person = NULL;
        sh->is_first = true;
        (void)st_ledger_file_write(sh->s);           /* a fork has that of another workspace */
        return is_empty(sh->s) ? share_sync(sh) : 0; /* a machine that has lost waits for that */
    }

    bool is_known = strata_status_get(sh->s, &after) == STRATA_OK;
    bool has_joined = is_known && strcmp(after.workspace, workspace) != 0;
    bool is_refused =
        is_known && after.records == 0 && (code == STRATA_CONFLICT || code == STRATA_DAMAGED);
    if (is_refused && st_ledger_check_join(sh->s, 0) != STRATA_OK)
        return cli_error(sh->c, STRATA_CONFLICT,
                         "to take this machine's ledger back, run `strata coordinator move --force "
                         "--reason TEXT`, and then `strata coordinator clear --evidence TEXT`",
                         "another machine has just set up the remote, and %s",
                         strata_last_error(sh->s)->message);
    if (is_refused)
        discard_workspace(sh);

    sh->has_lost_race = has_joined || is_refused;
    return sh->has_lost_race ? 0 : cli_fail_with(sh->c, code, &error);
}

/* --- the history ------------------------------------------------------------------------------ */

static bool has_archiving(struct share *sh)
{
    return sh->s != NULL && !st_archive_default_is_wanted(sh->s);
}

static const char *describe_archiving(struct share *sh)
{
    return cli_format(sh->c, "archive records older than %s automatically, and keep their history",
                      say_span(ST_ARCHIVE_AGE_MS_DEFAULT).text);
}

static int add_archiving(struct share *sh)
{
    return outcome(sh, st_archive_default_add(sh->s));
}

/* --- the files -------------------------------------------------------------------------------- */

static bool has_exceptions(struct share *sh)
{
    for (size_t i = 0; i < json_array_size(sh->exceptions); i++)
        if (sh->s == NULL ||
            !st_path_is_excepted(sh->s, json_string_value(json_array_get(sh->exceptions, i))))
            return false;
    return share_has_rules(sh);
}

static const char *describe_exceptions(struct share *sh)
{
    size_t count = json_array_size(sh->exceptions);
    if (!share_has_rules(sh))
        return cli_format(sh->c, "store your exceptions, and choose the projects by%s",
                          share_rules_shown(sh));

    const char *first = share_path_shown(sh, json_string_value(json_array_get(sh->exceptions, 0)));
    if (count == 1)
        return cli_format(sh->c, "keep %s on this machine", first);
    return cli_format(sh->c, "keep %s and %zu more on this machine", first, count - 1);
}

static int is_view_of(void *path, const strata_view *view)
{
    return strcmp(view->path, path) == 0 ? STRATA_EXISTS : 0;
}

/* NULL: each queue has a view. */
static const char *next_queue(struct share *sh, size_t *index)
{
    while (*index < json_array_size(sh->queues)) {
        char *path = cli_format(sh->c, "%s", json_string_value(json_array_get(sh->queues, *index)));
        *index += 1;
        if (sh->s == NULL || strata_view_each(sh->s, is_view_of, path) != STRATA_EXISTS)
            return path;
    }
    return NULL;
}

static bool has_queues(struct share *sh)
{
    return next_queue(sh, &(size_t){0}) == NULL;
}

const char *share_describe_queues(struct share *sh)
{
    const char *how = "a queue: its lines become tasks, and get numbers (unless --no-adopt)";
    if (sh->shared_queue != NULL)
        how = "the shared queue; its new lines become tasks";
    return cli_format(sh->c, "rewrite %s as %s", next_queue(sh, &(size_t){0}), how);
}

/* A queue that cannot be read must not stop the rest. So it is shared as text. */
static int adopt_queue(struct share *sh, const char *path)
{
    struct cli *c = sh->c;
    bool is_noted = st_file_has_line(share_file(c), path) ||
                    st_file_print(share_file(c), ST_FILE_APPEND, "%s\n", path);
    if (!is_noted)
        return cli_cannot_write(c, share_file(c));

    /* Strata fills an empty file with the shared queue. */
    (void)st_file_create_empty(sh->s, path);

    strata_view_options options = {.size = sizeof options, .name = "queue", .path = path};
    strata_adoption made = {.size = sizeof made};
    int code = strata_view_adopt(sh->s, &options, &made);
    if (code != STRATA_INVALID && code != STRATA_CONFLICT && code != STRATA_NOT_FOUND)
        return outcome(sh, code);

    cli_warn(c,
             "%s was not adopted, and is shared as a plain note: %s; fix that, and run `strata "
             "view add queue --adopt --file %s` on each machine",
             path, strata_last_error(sh->s)->message, path);
    return 0;
}

static int adopt_queues(struct share *sh)
{
    int status = 0;
    size_t index = 0;
    for (const char *path = next_queue(sh, &index); status == 0 && path != NULL;
         path = next_queue(sh, &index))
        status = adopt_queue(sh, path);
    return status;
}

void share_look_again(struct share *sh, int (*look)(strata *s))
{
    bool is_tracked = sh->s != NULL && st_path_is_in_whole_directory(sh->s, "./");
    if (is_tracked && look(sh->s) != STRATA_OK)
        cli_warn(sh->c, "cannot look for skipped files: %s", strata_last_error(sh->s)->message);
}

static bool has_folder(struct share *sh)
{
    return sh->s != NULL && st_path_is_in_whole_directory(sh->s, "./") &&
           !st_replica_has_left(sh->s);
}

static const char *describe_folder(struct share *sh)
{
    if (sh->has_clients)
        return "track the clients' instructions, skills and memory";
    return "track the whole folder, with its scripts and small binary files";
}

static int track_folder(struct share *sh)
{
    if (!st_file_write(share_file(sh->c), ST_FILE_APPEND | ST_FILE_FLUSH, ST_STR("")))
        return cli_cannot_write(sh->c, share_file(sh->c));

    /* `uninit` has ended both the tracking and the pushes, so they resume together. */
    (void)st_remote_ledger_return(strata_state_dir(sh->s));
    sync_progress_show(&sh->progress,
                       sh->remote.has_workspace ? "writing the files" : "recording the files");

    /* Tracking it again would end the ignore rules whose lines are gone. */
    bool is_tracked = st_path_is_in_whole_directory(sh->s, "./");
    int code = is_tracked ? STRATA_OK : st_track_whole(sh->s, "./");
    return outcome(sh, code == STRATA_OK ? st_replica_announce_return(sh->s) : code);
}

/* --- the connection --------------------------------------------------------------------------- */

/* A ledger that another replica has put on the remote is attached by a sync. */
static bool is_syncing(struct share *sh)
{
    if (!has_consent(sh))
        return false;

    bool is_attached = strata_ledger_is_shared(sh->s) || !sh->remote.has_ledger;
    return sh->remote.has_workspace && is_attached;
}

static const char *describe_sync(struct share *sh)
{
    return cli_format(sh->c, "sync with %s", sh->remote.name);
}

bool share_is_connected(struct share *sh)
{
    return has_folder(sh) && is_syncing(sh) && share_has_links(sh) && share_has_projects(sh) &&
           share_has_rules(sh);
}

static bool has_branch(struct share *sh)
{
    return sh->history != SHARE_HISTORY_UNBORN;
}

static const char *describe_branch(struct share *sh)
{
    if (sh->remote.branch == NULL)
        return "begin the Git branch with an empty commit that all machines have in common";
    return cli_format(sh->c, "begin the Git branch at %s/%s, and %s", sh->remote.name,
                      sh->remote.branch,
                      sh->has_clients ? "change no file" : "check out missing files");
}

static bool has_ledger_file(struct share *sh)
{
    bool is_on_remote = sh->remote.has_ledger || sh->person != NULL;
    if (sh->s != NULL && sh->person == NULL)
        is_on_remote = st_lib_carries_records(sh->s) || (is_on_remote && !has_consent(sh));
    if (!is_on_remote || sh->has_clients) /* with --clients, nothing is staged */
        return true;
    return share_has_repository(sh) && st_is_file(st_path_in(sh->root, ST_LEDGER_FILE).text) &&
           !is_untracked(sh, ST_LEDGER_FILE);
}

static const char *describe_ledger_file(struct share *sh)
{
    (void)sh;
    return "write " ST_LEDGER_FILE ", which names the ledger, and stage it for your next commit";
}

static int add_ledger_file(struct share *sh)
{
    (void)st_ledger_file_write(sh->s);
    stage(sh, ST_LEDGER_FILE);
    return 0;
}

static void note_missing(void *is_missing, const char *what)
{
    (void)what;
    *(bool *)is_missing = true;
}

static bool has_git_records(struct share *sh)
{
    if (st_clone_is_ephemeral(sh->s)) /* the remote has each of its records before any push */
        return true;
    if (sh->s == NULL || !git_records_wanted(sh->c, sh->remote.name))
        return false;

    bool is_missing = !git_driver_has_folder(sh->c);
    git_records_check(sh->c, note_missing, &is_missing);
    for (size_t i = 0; i < json_array_size(sh->queues); i++)
        is_missing |= is_untracked(sh, json_string_value(json_array_get(sh->queues, i)));
    return !is_missing;
}

static const char *describe_git_records(struct share *sh)
{
    if (sh->has_clients)
        return "add a merge driver, autostash and a pre-push hook to that repository";

    const char *what = "stage the shared files; add a merge driver, autostash and a pre-push hook";
    if (sh->history == SHARE_HISTORY_UNRELATED)
        return what;
    return cli_format(sh->c, "keep `git pull` working: %s", what);
}

static int add_git_records(struct share *sh)
{
    strata_status status;
    if (!sh->is_first && strata_status_get(sh->s, &status) == STRATA_OK)
        sh->is_first = status.replica_count == 1;

    sync_progress_show(&sh->progress, "setting up Git");
    for (size_t i = 0; i < json_array_size(sh->queues); i++)
        stage(sh, json_string_value(json_array_get(sh->queues, i)));
    return git_records_add(sh->c, sh->remote.name);
}

static bool has_service(struct share *sh)
{
    if (sh->s == NULL || sync_unit_before_move(sh->c).dir != NULL)
        return false;

    bool has_watcher = running_service_report(sh->c).is_running;
    return has_watcher || st_clone_is_ephemeral(sh->s) || sync_unit_is_running(sh->c);
}

static const char *describe_service(struct share *sh)
{
    (void)sh;
    return "start a service that keeps syncing in the background";
}

static int add_service(struct share *sh)
{
    const char *const synced[] = {sh->remote.name, NULL};
    struct sync_unit_settings settings = sync_unit_before_move(sh->c);
    if (cli_given(sh->c, &opt_wait))
        settings.wait = cli_value(sh->c, &opt_wait);
    return sync_unit_add(sh->c, settings, synced, &sh->unit);
}

void share_renew_service(struct share *sh)
{
    const char *const synced[] = {sh->remote.name, NULL};
    if (sh->unit.json == NULL && !st_clone_is_ephemeral(sh->s))
        sync_unit_renew(sh->c, synced);
}

const struct share_step share_steps[] = {
    {"repository", share_has_repository, describe_repository, make_repository, SHARE_GIT},
    {"links", share_has_links, share_describe_links, share_add_links, SHARE_FILES},
    {"remote", has_remote, describe_remote, add_remote, SHARE_GIT},
    {"workspace", has_workspace, describe_workspace, make_workspace, SHARE_WORKSPACE},
    {"public", has_public_answer, describe_public_answer, add_public_answer, SHARE_WORKSPACE},
    {"ledger", has_ledger, describe_ledger, create_ledger, SHARE_WORKSPACE},
    {"archive", has_archiving, describe_archiving, add_archiving, SHARE_WORKSPACE},
    {"exceptions", has_exceptions, describe_exceptions, share_exceptions_store, SHARE_FILES},
    {"queue", has_queues, share_describe_queues, adopt_queues, SHARE_QUEUE},
    {"folder", has_folder, describe_folder, track_folder, SHARE_FILES},
    {"sync", is_syncing, describe_sync, share_sync, SHARE_WORKSPACE},
    {"projects", share_has_projects, share_describe_projects, share_add_projects, SHARE_FILES},
    {"branch", has_branch, describe_branch, share_branch_begin, SHARE_GIT},
    {"ledger-file", has_ledger_file, describe_ledger_file, add_ledger_file, SHARE_GIT},
    {"git-records", has_git_records, describe_git_records, add_git_records, SHARE_GIT},
    {"service", has_service, describe_service, add_service, SHARE_SERVICE},
    {"hook", share_has_hook, share_describe_hook, share_add_hook, SHARE_HOOK},
    {0},
};

/* --- undoing ---------------------------------------------------------------------------------- */

/* The tracking ends first. Otherwise the queue would become a tracked text for all replicas. */
int share_undo(struct cli *c, bool *removed)
{
    char root[STRATA_PATH_SIZE];
    *removed = false;
    if (!st_exists(share_file(c)) || !strata_work_tree(c->dir, root))
        return 0;

    int code = st_files_catch_up(c->s);
    if (code != STRATA_OK)
        return cli_fail(c, code);

    code = strata_untrack(c->s, cli_format(c, "%s/", root));
    for (char *rest = user_file_read(c, share_file(c)); rest != NULL && rest[0] != '\0';) {
        const char *line = strsep(&rest, "\n");
        if (code != STRATA_OK && code != STRATA_NOT_FOUND)
            break;

        code = strata_view_remove(c->s, "queue", NULL, cli_format(c, "%s/%s", root, line));
    }
    if (code == STRATA_OK || code == STRATA_NOT_FOUND)
        code = st_archive_default_remove(c->s);
    if (code != STRATA_OK)
        return cli_fail(c, code);

    *removed = st_file_remove(share_file(c));
    return 0;
}
