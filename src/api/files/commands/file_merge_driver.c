/*
 * file_merge_driver.c - merges two commits of a tracked file for Git.
 *
 * If this copy has the records of both, the shared text is the result, so nothing is decided twice.
 * Otherwise the two texts are merged as concurrent saves are, and the next command records the result.
 * What needs an operator becomes a pending item. So a tracked file never stops a merge.
 */
#include "api/files/git/file_questions.h"
#include "api/files/list/linked_worktree.h"
#include "api/files/recording/content.h"
#include "api/files/recording/gate.h"
#include "api/files/rules/screen.h"
#include "api/files/saves/file_update.h"
#include "api/files/update/locking.h"
#include "api/files/versions/earlier_texts.h"
#include "api/files/versions/file_kind.h"
#include "api/files/versions/known_lines.h"
#include "api/files/versions/merge_sides.h"
#include "api/files/versions/save_write.h"
#include "api/files/versions/stored_bytes.h"
#include "engine/merge/code_fences.h"
#include "engine/merge/json_scan.h"

#include <stdlib.h>

static bool sum_text(struct st_str text, struct st_line_sums *out)
{
    struct st_str rest = text, line;
    size_t n = 0;
    while (st_line_next(&rest, &line))
        n++;
    *out = (struct st_line_sums){malloc((n + 1) * sizeof *out->list), n};
    for (size_t i = 0; out->list != NULL && st_line_next(&text, &line); i++)
        out->list[i] = st_checksum(line.p, line.n);
    if (out->list != NULL)
        qsort(out->list, n, sizeof *out->list, st_compare_u64);
    return out->list != NULL;
}

/* Whether the records cover one side's changes: they know all its lines, and all its removals. */
static bool is_known(const struct st_line_sums *ever, const struct st_line_sums *now,
                     struct st_str base, struct st_str side)
{
    struct st_line_sums has;
    struct st_str line;
    bool known = sum_text(side, &has);
    for (size_t i = 0, count, first; known && i < has.count; i += count) {
        count = st_line_sums_count(&has, has.list[i], &first);
        known = count <= st_line_sums_count(ever, has.list[i], &first);
    }
    while (known && st_line_next(&base, &line))
        known = line.n == 0 || st_line_sums_have(&has, line) || !st_line_sums_have(now, line);
    free(has.list);
    return known;
}

/* Git carries lines without their records, and merges them in any order. So a line that both sides add is
 * one line if the records have it once. Appends the base, with these lines where our side has them. */
static void add_base(const struct st_tracked *t, const struct st_str sides[3], struct st_buf *out)
{
    struct st_line_sums ever = {0}, base = {0}, theirs = {0};
    size_t *match = NULL, at, number = 0;
    bool good = st_line_sums_of_runs(&t->text, &ever) && sum_text(sides[0], &base) &&
                sum_text(sides[2], &theirs) && st_lines_match(sides[1], sides[0], &match) == ST_OK;
    struct st_str old = sides[0], ours = sides[1];
    for (size_t i = 0; good && ours.n > 0; i++) {
        struct st_str line = st_take_until(&ours, '\n');
        for (; match[i] != ST_NO_LINE && number <= match[i]; number++)
            st_buf_add_line(out, st_take_until(&old, '\n'));

        uint64_t sum = st_checksum(line.p, line.n);
        bool is_one_line =
            st_line_sums_count(&ever, sum, &at) == 1 && st_line_sums_count(&theirs, sum, &at) == 1;
        if (is_one_line && line.n > 0 && !st_is_fence(line) && !st_line_sums_have(&base, line))
            st_buf_add_line(out, line);
    }
    st_buf_add_str(out, old);
    out->failed = out->failed || !good;
    free(match);
    free(ever.list);
    free(base.list);
    free(theirs.list);
}

/* A side may add a line that the records have removed. Either the removal came later, or the commit
 * restores the line and has no records. The texts do not show which, so a person has to check. */
