/* text_merge.c - takes the steps of a merge. See text_merge.h, and merging.h for the steps. */
#include "engine/entries/merging.h"

#include "base/util/hash_map.h"
#include "engine/core/limits.h"
#include "engine/entries/clean_merge.h"
#include "engine/entries/merge_check.h"
#include "engine/entries/repeats.h"
#include "engine/entries/text_ends.h"
#include "engine/merge/json_parts.h"

struct st_str st_merged_keep(struct st_merged *merged, struct st_buf *text)
{
    const char *copy = st_arena_text(&merged->arena, st_buf_str(text));
    struct st_str kept = copy != NULL ? (struct st_str){copy, text->n} : ST_STR("");
    merged->failed = merged->failed || copy == NULL || text->failed;
    st_buf_release(text);
    return kept;
}

void st_merged_release(struct st_merged *merged)
{
    st_arena_reset(&merged->arena);
}

/* --- reading ---------------------------------------------------------------------------------- */

/* Leaves a number above 0 only for the lines that all three texts have. */
static void find_unchanged_rows(struct st_merging *m)
{
    struct st_map *rows = &m->unchanged_rows;
    struct st_str line;
    for (struct st_str rest = m->input->texts[ST_BASE]; st_line_next(&rest, &line);)
        *st_map_at(rows, 0, line) = ST_A;
    for (size_t side = ST_A; side <= ST_B; side++)
        for (struct st_str rest = m->input->texts[side]; st_line_next(&rest, &line);)
            if (st_map_get(rows, 0, line) == side)
                *st_map_at(rows, 0, line) = side + 1;

    for (size_t i = 0; i < rows->count; i++)
        rows->list[i].value = rows->list[i].value > ST_B;
    m->failed = m->failed || rows->failed;
}

static bool read_text(struct st_merging *m, int text, struct st_str bytes)
{
    st_entries_release(&m->trees[text]);
    m->trees[text] = st_entries_read_changed(m->format, m->input->rules, bytes, &m->unchanged_rows);
    m->failed = m->failed || m->trees[text].failed;
    return m->trees[text].is_valid;
}

/* Returns their base. */
static struct st_str read_first_texts(struct st_merging *m, bool *are_alike)
{
    for (int side = ST_A; side <= ST_B && !m->failed; side++) {
        struct st_str titled = st_with_title_of_other(m, side);
        if (titled.n > 0)
            (void)read_text(m, side, titled);
    }
    struct st_str base = m->failed ? ST_STR("") : st_make_up_base(m, are_alike);
    if (!m->input->are_independent)
        return base;

    ST_AUTO(st_buf_release) struct st_buf frames = st_frames_of(m->format, base);
    return st_merging_keep(m, &frames);
}

/* A side that is not valid in its format is merged by lines. So is a base, except that JSON does
 * without one. */
static void read_texts(struct st_merging *m, bool *are_alike)
{
    const struct st_str *texts = m->input->texts;
    struct st_str base =
        st_text_trim(texts[ST_BASE], " \t\r\n").n > 0 ? texts[ST_BASE] : ST_STR("");
    bool are_valid = read_text(m, ST_A, texts[ST_A]) && read_text(m, ST_B, texts[ST_B]);
    if (are_valid && base.n == 0 && m->trees[ST_A].root->holds == ST_HOLDS_LINES)
        base = read_first_texts(m, are_alike);

    if (are_valid && read_text(m, ST_BASE, base))
        return;
    if (are_valid && (m->format == ST_FORMAT_JSON || base.n == 0)) {
        st_entries_release(&m->trees[ST_BASE]);
    } else if (!m->failed) {
        m->format = ST_FORMAT_LINES;
        read_texts(m, are_alike);
    }
}

/* --- writing ---------------------------------------------------------------------------------- */

static bool has_long_line(struct st_str text)
{
    for (struct st_str line; st_line_next(&text, &line);)
        if (line.n > (size_t)ST_EDIT_SIZE_MAX)
            return true;
    return false;
}

/* Two one-line texts can merge into a line that no edit can hold. Breaks it at its commas. */
static struct st_buf break_long_lines(struct st_str text)
{
    struct st_buf out = st_buf_new();
    while (text.n > 0) {
        struct st_str line = st_take_until(&text, '\n');
        bool in_string = false;
        bool is_long = line.n > (size_t)ST_EDIT_SIZE_MAX;
        while (is_long && line.n > 1) {
            struct st_str next = st_take_front(&line, line.p[0] == '\\' ? 2 : 1);
            st_buf_add_str(&out, next);
            if (next.p[0] == '"')
                in_string = !in_string;
            if (next.p[0] == ',' && !in_string)
                st_buf_add_char(&out, '\n');
        }
        st_buf_add_line(&out, line);
    }
    return out;
}

