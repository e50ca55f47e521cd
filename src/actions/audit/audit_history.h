/*
 * audit_history.h - the history of one target, as Git alone tells it.
 *
 * It shares no code with the lander, so a mistake there cannot hide itself here. The number of Git
 * processes does not grow with the history. Commits are numbered from 1, children before their
 * parents; 0 means none.
 */
#ifndef ST_AUDIT_HISTORY_H
#define ST_AUDIT_HISTORY_H

#include "base/git/git.h"
#include "base/util/arena.h"
#include "base/util/hash_map.h"

enum audit_place {
    AUDIT_ELSEWHERE,      /* nothing shows that the target ever had it */
    AUDIT_ON_TARGET,      /* it is in the target's history */
    AUDIT_ONCE_ON_TARGET, /* only the target's reflog or ST_GIT_KEPT leads to it */
};

struct audit_commit {
    struct st_str id, parents; /* the ids of the parents, with spaces between them */
    enum audit_place place;
    size_t owner;  /* for the caller; 0: none yet */
    size_t search; /* the last search that came by */
    bool is_copy;  /* for the caller: a rebase has made it from a commit that had landed */
    bool wanted;   /* audit_history_describe() is to fill the rest */

    struct st_str author, subject;
    struct st_str patch, inverse; /* ids of its change and of the opposite; empty: unknown */
    size_t named_by;              /* the newest commit of the target that says it reverts this */

    /* See audit_rewrites.c. */
    size_t sum, keys_begin, keys_end;
    size_t carrier; /* of a lost commit: the target's commit that includes its change */
};

/* Begin with all zero, except for `git`. */
struct audit_history {
    struct st_git *git;
    bool exists, is_remote, is_shallow;
    char tip[ST_OBJECT_ID_SIZE];
    struct audit_commit *commits; /* the first entry is unused */
    size_t count, cap;

    struct st_arena texts;
    struct st_map numbers; /* of the commits, by id */
    struct st_map newest;  /* by the id of a patch: the target's newest commit with it */
    size_t *stack, search;
    size_t stack_cap;
};

/* A question: whether that is the name of a branch, and the repository lacks it. */
bool audit_history_is_gone(struct st_git *git, const char *target);
/* Reads the commits of the target, of its reflog, and those that `ids` has, one on each line. */
enum st_code audit_history_read(struct audit_history *h, const char *target, struct st_str ids);
/* Reads the messages and the changes of the wanted commits. */
enum st_code audit_history_describe(struct audit_history *h);
void audit_history_release(struct audit_history *h);
/* Runs Git. The answer lives as long as the history. */
enum st_code audit_history_ask(struct audit_history *h, struct st_git_call call,
                               struct st_str *answer);

size_t audit_history_find(const struct audit_history *h, const char *id);
size_t audit_history_first_parent(const struct audit_history *h, size_t commit);
/* Whether `commit` is `tip`, or one of its ancestors. */
bool audit_history_reaches(struct audit_history *h, size_t tip, size_t commit);
/* Gives `tip` and its ancestors to the owner, as far as they have none. */
void audit_history_assign(struct audit_history *h, size_t tip, size_t owner);

/* These two are for described commits. */

/* The target's newest commit that makes the same change, or 0. */
size_t audit_history_copy_of(const struct audit_history *h, size_t commit);
/* The later commit that reverts this one of the target. 0: none does, or the change has come back. */
size_t audit_history_revert_of(const struct audit_history *h, size_t commit);

#endif
