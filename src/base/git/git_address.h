/*
 * git_address.h - where the URL of a remote leads; see "Git URLs" in git-fetch(1).
 *
 * An *address* is a URL after Git's rewriting, without its login. That of a local repository is an
 * absolute path.
 */
#ifndef ST_GIT_ADDRESS_H
#define ST_GIT_ADDRESS_H

#include "base/git/git.h"

enum st_git_direction { ST_GIT_FOR_FETCH, ST_GIT_FOR_PUSH };

/* `url` is one that Git has rewritten already. */
void st_git_url_address(const struct st_git *g, const char *url, char out[ST_PATH_SIZE]);
/* `remote` is the name of a remote of the clone. */
enum st_code st_git_remote_address(struct st_git *g, const char *remote,
                                   enum st_git_direction direction, char out[ST_PATH_SIZE]);
/* Equal texts, or two paths of one directory. */
bool st_git_address_equal(const char *a, const char *b);

/* Whether Git reaches it by itself, without a remote helper. Pure. */
bool st_git_address_is_native(const char *address);
/* Whether it is a path or a file:// URL. Pure. */
bool st_git_address_is_path(const char *address);

/* What Git passes to SSH for an address. */
struct st_git_ssh_host {
    char destination[320]; /* [USER@]HOST */
    char port[8];          /* "": the default */
};
/* False: the address has another transport. Both are pure. */
bool st_git_address_is_ssh(const char *address);
bool st_git_address_ssh_host(const char *address, struct st_git_ssh_host *out);

/* Whether both name one host and one path there, perhaps over different transports. Pure. */
bool st_git_address_alike(const char *a, const char *b);

/* HOST/PATH, without the transport, the user, the port and ".git". A local repository has no host. Pure. */
struct st_pathname st_git_address_place(const char *address);

#endif
