/*
 * remote_ledger_host.c - the workspace's side of a ledger on a Git remote: consent, syncs and moves.
 *
 * The engine calls back in the middle of a call that has borrowed from its handle. So whatever reads the
 * workspace then uses a second, *nested* handle, which leaves the ledger and the files alone.
 */
#include "api/coordination/ledger_access.h"

#include "api/coordination/operations.h"
#include "api/coordination/unsent_results.h"
#include "api/handle/background_wake.h"
#include "api/handle/ephemeral_writing.h"
#include "api/internal/git_remotes.h"
#include "api/internal/public_remote.h"
#include "api/internal/service_ledger.h"
#include "api/internal/service_recovery.h"
#include "api/ledger_file.h"
#include "api/remote_ledger_sync.h"
#include "api/storage/redact.h"
#include "api/tasks/tasks.h"
#include "api/workspace.h"
#include "base/git/git_address.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>

/* --- struct st_git_host ----------------------------------------------------------------------- */

static bool find_repository(void *handle, char git_dir[ST_PATH_SIZE])
{
    const strata *s = handle;
    return st_lib_repository(s, s->dir, git_dir);
}

static void find_project_home(void *handle, char out[ST_NAME_SIZE_MAX + 1])
{
    st_ledger_file_home(handle, out);
}

static bool withholds_records(void *handle, const char *name, const struct st_git_remote *remote)
{
    struct st_public_question question = {name, .probe = ST_PROBE_NEVER};
    if (remote != NULL) {
        question.may_have_other_urls = !remote->has_one_url;
        question.probe = ST_PROBE_IF_DUE;
    }
    return st_public_hold_find(handle, question).since_ms != 0;
}

static void remember_name(void *handle, uint64_t replica, struct st_str name)
{
    char text[ST_AGENT_SIZE_MAX + 1];
    (void)snprintf(text, sizeof text, "%.*s", (int)name.n, name.p);
    st_lib_add_name(handle, replica, text);
}

static strata *open_nested(const strata *s, strata_error *error)
{
    strata_options options = {.size = sizeof options,
                              .state_dir = s->log.dir,
                              .program = s->log.what,
                              .wait_ms = (uint32_t)s->log.wait_ms};
    strata *nested = NULL;
    if (strata_open(s->dir, &options, &nested, error) == STRATA_OK)
        nested->is_nested = true;
    return nested;
}

/* A redaction replaces the ledger on the remote, which cannot happen within another call to it. */
static void pass_redaction_on(strata *nested)
{
    if (st_lib_redact_unfinished(nested))
        st_background_wake(nested);
}

static enum st_code sync_records(void *handle, const char *remote, bool sends, uint64_t wait_ms,
                                 struct st_fault *fault)
{
    strata *s = handle;
    strata_error error = {.message = "a sync is under way"};
    strata *nested = s->is_syncing ? NULL : open_nested(s, &error);
    if (nested != NULL) {
        strata_sync_result result;
        strata_sync_options options = {.size = sizeof options,
                                       .dir = s->dir,
                                       .remote = remote,
                                       .take_only = !sends,
                                       .total_ms = (uint32_t)wait_ms};
        if (s->moving_with != NULL) {
            options.progress = s->moving_with->progress;
            options.arg = s->moving_with->arg;
        }

        int code = strata_sync(nested, &options, &result);
        error = nested->error;
        pass_redaction_on(nested);
        strata_close(nested);

        /* One replica's damaged ref must not stop the ledger for all. `strata sync` reports it. */
        if (code == STRATA_OK || (code == STRATA_DAMAGED && result.refused_count > 0))
            return ST_OK;
    }

    st_fail(fault, ST_UNAVAILABLE, "the records could not be synced with %.100s: %.350s", remote,
            error.message);
    bool has_met_other_sync = !s->is_syncing && st_sync_is_running(&s->log);
    if (has_met_other_sync || st_git_refusal_read(s->log.dir, remote).since_ms != 0)
        return st_hint(fault, "%s", error.hint);
    return st_hint(fault, "run `strata sync %s`, and try again", remote);
}

static const struct st_op *version_due(void *handle)
{
    return st_version_due(handle);
}

