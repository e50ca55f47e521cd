/*
 * late_saves.c - finds a save that may come from a text older than the guess (guess.c) allows for.
 *
 * An editor can keep a text for days. Its save then lacks the newest entries of the other replicas, and adds one.
 * A deliberate edit can have the same bytes. So the result never changes the text, and only leads to a question.
 */
#include "api/files/decision/late_saves.h"

#include "api/files/decision/corrections.h"
#include "api/files/list/file_list.h"
#include "base/util/hash_map.h"
#include "base/util/text_scan.h"
#include "engine/markdown/text_edit.h"
#include "engine/merge/line_merge.h"
#include "engine/privacy/file_names.h"

#include <stdlib.h>
#include <sys/param.h>

/* Both writers may have changed a line such as "updated: DATE". More than that is a rewrite. */
#define REPLACED_LINES_MAX 1

/* The scopes of `lines`. A line is EXCUSED if it has moved to another file, or is a version of a conflict. */
enum { SHOWN, SAVED, EXCUSED };

/* What the save has of the lines that one edit added. */
struct edit_fate {
    size_t kept, missing;
    bool lacks_first_line;
    bool is_foreign;
};

struct late_save {
    const struct st_guess_facts *facts;
    struct st_map lines;     /* how often each text has a line */
    uint64_t certain;        /* the writer has surely seen so many edits */
    uint64_t base;           /* and the save suggests so many */
    struct edit_fate *fates; /* one for all certain edits, then one for each later edit */
    size_t added;            /* lines */
    struct st_str first_added[ST_CORRECTION_REACH];
    bool has_old_arrival, has_import; /* among the later edits */
};

static bool is_foreign(const struct st_guess_facts *facts, const struct st_run *r)
{
    uint64_t edits = facts->shown->edits;
    bool is_received = r->replica != facts->replica || r->edit + facts->received_edits > edits;
    return is_received && r->edit <= edits;
}

/* Every reader had the first edit, and a hook proves more. Nothing is known before the horizon. */
static uint64_t last_certain_edit(const struct st_guess_facts *facts)
{
    return MAX(MAX(1, facts->shown->horizon), facts->finder_has_read);
}

/* The guess covers neither an old edit, nor a commit that this replica has imported under its own name. */
static void find_arrivals(struct late_save *save)
{
    const struct st_guess_facts *facts = save->facts;
    const struct st_document *shown = facts->shown;
    for (const struct st_run *r = shown->runs; r < shown->runs + shown->run_count; r++) {
        if (!is_foreign(facts, r) || r->edit <= save->certain)
            continue;
        save->has_old_arrival |= r->time.ms + ST_RECENT_MS < facts->time_ms;
        save->has_import |= r->replica == facts->replica;
    }
}

static struct edit_fate *fate_of(const struct late_save *save, uint64_t edit)
{
    return &save->fates[edit > save->certain ? edit - save->certain : 0];
}

static bool is_unseen(const struct late_save *save, uint64_t edit)
{
    bool is_later = edit > save->base && edit <= save->facts->shown->edits;
    return is_later && fate_of(save, edit)->is_foreign;
}

/* --- counting lines --------------------------------------------------------------------------- */

/* A new entry of JSON gives its neighbour a comma, which is no change. */
static size_t count_of(const struct late_save *save, uint64_t scope, struct st_str line)
{
    return st_map_get(&save->lines, scope, st_line_without_comma(line));
}

static size_t count_line(struct late_save *save, uint64_t scope, struct st_str line)
{
    return ++*st_map_at(&save->lines, scope, st_line_without_comma(line));
}

static void count_texts(struct late_save *save)
{
    const struct st_document *shown = save->facts->shown;
    for (const struct st_span *s = shown->spans; s < shown->spans + shown->span_count; s++)
        for (uint32_t k = s->first; k < s->first + s->count; k++)
            count_line(save, SHOWN, st_run_line(&shown->runs[s->run], k));

    for (struct st_str rest = save->facts->text; rest.n > 0;) {
        struct st_str line = st_take_until(&rest, '\n');
        bool is_added = line.n > 0 && count_line(save, SAVED, line) > count_of(save, SHOWN, line);
        if (is_added && save->added < ST_CORRECTION_REACH)
            save->first_added[save->added] = line;
        save->added += is_added;
    }

    for (struct st_str rest = save->facts->moved; rest.n > 0;)
        count_line(save, EXCUSED, st_take_until(&rest, '\n'));
    for (struct st_str rest = save->facts->contested; rest.n > 0;)
        count_line(save, EXCUSED, st_take_until(&rest, '\n'));
}

static bool is_missing(const struct late_save *save, struct st_str line)
{
    bool is_fewer = count_of(save, SAVED, line) < count_of(save, SHOWN, line);
    return line.n > 0 && is_fewer && count_of(save, EXCUSED, line) == 0;
}

/* A line that recurs, such as a separator, does not show which of its entries the save has. */
static void note_shown_line(struct late_save *save, const struct st_run *r, struct st_str line)
{
    struct edit_fate *fate = fate_of(save, r->edit);
    if (is_missing(save, line)) {
        fate->lacks_first_line |= fate->kept == 0;
        fate->missing++;
    } else if (line.n > 0 && count_of(save, SHOWN, line) == 1) {
        fate->kept++;
    }
}

