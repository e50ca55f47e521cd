/*
 * git_remote.h - all that a push to a remote needs from Git's configuration, read with one command.
 *
 * Git can rewrite a URL in several ways. So if the configuration has anything but one plain URL for the
 * remote, a second command asks Git for the result.
 */
#ifndef ST_GIT_REMOTE_H
#define ST_GIT_REMOTE_H

#include "base/git/git.h"

/* "<ADDRESS> TIME ZONE", with an address of the longest allowed size. Bytes. */
#define ST_GIT_PERSON_SIZE 320

struct st_git_remote {
    char push_url[ST_PATH_SIZE]; /* after Git's rewriting, so it may have a login */
    bool has_more_push_urls;
    bool
        is_local; /* each push goes to a path or a file:// URL; also known if the name is an address */
    bool has_receive_pack;  /* remote.NAME.receivepack is set */
    bool has_helper;        /* remote.NAME.vcs is set */
    char url[ST_PATH_SIZE]; /* as configured; "" if a separate URL is configured for pushes */
    bool has_one_url;       /* all fetches and pushes go to `push_url` */
    bool is_plain;          /* `url` is the only one, and no rule can rewrite it */

    /* Of Strata's commits. Unlike Git's other commands, `git fast-import` does not look them up. */
    char author[ST_GIT_PERSON_SIZE], committer[ST_GIT_PERSON_SIZE];
    char user_name[ST_GIT_PERSON_SIZE]; /* the setting user.name; "": none */
    bool is_listed;                     /* Git has listed its settings, so that is known */
};

/* `replica` gives the commits an address if the user has none. ST_NOT_FOUND: the clone has no remote of
 * that name; the author and the committer are set nevertheless. */
enum st_code st_git_remote_read(struct st_git *g, const char *name, uint64_t replica,
                                struct st_git_remote *out);
/* Asks Git for the push URL again, unless the remote is plain. A push to a plain remote can be pinned to
 * its URL instead. */
enum st_code st_git_remote_recheck(struct st_git *g, const char *name,
                                   struct st_git_remote *remote);

/* Appends the lines `author` and `committer` of a script for `git fast-import`, with this name. */
void st_git_add_people(const struct st_git_remote *remote, const char *name, struct st_buf *script);

#endif
