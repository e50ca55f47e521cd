/* heads_merge.c - the text of a set of saves: the entry merge of its heads, over their recursive base. */
#include "api/files/versions/heads_merge.h"

#include "api/files/versions/carried_texts.h"
#include "api/files/versions/common_entries.h"
#include "api/files/versions/common_removals.h"
#include "api/files/versions/file_kind.h"
#include "api/files/versions/older_releases/derived_parents.h"
#include "api/files/versions/older_releases/repairs.h"
#include "api/files/versions/readable_saves.h"
#include "api/files/versions/save_sets.h"
#include "api/files/versions/save_texts.h"
#include "base/os/trace.h"

#include <sys/param.h>

/* The base of a merge may itself be a merge that no author has started from. This limit keeps the cost constant if
 * that goes on for ever. Below it, the latest head stands for all. Both sides of the next level agree on what
 * the others had changed, so the error fades from level to level. */
#define BASE_DEPTH_MAX 8

/* With three heads or more, the recursion meets one base several times. */
struct st_merged_set {
    struct st_save_set set;
    struct st_str text;
    struct st_merged_set *next;
};

static struct st_str merge(struct st_saves *h, struct st_save_set set, unsigned depth,
                           struct st_conflicts *conflicts);

/* --- the base --------------------------------------------------------------------------------- */

static struct st_str merge_once(struct st_saves *h, struct st_save_set set, unsigned depth)
{
    for (const struct st_merged_set *known = h->merged; known != NULL; known = known->next)
        if (st_sets_equal(known->set, set))
            return known->text;

    struct st_str text = merge(h, set, depth, NULL);
    struct st_merged_set *known = st_arena_take(&h->arena, sizeof *known);
    if (known == NULL) {
        st_saves_check(h, ST_NO_MEMORY);
        return text;
    }
    *known = (struct st_merged_set){set, text, h->merged};
    h->merged = known;
    return text;
}

/* The part of a long save that has its last merge edit; NULL: that part has not arrived. */
static const struct st_save *find_end_of_merge(struct st_save_list later, size_t first)
{
    const struct st_save *save = later.list[first];
    if ((save->header.flags & ST_SAVE_FULL) == 0)
        return save->header.merge_edit_count < save->count ? save : NULL;

    for (size_t i = first; i < later.count; i++) {
        const struct st_save *part = later.list[i];
        if (st_writer_compare(part->dot.writer, save->dot.writer) != 0)
            continue;
        if (i > first && (part->header.flags & ST_SAVE_CONTINUES) == 0)
            break;
        if (st_save_ends_full_text(part))
            return part;
    }
    return NULL;
}

/* If an author has started from just the common saves, that save's merge edits give their merge.
 * False: the text is dropped. */
static bool find_common_text(struct st_saves *h, struct st_save_set both, struct st_save_set common,
                             unsigned depth, struct st_str *text)
{
    struct st_save_list later = st_saves_beyond(h, both, common);
    uint64_t common_edits = st_saves_count_edits(h, common);
    bool is_readable = st_sets_equal(st_saves_readable(h, common), common);
    for (size_t i = 0; i < later.count; i++) {
        const struct st_save *save = later.list[i];
        const struct st_save_header *header = &save->header;
        bool is_full = (header->flags & ST_SAVE_FULL) != 0;
        bool has_merged = save->has_header && (header->flags & ST_SAVE_UNMERGED) == 0;

        /* A full save starts from no lines if its replica has dropped those of the deleted file. */
        if (is_full && header->merge_edit_count == 1)
            continue;

        bool may_fit = is_full || (is_readable && header->edits_before == common_edits);
        if (!has_merged || !may_fit || !st_sets_equal(st_saves_ancestors(h, save->age), common))
            continue;

        const struct st_save *end = find_end_of_merge(later, i);
        if (end != NULL) {
            *text = st_saves_starting_text(h, end->age);
            return true;
        }
    }
    *text = is_readable ? merge_once(h, common, depth + 1) : ST_STR("");
    return is_readable;
}