static void records_arrived(void *handle)
{
    if (st_version_due(handle) != NULL) /* the record that names them has announced it */
        st_version_announced(handle);

    strata_error ignored;
    strata *nested = open_nested(handle, &ignored);
    if (nested == NULL)
        return;

    (void)strata_once_tools_refresh(nested);
    pass_redaction_on(nested);
    strata_close(nested);
}

static struct st_git_patience patience_of(void *handle)
{
    const strata *s = handle;
    bool has_only_its_wait = s->has_set_wait && s->deadline_ms == 0 && !s->releasing.is_on;
    return (struct st_git_patience){.races_ms = has_only_its_wait ? 0 : ST_GIT_RACES_MS,
                                    .deadline_ms = s->deadline_ms,
                                    .never_yields = s->is_background || s->releasing.is_on,
                                    .retries_until_ms = s->releasing.retries_until_ms};
}

static void keeps_trying(void *handle)
{
    const strata *s = handle;
    if (s->releasing.tell_of_retries != NULL)
        s->releasing.tell_of_retries(s->releasing.arg);
}

const struct st_git_host st_lib_git_host = {
    .repository = find_repository,
    .check_consent = st_ledger_consent_check_url,
    .withholds_records = withholds_records,
    .project_home = find_project_home,
    .met = remember_name,
    .sync = sync_records,
    .version_due = version_due,
    .records_arrived = records_arrived,
    .patience = patience_of,
    .keeps_trying = keeps_trying,
};

/* --- with each sync --------------------------------------------------------------------------- */

bool st_lib_ledger_is_on(strata *s, const char *remote)
{
    return st_str_equal(st_str_of(st_remote_ledger_name(s)), st_str_of(remote));
}

static uint64_t position_of(strata *s)
{
    uint64_t position = 0;
    (void)st_ledger_position(s->ledger, &position);
    return position;
}

static void count_entries(strata *s, uint64_t before, strata_sync_result *out)
{
    uint64_t after = position_of(s);
    if (after > before)
        out->ledger_taken += after - before;
}

int st_lib_ledger_take_fetched(strata *s, struct st_sync *y, strata_sync_result *out)
{
    uint64_t before = position_of(s);
    enum st_code code = st_git_ledger_receive(s->ledger, &y->git_ledger, &y->git);
    count_entries(s, before, out);
    return code == ST_CONFLICT ? STRATA_OK : st_lib_ledger_code(s, code);
}

/* Usually the sync's own fetch and push have left nothing to do here. */
static int receive_entries(strata *s, const strata_sync_options *options,
                           const struct st_git_fetched *fetched, strata_sync_result *out)
{
    uint64_t wait_ms = options->network_ms != 0 ? options->network_ms : ST_GIT_NETWORK_WAIT_MS;
    if (ST_HAS(options, total_ms) && options->total_ms != 0)
        wait_ms = options->total_ms;

    uint64_t before = position_of(s);
    int code = STRATA_OK;
    if (!st_git_ledger_confirm_tip(s->ledger, fetched->tip, fetched->asked_ns))
        code = st_lib_ledger_code(s, st_git_ledger_exchange(s->ledger, false, wait_ms));
    count_entries(s, before, out);

    /* Whoever comes back online wants to know now whether a saved `done` counts. */
    if (code == STRATA_OK && !options->take_only)
        (void)st_task_reports_decide(s);

    /* Other machines read only the ledger's ref for a claim, so it has to name the synced records.
     * And only a push to that ref shows that a refusal is over. */
    bool wants_ledger = ST_HAS(options, ledger) && options->ledger;
    bool announces = code == STRATA_OK && !options->take_only &&
                     (st_git_ledger_has_unsent(s->ledger) || st_remote_ledger_refuses(s) ||
                      (wants_ledger && st_lib_ledger_needs_push(s)));
    if (announces)
        code = st_lib_ledger_code(s, st_git_ledger_exchange(s->ledger, true, wait_ms));
    if (code == STRATA_OK && !options->take_only)
        (void)st_unsent_results_send(s);
    return code == STRATA_OK ? st_lib_republish_due(s) : code;
}