struct st_str st_view_text(struct st_merging *m, struct st_merged *out, unsigned view)
{
    struct st_buf text = st_buf_new();
    for (struct st_placed *root = m->top.first; root != NULL; root = root->next)
        if ((root->views & view) != 0)
            st_write_placed(m, root, view, &text);

    if (m->format == ST_FORMAT_JSON && !text.failed && has_long_line(st_buf_str(&text))) {
        struct st_buf broken = break_long_lines(st_buf_str(&text));
        st_buf_release(&text);
        text = broken;
    }
    return st_merged_keep(out, &text);
}

/* --- checking --------------------------------------------------------------------------------- */

static struct st_check_input check_input_of(struct st_merging *m)
{
    struct st_check_input input = {.format = m->format, .trees = m->trees};
    for (int text = 0; text < ST_TEXT_COUNT; text++)
        input.is_disputed[text] = st_merging_take(m, m->trees[text].count, sizeof(bool));
    for (const struct st_clash *c = m->clashes; c != NULL && !m->failed; c = c->next)
        for (int text = 0; text < ST_TEXT_COUNT; text++)
            for (size_t i = 0; i < c->nodes[text].count; i++)
                input.is_disputed[text][c->nodes[text].list[i]->index] = true;
    return input;
}

/* Equal for texts that have the same lines in the same paragraphs, in any order. */
static uint64_t paragraphs_sum(struct st_str text)
{
    uint64_t sum = 0, paragraph = 0;
    for (struct st_str line; st_line_next(&text, &line);) {
        if (st_line_trim(line).n > 0 && !st_is_separator(line)) {
            paragraph += st_hash_text(line);
            continue;
        }
        sum += st_hash_text(line) + (paragraph != 0 ? st_hash_both(paragraph, 0) : 0);
        paragraph = 0;
    }
    return sum + (paragraph != 0 ? st_hash_both(paragraph, 0) : 0);
}

/* A line that repeats, such as "- done", gets its meaning from the line above it. The sum is equal for
 * texts that have each such line below the same lines, and each comment of YAML above the same. */
static uint64_t repeats_sum(struct st_merging *m, struct st_str text)
{
    struct st_map counts = {0};
    struct st_str line, above = ST_STR("");
    for (struct st_str rest = text; st_line_next(&rest, &line);)
        ++*st_map_at(&counts, 0, line);

    uint64_t sum = 0;
    for (; st_line_next(&text, &line); above = line) {
        bool repeats = line.n > 0 && !st_is_separator(line) && st_map_get(&counts, 0, line) > 1;
        bool is_commented = m->format == ST_FORMAT_YAML && st_text_starts(st_line_trim(above), "#");
        if (repeats || is_commented)
            sum += st_hash_both(st_hash_text(above), st_hash_text(line));
    }
    m->failed = !st_map_release(&counts) || m->failed;
    return sum;
}

/* Answers find a version by its lines, so the proposal must have each in one piece. */
static bool has_all_versions(const struct st_merged *out, struct st_str text)
{
    for (size_t i = 0; i < out->conflict_count; i++)
        for (size_t k = 0; k < out->conflicts[i].version_count; k++) {
            struct st_str shown = out->conflicts[i].versions[k].shown;
            if (shown.n > 0 && memmem(text.p, text.n, shown.p, shown.n) == NULL)
                return false;
        }
    return true;
}

static bool is_as_good(struct st_merging *m, const struct st_merged *out, struct st_str proposal)
{
    if (proposal.n == 0 || st_str_equal(proposal, out->text))
        return false;
    if (m->format == ST_FORMAT_JSON)
        return st_json_same(proposal, out->text);
    return paragraphs_sum(proposal) == paragraphs_sum(out->text) &&
           repeats_sum(m, proposal) == repeats_sum(m, out->text) && has_all_versions(out, proposal);
}

/* --- the result ------------------------------------------------------------------------------- */

/* Replaces all conflicts by one that offers the sides' texts, and the one that the file shows. */
static void ask_about_file(const struct st_merging *m, struct st_merged *out)
{
    const struct st_str *texts = m->input->texts;
    struct st_merge_conflict *c = st_arena_take(&out->arena, sizeof *c);
    out->failed = out->failed || c == NULL;
    if (out->failed)
        return;

    *c = (struct st_merge_conflict){.kind = ST_CONFLICT_FILE, .version_count = 2, .kept = 1};
    c->name = st_hash_text(texts[ST_BASE]);
    c->original = texts[ST_BASE];
    for (int side = ST_A; side <= ST_B; side++)
        c->versions[side - ST_A] = (struct st_merge_version){.side = side, .answer = texts[side]};
    if (!st_str_equal(out->text, texts[ST_B])) {
        c->kept = c->version_count++;
        c->versions[c->kept] = (struct st_merge_version){.side = ST_BASE, .answer = out->text};
    }
    c->versions[c->kept].shown = out->text;
    out->conflicts = c;
    out->conflict_count = 1;
}

