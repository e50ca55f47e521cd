/*
 * git_ssh.h - lets Git's calls share one SSH connection, through OpenSSH's ControlMaster.
 *
 * OpenSSH opens the connection, and ends it when it is idle. We add one rule: a connection is *retired*
 * if it is too old, or if we had to stop a call on it. It then gets no new calls, and its last call closes it.
 * A busy connection looks like a dead one, which is why it cannot be closed at once.
 *
 * The sockets are in /tmp/strata-ssh-UID. That path is short enough for a socket, is the same for shells,
 * cron and services, and is hidden by the sandbox. The folder has:
 *
 *   HASH.login   for each identity (git_ssh_settings.h), its present struct st_ssh_connection
 *   ID/          the socket of that connection; ID.old/ once it is retired
 *   ID.lock      each running call on it holds a shared lock
 *   ID.trace     Git's packet trace of a running call; it is empty until the server has greeted
 */
#ifndef ST_GIT_SSH_H
#define ST_GIT_SSH_H

#include "base/git/git_ssh_settings.h"

struct st_ssh_connection {
    uint64_t id;
    uint64_t opened_ms;   /* on ST_CLOCK_WALL */
    uint64_t greeting_ms; /* how long its first call has waited, including the login */
};

/* One call's use of a connection. */
struct st_ssh_session {
    struct st_buf command_variable, trace_variable; /* for Git */
    bool has_traced; /* the caller has seen a packet that Git has traced elsewhere */
    bool is_stalled; /* see st_ssh_session_stalls() */
    /* private */
    struct st_ssh_connection connection;
    uint64_t identity, trace_id;
    int lock_fd;
    bool is_reused, is_greeted;
    uint64_t began_ms, silent_ms;
};

/* Appends what a call without a session needs in its environment, if anything. */
void st_ssh_unshared_variable(const struct st_ssh_settings *settings, struct st_buf *out);

/* False: the call runs without multiplexing, and needs no st_ssh_session_end(). */
bool st_ssh_session_begin(struct st_ssh_session *session, const struct st_ssh_settings *settings);
/* To be called often while Git runs. True: the caller must stop Git. */
bool st_ssh_session_stalls(struct st_ssh_session *session);

/* Git sends nothing before the greeting. So until then, even a push can be repeated. */
enum st_ssh_retry { ST_SSH_NO_RETRY, ST_SSH_RETRY_SHARED, ST_SSH_RETRY_UNSHARED };
/* `code` and the call's message tell how Git has ended. */
enum st_ssh_retry st_ssh_session_end(struct st_ssh_session *session, enum st_code code,
                                     const struct st_git_call *call);

/* For a process of a CI job, which cannot know whether it is the job's last one. */
void st_ssh_close_at_exit(void);

#endif
