/*
 * read_markdown.c - reads Markdown as entries. See entries.h.
 *
 * md4c tells what each line is. Agents do not indent as exactly as CommonMark demands, so parents
 * follow from ranks: a line belongs to the nearest line above it that has a smaller rank.
 */
#include "engine/entries/entries.h"

#include "engine/markdown/markdown.h"
#include "engine/merge/checkboxes.h"
#include "engine/merge/code_fences.h"

/* CommonMark allows nine digits. */
#define ITEM_NUMBER_MAX 999999999

struct markdown_reader {
    struct st_entries *tree;
    struct st_md md;
    size_t md_index;       /* the first of its lines that is not behind us */
    struct st_str rest;    /* of the text */
    uint32_t number;       /* of the first line of the rest, from 1 */
    struct st_node *open;  /* the latest node that may still get children */
    struct st_node *table; /* the header, while its rows follow */
    bool is_separated;     /* there was a separator since the latest node */
    bool follows_gap;      /* or any other line without an entry */
};

bool st_is_separator(struct st_str line)
{
    struct st_str marks = st_line_trim(line);
    if (marks.p != line.p || marks.n == 0)
        return false;
    if (st_str_equal(marks, ST_STR("§")))
        return true;

    const char mark[] = {marks.p[0], ' ', '\0'};
    return marks.n >= 3 && strchr("-*_", mark[0]) != NULL && st_text_trim(marks, mark).n == 0;
}

bool st_has_separator(struct st_str text)
{
    for (struct st_str line; st_line_next(&text, &line);)
        if (st_is_separator(line))
            return true;
    return false;
}

/* --- front matter ----------------------------------------------------------------------------- */

static bool begins_with_word_as_key(struct st_str text)
{
    struct st_str line;
    if (!st_line_next(&text, &line) || st_text_find(line, ":") == NULL)
        return false;
    struct st_str key = st_take_until(&line, ':');
    return key.n > 0 && st_text_find(key, " ") == NULL;
}

static bool is_front_matter_fence(struct st_str line)
{
    return st_take_text(&line, "---") && st_line_trim(line).n == 0;
}

/* A note may also begin with a rule, and have prose up to the next one. So each line that is not indented must
 * have a key, unless it is a comment or an element of a list. */
static bool has_only_keys(struct st_str text)
{
    bool has_key = false;
    for (struct st_str line; st_line_next(&text, &line);) {
        if (line.n == 0 || strchr(" \t#", line.p[0]) != NULL)
            continue;

        bool is_element = st_text_starts(line, "- ") || st_str_equal(line, ST_STR("-"));
        bool is_key =
            !is_element && (st_text_find(line, ": ") != NULL || line.p[line.n - 1] == ':');
        if (!is_key && !(is_element && has_key))
            return false;
        has_key = true;
    }
    return has_key;
}

/* Returns the lines between the two "---", and takes the whole block off. Empty: there is none. */
static struct st_str take_front_matter(struct st_str *text, uint64_t rules)
{
    struct st_str rest = *text, line;
    if (!st_line_next(&rest, &line) || !is_front_matter_fence(line))
        return ST_STR("");

    const char *start = rest.p;
    while (st_line_next(&rest, &line)) {
        bool ends_yaml = rules >= ST_RULES_THIRD && st_str_equal(line, ST_STR("..."));
        if (!is_front_matter_fence(line) && !ends_yaml)
            continue;

        struct st_str yaml = {start, (size_t)(line.p - start)};
        bool has_keys =
            begins_with_word_as_key(yaml) || (rules >= ST_RULES_THIRD && has_only_keys(yaml));
        if (!has_keys)
            break;
        *text = rest;
        return yaml;
    }
    return ST_STR("");
}

/* Front matter that is no valid YAML is one value. */
static void read_front_matter(struct markdown_reader *r)
{
    const char *start = r->rest.p;
    struct st_str yaml = take_front_matter(&r->rest, r->tree->rules);
    if (yaml.n == 0)
        return;

    struct st_node block = {.kind = ST_NODE_MEMBER,
                            .head = {start, (size_t)(yaml.p - start)},
                            .name = st_hash_text(ST_STR("front matter")),
                            .rank = ST_RANK_LINE};
    struct st_node *node = st_entries_add(r->tree, r->open, block);
    if (node == NULL)
        return;

    if (st_read_yaml_members(r->tree, node, yaml) && node->last != NULL) {
        const char *end = node->last->source.p + node->last->source.n;
        node->tail = (struct st_str){end, (size_t)(r->rest.p - end)};
    } else {
        node->holds = ST_HOLDS_VALUE;
        node->head.n = (size_t)(r->rest.p - start);
    }
    if (!r->tree->failed)
        st_entries_close(r->tree, node);
}