static void decide(struct st_merging *m)
{
    const struct st_node *roots[ST_TEXT_COUNT];
    for (int text = 0; text < ST_TEXT_COUNT; text++)
        roots[text] = m->trees[text].root;
    for (int side = ST_A; roots[ST_BASE] != NULL && side <= ST_B; side++) {
        st_match(m, side, roots[ST_BASE], roots[side]);
        st_find_moves(m, side);
    }

    st_decide_entry(m, &m->top, roots);
    if (!m->failed && roots[ST_BASE] != NULL && m->top.first->has_children)
        st_decide_moves(m);
    st_clashes_show(m);
}

static void conclude(struct st_merging *m, bool are_alike, struct st_merged *out)
{
    out->text = st_view_text(m, out, ST_VIEW_SHOWN);
    struct st_check_input check = check_input_of(m);
    if (m->failed || out->failed)
        return;

    out->rejection = st_merge_check(&check, out->text, &m->failed);
    if (out->rejection == NULL && has_long_line(out->text))
        out->rejection = "a line is too long";
    if (out->rejection != NULL)
        out->text = m->input->texts[ST_B];

    bool is_about_file = out->rejection != NULL || are_alike;
    if (!is_about_file && m->clashes != NULL)
        is_about_file = !st_clashes_describe(m, out);
    if (is_about_file) {
        ask_about_file(m, out);
        return;
    }

    /* A side may be a merge, so its neighbouring lines need not belong together. The CRDT knows which do. Its
     * order is also the same for every choice of saves, whereas ours would later look like a move. */
    check.may_interleave = true;
    struct st_str proposal = m->input->proposal;
    if (is_as_good(m, out, proposal) && st_merge_check(&check, proposal, &m->failed) == NULL)
        out->text = proposal;
}

static struct st_merged merge_rigid(const struct st_merging *m)
{
    struct st_merged out = {0};
    struct st_buf text = st_buf_new();
    bool is_clean =
        m->input->unit == ST_MERGE_CLEAN_HUNKS && st_merge_cleanly(m->input->texts, &text);
    if (!is_clean)
        st_buf_truncate(&text, 0);
    out.text = st_merged_keep(&out, &text);
    if (is_clean)
        return out;

    out.rejection = "the changes do not merge cleanly";
    out.text = m->input->texts[ST_B];
    ask_about_file(m, &out);
    return out;
}

static struct st_merged merge_entries(const struct st_merge_input *input)
{
    ST_AUTO(st_merging_release) struct st_merging m = {.input = input, .format = input->format};
    struct st_merged out = {0};
    bool are_alike = false;
    if (m.format == ST_FORMAT_JSON_LINES)
        find_unchanged_rows(&m);
    read_texts(&m, &are_alike);
    if (!m.failed && st_merging_begin(&m))
        decide(&m);
    if (!m.failed)
        conclude(&m, are_alike, &out);
    out.failed = out.failed || m.failed;
    return out;
}

/* Returns whether the ends were enough. A conflict may depend on any entry, such as an old row with the
 * same id, so it needs the whole texts. */
static bool merge_ends(const struct st_merge_input *input, struct st_merged *out)
{
    ST_AUTO(st_text_ends_release)
    struct st_text_ends ends = st_text_ends_find(input->format, input->texts, ST_TEXT_COUNT);
    if (ends.skipped.n == 0)
        return false;

    struct st_merge_input of_ends = *input;
    for (int text = 0; text < ST_TEXT_COUNT; text++)
        of_ends.texts[text] = st_text_end_of(&ends, input->texts[text]);
    of_ends.proposal = st_text_end_of(&ends, input->proposal);

    ST_AUTO(st_merged_release) struct st_merged merged = merge_entries(&of_ends);
    if (merged.conflict_count == 0)
        out->text = st_text_from_end(&ends, merged.text, &out->arena);
    out->failed = ends.failed || merged.failed;
    return out->failed || out->text.n > 0;
}

struct st_merged st_text_merge(const struct st_merge_input *input)
{
    const struct st_str *texts = input->texts;
    bool are_equal = st_str_equal(texts[ST_A], texts[ST_B]);
    bool may_repeat = input->are_independent && input->unit == ST_MERGE_ENTRIES;
    ST_ASSERT(!input->are_independent || input->rules >= ST_RULES_SECOND);
    if (st_str_equal(texts[ST_A], texts[ST_BASE]) || (are_equal && !may_repeat))
        return (struct st_merged){.text = texts[ST_B]};
    if (st_str_equal(texts[ST_B], texts[ST_BASE]))
        return (struct st_merged){.text = texts[ST_A]};

    if (input->unit != ST_MERGE_ENTRIES)
        return merge_rigid(&(struct st_merging){.input = input});

    struct st_merged out = {0};
    if (merge_ends(input, &out))
        return out;
    return merge_entries(input);
}
