/* queue_commits.h - what Git knows of the texts of a shared queue, for adopted_pull.c. */
#ifndef ST_QUEUE_COMMITS_H
#define ST_QUEUE_COMMITS_H

#include "base/git/git.h"
#include "base/util/hash_map.h"

/* It must not move once it is open. After a failure, all answers are empty, and `code` tells. */
struct st_queue_history {
    struct st_git git;
    struct st_fault fault;
    enum st_code code;
    const char *path;
    struct st_buf reflog;
    struct st_map made_here;
};

struct st_queue_commit {
    struct st_str id;
    struct st_str committer; /* the address */
    struct st_str authored;  /* the author's time, which a copy keeps */
    uint64_t time_s;
    bool is_own; /* it was made in this worktree */
};

/* Borrows `path`. */
void st_queue_history_open(struct st_queue_history *h, const char *root, const char *path);
void st_queue_history_release(struct st_queue_history *h);

/* Replaces `out` with the plain text of the queue in a commit, or with `suffix` "^" in its parent. It is
 * empty if there is none. An unreadable version (text_encoding.h) counts as the last readable one before it, so
 * its edits take effect with the commit that converts it. */
void st_queue_history_text(struct st_queue_history *h, struct st_str commit, const char *suffix,
                           struct st_buf *out);
/* Replaces `list` with the commits of `tip` that change the queue, oldest first, and without merges.
 * Leaves out those of `known`, which may be "". */
void st_queue_history_list(struct st_queue_history *h, const char *known, const char *tip,
                           struct st_buf *list);
/* The same for the commits with the message of `git revert`. The merge driver may have kept the queue out of them. */
void st_queue_history_list_reverts(struct st_queue_history *h, const char *known, const char *tip,
                                   struct st_buf *list);
/* The commits that change the queue along the first parents of `tip`, oldest first, and with merges. */
void st_queue_history_list_first_parents(struct st_queue_history *h, const char *tip,
                                         struct st_buf *list);
/* The recent commits of all remote branches that change the queue, newest first, and with merges. */
void st_queue_history_list_remote(struct st_queue_history *h, struct st_buf *list);
bool st_queue_commit_next(const struct st_queue_history *h, struct st_str *list,
                          struct st_queue_commit *out);
/* Finds the commit that the message of a revert names. The clone may lack it. */
bool st_queue_commit_reverts(struct st_queue_history *h, const struct st_queue_commit *commit,
                             char reverted[ST_OBJECT_ID_SIZE]);
bool st_queue_commit_descends(struct st_queue_history *h, const struct st_queue_commit *commit,
                              struct st_str ancestor);
/* Whether an ancestor has the same text. The commit must have the queue, and a parent. */
bool st_queue_commit_goes_back(struct st_queue_history *h, const struct st_queue_commit *commit);

/* The marker "" stands for a text without one. */
bool st_queue_text_names(struct st_str text, const char *marker);
bool st_queue_texts_share_marker(struct st_str a, struct st_str b);

/* Finds the last commit of another clone whose text has this marker, and has gone into the file. It looks
 * back until HEAD was `until`, which may be "". Replaces `text` in any case. */
bool st_queue_history_find_pulled(struct st_queue_history *h, const char *marker, const char *until,
                                  char id[ST_OBJECT_ID_SIZE], struct st_buf *text);

#endif