/* Two replicas may record the same merge, and drop what came before. Then both sides have had that text. */
static bool find_equal_checkpoint(struct st_saves *h, const struct st_save_set sides[2],
                                  struct st_str *text)
{
    for (size_t side = 0; side < 2; side++) {
        struct st_save_list own = st_saves_beyond(h, sides[side], sides[1 - side]);
        for (size_t i = own.count; i-- > 0;) {
            if (own.list[i]->checkpoint == NULL)
                continue;
            struct st_str saved = st_saves_lines(h, st_saves_ancestry(h, own.list[i]->age));
            if (saved.n > 0 && st_saves_had(h, sides[1 - side], sides[side], saved)) {
                *text = saved;
                return true;
            }
        }
    }
    return false;
}

/* The side's latest save whose parent is a deletion of all that is common; NULL: none. */
static const struct st_save *find_recreation(struct st_saves *h, struct st_save_set side,
                                             struct st_save_set common)
{
    struct st_save_list own = st_saves_beyond(h, side, common);
    for (size_t i = own.count; i-- > 0;) {
        const struct st_save *save = own.list[i];
        bool follows_deletion = (save->header.flags & (ST_SAVE_ANEW | ST_SAVE_RESTORED)) != 0;

        /* A checkpoint has no such flags, but each of two concurrent creations has left a note. */
        follows_deletion |= save->checkpoint != NULL && h->t->presence.creation_count > 1;
        if (follows_deletion &&
            st_saves_beyond(h, common, st_saves_ancestry(h, save->age)).count == 0)
            return save;
    }
    return NULL;
}

/* If both sides have gone on from a deletion, their base is its empty text, or the one that both began with. */
static bool find_base_after_deletion(struct st_saves *h, const struct st_save_set sides[2],
                                     struct st_save_set common, struct st_str *base)
{
    const struct st_save *a = find_recreation(h, sides[0], common);
    const struct st_save *b = find_recreation(h, sides[1], common);
    if (a == NULL || b == NULL || (a->header.flags & b->header.flags & ST_SAVE_RESTORED) != 0)
        return false;

    *base = st_saves_lines(h, st_saves_ancestry(h, a->age));
    if (!st_str_equal(*base, st_saves_lines(h, st_saves_ancestry(h, b->age))))
        *base = ST_STR("");
    return true;
}

/* The common save that both sides have undone; NULL: there is none. */
static const struct st_save *find_undone(struct st_saves *h, const struct st_save_set sides[2],
                                         struct st_save_set common)
{
    uint64_t undone_ms[2] = {0};
    for (size_t side = 0; side < 2; side++) {
        struct st_save_list own = st_saves_beyond(h, sides[side], common);
        for (size_t i = 0; i < own.count && undone_ms[side] == 0; i++)
            undone_ms[side] = own.list[i]->header.undone_ms;
    }

    bool is_same = undone_ms[0] != 0 && undone_ms[0] == undone_ms[1];
    for (size_t age = common.first; is_same && st_saves_reach(h, age); age++)
        if (st_set_has(common, age) && st_saves_get(h, age)->time.ms == undone_ms[0])
            return h->list[age]->checkpoint == NULL ? h->list[age] : NULL;
    return NULL;
}

/* Applies the change between two texts to the base, unless it has that already. */
static struct st_str with_change(struct st_saves *h, struct st_str base, struct st_str from,
                                 struct st_str to)
{
    struct st_merge_input input = st_saves_merge_input(h);
    input.texts[ST_BASE] = from;
    input.texts[ST_A] = to;
    input.texts[ST_B] = base;
    struct st_buf with_common = st_buf_new();
    st_base_with_common_entries(&input, &with_common);
    input.texts[ST_BASE] = st_saves_keep(h, &with_common);
    return st_saves_merge_texts(h, &input);
}

/* If two replicas restore the same lines at once, neither has added them. So the base goes back too. */
static struct st_str without_save(struct st_saves *h, struct st_str base,
                                  const struct st_save *undone)
{
    struct st_str before = st_saves_starting_text(h, undone->age), after = ST_STR("");
    if ((undone->header.flags & ST_SAVE_ANEW) == 0)
        after = st_saves_lines(h, st_saves_ancestry(h, undone->age));
    return with_change(h, base, after, before);
}

