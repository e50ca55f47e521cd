/* git_span.c - see git_span.h. */
#include "api/commits/git_span.h"

#include "api/commits/git_apply.h"
#include "api/commits/git_lines.h"
#include "base/util/text_scan.h"

#include <stdio.h>
#include <stdlib.h>

/* The start of a script that needs an index of its own. */
#define WITH_OWN_INDEX                                                                             \
    "dir=$(mktemp -d) || exit\n"                                                                   \
    "trap 'rm -rf \"$dir\"' EXIT\n"                                                                \
    "trap 'exit 1' TERM PIPE\n"                                                                    \
    "export GIT_INDEX_FILE=\"$dir/index\"\n"

/* Git prints " 2 files changed, 3 insertions(+), 1 deletion(-)", and leaves out a zero. */
void st_git_span_count(struct st_git *g, strata_span *span)
{
    const char *const args[] = {"diff-tree", "-r", "-M", "--shortstat", span->from, span->to, NULL};
    char line[128];
    if (st_git_line(g, args, line, sizeof line) != ST_OK)
        return;

    for (struct st_str rest = st_str_of(line); rest.n > 0;) {
        char *unit;
        uint64_t count = strtoull(st_take_until(&rest, ',').p, &unit, 10);
        struct st_str word = st_str_of(unit);
        if (st_take_text(&word, " file"))
            span->files = count;
        else if (st_take_text(&word, " insertion"))
            span->added = count;
        else
            span->removed = count;
    }
}

enum st_code st_git_span_as_commit(struct st_git *g, const strata_span *span, const char *message,
                                   char commit[ST_OBJECT_ID_SIZE])
{
    char files[ST_OBJECT_ID_SIZE + 8];
    (void)snprintf(files, sizeof files, "%s^{tree}", span->to);

    const char *const args[] = {"commit-tree", "--no-gpg-sign", "-p", span->from, files, NULL};
    struct st_git_call call = {
        .args = args, .input = st_str_of(message), .environment = st_git_fallback_identity};
    return st_git_make(g, call, commit);
}

/* A copy of the tree's index spares Git the reading of each file. */
#define WITH_COPY_OF_INDEX                                                                         \
    "own=$(git rev-parse --git-path index) || exit\n" WITH_OWN_INDEX                               \
    "cp -p \"$own\" \"$GIT_INDEX_FILE\" || exit\n"
#define COMMIT_INDEX                                                                               \
    "files=$(git write-tree) && git commit-tree --no-gpg-sign -m \"$1\" -p HEAD \"$files\""

enum st_code st_git_snapshot(struct st_git *g, char commit[ST_OBJECT_ID_SIZE])
{
    struct st_git_call call = {.name = "add",
                               .args = (const char *const[]){"Uncommitted work", NULL},
                               .environment = st_git_fallback_identity,
                               .script = WITH_COPY_OF_INDEX "git add --all && " COMMIT_INDEX};
    return st_git_make(g, call, commit);
}

enum st_code st_git_snapshot_of(struct st_git *g, struct st_str paths, const char *message,
                                char commit[ST_OBJECT_ID_SIZE])
{
    /* Without --sparse, Git refuses a file outside a sparse checkout. It stages a tracked file in an ignored
     * folder, but then exits with 1. */
    struct st_git_call call = {
        .name = "add",
        .args = (const char *const[]){message, NULL},
        .input = paths,
        .script = WITH_COPY_OF_INDEX
        "git --literal-pathspecs add --sparse --no-ignore-errors --pathspec-from-file=- "
        "--pathspec-file-nul\n"
        "[ $? -le 1 ] && git add --sparse --update && " COMMIT_INDEX};
    return st_git_make(g, call, commit);
}

/* --- reverting -------------------------------------------------------------------------------- */

/* In one history, a later commit has more ancestors. */
static enum st_code count_ancestors(struct st_git *g, const strata_span *span, uint64_t *out)
{
    const char *const args[] = {"rev-list", "--count", span->to, span->from, "--", NULL};
    char count[32];
    if (st_git_line(g, args, count, sizeof count) == ST_OK) {
        *out = strtoull(count, NULL, 10);
        return ST_OK;
    }

    st_git_no_answer(g, span->from, span->to);
    if (st_git_answered(g) != ST_OK)
        return g->fault->code;

    st_fail(g->fault, ST_NOT_FOUND, "this repository lacks the commits %.12s..%.12s", span->from,
            span->to);
    return st_hint(g->fault, "nothing was recorded; try it on the machine that has landed them");
}

struct ranked_span {
    strata_span span;
    uint64_t ancestors, made_s;
};

static int compare_newest_first(const void *a, const void *b)
{
    const struct ranked_span *left = a;
    const struct ranked_span *right = b;
    return (left->ancestors < right->ancestors) - (left->ancestors > right->ancestors);
}

/* A squash shortens the history, so work that lands after it may have fewer ancestors than earlier work.
 * Clocks may be wrong, so the time decides only where the ancestry does not. */
