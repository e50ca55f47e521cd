/*
 * without_changes.c - see without_changes.h.
 *
 * Notes, logs and rows go by lines. The *weave* has every line of every state in one order, as in SCCS
 * (Rochkind, "The Source Code Control System", 1975). The result leaves out what a selected change has added, and
 * has what such a change has removed. Half of a key or a script is of no use, so there the other changes are merged
 * into the first text again.
 */
#include "engine/entries/without_changes.h"

#include "engine/entries/conflicts.h"
#include "engine/entries/merging.h"
#include "engine/merge/line_merge.h"

#include <stdlib.h>

/* A line with this percentage of another's words is a new wording of it. */
#define REWORDED_LIKENESS 50
/* Only so many lines of one change are compared, because each is compared with each. */
#define COMPARED_LINES_MAX 50

enum origin { FROM_START, FROM_SELECTED, FROM_OTHER };
enum fate { SHOWN, CUT_BY_SELECTED, GONE };

/* Lines refer to each other by their index. Line 0 only begins the weave, so 0 also means "none". */
struct woven_line {
    struct st_str text;
    enum origin origin;
    enum fate fate;
    size_t cut_in;      /* the number of the state that first lacked it */
    size_t next;        /* in the weave */
    size_t equal;       /* an earlier cut line with the same text */
    size_t predecessor; /* the line that it repeats or rewords */
    size_t successor;
};

struct weave {
    struct woven_line *lines;
    size_t count, cap;
    struct st_map last_cut; /* by text */
    size_t step;            /* the number of the state that is being added */
    bool is_selected;       /* that state */
    struct st_str before, after;
    struct st_buf *overlaps;
};

static struct st_str take_line(struct st_str *text)
{
    const char *end = memchr(text->p, '\n', text->n);
    return st_take_front(text, end != NULL ? (size_t)(end - text->p) + 1 : text->n);
}

static bool is_blank(struct st_str text)
{
    return st_text_trim(text, " \t\r\n").n == 0;
}

static bool has_words(struct st_str text)
{
    return !st_is_separator(text) && st_take_prose_word(&text).n > 0;
}

static bool returns(const struct woven_line *line)
{
    return line->fate == CUT_BY_SELECTED && line->origin != FROM_SELECTED;
}

static size_t next_shown(const struct weave *w, size_t at)
{
    do
        at = w->lines[at].next;
    while (at != 0 && w->lines[at].fate != SHOWN);
    return at;
}

static void add_overlap(struct st_buf *overlaps, struct st_str text)
{
    st_buf_add_line(overlaps, st_line_trim(st_take_until(&text, '\n')));
}

/* --- adding a state to the weave -------------------------------------------------------------- */

static void cut_line(struct weave *w, size_t index)
{
    struct woven_line *line = &w->lines[index];
    size_t *last = st_map_at(&w->last_cut, 0, line->text);
    line->fate = w->is_selected ? CUT_BY_SELECTED : GONE;
    line->cut_in = w->step;
    line->equal = *last;
    *last = index;
}

/* Whether most of these lines are ones that a selected change has cut. A few may be equal by chance. */
static bool brings_lines_back(const struct weave *w, struct st_str added)
{
    size_t count = 0, back_count = 0;
    while (added.n > 0) {
        struct st_str text = take_line(&added);
        count += has_words(text);
        back_count +=
            has_words(text) && w->lines[st_map_get(&w->last_cut, 0, text)].fate == CUT_BY_SELECTED;
    }
    return back_count > count / 2;
}

static bool is_repeated(struct st_str text, struct st_str line)
{
    size_t count = 0;
    while (text.n > 0 && count < 2)
        count += st_str_equal(take_line(&text), line);
    return count > 1;
}

/* A line that somebody has moved is still the same one. And one that is back already must not return again.
 * A repeated line may be equal by chance, so it moves only with the line above it. Returns whether it is the same. */
