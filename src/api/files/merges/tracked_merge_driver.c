/*
 * tracked_merge_driver.c - merges two commits of a tracked file for Git.
 *
 * If this copy has the records of both, the shared text is the result, so nothing is decided twice.
 * Otherwise JSON is merged by keys, and other texts by lines, and the next command records the result.
 * What needs an operator becomes a pending item. So a tracked file never stops a merge.
 */
#include "api/files/merges/tracked_merge.h"

#include "api/files/inherited_files.h"
#include "api/files/merges/tracked_sides.h"
#include "engine/markdown/outline.h"
#include "engine/merge/code_fences.h"
#include "engine/merge/json_scan.h"

#include <stdlib.h>

/* The sums of lines, sorted. */
struct sums {
    uint64_t *list;
    size_t count;
};

static int compare_sums(const void *a, const void *b)
{
    const uint64_t *x = a, *y = b;
    return *x < *y ? -1 : *x > *y;
}

static size_t count_line(const struct sums *s, uint64_t sum, size_t *first)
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

static bool has_line(const struct sums *s, struct st_str line)
{
    uint64_t sum = st_checksum(line.p, line.n);
    return bsearch(&sum, s->list, s->count, sizeof sum, compare_sums) != NULL;
}

/* All that the file ever had. */
static bool sum_runs(const struct st_document *d, struct sums *out)
{
    *out = (struct sums){malloc((d->line_count + 1) * sizeof *out->list), 0};
    for (size_t i = 0; out->list != NULL && i < d->run_count; i++)
        for (uint32_t k = 0; k < d->runs[i].line_count; k++) {
            struct st_str line = st_run_line(&d->runs[i], k);
            out->list[out->count++] = st_checksum(line.p, line.n);
        }
    if (out->list != NULL)
        qsort(out->list, out->count, sizeof *out->list, compare_sums);
    return out->list != NULL;
}

static bool sum_text(struct st_str text, struct sums *out)
{
    struct st_str rest = text, line;
    size_t n = 0;
    while (st_line_next(&rest, &line))
        n++;
    *out = (struct sums){malloc((n + 1) * sizeof *out->list), n};
    for (size_t i = 0; out->list != NULL && st_line_next(&text, &line); i++)
        out->list[i] = st_checksum(line.p, line.n);
    if (out->list != NULL)
        qsort(out->list, n, sizeof *out->list, compare_sums);
    return out->list != NULL;
}

/* Whether the records cover one side's changes: they know all its lines, and all its removals. */
static bool is_known(const struct sums *ever, const struct sums *now, struct st_str base,
                     struct st_str side)
{
    struct sums has;
    struct st_str line;
    bool known = sum_text(side, &has);
    for (size_t i = 0, count, first; known && i < has.count; i += count) {
        count = count_line(&has, has.list[i], &first);
        known = count <= count_line(ever, has.list[i], &first);
    }
    while (known && st_line_next(&base, &line))
        known = line.n == 0 || has_line(&has, line) || !has_line(now, line);
    free(has.list);
    return known;
}

bool st_tracked_knows(const struct st_tracked *t, struct st_str text)
{
    struct sums ever;
    struct st_str line;
    bool known = sum_runs(&t->text, &ever);
    while (known && st_line_next(&text, &line))
        known = has_line(&ever, line);
    free(ever.list);
    return known;
}

/* A merge that keeps both sides of an overlap repeats lines, and keeps some that one side removed.
 * Appends it without those. Only lines that no side has twice are judged. */
static bool add_once(const struct sums sides[3], struct st_str text, struct st_buf *out)
{
    struct st_str line;
    bool *added = calloc(sides[1].count + 1, sizeof *added), good = added != NULL;
    for (const char *p = text.p; good && st_line_next(&text, &line); p = text.p) {
        uint64_t sum = st_checksum(line.p, line.n);
        size_t at, base = count_line(&sides[0], sum, &at), theirs = count_line(&sides[2], sum, &at);
        size_t ours = count_line(&sides[1], sum, &at);
        bool both = ours == 1 && theirs == 1;
        if (line.n == 0 || !(both ? added[at] : base == 1 && ours + theirs == 1))
            st_buf_add(out, p, (size_t)(text.p - p));
        added[at] = added[at] || both;
    }
    free(added);
    return good;
}

/* Without the records. Code blocks stay whole. */
static bool merge_lines(const struct st_str sides[3], struct st_buf *out)
{
    struct st_buf folded[3], all = st_buf_new();
    struct sums sums[3] = {0};
    bool good = true;
    for (int i = 0; i < 3; i++) {
        st_buf_init(&folded[i], st_alloc_libc());
        st_buf_add_str(&folded[i], sides[i]);
        st_blocks_fold(&folded[i]);
        good = good && !folded[i].failed && sum_text(st_buf_str(&folded[i]), &sums[i]);
    }
    size_t overlaps;
    good = good &&
           st_lines_merge(st_buf_str(&folded[0]), st_buf_str(&folded[1]), st_buf_str(&folded[2]),
                          ST_KEEP_BOTH, &all, &overlaps) == ST_OK &&
           add_once(sums, st_buf_str(&all), out);
    st_blocks_unfold(out);
    for (int i = 0; i < 3; i++) {
        st_buf_release(&folded[i]);
        free(sums[i].list);
    }
    st_buf_release(&all);
    return good;
}

