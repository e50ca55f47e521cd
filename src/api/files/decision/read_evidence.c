/*
 * read_evidence.c - the part of the decision that puts evidence of reads before the guess.
 *
 * If no program has read an arrival, the writer has not seen it. But a job that generates the file has
 * not started from the older text either. So the save must also continue that text.
 * A read proves nothing, because the reader may have been a search or a backup.
 *
 * Git also changes the file, and no update may have come between it and the save. Then only the saved
 * text can tell whether its writer has read Git's.
 */
#include "api/files/decision/read_evidence.h"

#include "api/files/decision/corrections.h"
#include "api/files/versions/stored_text.h"
#include "base/util/hash_map.h"

#include <sys/param.h>

enum { OLDER, SHOWN, SAVED, TEXTS, COUNTED = TEXTS };

/* What the save has done. The numbers count parts: lines, or the values of JSON. */
struct part_counts {
    size_t known, lacked;     /* of those that the arrival added */
    size_t revived, replaced; /* of those that it removed: the save has them, or has not */
    size_t kept, removed;     /* of the others */
    size_t added, corrected;  /* new ones; and those of them that resemble a lacked one */
    struct st_str last_lacked;
};

static struct st_str take_part(struct st_str *text, bool is_json)
{
    const char *separators = is_json ? "\n,{}[]" : "\n";
    size_t size = 0;
    while (size < text->n && strchr(separators, text->p[size]) == NULL)
        size++;

    struct st_str part = st_take_front(text, size);
    (void)st_take_front(text, MIN(text->n, 1));
    return st_line_trim(part);
}

static void index_parts(const struct st_str texts[TEXTS], bool is_json, struct st_map *parts)
{
    for (size_t i = 0; i < TEXTS; i++)
        for (struct st_str rest = texts[i]; rest.n > 0;)
            ++*st_map_at(parts, i, take_part(&rest, is_json));
}

/* --- an arrival ------------------------------------------------------------------------------- */

static void count_part(struct part_counts *c, struct st_str part, size_t older, size_t shown,
                       size_t saved)
{
    size_t common = MIN(older, shown);
    c->kept += MIN(common, saved);
    c->removed += common > saved;
    c->added += saved > MAX(older, shown);
    c->known += older == 0 && shown > 0 && saved > 0;
    c->lacked += shown > MAX(older, saved);
    c->revived += older > shown && saved > shown;
    c->replaced += older > shown && saved <= shown;

    /* A writer that extends a line knows it, perhaps from a prompt. New parts are counted last. */
    if (shown > MAX(older, saved))
        c->last_lacked = part;
    if (older + shown == 0 && c->lacked > 0) {
        c->known += st_extends_line(c->last_lacked, part);
        c->corrected +=
            st_corrects_line(c->last_lacked, part) || st_lines_share_label(c->last_lacked, part);
    }
}

static bool compare(const struct st_str texts[TEXTS], bool is_json, struct part_counts *out)
{
    struct st_map parts = {0};
    index_parts(texts, is_json, &parts);

    for (size_t i = 0; i < TEXTS; i++) {
        for (struct st_str rest = texts[i]; rest.n > 0;) {
            struct st_str part = take_part(&rest, is_json);
            if (part.n == 0 || st_map_get(&parts, COUNTED, part) != 0)
                continue;
            *st_map_at(&parts, COUNTED, part) = 1;
            count_part(out, part, st_map_get(&parts, OLDER, part), st_map_get(&parts, SHOWN, part),
                       st_map_get(&parts, SAVED, part));
        }
    }
    return st_map_release(&parts);
}

/* The access time says nothing about lines that had arrived before the last read. */
static bool keeps_only_unread(const struct st_file_facts *f, const struct st_guess *guess)
{
    for (const struct st_unseen_run *r = guess->runs; r < guess->runs + guess->count; r++)
        if (r->is_kept && st_document_run(f->shown_lines, r->id)->edit <= f->older_edits)
            return false;
    return f->is_unread;
}

static void explain_kept_lines(const struct st_file_facts *f, struct st_file_order *order)
{
    const char *words = "the save lacked lines that another writer had just added; they were kept";
    if (order->writer != NULL || keeps_only_unread(f, &order->guess))
        order->finding = words;
    else
        order->doubt = words;
}