static struct st_str with_save(struct st_saves *h, struct st_str base, const struct st_save *save)
{
    struct st_str from = st_saves_starting_text(h, save->age);
    struct st_str to = st_saves_lines(h, st_saves_ancestry(h, save->age));
    return st_str_equal(base, from) ? to : with_change(h, base, from, to);
}

/* A commit counts once, however many replicas import it. So if both sides have its change, the base gets it too. */
static struct st_str with_common_imports(struct st_saves *h, const struct st_save_set sides[2],
                                         struct st_str base)
{
    const struct st_save_list own[] = {st_saves_beyond(h, sides[0], sides[1]),
                                       st_saves_beyond(h, sides[1], sides[0])};
    for (size_t side = 0; side < 2; side++) {
        for (size_t i = 0; i < own[side].count; i++) {
            const struct st_save *save = own[side].list[i];
            const struct st_save *twin = st_import_twin(save, own[1 - side]);
            bool is_applied = twin != NULL && side == 1 && twin->header.imported != 0;
            if (twin != NULL && !is_applied)
                base = with_save(h, base, save);
        }
    }
    return base;
}

/* A choice removes the other versions, so two different ones would leave none. If the base gets the earlier
 * choice, the later one replaces it. */
static struct st_str with_earlier_choices(struct st_saves *h, const struct st_save_set sides[2],
                                          struct st_str base)
{
    const struct st_save_list own[] = {st_saves_beyond(h, sides[0], sides[1]),
                                       st_saves_beyond(h, sides[1], sides[0])};
    for (size_t i = 0; i < own[0].count; i++) {
        const struct st_save *save = own[0].list[i];
        const struct st_save *rival = st_latest_choice(own[1], save->header.chosen_conflict);
        if (rival != NULL && save == st_latest_choice(own[0], save->header.chosen_conflict))
            base = with_save(h, base, st_save_is_later(save, rival) ? rival : save);
    }
    return base;
}

/* False: the base is dropped. */
static bool find_base(struct st_saves *h, const struct st_save_set sides[2], bool is_prose,
                      unsigned depth, struct st_merge_side *side)
{
    struct st_str *base = &side->base;
    if (st_saves_share_dropped(h, sides))
        return find_equal_checkpoint(h, sides, base);

    struct st_save_set common = st_saves_common(h, sides[0], sides[1]);
    *base = side->is_independent ? ST_STR("") : st_carried_text(h, sides, common);
    if (base->n > 0 || find_base_after_deletion(h, sides, common, base))
        return true;
    if (!find_common_text(h, st_saves_union(h, sides[0], sides[1]), common, depth, base))
        return false;

    const struct st_save *undone = find_undone(h, sides, common);
    if (undone != NULL)
        *base = without_save(h, *base, undone);
    else if (is_prose)
        *base = st_base_with_carried_lines(h, sides, common, side->is_independent, *base);
    else
        *base = st_base_with_carried_save(h, sides, common, *base);
    return true;
}

/* --- the sides -------------------------------------------------------------------------------- */

/* Worktrees may track a file by different rules, so the saves have to tell. */
static bool is_tracked_whole(const struct st_saves *h, struct st_save_list heads)
{
    bool is_whole = st_saves_have_older(heads) && st_tracked_is_whole(h->t);
    for (size_t i = 0; i < heads.count; i++)
        is_whole |= (heads.list[i]->header.flags & ST_SAVE_WHOLE) != 0;
    return is_whole;
}

/* Whether a merge has written lines again since the sides parted, or in their base. */
static bool has_merged_order(struct st_saves *h, const struct st_save_set sides[2],
                             struct st_str base)
{
    struct st_save_set common = st_saves_common(h, sides[0], sides[1]);
    struct st_save_list later = st_saves_beyond(h, st_saves_union(h, sides[0], sides[1]), common);
    for (size_t i = 0; i < later.count; i++)
        for (size_t k = 0; k < later.list[i]->header.merge_edit_count && k < later.list[i]->count;
             k++)
            if (later.list[i]->list[k].adds_run)
                return true;
    return st_saves_heads(h, common).count > 1 && !st_str_equal(base, st_saves_lines(h, common));
}

