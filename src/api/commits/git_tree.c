/* git_tree.c - see git_tree.h. */
#include "api/commits/git_tree.h"

#include "base/git/git_layout.h"
#include "base/git/git_members.h"
#include "base/util/alloc.h"
#include "base/util/text_scan.h"
#include "engine/core/record.h"

#include <stdio.h>
#include <stdlib.h>

#define BRANCHES "refs/heads/"

bool st_git_tree_open(const char *dir, struct st_git_tree *t)
{
    char own[ST_PATH_SIZE];
    t->head[0] = t->branch[0] = '\0';
    if (dir == NULL || dir[0] != '/')
        return false;
    snprintf(t->root, sizeof t->root, "%s", dir);
    while (!st_git_own_dir(t->root, own) || st_exists(st_path_in(own, ST_MEMBER_MARK).text)) {
        *strrchr(t->root, '/') = '\0';
        if (t->root[0] == '\0')
            return false;
    }
    if (!st_git_common_dir(own, t->common) ||
        st_git_init(&t->git, st_alloc_libc(), own, &t->fault) != ST_OK)
        return false;
    strcpy(t->git.cwd, t->root);
    return true;
}

/* --- HEAD ------------------------------------------------------------------------------------- */

static bool take_id(const char *text, char out[ST_OBJECT_ID_SIZE])
{
    snprintf(out, ST_OBJECT_ID_SIZE, "%.*s", (int)strcspn(text, " \r\n"), text);
    if (!st_object_id_valid(out))
        out[0] = '\0';
    return out[0] != '\0';
}

bool st_git_tree_resolve(struct st_git_tree *t, const char *revision)
{
    char commit[ST_PATH_SIZE];
    snprintf(commit, sizeof commit, "%s^{commit}", revision);
    return st_git_resolve(&t->git, commit, t->head);
}

static bool take_branch(struct st_git_tree *t, struct st_str ref)
{
    if (!st_take_text(&ref, BRANCHES) || st_name_check(ref) != ST_OK)
        return false;

    snprintf(t->branch, sizeof t->branch, "%.*s", (int)ref.n, ref.p);
    return true;
}

static void ask_for_head(struct st_git_tree *t)
{
    ST_AUTO(st_buf_release) struct st_buf answer = st_buf_new();
    if (st_git_ask(&t->git, &answer, "symbolic-ref", "--quiet", "HEAD")) {
        struct st_str rest = st_buf_str(&answer);
        (void)take_branch(t, st_take_until(&rest, '\n'));
    }
    (void)st_git_tree_resolve(t, "HEAD");
}

/* See gitrepository-layout(5). */
void st_git_tree_read_head(struct st_git_tree *t)
{
    if (st_git_has_reftable(t->common)) {
        ask_for_head(t);
        return;
    }

    char line[ST_PATH_SIZE];
    if (st_file_head(st_path_in(t->git.dir, "HEAD").text, line, sizeof line) < 0 ||
        take_id(line, t->head))
        return;
    struct st_str name = {line, strcspn(line, "\r\n")};
    if (!st_take_text(&name, "ref: ") || !take_branch(t, name)) {
        (void)st_git_tree_resolve(t, "HEAD");
        return;
    }
    struct st_pathname ref = st_path_in("refs/heads", "%s", t->branch);
    if (st_git_ref_read(t->common, ref.text, t->head))
        return;

    /* A new repository has no commit yet, and Git need not be asked. */
    t->head[0] = '\0';
    if (st_exists(st_path_in(t->common, "%s", ref.text).text) ||
        st_exists(st_path_in(t->common, "packed-refs").text))
        (void)st_git_tree_resolve(t, "HEAD");
}

/* --- other commits ---------------------------------------------------------------------------- */

/* The end of a reflog that we read: about a hundred moves of the branch. Bytes. */
#define REFLOG_READ_MAX 16384
#define REFLOG_ASKED    "--max-count=100"
/* The search for a squash makes a diff of each commit, so it covers only the newest. */
#define SQUASH_SEARCHED "--max-count=200"
/* Without context, a diff is the same even if the lines around it have changed. */
#define BARE_DIFF "-p", "-U0", "--full-index", "--no-renames"

static bool is_reset(struct st_str message)
{
    return st_take_text(&message, "reset:") || st_take_text(&message, "branch:");
}

