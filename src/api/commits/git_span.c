/* git_span.c - see git_span.h. */
#include "api/commits/git_span.h"

#include "base/util/hash_map.h"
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
    /* Without --sparse, Git refuses a file outside a sparse checkout. */
    struct st_git_call call = {
        .name = "add",
        .args = (const char *const[]){message, NULL},
        .input = paths,
        .script = WITH_COPY_OF_INDEX
        "git --literal-pathspecs add --sparse --pathspec-from-file=- --pathspec-file-nul &&\n"
        "git add --sparse --update && " COMMIT_INDEX};
    return st_git_make(g, call, commit);
}

/* --- reverting -------------------------------------------------------------------------------- */

/* The history only grows, so a later commit has more ancestors. */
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
    uint64_t ancestors;
};

static int compare_newest_first(const void *a, const void *b)
{
    const struct ranked_span *left = a;
    const struct ranked_span *right = b;
    return (left->ancestors < right->ancestors) - (left->ancestors > right->ancestors);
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
    for (size_t i = 0; i < count && code == ST_OK; i++)
        spans[i] = ranked[i].span;
    free(ranked);
    return code;
}

/* The exit statuses of the script below. */
enum { REVERT_CONFLICTS = 3, REVERT_CHANGES_NOTHING = 4 };

/* It gets the base and the subject, and reads a line "FROM TO" for each span. If a span cannot be reverted
 * but could be applied, it is off already. The message names each span as `git revert` would. */
static const char revert_script[] = WITH_OWN_INDEX
    "base=$(git rev-parse --verify \"$1^{commit}\") || exit 1\n"
    "start=$(git rev-parse \"$base^{tree}\") || exit 1\n"
    "files=$start\n"
    "printf '%s\\n\\n' \"$2\" >\"$dir/message\"\n"
    "change() {\n"
    "  git read-tree \"$files\" || exit 1\n"
    "  git diff-tree -p --binary --full-index \"$1\" \"$2\" >\"$dir/patch\" || exit 1\n"
    "  git apply --cached --whitespace=nowarn --no-ignore-whitespace \"$3\" \"$dir/patch\" >&2\n"
    "}\n"
    "while read -r from to; do\n"
    "  echo \"This reverts commit $to, back to $from.\" >>\"$dir/message\"\n"
    "  if change \"$to\" \"$from\" --3way; then files=$(git write-tree) || exit 1\n"
    "  elif [ -s \"$dir/patch\" ]; then change \"$from\" \"$to\" --check || exit 3\n"
    "  fi\n"
    "done\n"
    "[ \"$files\" != \"$start\" ] || exit 4\n"
    "sign=--no-gpg-sign\n"
    "[ \"$(git config --bool commit.gpgSign)\" != true ] || sign=--gpg-sign\n"
    "git commit-tree $sign -p \"$base\" -F \"$dir/message\" \"$files\" || exit 1";

enum st_code st_git_revert(struct st_git *g, struct st_git_revert *revert)
{
    ST_AUTO(st_buf_release) struct st_buf lines = {.alloc = g->alloc};
    for (size_t i = 0; i < revert->span_count; i++)
        st_buf_printf(&lines, "%s %s\n", revert->spans[i].from, revert->spans[i].to);
    if (lines.failed)
        return st_fail(g->fault, ST_NO_MEMORY, "out of memory");

    bool has_name = st_git_read(g, NULL, "var", "GIT_COMMITTER_IDENT");
    ST_AUTO(st_buf_release) struct st_buf out = {.alloc = g->alloc};
    struct st_git_call call = {.name = "revert",
                               .script = revert_script,
                               .args = (const char *const[]){revert->base, revert->subject, NULL},
                               .environment = has_name ? NULL : st_git_fallback_identity,
                               .input = st_buf_str(&lines),
                               .out = &out};
    enum st_code code = st_git_must(g, &call);
    if (code == ST_IO && call.status == REVERT_CONFLICTS)
        return ST_CONFLICT;
    if (code == ST_IO && call.status == REVERT_CHANGES_NOTHING)
        return ST_EXISTS;

    if (code == ST_OK)
        (void)snprintf(revert->commit, sizeof revert->commit, "%.*s", (int)strcspn(out.p, "\n"),
                       out.p);
    return code;
}

