/*
 * recent_texts.c - finds the recent text of a file that a save is nearest to.
 *
 * It goes back through the file's changes (arrivals.h) for as long as the save lacks them. A writer that has one change
 * has seen all earlier ones, so most saves cost one comparison.
 */
#include "api/files/saves/recent_texts.h"

#include "api/files/decision/line_likeness.h"
#include "api/files/list/grant_marks.h"
#include "api/files/saves/arrivals.h"
#include "api/files/saves/new_notes.h"
#include "api/files/versions/common_entries.h"
#include "api/files/versions/earlier_texts.h"
#include "api/files/versions/stored_text.h"

struct text_search {
    struct st_tracked *t;
    struct st_observation *seen;
    struct st_file_facts *f;
    struct st_buf
        after; /* the text after the change that comes next, unless that is the shown one */
    bool is_first;
};

/* Removing a version is how a writer settles a conflict. */
static bool settles_conflict(const struct st_conflicts *all, const struct st_file_facts *f)
{
    for (size_t i = 0; i < all->count; i++) {
        for (size_t k = 0; k < all->list[i]->version_count; k++) {
            struct st_str lines = all->list[i]->versions[k].shown;
            bool was_shown =
                lines.n > 0 && memmem(f->shown_text.p, f->shown_text.n, lines.p, lines.n) != NULL;
            if (was_shown && memmem(f->text.p, f->text.n, lines.p, lines.n) == NULL)
                return true;
        }
    }
    return false;
}

static bool is_no_file(struct st_recent_text text)
{
    return text.edits == 0 && text.saved == 0;
}

/* Strata has replaced a save by its merge. What that has added, the file may have had before. */
static bool is_merge(struct st_recent_change change)
{
    return change.arrived_ms != 0 && change.before.saved != 0;
}

static bool has_other_title(const struct st_file_facts *f)
{
    enum st_format format = st_format_of(f->path);
    return !st_str_equal(st_title_line(format, f->text), st_title_line(format, f->shown_text));
}

/* Two writers that begin a note may give it the same title. */
static void add_common_title(const struct st_file_facts *f, struct st_buf *out)
{
    struct st_str title = st_title_line(st_format_of(f->path), f->text);
    if (title.n > 0 && !has_other_title(f))
        st_buf_add_line(out, title);
}

static int judge(struct text_search *x, const struct st_buf *older, struct st_str newer,
                 struct st_nearest *out)
{
    struct st_nearest_texts texts = {x->f->path, st_buf_str(older), newer, x->f->text};
    return !older->failed && st_nearest_judge(&texts, out) ? STRATA_OK : st_lib_no_memory(x->t->s);
}

static bool is_nearer(enum st_nearness nearness)
{
    return nearness == ST_NEAR_OLDER || nearness == ST_NEAR_PERHAPS_OLDER ||
           nearness == ST_NEAR_EQUALS_OLDER;
}

/* The text before that arrival is the nearest one so far if the save also lacks all changes since, taken together.
 * May take `step`. */
static int try_text(struct text_search *x, struct st_recent_change change,
                    const struct st_buf *before, struct st_nearest *step)
{
    if (!x->is_first) {
        st_nearest_release(step);
        int code = judge(x, before, x->f->shown_text, step);
        if (code != STRATA_OK || !is_nearer(step->nearness))
            return code;
    }

    /* A text that has hidden a save lacks that save's lines, but nobody has removed them. With "a one" hidden by
     * "theirs a", the save "a one two" gives "theirs a one two". */
    bool is_hidden = change.before.saved != 0 && step->undoes_removal &&
                     st_tracked_was_saved(x->t, st_buf_str(before), x->f->shown.edits);
    if (is_hidden) {
        step->undoes_removal = false;
        st_buf_reset(&step->base);
        st_buf_add_str(&step->base, st_buf_str(before));
    }

    st_nearest_release(&x->seen->verdict);
    x->seen->verdict = *step;
    *step = (struct st_nearest){0};
    x->f->nearest = (struct st_nearest_facts){&x->seen->verdict, change.before.edits,
                                              change.before.saved, .arrived_ms = change.arrived_ms};
    return STRATA_OK;
}

/* The agent whose command finds a save is usually its writer, and knows a change that it has just made itself. */
static bool is_by_finder(const struct text_search *x, struct st_recent_change change)
{
    const struct st_tracked *t = x->t;
    const struct st_run *latest = st_document_run(&t->text, t->now.latest.id);
    bool is_latest = change.before.saved == 0 && change.before.edits + 1 == t->now.edits;
    return is_latest && latest != NULL && latest->replica == st_log_writer(&t->s->log).replica &&
           st_str_equal(latest->agent, st_str_of(t->s->agent));
}

