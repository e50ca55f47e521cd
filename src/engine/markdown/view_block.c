#include "engine/markdown/view_block.h"

#include <stdio.h>

static const char begin_text[] = "<!-- strata:begin ";
static const char end_text[] = "<!-- strata:end ";
static const char explanation[] = " edit the lines; the next strata command takes it in -->";

enum st_mark_kind st_block_mark(struct st_str line, const char *key, char hash[ST_BLOCK_HASH_SIZE])
{
    line = st_line_trim(line);
    bool begin = st_take_text(&line, begin_text);
    if (!begin && !st_take_text(&line, end_text))
        return ST_MARK_NONE;
    struct st_str word = st_take_until(&line, ' ');
    if (word.n == 0 || (key != NULL && !st_str_equal(word, st_str_of(key))))
        return ST_MARK_NONE;
    if (begin && hash != NULL) {
        uint64_t value;
        word = st_take_until(&line, ' ');
        bool valid = word.n == 16 && st_parse_hex64(word.p, &value);
        snprintf(hash, ST_BLOCK_HASH_SIZE, "%.16s", valid ? word.p : "");
    }
    return begin ? ST_MARK_BEGIN : ST_MARK_END;
}

bool st_block_mark_key(struct st_str line, char key[ST_BLOCK_KEY_SIZE])
{
    line = st_line_trim(line);
    if (!st_take_text(&line, begin_text))
        return false;
    struct st_str word = st_take_until(&line, ' ');
    if (word.n == 0 || word.n >= ST_BLOCK_KEY_SIZE || memchr(word.p, 0, word.n) != NULL)
        return false;
    memcpy(key, word.p, word.n);
    key[word.n] = '\0';
    return true;
}

bool st_line_is_conflict(struct st_str line)
{
    struct st_str word = st_take_until(&line, ' ');
    return st_str_equal(word, ST_STR("<<<<<<<")) || st_str_equal(word, ST_STR("|||||||")) ||
           st_str_equal(word, ST_STR("=======")) || st_str_equal(word, ST_STR(">>>>>>>"));
}

/* --- finding ---------------------------------------------------------------------------------- */

static size_t at(struct st_str text, struct st_str rest)
{
    return text.n - rest.n;
}

/* Where the block that began before `rest` ends, if it is whole; 0 if it is not. */
static size_t whole_end(struct st_str text, struct st_str rest, const char *key)
{
    struct st_str line;
    while (st_line_next(&rest, &line)) {
        enum st_mark_kind mark = st_block_mark(line, key, NULL);
        if (mark == ST_MARK_END)
            return at(text, rest);
        if (mark == ST_MARK_BEGIN || st_line_is_conflict(line))
            return 0;
    }
    return 0;
}

/* Returns the end of the adjacent lines that may belong to the view. */
static size_t own_end(struct st_str text, struct st_str rest, const char *key,
                      st_line_classify *classify)
{
    struct st_str ahead = rest, line;
    while (st_line_next(&ahead, &line)) {
        enum st_mark_kind mark = st_block_mark(line, key, NULL);
        bool own = mark != ST_MARK_NONE || st_line_is_conflict(line);
        enum st_line_class class = own ? ST_LINE_FIXED : classify(line);
        if (st_line_trim(line).n == 0)
            continue;
        /* Formatters add blank lines. But a new item behind one may be the author's own text. */
        if (class == ST_LINE_OTHER || (class == ST_LINE_NEW && line.p != rest.p))
            break;
        rest = ahead;
        struct st_str next;
        if (mark == ST_MARK_END && !(st_line_next(&ahead, &next) && st_line_is_conflict(next)))
            break;
        ahead = rest;
    }
    return at(text, rest);
}

