/*
 * redact_staged.c - a sweep over the texts that are staged in Git's index.
 *
 * Strata stages new shared files, and the user may stage edits. The next commit would publish those texts. So a
 * marker replaces the value in the staged text itself, which leaves all other edits staged or unstaged as they were.
 */
#include "api/files/git/directory_questions.h"
#include "api/files/rules/erased_paths.h"
#include "api/storage/redact_internal.h"
#include "base/git/git.h"

#include <stdio.h>

/* `change` is ":OLD_MODE MODE OLD_ID ID STATUS". Appends a line for --index-info if the text had a value. */
static enum st_code sweep_change(struct st_sweep *w, struct st_git *git, struct st_str change,
                                 const char *path, struct st_buf *entries)
{
    (void)st_take_until(&change, ' ');
    struct st_str mode = st_take_until(&change, ' ');
    (void)st_take_until(&change, ' ');
    struct st_str staged_id = st_take_until(&change, ' ');
    bool is_regular_file = st_text_starts(mode, "100");
    if (!is_regular_file)
        return ST_OK;

    char id[ST_OBJECT_ID_SIZE];
    struct st_str staged;
    snprintf(id, sizeof id, "%.*s", (int)staged_id.n, staged_id.p);
    enum st_code code = st_git_object_read(git, id, ST_GIT_OUTPUT_MAX, &staged);
    if (code != ST_OK)
        return code;

    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    st_buf_add_str(&text, staged);
    w->set.failed |= text.failed;
    size_t count = st_redact_bytes(&w->set, text.p, text.n);
    struct st_pathname file = st_path_in(w->s->files->root, "%s", path);
    st_sweep_count(w, &w->found.files, "file", file.text, count);
    if (count > 0 && w->write) {
        struct st_git_call store = {ST_GIT_ARGS("hash-object", "-w", "--stdin"),
                                    .input = st_buf_str(&text)};
        code = st_git_make(git, store, id);
        st_buf_printf(entries, "%.*s %s\t%s%c", (int)mode.n, mode.p, id, path, '\0');
    }

    /* A marker cannot replace a value that Markdown has escaped. */
    bool is_view = st_files_entry(w->s, path)->kind == ST_ENTRY_VIEW;
    if (is_view && st_sweep_count_shown(w, text.p, text.n) > 0)
        st_fail(&w->staged, ST_IO,
                "the staged text of %s still has the secret; `git add` that file before you commit",
                file.text);
    return code;
}

/* The next commit would publish a newly staged file, and `git reset --hard` would delete it. Its old mode and id are
 * zeros, so they take it out of the index. */
static void unstage_if_new(struct st_str change, const char *path, struct st_buf *entries)
{
    if (!st_take_text(&change, ":000000 ") || change.p[change.n - 1] != 'A')
        return;

    (void)st_take_until(&change, ' ');
    struct st_str zeros = st_take_until(&change, ' ');
    st_buf_printf(entries, "0 %.*s\t%s%c", (int)zeros.n, zeros.p, path, '\0');
}

/* A text that HEAD has too is not staged. The report names its commit. */
static enum st_code sweep_index(struct st_sweep *w, struct st_git *git)
{
    ST_AUTO(st_buf_release) struct st_buf changes = st_buf_new(), entries = st_buf_new();
    const char *const list[] = {"diff", "--cached",     "--raw", "--no-abbrev",
                                "-z",   "--no-renames", NULL};
    enum st_code code = st_git_must(git, &(struct st_git_call){list, .out = &changes});
    for (struct st_str rest = st_buf_str(&changes); code == ST_OK && rest.n > 0;) {
        struct st_str change = st_take_until(&rest, '\0');
        const char *path = st_take_until(&rest, '\0').p;
        if (st_files_entry(w->s, path) != NULL)
            code = sweep_change(w, git, change, path, &entries);
        else if (w->write && st_erased_cover(&w->erasures.paths, st_str_of(path)) != NULL)
            unstage_if_new(change, path, &entries);
    }
    w->set.failed |= entries.failed;
    if (code != ST_OK || entries.failed || entries.n == 0)
        return code;

    st_git_await_index(w->s);
    const char *const update[] = {"update-index", "-z", "--index-info", NULL};
    return st_git_must(git, &(struct st_git_call){update, .input = st_buf_str(&entries)});
}

void st_sweep_staged(struct st_sweep *w)
{
    char index[ST_PATH_SIZE];
    if (!st_find_git_file(w->s->files->root, "index", index) || !st_exists(index))
        return;

    ST_AUTO(st_git_release) struct st_git git = {0};
    struct st_fault fault;
    st_git_init_at(&git, ST_GIT_FOR_RECORDS, w->s->files->root, &fault);
    if (sweep_index(w, &git) == ST_OK)
        return;

    struct st_pathname lock;
    snprintf(lock.text, sizeof lock.text, "%.*s.lock", ST_PATH_SIZE - 6, index);
    if (st_exists(lock.text))
        st_fail(&w->staged, ST_IO,
                "Git's index is locked and still has the secret, so do not commit; let Git finish, "
                "or remove %s if no Git command is running",
                lock.text);
    else
        st_fail(&w->staged, ST_IO,
                "Git's index may still have the secret, so do not commit in %s: %s",
                w->s->files->root, fault.message);
}