/* --- one entry -------------------------------------------------------------------------------- */

/* What md4c makes of the line with this number. Numbers must not decrease. */
static struct st_md_line md_line(struct markdown_reader *r, uint32_t number)
{
    while (r->md_index < r->md.count && r->md.lines[r->md_index].number < number)
        r->md_index++;
    bool is_read = r->md_index < r->md.count && r->md.lines[r->md_index].number == number;
    return is_read ? r->md.lines[r->md_index] : (struct st_md_line){.kind = ST_MD_TEXT};
}

static void take_line(struct markdown_reader *r)
{
    struct st_str line;
    r->number += st_line_next(&r->rest, &line);
}

static bool has_next_line(const struct markdown_reader *r, const char *text)
{
    struct st_str rest = r->rest, line;
    return st_line_next(&rest, &line) && st_str_equal(st_line_trim(line), st_str_of(text));
}

static bool is_label(struct st_str line)
{
    struct st_str words = st_text_trim(line, "*_ \t");
    bool is_bold = st_text_starts(line, "**") && st_text_find(words, "**") == NULL &&
                   words.p + words.n < line.p + line.n;
    return words.n > 0 && (words.p[words.n - 1] == ':' || is_bold);
}

/* An item is renumbered whenever another is inserted, so its number means nothing. Ticking its box is a
 * change, but does not make it another item. */
static void name_node(struct st_node *node, struct st_str first_line)
{
    struct st_str text = node->head,
                  rest =
                      st_text_from(text, node->rank > ST_RANK_LINE ? node->rank - ST_RANK_LINE : 0);
    uint64_t number;
    bool is_numbered = node->is_listed && st_take_digits(&rest, ITEM_NUMBER_MAX, &number) &&
                       (st_text_starts(rest, ". ") || st_text_starts(rest, ") "));
    if (is_numbered) {
        text = rest;
        node->head_hash = st_hash_both(node->rank, st_hash_text(text));
    }
    if (st_line_checkbox(first_line) != ST_CHECKBOX_NONE)
        node->name = st_hash_both(node->rank, st_hash_but_ticks(text));
}

/* A formatter pads the cells of a table, and stretches the rule below its header. So only the cells' texts count. */
static uint64_t hash_of_cells(struct st_str row, unsigned rank)
{
    uint64_t hash = rank;
    struct st_str cells = st_text_trim(st_take_until(&row, '\n'), " \t\r");
    (void)st_take_text(&cells, "|");
    while (cells.n > 0)
        hash = st_hash_both(hash, st_hash_text(st_line_trim(st_take_until(&cells, '|'))));
    return hash;
}

/* Describes the piece that was just taken, and takes the line that underlines it. To CommonMark,
 * "---" underlines a heading, but agents put it between entries. */
static struct st_node node_of(struct markdown_reader *r, struct st_str piece, struct st_md_line md)
{
    struct st_str words = st_line_trim(piece);
    unsigned indentation = (unsigned)(words.p - piece.p);
    struct st_node node = {.holds = ST_HOLDS_LINES, .rank = ST_RANK_LINE + indentation};
    bool is_underlined = md.kind == ST_MD_HEADING && !st_text_starts(words, "#");
    bool is_heading = md.kind == ST_MD_HEADING && md.depth == 0 && !st_text_starts(words, ">");
    if (is_underlined)
        is_heading =
            is_heading && md_line(r, r->number).kind == ST_MD_RULE && !has_next_line(r, "---");

    if (is_heading) {
        node.kind = ST_NODE_HEADING;
        node.rank = md.level;
    }
    if ((is_heading && is_underlined) || md.kind == ST_MD_HEAD)
        take_line(r);

    node.is_listed = md.kind == ST_MD_ITEM || md.kind == ST_MD_HEAD || md.kind == ST_MD_ROW ||
                     md.kind == ST_MD_CODE;
    if (!is_heading && !node.is_listed && indentation == 0 && is_label(words))
        node.rank = ST_RANK_LABEL;
    node.head = (struct st_str){piece.p, (size_t)(r->rest.p - piece.p)};
    node.is_frame = node.rank < ST_RANK_LINE || md.kind == ST_MD_HEAD;
    bool is_in_table = md.kind == ST_MD_HEAD || md.kind == ST_MD_ROW;
    if (is_in_table && r->tree->rules >= ST_RULES_SECOND)
        node.head_hash = hash_of_cells(piece, node.rank);
    else
        name_node(&node, piece);
    node.is_separated = r->is_separated;
    return node;
}

