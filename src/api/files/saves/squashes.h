/*
 * squashes.h - whether a commit may contain saves that the records have already.
 *
 * A squash has the changes of a branch, but not its commits as parents. So the true parent of its text is unknown,
 * and an import may keep a line that a reviewer has changed, or bring back one that a writer has removed.
 */
#ifndef ST_SQUASHES_H
#define ST_SQUASHES_H

#include "api/files/git/texts.h"

enum st_squash_sign {
    ST_SQUASH_NONE,
    ST_SQUASH_OF_BRANCH, /* a replica's branch has started from the same text */
    ST_SQUASH_OVERLAPS,  /* it adds a line that is shared already */
    ST_SQUASH_REVIVES,   /* it brings back a removed line */
};

/* Call it before the import of the change from `from` to `to`. */
enum st_squash_sign st_squash_sign_of(struct st_git_texts *texts, const struct st_commit_change *c,
                                      struct st_str from, struct st_str to);

#endif
