/* git_ssh.c - see git_ssh.h. */
#include "base/git/git_ssh.h"

#include "base/os/file_replace.h"
#include "base/os/process.h"
#include "base/os/this_process.h"
#include "base/util/text_scan.h"

#include <inttypes.h>
#include <stdatomic.h>

#define FOLDER_NAME "strata-ssh"
/* An idle sync service calls every 30 seconds. A job needs its limit only if it is killed. */
#define IDLE_S        40
#define IDLE_OF_JOB_S 5
/* This leaves a quarter of the promised hour for the last call and the idle time. */
#define AGE_MS_MAX    (UINT64_C(45) * 60 * 1000)
#define LITTER_AGE_NS (INT64_C(3600) * 1000 * 1000 * 1000)
/* The ledger's shortest deadline is five seconds, and has to leave time for a new login. */
#define GREETING_MS 2000
/* This only clears away dead connections. On a slow line, a keepalive waits behind a whole upload
 * window, so a short limit would break large pushes. */
#define KEEPALIVE " -o ServerAliveInterval=30 -o ServerAliveCountMax=4"
#define CLOSE_MS  1000
/* A connection passes on only the variables that its first call has allowed, and Git allows this one only
 * for a fetch. Without it, each fetch would list all refs of the remote. */
#define PROTOCOL_2 " -o SendEnv=GIT_PROTOCOL"

static atomic_bool is_job;
static _Atomic uint64_t connection_of_job; /* 0: none */

static struct st_pathname path_of(uint64_t id, const char *suffix)
{
    return st_path_in(st_user_temp_dir(FOLDER_NAME).text, "%016" PRIx64 "%s", id, suffix);
}

static bool make_id(uint64_t *id)
{
    const struct st_env *env = st_env_posix();
    return env->random(env->ctx, id, sizeof *id) >= 0;
}

/* --- connections ------------------------------------------------------------------------------ */

static int remove_if_old(void *folder, const char *name)
{
    struct st_pathname path = st_path_in(folder, "%s", name);
    bool is_old = st_clock_ns(ST_CLOCK_WALL) - st_file_mtime_ns(path.text) > LITTER_AGE_NS;
    if (is_old && !st_file_is_locked(path.text))
        st_tree_remove(path.text);
    return 0;
}

static void remove_litter(void)
{
    const struct st_env *env = st_env_posix();
    struct st_pathname folder = st_user_temp_dir(FOLDER_NAME);
    (void)env->list(env->ctx, folder.text, remove_if_old, folder.text);
}

/* If two processes write at once, the worst result is another login. So there is no lock. */
static bool store_connection(const struct st_ssh_session *session)
{
    struct st_str bytes = {(const char *)&session->connection, sizeof session->connection};
    return st_file_write(path_of(session->identity, ".login").text, ST_FILE_IN_PLACE, bytes);
}

static int close_master(void *folder, const char *name)
{
    ST_AUTO(st_buf_release) struct st_buf ignored = st_buf_new();
    struct st_pathname path = st_path_in(folder, "%s", name);
    struct st_process ssh = {
        .kind = ST_PROCESS_DETACHED,
        .argv = ST_GIT_ARGS("ssh", "-F", "/dev/null", "-S", path.text, "-O", "exit", "unused"),
        .take = st_process_take_output,
        .arg = &ignored};
    struct st_process_deadline deadline = {.clock = ST_CLOCK_AWAKE, .limit_ms = CLOSE_MS};
    if (st_process_start(&ssh))
        (void)st_process_finish_by(&ssh, &deadline);
    return 0;
}

/* Left open, it would go on carrying up to 2 MB of a transfer that we have stopped. */
static void close_if_retired_and_unused(uint64_t id)
{
    struct st_pathname folder = path_of(id, ".old");
    struct st_pathname lock = path_of(id, ".lock");
    if (!st_is_directory(folder.text) || st_file_is_locked(lock.text))
        return;

    const struct st_env *env = st_env_posix();
    (void)env->list(env->ctx, folder.text, close_master, folder.text);
    st_tree_remove(folder.text);
    (void)st_file_remove(lock.text);
}

static void retire(uint64_t id)
{
    (void)st_file_rename(path_of(id, "").text, path_of(id, ".old").text);
    close_if_retired_and_unused(id);
}

static bool load_connection(struct st_ssh_session *session)
{
    struct st_ssh_connection *connection = &session->connection;
    struct st_pathname path = path_of(session->identity, ".login");
    int size = st_read_start(st_env_posix(), path.text, connection, sizeof *connection);
    if (size != (int)sizeof *connection)
        return false;

    uint64_t now_ms = st_clock_ms(ST_CLOCK_WALL);
    if (now_ms < connection->opened_ms || now_ms - connection->opened_ms > AGE_MS_MAX)
        retire(connection->id);
    return st_is_directory(path_of(connection->id, "").text);
}

/* When a retired connection ends, OpenSSH removes its socket by name. So no name is used again. */
static bool create_connection(struct st_ssh_session *session)
{
    remove_litter();

    struct st_ssh_connection *connection = &session->connection;
    *connection = (struct st_ssh_connection){.opened_ms = st_clock_ms(ST_CLOCK_WALL)};
    return make_id(&connection->id) && st_directory_make(path_of(connection->id, "").text, 0700) &&
           store_connection(session);
}

/* --- jobs ------------------------------------------------------------------------------------- */

