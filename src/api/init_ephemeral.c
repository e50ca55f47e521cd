/* init_ephemeral.c - makes an ephemeral clone from one fetch. Each step can be repeated. */
#include "api/internal/ephemeral_clone.h"

#include "api/coordination/ledger_access.h"
#include "api/coordination/unsent_results.h"
#include "api/handle/ephemeral_writing.h"
#include "api/internal/ledger_home.h"
#include "api/remote_ledger_sync.h"
#include "api/storage/archiving_by_jobs.h"
#include "api/storage/redact.h"
#include "api/workspace.h"
#include "base/git/git_ssh.h"

#include <stdio.h>

bool st_clone_is_ephemeral(const strata *s)
{
    return s != NULL && st_log_is_ephemeral(&s->log);
}

bool st_clone_has_unsent(strata *s)
{
    return st_lib_carries_records(s) && st_git_ledger_has_unsent(s->ledger);
}

static int refuse_replica(strata *s)
{
    st_lib_fail(s, ST_CONFLICT, "%s is a lasting replica already; nothing was changed", s->log.dir);
    return st_lib_hint(s, "use --ephemeral in a fresh clone, or end this job with `strata sync`");
}

/* The fetch of the search has brought all refs. */
static int join_from_fetched(strata *s, const char *remote)
{
    struct st_git_fetched fetched;
    int code = st_sync_take_fetched_from(s, remote, &fetched);
    if (code == STRATA_OK)
        code = st_lib_ledger_found(s);
    if (code == STRATA_OK)
        code = st_lib_ledger_code(s, st_git_ledger_join(s->ledger, remote, &fetched));
    return code == STRATA_OK ? st_remote_ledger_consent(s) : code;
}

static int join_again(strata *s, const strata_init_options *options, const char *remote)
{
    strata_sync_result ignored;
    strata_sync_options sync = {
        .size = sizeof sync, .dir = s->dir, .remote = remote, .network_ms = options->network_ms};
    return st_join_finish(s, sync, &ignored);
}

static int join(strata *s, const strata_init_options *options, strata_init_result *result)
{
    char remote[STRATA_PATH_SIZE];
    if (!st_clone_is_ephemeral(s))
        return refuse_replica(s);
    if (options->dry_run)
        return STRATA_OK;

    if (!st_join_is_unfinished(s->log.dir, remote)) {
        const char *usual = st_remote_ledger_name(s);
        (void)snprintf(remote, sizeof remote, "%s", usual != NULL ? usual : "origin");
    }
    int code = result->created ? join_from_fetched(s, remote) : join_again(s, options, remote);
    if (code != STRATA_OK)
        return code;
    if (!st_lib_carries_records(s)) {
        st_lib_fail(s, ST_NOT_FOUND, "the ledger has left %.100s, and an ephemeral clone needs it",
                    remote);
        return st_lib_hint(s, ST_HINT_MOVE_FOR_JOBS);
    }

    (void)st_file_remove(st_path_in(s->log.dir, ST_JOINING_FILE).text);
    (void)snprintf(result->remote, sizeof result->remote, "%.*s", (int)sizeof result->remote - 1,
                   remote);
    if (options->name == NULL || strcmp(options->name, result->name) == 0)
        return STRATA_OK;
    (void)snprintf(result->name, sizeof result->name, "%s", options->name);
    return st_lib_log_code(s, st_lane_rename_clone(&s->log, options->name));
}

/* No lasting replica may be online to do this. A failure does not stop the job. */
static void do_upkeep(strata *s, const char *remote, strata_error *warning)
{
    (void)st_unsent_results_send(s);

    const char *failed = NULL;
    if (st_lib_redact_for_jobs(s, remote) != STRATA_OK)
        failed = "a redaction";
    else if (st_jobs_archive_if_due(s) != STRATA_OK)
        failed = "the automatic archive";
    if (failed == NULL)
        return;

    (void)snprintf(warning->message, sizeof warning->message, "%s has failed: %.400s", failed,
                   s->error.message);
    (void)snprintf(warning->hint, sizeof warning->hint, "a later job tries again");
}

int st_init_ephemeral(const char *dir, const strata_init_options *options,
                      strata_init_result *result, strata_error *error)
{
    st_ssh_close_at_exit();
    int code = st_init_state(dir, options, ST_EPHEMERAL_REPLICA, 0, result, error);
    if (code != STRATA_OK || (options->dry_run && result->created))
        return code;

    strata_options open = {.size = sizeof open,
                           .state_dir = result->state_dir,
                           .program = "strata init",
                           .wait_ms = options->network_ms};
    strata_error warning = *error;
    strata *s = NULL;
    code = strata_open(dir, &open, &s, error);
    if (code != STRATA_OK)
        return code;

    code = join(s, options, result);
    if (code == STRATA_OK && !options->dry_run)
        do_upkeep(s, result->remote, &warning);
    *error = code == STRATA_OK ? warning : s->error;
    strata_close(s);
    return code;
}