void st_blocks_find(struct st_str text, const char *key, st_line_classify *classify,
                    struct st_blocks *out)
{
    struct st_str rest = text, line;
    size_t own_from = 0; /* where the view's lines and conflict markers before this line begin */
    *out = (struct st_blocks){.crlf = st_text_is_crlf(text)};
    for (size_t start = 0; st_line_next(&rest, &line); start = at(text, rest)) {
        struct st_block_piece piece = {.start = start};
        enum st_mark_kind mark = st_block_mark(line, key, piece.hash);
        if (mark == ST_MARK_NONE) {
            enum st_line_class class = classify(line);
            bool gap = own_from < start && st_line_trim(line).n == 0;
            if (class != ST_LINE_ITEM && class != ST_LINE_FIXED && !st_line_is_conflict(line) &&
                !gap)
                own_from = at(text, rest);
            continue;
        }
        if (out->count == 0)
            out->crlf = mark == ST_MARK_BEGIN && st_text_is_crlf(st_text_from(text, start));
        piece.end = mark == ST_MARK_BEGIN ? whole_end(text, rest, key) : 0;
        out->damaged = piece.end == 0 || out->count > 0;
        if (piece.end == 0) {
            piece.start = own_from;
            piece.end = mark == ST_MARK_BEGIN ? own_end(text, rest, key, classify) : at(text, rest);
        }
        if (out->count < ST_BLOCK_PIECES_MAX)
            out->pieces[out->count++] = piece;
        rest = st_text_from(text, piece.end);
        own_from = piece.end;
    }
}

void st_blocks_inside(struct st_str text, const struct st_blocks *blocks, struct st_buf *out)
{
    struct st_str rest = text, line;
    for (size_t i = 0; i < blocks->count && st_line_next(&rest, &line);) {
        if (at(text, rest) > blocks->pieces[i].start && !st_line_is_conflict(line) &&
            st_block_mark(line, NULL, NULL) == ST_MARK_NONE)
            st_buf_add_str(out, line);
        st_buf_add_char(out, '\n');
        i += at(text, rest) >= blocks->pieces[i].end;
    }
}

void st_blocks_outside(struct st_str text, struct st_buf *out)
{
    bool inside = false;
    for (struct st_str line; st_line_next(&text, &line);) {
        enum st_mark_kind mark = st_block_mark(line, NULL, NULL);
        if (mark != ST_MARK_NONE || !inside)
            st_buf_add_str(out, line);
        st_buf_add_char(out, '\n');
        inside = mark == ST_MARK_NONE ? inside : mark == ST_MARK_BEGIN;
    }
}

/* --- writing ---------------------------------------------------------------------------------- */

static void add_lines(struct st_buf *out, struct st_str lines, bool crlf)
{
    struct st_str line;
    if (!crlf) {
        st_buf_add_str(out, lines);
        return;
    }
    while (st_line_next(&lines, &line)) {
        st_buf_add_str(out, line);
        st_buf_add_text(out, "\r\n");
    }
}

/* Appends the text that follows each piece. */
static void add_rest(struct st_buf *out, struct st_str text, const struct st_blocks *blocks)
{
    for (size_t i = 0; i < blocks->count; i++) {
        size_t to = i + 1 < blocks->count ? blocks->pieces[i + 1].start : text.n;
        st_buf_add(out, text.p + blocks->pieces[i].end, to - blocks->pieces[i].end);
    }
}

void st_block_put(struct st_str text, const struct st_blocks *blocks, const char *key,
                  const char *hash, struct st_str body, struct st_str below, struct st_buf *out)
{
    const char *newline = blocks->crlf ? "\r\n" : "\n";
    st_buf_add(out, text.p, blocks->count > 0 ? blocks->pieces[0].start : text.n);
    if (blocks->count == 0 && text.n > 0)
        st_buf_printf(out, "%s%s", text.p[text.n - 1] != '\n' ? newline : "", newline);
    st_buf_printf(out, "%s%s %s%s%s", begin_text, key, hash, explanation, newline);
    add_lines(out, body, blocks->crlf);
    st_buf_printf(out, "%s%s -->%s", end_text, key, newline);
    add_lines(out, below, blocks->crlf);
    add_rest(out, text, blocks);
}

void st_block_cut(struct st_str text, const struct st_blocks *blocks, struct st_str below,
                  struct st_buf *out)
{
    st_buf_add(out, text.p, blocks->count > 0 ? blocks->pieces[0].start : text.n);
    add_lines(out, below, blocks->crlf);
    add_rest(out, text, blocks);
}
