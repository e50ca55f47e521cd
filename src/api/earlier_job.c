/* earlier_job.c - see earlier_job.h. */
#include "api/earlier_job.h"

#include "api/coordination/unsent_results.h"
#include "api/internal/old_local_state.h"
#include "api/internal/service_local_reports.h"
#include "api/workspace.h"
#include "base/git/git.h"
#include "base/os/file_replace.h"
#include "engine/store/log/lanes.h"

#include <fnmatch.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#define JOB_FILE "job"
/* Of a variable's value that is compared. Bytes. */
#define VALUE_SIZE_MAX 200

/* --- which job this is ------------------------------------------------------------------------ */

/* Lines of NAME=VALUE; "": the environment names no job. */
struct job_id {
    char text[5 * VALUE_SIZE_MAX];
};

static struct job_id current_job(void)
{
    static const char *const variables[] = {"GITHUB_RUN_ID", "GITHUB_RUN_ATTEMPT", "GITHUB_JOB",
                                            "CI_JOB_ID"};
    struct job_id id = {""};
    for (size_t i = 0; i < sizeof variables / sizeof *variables; i++) {
        const char *value = getenv(variables[i]);
        size_t size = strlen(id.text);
        if (value != NULL && value[0] != '\0')
            (void)snprintf(id.text + size, sizeof id.text - size, "%s=%.*s\n", variables[i],
                           VALUE_SIZE_MAX, value);
    }
    return id;
}

enum st_code st_job_remember(const char *state, struct st_fault *fault)
{
    struct job_id id = current_job();
    return st_file_put_shared(st_env_posix(), st_path_in(state, JOB_FILE).text, st_str_of(id.text),
                              false, fault);
}

static bool is_new_job(const char *state)
{
    struct job_id current = current_job(), stored;
    (void)st_file_head(st_path_in(state, JOB_FILE).text, stored.text, sizeof stored.text);
    return current.text[0] != '\0' && strcmp(current.text, stored.text) != 0;
}

/* --- ending the earlier one ------------------------------------------------------------------- */

/* Only this clone has the job's unsent results, and sees which of its commands have died. A failure loses
 * nothing: the results stay for the new replica, and the leases expire. */
static void report_last_news(const char *dir, const char *state, uint32_t wait_ms)
{
    strata_options options = {
        .size = sizeof options, .state_dir = state, .program = "strata init", .wait_ms = wait_ms};
    strata_error ignored;
    strata *s = NULL;
    if (strata_open(dir, &options, &s, &ignored) != STRATA_OK)
        return;

    s->is_background = true; /* it ends that process, and must not start another */
    bool can_report = st_remote_ledger_leave(s) == STRATA_OK && st_lib_is_slow(s);

    /* If the remote has lost entries that this clone has, the fetch stops the ledger for all jobs. */
    can_report = can_report && st_lib_refresh(s, 0) == STRATA_OK;
    if (can_report && !st_unsent_results_send(s))
        st_tend_holdings(s, &(struct st_tending){0});
    strata_close(s);
}

/* A job that archives leaves its snapshot in a ref. A recovery or a redaction may have outdated it. */
static void remove_own_refs(const char *dir)
{
    char pattern[64];
    struct st_git git;
    struct st_fault ignored;
    ST_AUTO(st_buf_release) struct st_buf orders = st_buf_new();
    (void)snprintf(pattern, sizeof pattern, "refs/strata/%016" PRIx64 "*", ST_EPHEMERAL_REPLICA);
    st_git_init_at(&git, ST_GIT_FOR_RECORDS, dir, &ignored);
    bool is_listed =
        st_git_read(&git, &orders, "for-each-ref", "--format=delete %(refname)", pattern);
    if (!is_listed || orders.n == 0)
        return;

    struct st_git_call call = {ST_GIT_ARGS("update-ref", "--stdin"), .input = st_buf_str(&orders)};
    (void)st_git_must(&git, &call);
}

/* The user chooses the state directory, and may keep other files in it. So only these are removed. */
/* clang-format off */
static const char *const replica_parts[] = {
    /* the records, the ledger, and their caches */
    "log", "snapshot", "archive", "quarantine", "strong", "cluster", "index*.db*", "page", "witness",
    "unused", "volume", "version", "names", "waiting", "arriving", "mend", "mended", "schedule",
    "failed-commands", "once-tools", "once-tools.seal", "redactions", "redacted", "redact-cluster",
    "rewritten", "dropped", ST_MIGRATED_FILE,
    /* files and remotes */
    "views", "reads", "memory-files", "sync", "joining", "shared-folder", "left",
    /* agents */
    "agents", "sessions", "board", "told-*", "alone", "idle", "tool-calls",
};
/* clang-format on */

struct removal {
    const char *state;
    struct st_pathname left; /* something that could not be removed; "": nothing */
};

static void remove_tree(struct removal *r, struct st_pathname path)
{
    st_tree_remove(path.text);
    if (st_exists(path.text))
        r->left = path;
}

static int remove_part(void *arg, const char *name)
{
    struct removal *r = arg;
    for (size_t i = 0; i < sizeof replica_parts / sizeof *replica_parts; i++)
        if (fnmatch(replica_parts[i], name, 0) == 0)
            remove_tree(r, st_path_in(r->state, "%s", name));
    return 0;
}

static int remove_lists_of_worktree(void *arg, const char *name)
{
    struct removal *r = arg;
    remove_tree(r, st_path_in(r->state, "../worktrees/%s/strata-views", name));
    return 0;
}

/* The identity shows that the rest may be removed, so it goes last. */
static enum st_code remove_replica(const char *state, struct st_fault *fault)
{
    const struct st_env *env = st_env_posix();
    struct removal r = {.state = state};
    (void)env->list(env->ctx, st_path_in(state, "../worktrees").text, remove_lists_of_worktree, &r);
    int error = env->list(env->ctx, state, remove_part, &r);
    if (error < 0)
        return st_fail_system(fault, error, "cannot list %s", state);

    if (r.left.text[0] == '\0')
        remove_tree(&r, st_path_in(state, "identity"));
    if (r.left.text[0] == '\0')
        return ST_OK;

    st_fail(fault, ST_IO, "cannot remove %.400s, which an earlier job has left", r.left.text);
    return st_hint(fault, "end that job's processes, and run all steps as one user");
}

enum st_code st_earlier_job_end(const char *dir, const char *state, uint32_t wait_ms,
                                struct st_fault *fault)
{
    if (!is_new_job(state) || !st_state_is_ephemeral(st_env_posix(), st_alloc_libc(), state))
        return ST_OK;

    report_last_news(dir, state, wait_ms);
    remove_own_refs(dir);
    return remove_replica(state, fault);
}