/* Two writers often begin one daily note, so those are merged: "# Monday, - rent" arrives, "# Monday, - tea" is saved, and
 * the file gets both entries. Any other note may well be replaced on purpose, so it is only offered back. */
static bool is_second_daily_note(const struct text_search *x, size_t kept_count)
{
    const struct st_file_facts *f = x->f;
    if (!st_name_has_date(f->path) || st_format_of(f->path) == ST_FORMAT_JSON || kept_count > 0)
        return false;
    return x->is_first ||
           (st_text_has_prefix(f->shown_text, st_buf_str(&x->after)) && !has_other_title(f));
}

static int go_back(struct text_search *x, struct st_recent_change change, bool *goes_on)
{
    ST_AUTO(st_buf_release) struct st_buf before = st_buf_new();
    ST_AUTO(st_nearest_release) struct st_nearest step = {0};
    int code = st_tracked_read_recent_text(x->t, change.before, &before, goes_on);
    if (code != STRATA_OK || !*goes_on)
        return code;

    if (is_no_file(change.before))
        add_common_title(x->f, &before);
    struct st_str after = x->is_first ? x->f->shown_text : st_buf_str(&x->after);
    code = judge(x, &before, after, &step);
    if (code != STRATA_OK)
        return code;

    enum st_nearness nearness = step.nearness;
    bool is_unclear = nearness == ST_NEAR_PERHAPS_OLDER || nearness == ST_NEAR_NEITHER;
    if (is_unclear && is_by_finder(x, change)) {
        *goes_on = false;
        return STRATA_OK;
    }

    /* A text from before a line was added lacks it too, so a removal does not show what the writer has seen. Who
     * replaces the lines of a save of this machine is probably its writer. */
    bool is_arrival = change.arrived_ms != 0;
    bool is_seen = nearness == ST_NEAR_NEWER && step.shares_lines;
    bool ends_at_save = !is_arrival && is_unclear;
    *goes_on = (!is_seen || is_merge(change)) && !ends_at_save && nearness != ST_NEAR_EQUALS_OLDER;

    bool is_possible = !is_no_file(change.before) || is_second_daily_note(x, step.kept_count);
    if (is_arrival && is_possible && is_nearer(nearness))
        code = try_text(x, change, &before, &step);

    st_buf_release(&x->after);
    x->after = before;
    before = st_buf_new();
    x->is_first = false;
    return code;
}

int st_tracked_find_nearest(struct st_tracked *t, struct st_observation *seen,
                            struct st_file_facts *f)
{
    struct st_arrivals all = st_arrivals_of(t->e);
    f->seen_edits = f->shown.edits;
    if (!f->has_shown || all.change_count == 0 || st_stored_is_binary(f->text))
        return STRATA_OK;

    /* Whoever gets a lock or a key reads the files that it depends on afterwards. */
    struct st_grant_times grants = st_grant_marks_of_file(t->s, f->path);
    size_t first = 0;
    while (grants.read_ms != 0 && first < all.change_count &&
           all.changes[first].arrived_ms <= grants.read_ms)
        first++;
    if (first == all.change_count)
        return STRATA_OK;

    f->seen_edits = grants.read_ms != 0 ? all.changes[first].before.edits : 0;
    if (settles_conflict(&t->conflicts, f))
        return STRATA_OK;

    struct text_search x = {t, seen, f, st_buf_new(), .is_first = true};
    int code = STRATA_OK;
    bool goes_on = true;
    for (size_t i = all.change_count; code == STRATA_OK && goes_on && i-- > first;)
        code = go_back(&x, all.changes[i], &goes_on);

    if (code == STRATA_OK && first == 0)
        code = st_tracked_find_new_note(t, &all, &seen->note_gone, f);

    /* The holder may have read other files too. So only clear evidence speaks for another writer. */
    bool precedes_turn = f->nearest.verdict != NULL && f->nearest.arrived_ms <= grants.turn_ms;
    if (precedes_turn && f->nearest.verdict->nearness != ST_NEAR_OLDER)
        f->nearest = (struct st_nearest_facts){0};

    f->nearest.follows_offer = all.offer_count > 0;
    f->nearest.precedes_claim = f->nearest.arrived_ms <= grants.latest_ms;
    st_buf_release(&x.after);
    return code;
}