/* A side may add a line that the records have removed. Either the removal came later, or the commit
 * restores the line and has no records. The texts do not show which, so a person has to check. */
static void report_left_out(struct st_tracked *t, const struct st_str sides[3],
                            const struct sums *now)
{
    struct sums base;
    struct st_str line;
    if (!sum_text(sides[0], &base))
        return;
    for (int i = 1; i < 3; i++) {
        struct st_str first = {0};
        size_t count = 0;
        for (struct st_str rest = sides[i]; st_line_next(&rest, &line);)
            if (line.n > 0 && !has_line(&base, line) && !has_line(now, line) && count++ == 0)
                first = line;
        if (count > 0)
            st_lib_notice(t->s,
                          "%s: the merge leaves out %zu %s that an author removed: \"%.*s\"; "
                          "if a commit meant to restore that text, add it again",
                          t->e->path, count, count == 1 ? "line" : "lines",
                          first.n < 80 ? (int)first.n : 80, first.p);
    }
    free(base.list);
}

/* The edits of a task of `run` have no records. If they only move or restore lines, the records know each
 * line, but the shared text would undo them. */
static bool was_shared(struct st_tracked *t, struct st_str text)
{
    uint64_t edits = 0;
    return st_tracked_find(t, text, &edits) == STRATA_OK && edits > 0;
}

/* Then the records cover the side, even if a line that it removes was written again since. */
static bool was_saved_after(struct st_tracked *t, struct st_str side, struct st_str base)
{
    uint64_t edits = 0;
    return st_tracked_find(t, base, &edits) == STRATA_OK && edits > 0 &&
           st_tracked_was_saved(t, side, edits);
}

/* A lander applies a change again to learn whether a commit has it. The answer must not depend on lines
 * that were shared since. */
static bool changes_nothing(const struct st_str sides[3])
{
    ST_AUTO(st_buf_release) struct st_buf merged = st_buf_new();
    return merge_lines(sides, &merged) && st_str_equal(st_buf_str(&merged), sides[1]);
}

/* Theirs is the change that Git applies. So it counts as the later save, and wins a conflict. */
static struct st_merge_sides sides_of(const struct st_tracked *t, const struct st_str texts[3],
                                      struct st_merge_side list[2])
{
    const struct st_env *env = t->s->log.env;
    uint64_t now_ms = env->wall_ms(env->ctx);
    struct st_candidate ours = {.text = texts[1], .agent = ST_STR("ours"), .time_ms = now_ms};
    struct st_candidate theirs = {.text = texts[2], .agent = ST_STR("theirs"), .time_ms = now_ms};
    list[0] = (struct st_merge_side){.saved = ours};
    list[1] = (struct st_merge_side){.saved = theirs, .base = texts[0]};
    return (struct st_merge_sides){list, 2};
}

static bool are_json(const struct st_tracked *t, const struct st_str sides[3])
{
    struct st_merge_side list[2];
    return st_tracked_is_json(t) && st_sides_are_json(sides_of(t, sides, list));
}

/* `out` is empty, and has no memory yet. */
static int merge_without_records(struct st_tracked *t, const struct st_str sides[3],
                                 struct st_buf *out)
{
    int code = st_lib_begin(t->s);
    if (code != STRATA_OK)
        return code;

    struct st_merge_side list[2];
    enum st_code got = ST_OK;
    bool needs_outline = sides[0].n == 0 || (st_tracked_is_prose(t) &&
                                             st_outline_add_alike(sides[0], sides[1], sides[2]));
    if (are_json(t, sides)) {
        *out = st_sides_merge_json(sides_of(t, sides, list));
        got = st_sides_list_conflicts(t, sides_of(t, sides, list));
    } else if (needs_outline) {
        (void)st_outline_merge(sides[0], sides[1], sides[2], st_tracked_is_prose(t), out);
    } else if (!merge_lines(sides, out)) {
        got = ST_NO_MEMORY;
    }
    if (got == ST_OK && !out->failed && st_tracked_is_prose(t))
        got = st_merge_items_of_headings(t, sides + 1, 2, st_buf_str(out));

    code = st_lib_end_with(t->s, t->failed ? ST_NO_MEMORY : got);
    if (code == STRATA_OK && t->ops.count > 0) {
        st_lib_notice(t->s, "%s: check the merge; see: strata pending", t->e->path);
        code = st_files_write(t->s, &t->ops);
    }
    st_file_ops_release(&t->ops);
    return code;
}