static void set_base(struct st_saves *h, const struct st_save_set sides[2], bool is_prose,
                     unsigned depth, struct st_merge_side *side)
{
    side->lacks_base = !find_base(h, sides, is_prose, depth, side);
    side->is_order_merged = has_merged_order(h, sides, side->base);
    h->lacks_base |= side->lacks_base;
    if (side->lacks_base)
        return;

    struct st_str base = with_common_imports(h, sides, side->base);
    base = with_earlier_choices(h, sides, base);
    side->is_order_merged |= !st_str_equal(base, side->base);
    if (is_prose && side->is_independent)
        base = st_base_without_renewed_lines(h, sides, base);
    side->base = is_prose ? st_base_without_removed_lines(h, sides, base) : base;
}

/* Replicas learn of a new format at different times, and must still agree. So only the heads choose the rules. */
static uint64_t rules_of(struct st_save_list heads)
{
    uint64_t rules = ST_RULES_CURRENT;
    for (size_t i = 0; i < heads.count; i++)
        rules = MIN(rules, heads.list[i]->header.rules);
    return MAX(rules, ST_RULES_FIRST);
}

static struct st_merge_sides sides_of(struct st_saves *h, struct st_save_set set,
                                      struct st_save_list heads, unsigned depth)
{
    struct st_merge_sides sides = {st_tracked_name(h->t), .is_whole = is_tracked_whole(h, heads),
                                   .rules = rules_of(heads)};
    sides.list = st_arena_take(&h->arena, heads.count * sizeof *sides.list);
    st_saves_check(h, sides.list != NULL ? ST_OK : ST_NO_MEMORY);

    uint64_t outer_rules = h->rules;
    h->rules = sides.rules;
    struct st_save_set earlier = ST_NO_SAVES;
    for (size_t i = 0; sides.list != NULL && i < heads.count; i++) {
        struct st_save_set own = st_saves_common(h, set, st_saves_ancestry(h, heads.list[i]->age));
        struct st_save_set both = st_saves_union(h, earlier, own);
        struct st_merge_side *side = &sides.list[sides.count++];
        *side = (struct st_merge_side){.author = st_save_author(heads.list[i]),
                                       .text = st_saves_lines(h, own)};
        if (i > 0) {
            const struct st_save_set pair[] = {earlier, own};
            side->is_independent =
                sides.rules >= ST_RULES_SECOND && st_sides_are_independent(h, pair);
            set_base(h, pair, st_sides_are_prose(&sides), depth, side);

            /* Across a reset, the CRDT's lines depend on the order of arrival. */
            struct st_save_set common = st_saves_common(h, earlier, own);
            if (!st_saves_have_reset(st_saves_beyond(h, both, common)))
                side->proposal = st_saves_lines(h, both);
        }
        earlier = both;
    }
    h->rules = outer_rules;
    return sides;
}

static struct st_str merge(struct st_saves *h, struct st_save_set set, unsigned depth,
                           struct st_conflicts *conflicts)
{
    struct st_save_list heads = st_saves_heads(h, set);
    if (heads.count == 0 || st_older_lines_stand(h, set, heads))
        return st_saves_lines(h, set);
    if (depth > BASE_DEPTH_MAX)
        return st_saves_lines(h, st_saves_ancestry(h, heads.list[heads.count - 1]->age));

    struct st_merge_sides sides = sides_of(h, set, heads, depth);
    if (h->code != ST_OK)
        return ST_STR("");
    if (conflicts != NULL) {
        ST_TRACE("merge: %s has %zu concurrent saves", sides.path, heads.count);
        st_older_conflicts_mark_outdated(h, heads, conflicts);
    }

    struct st_buf merged = st_sides_merge(&sides, conflicts);
    struct st_older_merge ours = {set, heads, &sides, st_saves_keep(h, &merged)};
    struct st_str text = st_older_merge_text(h, &ours, conflicts);
    if (conflicts != NULL)
        st_conflicts_prune(conflicts, text);
    return text;
}

struct st_str st_saves_merge(struct st_saves *h, struct st_save_set set,
                             struct st_conflicts *conflicts)
{
    h->merged = NULL; /* a text depends on its depth, so it must not depend on earlier calls */
    h->lacks_base = false;
    return merge(h, st_saves_readable(h, set), 0, conflicts);
}