/* Whether an operator has agreed to this remote, and the ledger's own is gone or is not the home. */
static bool takes_over_ledger(strata *s, const char *remote)
{
    const char *old = st_remote_ledger_name(s);
    char git_dir[ST_PATH_SIZE], address[ST_PATH_SIZE];
    struct st_fault fault;
    struct st_git git;
    if (old == NULL || strcmp(old, remote) == 0 || !find_repository(s, git_dir) ||
        st_git_init(&git, s->log.alloc, git_dir, &fault) != ST_OK ||
        st_ledger_consent_check(s, remote, NULL, &fault) != ST_OK)
        return false;

    if (st_lib_remote_is_gone(s, old))
        return true;

    struct st_ledger_home home = st_ledger_home_get(s);
    return !home.is_remote &&
           st_git_remote_address(&git, remote, ST_GIT_FOR_PUSH, address) == ST_OK &&
           st_git_address_equal(address, home.address);
}

static enum st_code warn_if_elsewhere(void *handle, const struct st_operation *o)
{
    if (st_operation_run(handle, o) == ST_RUN_ELSEWHERE)
        st_lib_notice(handle,
                      "%.*s is running on another machine, which can report its result only when "
                      "that clone has the new URL",
                      (int)o->key.n, o->key.p);
    return ST_OK;
}

static void warn_of_runs_elsewhere(strata *s)
{
    if (st_lib_ledger_read(s) != STRATA_OK)
        return;
    (void)st_lib_ledger_end(s, st_operation_each(st_ledger_rules(s->ledger), ST_OPERATION_EXECUTING,
                                                 ST_STR(""), warn_if_elsewhere, s));
}

/* If the new URL is another repository, the ledger moves there, so that the old one stops deciding. */
static int follow_new_url(strata *s, const char *remote, const struct st_ledger_sync *ledger,
                          strata_sync_result *out)
{
    struct st_ledger_home before = st_ledger_home_get(s);
    struct st_git_ledger_move move = {.kind = ledger->is_for_agent ? ST_GIT_MOVE_FOLLOWS
                                                                   : ST_GIT_MOVE_APPROVED,
                                      .remote = remote,
                                      .person = s->agent[0] != '\0' ? s->agent : "sync",
                                      .former_address = ledger->former_address};
    int code = st_lib_ledger_code(s, st_git_ledger_move_to(s->ledger, &move));
    if (code != STRATA_OK || !move.has_sealed)
        return code;

    (void)st_ledger_position(s->ledger, &out->ledger_sent);
    st_lib_notice(s, "the ledger of all clones has moved to %s, and is sealed at %s",
                  st_ledger_home_get(s).address,
                  before.address[0] != '\0' ? before.address : "its old URL");
    warn_of_runs_elsewhere(s);
    st_ledger_file_save(s);
    return STRATA_OK;
}

static int join_ledger(strata *s, const char *remote, const struct st_git_fetched *fetched,
                       strata_sync_result *out)
{
    int code = st_lib_ledger_found_joined(s);
    if (code != STRATA_OK)
        return code;

    uint64_t before = position_of(s);
    code = st_lib_ledger_code(s, st_git_ledger_join(s->ledger, remote, fetched));
    count_entries(s, before, out);
    if (code == STRATA_OK && st_remote_ledger_name(s) == NULL && st_ledger_here(s->ledger))
        st_quarantine_restore_replaced(s, "sync"); /* this replica may have taken over by force */
    return code;
}

int st_lib_ledger_follow_remote(strata *s, const strata_sync_options *options,
                                const struct st_ledger_sync *ledger, strata_sync_result *out)
{
    const char *remote = options->remote, *tip = ledger->fetched.tip;
    bool is_attached = st_remote_ledger_name(s) != NULL;
    if (is_attached && ledger->precedes_move)
        return STRATA_OK;

    int code = STRATA_OK;
    if (tip[0] != '\0' && !is_attached) {
        code = join_ledger(s, remote, &ledger->fetched, out);
        if (st_lib_ledger_is_on(s, remote) && !options->take_only)
            st_lib_notice(s, "the ledger is on %s now", remote);
    } else if (tip[0] != '\0' && takes_over_ledger(s, remote)) {
        code = st_lib_ledger_code(s, st_git_ledger_rename(s->ledger, remote));
    }
    if (code != STRATA_OK || !st_lib_ledger_is_on(s, remote))
        return code;

    if (is_attached && ledger->is_newly_approved)
        code = follow_new_url(s, remote, ledger, out);
    if (code == STRATA_OK)
        code = receive_entries(s, options, &ledger->fetched, out);
    if (code == STRATA_OK && ledger->is_newly_approved)
        st_ledger_file_follow(s);
    return code;
}

