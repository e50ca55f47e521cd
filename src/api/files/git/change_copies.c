/* change_copies.c - see change_copies.h. */
#include "api/files/git/change_copies.h"

#include "api/files/versions/save_texts.h"

#include <inttypes.h>
#include <stdio.h>
#include <sys/param.h>

static bool sum_lines(struct st_git_activity *a, struct st_str blob, uint64_t *sum)
{
    char name[ST_OBJECT_ID_SIZE];
    struct st_str bytes;
    snprintf(name, sizeof name, "%.*s", (int)blob.n, blob.p);
    if (st_git_object_read(&a->git, name, ST_FILE_SIZE_MAX, &bytes) != ST_OK)
        return false;
    *sum = st_lines_sum(bytes);
    return true;
}

uint64_t st_change_patch_key(struct st_git_activity *a, const struct st_commit_change *c)
{
    uint64_t before, after;
    bool is_edit = c->from.n > 0 && c->to.n > 0 && !c->is_merge;
    if (!is_edit || !sum_lines(a, c->from, &before) || !sum_lines(a, c->to, &after))
        return c->key;
    return after != before ? st_checksum(c->path.p, c->path.n) + after - before : c->key;
}

bool st_changes_are_copies(struct st_git_activity *a, const struct st_commit_change *one,
                           const struct st_commit_change *other)
{
    return one->commit_key == other->commit_key &&
           st_change_patch_key(a, one) == st_change_patch_key(a, other);
}

/* A copy keeps the time of its original as the author's time. */
static bool may_be_copy(const struct st_new_change *c)
{
    return c->is.committed_s != c->is.authored_s || (c->made_by != NULL && c->made_by->is_rebase);
}

static bool repeats(struct st_git_activity *a, const struct st_new_change *c,
                    const struct st_commit_change *earlier)
{
    if (!may_be_copy(c) || st_str_equal(c->is.commit, earlier->commit) ||
        !st_changes_are_copies(a, &c->is, earlier))
        return false;

    char original[ST_OBJECT_ID_SIZE], copy[ST_OBJECT_ID_SIZE];
    snprintf(original, sizeof original, "%.*s", (int)earlier->commit.n, earlier->commit.p);
    snprintf(copy, sizeof copy, "%.*s", (int)c->is.commit.n, c->is.commit.p);
    return st_git_is_ancestor(&a->git, original, copy);
}

/* Lists the history of the copies, back to the time of their originals. */
static void list_history(struct st_git_activity *a, struct st_buf *out)
{
    ST_AUTO(st_buf_release) struct st_buf copies = st_buf_new();
    uint64_t since_s = UINT64_MAX;
    for (const struct st_new_change *c = a->changes; c < a->changes + a->change_count; c++) {
        if (!may_be_copy(c))
            continue;
        st_buf_add_line(&copies, c->is.commit);
        since_s = MIN(since_s, c->is.authored_s);
    }

    char since[40];
    snprintf(since, sizeof since, "--max-age=%" PRIu64, since_s);
    struct st_git_call call = {ST_GIT_ARGS(ST_LIST_CHANGES, since, "--stdin", "--"),
                               .input = st_buf_str(&copies), .out = out};
    if (copies.n > 0 && !st_git_list_tracked(a, call))
        (void)st_git_no_answer(&a->git, NULL);
}

void st_changes_rekey_repeats(struct st_git_activity *a)
{
    ST_AUTO(st_buf_release) struct st_buf history = st_buf_new();
    list_history(a, &history);
    if (history.n == 0)
        return;

    struct st_map last_copies = {0};
    for (size_t i = 0; i < a->change_count; i++)
        *st_map_at(&last_copies, a->changes[i].is.commit_key, a->changes[i].is.path) = i + 1;

    struct st_commit_change earlier = {0};
    for (struct st_str rest = st_buf_str(&history); st_commit_change_take(&rest, &earlier);) {
        size_t last = st_map_get(&last_copies, earlier.commit_key, earlier.path);
        if (last == 0 || st_str_equal(a->changes[last - 1].is.commit, earlier.commit))
            continue;
        for (struct st_new_change *c = &a->changes[last - 1]; c != NULL; c = c->previous)
            c->repeat_count += repeats(a, c, &earlier);
    }

    for (struct st_new_change *c = a->changes; c < a->changes + a->change_count; c++)
        c->is.commit_key += c->repeat_count;
    if (!st_map_release(&last_copies))
        st_fail(&a->git.unanswered, ST_NO_MEMORY, "out of memory");
}
