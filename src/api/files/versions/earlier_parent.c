/* earlier_parent.c - finds the parents of a save that was made from an earlier text. See tracked.h. */
#include "api/files/versions/earlier_parent.h"

#include "api/files/versions/older_releases/repairs.h"
#include "api/files/versions/readable_saves.h"
#include "api/files/versions/save_sets.h"
#include "api/files/versions/save_texts.h"

/* Each such save is one more head, and each head costs a merge. With so many, the save merges them all instead. */
#define TIPS_MAX 4
/* A writer that has missed more saves is merged with the present text too. */
#define SAVES_MISSED_MAX 64

/* Searches the recent saves, and all that came after so many edits. */
static const struct st_save *find_by_checksum(struct st_saves *h, uint64_t checksum, uint64_t after)
{
    for (size_t age = 0; st_saves_reach(h, age); age++) {
        if (age >= SAVES_MISSED_MAX && h->list[age]->edits < after)
            break;
        if (st_saves_get(h, age)->header.checksum == checksum)
            return h->list[age];
    }
    return NULL;
}

int st_tracked_find_saved(struct st_tracked *t, uint64_t checksum, uint64_t after,
                          struct st_buf *out)
{
    int code = st_lib_begin(t->s);
    if (code != STRATA_OK)
        return code;

    ST_AUTO(st_saves_release) struct st_saves h = st_saves_begin(t, t->now.edits);
    const struct st_save *save = find_by_checksum(&h, checksum, after);
    if (save != NULL && !st_save_has_wrong_checksum(&h, save)) {
        st_buf_release(out);
        *out = st_saves_text_of(&h, save->age);
    }
    return st_lib_end_with(t->s, h.code);
}

static bool start_from_save(struct st_tracked *t, struct st_saves *h, struct st_str text,
                            struct st_document *base)
{
    const struct st_save *save = find_by_checksum(h, st_text_checksum(text), UINT64_MAX);
    if (save == NULL || save->edits < h->resets.last_edit)
        return false;

    struct st_save_set ancestry = st_saves_ancestry(h, save->age);
    if (!st_str_equal(st_saves_lines(h, ancestry), text))
        return false;

    st_file_merge_release(&t->merge);
    t->merge = (struct st_file_merge){st_saves_count_edits(h, ancestry), .parents = st_buf_new()};
    t->merge.ancestor_edits = t->merge.edits;
    st_buf_add(&t->merge.parents, &save->dot, sizeof save->dot);
    st_saves_check(h, t->merge.parents.failed ? ST_NO_MEMORY : ST_OK);

    st_document_release(base);
    *base = h->lines;
    h->lines = (struct st_document){0};
    return true;
}

/* The caller may have changed which lines `base` shows, so they are read anew. */
static bool start_from_shown(struct st_tracked *t, struct st_saves *h, struct st_str text,
                             struct st_document *base)
{
    ST_AUTO(st_document_release) struct st_document shown = {0};
    ST_AUTO(st_buf_release) struct st_buf lines = st_buf_new();
    uint64_t edits = base->edits;
    bool ends_save = st_saves_get(h, st_saves_age_of_edit(h, edits))->edits == edits;
    if (edits == 0 || !ends_save ||
        !st_saves_check(h, st_tracked_load_text(t, edits, edits, &shown)))
        return false;

    st_document_text(&shown, &lines);
    if (!st_str_equal(st_buf_str(&lines), text))
        return false;

    st_file_merge_release(&t->merge);
    st_document_release(base);
    *base = shown;
    shown = (struct st_document){0};
    return st_saves_check(h, st_file_merge_compute(t, edits, &t->merge));
}

int st_tracked_start_from(struct st_tracked *t, struct st_str text, struct st_document *base,
                          bool *is_parent)
{
    /* Only a save on top of all heads can tell what has become of an open conflict. */
    *is_parent = false;
    if (t->conflicts.count > 0 || t->merge.parents.n >= TIPS_MAX * sizeof(struct st_dot))
        return STRATA_OK;

    /* Another replica may be unable to read a parent from before a reset. */
    if (t->merge.is_full || base->edits < t->resets.last_edit)
        return STRATA_OK;

    int code = st_lib_begin(t->s);
    if (code != STRATA_OK)
        return code;

    ST_AUTO(st_saves_release) struct st_saves h = st_saves_begin(t, t->now.edits);
    if (!t->merge.has_older_head)
        *is_parent = start_from_shown(t, &h, text, base) || start_from_save(t, &h, text, base);
    return st_lib_end_with(t->s, h.code);
}