static void report_left_out(struct st_tracked *t, const struct st_str sides[3],
                            const struct st_line_sums *now)
{
    struct st_line_sums base;
    struct st_str line;
    if (!sum_text(sides[0], &base))
        return;
    for (int i = 1; i < 3; i++) {
        struct st_str first = {0};
        size_t count = 0;
        for (struct st_str rest = sides[i]; st_line_next(&rest, &line);)
            if (line.n > 0 && !st_line_sums_have(&base, line) && !st_line_sums_have(now, line) &&
                count++ == 0)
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

static struct st_merged merge_plainly(const struct st_tracked *t, const struct st_str sides[3])
{
    struct st_merge_input input = {.format = st_format_of(t->entity),
                                   .texts = {sides[0], sides[1], sides[2]}};
    input.unit = st_stored_merge_unit(t->e->path, t->e->is_whole, input.texts);
    return st_text_merge(&input);
}

/* A lander applies a change again to learn whether a commit has it. The answer must not depend on lines
 * that were shared since. */
static bool changes_nothing(const struct st_tracked *t, const struct st_str sides[3])
{
    ST_AUTO(st_merged_release) struct st_merged merged = merge_plainly(t, sides);
    return !merged.failed && st_str_equal(merged.text, sides[1]);
}

/* A save that meets another is recorded only as their merge. Then the shared text has all its changes. */
static bool covers_json(struct st_tracked *t, struct st_str shared, struct st_str base,
                        struct st_str side)
{
    if (st_tracked_was_saved(t, side, 0))
        return true;

    const struct st_str sides[] = {base, shared, side};
    ST_AUTO(st_merged_release) struct st_merged merged = merge_plainly(t, sides);
    return !merged.failed && merged.conflict_count == 0 && merged.rejection == NULL &&
           st_str_equal(merged.text, shared);
}

static bool are_json(const struct st_tracked *t, const struct st_str sides[3])
{
    return st_tracked_is_json(t) && st_json_lax_valid(sides[1]) && st_json_lax_valid(sides[2]);
}

/* Theirs is the change that Git applies. So it counts as the later save, and wins a conflict. */
static int merge_without_records(struct st_tracked *t, const struct st_str sides[3],
                                 struct st_buf *out)
{
    ST_AUTO(st_buf_release) struct st_buf base = st_buf_new();
    if (sides[0].n == 0 || st_tracked_is_rigid(t) || st_format_of(t->entity) == ST_FORMAT_YAML)
        st_buf_add_str(&base, sides[0]);
    else
        add_base(t, sides, &base);

    const struct st_env *env = t->s->log.env;
    uint64_t now_ms = env->wall_ms(env->ctx);
    struct st_merge_side list[] = {
        {.author = {ST_STR("ours"), 0, now_ms}, .text = sides[1]},
        {.author = {ST_STR("theirs"), 0, now_ms}, .text = sides[2], .base = st_buf_str(&base)}};
    int code =
        base.failed ? st_lib_no_memory(t->s) : st_tracked_merge_sides(t, list, &t->conflicts, out);
    if (code == STRATA_OK)
        code = st_tracked_complete_ops(t);
    if (code == STRATA_OK && t->ops.count > 0) {
        st_lib_notice(t->s, "%s: check the merge; see: strata pending", t->e->path);
        code = st_tracked_append(t, &t->ops);
    }
    st_file_ops_release(&t->ops);
    return code == STRATA_OK ? st_files_flush(t->s) : code;
}

static bool are_code(const struct st_tracked *t, const struct st_str sides[3])
{
    return st_stored_merge_unit(t->e->path, t->e->is_whole, sides) != ST_MERGE_ENTRIES;
}

/* Each array has the base, our side and their side. */
struct git_merge {
    struct st_str sides[3]; /* without their form */
    bool is_dropped[3];     /* the records have once covered such a side */
    bool is_landing;
    int unrecorded_save; /* the side that is a save of this worktree, which no update has seen; or 0 */
    uint64_t shown_edits; /* of the text from which that save began */
};

struct shared_lines {
    struct st_str text;
    struct st_line_sums now, ever;
};

static bool is_covered(struct st_tracked *t, const struct git_merge *m,
                       const struct shared_lines *shared, int side)
{
    struct st_str base = m->sides[0], text = m->sides[side];
    if (m->is_dropped[side])
        return true;
    if (are_code(t, m->sides))
        return st_tracked_was_saved(t, text, 0);

    /* The same lines can make another value, so only whole texts count. */
    if (are_json(t, m->sides))
        return shared->text.n > 0 && st_json_lax_valid(shared->text) &&
               covers_json(t, shared->text, base, text);
    return is_known(&shared->ever, &shared->now, base, text) || was_saved_after(t, text, base);
}

/* Git's base is a commit, which lacks the lines that have arrived since. But the author saw those lines, and
 * may have changed them. So the base is the text that the file showed. */
static int merge_unrecorded_save(struct st_tracked *t, const struct git_merge *m,
                                 struct st_str shared, struct st_buf *out)
{
    ST_AUTO(st_document_release) struct st_document shown = {0};
    ST_AUTO(st_buf_release) struct st_buf base = st_buf_new();
    int code = st_tracked_read_at(t, m->shown_edits, &shown);
    if (code != STRATA_OK)
        return code;

    st_document_text(&shown, &base);
    const struct st_str sides[] = {st_buf_str(&base), shared, m->sides[m->unrecorded_save]};
    return base.failed ? st_lib_no_memory(t->s) : merge_without_records(t, sides, out);
}

static int merge_lines(struct st_tracked *t, const struct git_merge *m,
                       const struct shared_lines *shared, struct st_buf *out)
{
    int other_side = m->unrecorded_save == 1 ? 2 : 1;
    if (m->unrecorded_save != 0 && is_covered(t, m, shared, other_side))
        return merge_unrecorded_save(t, m, shared->text, out);

    bool known = is_covered(t, m, shared, 1) && is_covered(t, m, shared, 2);
    if (known && m->is_landing)
        known = was_shared(t, m->sides[2]) && !changes_nothing(t, m->sides);
    if (!known)
        return merge_without_records(t, m->sides, out);

    if (!are_code(t, m->sides))
        report_left_out(t, m->sides, &shared->now);
    st_buf_add_str(out, shared->text);
    return STRATA_OK;
}

static int merge(struct st_tracked *t, const struct git_merge *m, struct st_buf *out)
{
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new(), lines = st_buf_new();
    st_document_text(&t->text, &text);
    struct shared_lines shared = {.text = st_buf_str(&text)};
    bool has_memory = !text.failed && st_line_sums_of_runs(&t->text, &shared.ever) &&
                      sum_text(shared.text, &shared.now);
    int code = has_memory ? merge_lines(t, m, &shared, &lines) : st_lib_no_memory(t->s);
    free(shared.ever.list);
    free(shared.now.list);
    if (code != STRATA_OK)
        return code;

    /* The caller of the API gets memory even for an empty text. */
    if (lines.failed || !st_buf_allocate(out))
        return st_lib_no_memory(t->s);
    return st_tracked_bytes_of(t, st_buf_str(&lines), t->now.form, out);
}

/* A pending item may quote any of the texts. So a merge with one that must not be recorded is left to Git. */
static int admit_sides(struct st_tracked *t, const char *const texts[3], const size_t sizes[3])
{
    int code = st_tracked_screen_shared(t);
    for (int i = 0; code == STRATA_OK && i < 3; i++)
        code = st_tracked_screen(t, (struct st_str){texts[i], sizes[i]});
    for (int i = 1; code == STRATA_OK && i < 3; i++)
        code = st_tracked_store_bytes(t, (struct st_str){texts[i], sizes[i]});
    if (t->refusal != ST_REFUSAL_NONE)
        return st_lib_fail(t->s, ST_DENIED, "%s has a version that is not shared", t->e->path);
    return code == STRATA_OK ? st_files_flush(t->s) : code;
}

/* An edit that was committed before any command saw it gets its record now. The file is Git's, and
 * stays as it is. */
static void record_ours(strata *s, const char *path, struct st_str ours)
{
    if (st_files_begin(s) != STRATA_OK)
        return;
    const struct st_file_entry *listed = st_files_entry(s, path);
    if (listed != NULL && !listed->file.held && listed->content != st_checksum(ours.p, ours.n)) {
        struct st_file_entry e = *listed; /* the list stays, too */
        ST_AUTO(st_tracked_end) struct st_tracked t = st_tracked_begin(s, &e);
        if (st_tracked_committed_here(&t))
            st_tracked_record_committed(&t, ours);
    }
    (void)st_files_end(s, STRATA_OK);
}

static void observe_side(struct st_tracked *t, struct st_str file, int side, struct git_merge *m)
{
    m->is_dropped[side] = st_git_has_dropped_text(t, file);

    struct st_shown shown;
    bool is_changed = t->e->content != st_checksum(file.p, file.n);
    if (!is_changed || m->is_dropped[side] || t->e->file.held || !st_tracked_base(t, &shown))
        return;

    /* `git restore` leaves no trace in the reflog, so only a text that was never shared is surely an author's. */
    if (!st_tracked_was_saved(t, m->sides[side], 0) && st_git_has_set_aside(t, file)) {
        m->unrecorded_save = side;
        m->shown_edits = shown.edits;
    }
}

int strata_file_merge(strata *s, const char *path, const char *const texts[3],
                      const size_t sizes[3], char **merged, size_t *size)
{
    ST_ENTER(s);
    struct st_buf out = st_buf_new(), lines[3];
    struct git_merge m = {0};
    bool received;
    *merged = NULL;
    int code = st_files_list(s);
    struct st_file_entry *e = code == STRATA_OK ? st_files_entry(s, path) : NULL;

    /* The tree of a lander follows no file, and a deleted file has no entry. Their merges need the
     * shared text all the same. */
    struct st_file_entry unlisted = {
        .kind = ST_ENTRY_FILE, .path = path, .file.base = "", .file.last = ""};
    unlisted.is_whole = st_path_is_in_whole_directory(s, path);
    m.is_landing = code == STRATA_OK && e == NULL && st_files_tracked_for_lander(s, path);
    bool is_unlisted = m.is_landing || (e == NULL && st_directory_shares(s, path));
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
    ST_AUTO(st_tracked_end) struct st_tracked t = st_tracked_begin(s, e);
    for (int i = 0; i < 3; i++) {
        st_buf_init(&lines[i], st_alloc_libc());
        (void)st_tracked_lines_of(&t, (struct st_str){texts[i], sizes[i]}, &lines[i]);
        m.sides[i] = st_buf_str(&lines[i]);
    }
    code = st_tracked_read(&t);
    /* If Git rebases or applies a stash, the pulled commit is "ours". */
    for (int i = 1; code == STRATA_OK && i < 3 && st_tracked_was_pulled(&t); i++)
        code = st_tracked_ask(&t, m.sides[i]);
    if (code == STRATA_OK)
        code = admit_sides(&t, texts, sizes);
    for (int i = 1; code == STRATA_OK && i < 3; i++)
        observe_side(&t, (struct st_str){texts[i], sizes[i]}, i, &m);
    if (code == STRATA_OK)
        code = merge(&t, &m, &out);
    for (int i = 0; i < 3; i++)
        st_buf_release(&lines[i]);
    if (code != STRATA_OK)
        st_buf_release(&out);
    *merged = out.p;
    *size = out.n;
    return code;
}