static bool find_equal_line(struct weave *w, size_t index, bool may_be_back, bool follows_equal)
{
    struct woven_line *line = &w->lines[index];
    size_t *last = st_map_at(&w->last_cut, 0, line->text);
    struct woven_line *cut = &w->lines[*last];
    bool is_moved = cut->cut_in == w->step && !is_blank(line->text);
    if (!is_moved && !(may_be_back && cut->fate == CUT_BY_SELECTED))
        return false;
    bool needs_proof = is_moved && !follows_equal && !w->is_selected;
    if (needs_proof && (is_repeated(w->before, line->text) || is_repeated(w->after, line->text)))
        return false;

    cut->successor = index;
    line->predecessor = w->is_selected ? *last : cut->predecessor;
    *last = cut->equal;
    if (w->is_selected)
        return true;

    if (line->predecessor != 0 && &w->lines[w->lines[line->predecessor].successor] == cut)
        w->lines[line->predecessor].successor = index;
    line->origin = is_moved ? cut->origin : FROM_OTHER;
    cut->origin = FROM_START;
    cut->fate = GONE;
    return true;
}

/* Links the lines from `first_new` on to those behind `start` that they reword. */
static void find_rewordings(struct weave *w, size_t start, size_t end, size_t first_new)
{
    size_t cut[COMPARED_LINES_MAX], cut_count = 0, new[COMPARED_LINES_MAX], new_count = 0;
    for (size_t at = w->lines[start].next; at != end; at = w->lines[at].next) {
        const struct woven_line *line = &w->lines[at];
        if (!has_words(line->text) || line->successor != 0)
            continue;
        if (line->cut_in == w->step && cut_count < COMPARED_LINES_MAX)
            cut[cut_count++] = at;
        if (at >= first_new && line->predecessor == 0 && new_count < COMPARED_LINES_MAX)
            new[new_count++] = at;
    }

    for (size_t i = 0; i < cut_count; i++) {
        struct st_words old = st_words_of(&(struct st_node){.head = w->lines[cut[i]].text});
        size_t best = cut_count == new_count ? new[i] : 0;
        unsigned best_likeness = REWORDED_LIKENESS - 1;
        for (size_t k = 0; k < new_count; k++) {
            struct st_words words = st_words_of(&(struct st_node){.head = w->lines[new[k]].text});
            unsigned likeness = st_likeness(&old, &words);
            if (likeness > best_likeness && w->lines[new[k]].predecessor == 0) {
                best = new[k];
                best_likeness = likeness;
            }
        }
        if (best != 0 && w->lines[best].predecessor == 0) {
            w->lines[cut[i]].successor = best;
            w->lines[best].predecessor = cut[i];
        }
    }
}

/* New lines follow the cut ones. But their author did not mean them for a section that returns there. */
static size_t find_place(const struct weave *w, size_t start, size_t end, struct st_str added)
{
    bool stays_in_section = !w->is_selected && st_heading_level(st_text_trim(added, "\n")) == 0;
    size_t place = start, last_with_text = start;
    for (size_t at = w->lines[start].next; at != end; at = w->lines[at].next) {
        const struct woven_line *line = &w->lines[at];
        if (stays_in_section && returns(line) && st_heading_level(line->text) > 0)
            return last_with_text;
        place = at;
        last_with_text = is_blank(line->text) ? last_with_text : at;
    }
    return place;
}

/* Adds lines between two that both states have. */
static void add_lines(struct weave *w, size_t start, size_t end, struct st_str added)
{
    size_t first_new = w->count;
    bool may_be_back = brings_lines_back(w, added), is_equal = false;
    for (size_t place = find_place(w, start, end, added); added.n > 0; place = w->count++) {
        w->lines[w->count] =
            (struct woven_line){.text = take_line(&added),
                                .origin = w->is_selected ? FROM_SELECTED : FROM_OTHER,
                                .next = w->lines[place].next};
        w->lines[place].next = w->count;
        is_equal = find_equal_line(w, w->count, may_be_back, is_equal);
    }
    if (w->count > first_new)
        find_rewordings(w, start, end, first_new);
}

/* Somebody else has cut this line of a selected change. If they have reworded it, theirs replaces all earlier
 * wordings. Otherwise only similar lines stay away. A rewrite has many of those by chance, so there only equal ones do. */