static void order_across_rewrites(struct st_git *g, struct ranked_span *ranked, size_t count)
{
    ST_AUTO(st_buf_release) struct st_buf line = st_buf_new();
    for (size_t i = 0; i < count; i++) {
        struct ranked_span next = ranked[i];
        if (st_git_ask(g, &line, "rev-list", "-1", "--timestamp", next.span.to, "--"))
            next.made_s = strtoull(st_buf_text(&line), NULL, 10);

        size_t place = i;
        while (place > 0 && next.made_s > ranked[place - 1].made_s &&
               st_git_is_unmerged(g, next.span.to, ranked[place - 1].span.to)) {
            ranked[place] = ranked[place - 1];
            place--;
        }
        ranked[place] = next;
    }
}

enum st_code st_git_spans_sort(struct st_git *g, strata_span *spans, size_t count)
{
    struct ranked_span *ranked = calloc(count + 1, sizeof *ranked);
    if (ranked == NULL)
        return st_fail(g->fault, ST_NO_MEMORY, "out of memory");

    enum st_code code = ST_OK;
    for (size_t i = 0; i < count && code == ST_OK; i++) {
        ranked[i].span = spans[i];
        code = count_ancestors(g, &spans[i], &ranked[i].ancestors);
    }

    qsort(ranked, count, sizeof *ranked, compare_newest_first);
    if (code == ST_OK && count > 1) {
        order_across_rewrites(g, ranked, count);
        code = st_git_answered(g);
    }
    for (size_t i = 0; i < count && code == ST_OK; i++)
        spans[i] = ranked[i].span;
    free(ranked);
    return code;
}

/* The message names each span as `git revert` would. The merge queue signs. */
static enum st_code commit_revert(struct st_git *g, struct st_git_revert *revert, const char *base,
                                  const char *files)
{
    ST_AUTO(st_buf_release) struct st_buf message = st_buf_new();
    st_buf_printf(&message, "%s\n\n", revert->subject);
    for (size_t i = 0; i < revert->span_count; i++)
        st_buf_printf(&message, "This reverts commit %s, back to %s.\n", revert->spans[i].to,
                      revert->spans[i].from);
    if (message.failed)
        return st_fail(g->fault, ST_NO_MEMORY, "out of memory");

    bool has_name = st_git_read(g, NULL, "var", "GIT_COMMITTER_IDENT");
    struct st_git_call call = {.args =
                                   ST_GIT_ARGS("commit-tree", "--no-gpg-sign", "-p", base, files),
                               .environment = has_name ? NULL : st_git_fallback_identity,
                               .input = st_buf_str(&message)};
    return st_git_make(g, call, revert->commit);
}

/* A merge takes a file that was moved and rewritten for deleted, and so it does with lines that went into
 * another file. And a merge driver such as `union` may just keep our side, so that neither direction changes
 * anything. */
static bool has_hidden_conflict(struct st_git *g, const strata_span *span,
                                enum st_applied backwards, const char *base, const char *files)
{
    char tree[ST_OBJECT_ID_SIZE];
    struct st_delta change = {span->from, span->to};
    bool is_still_there = backwards == ST_APPLIED_SAME &&
                          st_git_try(g, change, files, tree, NULL) == ST_APPLIED_SAME &&
                          !st_git_ask(g, NULL, "diff-tree", "--quiet", span->from, span->to);
    return is_still_there || st_git_keeps_moved_file(g, change, base, files) ||
           st_git_keeps_moved_lines(g, change, base, files);
}

enum st_code st_git_revert(struct st_git *g, struct st_git_revert *revert)
{
    char base[ST_OBJECT_ID_SIZE];
    if (!st_git_resolve(g, revert->base, base))
        return g->fault->code;

    char files[ST_OBJECT_ID_SIZE];
    memcpy(files, base, sizeof files);

    bool is_off = true;
    for (size_t i = 0; i < revert->span_count && is_off; i++) {
        const strata_span *span = &revert->spans[i];
        struct st_delta backwards = {span->to, span->from};
        enum st_applied applied = st_git_apply(g, backwards, files, files, NULL);
        is_off = applied == ST_APPLIED_SAME || applied == ST_APPLIED_TREE;
        revert->is_hidden |= is_off && has_hidden_conflict(g, span, applied, base, files);
    }

    bool is_same = st_git_ask(g, NULL, "diff-tree", "--quiet", base, files);
    if (st_git_answered(g) != ST_OK)
        return g->fault->code;
    if (!is_off || revert->is_hidden)
        return ST_CONFLICT;
    return is_same ? ST_EXISTS : commit_revert(g, revert, base, files);
}

/* --- keeping ---------------------------------------------------------------------------------- */

bool st_git_keep(struct st_git *g, const char *commit)
{
    ST_AUTO(st_buf_release) struct st_buf orders = st_buf_new();
    if (!st_git_read(g, &orders, "for-each-ref", "--format=delete %(refname)", "--merged", commit,
                     ST_GIT_KEPT))
        return false;
    if (strstr(st_buf_text(&orders), commit) != NULL)
        return true;

    /* Git must not be ended while it has its locks. Only the shell gets the signal if we die. */
    st_buf_printf(&orders, "update " ST_GIT_KEPT "%s %s\n", commit, commit);
    struct st_git_call call = {.script = "git \"$@\"; exit",
                               .args = ST_GIT_ARGS("update-ref", "--stdin"),
                               .input = st_buf_str(&orders)};
    return !orders.failed && st_git_must(g, &call) == ST_OK;
}
