/* known_lines.c - compares a text with all lines that a tracked file has ever had. */
#include "api/files/versions/known_lines.h"

#include "api/files/versions/earlier_texts.h"
#include "api/files/versions/presence.h"
#include "api/files/versions/stored_bytes.h"
#include "engine/markdown/text_edit.h"

#include <stdlib.h>
#include <sys/param.h>

size_t st_line_sums_count(const struct st_line_sums *s, uint64_t sum, size_t *first)
{
    size_t low = 0, high = s->count;
    while (low < high) {
        size_t middle = low + (high - low) / 2;
        if (s->list[middle] < sum)
            low = middle + 1;
        else
            high = middle;
    }
    while (high < s->count && s->list[high] == sum)
        high++;
    *first = low;
    return high - low;
}

bool st_line_sums_have(const struct st_line_sums *s, struct st_str line)
{
    uint64_t sum = st_checksum(line.p, line.n);
    return bsearch(&sum, s->list, s->count, sizeof sum, st_compare_u64) != NULL;
}

bool st_line_sums_of_runs(const struct st_document *d, struct st_line_sums *out)
{
    *out = (struct st_line_sums){malloc((d->line_count + 1) * sizeof *out->list), 0};
    for (size_t i = 0; out->list != NULL && i < d->run_count; i++)
        for (uint32_t k = 0; k < d->runs[i].line_count; k++) {
            struct st_str line = st_run_line(&d->runs[i], k);
            out->list[out->count++] = st_checksum(line.p, line.n);
        }
    if (out->list != NULL)
        qsort(out->list, out->count, sizeof *out->list, st_compare_u64);
    return out->list != NULL;
}

bool st_tracked_knows(struct st_tracked *t, struct st_str text)
{
    struct st_line_sums ever = {0};
    struct st_str line;
    bool known = st_tracked_read_history(t) == STRATA_OK && st_line_sums_of_runs(&t->text, &ever);
    while (known && st_line_next(&text, &line))
        known = st_line_sums_have(&ever, line);
    free(ever.list);
    return known;
}

enum { IN_FROM, IN_TO, ADDED_SINCE, STILL_SHOWN, DATED };

void st_lines_tally(struct st_map *counts, size_t scope, struct st_str text)
{
    while (text.n > 0)
        ++*st_map_at(counts, scope, st_line_without_comma(st_take_until(&text, '\n')));
}

/* For a text that is no version: the first edit by which the file had had all its known lines. */
static uint64_t date_by_lines(const struct st_document *d, struct st_map *counts)
{
    uint64_t edit = 0;
    for (const struct st_run *r = d->runs; r < d->runs + d->run_count; r++) {
        for (uint32_t k = 0; k < r->line_count; k++) {
            struct st_str line = st_line_without_comma(st_run_line(r, k));
            bool is_wanted = st_map_get(counts, DATED, line) < st_map_get(counts, IN_FROM, line);
            if (!is_wanted || r->is_unrecorded)
                continue;
            ++*st_map_at(counts, DATED, line);
            edit = MAX(edit, r->edit);
        }
    }
    return edit;
}

bool st_tracked_has_merged_change(struct st_tracked *t, struct st_str from, struct st_str to,
                                  uint64_t since)
{
    ST_AUTO(st_buf_release) struct st_buf shared = st_buf_new();
    if (st_tracked_read_history(t) != STRATA_OK)
        return false;

    struct st_map counts = {0};
    st_document_text(&t->text, &shared);
    st_lines_tally(&counts, IN_FROM, from);
    st_lines_tally(&counts, IN_TO, to);
    st_lines_tally(&counts, STILL_SHOWN, st_buf_str(&shared));
    if (since == 0)
        since = date_by_lines(&t->text, &counts);
    for (const struct st_run *r = t->text.runs; r < t->text.runs + t->text.run_count; r++)
        if (r->edit > since)
            st_lines_tally(&counts, ADDED_SINCE, r->text);

    size_t known = 0, unknown = 0;
    for (const struct st_map_entry *line = counts.list; line < counts.list + counts.count; line++) {
        size_t before = st_map_get(&counts, IN_FROM, line->text);
        size_t after = st_map_get(&counts, IN_TO, line->text);
        if (line->text.n == 0 || before == after ||
            line->scope != (after > before ? IN_TO : IN_FROM))
            continue;

        bool is_known = after > before
                            ? after - before <= st_map_get(&counts, ADDED_SINCE, line->text)
                            : st_map_get(&counts, STILL_SHOWN, line->text) <= after;
        known += is_known;
        unknown += !is_known;
    }
    return st_map_release(&counts) && !shared.failed && unknown == 0 && known > 1;
}