static void follow_cut(struct weave *w, const struct woven_line *cut, bool is_rewrite)
{
    bool is_reworded = cut->successor != 0;
    if (is_reworded)
        add_overlap(w->overlaps, w->lines[cut->successor].text);

    struct st_words words = st_words_of(&(struct st_node){.head = cut->text});
    for (size_t at = cut->predecessor; at != 0; at = w->lines[at].predecessor) {
        struct woven_line *earlier = &w->lines[at];
        bool has_moved_away = w->lines[earlier->successor].fate != GONE;
        struct st_words old = st_words_of(&(struct st_node){.head = earlier->text});
        bool is_similar = !is_rewrite && st_likeness(&old, &words) >= REWORDED_LIKENESS;
        bool is_replaced = is_reworded || st_str_equal(earlier->text, cut->text);
        if (has_moved_away || !(is_replaced || is_similar))
            return;
        if (!is_replaced && returns(earlier))
            st_buf_printf(w->overlaps, "removal of %.*s", (int)earlier->text.n, earlier->text.p);
        earlier->fate = GONE;
    }
}

static bool add_state(struct weave *w, struct st_str before, struct st_file_state state)
{
    size_t *match = NULL, old_count = w->count;
    if (!st_grow(&w->lines, &w->cap, w->count + st_line_count(state.text), sizeof *w->lines) ||
        st_lines_match(before, state.text, &match) != ST_OK)
        return false;

    w->step++;
    w->is_selected = state.is_selected;
    w->before = before;
    w->after = state.text;
    size_t kept_count = 0;
    for (size_t i = 0, at = next_shown(w, 0); at != 0; i++, at = next_shown(w, at))
        if (match[i] == ST_NO_LINE)
            cut_line(w, at);
        else
            match[kept_count++] = match[i];

    struct st_str rest = state.text;
    size_t start = 0;
    for (size_t i = 0, number = 0; i < kept_count; i++, number++) {
        size_t end = next_shown(w, start);
        struct st_str added = {rest.p, 0};
        for (; number < match[i]; number++)
            added.n += take_line(&rest).n;
        add_lines(w, start, end, added);
        w->lines[end].text = take_line(&rest);
        start = end;
    }
    add_lines(w, start, 0, rest);
    free(match);

    for (struct woven_line *line = w->lines; !state.is_selected && line < w->lines + old_count;
         line++) {
        if (line->cut_in == w->step && line->origin == FROM_SELECTED)
            follow_cut(w, line, w->count - old_count > ST_CHANCE_COUNT_MAX);
        if (!state.exists)
            line->fate = GONE;
    }
    return true;
}

/* --- what stays around the lines of others ---------------------------------------------------- */

/* `marks` has a byte for each one of the text. A head of several lines is a code block, or that of a table. */
static bool mark_frames(enum st_format format, struct st_str text, char *marks, char *frames)
{
    ST_AUTO(st_entries_release) struct st_entries tree = st_entries_read(format, text);
    const struct st_node *node = tree.is_valid ? tree.root->first : NULL;
    for (; node != NULL; node = st_node_following(node)) {
        if (memchr(marks + (node->source.p - text.p), true, node->source.n) == NULL)
            continue;
        frames[node->head.p - text.p] = true;
        frames[st_text_last_lines(node->head, 1).p - text.p] = true;
        if (node->tail.n > 0)
            frames[node->tail.p - text.p] = true;
    }
    return !tree.failed;
}

static bool stands_in_for_returning_line(const struct weave *w, const struct woven_line *line)
{
    const struct woven_line *first = line;
    while (first->origin == FROM_SELECTED && first->predecessor != 0)
        first = &w->lines[first->predecessor];
    return returns(first) &&
           (st_heading_level(first->text) > 0) == (st_heading_level(line->text) > 0);
}

