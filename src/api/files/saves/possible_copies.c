/*
 * possible_copies.c - lists a save that a tool may have copied from another replica. See saves.h.
 *
 * If one head has a text that the other side saved on its way, the other side's latest text would be right. But two
 * authors may have typed the same, so the merge stays as it is. The replica of either side lists the text, when
 * the other side is new to its file.
 */
#include "api/files/saves/possible_copies.h"

#include "api/files/recording/unseen.h"
#include "api/files/versions/heads_merge.h"
#include "api/files/versions/save_sets.h"
#include "api/files/versions/save_texts.h"
#include "base/util/text_scan.h"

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
    return st_line_count(st_buf_str(&text)) > st_line_count(base) &&
           !st_str_equal(st_buf_str(&shown), st_saves_lines(h, others));
}

static struct st_str find_copy(struct st_saves *h, uint64_t shown_edits)
{
    struct st_save_list heads = st_saves_heads(h, ST_ALL_SAVES);
    bool is_party = false, is_news = false;
    for (size_t k = 0; heads.count == 2 && k < 2; k++) {
        bool is_own = heads.list[k]->dot.writer.replica == st_log_writer(&h->t->s->log).replica;
        is_party |= is_own;
        is_news |= !is_own && heads.list[k]->edits > shown_edits;
    }

    for (size_t k = 0; is_party && is_news && k < 2; k++)
        if (may_be_copy(h, heads.list[k], heads.list[1 - k]))
            return st_saves_lines(h, st_saves_ancestry(h, heads.list[k]->age));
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
    struct st_str copy = find_copy(&h, shown.edits);
    code = st_lib_end_with(t->s, h.code);
    if (code != STRATA_OK || copy.n == 0)
        return code;
    return st_tracked_list_saved(t, copy,
                                 "two replicas saved this text, and one edited it further; if a "
                                 "tool copied it, old lines are back");
}
