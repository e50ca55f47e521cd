/*
 * removal_others.c - what other saves did to a file, beside the edits that removed most of it.
 *
 * A line names only the first edit that removed it, and a merge with the removal may have dropped a concurrent
 * change. So the lines alone do not tell what the others wanted, but their saves do.
 */
#include "api/files/removals/removals.h"

#include "api/files/merges/tracked_merge.h"
#include "api/files/merges/tracked_saves.h"

size_t st_cuts_count_lines(struct st_str cuts)
{
    size_t count = 0;
    for (struct st_lines_id lines; st_lines_take(&cuts, &lines);)
        count += lines.last - lines.first + 1;
    return count;
}

/* The saves from `first` up to `end` are those of the removal. */
struct removing_saves {
    size_t first, end;
    size_t line_count;
};

static struct removing_saves find_removing_saves(struct st_saves *h, uint64_t first_edit,
                                                 uint64_t last_edit)
{
    struct removing_saves found = {0};
    while (found.first < h->count && h->list[found.first].edits < first_edit)
        found.first++;

    ST_AUTO(st_buf_release) struct st_buf cuts = st_buf_new();
    for (found.end = found.first; found.end < h->count;) {
        st_saves_add_cuts(h, found.end, &cuts);
        if (h->list[found.end++].edits >= last_edit)
            break;
    }
    found.line_count = st_cuts_count_lines(st_buf_str(&cuts));
    return found;
}

/* Judges a save that arrived after the removal. Returns whether it belongs to the text without the removal. */
static bool note_other_save(struct st_saves *h, size_t index, struct removing_saves removal,
                            struct st_removal_others *out)
{
    bool has_seen_removal = st_saves_version(h, index)[removal.first];
    if (st_saves_get(h, index)->is_repair)
        return !has_seen_removal;

    /* Two replicas may empty a file at the same time. Then neither removal may keep the other from being undone. */
    ST_AUTO(st_buf_release) struct st_buf cuts = st_buf_new();
    st_saves_add_cuts(h, index, &cuts);
    bool is_removal_too = st_cuts_count_lines(st_buf_str(&cuts)) > removal.line_count / 2;
    if (!is_removal_too)
        st_saves_add_cuts(h, index, &out->cuts);

    bool is_later = has_seen_removal || is_removal_too;
    out->has_later |= is_later;
    out->has_concurrent |= !is_later;
    return !is_later;
}

static void read_saves(struct st_saves *h, uint64_t first_edit, uint64_t last_edit,
                       struct st_removal_others *out)
{
    struct removing_saves removal = find_removing_saves(h, first_edit, last_edit);
    if (removal.first == removal.end)
        return;

    const bool *removed_from = st_saves_version(h, removal.first);
    bool *version = st_saves_none(h);
    for (size_t i = 0; h->code == ST_OK && i < removal.first; i++) {
        version[i] = true;
        out->has_concurrent |= !removed_from[i];
    }
    for (size_t i = removal.end; h->code == ST_OK && i < h->count; i++)
        version[i] = note_other_save(h, i, removal, out);

    st_buf_add_str(&out->text, st_saves_merged_text(h, version));
    out->is_known = h->code == ST_OK;
}

int st_removal_others_read(struct st_tracked *t, uint64_t first_edit, uint64_t last_edit,
                           struct st_removal_others *out)
{
    int code = st_lib_begin(t->s);
    if (code != STRATA_OK)
        return code;

    ST_AUTO(st_saves_release) struct st_saves h = {.t = t, .is_json = st_tracked_is_json(t)};
    st_saves_read(&h, true);
    read_saves(&h, first_edit, last_edit, out);
    st_saves_check(&h, out->text.failed || out->cuts.failed ? ST_NO_MEMORY : ST_OK);
    return st_lib_end_with(t->s, h.code == ST_VERSION ? ST_OK : h.code);
}

void st_removal_others_release(struct st_removal_others *others)
{
    st_buf_release(&others->text);
    st_buf_release(&others->cuts);
}
