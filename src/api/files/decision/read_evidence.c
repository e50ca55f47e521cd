/*
 * read_evidence.c - the part of the decision that puts evidence of reads before the guess.
 *
 * If no program has read an arrival, the writer has not seen it. But a job that generates the file has
 * not started from the older text either. So the save must also continue that text.
 * A read proves nothing, because the reader may have been a search or a backup.
 *
 * A pull also changes the file, and no update may have come between it and the save. Then only the saved
 * text can tell whether its writer has read the pulled one.
 */
#include "api/files/decision/read_evidence.h"

#include "api/files/decision/corrections.h"
#include "api/files/versions/stored_text.h"
#include "base/util/hash_map.h"

#include <sys/param.h>

enum { OLDER, SHOWN, SAVED, PULLED, SHARED, TEXTS, COUNTED = TEXTS };

/* What the save has done. The numbers count parts: lines, or the values of JSON. */
struct part_counts {
    size_t known, lacked;     /* of those that the arrival added */
    size_t revived, replaced; /* of those that it removed: the save has them, or has not */
    size_t kept, removed;     /* of the others */
    size_t added;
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
    if (older + shown == 0 && c->lacked > 0)
        c->known += st_extends_line(c->last_lacked, part);
}

static bool compare(const struct st_file_facts *f, bool is_json, struct part_counts *out)
{
    const struct st_str texts[TEXTS] = {f->older_text, f->shown_text, f->text};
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

bool st_decide_by_reads(const struct st_file_facts *f, struct st_file_order *order)
{
    if (order->guess.keeps_lines && !f->is_unread && order->writer == NULL)
        order->asks = ST_ASKS_ALWAYS;

    const struct st_save_base *base = &order->base;
    bool is_typed = base->kind == ST_BASE_SHOWN && !base->is_merged && !base->is_copy;
    if (f->older_edits == 0 || !is_typed || f->hold != ST_PROBLEM_NONE ||
        st_stored_is_binary(f->text))
        return true;

    struct part_counts c = {0};
    bool is_json = st_name_is_json(f->path);
    if (!compare(f, is_json, &c))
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
    if (lacks_entry && may_be_accident && order->asks == ST_ASKS_NEVER)
        order->asks = ST_ASKS_IF_ENTRY_IS_LOST;

    if (is_stale && c.lacked > 0 && f->is_unread) {
        order->base.edits = f->older_edits;
        if (f->is_older_own)
            order->base.own_text = f->older_text;
        order->reason = "nobody has read what arrived since";
        if (order->doubt == NULL)
            order->doubt = "the save lacked a change that nobody here had read; it was kept";
    } else if (is_stale && c.lacked == 0 && c.added > 0) {
        order->asks = ST_ASKS_ALWAYS;
        order->doubt = "the save had lines that another writer had just removed; they are back";
    }
    return true;
}

/* --- a pull ----------------------------------------------------------------------------------- */

/* How the save relates to the changes of the pull. */
struct pull_evidence {
    bool lacks_addition, undoes_removal; /* that the shared text still has */
    bool has_outdated_change;            /* the shared text has replaced or undone it since */
    bool has_later_part; /* of the shared text, so the merge driver has written the file */
};

static void weigh_part(const struct st_map *parts, struct st_str part, struct pull_evidence *e)
{
    size_t shown = st_map_get(parts, SHOWN, part);
    size_t saved = st_map_get(parts, SAVED, part);
    size_t pulled = st_map_get(parts, PULLED, part);
    size_t shared = st_map_get(parts, SHARED, part);

    e->lacks_addition |= MIN(pulled, shared) > MAX(shown, saved);
    e->undoes_removal |= MAX(pulled, shared) < MIN(shown, saved);
    e->has_outdated_change |= MIN(pulled, saved) > MAX(shown, shared);
    e->has_outdated_change |= MAX(pulled, saved) < MIN(shown, shared);
    e->has_later_part |= MIN(shared, saved) > pulled;
}

static bool weigh_pull(const struct st_file_facts *f, struct pull_evidence *out)
{
    const struct st_str texts[TEXTS] = {[SHOWN] = f->shown_text,
                                        [SAVED] = f->text,
                                        [PULLED] = f->pull.text,
                                        [SHARED] = f->pull.shared_text};
    bool is_json = st_name_is_json(f->path);
    struct st_map parts = {0};
    index_parts(texts, is_json, &parts);

    for (size_t i = 0; i < TEXTS; i++) {
        for (struct st_str rest = texts[i]; rest.n > 0;) {
            struct st_str part = take_part(&rest, is_json);
            if (part.n > 0)
                weigh_part(&parts, part, out);
        }
    }
    return st_map_release(&parts);
}

bool st_decide_by_pull(const struct st_file_facts *f, struct st_file_order *order)
{
    bool is_unmarked_edit = order->action == ST_ACTION_RECORD && order->base.is_merged;
    bool is_set_back = order->action == ST_ACTION_SHOW && f->disk == ST_DISK_UNCHANGED;
    if (f->pull.text.n == 0 || !(is_unmarked_edit || is_set_back))
        return true;

    struct pull_evidence e = {0};
    if (!weigh_pull(f, &e))
        return false;

    /* From the shown text, an outdated change would count as the writer's, and defeat the later edit. */
    if (f->pull.is_next_text && e.has_outdated_change && !e.has_later_part) {
        order->base.own_text = f->pull.text;
        order->base.is_merged = false;
        order->reason = "it was edited after a pull that lags";
    }

    if (e.lacks_addition || (e.undoes_removal && f->pull.is_next_text)) {
        order->asks = ST_ASKS_ALWAYS;
        order->doubt = "the save lacked a change that a pull had just brought";
    }
    return true;
}
