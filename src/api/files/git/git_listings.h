/*
 * git_listings.h - reads three listings of Git: HEAD's reflog, the changes of commits, and the index. Pure.
 *
 * Each function takes one item off the front of the listing, and returns false at its end. The item points into
 * the listing.
 */
#ifndef ST_GIT_LISTINGS_H
#define ST_GIT_LISTINGS_H

#include "base/pure/buffer.h"

#define ST_LIST_MOVES                                                                              \
    "log", "--walk-reflogs", "-z", "--no-show-signature", "--date=unix", "--format=%H %gd %gs"

struct st_head_move {
    struct st_str commit; /* where HEAD went */
    uint64_t name;        /* a checksum of this entry and the two before it; never 0 */
    uint64_t time_s;
    bool reads_files; /* it is a plain `git commit`; any other move may have written files */
    bool is_reset;    /* as in a stash; it may have written all files, or none */
    bool is_switch;
    bool is_landing; /* the merge queue has moved the branch */
    bool makes_commit;
    bool is_automatic; /* Git has merged or rebased that commit without the user's help */
    bool is_rebase;    /* or it copies a commit in another way */
};

/* The newest comes first. The listing has a NUL behind it. */
bool st_head_move_take(struct st_str *listing, struct st_head_move *out);

#define ST_LIST_CHANGES                                                                            \
    "log", "-z", "--raw", "-c", "--root", "--no-abbrev", "--no-renames", "--no-show-signature",    \
        "--no-color", "--no-follow", "--full-history", "--topo-order", "--reverse",                \
        "--format=%H %ct %at %an%x09%s"

/* What a commit does to one file. A merge has a change only if the file differs from all its parents. */
struct st_commit_change {
    struct st_str commit, author, path;
    struct st_str from,
        to; /* blobs; empty: there is no regular file. `from` is of the first parent. */
    uint64_t committed_s, authored_s;
    /* Checksums that a rebase leaves alone: of the commit's author and subject, and of the path and blobs. */
    uint64_t commit_key, key;
    bool is_merge;
    bool was_executable, is_executable;
};

/* `out` has the previous change, which may be of the same commit, or is all zero. */
bool st_commit_change_take(struct st_str *listing, struct st_commit_change *out);

#define ST_LIST_INDEX "ls-files", "-z", "--stage", "--debug"

struct st_index_file {
    struct st_str path;
    struct st_str blob; /* empty: the index lacks the file */
    int64_t ctime_ns;   /* of the file when it had this blob; 0: unknown */
    bool is_unmerged;
};

bool st_index_file_take(struct st_str *listing, struct st_index_file *out);

#endif
