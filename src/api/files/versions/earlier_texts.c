/*
 * earlier_texts.c - whether a tracked file had a text at some time. A fresh clone often has an
 * earlier text, and that is not an edit.
 *
 * Each edit changes the sum of the checksums of all lines. So one pass over what was ever there
 * tells after which edits the sum was that of the text; only those texts are put together and
 * compared.
 */
#include "api/files/versions/earlier_texts.h"

#include "api/files/versions/heads_merge.h"
#include "api/files/versions/known_lines.h"
#include "api/files/versions/save_sets.h"
#include "api/files/versions/save_texts.h"
#include "engine/markdown/text_edit.h"

#include <stdlib.h>
#include <sys/param.h>

/* Among so many of the newest saves, each one that has led to a merge costs that merge again. */
#define MERGES_SEARCHED_MAX 16
/* Of the lines that a commit removes, so many are looked up. Each costs a pass over the history. */
#define LINES_SEARCHED_MAX 64

/* The edit that removed a line; 0: none. */
static uint64_t line_end(const struct st_run *r, uint32_t line)
{
    struct st_cuts cuts = r->cuts;
    struct st_cut cut;
    uint64_t end = 0;
    while (st_cut_take(&cuts, &cut))
        if (cut.first <= line && line - cut.first < cut.count && (end == 0 || cut.edit < end))
            end = cut.edit;
    return end;
}

/* What each edit adds to the sum. */
static uint64_t *changes_of(const struct st_document *d, uint64_t edits)
{
    uint64_t *changes = calloc(edits + 1, sizeof *changes);
    for (size_t i = 0; changes != NULL && i < d->run_count; i++) {
        const struct st_run *r = &d->runs[i];
        for (uint32_t k = 0; !r->is_unrecorded && k < r->line_count; k++) {
            struct st_str line = st_run_line(r, k);
            uint64_t sum = st_checksum(line.p, line.n), end = line_end(r, k);
            if (r->edit <= edits)
                changes[r->edit] += sum;
            if (end != 0 && end <= edits)
                changes[end] -= sum;
        }
    }
    return changes;
}

/* The edits of a record arrive together, so no file ever had the text between two of them. */
static bool is_within_record(struct st_tracked *t, uint64_t edits)
{
    if (edits == t->now.edits || st_lib_begin(t->s) != STRATA_OK)
        return false;

    ST_AUTO(st_saves_release) struct st_saves h = st_saves_begin(t, t->now.edits);
    size_t age = st_saves_age_of_edit(&h, edits);
    bool is_within = st_saves_reach(&h, age) && h.list[age]->edits != edits;
    st_lib_end(t->s);
    return is_within;
}

/* A merged text may have lines that the CRDT lacks, so the sums do not find it. Raises *edits if it is later. */
static int find_among_merges(struct st_tracked *t, struct st_str text, uint64_t last,
                             uint64_t *edits)
{
    int code = st_lib_begin(t->s);
    if (code != STRATA_OK)
        return code;

    ST_AUTO(st_saves_release) struct st_saves h = st_saves_begin(t, last);
    for (size_t age = 0;
         age < MERGES_SEARCHED_MAX && st_saves_reach(&h, age) && h.list[age]->edits > *edits;
         age++) {
        struct st_save_set arrived = {age, age, NULL};
        bool is_merge = !st_sets_equal(st_saves_ancestry(&h, age), arrived);
        if (is_merge && st_str_equal(st_saves_merge(&h, arrived, NULL), text))
            *edits = h.list[age]->edits;
    }
    return st_lib_end_with(t->s, h.code);
}

int st_tracked_find(struct st_tracked *t, struct st_str text, uint64_t *edits)
{
    uint64_t last = t->now.edits;
    *edits = 0;
    int code = st_tracked_read_history(t);
    if (code != STRATA_OK)
        return code;

    uint64_t *changes = changes_of(&t->text, last), sum = 0, wanted = st_lines_sum(text);
    if (changes == NULL)
        return st_lib_no_memory(t->s);
    for (uint64_t i = 1; i <= last; i++)
        sum += changes[i];
    for (uint64_t i = last; code == STRATA_OK && *edits == 0 && i > 0; i--) {
        if (sum == wanted && !st_resets_lack_text(&t->resets, i) && !is_within_record(t, i)) {
            ST_AUTO(st_buf_release) struct st_buf was = st_buf_new();
            code = st_tracked_file_at(t, i, 0, &was);
            *edits = st_str_equal(st_buf_str(&was), text) ? i : 0;
        }
        sum -= changes[i];
    }
    free(changes);
    return code == STRATA_OK && *edits < last ? find_among_merges(t, text, last, edits) : code;
}

