/*
 * markdown.h - reads Markdown with md4c: what each line is, and what a text says.
 *
 * Views, the import and the merge of views all read through this module. It keeps the source of
 * everything, because Strata stores texts as their authors wrote them.
 */
#ifndef ST_MARKDOWN_H
#define ST_MARKDOWN_H

#include "base/util/arena.h"
#include "base/util/text_scan.h"

enum st_md_kind {
    ST_MD_TEXT, /* begins a paragraph */
    ST_MD_ITEM, /* begins an item of a list */
    ST_MD_MORE, /* continues one of these two */
    ST_MD_HEADING,
    ST_MD_HEAD, /* of a table */
    ST_MD_ROW,
    ST_MD_RULE, /* below a head or a heading, or alone */
    ST_MD_CODE,
    ST_MD_INDENTED, /* code without fences */
    ST_MD_COMMENT,
};

struct st_md_line {
    struct st_str source; /* without the line ending */
    struct st_str text;   /* without indentation, and the marks of quotes, items and headings */
    uint32_t number;      /* from 1 */
    uint32_t depth;       /* how many items contain it */
    uint32_t level;       /* of a heading */
    enum st_md_kind kind;

    /* Only st_entries_find() sets these: */
    bool is_entry;          /* an item with a number, and a status below it */
    bool lacks_indentation; /* only its author, and not Markdown, puts it into such an item */
};

/* A text that was read, and the memory of all strings that the functions below return. A zeroed
 * one is empty. As with st_buf, the caller checks `failed` once. */
struct st_md {
    struct st_md_line *lines; /* without the blank ones */
    size_t count, cap;
    struct st_arena arena;
    bool failed;
};

/* --- blocks (markdown_blocks.c) --------------------------------------------------------------- */

/* Replaces md->lines, which borrow the text. Without `indented_code`, only fences make code. */
void st_md_read(struct st_md *md, struct st_str text, bool indented_code);
void st_md_release(struct st_md *md);
/* The index behind the last line that continues line `first`. */
size_t st_md_paragraph_end(const struct st_md *md, size_t first);
/* The texts of the lines from `first` up to `end`, as one line. */
struct st_str st_md_unwrapped(struct st_md *md, size_t first, size_t end);
/* The source of these lines. */
struct st_str st_md_source(const struct st_md *md, size_t first, size_t end);
/* Takes the bullet or number of an item off the line. The space behind it may be missing. */
bool st_md_take_marker(struct st_str *line);
bool st_md_is_rule(struct st_str line);
/* Finds the source of a row's cells, and returns their number. The last one gets what is left. */
size_t st_md_cells(struct st_str row, struct st_str *cells, size_t count_max);

/* --- inline text (markdown_inline.c) ---------------------------------------------------------- */

/* Moves the text of a buffer into md, with a NUL behind it, and releases the buffer. */
struct st_str st_md_keep(struct st_md *md, struct st_buf *from);
struct st_str st_md_join(struct st_md *md, struct st_str a, const char *between, struct st_str b);
struct st_str st_md_lowered(struct st_md *md, struct st_str text);
/* Without white space at both ends. That includes no-break spaces. */
struct st_str st_md_trim(struct st_str text);
/* What an entity such as "&amp;" stands for. The result may lie in `room`. */
struct st_str st_md_entity_text(struct st_str entity, char room[4]);
/* The words that a reader sees, with single spaces and without markup. */
struct st_str st_md_words(struct st_md *md, struct st_str text);
/* A key that is equal for all spellings of one text. It is only good for comparing. */
struct st_str st_md_meaning(struct st_md *md, struct st_str text);
bool st_md_same(struct st_md *md, struct st_str a, struct st_str b);
/* The text as its author typed it: without comments, and without the escapes of formatters. */
struct st_str st_md_typed(struct st_md *md, struct st_str text);
/* The same for an edit of `shown`. The words before and behind the change keep their spelling. */
struct st_str st_md_edited(struct st_md *md, struct st_str text, struct st_str shown);
/* Takes everything up to the end of the next comment off *text. False: there is no comment. */
bool st_md_take_comment(struct st_str *text, struct st_str *comment, struct st_str *content);

#endif