/* The exit status of the script below. */
enum { NOTHING_IN_COMMON = 3 };

/* It gets the start and the end of the work. Without a span's commits, it cannot tell, and exits with 0. */
static const char overlap_script[] = WITH_OWN_INDEX
    "export LC_ALL=C\n"
    "changes() {\n"
    "  git diff-tree -p -U0 --no-renames \"$1\" \"$2\" >\"$dir/patch\" || exit 1\n"
    "  sed -n -e '/^--- /d' -e '/^+++ /d' -e '/^diff --git /p' -e '/^[-+]./p' \"$dir/patch\"\n"
    "}\n"
    "changes \"$1\" \"$2\" >\"$dir/work\"\n"
    "has() { git cat-file -e \"$1\" || exit $(($? != 1)); }\n"
    "while read -r from to; do\n"
    "  has \"$from\"; has \"$to\"; changes \"$to\" \"$from\"\n"
    "done >\"$dir/revert\"\n"
    "sort -u -o \"$dir/work\" \"$dir/work\" && sort -u -o \"$dir/revert\" \"$dir/revert\" &&\n"
    "comm -12 \"$dir/work\" \"$dir/revert\" >\"$dir/both\" || exit 1\n"
    "[ -s \"$dir/both\" ] || exit 3";

bool st_git_leaves_spans_alone(struct st_git *g, const char *work, const char *target,
                               struct st_str spans)
{
    char fork[ST_OBJECT_ID_SIZE];
    if (!st_git_merge_base(g, work, target, fork) || strcmp(fork, work) == 0)
        return false;

    struct st_git_call call = {.name = "diff-tree",
                               .script = overlap_script,
                               .args = (const char *const[]){fork, work, NULL},
                               .input = spans};
    if (st_git_must(g, &call) == ST_OK)
        return false;
    return call.status == NOTHING_IN_COMMON || st_git_no_answer(g, NULL);
}

/* --- comparing -------------------------------------------------------------------------------- */

struct telling_lines {
    struct st_str rest;
    size_t file; /* a checksum of its name */
    bool is_in_hunk;
};

/* Takes the next line that tells what the patch does. In the head of a file, that is the one with the ids
 * of its two versions, or its new mode. Any two changes may share a line that has only brackets. */
static bool take_telling_line(struct telling_lines *reader, struct st_str *line)
{
    while (reader->rest.n > 0) {
        *line = st_take_until(&reader->rest, '\n');
        if (st_text_starts(*line, "diff --git ")) {
            reader->file = (size_t)st_checksum(line->p, line->n);
            reader->is_in_hunk = false;
        }
        reader->is_in_hunk |= st_text_starts(*line, "@@");

        bool is_edit = st_text_starts(*line, "+") || st_text_starts(*line, "-");
        if (reader->is_in_hunk && is_edit && st_text_trim(*line, "+- \t\r()[]{},;").n > 0)
            return true;
        if (st_text_starts(*line, "index ") || st_text_starts(*line, "new mode "))
            return true;
    }
    return false;
}

static bool read_patch(struct st_git *g, const strata_span *span, struct st_buf *out)
{
    return st_git_read(g, out, "diff-tree", "-p", "-U0", "--full-index", "--no-renames", span->from,
                       span->to) ||
           st_git_no_answer(g, span->from, span->to);
}

bool st_git_spans_overlap(struct st_git *g, const strata_span *one, const strata_span *other)
{
    ST_AUTO(st_buf_release) struct st_buf first = {.alloc = g->alloc};
    ST_AUTO(st_buf_release) struct st_buf second = {.alloc = g->alloc};
    if (!read_patch(g, one, &first) || !read_patch(g, other, &second))
        return false;

    struct st_map lines = {0};
    struct st_str line;
    struct telling_lines reader = {.rest = st_buf_str(&first)};
    while (take_telling_line(&reader, &line))
        *st_map_at(&lines, reader.file, line) = 1;

    bool is_shared = false;
    reader = (struct telling_lines){.rest = st_buf_str(&second)};
    while (!is_shared && take_telling_line(&reader, &line))
        is_shared = st_map_get(&lines, reader.file, line) != 0;

    (void)st_map_release(&lines);
    return is_shared;
}
