/* git_public.h - whether anyone can read a remote without a login. */
#ifndef ST_GIT_PUBLIC_H
#define ST_GIT_PUBLIC_H

#include "base/git/git.h"

/* Whether the address (git_address.h) is at GitHub, GitLab, Codeberg or Bitbucket. Pure. */
bool st_git_address_is_on_public_host(const char *address);

/* True only if the remote has listed its refs to a stranger, so false proves nothing. `g` has the user's settings.
 * `temp` is a private directory, in which a file is written. */
bool st_git_remote_is_public(struct st_git *g, const char *address, const char *temp);

#endif