/* --- parents ---------------------------------------------------------------------------------- */

static bool can_hold(const struct st_node *parent, const struct st_node *node)
{
    if (parent->parent == NULL)
        return true;
    if (parent->rank >= node->rank || parent->depth >= ST_NODE_DEPTH_MAX)
        return false;
    if (node->is_separated && node->kind != ST_NODE_HEADING)
        return parent->rank == ST_RANK_TITLE;
    return parent->rank != ST_RANK_LABEL || node->is_listed || node->rank > ST_RANK_LINE;
}

static bool is_plain(const struct st_node *node)
{
    return node->kind == ST_NODE_LINE && !node->is_listed;
}

/* Lines that follow one another are a paragraph only if something sets them off. Otherwise they are a
 * list without bullets, such as a log. */
static void find_paragraphs(struct st_node *parent)
{
    for (struct st_node *start = parent->first, *end; start != NULL; start = end) {
        for (end = start->next; end != NULL && end->lead.n == 0 && end->kind == ST_NODE_LINE;)
            end = end->next;

        bool opens_text = parent->parent == NULL && start->previous == NULL && end != NULL;
        bool is_entry = start->is_separated || (opens_text && end->is_separated);
        bool is_set_off = start->lead.n > 0 || opens_text;
        for (struct st_node *node = start->next; start->kind == ST_NODE_LINE && node != end;
             node = node->next)
            node->continues =
                is_entry || (is_set_off && is_plain(node) && is_plain(node->previous));
    }
}

static void close_open(struct markdown_reader *r)
{
    st_entries_close(r->tree, r->open);
    find_paragraphs(r->open);
    r->open = r->open->parent;
}

static void add_node(struct markdown_reader *r, struct st_node node, enum st_md_kind kind)
{
    bool is_row = kind == ST_MD_ROW && r->table != NULL && !r->follows_gap;
    while (is_row ? r->open != r->table : !can_hold(r->open, &node))
        close_open(r);

    struct st_node *added = st_entries_add(r->tree, r->open, node);
    if (added == NULL)
        return;
    r->open = added;
    if (!is_row)
        r->table = kind == ST_MD_HEAD ? added : NULL;
    r->is_separated = r->follows_gap = false;
}

static void find_title(struct st_node *root)
{
    struct st_node *title = NULL;
    for (struct st_node *node = root->first; node != NULL; node = node->next) {
        if (node->rank != ST_RANK_TITLE)
            continue;
        if (title != NULL)
            return;
        title = node;
    }
    for (struct st_node *node = title != NULL ? title->first : NULL; node != NULL;
         node = node->next)
        title->is_title = title->is_title || node->kind == ST_NODE_HEADING;
}

unsigned st_heading_level(struct st_str line)
{
    unsigned level = 0;
    while (st_take_text(&line, "#"))
        level++;
    return level < ST_RANK_LABEL && st_text_starts(line, " ") ? level : 0;
}

/* Returns the lines behind the last entry. */
static struct st_str read_body(struct markdown_reader *r)
{
    struct st_str tail = r->rest, piece;
    st_md_read(&r->md, r->rest, false);
    r->tree->failed = r->tree->failed || r->md.failed;
    for (uint32_t count; !r->tree->failed && (count = st_piece_next(&r->rest, &piece)) > 0;) {
        struct st_md_line md = md_line(r, r->number);
        r->number += count;
        /* To md4c, a heading right below a table or HTML is a part of that. */
        if (md.kind != ST_MD_CODE && st_heading_level(piece) > 0)
            md = (struct st_md_line){.kind = ST_MD_HEADING, .level = st_heading_level(piece)};
        bool is_separator = st_is_separator(piece);
        if (is_separator || st_line_trim(piece).n == 0) {
            r->is_separated = r->is_separated || is_separator;
            r->follows_gap = true;
            continue;
        }
        add_node(r, node_of(r, piece, md), md.kind);
        tail = r->rest;
    }
    return tail;
}

bool st_read_markdown(struct st_entries *tree, struct st_str text)
{
    struct st_node top = {.kind = ST_NODE_MEMBER, .holds = ST_HOLDS_LINES, .head = {text.p, 0}};
    struct st_node *root = st_entries_add(tree, NULL, top);
    if (root == NULL)
        return false;

    struct markdown_reader r = {.tree = tree, .rest = text, .number = 1, .open = root};
    read_front_matter(&r);
    root->tail = read_body(&r);
    while (!tree->failed && r.open != NULL)
        close_open(&r);
    find_title(root);
    st_md_release(&r.md);
    return true;
}
