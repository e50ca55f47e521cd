/*
 * possible_copies.c - lists a save that a tool may have copied from another replica. See saves.h.
 *
 * If one head has a text that the other side saved on its way, the other side's latest text would be right. But two
 * authors may have typed the same, so the merge stays as it is. The replica of either side lists the text, when
 * the other side is new to its file. It also asks if several equal lines of both sides are in the file twice.
 */
#include "api/files/saves/possible_copies.h"

#include "api/files/list/entry_state.h"
#include "api/files/recording/unseen.h"
#include "api/files/versions/heads_merge.h"
#include "api/files/versions/known_lines.h"
#include "api/files/versions/save_sets.h"
#include "api/files/versions/save_texts.h"
#include "base/util/text_scan.h"
#include "engine/entries/entry_order.h"

/* How one text exceeds another, in distinct lines that are not blank. */
struct surplus {
    size_t new_count;      /* the other text lacks them */
    size_t repeated_count; /* it has them less often */
};

static struct surplus surplus_of(struct st_saves *h, struct st_str text, struct st_str other)
{
    struct st_map counts = {0}, other_counts = {0};
    st_lines_tally(&counts, 0, text);
    st_lines_tally(&other_counts, 0, other);

    struct surplus surplus = {0};
    for (const struct st_map_entry *line = counts.list; line < counts.list + counts.count; line++) {
        size_t other_count = st_map_get(&other_counts, 0, line->text);
        if (line->text.n == 0 || line->value <= other_count)
            continue;
        surplus.new_count += other_count == 0;
        surplus.repeated_count += other_count > 0;
    }
    st_saves_check(h, st_map_release(&counts) ? ST_OK : ST_NO_MEMORY);
    st_saves_check(h, st_map_release(&other_counts) ? ST_OK : ST_NO_MEMORY);
    return surplus;
}

static bool are_typed(const struct st_save *a, const struct st_save *b)
{
    return (a->header.flags & b->header.flags & ST_SAVE_TYPED) != 0;
}

/* A plain `cp` looks like typing, so its lines count twice. One equal entry is chance. But if the other head has all lines
 * of this one, in their order, and several different ones are doubled, an operator has to look. */
static bool may_be_doubled(struct st_saves *h, const struct st_save *head,
                           const struct st_save *other)
{
    if (!are_typed(head, other) || (head->header.flags & ST_SAVE_APPENDED) != 0)
        return false;

    struct st_buf shown = st_buf_new();
    st_document_text(&h->t->text, &shown);
    struct st_str merged = st_saves_keep(h, &shown);
    struct st_str latest = st_saves_lines(h, st_saves_ancestry(h, other->age));
    struct st_str own = st_saves_lines(h, st_saves_ancestry(h, head->age));
    return st_has_lines_in_order(latest, own) && surplus_of(h, merged, latest).repeated_count > 1;
}

/* A status that only goes back and forth repeats its texts by itself, so the copy must have added lines. */
static bool may_be_copy(struct st_saves *h, const struct st_save *head, const struct st_save *other)
{
    struct st_save_set own = st_saves_ancestry(h, head->age),
                       others = st_saves_ancestry(h, other->age);
    ST_AUTO(st_buf_release) struct st_buf text = st_saves_text_of(h, head->age);
    ST_AUTO(st_buf_release) struct st_buf shown = st_buf_new();
    if (!st_saves_had(h, others, own, st_buf_str(&text)))
        return false;

    st_document_text(&h->t->text, &shown);
    struct st_str base = st_saves_merge(h, st_saves_common(h, own, others), NULL);
    if (st_line_count(st_buf_str(&text)) <= st_line_count(base))
        return false;

    /* Two writers' equal entries both stay, and that brings no old line back. */
    struct st_str latest = st_saves_lines(h, others);
    if (are_typed(head, other))
        return surplus_of(h, st_buf_str(&shown), latest).new_count > 0;
    return !st_str_equal(st_buf_str(&shown), latest);
}

/* Returns the text to list; empty: none. */
static struct st_str find_copy(struct st_saves *h, uint64_t shown_edits, bool *is_doubled)
{
    struct st_save_list heads = st_saves_heads(h, ST_ALL_SAVES);
    bool is_party = false, is_news = false;
    for (size_t k = 0; heads.count == 2 && k < 2; k++) {
        bool is_own = heads.list[k]->dot.writer.replica == st_log_writer(&h->t->s->log).replica;
        is_party |= is_own;
        is_news |= !is_own && heads.list[k]->edits > shown_edits;
    }

    for (size_t k = 0; is_party && is_news && k < 2; k++) {
        const struct st_save *head = heads.list[k], *other = heads.list[1 - k];
        *is_doubled = may_be_doubled(h, head, other);
        if (*is_doubled)
            return st_saves_lines(h, st_saves_ancestry(h, other->age));
        if (may_be_copy(h, head, other))
            return st_saves_lines(h, st_saves_ancestry(h, head->age));
    }
    return ST_STR("");
}

int st_tracked_list_possible_copy(struct st_tracked *t)
{
    struct st_shown shown;
    bool is_silent_merge = t->merge.has_merged && t->conflicts.count == 0;
    if (!is_silent_merge || t->e->file.held || t->e->content == 0 || !st_tracked_base(t, &shown))
        return STRATA_OK;

    int code = st_lib_begin(t->s);
    if (code != STRATA_OK)
        return code;

    ST_AUTO(st_saves_release) struct st_saves h = st_saves_begin(t, t->now.edits);
    bool is_doubled = false;
    struct st_str copy = find_copy(&h, shown.edits, &is_doubled);
    code = st_lib_end_with(t->s, h.code);
    if (code != STRATA_OK || copy.n == 0)
        return code;

    if (is_doubled) {
        st_entry_note_guess(t->s, t->e);
        return st_tracked_list_saved(
            t, copy,
            "two replicas appended the same lines, and the file has them twice; "
            "if a tool copied them, delete one set");
    }
    return st_tracked_list_saved(t, copy,
                                 "two replicas saved this text, and one edited it further; if a "
                                 "tool copied it, old lines are back");
}