/* sides: base, ours, theirs, without their form. */
static int merge(struct st_tracked *t, struct st_str sides[3], bool is_landing, struct st_buf *out)
{
    ST_AUTO(st_buf_release) struct st_buf lines = st_buf_new();
    struct sums ever = {0}, now = {0};
    st_document_text(&t->text, &lines);
    bool good = !lines.failed && sum_runs(&t->text, &ever) && sum_text(st_buf_str(&lines), &now);
    bool known = good;
    for (int i = 1; known && i < 3; i++)
        known = is_known(&ever, &now, sides[0], sides[i]) || was_saved_after(t, sides[i], sides[0]);
    /* The same lines can make another JSON value, so only whole texts count. */
    if (good && are_json(t, sides))
        known = lines.n > 0 && st_json_valid(st_buf_str(&lines)) &&
                st_tracked_was_saved(t, sides[1], 0) && st_tracked_was_saved(t, sides[2], 0);
    if (known && is_landing)
        known = was_shared(t, sides[2]) && !changes_nothing(sides);
    if (known)
        report_left_out(t, sides, &now);
    free(ever.list);
    free(now.list);
    if (good && !known) {
        st_buf_release(&lines);
        int code = merge_without_records(t, sides, &lines);
        if (code != STRATA_OK)
            return code;
    }
    st_form_put_on(st_buf_str(&lines), t->now.form, out);
    st_buf_allocate(out); /* the caller of the API gets memory even for an empty text */
    good = good && !lines.failed && !out->failed;
    return good ? STRATA_OK : st_lib_no_memory(t->s);
}

/* An edit that was committed before any command saw it gets its record now. The file is Git's, and
 * stays as it is. */
static void record_ours(strata *s, const char *path, struct st_str ours)
{
    bool held;
    if (st_files_begin(s) != STRATA_OK)
        return;
    const struct st_file_entry *listed = st_files_entry(s, path);
    if (listed != NULL && !listed->held && listed->content != st_checksum(ours.p, ours.n)) {
        struct st_file_entry e = *listed; /* the list stays, too */
        ST_AUTO(st_tracked_end) struct st_tracked t = st_tracked_begin(s, &e);
        if (st_files_path(s, path, t.path) == STRATA_OK &&
            st_files_read(s, t.path, &t.file, &t.stamp) == STRATA_OK &&
            st_str_equal(st_buf_str(&t.file), ours) && st_tracked_committed_here(&t) &&
            st_tracked_read(&t) == STRATA_OK && st_tracked_hold(&t, &held) == STRATA_OK &&
            t.found && !held)
            (void)st_tracked_record(&t, ours);
    }
    (void)st_files_end(s, STRATA_OK);
}

int strata_file_merge(strata *s, const char *path, const char *const texts[3],
                      const size_t sizes[3], char **merged, size_t *size)
{
    ST_ENTER(s);
    struct st_buf out = st_buf_new(), lines[3];
    struct st_str sides[3];
    bool received;
    *merged = NULL;
    int code = st_files_list(s);
    struct st_file_entry *e = code == STRATA_OK ? st_files_entry(s, path) : NULL;

    /* The tree of a lander follows no file, and a deleted file has no entry. Their merges need the
     * shared text all the same. */
    struct st_file_entry unlisted = {.kind = ST_ENTRY_FILE, .path = path, .base = "", .last = ""};
    bool is_landing = code == STRATA_OK && e == NULL && st_files_tracked_for_lander(s, path);
    bool is_unlisted = is_landing || (e == NULL && st_directory_shares(s, path));
    if (is_unlisted)
        e = &unlisted;

    if (code == STRATA_OK && (e == NULL || e->kind != ST_ENTRY_FILE))
        code = st_lib_fail(s, ST_NOT_FOUND, "%s is not tracked", path);
    if (code != STRATA_OK)
        return code;
    (void)s->take_fetched(s, &received);
    if (!is_unlisted) {
        record_ours(s, path, (struct st_str){texts[1], sizes[1]});
        e = st_files_entry(s, path); /* the list was read anew */
    }
    if (e == NULL)
        return st_lib_fail(s, ST_NOT_FOUND, "%s is not tracked", path);
    for (int i = 0; i < 3; i++) {
        st_buf_init(&lines[i], st_alloc_libc());
        (void)st_form_take_off((struct st_str){texts[i], sizes[i]}, &lines[i]);
        sides[i] = st_buf_str(&lines[i]);
    }
    ST_AUTO(st_tracked_end) struct st_tracked t = st_tracked_begin(s, e);
    code = st_tracked_read(&t);
    /* If Git rebases or applies a stash, the pulled commit is "ours". */
    for (int i = 1; code == STRATA_OK && i < 3; i++)
        code = st_tracked_ask(&t, sides[i]);
    if (code == STRATA_OK)
        code = st_tracked_reconcile(&t);
    if (code == STRATA_OK)
        code = merge(&t, sides, is_landing, &out);
    for (int i = 0; i < 3; i++)
        st_buf_release(&lines[i]);
    if (code != STRATA_OK)
        st_buf_release(&out);
    *merged = out.p;
    *size = out.n;
    return code;
}
