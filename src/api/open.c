/* open.c - opening and closing a workspace. */
#include "api/workspace.h"

#include "api/arrived_work.h"
#include "api/coordination/agent_heartbeats.h"
#include "api/files/commands/uncommitted.h"
#include "api/files/versions/file_merge.h"
#include "api/handle/secret_guard.h"
#include "api/internal/merge_queue.h"
#include "api/internal/old_local_state.h"
#include "api/landing/landing_state.h"
#include "api/landing/task_git_advice.h"
#include "api/recurring/recurring.h"
#include "api/replicas/format_raising.h"
#include "api/tasks/operator_guard.h"
#include "base/git/git_ssh.h"
#include "base/os/caller.h"
#include "engine/store/archive/archive.h"
#include "engine/store/archive/past_events.h"
#include "engine/store/log/lanes.h"
#include "engine/strong/ledger/ledger.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

const char *strata_version(void)
{
    return STRATA_VERSION;
}

static const char *start_of(const char *dir)
{
    if (dir == NULL)
        dir = getenv("STRATA_DIR");
    return dir != NULL && dir[0] != '\0' ? dir : ".";
}

enum st_code st_lib_state_of(const char *dir, const char *state_dir, char out[ST_PATH_SIZE],
                             struct st_fault *fault)
{
    if (state_dir != NULL) {
        if (strlen(state_dir) >= ST_PATH_SIZE) {
            st_fail(fault, ST_LIMIT, "the path of the state directory is over %d bytes: %.80s...",
                    ST_PATH_SIZE - 1, state_dir);
            return st_hint(fault, "give a shorter path with --state-dir or STRATA_STATE_DIR");
        }
        strcpy(out, state_dir);
        return ST_OK;
    }
    return st_find_state(start_of(dir), false, out, fault);
}

/* --- the handles of this process -------------------------------------------------------------- */

static strata *open_handles; /* under st_forks_lock() */

static void list_handle(strata *s)
{
    st_forks_lock();
    s->next_open = open_handles;
    open_handles = s;
    st_forks_unlock();
}

static void unlist_handle(const strata *s)
{
    st_forks_lock();
    strata **link = &open_handles;
    while (*link != NULL && *link != s)
        link = &(*link)->next_open;
    if (*link != NULL)
        *link = s->next_open;
    st_forks_unlock();
}

/* Between two calls, a handle has no lock of a log and no transaction. So a child can release its
 * copy without an effect on the parent. */
static bool was_idle_at_fork(const strata *s)
{
    return st_handle_is_inherited(s) && s->caller == NULL;
}

static void close_databases(strata *s)
{
    st_ledger_close(s->ledger);
    st_past_close(s->past);
    st_index_close(s->index);
    s->ledger = NULL;
    s->past = NULL;
    s->index = NULL;
}

/* SQLite takes a file's fcntl() locks once for all connections of a process, and fork() does not pass
 * them on. So beside an inherited connection, a new one would work without them. */
static void close_inherited_databases(const char *state)
{
    st_forks_lock();
    for (strata *s = open_handles; s != NULL; s = s->next_open)
        if (was_idle_at_fork(s) && st_is_same_file(s->log.dir, state))
            close_databases(s);
    st_forks_unlock();
}

/* --- opening and closing ---------------------------------------------------------------------- */

/* A handle without a directory has no tracked files. So a fault must not pass for a directory that is gone. */
static enum st_code note_directory(strata *s, const char *dir, struct st_fault *fault)
{
    char real[ST_PATH_SIZE];
    if (!st_real_path(dir, real))
        return st_machine_failed(errno) ? st_fail_system(fault, -errno, "cannot resolve %s", dir)
                                        : ST_OK;

    s->dir = strdup(real);
    return s->dir != NULL ? ST_OK : st_fail(fault, ST_NO_MEMORY, "out of memory");
}

static enum st_code open_state(strata *s, const char *dir, const strata_options *o,
                               struct st_fault *fault)
{
    char state[ST_PATH_SIZE], what[128];
    const char *program = ST_HAS(o, program) && o->program != NULL ? o->program : "strata";
    if (ST_HAS(o, agent) && o->agent != NULL) {
        if (st_agent_check(st_str_of(o->agent)) != ST_OK) {
            st_fail(fault, ST_INVALID, "'%.80s' is not an agent's name", o->agent);
            return st_hint(fault,
                           "1 to %d of letters, digits, dot, dash and underscore, not "
                           "starting with a dot or a dash",
                           ST_AGENT_SIZE_MAX);
        }
        strcpy(s->agent, o->agent);
    }
    if (ST_HAS(o, incarnation))
        s->incarnation = o->incarnation;
    enum st_code code =
        st_lib_state_of(dir, ST_HAS(o, state_dir) ? o->state_dir : NULL, state, fault);
    if (code == ST_OK)
        code = note_directory(s, start_of(dir), fault);
    if (code != ST_OK)
        return code;
    close_inherited_databases(state);
    snprintf(what, sizeof what, "%s%s%s", program, s->agent[0] != '\0' ? ", " : "", s->agent);
    code = st_log_open(&s->log, st_env_posix(), st_alloc_libc(), state,
                       ST_HAS(o, read_only) && o->read_only, what);
    if (code != ST_OK)
        *fault = s->log.fault;
    else if (st_log_is_ephemeral(&s->log))
        st_ssh_close_at_exit();
    s->log.receive_snapshot = st_archive_receive;
    s->has_set_wait = ST_HAS(o, wait_ms) && o->wait_ms != 0;
    if (s->has_set_wait)
        s->log.wait_ms = o->wait_ms;
    return code;
}

