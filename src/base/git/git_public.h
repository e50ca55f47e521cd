/* git_public.h - whether anyone can read a remote without a login. */
#ifndef ST_GIT_PUBLIC_H
#define ST_GIT_PUBLIC_H

#include "base/git/git.h"

enum st_git_readers {
    ST_GIT_NOT_PUBLIC,       /* it refuses a stranger, or is a folder of this machine */
    ST_GIT_READERS_UNTESTED, /* we know of no URL for a stranger */
    ST_GIT_READERS_UNKNOWN,  /* it has not answered */
    ST_GIT_PUBLIC,           /* it has listed its refs to a stranger */
};

/* Whether there can be a URL at which a stranger might read this address (git_address.h). Pure. */
bool st_git_address_may_be_public(const char *address);

/* Tries each URL of a remote, which is a name or a URL. With ST_GIT_PUBLIC, `address` is the one that is.
 * `g` has the user's settings. `temp` is a private directory, in which a file is written. */
enum st_git_readers st_git_remote_readers(struct st_git *g, const char *remote, const char *temp,
                                          char address[ST_PATH_SIZE]);

#endif
