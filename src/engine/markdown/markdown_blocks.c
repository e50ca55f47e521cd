/*
 * markdown_blocks.c - what each line of a text is. See markdown.h.
 *
 * md4c reports blocks without positions, but each text points into the source. So the first text
 * of a line tells to which block the line belongs. A second pass handles the lines without text,
 * and the items and tables that are not quite Markdown.
 */
#include "engine/markdown/markdown.h"

#include "engine/merge/code_fences.h"

#include <md4c.h>
#include <stdlib.h>

bool st_md_take_marker(struct st_str *line)
{
    struct st_str rest = st_md_trim(*line);
    uint64_t number;
    bool marker = st_take_digits(&rest, 999999999, &number)
                      ? st_take_text(&rest, ".") || st_take_text(&rest, ")")
                      : st_take_text(&rest, "-") || st_take_text(&rest, "*") ||
                            st_take_text(&rest, "+") || st_take_text(&rest, "•") ||
                            st_take_text(&rest, "–");
    if (marker)
        *line = st_md_trim(rest);
    return marker;
}

bool st_md_is_rule(struct st_str line)
{
    return line.n >= 3 &&
           (st_text_trim(line, "=*_ ").n == 0 ||
            (st_text_trim(line, "|-: \t").n == 0 && st_text_find(line, "-") != NULL));
}

/* md4c drops the cells that the head has no column for, and reports no position for empty ones. */
size_t st_md_cells(struct st_str row, struct st_str *cells, size_t count_max)
{
    size_t count = 0;
    row = st_line_trim(row);
    st_take_text(&row, "|");
    while (row.n > 0) {
        size_t end = 0;
        while (end < row.n && (row.p[end] != '|' || (count + 1 == count_max && end + 1 < row.n)))
            end += row.p[end] == '\\' && end + 1 < row.n ? 2 : 1;
        cells[count++] = st_line_trim(st_take_front(&row, end));
        st_take_text(&row, "|");
    }
    return count;
}

/* --- what md4c reports ------------------------------------------------------------------------ */

struct block_walk {
    struct st_md *md;
    struct st_str source;
    size_t next; /* the first line that has had no text */
    enum st_md_kind kind;
    uint32_t depth, level;
    bool item_begins, in_comment;
};

static int enter_block(MD_BLOCKTYPE type, void *detail, void *arg)
{
    struct block_walk *w = arg;
    w->kind = type == MD_BLOCK_TH ? ST_MD_HEAD : type == MD_BLOCK_TD ? ST_MD_ROW : ST_MD_TEXT;
    if (type == MD_BLOCK_LI) {
        w->depth++;
        w->item_begins = true;
    } else if (type == MD_BLOCK_H) {
        w->kind = ST_MD_HEADING;
        w->level = ((MD_BLOCK_H_DETAIL *)detail)->level;
    } else if (type == MD_BLOCK_CODE) {
        w->kind = ((MD_BLOCK_CODE_DETAIL *)detail)->fence_char != 0 ? ST_MD_CODE : ST_MD_INDENTED;
        w->item_begins = false;
    }
    return 0;
}

static int leave_block(MD_BLOCKTYPE type, void *detail, void *arg)
{
    struct block_walk *w = arg;
    (void)detail;
    w->depth -= type == MD_BLOCK_LI;
    w->kind = ST_MD_TEXT;
    w->item_begins = w->in_comment = false;
    return 0;
}

static int skip_span(MD_SPANTYPE type, void *detail, void *arg)
{
    (void)type, (void)detail, (void)arg;
    return 0;
}

/* Strips the marks of quotes and items. They end before `first`, the line's first text. */
static struct st_str without_containers(struct st_str line, const char *first)
{
    for (;;) {
        struct st_str rest = line = st_md_trim(line);
        bool taken = st_take_text(&rest, ">") ||
                     (st_md_take_marker(&rest) && (rest.p[-1] == ' ' || rest.p[-1] == '\t'));
        if (!taken || rest.p > first)
            return line;
        line = rest;
    }
}

static void label(struct block_walk *w, struct st_md_line *l, const char *first, bool html)
{
    l->text = without_containers(l->source, first);
    l->kind = w->item_begins ? ST_MD_ITEM : w->kind;
    l->depth = w->depth;
    l->level = w->level;
    if (w->in_comment || (html && !w->item_begins && st_text_starts(l->text, "<!--")))
        l->kind = ST_MD_COMMENT;
    else if (l->kind == ST_MD_ITEM || l->kind == ST_MD_TEXT)
        w->kind = ST_MD_MORE;
    w->item_begins = false;
}

static int visit_text(MD_TEXTTYPE type, const char *p, MD_SIZE size, void *arg)
{
    struct block_walk *w = arg;
    if ((uintptr_t)p - (uintptr_t)w->source.p >= w->source.n)
        return 0; /* a line break or an indentation that md4c made */
    for (; w->next < w->md->count && w->md->lines[w->next].source.p <= p; w->next++) {
        struct st_md_line *l = &w->md->lines[w->next];
        if (p < l->source.p + l->source.n)
            label(w, l, p, type == MD_TEXT_HTML);
    }
    for (struct st_str rest = {p, size}; type == MD_TEXT_HTML && rest.n > 0; rest.p++, rest.n--)
        if (st_text_starts(rest, w->in_comment ? "-->" : "<!--"))
            w->in_comment = !w->in_comment;
    return 0;
}

