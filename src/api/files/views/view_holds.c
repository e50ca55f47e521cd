/* view_holds.c - see view_holds.h. */
#include "api/files/views/view_holds.h"

#include "api/files/tracked/new_secrets.h"
#include "api/files/tracked/tracked.h"
#include "api/files/views/adopted_queue.h"
#include "api/internal/front_sharing.h"
#include "engine/markdown/view_renderings.h"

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
    const struct st_view *view = st_view_find(e->name);
    char key[ST_BLOCK_KEY_SIZE];
    st_view_key(view, e->subject, key);
    (void)st_kept_load(s->files->kept, key, e->rendering, &shown);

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

void st_view_note_outcome(strata *s, struct st_file_entry *e, int code)
{
    bool has_own_item = code == STRATA_DENIED && e->problem == ST_PROBLEM_SECRET;
    if (has_own_item || st_files_is_temporary(code))
        return;

    s->files->left_out_may_differ |= e->refusal != ST_REFUSAL_NONE;
    e->refusal = ST_REFUSAL_NONE;
    bool is_frozen = code != STRATA_OK && st_path_is_in_whole_directory(s, e->path);
    s->files->left_out_may_differ |= is_frozen != (e->problem == ST_PROBLEM_UNSHARED);
    if (is_frozen)
        st_entry_set_problem(s, e, ST_PROBLEM_UNSHARED, s->error.message);
    else
        st_entry_set_problem(s, e, ST_PROBLEM_NONE, "");
}
