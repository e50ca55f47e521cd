/*
 * git_run_branch_merged.c - how much of a night's branch its source has got; see git_run_branch.h.
 *
 * After a squash or a rebase, only the files tell. A *head*, which is a commit of the branch, was merged if
 * the source has a commit into which its merge would change nothing. That commit need not be the last one,
 * so it does not matter what the source has done to those lines since.
 *
 * If in doubt, a head counts as not merged. That may cost a conflict, but it loses no work.
 */
#include "api/commits/git_run_branch.h"

#include "api/commits/git_apply.h"
#include "api/commits/git_work.h"
#include "base/util/alloc.h"
#include "base/util/hash_map.h"
#include "base/util/text_scan.h"

#include <stdio.h>
#include <stdlib.h>

/* Each is a merge. Nearly all pairs of commits are ruled out by their paths alone. */
#define TRIALS_MAX 2000

struct commit_id {
    char text[ST_OBJECT_ID_SIZE];
};

struct commit_list {
    struct commit_id *ids;
    size_t count, capacity;
};

struct merged_search {
    struct st_git *git;
    struct commit_list heads;    /* since the branch last had the source; the newest first */
    struct commit_list arrivals; /* the source's commits since then; the oldest first */
    struct st_buf log;
    struct st_map changed; /* the paths of each arrival, in the scope of its index */

    /* After a find, the search goes on above it: there may have been several pull requests. */
    struct commit_id base;
    size_t head_count, first_arrival;
    size_t trial_count;
};

static void search_release(struct merged_search *s)
{
    free(s->heads.ids);
    free(s->arrivals.ids);
    st_buf_release(&s->log);
    (void)st_map_release(&s->changed);
}

static enum st_code no_memory(struct merged_search *s)
{
    return st_fail(s->git->fault, ST_NO_MEMORY, "out of memory");
}

static bool add_commit(struct commit_list *list, struct st_str id)
{
    if (!st_grow(&list->ids, &list->capacity, list->count + 1, sizeof *list->ids))
        return false;

    (void)snprintf(list->ids[list->count++].text, ST_OBJECT_ID_SIZE, "%.*s", (int)id.n, id.p);
    return true;
}

/* --- the commits of both sides ---------------------------------------------------------------- */

static enum st_code list_heads(struct merged_search *s, const char *tip)
{
    ST_AUTO(st_buf_release) struct st_buf line = st_buf_new();
    ST_AUTO(st_buf_release) struct st_buf later = st_buf_new();
    const char *base = s->base.text;
    if (!st_git_read(s->git, &line, "rev-list", "--first-parent", tip, "--not", base, "--") ||
        !st_git_read(s->git, &later, "rev-list", "--ancestry-path", tip, "--not", base, "--"))
        return s->git->fault->code;

    for (struct st_str rest = st_buf_str(&line); rest.n > 0 && later.n > 0;) {
        struct st_str id = st_take_until(&rest, '\n');
        if (memmem(later.p, later.n, id.p, id.n) == NULL)
            break;
        if (!add_commit(&s->heads, id))
            return no_memory(s);
    }
    s->head_count = s->heads.count;
    return ST_OK;
}

/* The log has "/HASH" for each commit, and then its paths. No path begins with a slash. */
static enum st_code list_arrivals(struct merged_search *s, const char *source)
{
    if (!st_git_read(s->git, &s->log, "log", "-z", "--reverse", "--first-parent", "--format=/%H",
                     "--no-show-signature", "--diff-merges=first-parent", "--name-only",
                     "--no-renames", "--no-relative", "--ignore-submodules=none", source, "--not",
                     s->base.text, "--"))
        return s->git->fault->code;

    for (struct st_str rest = st_buf_str(&s->log); rest.n > 0;) {
        struct st_str entry = st_take_until(&rest, '\0');
        (void)st_take_text(&entry, "\n");
        if (!st_take_text(&entry, "/"))
            *st_map_at(&s->changed, s->arrivals.count - 1, entry) = true;
        else if (!add_commit(&s->arrivals, entry))
            return no_memory(s);
    }
    return s->changed.failed ? no_memory(s) : ST_OK;
}

/* --- whether a commit has a head -------------------------------------------------------------- */

static enum st_applied try_merge(struct merged_search *s, const char *base, const char *arrival,
                                 const char *head)
{
    char tree[ST_OBJECT_ID_SIZE];
    s->trial_count++;
    return st_git_try(s->git, (struct st_delta){base, head}, arrival, tree, NULL);
}

/* A head that takes back earlier work has less than the commit that was merged, so it passes the first test
 * too. But seen from that commit, its merge would change something. */
