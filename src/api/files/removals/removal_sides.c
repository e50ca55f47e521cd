/*
 * removal_sides.c - the text that a file would have without a removal, from the saves of its authors.
 *
 * A line names only the first edit that removed it, and a merge with the removal may have moved or dropped a
 * concurrent change. So the lines do not tell what the other authors wanted, but their saves do. Those that did not
 * know of the removal make one side. If authors have gone on from the removal, the current text is the other side.
 * Only data is merged that way. Prose has no keys, so its lines are put back by their places (removal_undo.c).
 */
#include "api/files/removals/removals.h"

#include "api/files/merges/tracked_merge.h"
#include "api/files/merges/tracked_saves.h"
#include "api/files/merges/tracked_sides.h"

size_t st_cuts_count_lines(struct st_str cuts)
{
    size_t count = 0;
    for (struct st_lines_id lines; st_lines_take(&cuts, &lines);)
        count += lines.last - lines.first + 1;
    return count;
}

static size_t count_removed_lines(struct st_saves *h, size_t index)
{
    ST_AUTO(st_buf_release) struct st_buf cuts = st_buf_new();
    st_saves_add_cuts(h, index, &cuts);
    return st_cuts_count_lines(st_buf_str(&cuts));
}

/* The saves from `first` up to `end` are those of the removal. */
struct removing_saves {
    size_t first, end;
    size_t line_count;
};

static struct removing_saves find_cutting_saves(struct st_saves *h, size_t first,
                                                uint64_t last_edit)
{
    struct removing_saves found = {first, first, 0};
    while (found.end < h->count) {
        found.line_count += count_removed_lines(h, found.end);
        if (h->list[found.end++].edits >= last_edit)
            break;
    }
    return found;
}

/* A deletion removes no line, but a new file with the same name removes more than any edit of the old one. */
static struct removing_saves find_recreating_save(struct st_saves *h, size_t first)
{
    struct removing_saves found = {0};
    for (size_t i = first; i < h->count; i++) {
        size_t line_count = st_saves_get(h, i)->is_repair ? 0 : count_removed_lines(h, i);
        if (line_count > found.line_count)
            found = (struct removing_saves){i, i + 1, line_count};
    }
    return found;
}

static struct removing_saves find_removing_saves(struct st_saves *h, struct st_undone_edits edits)
{
    size_t first = 0;
    while (first < h->count && h->list[first].edits < edits.first)
        first++;
    return edits.follow_deletion ? find_recreating_save(h, first)
                                 : find_cutting_saves(h, first, edits.last);
}

enum save_role { SAVE_UNAWARE, SAVE_REMOVING, SAVE_LATER };

/* `aware` has the writers of earlier saves that had seen the removal. Reading what a save had seen takes as long as
 * the whole list, and theirs need not be read. */
static enum save_role role_of_save(struct st_saves *h, size_t index, struct removing_saves removal,
                                   struct st_vector *aware)
{
    if (index < removal.first)
        return SAVE_UNAWARE;
    if (index < removal.end)
        return SAVE_REMOVING;

    /* What an archived save had seen is a guess. But whoever removed one of the same lines still had it. */
    const struct st_save *save = st_saves_get(h, index);
    bool is_evidently_unaware = st_save_is_archived(save) && !save->is_repair &&
                                st_saves_first_removal(h, index) <= h->list[removal.end - 1].edits;
    bool is_aware = st_vector_get(aware, save->entry.writer) > 0;
    if (!is_evidently_unaware && (is_aware || st_saves_version(h, index)[removal.first])) {
        st_saves_check(h, st_vector_raise(aware, save->entry.writer, 1) ? ST_OK : ST_NO_MEMORY);
        return SAVE_LATER;
    }

    /* Two replicas may empty a file at the same time. Then neither may keep the other from being undone. */
    bool removes_as_much = count_removed_lines(h, index) > removal.line_count / 2;
    return removes_as_much && !save->is_repair ? SAVE_REMOVING : SAVE_UNAWARE;
}

static bool has_keys(const struct st_tracked *t)
{
    enum st_format format = st_format_of(t->entity);
    return format == ST_FORMAT_JSON || format == ST_FORMAT_JSON_LINES || format == ST_FORMAT_YAML;
}

struct restoring_sides {
    bool is_usable, has_later;
    struct st_merge_side list[2]; /* without the removal, and now */
};

static struct restoring_sides read_sides(struct st_saves *h, struct st_undone_edits edits,
                                         struct st_buf *others_cuts)
{
    struct removing_saves removal = find_removing_saves(h, edits);
    struct restoring_sides sides = {.has_later = edits.follow_deletion};
    if (removal.first == removal.end)
        return sides;

    ST_AUTO(st_vector_release) struct st_vector aware = {.alloc = st_alloc_libc()};
    bool *unaware = st_saves_none(h), *until_removal = st_saves_none(h);
    for (size_t i = 0; h->code == ST_OK && i < h->count; i++) {
        enum save_role role = role_of_save(h, i, removal, &aware);
        unaware[i] = role == SAVE_UNAWARE;
        until_removal[i] = role != SAVE_LATER;
        const struct st_save *save = st_saves_get(h, i);
        if (save->is_repair)
            continue;
        if (role != SAVE_REMOVING && save->edits >= edits.first)
            st_saves_add_cuts(h, i, others_cuts);
        sides.has_later |= role == SAVE_LATER;
        sides.list[role == SAVE_UNAWARE ? 0 : 1].author = st_save_author(save);
    }

    if (sides.has_later && !has_keys(h->t))
        return sides;

    sides.list[0].text = st_saves_merged_text(h, unaware);
    if (sides.has_later) {
        /* The lines of a recreated file stay, so they are no part of the base. */
        sides.list[1].base =
            edits.follow_deletion ? ST_STR("") : st_saves_merged_text(h, until_removal);
        sides.list[1].text = st_saves_text(h, h->all);
    }
    sides.is_usable = h->code == ST_OK;
    return sides;
}

int st_removal_merge_saves(struct st_tracked *t, struct st_undone_edits edits,
                           struct st_buf *others_cuts, struct st_buf *out, bool *is_merged)
{
    int code = st_lib_begin(t->s);
    if (code != STRATA_OK)
        return code;

    ST_AUTO(st_saves_release) struct st_saves h = {.t = t, .is_json = st_tracked_is_json(t)};
    st_saves_read(&h, true);
    struct restoring_sides sides = read_sides(&h, edits, others_cuts);
    code = st_lib_end_with(t->s, h.code == ST_VERSION ? ST_OK : h.code);
    *is_merged = sides.is_usable;
    if (code != STRATA_OK || !*is_merged)
        return code;
    if (sides.has_later)
        return st_sides_merge_unrecorded(t, sides.list, out);

    st_buf_add_str(out, sides.list[0].text);
    return out->failed ? st_lib_no_memory(t->s) : STRATA_OK;
}