/* --- moving and joining ----------------------------------------------------------------------- */

/* Each clone has its own URL for the remote. So the ledger goes by a name, as sync's consent does. */
static int select_remote(strata *s, const char *remote, bool agrees)
{
    char git_dir[ST_PATH_SIZE], url[ST_REMOTE_SIZE];
    struct st_fault fault;
    struct st_sync y;
    if (!find_repository(s, git_dir))
        return st_lib_fail(s, ST_UNAVAILABLE, "this workspace is not in a Git repository");
    if (st_sync_begin(&y, &s->log, git_dir, false, &fault) != ST_OK)
        return st_lib_fault(s, &fault);

    enum st_code code = st_sync_remote(&y, remote, url);
    if (code == ST_OK && !y.named) {
        st_fail(&y.fault, ST_INVALID, "%.200s is not the name of a remote of this clone", y.remote);
        code = st_hint(&y.fault, "add one with `git remote add NAME URL`, and use that name");
    }
    if (code == ST_OK && agrees)
        code = st_sync_agree(&y, url, ST_SYNC_LEDGER);
    if (code != ST_OK)
        st_lib_fault(s, &y.fault);
    st_sync_end(&y);
    return code;
}

int st_remote_ledger_consent(strata *s)
{
    const char *remote = st_remote_ledger_name(s);
    return remote != NULL ? select_remote(s, remote, true) : STRATA_OK;
}

int st_remote_helper_allow(strata *s, const char *remote)
{
    char git_dir[ST_PATH_SIZE], address[ST_PATH_SIZE];
    struct st_fault fault;
    struct st_git git;
    int code = select_remote(s, remote, false);
    if (code != STRATA_OK)
        return code;

    (void)find_repository(s, git_dir);
    if (st_git_init(&git, s->log.alloc, git_dir, &fault) != ST_OK ||
        st_git_remote_address(&git, remote, ST_GIT_FOR_PUSH, address) != ST_OK)
        return st_lib_fault(s, &fault);

    struct st_pathname path = st_path_in(s->log.dir, ST_GIT_HELPERS_FILE);
    bool is_listed = st_file_has_line(path.text, address) ||
                     st_file_print(path.text, ST_FILE_APPEND, "%s\n", address);
    return is_listed ? STRATA_OK : st_lib_fail_system(s, -errno, "write", path.text);
}

struct st_ledger_home st_ledger_home_get(strata *s)
{
    struct st_ledger_home out = {0};
    struct st_ledger_head head;
    if (st_remote_ledger_name(s) == NULL || st_ledger_head(s->ledger, &head) != ST_OK)
        return out;

    const char *address = st_git_place_home(head.successor);
    if (address == NULL)
        return out;

    (void)snprintf(out.address, sizeof out.address, "%s", address);
    if (address[0] == '\0' && !head.sealed)
        st_ledger_file_home(s, out.address);
    if (out.address[0] == '\0')
        return out;

    out.is_sealed_for_it = head.sealed;
    out.is_remote = st_git_ledger_is_at(s->ledger, out.address);
    return out;
}

