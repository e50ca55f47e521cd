/* git_included.c - see git_included.h. */
#include "api/commits/git_included.h"

#include "api/commits/worktree_state.h"
#include "base/util/text_scan.h"
#include "engine/privacy/file_names.h"
#include "engine/privacy/work_names.h"

#include <inttypes.h>
#include <stdlib.h>

/* A larger file has data, and no settings. Bytes. */
#define SETTINGS_SIZE_MAX 65536

/* --- secrets in the files --------------------------------------------------------------------- */

static uint64_t sum_of(struct st_str line)
{
    line = st_line_trim(line);
    return st_checksum(line.p, line.n);
}

void st_git_list_private_lines(const char *root, struct st_str names, struct st_buf *entries)
{
    while (names.n > 0) {
        const char *name = st_take_until(&names, '\0').p;
        struct st_pathname file = st_path_in(root, "%s", name);
        bool is_note = st_name_kind_of(st_name_of_path(name)) == ST_NAME_NOTE;
        if (is_note || st_path_is_of_tool(name) || !st_is_file(file.text))
            continue;

        char *text = st_file_read(file.text, SETTINGS_SIZE_MAX, NULL);
        for (struct st_str rest = st_str_of(text), line; st_line_next(&rest, &line);)
            if (st_line_is_private(name, line))
                st_buf_printf(entries, ST_TREE_OF_SECRET "%" PRIx64 "%c", sum_of(line), '\0');
        free(text);
    }
}

/* A line that the target has is no secret, but comes from a template. */
static enum st_code refuse_line(struct st_git *g, struct st_str line, const char *target,
                                struct st_str commit, struct st_str path)
{
    struct st_git_call grep = {ST_GIT_ARGS("grep", "-qF", "-f", "-", target, "--"), .input = line};
    enum st_code code = st_git_run(g, &grep);
    if (code != ST_OK || grep.status == 0)
        return code;
    return st_fail(g->fault, ST_CONFLICT,
                   "%.*s has a password or key from a private file of .worktreeinclude. Undo its "
                   "commit with `git reset %.*s~`, and remove the file or use placeholders",
                   (int)st_text_cut(path, 80).n, path.p, (int)commit.n, commit.p);
}

static enum st_code refuse_copies(struct st_git *g, const struct st_tree_state *state,
                                  struct st_str revisions, const char *target)
{
    ST_AUTO(st_buf_release) struct st_buf sums = st_buf_new(), log = st_buf_new();
    for (struct st_str rest = st_tree_state_text(state, ST_TREE_READY); rest.n > 0;) {
        struct st_str entry = st_take_until(&rest, '\0');
        if (st_take_text(&entry, ST_TREE_OF_SECRET))
            st_buf_add(&sums, &(uint64_t){strtoull(entry.p, NULL, 16)}, sizeof(uint64_t));
    }
    if (sums.n == 0)
        return sums.failed ? st_fail(g->fault, ST_NO_MEMORY, "out of memory") : ST_OK;

    struct st_git_call call = {ST_GIT_ARGS("log", "-U0", "--reverse", "--topo-order",
                                           "--format=/%h", "--no-show-signature", "--root",
                                           "--diff-merges=separate", "--no-color", "--no-textconv",
                                           "--no-prefix", "--ignore-missing", "--stdin"),
                               .input = revisions, .out = &log};
    enum st_code code = st_git_must(g, &call);

    struct st_str commit = ST_STR(""), path = ST_STR("");
    for (struct st_str rest = st_buf_str(&log), line;
         code == ST_OK && st_line_next(&rest, &line);) {
        if (st_take_text(&line, "/")) {
            commit = line;
        } else if (st_take_text(&line, "+++ ")) {
            path = line;
        } else if (st_take_text(&line, "+")) {
            uint64_t sum = sum_of(line);
            if (memmem(sums.p, sums.n, &sum, sizeof sum) != NULL)
                code = refuse_line(g, st_line_trim(line), target, commit, path);
        }
    }
    return code;
}

/* --- the files -------------------------------------------------------------------------------- */

/* Appends the names, each with a NUL behind it. */
static void list_included(const struct st_tree_state *state, struct st_buf *names)
{
    for (struct st_str rest = st_tree_state_text(state, ST_TREE_READY); rest.n > 0;) {
        struct st_str entry = st_take_until(&rest, '\0');
        bool is_folder = entry.n > 0 && entry.p[entry.n - 1] == '/';
        if (!is_folder && st_take_text(&entry, "!"))
            st_buf_add(names, entry.p, entry.n + 1);
    }
}

static bool is_listed(struct st_str names, struct st_str name)
{
    while (names.n > 0)
        if (st_str_equal(st_take_until(&names, '\0'), name))
            return true;
    return false;
}

/* A base may have left the target since, but it is not the task's work either. */
static void list_revisions(const struct st_tree_state *state, const char *commit,
                           const char *target, struct st_buf *lines)
{
    st_buf_printf(lines, "%s\n^%s\n", commit, target);

    for (struct st_str rest = st_tree_state_text(state, ST_TREE_BASES); rest.n > 0;) {
        struct st_str base = st_take_until(&rest, '\n');
        st_buf_printf(lines, "^%.*s\n", (int)base.n, base.p);
    }
}

/* The log has "/HASH" for each commit, and then the names that it adds. No name begins with a slash. */
static enum st_code refuse_first(struct st_git *g, struct st_str log, struct st_str included)
{
    struct st_str commit = ST_STR("");
    while (log.n > 0) {
        struct st_str entry = st_take_until(&log, '\0');
        (void)st_take_text(&entry, "\n");
        if (st_take_text(&entry, "/"))
            commit = entry;
        else if (is_listed(included, entry))
            return st_fail(
                g->fault, ST_CONFLICT,
                "a commit adds %.80s, a private file from .worktreeinclude. Undo it with "
                "`git reset %.*s~`, which keeps all files, and commit only the others",
                entry.p, (int)commit.n, commit.p);
    }
    return ST_OK;
}

enum st_code st_git_refuse_included(struct st_git *g, const char *tree, const char *commit,
                                    const char *target)
{
    ST_AUTO(st_tree_state_release) struct st_tree_state state = {0};
    if (st_tree_state_read(tree, &state, g->fault) != ST_OK)
        return g->fault->code;

    ST_AUTO(st_buf_release) struct st_buf included = st_buf_new();
    list_included(&state, &included);
    if (included.n == 0 && !included.failed)
        return ST_OK;

    ST_AUTO(st_buf_release) struct st_buf revisions = st_buf_new();
    list_revisions(&state, commit, target, &revisions);
    if (included.failed || revisions.failed)
        return st_fail(g->fault, ST_NO_MEMORY, "out of memory");

    /* clang-format off */
    static const char *const args[] = {
        "log", "-z", "--reverse", "--topo-order", "--format=/%h", "--no-show-signature", "--root",
        "--diff-merges=separate", "--name-only", "--no-renames", "--diff-filter=A",
        "--ignore-missing", "--stdin", NULL};
    /* clang-format on */
    ST_AUTO(st_buf_release) struct st_buf log = st_buf_new();
    struct st_git_call call = {.args = args, .input = st_buf_str(&revisions), .out = &log};
    enum st_code code = st_git_must(g, &call);
    if (code == ST_OK)
        code = refuse_first(g, st_buf_str(&log), st_buf_str(&included));
    return code == ST_OK ? refuse_copies(g, &state, st_buf_str(&revisions), target) : code;
}