/* A heading, parent item, table head or fence gives the lines in it their meaning, so it stays with them. */
static bool keep_frames(struct weave *w, enum st_format format, struct st_str now)
{
    char *marks = calloc(2, now.n + 1);
    if (marks == NULL)
        return false;

    char *frames = marks + now.n + 1;
    for (size_t at = next_shown(w, 0); at != 0; at = next_shown(w, at))
        marks[w->lines[at].text.p - now.p] =
            (char)(w->lines[at].origin == FROM_OTHER && !is_blank(w->lines[at].text));
    bool is_read = mark_frames(format, now, marks, frames);

    for (size_t above = 0, at = next_shown(w, 0); at != 0; above = at, at = next_shown(w, at)) {
        struct woven_line *line = &w->lines[at];
        bool is_frame = frames[line->text.p - now.p] && line->origin == FROM_SELECTED;
        if (!is_frame || stands_in_for_returning_line(w, line))
            continue;

        line->origin = FROM_START;
        if (st_heading_level(line->text) == 0)
            add_overlap(w->overlaps, line->text);
        if (is_blank(w->lines[above].text))
            w->lines[above].origin = FROM_START;
        if (is_blank(w->lines[next_shown(w, at)].text))
            w->lines[next_shown(w, at)].origin = FROM_START;
    }
    free(marks);
    return is_read;
}

static bool weave_lines(const struct st_file_course *course, struct st_remaining_file *out)
{
    struct weave w = {.count = 1, .overlaps = &out->overlaps};
    if (!st_grow(&w.lines, &w.cap, 1, sizeof *w.lines))
        return false;

    w.lines[0] = (struct woven_line){.text = ST_STR("")};
    bool is_good = add_state(&w, ST_STR(""), course->states[0]);
    for (size_t i = 1; i < w.count; i++)
        w.lines[i].origin = FROM_START;

    out->exists = course->states[0].exists;
    for (size_t i = 1; is_good && i < course->count; i++) {
        const struct st_file_state *before = &course->states[i - 1], *state = &course->states[i];
        is_good = add_state(&w, before->text, *state);
        if (!state->is_selected && !(state->exists && before->exists))
            out->exists = state->exists;
    }
    if (is_good && st_format_nests_lines(course->format))
        is_good = keep_frames(&w, course->format, course->states[course->count - 1].text);

    for (size_t at = w.lines[0].next; at != 0; at = w.lines[at].next)
        if (w.lines[at].origin != FROM_SELECTED && w.lines[at].fate != GONE)
            st_buf_add_str(&out->text, w.lines[at].text);
    out->exists |= !is_blank(st_buf_str(&out->text));
    free(w.lines);
    return st_map_release(&w.last_cut) && is_good;
}

/* --- data and code ---------------------------------------------------------------------------- */

/* NULL: the parent is missing, or has no such child. */
static const struct st_node *child_like(const struct st_node *parent, const struct st_node *node)
{
    const struct st_node *child = parent != NULL ? parent->first : NULL;
    while (child != NULL && child->name != node->name)
        child = child->next;
    return child;
}

/* `old` is the same entry before the later change, and `earlier` is that without the selected ones. */
static void write_needed(const struct st_node *node, const struct st_node *old,
                         const struct st_node *earlier, struct st_buf *out)
{
    if (old == NULL || old->hash == node->hash || node->kind != ST_NODE_MEMBER) {
        st_buf_add_str(out, node->source);
        return;
    }

    st_buf_add_str(out, node->head);
    size_t count = 0;
    for (const struct st_node *child = node->first; child != NULL; child = child->next) {
        const struct st_node *old_child = child_like(old, child);
        bool is_untouched = old_child != NULL && old_child->hash == child->hash;
        if (earlier == NULL && is_untouched && child_like(node, child) == child)
            continue;
        st_buf_add_str(out, count++ == 0 ? node->first->lead : child->lead);
        write_needed(child, old_child, child_like(earlier, child), out);
    }
    st_buf_add_str(out, node->tail);
}