int st_remote_ledger_move_in(strata *s, strata_sync_options sync, const char *person,
                             const char *reason, bool is_same_repository)
{
    int code = st_lib_need_lasting(s, "move the ledger");
    if (code == STRATA_OK)
        code = st_lib_text_check(s, "operator's name", person, true);
    if (code == STRATA_OK && reason != NULL)
        code = st_lib_text_check(s, "reason", reason, true);
    if (code == STRATA_OK)
        code = select_remote(s, sync.remote, false);
    if (code != STRATA_OK)
        return code;

    struct st_ledger_sync ledger = {.precedes_move = true};
    strata_sync_result result;
    struct st_fault fault;
    sync.ledger = true;
    code = st_lib_sync(s, &sync, &result, &ledger);
    if (code == STRATA_CONFLICT && reason != NULL)
        return st_lib_hint(
            s, "this replica cannot merge the records there; give the remote the URL of a new, "
               "empty repository, and repeat this; the old one keeps its records; to stay in this "
               "repository, see \"Two versions of the jobs' records\" in "
               "docs/reference/git-ledger.md");
    if (code == STRATA_OK && st_ledger_consent_check(s, sync.remote, NULL, &fault) != ST_OK)
        code = st_lib_fault(s, &fault);
    if (code == STRATA_OK)
        code = st_lib_ledger_found(s);
    if (code != STRATA_OK)
        return code;
    if (is_same_repository && (ledger.fetched.tip[0] == '\0' || st_remote_ledger_name(s) == NULL)) {
        st_lib_fail(s, ST_CONFLICT, "%s has no ledger that this replica uses", sync.remote);
        return st_lib_hint(s, "to move the ledger there, leave out --same-repository");
    }

    struct st_git_ledger_move move = {.kind = is_same_repository ? ST_GIT_MOVE_CONFIRMS
                                                                 : ST_GIT_MOVE_ASKED,
                                      .remote = sync.remote,
                                      .person = person,
                                      .reason = reason,
                                      .former_address = ledger.former_address};
    s->moving_with = &sync;
    code = st_lib_ledger_code(s, st_git_ledger_move_to(s->ledger, &move));
    s->moving_with = NULL;
    if (move.left_open[0] != '\0')
        st_lib_notice(s,
                      "the ledger at %s could not be sealed; if that repository comes back, delete "
                      "it or make it read-only, or its clones can run operations again",
                      move.left_open);
    if (code == STRATA_OK && move.has_sealed && reason == NULL)
        warn_of_runs_elsewhere(s);
    if (code != STRATA_OK || reason == NULL)
        return code;

    st_quarantine_restore_replaced(s, person);
    if (st_remote_ledger_send(s) != STRATA_OK)
        st_lib_notice(s, "run `strata sync` to tell the other replicas: %s", s->error.message);
    return STRATA_OK;
}

int st_remote_ledger_begin(strata *s, strata_sync_options sync, const char *person)
{
    int code = select_remote(s, sync.remote, true);
    sync.take_only = true;
    return code == STRATA_OK ? st_remote_ledger_move_in(s, sync, person, NULL, false) : code;
}

static enum st_code refuse_if_elsewhere(void *handle, const struct st_operation *o)
{
    strata *s = handle;
    if (st_operation_run(s, o) != ST_RUN_ELSEWHERE)
        return ST_OK;

    st_lib_fail(s, ST_CONFLICT,
                "%.*s is running on another machine, which could not report its result",
                (int)o->key.n, o->key.p);
    st_lib_hint(s, "nothing was changed; try again when it has ended");
    return ST_CONFLICT;
}

static int check_nothing_runs_elsewhere(strata *s)
{
    int code = st_lib_refresh(s, 0);
    if (code != STRATA_OK || st_remote_ledger_name(s) == NULL)
        return code;
    code = st_lib_ledger_read(s);
    if (code != STRATA_OK)
        return code;

    enum st_code got = st_operation_each(st_ledger_rules(s->ledger), ST_OPERATION_EXECUTING,
                                         ST_STR(""), refuse_if_elsewhere, s);
    code = st_lib_ledger_end(s, got == ST_CONFLICT ? ST_OK : got);
    return got == ST_CONFLICT ? STRATA_CONFLICT : code;
}

int st_remote_ledger_move_out(strata *s, const char *person)
{
    char remote[ST_REMOTE_SIZE] = "";
    if (st_remote_ledger_name(s) != NULL)
        (void)snprintf(remote, sizeof remote, "%s", st_remote_ledger_name(s));
    int code = st_lib_need_lasting(s, "move the ledger");
    if (code == STRATA_OK)
        code = check_nothing_runs_elsewhere(s);
    if (code == STRATA_OK)
        code = st_cluster_move_out(s, person);
    if (code == STRATA_OK)
        st_ledger_file_remove(s);
    if (code != STRATA_OK || remote[0] == '\0')
        return code;

    /* The ref ends with the seal. So only a sync shows the other replicas that it was accepted. */
    strata_sync_options sync = {.size = sizeof sync, .dir = s->dir, .remote = remote};
    strata_sync_result result;
    if (strata_sync(s, &sync, &result) != STRATA_OK)
        st_lib_notice(s, "run `strata sync` to tell the other replicas: %s", s->error.message);
    return STRATA_OK;
}
