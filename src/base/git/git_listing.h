/*
 * git_listing.h - lists some refs of a remote, without downloading the list of all.
 *
 * `git ls-remote` filters on our side. Only a fetch tells the host which refs it wants (gitprotocol-v2(5),
 * ls-refs), but it prints no ids before Git 2.41. So we fetch a pattern that matches nothing, and read the
 * host's answer from Git's packet trace. That is one process, and changes nothing in the clone.
 */
#ifndef ST_GIT_LISTING_H
#define ST_GIT_LISTING_H

#include "base/git/git.h"

/* Appends a line <id> <tab> <ref> for each ref below `prefix`, which ends with a slash, sorted by name. A
 * transport without packets, such as a remote helper, gives no lines. */
enum st_code st_git_list_refs(struct st_git *g, const char *remote, const char *prefix,
                              struct st_buf *out, bool *has_protocol_2);

#endif
