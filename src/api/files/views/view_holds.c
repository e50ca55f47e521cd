/* view_holds.c - see view_holds.h. */
#include "api/files/views/view_holds.h"

#include "api/files/git/head_files.h"
#include "api/files/list/entry_state.h"
#include "api/files/recording/new_secrets.h"
#include "api/internal/front_sharing.h"
#include "base/git/git.h"
#include "base/util/text_scan.h"
#include "engine/markdown/view_renderings.h"

#include <stdio.h>

static int hold(strata *s, struct st_file_entry *e, int refusal)
{
    if (e == NULL)
        return refusal;
    s->files->left_out_may_differ |= e->refusal != ST_REFUSAL_SECRET;
    e->refusal = ST_REFUSAL_SECRET;
    st_entry_set_problem(s, e, ST_PROBLEM_SECRET, s->error.message);
    return refusal;
}

int st_view_screen(strata *s, struct st_file_entry *e, struct st_str text)
{
    struct st_found_secret secret;
    struct st_str rest = text;
    if (!st_secret_next(&rest, &secret))
        return STRATA_OK;

    /* The last rendering shows what commands have recorded, and a secret among that has left. */
    ST_AUTO(st_rendering_release) struct st_rendering shown = {0};
    const struct st_view *view = st_view_find(e->view.name);
    char key[ST_BLOCK_KEY_SIZE];
    st_view_key(view, e->view.subject, key);
    (void)st_kept_load(s->files->kept, key, e->view.rendering, &shown);

    ST_AUTO(st_buf_release) struct st_buf outside = st_buf_new();
    if (view != &st_view_adopted_queue)
        st_blocks_outside(text, &outside);

    struct st_outgoing_text saved = {e->path, text, st_buf_str(&shown.text), st_buf_str(&outside)};
    if (!st_new_secret_find(s, saved, &secret))
        return STRATA_OK;
    return hold(s, e, st_refuse_secret(s, text, &secret));
}

int st_view_screen_ops(strata *s, const char *path, const struct st_file_ops *ops)
{
    struct st_found_secret secret;
    for (size_t i = 0; i < ops->count; i++)
        if (st_new_secret_find(s, (struct st_outgoing_text){path, .text = ops->list[i].op.value},
                               &secret))
            return hold(s, st_files_entry(s, path), st_refuse_secret(s, ST_STR(""), &secret));
    return STRATA_OK;
}

static bool may_have_stash(const strata *s)
{
    char path[ST_PATH_SIZE];
    return (st_find_git_file(s->files->root, "logs/refs/stash", path) && st_exists(path)) ||
           (st_find_git_file(s->files->root, "reftable", path) && st_exists(path));
}

/* The marker in the file names its version. Each stash costs a process, so only the last few count. */
static bool is_stashed(const strata *s, const struct st_file_entry *e)
{
    ST_AUTO(st_buf_release) struct st_buf ids = st_buf_new();
    struct st_fault ignored;
    struct st_git git;
    st_git_init_at(&git, ST_GIT_FOR_RECORDS, s->files->root, &ignored);
    (void)st_git_read(&git, &ids, "log", "--walk-reflogs", "-z", "--max-count=5", "--format=%H",
                      "refs/stash", "--");

    for (struct st_str rest = st_buf_str(&ids); rest.n > 0;) {
        const char *id = st_take_until(&rest, '\0').p;
        char base[ST_OBJECT_ID_SIZE + 1];
        (void)snprintf(base, sizeof base, "%s^", id);
        if (st_git_ask(&git, NULL, "grep", "--quiet", "-e", e->view.rendering, id, "--", e->path) &&
            !st_git_ask(&git, NULL, "diff", "--quiet", base, id, "--", e->path))
            return !st_git_ask(&git, NULL, "diff", "--quiet", "HEAD", id, "--", e->path);
    }
    return false;
}

int st_view_check_stash(strata *s, struct st_file_entry *e, bool is_missing)
{
    bool is_shared =
        e->view.rendering[0] != '\0' && st_exists(st_path_in(s->log.dir, ST_SHARE_FILE).text);
    if (!is_shared || !may_have_stash(s))
        return STRATA_OK;

    bool is_left_by_git = is_missing || st_git_is_as_in_head(s, e->path);
    if (!is_left_by_git || !is_stashed(s, e))
        return STRATA_OK;

    e->looked_ns = 0; /* the popped text lacks what has arrived meanwhile */
    return st_lib_fail(s, ST_INVALID, ST_REASON_STASHED);
}

void st_view_note_outcome(strata *s, struct st_file_entry *e, int code, bool is_unreadable)
{
    bool has_own_item = code == STRATA_DENIED && e->problem == ST_PROBLEM_SECRET;
    if (has_own_item || st_files_is_temporary(code))
        return;

    s->files->left_out_may_differ |= e->refusal != ST_REFUSAL_NONE;
    e->refusal = ST_REFUSAL_NONE;
    bool is_frozen =
        is_unreadable || (code != STRATA_OK && st_path_is_in_whole_directory(s, e->path));
    s->files->left_out_may_differ |= is_frozen != (e->problem == ST_PROBLEM_UNSHARED);
    if (is_frozen)
        st_entry_set_problem(s, e, ST_PROBLEM_UNSHARED, s->error.message);
    else
        st_entry_set_problem(s, e, ST_PROBLEM_NONE, "");
}
