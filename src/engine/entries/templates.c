/*
 * templates.c - finds the template from which two new notes were begun. See merging.h.
 *
 * The template has the sections that both notes have, with their equal lines. But entries of one form have equal
 * lines too, such as "Status: ok". So from where both sides' entries begin, the lines of a section are their own.
 */
#include "engine/entries/merging.h"

#include "engine/merge/checkboxes.h"

#include <sys/param.h>

/* An entry of prose may have two headings, such as "Mail" and "Answer". With this many, it is a template. */
#define PROSE_SECTIONS_MIN 3

/* The same entry in the other note; NULL: it has none. `text` has the node. */
static const struct st_node *twin_of(const struct st_merging *pair, int text,
                                     const struct st_node *node)
{
    const struct st_node *twin =
        st_fate_of(pair, text, node)->match[text == ST_BASE ? ST_B : ST_BASE];
    bool has_other_title = twin != NULL && node->is_title && twin->name != node->name;
    return has_other_title ? NULL : twin;
}

/* --- blanks ----------------------------------------------------------------------------------- */

static const char *const empty_items[] = {"-", "*", "- [ ]", "* [ ]", "1.", "2.", "3.", NULL};

/* Whether `blank` is a line such as "Mood:" or "- [ ]", and `filled` has a value behind that. */
static bool is_filled_in(const struct st_node *blank, const struct st_node *filled)
{
    struct st_str form = st_text_trim(blank->head, " \t\n"), words = st_text_trim(form, "*_");
    struct st_str line = st_line_trim(filled->head);
    bool is_field = words.n > 0 && words.p[words.n - 1] == ':';
    bool is_empty_item = filled->is_listed && st_text_is_one_of(form, empty_items);
    bool is_blank = blank->first == NULL && (is_field || is_empty_item);
    return is_blank && st_str_equal(st_take_front(&line, MIN(form.n, line.n)), form);
}

/* Makes twins of the blanks that only one side has filled in. */
static void match_blanks(struct st_merging *pair, const struct st_node *parent)
{
    const struct st_node *b = twin_of(pair, ST_BASE, parent)->first;
    for (const struct st_node *a = parent->first; a != NULL; a = a->next) {
        const struct st_node *twin = twin_of(pair, ST_BASE, a);
        bool are_single = twin == NULL && b != NULL && twin_of(pair, ST_B, b) == NULL;
        if (are_single && (is_filled_in(a, b) || is_filled_in(b, a))) {
            st_match(pair, ST_B, a, b);
            twin = b;
        }
        if (twin == NULL)
            continue;
        match_blanks(pair, a);
        b = twin->next;
    }
}

/* --- what is of the template ------------------------------------------------------------------ */

/* Whether a side has something below this node that the other lacks. */
static bool has_own_lines(const struct st_merging *pair, int text, const struct st_node *parent)
{
    for (const struct st_node *node = parent->first; node != NULL; node = node->next) {
        const struct st_node *twin = twin_of(pair, text, node);
        if (twin == NULL || (twin->name != node->name && is_filled_in(twin, node)))
            return true;
        if (has_own_lines(pair, text, node))
            return true;
    }
    return false;
}

/* Whether the headings that both sides have below `parent` are sections, and not the heads of two entries. */
static bool has_sections(const struct st_merging *pair, const struct st_node *parent)
{
    size_t count = 0;
    bool has_list = false;
    for (const struct st_node *a = parent->first; a != NULL; a = a->next) {
        const struct st_node *b = twin_of(pair, ST_BASE, a);
        if (a->kind != ST_NODE_HEADING || b == NULL)
            continue;
        bool both_have_written = has_own_lines(pair, ST_BASE, a) && has_own_lines(pair, ST_B, b);
        if (!both_have_written || has_sections(pair, a))
            return true;
        has_list = has_list || a->last->is_listed || b->last->is_listed;
        count++;
    }
    return count >= (has_list ? 2 : PROSE_SECTIONS_MIN);
}

/* The index at which a side's entries begin below a parent. A paragraph or item that it has written in is an entry. */
static uint32_t start_of_entries(const struct st_merging *pair, int text,
                                 const struct st_node *parent)
{
    for (const struct st_node *node = parent->first; node != NULL; node = node->next) {
        bool is_own = twin_of(pair, text, node) == NULL && !st_node_has_key(node);
        if (!is_own && (node->is_frame || !has_own_lines(pair, text, node)))
            continue;
        while (node->continues)
            node = node->previous;
        return node->index;
    }
    return UINT32_MAX;
}

static bool is_item(const struct st_node *node)
{
    return node != NULL && node->is_listed && strchr("`~|", node->head.p[0]) == NULL;
}

/* What follows a rule is no part of the entry above it. Nor is a task in a list, or what is set off below one. */
static bool ends_entry(const struct st_node *node)
{
    bool is_task = st_line_checkbox(node->head) != ST_CHECKBOX_NONE;
    bool is_set_off = node->lead.n > 0 && !is_item(node);
    return node->is_separated || (is_item(node->previous) && (is_task || is_set_off));
}

/* The template has the box that is not ticked, and the blank that is not filled in. */
static struct st_str blank_line(const struct st_node *a, const struct st_node *b)
{
    if (a->name != b->name)
        return is_filled_in(a, b) ? a->head : b->head;
    return st_line_checkbox(a->head) == ST_CHECKBOX_TICKED ? b->head : a->head;
}

static void add_children(const struct st_merging *pair, const struct st_node *parent,
                         struct st_template *out)
{
    uint32_t a_start = start_of_entries(pair, ST_BASE, parent);
    uint32_t b_start = start_of_entries(pair, ST_B, twin_of(pair, ST_BASE, parent));
    bool follows_entries =
        false; /* the previous line is of the template, although it lies behind their start */
    for (const struct st_node *a = parent->first; a != NULL; a = a->next) {
        const struct st_node *b = twin_of(pair, ST_BASE, a);
        follows_entries = b != NULL && (follows_entries || (ends_entry(a) && ends_entry(b)));
        if (b == NULL || st_node_has_key(a))
            continue;

        bool is_heading = a->kind == ST_NODE_HEADING;
        bool is_in_entries = a->index >= a_start && b->index >= b_start && !follows_entries;
        if (is_in_entries && !is_heading) {
            out->left_out_count++;
            continue;
        }

        if (out->text.n > 0)
            st_buf_add_str(&out->text, a->lead);
        st_buf_add_str(&out->text, blank_line(a, b));
        out->line_count += !is_heading;
        out->has_blank_section |= is_heading && (a->first == NULL || b->first == NULL);
        add_children(pair, a, out);
    }
}

struct st_template st_template_of(struct st_merging *pair)
{
    const struct st_node *root = pair->trees[ST_BASE].root;
    match_blanks(pair, root);
    struct st_template template = {.is_found = has_sections(pair, root), .text = st_buf_new()};
    if (template.is_found)
        add_children(pair, root, &template);
    return template;
}
