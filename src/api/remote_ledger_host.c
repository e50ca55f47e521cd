/*
 * remote_ledger_host.c - the workspace's side of a ledger on a Git remote: consent, syncs and moves.
 *
 * The engine calls back in the middle of a call that has borrowed from its handle. So whatever reads the
 * workspace then uses a second, *nested* handle, which leaves the ledger and the files alone.
 */
#include "api/coordination/ledger_access.h"

#include "api/coordination/operations.h"
#include "api/handle/background_wake.h"
#include "api/internal/service_ledger.h"
#include "api/storage/redact.h"
#include "api/workspace.h"
#include "engine/sync/sync.h"

#include <stdio.h>

/* --- struct st_git_host ----------------------------------------------------------------------- */

static bool find_repository(void *handle, char git_dir[ST_PATH_SIZE])
{
    const strata *s = handle;
    return st_lib_repository(s, s->dir, git_dir);
}

static enum st_code check_consent(void *handle, const char *remote, struct st_fault *fault)
{
    strata *s = handle;
    char git_dir[ST_PATH_SIZE] = "";
    struct st_git git;
    bool has_consent = false;
    (void)find_repository(s, git_dir);
    enum st_code code = st_git_init(&git, s->log.alloc, git_dir, fault);
    if (code == ST_OK)
        code = st_sync_may_push_ledger(&git, s->log.dir, remote, &has_consent);
    if (code != ST_OK || has_consent)
        return code;

    st_fail(fault, ST_UNAVAILABLE,
            "the ledger is on %s, and pushing it to that URL has not been approved on this replica",
            remote);
    return st_hint(fault,
                   "nothing was sent; an operator can approve it with `strata sync %s --ledger`",
                   remote);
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
    return st_hint(fault, "run `strata sync %s`, and try again", remote);
}

static void records_arrived(void *handle)
{
    strata_error ignored;
    strata *nested = open_nested(handle, &ignored);
    if (nested == NULL)
        return;

    (void)strata_once_tools_refresh(nested);
    pass_redaction_on(nested);
    strata_close(nested);
}

const struct st_git_host st_lib_git_host = {
    .repository = find_repository,
    .check_consent = check_consent,
    .met = remember_name,
    .sync = sync_records,
    .records_arrived = records_arrived,
};

/* --- with each sync --------------------------------------------------------------------------- */

bool st_lib_ledger_is_on(strata *s, const char *remote)
{
    return st_str_equal(st_str_of(st_remote_ledger_name(s)), st_str_of(remote));
}

static int receive_entries(strata *s, const strata_sync_options *options, uint64_t *count)
{
    uint64_t wait_ms = options->network_ms != 0 ? options->network_ms : ST_GIT_NETWORK_WAIT_MS;
    if (ST_HAS(options, total_ms) && options->total_ms != 0)
        wait_ms = options->total_ms;

    uint64_t before = 0, after = 0;
    (void)st_ledger_position(s->ledger, &before);
    int code = st_lib_ledger_code(s, st_git_ledger_exchange(s->ledger, false, wait_ms));
    if (st_ledger_position(s->ledger, &after) == ST_OK && after > before)
        *count += after - before;

    /* Other machines read only the ledger's ref for a claim, so it has to name the synced records. */
    bool announces =
        code == STRATA_OK && !options->take_only && st_git_ledger_has_unsent(s->ledger);
    if (announces)
        code = st_lib_ledger_code(s, st_git_ledger_exchange(s->ledger, true, wait_ms));
    return code == STRATA_OK ? st_lib_republish_due(s) : code;
}

/* Whether the ledger's remote is no longer in the clone, and an operator has agreed to this one. */
static bool was_renamed_to(strata *s, const char *remote)
{
    const char *old = st_remote_ledger_name(s);
    char git_dir[ST_PATH_SIZE];
    struct st_fault fault;
    struct st_git git;
    if (old == NULL || strcmp(old, remote) == 0 || !find_repository(s, git_dir) ||
        st_git_init(&git, s->log.alloc, git_dir, &fault) != ST_OK)
        return false;

    bool is_gone =
        !st_git_do(&git, "remote", "get-url", "--", old) && git.status == 2; /* git-remote(1) */
    return is_gone && check_consent(s, remote, &fault) == ST_OK;
}

void st_lib_ledger_follow_remote(strata *s, const strata_sync_options *options, const char *tip,
                                 uint64_t *count)
{
    const char *remote = options->remote;
    int code = STRATA_OK;
    if (tip[0] != '\0' && st_remote_ledger_name(s) == NULL) {
        code = st_lib_ledger_found(s);
        if (code == STRATA_OK)
            code = st_lib_ledger_code(s, st_git_ledger_join(s->ledger, remote, tip));
        if (code == STRATA_OK && st_lib_ledger_is_on(s, remote))
            st_lib_notice(s, "the ledger is on %s now", remote);
    } else if (tip[0] != '\0' && was_renamed_to(s, remote)) {
        code = st_lib_ledger_code(s, st_git_ledger_rename(s->ledger, remote));
    }
    if (code == STRATA_OK && st_lib_ledger_is_on(s, remote))
        code = receive_entries(s, options, count);
    if (code != STRATA_OK)
        st_lib_notice(s, "%s", s->error.message);
    if (code != STRATA_OK && st_lib_ledger_is_on(s, remote) && s->error.hint[0] != '\0')
        st_lib_notice(s, "%s", s->error.hint);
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
        st_fail(&y.fault, ST_INVALID, "%.200s is not the name of a remote of this clone", remote);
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

int st_remote_ledger_move_in(strata *s, strata_sync_options sync, const char *person,
                             const char *reason)
{
    strata_sync_result result;
    struct st_fault fault;
    sync.ledger = true;
    int code = st_lib_text_check(s, "operator's name", person, true);
    if (code == STRATA_OK && reason != NULL)
        code = st_lib_text_check(s, "reason", reason, true);
    if (code == STRATA_OK)
        code = select_remote(s, sync.remote, false);
    if (code != STRATA_OK)
        return code;

    size_t notices_before = s->notice_count;
    bool was_attached = st_lib_ledger_is_on(s, sync.remote);
    code = strata_sync(s, &sync, &result);
    if (was_attached) /* the sync has reported the very state that this call ends */
        s->notice_count = notices_before;

    if (code == STRATA_OK && check_consent(s, sync.remote, &fault) != ST_OK)
        code = st_lib_fault(s, &fault);
    if (code == STRATA_OK)
        code = st_lib_ledger_found(s);
    if (code != STRATA_OK)
        return code;
    return st_lib_ledger_code(s, st_git_ledger_move_in(s->ledger, sync.remote, person, reason));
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
    int code = check_nothing_runs_elsewhere(s);
    if (code == STRATA_OK)
        code = st_cluster_move_out(s, person);
    if (code != STRATA_OK || remote[0] == '\0')
        return code;

    /* The ref ends with the seal. So only a sync shows the other replicas that it was accepted. */
    strata_sync_options sync = {.size = sizeof sync, .dir = s->dir, .remote = remote};
    strata_sync_result result;
    if (strata_sync(s, &sync, &result) != STRATA_OK)
        st_lib_notice(s, "run `strata sync` to tell the other replicas: %s", s->error.message);
    return STRATA_OK;
}