static void find_fates(struct late_save *save)
{
    const struct st_document *shown = save->facts->shown;
    for (const struct st_run *r = shown->runs; r < shown->runs + shown->run_count; r++)
        if (is_foreign(save->facts, r))
            fate_of(save, r->edit)->is_foreign = true;

    for (const struct st_span *s = shown->spans; s < shown->spans + shown->span_count; s++)
        for (uint32_t k = s->first; k < s->first + s->count; k++)
            note_shown_line(save, &shown->runs[s->run], st_run_line(&shown->runs[s->run], k));

    /* Two entries can share all but their first line. A writer who also has that has seen the edit, and all
     * earlier ones. */
    for (uint64_t edit = save->certain + 1; edit <= shown->edits; edit++) {
        const struct edit_fate *fate = fate_of(save, edit);
        if (fate->is_foreign && fate->kept > fate->missing && !fate->lacks_first_line)
            save->base = edit;
    }
}

/* --- the result ------------------------------------------------------------------------------- */

/* Of the lines that the unseen edits removed. */
struct removals {
    size_t revived;  /* the save has them */
    size_t replaced; /* it has not */
};

static void count_removals(const struct late_save *save, const struct st_run *r,
                           struct removals *out)
{
    struct st_cuts cuts = r->cuts;
    for (struct st_cut cut; st_cut_take(&cuts, &cut);) {
        for (uint32_t k = 0; is_unseen(save, cut.edit) && k < cut.count; k++) {
            struct st_str line = st_run_line(r, cut.first + k);
            size_t saved = count_of(save, SAVED, line);
            out->revived += saved > count_of(save, SHOWN, line);
            out->replaced += saved == 0 && line.n > 0;
        }
    }
}

static bool edits_older_text(const struct late_save *save)
{
    const struct st_document *shown = save->facts->shown;
    struct removals removals = {0};
    for (const struct st_run *r = shown->runs; r < shown->runs + shown->run_count; r++)
        if (!is_unseen(save, r->edit))
            count_removals(save, r, &removals);

    size_t lacked = 0, kept = 0, removed = 0;
    for (uint64_t edit = save->certain; edit <= shown->edits; edit++) {
        const struct edit_fate *fate = fate_of(save, edit);
        if (is_unseen(save, edit)) {
            lacked += fate->missing;
        } else {
            kept += fate->kept;
            removed += fate->missing;
        }
    }

    /* Whoever has just pulled often tidies up. So a changed line is no new entry then. */
    size_t changed = save->has_old_arrival ? 0 : removed;
    bool lacks_entry = lacked > removals.revived + removals.replaced;
    bool adds_entry = save->added > removals.revived + changed;
    bool keeps_most = kept >= removed + removals.replaced;
    bool is_rewrite = removals.replaced > REPLACED_LINES_MAX || !keeps_most;
    return lacks_entry && adds_entry && !is_rewrite;
}

static bool has_correction(const struct late_save *save, struct st_str line)
{
    bool has_rows = st_name_has_extension(save->facts->path, "jsonl ndjson csv");
    for (size_t i = 0; i < MIN(save->added, ST_CORRECTION_REACH); i++) {
        struct st_str added = save->first_added[i];
        if (has_rows ? st_corrects_row(line, added) : st_corrects_line(line, added))
            return true;
    }
    return false;
}

static bool only_corrects(const struct late_save *save)
{
    const struct st_document *shown = save->facts->shown;
    for (const struct st_span *s = shown->spans; s < shown->spans + shown->span_count; s++) {
        const struct st_run *r = &shown->runs[s->run];
        for (uint32_t k = s->first; is_unseen(save, r->edit) && k < s->first + s->count; k++)
            if (is_missing(save, st_run_line(r, k)) && !has_correction(save, st_run_line(r, k)))
                return false;
    }
    return true;
}

static struct st_str first_lacked_line(const struct late_save *save)
{
    const struct st_document *shown = save->facts->shown;
    for (const struct st_span *s = shown->spans; s < shown->spans + shown->span_count; s++) {
        const struct st_run *r = &shown->runs[s->run];
        for (uint32_t k = s->first; is_unseen(save, r->edit) && k < s->first + s->count; k++)
            if (is_missing(save, st_run_line(r, k)))
                return st_run_line(r, k);
    }
    return ST_STR("");
}

static bool is_key_in_older_line(const struct late_save *save, struct st_str line)
{
    const struct st_document *shown = save->facts->shown;
    enum st_format format = st_format_of(save->facts->path);
    for (const struct st_span *s = shown->spans; s < shown->spans + shown->span_count; s++) {
        const struct st_run *r = &shown->runs[s->run];
        for (uint32_t k = s->first; !is_unseen(save, r->edit) && k < s->first + s->count; k++)
            if (st_lines_share_key(format, line, st_run_line(r, k)))
                return true;
    }
    return false;
}

bool st_decide_late_save(const struct st_guess_facts *facts, struct st_file_order *order)
{
    uint64_t certain = last_certain_edit(facts);
    struct late_save save = {facts, .certain = certain, .base = certain};
    find_arrivals(&save);
    if (!save.has_old_arrival && !save.has_import)
        return true;

    save.fates = calloc(facts->shown->edits - certain + 1, sizeof *save.fates);
    if (save.fates == NULL)
        return false;

    count_texts(&save);
    find_fates(&save);
    if (edits_older_text(&save)) {
        order->late_base = save.base;
        order->lacks_recurring_key = is_key_in_older_line(&save, first_lacked_line(&save));
        if (!only_corrects(&save))
            order->asks = MAX(order->asks, ST_ASKS_IF_ENTRY_IS_LOST);
    }
    free(save.fates);
    return st_map_release(&save.lines);
}