static bool has_text(struct st_saves *h, const struct st_save *save, struct st_str text,
                     uint64_t checksum)
{
    if (save->header.checksum != 0)
        return save->header.checksum == checksum || save->header.imported == checksum;

    ST_AUTO(st_buf_release) struct st_buf saved = st_saves_text_of(h, save->age);
    return st_str_equal(st_buf_str(&saved), text);
}

/* The last edit of the newest save after `after` that had the text, or that started from it as a merge; 0: none. */
static uint64_t find_among_saves(struct st_saves *h, struct st_str text, uint64_t after)
{
    uint64_t checksum = st_text_checksum(text);
    for (size_t age = 0; age < ST_SAVES_SEARCHED_MAX; age++) {
        const struct st_save *save = st_saves_get(h, age);
        if (save->edits <= after)
            break;
        if (has_text(h, save, text, checksum))
            return save->edits;
        if (save->header.parent_count > 1 && st_str_equal(st_saves_starting_text(h, age), text))
            return MAX(save->edits_before, after + 1);
    }
    return 0;
}

static struct st_found_version version_after(struct st_saves *h, uint64_t edits)
{
    const struct st_save *save = st_saves_get(h, st_saves_age_of_edit(h, edits));
    bool is_import = save->header.imported != 0;
    return (struct st_found_version){.edits = h->code == ST_OK ? edits : 0,
                                     .time_ms = save->time.ms,
                                     .replica = save->dot.writer.replica,
                                     .is_import = is_import,
                                     .is_merged_import = is_import && save->header.imported !=
                                                                          save->header.checksum};
}

struct st_found_version st_tracked_find_version(struct st_tracked *t, struct st_str text,
                                                uint64_t after)
{
    struct st_found_version version = {0};
    uint64_t edits = 0;
    (void)st_tracked_find(t, text, &edits);
    bool may_be_known = edits > 0 || t->merge.is_dropped || st_tracked_knows(t, text);
    if (!may_be_known || st_lib_begin(t->s) != STRATA_OK)
        return version;

    ST_AUTO(st_saves_release) struct st_saves h = st_saves_begin(t, t->now.edits);
    uint64_t saved = find_among_saves(&h, text, MAX(edits, after));
    if (MAX(edits, saved) > after)
        version = version_after(&h, MAX(edits, saved));
    st_lib_end(t->s);
    return version;
}

struct st_found_version st_tracked_first_version(struct st_tracked *t)
{
    if (t->now.edits == 0 || st_lib_begin(t->s) != STRATA_OK)
        return (struct st_found_version){0};

    ST_AUTO(st_saves_release) struct st_saves h = st_saves_begin(t, t->now.edits);
    struct st_found_version version = version_after(&h, 1);
    st_lib_end(t->s);
    return version;
}

/* Whether the line is shared, and only imports have ever removed it. */
static bool is_kept_by_writers(struct st_saves *h, const struct st_document *d, struct st_str line)
{
    bool is_shared = false;
    for (const struct st_run *r = d->runs; r < d->runs + d->run_count; r++) {
        for (uint32_t k = 0; k < r->line_count; k++) {
            if (!st_str_equal(st_line_without_comma(st_run_line(r, k)), line))
                continue;

            uint64_t end = line_end(r, k);
            if (end != 0 && !version_after(h, end).is_import)
                return false;
            is_shared |= end == 0;
        }
    }
    return is_shared;
}

bool st_tracked_lacks_removal(struct st_tracked *t, struct st_str from, struct st_str to)
{
    if (st_tracked_read_history(t) != STRATA_OK || st_lib_begin(t->s) != STRATA_OK)
        return false;

    ST_AUTO(st_saves_release) struct st_saves h = st_saves_begin(t, t->now.edits);
    struct st_map kept = {0};
    st_lines_tally(&kept, 0, to);

    bool lacks_removal = false;
    for (size_t searched = 0; from.n > 0 && !lacks_removal && searched < LINES_SEARCHED_MAX;) {
        struct st_str line = st_line_without_comma(st_take_until(&from, '\n'));
        if (st_map_get(&kept, 0, line) > 0)
            continue;
        lacks_removal = is_kept_by_writers(&h, &t->text, line);
        searched++;
    }
    st_lib_end(t->s);
    return st_map_release(&kept) && lacks_removal;
}

bool st_tracked_was_saved(struct st_tracked *t, struct st_str text, uint64_t after)
{
    return st_tracked_find_version(t, text, after).edits != 0;
}
