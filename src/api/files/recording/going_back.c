/* going_back.c - see going_back.h. */
#include "api/files/recording/going_back.h"

#include "api/facts/facts.h"
#include "api/files/recording/content.h"
#include "api/files/recording/gate.h"
#include "api/files/recording/presence_write.h"
#include "api/files/recording/rebase.h"
#include "api/files/versions/collecting.h"
#include "api/files/versions/common_entries.h"
#include "api/files/versions/file_kind.h"
#include "api/files/versions/heads_merge.h"
#include "api/files/versions/line_words.h"
#include "api/files/versions/merge_sides.h"
#include "api/files/versions/save_sets.h"
#include "api/files/versions/save_texts.h"
#include "api/files/versions/save_write.h"
#include "engine/merge/json_scan.h"

/* The change from `with` to `without` takes the undone saves back. */
struct inverse {
    struct st_saves saves; /* lends the rest */
    struct st_str with, without;
    struct st_author earlier_author, present_author;
    uint64_t undone_ms;
};

static void inverse_release(struct inverse *inverse)
{
    st_saves_release(&inverse->saves);
}

/* --- the inverse, from the graph of saves ----------------------------------------------------- */

static size_t count_removed_lines(struct st_saves *h, size_t age)
{
    const struct st_save *save = st_saves_get(h, age);
    bool has_cuts = false;
    for (size_t i = save->header.merge_edit_count; i < save->count; i++)
        has_cuts |= save->list[i].cuts.n > 0;
    if (!has_cuts || save->is_repair)
        return 0;

    ST_AUTO(st_buf_release) struct st_buf after = st_saves_text_of(h, age);
    size_t count = 0;
    bool is_counted =
        st_lines_count_lacking(st_saves_starting_text(h, age), st_buf_str(&after), &count);
    st_saves_check(h, is_counted ? ST_OK : ST_NO_MEMORY);
    return count;
}

/* A file may be deleted and written again between two updates. Then no save says that it is new, but one removes more
 * lines than any edit of the old file. SIZE_MAX: there is none. */
static size_t find_recreating_save(struct st_saves *h, size_t oldest)
{
    size_t found = SIZE_MAX, most_removed = 0;
    for (size_t age = oldest + 1; age-- > 0;) {
        if ((st_saves_get(h, age)->header.flags & ST_SAVE_ANEW) != 0)
            return age;

        size_t removed = count_removed_lines(h, age);
        if (removed > most_removed) {
            found = age;
            most_removed = removed;
        }
    }
    return found;
}

/* The merge with a removal may have dropped concurrent changes, so their saves are added to `kept`. But two replicas
 * may empty a file at the same time, and then neither may keep the other from being undone. */
static struct st_save_set with_concurrent_saves(struct st_saves *h, size_t removal,
                                                struct st_save_set kept)
{
    size_t removed = count_removed_lines(h, removal);
    for (size_t age = st_saves_ancestry(h, removal).end + 1; age-- > 0;) {
        if (age == removal || st_set_has(kept, age) || !st_saves_reach(h, age))
            continue;

        bool are_ancestors_kept =
            st_sets_equal(st_saves_union(h, kept, st_saves_ancestors(h, age)), kept);
        if (are_ancestors_kept && count_removed_lines(h, age) <= removed / 2)
            kept = st_saves_union(h, kept, st_saves_ancestry(h, age));
    }
    return kept;
}

static void find_inverse(struct st_undone undone, struct inverse *out)
{
    struct st_saves *h = &out->saves;
    if (undone.edits_before >= h->edits)
        return;

    size_t first = st_saves_age_of_edit(h, undone.edits_before + 1);
    if (undone.kind == ST_UNDONE_DELETION)
        first = find_recreating_save(h, first);
    if (first == SIZE_MAX)
        return;

    struct st_save_set kept = st_saves_ancestors(h, first);
    if (undone.kind != ST_UNDONE_JOIN)
        kept = with_concurrent_saves(h, first, kept);
    out->undone_ms = st_saves_get(h, first)->time.ms;
    out->without = st_saves_merge(h, kept, NULL);
    out->earlier_author = st_save_author(st_saves_get(h, kept.first));
    out->present_author = st_save_author(st_saves_get(h, 0));

    /* The text of a deletion is empty, so the lines of a new file stay. */
    if (undone.kind == ST_UNDONE_DELETION)
        return;
    struct st_save_set last = st_saves_ancestry(h, st_saves_age_of_edit(h, undone.edits_after));
    out->with = st_saves_merge(h, st_saves_union(h, kept, last), NULL);
}