static const struct st_task_hooks task_hooks = {
    .has_rules = st_landing_is_used,
    .must_land = st_landing_is_required,
    .hand_in = st_landing_hand_in,
    .hand_in_again = st_landing_hand_in_again,
    .instead_of_done = st_landing_instead_of_done,
    .read_target = st_task_read_target,
    .advise_git = st_task_advise_git,

    .complete_draft = st_draft_schedule,
    .complete_record = st_recurring_add_ops,
    .read_recurrence = st_recurrence_read,
    .schedules_stamp = st_recurring_stamp,
    .make_due = st_recurring_settle,

    .drop_arrived = st_arrived_work_drop,
};

int strata_open(const char *dir, const strata_options *options, strata **out, strata_error *error)
{
    struct st_fault fault = {0};
    strata *s = st_forks_are_watched() ? calloc(1, sizeof *s) : NULL;
    if (s == NULL) {
        st_fail(&fault, ST_NO_MEMORY, "out of memory");
        return st_lib_error_of(error, &fault);
    }
    s->fork_depth = st_fork_depth();
    s->file_text = st_file_merged_text;
    s->take_fetched = st_sync_take_fetched;
    s->name_uncommitted = st_uncommitted_names;
    s->refuse_ignored_sources = st_ignored_sources_refuse_once;
    s->task_hooks = &task_hooks;
    s->screening = st_screening_default();
    s->git_host = &st_lib_git_host;
    st_landing_guard_install(s);
    st_person_guard_install(s);
    s->marks_fd = s->slot_fd = s->lander_fd = -1;
    st_read_scratch_init(&s->read, st_alloc_libc());
    enum st_code code = open_state(s, dir, options, &fault);
    if (code == ST_OK && !s->log.read_only)
        code = st_old_local_state_migrate(s->log.dir, s->log.began_epoch, &fault);
    if (code != ST_OK) {
        strata_close(s);
        return st_lib_error_of(error, &fault);
    }
    st_lib_log_notices(s);
    snprintf(s->workspace_id, sizeof s->workspace_id, "%016" PRIx64, s->log.identity.workspace);
    snprintf(s->replica_id, sizeof s->replica_id, "%016" PRIx64, s->log.identity.replica);

    /* Each write needs the ledger, and may have borrowed from the arena, which opening it resets. */
    if (st_log_is_ephemeral(&s->log))
        (void)st_remote_ledger_name(s);
    list_handle(s);
    st_format_leave_old(s);
    st_presence_arrive(s, NULL);
    st_format_review_if_alone(s);
    *out = s;
    return ST_OK;
}

int strata_repair(const char *dir, const strata_options *options, strata_error *error)
{
    struct st_fault fault = {0};
    char state[ST_PATH_SIZE];
    enum st_code code =
        st_lib_state_of(dir, ST_HAS(options, state_dir) ? options->state_dir : NULL, state, &fault);
    if (code == ST_OK)
        code = st_log_repair(st_env_posix(), st_alloc_libc(), state, "strata repair", &fault);
    return code == ST_OK ? STRATA_OK : st_lib_error_of(error, &fault);
}

void strata_close(strata *s)
{
    if (s == NULL)
        return;

    /* The lander's file and the agent's heartbeat stay the parent's. */
    if (!was_idle_at_fork(s)) {
        if (st_handle_enter(s).is_refused)
            return;
        st_lander_end(s);
        st_presence_leave(s);
    }

    unlist_handle(s);
    st_files_close(s);
    close_databases(s);
    st_fd_close(&s->lander_fd);
    st_fd_close(&s->marks_fd);
    st_fd_close(&s->slot_fd);
    st_log_close(&s->log);
    st_read_scratch_release(&s->read);
    st_arena_reset(&s->arena);
    st_arena_reset(&s->masked);
    free(s->names);
    free(s->held.list);
    free(s->dir);
    free(s);
}

const char *strata_state_dir(const strata *s)
{
    return s->log.dir;
}

bool strata_is_read_only(const strata *s)
{
    return s->log.read_only;
}