/* --- the second pass -------------------------------------------------------------------------- */

static void label_without_text(struct st_md_line *l, const struct st_md_line *before)
{
    l->text = st_text_trim(l->source, " \t>");
    l->depth = l->text.p > l->source.p ? before->depth : 0;
    l->kind = l->text.n == 0 ? ST_MD_RULE : st_is_fence(l->text) ? ST_MD_CODE : ST_MD_TEXT;
}

/* "Status: done" above "---" is a heading to Markdown, but its author means a text and a rule. */
static void trim_heading(struct st_md_line *l)
{
    if (!st_text_starts(l->text, "#") && st_text_find(l->text, ":") != NULL)
        l->kind = ST_MD_TEXT;
    else
        l->text = st_text_trim(l->text, "# \t");
}

/* `rest` follows a bullet or a number. Text from a web page may have a no-break space there. */
static bool is_item_text(struct st_str rest)
{
    bool follows_no_break_space = rest.n > 0 && rest.p[-1] == '\xa0';
    return follows_no_break_space || st_text_starts(st_text_trim(rest, "\\"), "[");
}

/* Finds "-[x] item", and items and tables that lack the blank line before them. */
static void read_leniently(struct st_md_line *l, struct st_md_line *before)
{
    struct st_str rest = l->text;
    bool adjacent = before->number + 1 == l->number && st_text_find(before->text, "|") != NULL;
    bool in_table = adjacent && st_text_find(l->text, "|") != NULL;
    st_take_text(&rest, "\\");
    if (st_md_is_rule(l->text) && (l->kind != ST_MD_MORE || in_table)) {
        l->kind = ST_MD_RULE;
        if (in_table && (before->kind == ST_MD_TEXT || before->kind == ST_MD_MORE))
            before->kind = ST_MD_HEAD;
    } else if (st_md_take_marker(&rest) && is_item_text(rest)) {
        l->depth = l->text.p > l->source.p ? l->depth + 1 : 1;
        l->kind = ST_MD_ITEM;
        l->text = rest;
    } else if (in_table && (before->kind == ST_MD_RULE || before->kind == ST_MD_ROW)) {
        l->kind = ST_MD_ROW;
    } else if (l->kind == ST_MD_ROW && st_text_find(l->text, "|") == NULL) {
        l->kind = ST_MD_TEXT;
    }
}

static void finish_lines(struct st_md *md)
{
    struct st_md_line start = {0}, *before = &start;
    for (size_t i = 0; i < md->count; before = &md->lines[i++]) {
        struct st_md_line *l = &md->lines[i];
        if (l->text.p == NULL)
            label_without_text(l, before);
        if (l->kind == ST_MD_HEADING)
            trim_heading(l);
        if (l->kind == ST_MD_TEXT || l->kind == ST_MD_MORE || l->kind == ST_MD_ROW)
            read_leniently(l, before);
    }
}

void st_md_read(struct st_md *md, struct st_str text, bool indented_code)
{
    struct block_walk w = {.md = md, .source = text};
    const MD_PARSER parser = {
        .flags = MD_FLAG_TABLES | (indented_code ? 0 : MD_FLAG_NOINDENTEDCODEBLOCKS),
        .enter_block = enter_block,
        .leave_block = leave_block,
        .enter_span = skip_span,
        .leave_span = skip_span,
        .text = visit_text,
    };
    struct st_str line;
    md->count = 0;
    for (uint32_t number = 1; !md->failed && st_line_next(&text, &line); number++) {
        md->failed = !st_grow(&md->lines, &md->cap, md->count + 1, sizeof *md->lines);
        if (!md->failed && st_md_trim(line).n > 0)
            md->lines[md->count++] = (struct st_md_line){.source = line, .number = number};
    }
    if (md->count > 0 && md_parse(w.source.p, (MD_SIZE)w.source.n, &parser, &w) != 0)
        md->failed = true;
    finish_lines(md);
}

void st_md_release(struct st_md *md)
{
    free(md->lines);
    st_arena_reset(&md->arena);
    *md = (struct st_md){0};
}

/* --- paragraphs ------------------------------------------------------------------------------- */

size_t st_md_paragraph_end(const struct st_md *md, size_t first)
{
    size_t end = first + 1;
    while (end < md->count && md->lines[end].kind == ST_MD_MORE)
        end++;
    return end;
}

struct st_str st_md_unwrapped(struct st_md *md, size_t first, size_t end)
{
    if (end == first + 1)
        return md->lines[first].text;
    struct st_buf out = st_buf_new();
    for (size_t i = first; i < end; i++) {
        st_buf_add_text(&out, i > first ? " " : "");
        st_buf_add_str(&out, md->lines[i].text);
    }
    return st_md_keep(md, &out);
}

struct st_str st_md_source(const struct st_md *md, size_t first, size_t end)
{
    return st_text_through(md->lines[first].source, md->lines[end - 1].source);
}