static int read_inverse(struct st_tracked *t, struct st_undone undone, struct inverse *out)
{
    int code = st_lib_begin(t->s);
    if (code != STRATA_OK)
        return code;

    out->saves = st_saves_begin(t, t->now.edits);
    find_inverse(undone, out);
    return st_lib_end_with(t->s, out->saves.code);
}

/* --- merging it with the present text --------------------------------------------------------- */

static struct st_str replace_start(struct st_saves *h, struct st_str text, size_t size,
                                   struct st_str start)
{
    struct st_buf out = st_buf_new();
    st_buf_add_str(&out, start);
    st_buf_add_str(&out, st_text_from(text, size));
    return st_saves_keep(h, &out);
}

/* The merge would keep a replaced title for the lines that return below it. So the inverse gets the present title. */
static void follow_title(struct inverse *inverse, enum st_format format, struct st_str now)
{
    struct st_str old = st_title_line(format, inverse->with), new = st_title_line(format, now);
    if (old.n == 0 || new.n == 0 || !st_str_equal(old, st_title_line(format, inverse->without)))
        return;
    inverse->with = replace_start(&inverse->saves, inverse->with, old.n, new);
    inverse->without = replace_start(&inverse->saves, inverse->without, old.n, new);
}

enum listed_conflicts { LIST_NONE, LIST_WHOLE_FILE, LIST_ALL };

/* Where both have changed an entry, the present one stays. If the texts cannot be merged at all, the earlier one
 * stands, since the operator has asked for it. Adds the conflicts to those of the file. */
static int merge_inverse(struct st_tracked *t, struct st_undone undone,
                         enum listed_conflicts listed, struct st_buf *out)
{
    ST_AUTO(inverse_release) struct inverse inverse = {.with = ST_STR(""), .without = ST_STR("")};
    int code = read_inverse(t, undone, &inverse);
    if (code != STRATA_OK)
        return code;

    ST_AUTO(st_buf_release) struct st_buf now = st_buf_new(), base = st_buf_new();
    st_document_text(&t->text, &now);
    follow_title(&inverse, st_format_of(t->entity), st_buf_str(&now));
    struct st_merge_input input = {.format = st_format_of(t->entity),
                                   .texts = {inverse.with, inverse.without, st_buf_str(&now)},
                                   .rules = st_tracked_rules(t)};
    input.unit = st_stored_merge_unit(st_tracked_name(t), st_tracked_is_whole(t), input.texts);
    st_base_with_common_entries(&input, &base);

    /* Broken JSON has no entries that could stay. */
    bool is_broken = input.format == ST_FORMAT_JSON && st_json_lax_valid(inverse.without) &&
                     !st_json_lax_valid(st_buf_str(&now));
    input.texts[ST_BASE] = st_buf_str(is_broken ? &now : &base);
    ST_AUTO(st_merged_release) struct st_merged merged = st_text_merge(&input);
    bool is_rejected = merged.rejection != NULL;
    st_buf_add_str(out, is_rejected ? inverse.without : merged.text);
    if (inverse.saves.code != ST_OK || now.failed || base.failed || merged.failed || out->failed)
        return st_lib_no_memory(t->s);

    if (listed != LIST_NONE)
        t->save.undone_ms = inverse.undone_ms;

    struct st_merge_side earlier = {inverse.earlier_author, inverse.without,
                                    .base = st_buf_str(&base)};
    struct st_merge_side present = {inverse.present_author, st_buf_str(&now),
                                    .base = st_buf_str(&base)};
    if (is_rejected && listed != LIST_NONE)
        return st_tracked_merge_sides(t, (struct st_merge_side[]){present, earlier}, &t->conflicts,
                                      out);
    if (merged.conflict_count > 0 && listed == LIST_ALL)
        return st_tracked_merge_sides(t, (struct st_merge_side[]){earlier, present}, &t->conflicts,
                                      out);
    return STRATA_OK;
}

