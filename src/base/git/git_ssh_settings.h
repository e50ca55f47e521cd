/*
 * git_ssh_settings.h - how Git would run SSH for a call, and whether the user's settings allow multiplexing.
 *
 * Git and `ssh -G` report their own settings. They are asked for each call, so a change applies at once.
 */
#ifndef ST_GIT_SSH_SETTINGS_H
#define ST_GIT_SSH_SETTINGS_H

#include "base/git/git.h"

struct st_ssh_settings {
    struct st_buf command; /* for the shell */
    /* All that decides where the call logs in, and as whom. Only calls that agree in it may share a login. */
    struct st_buf identity;
    bool has_keepalive; /* the user has set ServerAliveInterval */
};

/* False: Git must run as the user has set it up. The caller releases *out in any case. */
bool st_ssh_settings_read(const struct st_git *g, const struct st_git_call *call,
                          struct st_ssh_settings *out);
void st_ssh_settings_release(struct st_ssh_settings *settings);

/* As Git does, this judges by the program's name, unless ssh.variant is set. Pure. */
bool st_ssh_is_openssh(struct st_str command, struct st_str variant);
/* Whether the text of an ssh_config turns multiplexing off for any host. Pure. */
bool st_ssh_config_forbids_multiplexing(struct st_str text);

#endif