static bool has_head(struct merged_search *s, const char *arrival, size_t index)
{
    const char *head = s->heads.ids[index].text;
    if (try_merge(s, s->base.text, arrival, head) != ST_APPLIED_SAME)
        return false;

    for (size_t earlier = index + 1; earlier < s->head_count; earlier++)
        if (try_merge(s, s->heads.ids[earlier].text, arrival, head) == ST_APPLIED_TREE)
            return false;
    return true;
}

/* The first arrival by which the source has changed each of the paths; their count if there is none. */
static size_t first_with_all(const struct merged_search *s, struct st_str paths)
{
    size_t first = s->first_arrival;
    while (paths.n > 0 && first < s->arrivals.count) {
        struct st_str path = st_take_until(&paths, '\0');
        size_t at = s->first_arrival;
        while (at < s->arrivals.count && st_map_get(&s->changed, at, path) == 0)
            at++;
        if (at > first)
            first = at;
    }
    return first;
}

static bool changes_any(const struct merged_search *s, size_t arrival, struct st_str paths)
{
    while (paths.n > 0)
        if (st_map_get(&s->changed, arrival, st_take_until(&paths, '\0')) != 0)
            return true;
    return false;
}

/* If the head was merged, the search goes on above it. ST_NOT_FOUND: it was not. */
static enum st_code try_head(struct merged_search *s, size_t index)
{
    ST_AUTO(st_buf_release) struct st_buf listed = st_buf_new();
    if (!st_git_read(s->git, &listed, "diff-tree", "-r", "-z", "--name-only", "--no-renames",
                     s->base.text, s->heads.ids[index].text))
        return s->git->fault->code;

    struct st_str paths = st_buf_str(&listed);
    size_t at = first_with_all(s, paths);
    for (; at < s->arrivals.count && s->trial_count < TRIALS_MAX; at++) {
        if (!changes_any(s, at, paths) || !has_head(s, s->arrivals.ids[at].text, index))
            continue;

        s->base = s->heads.ids[index];
        s->head_count = index;
        s->first_arrival = at + 1;
        return ST_OK;
    }
    return ST_NOT_FOUND;
}

static enum st_code find_merged(struct merged_search *s, char merged[ST_OBJECT_ID_SIZE])
{
    size_t index = 0;
    while (index < s->head_count && s->first_arrival < s->arrivals.count) {
        enum st_code code = try_head(s, index);
        if (code != ST_OK && code != ST_NOT_FOUND)
            return code;

        if (code == ST_OK)
            memcpy(merged, s->base.text, ST_OBJECT_ID_SIZE);
        index = code == ST_OK ? 0 : index + 1;
    }
    return ST_OK;
}

enum st_code st_git_night_compare(struct st_git *g, const char *tip, const char *source,
                                  struct st_git_night_state *out)
{
    ST_AUTO(search_release) struct merged_search s = {.git = g, .log = st_buf_new()};
    *out = (struct st_git_night_state){0};

    bool are_related = st_git_merge_base(g, tip, source, s.base.text);
    if (st_git_answered(g) != ST_OK)
        return g->fault->code;
    if (!are_related)
        return st_fail(g->fault, ST_CONFLICT, "%.100s and %.100s share no history", tip, source);

    enum st_code code = list_heads(&s, tip);
    if (code == ST_OK && s.head_count > 0)
        code = list_arrivals(&s, source);
    if (code == ST_OK)
        code = find_merged(&s, out->merged);
    if (code != ST_OK)
        return code;

    out->has_news = !st_git_ask(g, NULL, "diff-tree", "--quiet", s.base.text, tip);
    return st_git_answered(g);
}

/* It gets the source, and the merged head or "". */
static const char stand_in_script[] =
    "source=$(git rev-parse --verify \"$1^{commit}\") || exit 1\n"
    "[ -n \"$2\" ] || exec echo \"$source\"\n"
    "git commit-tree --no-gpg-sign -m 'Merge what has become of the last pull request' \\\n"
    "  -p \"$2\" -p \"$source\" \"$source^{tree}\" || exit 1";

enum st_code st_git_night_stand_in(struct st_git *g, const char *tip, const char *source,
                                   char out[ST_OBJECT_ID_SIZE])
{
    struct st_git_night_state state;
    enum st_code code = st_git_night_compare(g, tip, source, &state);
    if (code != ST_OK)
        return code;

    struct st_git_call call = {.name = "commit-tree",
                               .script = stand_in_script,
                               .args = (const char *const[]){source, state.merged, NULL}};
    return st_git_make(g, call, out);
}