int st_tracked_preview_undo(struct st_tracked *t, struct st_undone undone, struct st_buf *out)
{
    return merge_inverse(t, undone, LIST_NONE, out);
}

/* --- recording -------------------------------------------------------------------------------- */

struct file_traits {
    unsigned form;
    bool is_executable;
};

/* An archive with that time may be missing. The lines matter more, so then the present traits stay. */
static struct file_traits traits_as_of(struct st_tracked *t, uint64_t as_of_ms)
{
    struct file_traits traits = {t->now.form, t->is_executable};
    if (as_of_ms == 0 || st_lib_begin(t->s) != STRATA_OK)
        return traits;

    strata_attribute then;
    if (st_history_as_of(t->s, t->entity, ST_DOCUMENT_FORM, as_of_ms, &then) == ST_OK)
        traits.form = then.shown != NULL ? st_form_read(st_str_of(then.shown->value)) : 0;
    if (st_history_as_of(t->s, t->entity, ST_DOCUMENT_MODE, as_of_ms, &then) == ST_OK)
        traits.is_executable = then.present;

    /* A save's bit is recorded a moment after its text. So the exact time of a save takes no bit away. */
    struct st_past_op last;
    uint64_t edits;
    enum st_code got = st_history_edit_until(t->s, t->entity, as_of_ms, &last, &edits);
    if (got == ST_OK && edits > 0 && last.record.time.ms == as_of_ms)
        traits.is_executable |= t->is_executable;
    st_lib_end(t->s);
    return traits;
}

static void collect_file(struct st_tracked *t, struct st_str lines, struct file_traits traits)
{
    t->author = t->s->agent;
    st_tracked_collect_text(t, lines);
    if (traits.form != t->now.form)
        st_tracked_reform(t, traits.form);
    if (traits.is_executable != t->is_executable)
        st_tracked_collect_mode(t, traits.is_executable);
    if (t->presence.deletion_count > 0)
        st_tracked_create(t);
}

/* Any other save may build on one version of a whole file, so only going back before them all ends that conflict. */
static void close_later_file_conflicts(struct st_tracked *t, uint64_t as_of_ms)
{
    for (size_t i = 0; as_of_ms != 0 && i < t->conflicts.count; i++) {
        struct st_conflict *c = t->conflicts.list[i];
        const struct st_version *earliest = &c->versions[0];
        c->is_closed |= c->kind == ST_CONFLICT_FILE && earliest->author.time_ms > as_of_ms;
    }
}

void st_tracked_collect_past(struct st_tracked *t, struct st_str lines, uint64_t as_of_ms)
{
    collect_file(t, lines, traits_as_of(t, as_of_ms));
    close_later_file_conflicts(t, as_of_ms);

    /* The past text must stay exact, so the conflicts follow a copy of it. */
    ST_AUTO(st_buf_release) struct st_buf copy = st_buf_new();
    st_buf_add_str(&copy, lines);
    t->failed |= st_tracked_follow_conflicts(t, &copy) != STRATA_OK;
}

int st_tracked_put_back(struct st_tracked *t, struct st_str lines, uint64_t as_of_ms)
{
    st_tracked_collect_past(t, lines, as_of_ms);
    return st_tracked_apply(t);
}

int st_tracked_undo(struct st_tracked *t, struct st_undone undone)
{
    /* Whoever changed an entry after a join has seen it, so that needs no question. */
    bool is_join = undone.kind == ST_UNDONE_JOIN;
    ST_AUTO(st_buf_release) struct st_buf lines = st_buf_new();
    int code = merge_inverse(t, undone, is_join ? LIST_WHOLE_FILE : LIST_ALL, &lines);
    if (code == STRATA_OK && is_join)
        code = st_tracked_follow_conflicts(t, &lines);
    if (code != STRATA_OK)
        return code;

    /* No removal sets the bit, so a present one is a later change. */
    struct file_traits traits = traits_as_of(t, undone.before_ms);
    traits.is_executable |= t->is_executable;
    collect_file(t, st_buf_str(&lines), traits);
    return st_tracked_apply_past(t);
}