static void add_lines(struct st_map *lines, struct st_str text)
{
    while (text.n > 0)
        *st_map_at(lines, 0, st_take_until(&text, '\n')) = 1;
}

size_t st_text_without_removed_lines(const struct st_document *d, struct st_edit_range history,
                                     struct st_str current, struct st_str text, struct st_buf *out)
{
    struct st_map once = {0}, now = {0};
    for (const struct st_run *r = d->runs; r < d->runs + d->run_count; r++)
        if (r->edit >= history.first && r->edit <= history.last)
            add_lines(&once, r->text);
    add_lines(&now, current);

    size_t unknown = 0, entries_end = out->n;
    bool has_kept = false, has_removed = false; /* since the last separator */
    while (text.n > 0) {
        struct st_str line = st_take_until(&text, '\n');
        bool is_current = line.n == 0 || st_map_get(&now, 0, line) != 0;
        bool is_removed = !is_current && st_map_get(&once, 0, line) != 0;
        unknown += !is_current && !is_removed;
        if (st_is_separator(line)) {
            is_removed = has_removed && !has_kept;
            has_kept = has_removed = false;
        } else if (is_removed) {
            has_removed = true;
        } else if (line.n > 0) {
            has_kept = true;
            entries_end = out->n + line.n + 1;
        }
        if (!is_removed)
            st_buf_printf(out, "%.*s\n", (int)line.n, line.p);
    }
    if (has_removed && !has_kept && !out->failed)
        st_buf_truncate(out, entries_end);
    out->failed |= !st_map_release(&once);
    out->failed |= !st_map_release(&now);
    return unknown;
}

static int compare_with_past(struct st_tracked *t, struct st_str file, struct st_shared_past *out)
{
    ST_AUTO(st_buf_release)
    struct st_buf shared = st_buf_new(), lines = st_buf_new(), kept = st_buf_new();
    out->is_deleted = t->now.edits > 0 && st_tracked_is_deleted(t);
    out->has_text = !out->is_deleted && st_tracked_file_now(t, &shared) == STRATA_OK &&
                    st_str_equal(st_buf_str(&shared), file);
    if (out->has_text || t->now.edits == 0)
        return STRATA_OK;

    struct st_edit_range all = {0, t->now.edits};
    (void)st_tracked_lines_of(t, file, &lines);
    out->had_text = st_tracked_was_saved(t, st_buf_str(&lines), 0);
    out->had_all_lines =
        st_text_without_removed_lines(&t->text, all, ST_STR(""), st_buf_str(&lines), &kept) == 0;
    return lines.failed || kept.failed ? st_lib_no_memory(t->s) : STRATA_OK;
}

int st_shared_past_read(strata *s, const char *path, struct st_str bytes,
                        struct st_shared_past *out)
{
    *out = (struct st_shared_past){0};
    struct st_file_entry e = {.kind = ST_ENTRY_FILE,
                              .scope = ST_SCOPE_DIRECTORY,
                              .path = path,
                              .file.base = "",
                              .is_whole = true};
    ST_AUTO(st_tracked_end) struct st_tracked t = st_tracked_begin(s, &e);
    int code = st_tracked_read(&t);
    return code == STRATA_OK ? compare_with_past(&t, bytes, out) : code;
}
