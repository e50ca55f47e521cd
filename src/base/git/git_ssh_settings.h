/*
 * git_ssh_settings.h - how Git would run SSH for a call, and whether the user's settings allow multiplexing.
 *
 * Git and `ssh -G` report their own settings. They are asked for each call, so a change applies at once.
 *
 * OpenSSH chooses a shared connection by its socket alone, whatever key has opened it. So a call may open or
 * use the user's own socket only if it offers the user's usual keys.
 */
#ifndef ST_GIT_SSH_SETTINGS_H
#define ST_GIT_SSH_SETTINGS_H

#include "base/git/git.h"

/* An unknown program may be a script around OpenSSH. Git tries `-G` on it, and so do we. */
enum st_ssh_program { ST_SSH_OTHER, ST_SSH_UNKNOWN, ST_SSH_OPENSSH };

struct st_ssh_settings {
    enum st_ssh_program program;
    struct st_buf command; /* for the shell */
    /* All that decides where the call logs in, and as whom. Only calls that agree in it may share a login. */
    struct st_buf identity;
    bool has_keepalive; /* the user has set ServerAliveInterval */
    bool has_socket;    /* the user has a ControlPath for the host */
    bool avoids_socket; /* the call must override the user's ControlPath */
    bool may_multiplex; /* through a socket of ours */
};

/* Without SSH, all flags are false. The caller releases *out. */
void st_ssh_settings_read(const struct st_git *g, const struct st_git_call *call,
                          struct st_ssh_settings *out);
void st_ssh_settings_release(struct st_ssh_settings *settings);

/* Appends the host to which SSH would connect for this address, which may have an alias. It contacts no host.
 * ST_TIMEOUT: SSH was too slow. Any other error: it cannot tell. */
enum st_code st_ssh_host_name(const struct st_git *g, const char *address, struct st_buf *out);

/* As Git does, this judges by the program's name, unless ssh.variant is set. Pure. */
enum st_ssh_program st_ssh_program_of(struct st_str command, struct st_str variant);
/* Whether the text of an ssh_config turns multiplexing off for any host. Pure. */
bool st_ssh_config_forbids_multiplexing(struct st_str text);

#endif