bool st_decide_by_reads(const struct st_file_facts *f, struct st_file_order *order)
{
    if (order->guess.keeps_lines)
        explain_kept_lines(f, order);

    const struct st_save_base *base = &order->base;
    bool is_typed = base->kind == ST_BASE_SHOWN && !base->is_copy;
    if (f->older_edits == 0 || !is_typed || f->hold != ST_PROBLEM_NONE ||
        st_stored_is_binary(f->text))
        return true;

    struct part_counts c = {0};
    bool is_json = st_name_is_json(f->path);
    const struct st_str texts[TEXTS] = {f->older_text, f->shown_text, f->text};
    if (!compare(texts, is_json, &c))
        return false;

    /* A job replaces the very values that its last run replaced. Two entries of JSON can share values by chance. */
    bool lacks_entry =
        c.lacked > c.revived + c.replaced && (c.replaced == 0 || c.kept > c.replaced + c.removed);
    bool undoes_arrival = c.replaced == 0 && c.lacked + c.revived > 0;
    bool knows_arrival = c.known > 0 && (!is_json || c.known >= c.lacked);
    /* The older text without any change is how a writer sets a status back. */
    bool edits_older = c.added + c.removed > 0 && c.kept + c.revived >= c.removed;
    /* But a writer whose last save was merged has never seen the value that it would set back. */
    bool repeats_own = f->is_older_own && c.revived > 0 && c.added + c.removed == 0;
    bool is_stale =
        (lacks_entry || undoes_arrival) && (edits_older || repeats_own) && !knows_arrival;

    /* In text, the guess drops lines with a passage that is rewritten, which is routine. */
    bool is_rewrite = !is_json && (knows_arrival || c.removed + c.replaced > 0);
    bool may_be_accident = (c.added > 0 || f->is_unread) && !is_rewrite;
    if (lacks_entry && may_be_accident)
        order->asks = ST_ASKS_IF_ENTRY_IS_LOST;

    if (is_stale && c.lacked > 0 && f->is_unread) {
        order->base.edits = f->older_edits;
        if (f->is_older_own)
            order->base.own_text = f->older_text;
        order->reason = "nobody has read what arrived since";
        if (order->finding == NULL)
            order->finding = "the save lacked a change that nobody here had read; it was kept";
    } else if (is_stale && c.lacked == 0 && c.added > 0) {
        order->asks = ST_ASKS_ALWAYS;
        order->doubt = "the save had lines that another writer had just removed; they are back";
    }
    return true;
}

/* --- a text of Git ---------------------------------------------------------------------------- */

/* Whether the save has none of the newer text's changes, and does more than undo or correct those. After a pull,
 * a save that only removes lines counts as written, as it does after an arrival. */
static bool ignores_newer(const struct part_counts *c, bool is_pull)
{
    bool edits_older = c->added > 0 || (c->removed > 0 && !is_pull);
    return c->lacked > c->corrected && edits_older && c->known == 0 && c->replaced == 0;
}

/* Whether it has most of the newer text's changes, as after `git stash pop`. */
static bool continues_newer(const struct part_counts *c)
{
    return c->known > c->lacked || (c->lacked == 0 && c->replaced > c->revived);
}

bool st_decide_by_git(const struct st_file_facts *f, struct st_file_order *order)
{
    const struct st_git_facts *git = &f->git;
    bool is_witnessed = order->base.kind == ST_BASE_MARKED && order->writer != NULL &&
                        st_file_mark_is_of_call(order->writer);
    if (git->step == ST_GIT_NONE || f->shared == ST_SHARED_NONE ||
        (git->step == ST_GIT_MAYBE_BACK && is_witnessed))
        return true;

    bool is_forward = git->step == ST_GIT_FORWARD || git->step == ST_GIT_MAYBE_FORWARD;
    struct st_str older = is_forward ? git->own_text : git->text;
    struct st_str newer = is_forward ? git->text : git->own_text;
    const struct st_str texts[TEXTS] = {older, newer, f->text};
    struct part_counts c = {0};
    if (!compare(texts, st_name_is_json(f->path), &c))
        return false;

    /* The writer of a binary file replaces it whole, so its content tells nothing. */
    bool has_had_newer = git->step == ST_GIT_FORWARD || git->step == ST_GIT_MAYBE_BACK;
    bool is_in_doubt =
        has_had_newer && ignores_newer(&c, is_forward) && !st_stored_is_binary(f->text);
    bool starts_from_newer = has_had_newer ? !is_in_doubt : continues_newer(&c);
    struct st_str base = starts_from_newer ? newer : older;
    if (is_in_doubt) {
        order->doubt = is_forward
                           ? "the save lacked lines that a pull had just brought; they were kept"
                           : "the save lacked all uncommitted lines, which Git may have removed; "
                             "they were kept";
    }

    /* The merge brings back what Git has taken away. The writer may not want that, or may have removed it itself. */
    bool undoes_step = git->step == ST_GIT_BACK && !starts_from_newer && c.lacked + c.revived > 0;
    if (undoes_step)
        order->doubt = "the save lacked changes that Git may have undone; they were kept";

    bool is_usual = f->has_shown && f->hold == ST_PROBLEM_NONE && st_str_equal(base, f->shown_text);
    if (is_usual)
        return true;
    order->base = (struct st_save_base){ST_BASE_GIT, .form = f->now.form, .own_text = base};
    order->reason = "it was edited after Git had written it";
    return true;
}
