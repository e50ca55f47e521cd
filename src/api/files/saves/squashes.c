/* squashes.c - see squashes.h. */
#include "api/files/saves/squashes.h"

#include "api/files/git/commit_receipts.h"
#include "api/files/versions/known_lines.h"
#include "api/files/versions/stored_text.h"
#include "engine/markdown/text_edit.h"

#include <stdio.h>
#include <stdlib.h>

enum { IN_PARENT, IN_SHARED };

/* Whether the commit's ancestors lack the line. Its author then has it from a branch, and is not reverting. */
static bool is_new_to_git(struct st_git_texts *texts, const struct st_commit_change *c,
                          struct st_str line)
{
    if (line.n == 0)
        return false;

    char search[256], parents[ST_OBJECT_ID_SIZE + 2];
    snprintf(search, sizeof search, "-S%.*s", (int)line.n, line.p);
    snprintf(parents, sizeof parents, "%.*s^@", (int)c->commit.n, c->commit.p);
    ST_AUTO(st_buf_release) struct st_buf found = st_buf_new();
    (void)st_git_read(&texts->activity->git, &found, "--literal-pathspecs", "log", "-1",
                      "--format=%H", "--full-history", "-m", "-s", search, parents, "--",
                      c->path.p);
    return found.n == 0;
}

/* Of the lines that a commit adds and that the records know. A long one is the least likely to be equal by chance. */
struct longest_lines {
    struct st_str removed, shared;
};

static struct longest_lines find_known_lines(struct st_tracked *t, struct st_str from,
                                             struct st_str to)
{
    struct longest_lines longest = {0};
    struct st_line_sums ever = {0};
    if (st_tracked_read_history(t) != STRATA_OK || !st_line_sums_of_runs(&t->text, &ever))
        return longest;

    ST_AUTO(st_buf_release) struct st_buf shared = st_buf_new();
    struct st_map lines = {0};
    st_document_text(&t->text, &shared);
    st_lines_tally(&lines, IN_PARENT, from);
    st_lines_tally(&lines, IN_SHARED, st_buf_str(&shared));
    while (to.n > 0) {
        struct st_str line = st_take_until(&to, '\n');
        struct st_str bare = st_line_without_comma(line);
        struct st_str *slot =
            st_map_get(&lines, IN_SHARED, bare) != 0 ? &longest.shared : &longest.removed;
        if (bare.n > slot->n && st_map_get(&lines, IN_PARENT, bare) == 0 &&
            st_line_sums_have(&ever, line))
            *slot = bare;
    }
    (void)st_map_release(&lines);
    free(ever.list);
    return longest;
}

enum st_squash_sign st_squash_sign_of(struct st_git_texts *texts, const struct st_commit_change *c,
                                      struct st_str from, struct st_str to)
{
    struct longest_lines known = {0};
    if (!st_stored_is_binary(to))
        known = find_known_lines(texts->t, from, to);
    if (is_new_to_git(texts, c, known.removed))
        return ST_SQUASH_REVIVES;
    if (st_change_starts_like_branch(texts->t->s, c))
        return ST_SQUASH_OF_BRANCH;
    return is_new_to_git(texts, c, known.shared) ? ST_SQUASH_OVERLAPS : ST_SQUASH_NONE;
}
