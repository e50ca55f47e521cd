/*
 * common_removals.c - two sides that remove the same line agree.
 *
 * If one of them also adds a line there in another save, its text looks as if it had changed the old line, and
 * that would conflict with the other's removal. If it adds the same line again, its text looks as if it had never
 * touched it, and the other's removal would take the new line. Only the saves tell these apart.
 */
#include "api/files/versions/common_removals.h"

#include "api/files/versions/readable_saves.h"
#include "api/files/versions/save_sets.h"
#include "api/files/versions/save_texts.h"

/* The scopes of the map. The first has one for each side. */
enum { REMOVED_BY = 0, STILL_THERE = 2 };

static bool only_removes(const struct st_save *save)
{
    for (size_t i = save->header.merge_edit_count; i < save->count; i++)
        if (save->list[i].adds_run)
            return false;
    return save->has_header && save->checkpoint == NULL &&
           save->count > save->header.merge_edit_count;
}

static bool has_removal(struct st_save_list saves)
{
    for (size_t i = 0; i < saves.count; i++)
        if (only_removes(saves.list[i]))
            return true;
    return false;
}

static void note_removed(const struct st_document *d, const struct st_save *save, size_t side,
                         struct st_map *lines)
{
    for (size_t i = save->header.merge_edit_count; i < save->count; i++) {
        struct st_str cuts = save->list[i].cuts;
        for (struct st_lines_id cut; st_lines_take(&cuts, &cut);) {
            const struct st_run *r = st_document_run(d, cut.run);
            for (uint32_t k = cut.first; r != NULL && k <= cut.last && k < r->line_count; k++)
                *st_map_at(lines, REMOVED_BY + side, st_run_line(r, k)) = 1;
        }
    }
}

struct st_str st_base_without_removed_lines(struct st_saves *h, const struct st_save_set sides[2],
                                            struct st_str base)
{
    const struct st_save_list own[] = {st_saves_beyond(h, sides[0], sides[1]),
                                       st_saves_beyond(h, sides[1], sides[0])};
    if (!has_removal(own[0]) || !has_removal(own[1]) || st_saves_have_reset(own[0]) ||
        st_saves_have_reset(own[1]))
        return base;

    struct st_map lines = {0};
    for (size_t side = 0; side < 2; side++)
        for (struct st_str text = st_saves_lines(h, sides[side]); text.n > 0;)
            *st_map_at(&lines, STILL_THERE, st_take_until(&text, '\n')) = 1;

    /* The map borrows from the document, so that must not be read again from here on. */
    st_saves_show(h, st_saves_common(h, sides[0], sides[1]));
    for (size_t side = 0; side < 2; side++)
        for (size_t i = 0; i < own[side].count; i++)
            if (only_removes(own[side].list[i]))
                note_removed(&h->lines, own[side].list[i], side, &lines);

    struct st_buf kept = st_buf_new();
    while (base.n > 0) {
        struct st_str line = st_take_until(&base, '\n');
        bool both_removed = st_map_get(&lines, REMOVED_BY, line) != 0 &&
                            st_map_get(&lines, REMOVED_BY + 1, line) != 0;
        if (!both_removed || st_map_get(&lines, STILL_THERE, line) != 0)
            st_buf_add_line(&kept, line);
    }
    kept.failed |= !st_map_release(&lines);
    return st_saves_keep(h, &kept);
}

/* --- lines that are added again --------------------------------------------------------------- */

/* The scopes of the map. The first three have one for each side. */
enum { WAS_GONE = 0, IS_DROPPED = 2, COUNT_IN_SIDE = 4, COUNT_IN_BASE = 6, LAST_ADDED_BY };

/* Notes the lines that a save removes without moving them, and those of them in whose place it puts nothing. */
static void note_gone(const struct st_document *d, const struct st_save *save, size_t side,
                      struct st_map *lines)
{
    size_t mark = save->age + 1;
    for (size_t i = save->header.merge_edit_count; i < save->count; i++) {
        const struct st_run *r =
            save->list[i].adds_run ? st_document_run(d, save->list[i].run) : NULL;
        for (uint32_t k = 0; r != NULL && k < r->line_count; k++)
            *st_map_at(lines, LAST_ADDED_BY, st_run_line(r, k)) = mark;
    }