/* Git lists the newest move first. */
static bool ask_whether_reset(struct st_git_tree *t, const char *id)
{
    ST_AUTO(st_buf_release) struct st_buf moves = st_buf_new();
    if (!st_git_read(&t->git, &moves, "log", "--walk-reflogs", "--no-show-signature", REFLOG_ASKED,
                     "--format=%H %gs", st_path_in("refs/heads", "%s", t->branch).text, "--"))
        return true;

    for (struct st_str rest = st_buf_str(&moves); rest.n > 0;) {
        struct st_str move = st_take_until(&rest, '\n');
        struct st_str commit = st_take_until(&move, ' ');
        if (st_str_equal(commit, st_str_of(id)))
            return false;
        if (is_reset(move))
            return true;
    }
    return false;
}

/* A line of a reflog is "OLD NEW AUTHOR TIME\tCOMMAND: ...". */
bool st_git_tree_was_reset(struct st_git_tree *t, const struct st_env *env, const char *id)
{
    if (st_git_has_reftable(t->common))
        return ask_whether_reset(t, id);

    char text[REFLOG_READ_MAX];
    struct st_file_info file = {0};
    bool reset = false;
    int fd = env->open(env->ctx, st_path_in(t->common, "logs/" BRANCHES "%s", t->branch).text,
                       ST_OPEN_READ);
    if (fd < 0)
        return false;
    (void)env->fstat(env->ctx, fd, &file);
    ssize_t size = env->pread(env->ctx, fd, text, sizeof text,
                              file.size > sizeof text ? file.size - sizeof text : 0);
    (void)env->close(env->ctx, fd);
    for (struct st_str rest = {text, size > 0 ? (size_t)size : 0}; rest.n > 0;) {
        struct st_str line = st_take_until(&rest, '\n'), ids = st_take_until(&line, '\t');
        (void)st_take_until(&ids, ' ');
        reset = !st_take_text(&ids, id) && (reset || is_reset(line));
    }
    return reset;
}

/* Appends the output to `out`. */
static bool pipe_through(struct st_git_tree *t, const char *const *args, struct st_str input,
                         struct st_buf *out)
{
    struct st_git_call call = {.args = args, .input = input, .out = out};
    return st_git_must(&t->git, &call) == ST_OK || st_git_no_answer(&t->git, NULL);
}

/* Whether one commit of HEAD changes the same as the whole branch up to `id`. A trial merge would
 * find more, but it runs merge drivers and writes objects. */
static bool has_squash(struct st_git_tree *t, const char *id)
{
    ST_AUTO(st_buf_release) struct st_buf commits = st_buf_new();
    ST_AUTO(st_buf_release) struct st_buf diffs = st_buf_new();
    ST_AUTO(st_buf_release) struct st_buf sums = st_buf_new();
    const char *const list[] = {"rev-list", SQUASH_SEARCHED, "HEAD", "--not", id, "--", NULL};
    const char *const diff[] = {"diff-tree", "--stdin", BARE_DIFF, NULL};
    const char *const sum[] = {"patch-id", "--stable", NULL};
    char base[ST_OBJECT_ID_SIZE];
    if (!st_git_merge_base(&t->git, "HEAD", id, base))
        return false;

    st_buf_printf(&commits, "%s %s\n", id,
                  base); /* for diff-tree, the base follows as its parent */
    if (!pipe_through(t, list, ST_STR(""), &commits) ||
        !pipe_through(t, diff, st_buf_str(&commits), &diffs) ||
        !pipe_through(t, sum, st_buf_str(&diffs), &sums))
        return false;
    struct st_str rest = st_buf_str(&sums), wanted = st_take_until(&rest, ' '); /* "SUM COMMIT" */
    return st_take_text(&rest, id) && memmem(rest.p, rest.n, wanted.p, wanted.n) != NULL;
}

bool st_git_tree_has(struct st_git_tree *t, const char *id, bool *fetched)
{
    char range[ST_OBJECT_ID_SIZE + 8], counts[64], *rest;
    const char *const args[] = {"rev-list", "--count", "--left-right", "--cherry-pick", range,
                                "--",       NULL};
    snprintf(range, sizeof range, "HEAD...%s", id);
    *fetched = st_git_line(&t->git, args, counts, sizeof counts) == ST_OK;
    if (!*fetched)
        return st_git_no_answer(&t->git, id, "HEAD");
    uint64_t only_here = strtoull(counts, &rest, 10), only_there = strtoull(rest, NULL, 10);
    return only_there == 0 || (only_here > 0 && has_squash(t, id));
}
