/*
 * readable_saves.c - which saves a replica can still read after versions were dropped. See saves.h.
 *
 * A save is stored as a difference. If its parent is dropped here, the CRDT gives some other text for it. The
 * checksum reveals that, and the file then shows the merge of the other saves.
 */
#include "api/files/versions/readable_saves.h"

#include "api/files/versions/save_sets.h"
#include "api/files/versions/save_texts.h"
#include "engine/store/log/redaction.h"

bool st_save_has_wrong_checksum(struct st_saves *h, const struct st_save *save)
{
    if (save->header.checksum == 0 || st_save_lacks_text(save))
        return false;

    /* An older release redacts a text, but leaves its checksum. */
    ST_AUTO(st_buf_release) struct st_buf text = st_saves_text_of(h, save->age);
    return st_text_checksum(st_buf_str(&text)) != save->header.checksum &&
           !st_text_has_marker(&h->t->s->log, st_buf_str(&text));
}

/* Whether it came after a checkpoint that it has not seen. Then some of its ancestors may be dropped. */
static bool is_late(struct st_saves *h, const struct st_save *save)
{
    struct st_save_set ancestry = st_saves_ancestry(h, save->age);
    for (size_t age = save->age; age < ancestry.end && st_saves_reach(h, age); age++)
        if (h->list[age]->checkpoint != NULL && !st_set_has(ancestry, age))
            return true;
    return false;
}

static bool has_whole_text(const struct st_save *save)
{
    return save->checkpoint != NULL || (save->header.flags & ST_SAVE_FULL) != 0;
}

static bool descends_from_whole_text(struct st_saves *h, const struct st_save *save)
{
    struct st_save_set ancestry = st_saves_ancestry(h, save->age);
    for (size_t age = save->age; age < ancestry.end && st_saves_reach(h, age); age++)
        if (st_set_has(ancestry, age) && has_whole_text(st_saves_get(h, age)))
            return true;
    return false;
}

/* A save without a checksum is judged by its latest ancestor that has one. */
static bool is_readable(struct st_saves *h, size_t age)
{
    struct st_writer own = st_log_writer(&h->t->s->log);
    for (size_t step = 0; step < ST_SAVES_SEARCHED_MAX && st_saves_reach(h, age); step++) {
        const struct st_save *save = st_saves_get(h, age);
        bool may_lack_parent = is_late(h, save);
        if ((save->header.flags & ST_SAVE_UNFINISHED) != 0)
            return false;
        if (may_lack_parent && !descends_from_whole_text(h, save))
            return false;

        bool is_own = !may_lack_parent && st_writer_compare(save->dot.writer, own) == 0;
        if (is_own || save->edits_before == 0 || !save->has_header)
            return true;
        if (save->header.checksum != 0 || has_whole_text(save))
            return !st_save_has_wrong_checksum(h, save);
        age = st_saves_ancestors(h, age).first;
    }
    return true;
}

static bool needs_verifying(struct st_saves *h, struct st_save_set set)
{
    if (h->resets.last_edit > 0)
        return true;

    struct st_save_list tips = st_saves_tips(h, set);
    for (size_t i = 0; i < tips.count; i++)
        if ((tips.list[i]->header.flags & ST_SAVE_VERIFY) != 0)
            return true;
    return false;
}

struct st_save_set st_saves_readable(struct st_saves *h, struct st_save_set set)
{
    if (!needs_verifying(h, set))
        return set;

    struct st_save_set readable = ST_NO_SAVES;
    for (size_t age = set.first; age < readable.end && st_saves_reach(h, age); age++)
        if (st_set_has(set, age) && !st_set_has(readable, age) && is_readable(h, age))
            readable = st_saves_union(h, readable, st_saves_ancestry(h, age));
    return st_saves_common(h, set, readable);
}

/* A set has all saves from its end on, so an old edit needs no walk through the history. */
static bool has_edit(struct st_saves *h, struct st_save_set set, uint64_t edit)
{
    bool is_beyond_end = st_saves_reach(h, set.end) && h->list[set.end]->edits >= edit;
    return is_beyond_end || st_set_has(set, st_saves_age_of_edit(h, edit));
}

bool st_saves_need_full(struct st_saves *h, struct st_save_set readable)
{
    uint64_t last = h->resets.last_edit;
    bool lacks_saves = !st_sets_equal(readable, ST_ALL_SAVES);
    if (last == 0)
        return lacks_saves;

    /* Only the last reset is known. An earlier text is just shown, so a needless reset does no harm there. */
    struct st_save_list tips = st_saves_tips(h, readable);
    if (last > h->edits)
        return lacks_saves || tips.count > 1;

    size_t reset = lacks_saves ? st_saves_age_of_edit(h, last) : 0;
    for (size_t age = 0; lacks_saves && age <= reset; age++)
        if (!st_set_has(readable, age))
            return true;

    /* Other replicas may still have the lines of a deleted file, and order the new ones by them. */
    if (st_resets_lack_text(&h->resets, last))
        return true;

    for (size_t i = 0; i < tips.count; i++)
        if (!has_edit(h, st_saves_ancestry(h, tips.list[i]->age), last))
            return true;
    return false;
}

bool st_saves_have_reset(struct st_save_list saves)
{
    for (size_t i = 0; i < saves.count; i++)
        if (has_whole_text(saves.list[i]))
            return true;
    return false;
}

static bool may_hide_ancestors(struct st_saves *h, struct st_save_list saves)
{
    for (size_t i = 0; i < saves.count; i++)
        if (saves.list[i]->checkpoint != NULL || is_late(h, saves.list[i]))
            return true;
    return false;
}

bool st_saves_share_dropped(struct st_saves *h, const struct st_save_set sides[2])
{
    return h->resets.count > 0 && may_hide_ancestors(h, st_saves_beyond(h, sides[0], sides[1])) &&
           may_hide_ancestors(h, st_saves_beyond(h, sides[1], sides[0]));
}