static void close_connection_of_job(void)
{
    if (connection_of_job != 0)
        retire(connection_of_job);
}

void st_ssh_close_at_exit(void)
{
    if (!atomic_exchange(&is_job, true))
        st_at_exit(close_connection_of_job);
}

/* --- sessions --------------------------------------------------------------------------------- */

static void release(struct st_ssh_session *session)
{
    (void)st_file_remove(path_of(session->trace_id, ".trace").text);
    st_buf_release(&session->command_variable);
    st_buf_release(&session->trace_variable);
    st_fd_close(&session->lock_fd);
    close_if_retired_and_unused(session->connection.id);
}

void st_ssh_unshared_variable(const struct st_ssh_settings *settings, struct st_buf *out)
{
    if (!settings->has_socket)
        return;

    st_buf_printf(out, "GIT_SSH_COMMAND=%s%s", st_buf_text(&settings->command),
                  settings->avoids_socket ? " -S none" : PROTOCOL_2);
    out->failed |= settings->command.failed;
}

/* OpenSSH takes the first value of an option, so those in the user's command win, except over -S. %C stands for
 * the host, the port and the account. A forwarded port would stay taken for as long as the connection lives. */
static bool set_variables(struct st_ssh_session *session, const struct st_ssh_settings *settings)
{
    struct st_pathname folder = path_of(session->connection.id, "");
    int idle_s = is_job ? IDLE_OF_JOB_S : IDLE_S;
    st_buf_printf(&session->command_variable,
                  "GIT_SSH_COMMAND=%s -o ControlMaster=auto -o ControlPath=%s/%%C "
                  "-o ControlPersist=%d -o ClearAllForwardings=yes" PROTOCOL_2,
                  st_buf_text(&settings->command), folder.text, idle_s);
    if (settings->avoids_socket)
        st_buf_printf(&session->command_variable, " -S %s/%%C", folder.text);
    if (!settings->has_keepalive)
        st_buf_add_text(&session->command_variable, KEEPALIVE);

    struct st_pathname trace = path_of(session->trace_id, ".trace");
    st_buf_printf(&session->trace_variable, "GIT_TRACE_PACKET=%s", trace.text);
    return !session->command_variable.failed && !session->trace_variable.failed &&
           st_file_write(trace.text, ST_FILE_NEW, ST_STR(""));
}

bool st_ssh_session_begin(struct st_ssh_session *session, const struct st_ssh_settings *settings)
{
    if (!settings->may_multiplex || !st_private_directory_make(st_user_temp_dir(FOLDER_NAME).text))
        return false;

    /* A job closes its connection, so it must not use that of a lasting replica. */
    uint64_t identity = st_checksum(settings->identity.p, settings->identity.n);
    *session = (struct st_ssh_session){.identity = is_job ? ~identity : identity,
                                       .began_ms = st_clock_ms(ST_CLOCK_AWAKE),
                                       .command_variable = st_buf_new(),
                                       .trace_variable = st_buf_new()};
    if (!load_connection(session) && !create_connection(session))
        return false;

    session->lock_fd = st_file_lock_shared(path_of(session->connection.id, ".lock").text);
    if (session->lock_fd < 0 || !make_id(&session->trace_id) || !set_variables(session, settings)) {
        release(session);
        return false;
    }

    session->is_reused = st_tree_measure(path_of(session->connection.id, "").text, 0).count > 0;
    if (is_job)
        connection_of_job = session->connection.id;
    return true;
}

/* If the trace cannot be read, Git may have sent something. So that counts as a greeting. */
static void look_for_greeting(struct st_ssh_session *session)
{
    if (session->is_greeted)
        return;

    char start[2];
    struct st_pathname trace = path_of(session->trace_id, ".trace");
    session->is_greeted = session->has_traced || st_file_head(trace.text, start, sizeof start) != 0;
    if (!session->is_greeted) {
        session->silent_ms = st_clock_ms(ST_CLOCK_AWAKE) - session->began_ms;
    } else if (!session->is_reused) {
        session->connection.greeting_ms = session->silent_ms;
        (void)store_connection(session);
    }
}

/* A server that was slow for the first call gets that time again. */
bool st_ssh_session_stalls(struct st_ssh_session *session)
{
    look_for_greeting(session);
    bool is_overdue = session->silent_ms > GREETING_MS + session->connection.greeting_ms;
    session->is_stalled = session->is_reused && !session->is_greeted && is_overdue;
    return session->is_stalled;
}

/* OpenSSH gives up if it cannot make its socket, as in some sandboxes, or in its build for Windows. */
static bool has_socket_error(const struct st_git_call *call)
{
    const char *const signs[] = {"unix_listener", "muxserver_listen", "muxclient", "getsockname",
                                 NULL};
    return st_git_mentions(call->message, signs);
}

enum st_ssh_retry st_ssh_session_end(struct st_ssh_session *session, enum st_code code,
                                     const struct st_git_call *call)
{
    look_for_greeting(session);
    release(session);
    if (code == ST_TIMEOUT || code == ST_INTERRUPTED)
        retire(session->connection.id);

    if (session->is_greeted)
        return ST_SSH_NO_RETRY;
    if (session->is_stalled)
        return ST_SSH_RETRY_SHARED;
    return has_socket_error(call) ? ST_SSH_RETRY_UNSHARED : ST_SSH_NO_RETRY;
}
