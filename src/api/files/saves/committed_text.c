/* committed_text.c - see committed_text.h. */
#include "api/files/saves/committed_text.h"

#include "api/files/git/texts.h"
#include "api/files/versions/earlier_texts.h"
#include "api/files/versions/presence.h"

/* A revert reads no file. But if it has brought back a deleted one, the user wants that. */
static bool is_own_commit(struct st_tracked *t, const struct st_head_move *move)
{
    bool is_chosen = !move->is_automatic && !move->is_rebase;
    return move->reads_files || (is_chosen && st_tracked_is_deleted(t));
}

bool st_committed_text_is_unrecorded(struct st_tracked *t, struct st_str file, uint64_t shown_edits)
{
    struct st_git_activity *a = t->s->files->git;
    const struct st_new_change *c = st_git_changes_of(a, t->e->path);
    if (c == NULL)
        return false;

    ST_AUTO(st_git_texts_release) struct st_git_texts texts = {a, .t = t};
    struct st_git_text on_disk = st_git_text_of_bytes(&texts, file);
    size_t first_move = st_git_first_new_move(a, t->e);
    bool is_committed = false;
    for (; c != NULL && !is_committed; c = c->next) {
        bool is_new_local_commit = c->made_by != NULL && is_own_commit(t, c->made_by) &&
                                   c->made_by >= a->moves + first_move;
        is_committed = is_new_local_commit && st_git_blob_is(&texts, c->is.to, on_disk);
    }
    if (!is_committed)
        return false;

    uint64_t saved_edits = st_tracked_find_version(t, on_disk.lines, 0).edits;
    return saved_edits == 0 || saved_edits < shown_edits;
}
