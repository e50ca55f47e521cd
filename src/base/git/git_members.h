/*
 * git_members.h - the *members* of a target such as "lib:main,api:master": repositories directly below one folder.
 *
 * Strata's files and commit messages list them in one form, beside lines such as "Base: ID":
 *
 *     Member: NAME BRANCH TIP HEAD
 *
 * TIP is a commit of that branch, and HEAD is work on top of it. "-" stands for none.
 */
#ifndef ST_GIT_MEMBERS_H
#define ST_GIT_MEMBERS_H

#include "base/git/git.h"
#include "strata_limits.h"

#define ST_MEMBERS_MAX 16

/* In Git's directory of a worktree that has members; see api/commits/composed_worktree.h. */
#define ST_MEMBERS_FILE "strata-members"
/* In Git's directory of each member there. */
#define ST_MEMBER_MARK "strata-member"

struct st_member {
    char name[STRATA_NAME_SIZE_MAX + 1], branch[STRATA_NAME_SIZE_MAX + 1];
    char tip[ST_OBJECT_ID_SIZE], head[ST_OBJECT_ID_SIZE]; /* "": none */
};

struct st_members {
    struct st_member list[ST_MEMBERS_MAX];
    size_t count;
};

/* NOLINTBEGIN(bugprone-macro-parentheses): `m` is the name of a new variable. */
#define ST_EACH_MEMBER(m, members)                                                                 \
    for (auto m = &(members)->list[0]; m < (members)->list + (members)->count; m++)
/* NOLINTEND(bugprone-macro-parentheses) */

/* No branch has a colon. */
bool st_target_has_members(const char *target);
/* Returns what is wrong with the target, or NULL. It does not judge the names of the branches. */
const char *st_members_parse(const char *target, struct st_members *out);

/* False: the text has no member, or a damaged one. */
bool st_members_read(struct st_str text, struct st_members *out);
void st_members_write(const struct st_members *members, struct st_buf *out);
/* The rest of the first line that begins with `key`, such as "Base: ". "": there is none. */
void st_members_field(struct st_str text, const char *key, char *out, size_t size);

/* False: the worktree has none. */
bool st_members_of_worktree(const char *tree, struct st_members *out);
/* NULL: there is none. */
const struct st_member *st_member_named(const struct st_members *members, const char *name);
/* The member that has this path of the worktree; NULL. */
const struct st_member *st_member_with_path(const struct st_members *members, const char *path);

/* A runner like `g`, for the repository in `dir`. It reads no objects. */
struct st_git st_git_like(const struct st_git *g, const char *dir);

#endif
