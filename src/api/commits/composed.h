/*
 * composed.h - the *composed repository* has each member (base/git/git_members.h) as a folder.
 *
 * Tasks branch from it, and merge, are checked and are undone there, as in any repository. It has no checkout, and
 * borrows the members' objects. Its target branch only moves forward, and always ends with an *import*: a commit whose
 * message lists the members' tips, and whose folders have their files. See docs/internals/landing-design.md.
 *
 * `g` runs in the composed repository or in one of its worktrees. After a failure, g->fault says why.
 */
#ifndef ST_COMPOSED_H
#define ST_COMPOSED_H

#include "base/git/git_members.h"

#define ST_COMPOSED_TARGET "refs/heads/target"
/* In its Git directory, while the workspace's rule has members: where they are, and what was last imported. */
#define ST_COMPOSED_FILE "strata-composed"
/* In each member, these references keep the commits that the composed history needs. */
#define ST_COMPOSED_PINS "refs/strata-imported/"

/* --- composed.c ------------------------------------------------------------------------------- */

struct st_composition {
    char folder[ST_PATH_SIZE];   /* the user's, above the members */
    char top[ST_OBJECT_ID_SIZE]; /* the commit with the files beside the members */
    struct st_members members;
};

/* False: `root` is no composed repository, or one that is not in use. */
bool st_composed_read(const char *root, struct st_composition *out);
/* Creates the repository in `root`, or adapts it to these members, and imports them. It also renews the copies of a
 * plain folder's files. */
[[nodiscard]] enum st_code st_composed_set_up(const char *root, const char *state_dir,
                                              const char *folder, const struct st_members *members,
                                              struct st_fault *fault);
/* Adds an import if a member's branch has moved. It does nothing during a move. */
[[nodiscard]] enum st_code st_composed_import(struct st_git *g);

/* The journal of a landing. Each member has its `tip` from before, and a `head` if the task changes it. */
struct st_composed_move {
    char task[STRATA_NAME_SIZE_MAX + 1];
    char base[ST_OBJECT_ID_SIZE], result[ST_OBJECT_ID_SIZE];
    struct st_members members;
};

/* Flushes the journal. ST_CONFLICT: the target branch has left the base. */
[[nodiscard]] enum st_code st_composed_move_write(struct st_git *g,
                                                  const struct st_composed_move *move);
/* ST_NOT_FOUND: no move is unfinished. */
enum st_code st_composed_move_read(struct st_git *g, struct st_composed_move *out);
/* If all members have landed, the target branch gets the result. In any case, imports go on. */
[[nodiscard]] enum st_code
st_composed_move_end(struct st_git *g, const struct st_composed_move *move, bool has_landed);

/* --- composed_files.c ------------------------------------------------------------------------- */

/* Makes a commit of those files beside the members of a plain folder that agents may see. */
enum st_code st_composed_copy_files(struct st_git *g, const char *folder,
                                    char commit[ST_OBJECT_ID_SIZE]);

/* --- composed_commits.c ----------------------------------------------------------------------- */

/* The identity of imports, as a line of `git fast-import`. */
#define ST_IMPORTER "Strata <import@strata>"

/* For the input of `git fast-import`, whose last commit must have the mark 1 and the branch ST_COMPOSED_DRAFT. */
#define ST_COMPOSED_DRAFT "refs/strata-draft"
void st_composed_add_data(struct st_buf *stream, struct st_str bytes);
/* Runs that input, and moves no reference. */
[[nodiscard]] enum st_code st_composed_commit(struct st_git *g, struct st_buf *stream,
                                              char commit[ST_OBJECT_ID_SIZE]);

/* Finds the newest import that `revision` has. */
enum st_code st_composed_find_base(struct st_git *g, const char *revision,
                                   char base[ST_OBJECT_ID_SIZE], struct st_members *members);

/* Whether the work of `revision` can still be merged or reverted under `target`. ST_CONFLICT: it changes a repository
 * that has left the rule. ST_NOT_FOUND: a repository has lost the commit on which it builds. */
enum st_code st_composed_check_work(struct st_git *g, const char *revision, const char *target);

/* The commits from an import to `head`. */
struct st_composed_work {
    struct st_buf messages; /* each with a NUL behind it */
    struct st_buf authors;  /* two lines for each: the name and the address */
    struct st_buf trees;    /* lines: each member's in the import, and then in each commit */
    const struct st_members *members;
    /* For a landing: Git's identities of the users. Any other author stays. NULL: all do. */
    const char *users;
};

/* Work with merges counts as one commit. ST_CONFLICT: it changes a file outside the members. */
enum st_code st_composed_work_read(struct st_git *g, const char *base, const char *head,
                                   struct st_composed_work *work);
/* Appends a line for each tree that the work gives the member. */
void st_composed_work_trees(const struct st_composed_work *work, const struct st_member *m,
                            struct st_buf *out);
/* Repeats the member's part on its tip, in the repository of `to`. *head is the tip if it has no part. */
enum st_code st_composed_work_split(const struct st_composed_work *work, const struct st_member *m,
                                    struct st_git *to, char head[ST_OBJECT_ID_SIZE]);
void st_composed_work_release(struct st_composed_work *work);

/* Copies the objects of `revisions`, which are lines for `git rev-list`. */
enum st_code st_git_copy_objects(struct st_git *from, struct st_str revisions, struct st_git *to);

#define ST_OUTSIDE_MEMBERS                                                                         \
    "%.120s is in none of the task's repositories, so its change cannot land. Move it into one, "  \
    "or undo it"

#endif