/* A change inside a section of a selected change wins with the whole section. So its other keys must go again. */
static void trim_sections(const struct st_merge_input *input, struct st_buf *text)
{
    ST_AUTO(st_entries_release)
    struct st_entries now = st_entries_read(input->format, st_buf_str(text)),
                      old = st_entries_read(input->format, input->texts[ST_BASE]),
                      earlier = st_entries_read(input->format, input->texts[ST_A]);
    ST_AUTO(st_buf_release) struct st_buf trimmed = st_buf_new();
    if (!now.is_valid || !old.is_valid || !earlier.is_valid)
        return;

    /* An alias may need one of those keys, and then all stay. */
    write_needed(now.root, old.root, earlier.root, &trimmed);
    ST_AUTO(st_entries_release)
    struct st_entries result = st_entries_read(input->format, st_buf_str(&trimmed));
    if (!result.is_valid || trimmed.failed)
        return;
    st_buf_reset(text);
    st_buf_add_str(text, st_buf_str(&trimmed));
}

/* Applies a later change to out->text. That change wins each conflict. */
static bool merge_change(const struct st_file_course *course, struct st_str before,
                         struct st_str after, struct st_remaining_file *out)
{
    ST_AUTO(st_buf_release) struct st_buf earlier = out->text;
    struct st_merge_input input = {.format = course->format,
                                   .unit = course->unit,
                                   .texts = {before, st_buf_str(&earlier), after},
                                   .rules = course->rules};
    ST_AUTO(st_merged_release) struct st_merged merged = st_text_merge(&input);
    out->text = st_buf_new();
    st_buf_add_str(&out->text, merged.text);

    ST_AUTO(st_conflicts_release)
    struct st_conflicts all = {.format = input.format, .unit = input.unit, .rules = input.rules};
    const struct st_author sides[] = {{.replica = 3}, {.replica = ST_A}, {.replica = ST_B}};
    for (size_t i = 0; i < merged.conflict_count; i++)
        st_conflicts_add(&all, 0, merged.text, &merged.conflicts[i], sides);

    for (size_t i = 0; i < all.count; i++) {
        struct st_conflict *c = all.list[i];
        const struct st_version *later = c->versions;
        while (later->author.replica != ST_B && later + 1 < c->versions + c->version_count)
            later++;

        bool is_whole = c->kind == ST_CONFLICT_FILE;
        add_overlap(&out->overlaps, c->pointer.n > 0 ? c->pointer
                                    : is_whole       ? ST_STR("")
                                                     : later->answer);
        if (!is_whole && !st_conflict_answer(&all, c, later, later->answer, &out->text)) {
            add_overlap(&out->overlaps, ST_STR(""));
            st_buf_reset(&out->text);
            st_buf_add_str(&out->text, after);
            break;
        }
    }
    if (all.count > 0 && course->unit == ST_MERGE_ENTRIES)
        trim_sections(&input, &out->text);
    return !merged.failed && !all.failed && !earlier.failed;
}

static bool replay_others(const struct st_file_course *course, struct st_remaining_file *out)
{
    out->exists = course->states[0].exists;
    st_buf_add_str(&out->text, course->states[0].text);

    bool is_good = true;
    for (size_t i = 1; is_good && i < course->count; i++) {
        const struct st_file_state *before = &course->states[i - 1], *state = &course->states[i];
        bool has_effect =
            state->exists != before->exists || !st_str_equal(state->text, before->text);
        if (state->is_selected || !has_effect)
            continue;

        bool had_same =
            out->exists == before->exists && st_str_equal(st_buf_str(&out->text), before->text);
        bool is_contested = state->exists && !had_same;
        if (is_contested && out->exists && before->exists) {
            is_good = merge_change(course, before->text, state->text, out);
            continue;
        }

        if (is_contested)
            add_overlap(&out->overlaps, ST_STR(""));
        out->exists = state->exists;
        st_buf_reset(&out->text);
        st_buf_add_str(&out->text, state->text);
    }
    return is_good;
}

bool st_file_without_changes(const struct st_file_course *course, struct st_remaining_file *out)
{
    bool has_keys = course->format == ST_FORMAT_JSON || course->format == ST_FORMAT_YAML;
    bool goes_by_lines = course->unit == ST_MERGE_ENTRIES && !has_keys;
    bool is_good = goes_by_lines ? weave_lines(course, out) : replay_others(course, out);
    return is_good && !out->text.failed && !out->overlaps.failed;
}