    for (size_t i = save->header.merge_edit_count; i < save->count; i++) {
        struct st_str cuts = save->list[i].cuts;
        for (struct st_lines_id cut; st_lines_take(&cuts, &cut);) {
            const struct st_run *r = st_document_run(d, cut.run);
            for (uint32_t k = cut.first; r != NULL && k <= cut.last && k < r->line_count; k++) {
                struct st_str line = st_run_line(r, k);
                if (st_map_get(lines, LAST_ADDED_BY, line) == mark)
                    continue;
                *st_map_at(lines, WAS_GONE + side, line) = 1;
                *st_map_at(lines, IS_DROPPED + side, line) |= !save->list[i].adds_run;
            }
        }
    }
}

/* If both sides have only replaced the line, it is a value that one has set back, and the other's value applies. */
static bool is_renewed(const struct st_map *lines, struct st_str line)
{
    bool is_dropped =
        st_map_get(lines, IS_DROPPED, line) + st_map_get(lines, IS_DROPPED + 1, line) > 0;
    if (line.n == 0 || !is_dropped || st_map_get(lines, COUNT_IN_BASE, line) != 1)
        return false;

    for (size_t side = 0; side < 2; side++) {
        bool is_back = st_map_get(lines, WAS_GONE + side, line) > 0 &&
                       st_map_get(lines, COUNT_IN_SIDE + side, line) > 0;
        if (is_back && st_map_get(lines, COUNT_IN_SIDE + 1 - side, line) == 0)
            return true;
    }
    return false;
}

static void count_lines(struct st_map *lines, size_t scope, struct st_str text)
{
    while (text.n > 0)
        ++*st_map_at(lines, scope, st_take_until(&text, '\n'));
}

static bool has_cut(struct st_save_list saves)
{
    for (size_t i = 0; i < saves.count; i++)
        for (size_t k = saves.list[i]->header.merge_edit_count; k < saves.list[i]->count; k++)
            if (saves.list[i]->list[k].cuts.n > 0)
                return true;
    return false;
}

const struct st_save *st_latest_choice(struct st_save_list saves, uint64_t conflict)
{
    for (size_t i = saves.count; conflict != 0 && i-- > 0;)
        if (saves.list[i]->header.chosen_conflict == conflict)
            return saves.list[i];
    return NULL;
}

/* If a later choice holds, the merge has brought back what this one removed. No author has added that again. */
static bool is_overruled(struct st_save_list saves, const struct st_save *save)
{
    const struct st_save *latest = st_latest_choice(saves, save->header.chosen_conflict);
    return latest != NULL && latest != save;
}

struct st_str st_base_without_renewed_lines(struct st_saves *h, const struct st_save_set sides[2],
                                            struct st_str base)
{
    const struct st_save_list own[] = {st_saves_beyond(h, sides[0], sides[1]),
                                       st_saves_beyond(h, sides[1], sides[0])};
    if (!has_cut(own[0]) || !has_cut(own[1]) || st_saves_have_reset(own[0]) ||
        st_saves_have_reset(own[1]))
        return base;

    struct st_map lines = {0};
    count_lines(&lines, COUNT_IN_BASE, base);
    for (size_t side = 0; side < 2; side++)
        count_lines(&lines, COUNT_IN_SIDE + side, st_saves_lines(h, sides[side]));

    /* The map borrows from the document, so that must not be read again from here on. */
    st_saves_show(h, st_saves_common(h, sides[0], sides[1]));
    for (size_t side = 0; side < 2; side++)
        for (size_t i = 0; i < own[side].count; i++)
            if (!is_overruled(own[side], own[side].list[i]))
                note_gone(&h->lines, own[side].list[i], side, &lines);

    struct st_buf kept = st_buf_new();
    while (base.n > 0) {
        struct st_str line = st_take_until(&base, '\n');
        if (!is_renewed(&lines, line))
            st_buf_add_line(&kept, line);
    }
    kept.failed |= !st_map_release(&lines);
    return st_saves_keep(h, &kept);
}
