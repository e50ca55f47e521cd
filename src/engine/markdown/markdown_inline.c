/* markdown_inline.c - what the text of an item or a cell says. See markdown.h. */
#include "engine/markdown/markdown.h"

#include <ctype.h>
#include <md4c.h>
#include <stdlib.h>
#include <utf8proc.h>

#define NO_BREAK_SPACE "\xc2\xa0"

struct st_str st_md_keep(struct st_md *md, struct st_buf *from)
{
    struct st_str kept = {st_arena_text(&md->arena, st_buf_str(from)), from->n};
    md->failed = md->failed || from->failed || kept.p == NULL;
    st_buf_release(from);
    return kept.p != NULL ? kept : ST_STR("");
}

struct st_str st_md_join(struct st_md *md, struct st_str a, const char *between, struct st_str b)
{
    struct st_buf out = st_buf_new();
    st_buf_add_str(&out, a);
    st_buf_add_text(&out, between);
    st_buf_add_str(&out, b);
    return st_md_keep(md, &out);
}

struct st_str st_md_lowered(struct st_md *md, struct st_str text)
{
    struct st_buf out = st_buf_new();
    for (size_t i = 0; i < text.n; i++)
        st_buf_add_char(&out, (char)tolower((unsigned char)text.p[i]));
    return st_md_keep(md, &out);
}

struct st_str st_md_trim(struct st_str text)
{
    for (;;) {
        text = st_line_trim(text);
        if (text.n >= 2 && memcmp(text.p + text.n - 2, NO_BREAK_SPACE, 2) == 0)
            text.n -= 2;
        else if (!st_take_text(&text, NO_BREAK_SPACE))
            return text;
    }
}

bool st_md_take_comment(struct st_str *text, struct st_str *comment, struct st_str *content)
{
    const char *start = st_text_find(*text, "<!--");
    if (start == NULL)
        return false;
    struct st_str rest = st_text_from(*text, (size_t)(start - text->p) + 4);
    const char *end = st_text_find(rest, "-->");
    if (end == NULL)
        return false;
    *content = st_line_trim(st_take_front(&rest, (size_t)(end - rest.p)));
    *comment = (struct st_str){start, (size_t)(end - start) + 3};
    *text = st_text_from(rest, 3);
    return true;
}

/* --- one run of md4c -------------------------------------------------------------------------- */

struct spans {
    struct st_buf out;
    bool markup;        /* emphasis, code and links count */
    size_t link_start;  /* in `out` */
    struct st_str left; /* the source that st_md_typed() has not copied yet */
};

typedef int text_visit(MD_TEXTTYPE type, const char *p, MD_SIZE size, void *arg);

static int skip_block(MD_BLOCKTYPE type, void *detail, void *arg)
{
    (void)type, (void)detail, (void)arg;
    return 0;
}

static int enter_span(MD_SPANTYPE type, void *detail, void *arg)
{
    static const char *const marks[] = {[MD_SPAN_EM] = "*",
                                        [MD_SPAN_STRONG] = "**",
                                        [MD_SPAN_A] = "",
                                        [MD_SPAN_IMG] = "!",
                                        [MD_SPAN_CODE] = "`"};
    struct spans *s = arg;
    (void)detail;
    if (s->markup && type <= MD_SPAN_CODE)
        st_buf_add_text(&s->out, marks[type]);
    if (type == MD_SPAN_A || type == MD_SPAN_IMG)
        s->link_start = s->out.n;
    return 0;
}

/* Formatters turn a bare address into a link to itself. Such a target says nothing. */
static void add_target(struct spans *s, const MD_ATTRIBUTE *address, const MD_ATTRIBUTE *title)
{
    struct st_str text = st_text_from(st_buf_str(&s->out), s->link_start);
    struct st_str target = {address->text, address->size}, bare = target;
    (void)(st_take_text(&bare, "http://") || st_take_text(&bare, "mailto:"));
    if (!st_str_equal(text, target) && !st_str_equal(text, bare)) {
        st_buf_add_text(&s->out, "](");
        st_buf_add_str(&s->out, target);
    }
    st_buf_add(&s->out, title->text, title->size);
}

static int leave_span(MD_SPANTYPE type, void *detail, void *arg)
{
    struct spans *s = arg;
    const MD_SPAN_A_DETAIL *link = detail;
    const MD_SPAN_IMG_DETAIL *image = detail;
    if (s->markup && type == MD_SPAN_A)
        add_target(s, &link->href, &link->title);
    else if (s->markup && type == MD_SPAN_IMG)
        add_target(s, &image->src, &image->title);
    else
        enter_span(type, detail, arg);
    return 0;
}

/* A word before the text keeps it from beginning a block. */
#define LEAD "x "

/* Returns s->out without the lead. Most texts have no markup, and need no parser. */
static struct st_str walk(struct st_md *md, struct st_str text, struct spans *s, text_visit *visit)
{
    const MD_PARSER parser = {.enter_block = skip_block,
                              .leave_block = skip_block,
                              .enter_span = enter_span,
                              .leave_span = leave_span,
                              .text = visit};
    ST_AUTO(st_buf_release) struct st_buf line = st_buf_new();
    st_buf_add_text(&line, LEAD);
    st_buf_add_str(&line, text);
    for (size_t i = 0; i < line.n; i++)
        if (line.p[i] == '\n' || line.p[i] == '\r')
            line.p[i] = ' ';
    md->failed = md->failed || line.failed;
    if (md->failed)
        return ST_STR("");
    s->out = st_buf_new();
    s->left = st_buf_str(&line);
    if (strpbrk(line.p, "\\&<`*_(") == NULL)
        visit(MD_TEXT_NORMAL, line.p, (MD_SIZE)s->left.n, s);
    else if (md_parse(line.p, (MD_SIZE)s->left.n, &parser, s) != 0)
        md->failed = true;
    if (s->left.p != line.p)
        st_buf_add_str(&s->out, s->left);
    struct st_str out = st_md_keep(md, &s->out);
    return st_line_trim(st_text_from(out, out.n > 0));
}

static bool is_comment(MD_TEXTTYPE type, struct st_str text)
{
    return type == MD_TEXT_HTML && st_text_starts(text, "<!--");
}

/* --- words ------------------------------------------------------------------------------------ */

/* md4c has no table of entities. These are the ones that people type. Others stay as they are. */
struct st_str st_md_entity_text(struct st_str entity, char room[4])
{
    struct st_str names = ST_STR("&amp;& &lt;< &gt;> &quot;\" &apos;' &nbsp;\t &copy;© &reg;® "
                                 "&trade;™ &ndash;– &mdash;— &hellip;… &larr;← &rarr;→ &times;× "
                                 "&deg;° &euro;€ &middot;· &bull;• &laquo;« &raquo;» &vert;|");
    if (entity.p[1] == '#') {
        bool hex = entity.p[2] == 'x' || entity.p[2] == 'X';
        long code = strtol(entity.p + 2 + hex, NULL, hex ? 16 : 10);
        if (code > 0 && utf8proc_codepoint_valid((int32_t)code))
            return (struct st_str){room,
                                   (size_t)utf8proc_encode_char((int32_t)code, (uint8_t *)room)};
    }
    while (names.n > 0) {
        struct st_str one = st_take_until(&names, ' ');
        if (one.n > entity.n && st_str_equal(st_take_front(&one, entity.n), entity))
            return one;
    }
    return entity;
}

static int add_words(MD_TEXTTYPE type, const char *p, MD_SIZE size, void *arg)
{
    struct st_buf *out = &((struct spans *)arg)->out;
    struct st_str text = {p, size};
    char room[4];
    if (is_comment(type, text))
        return 0;
    if (type == MD_TEXT_ENTITY)
        text = st_md_entity_text(text, room);
    while (text.n > 0) {
        char c = *(st_take_text(&text, NO_BREAK_SPACE) ? " " : st_take_front(&text, 1).p);
        if (c != ' ' && c != '\t' && c != '\n' && c != '\r')
            st_buf_add_char(out, c);
        else if (out->n > 0 && out->p[out->n - 1] != ' ')
            st_buf_add_char(out, ' ');
    }
    return 0;
}

struct st_str st_md_words(struct st_md *md, struct st_str text)
{
    return text.n > 0 ? walk(md, text, &(struct spans){0}, add_words) : ST_STR("");
}

/* Some editors save é as two characters. */
static struct st_str composed(struct st_md *md, struct st_str text)
{
    uint8_t *mapped = NULL;
    size_t plain = 0;
    while (plain < text.n && (unsigned char)text.p[plain] < 0xcc)
        plain++;
    utf8proc_ssize_t size = plain == text.n
                                ? -1
                                : utf8proc_map((const uint8_t *)text.p, (utf8proc_ssize_t)text.n,
                                               &mapped, UTF8PROC_STABLE | UTF8PROC_COMPOSE);
    if (size >= 0)
        text = st_md_join(md, (struct st_str){(char *)mapped, (size_t)size}, "", ST_STR(""));
    free(mapped);
    return text;
}

/* Whether a Chinese or Japanese character begins at this index. */
static bool is_wide(struct st_str text, size_t i)
{
    unsigned char lead = i < text.n ? (unsigned char)text.p[i] : 0;
    return (lead >= 0xe3 && lead <= 0xe9) || lead == 0xef;
}

/* Formatters disagree about which * and _ are emphasis, and exchange those. They do that in pairs.
 * So the key has one character for both, and says whether the number of _ is odd. They also wrap
 * Chinese and Japanese anywhere, so a space there says nothing. And they write ~~ for ~. */
struct st_str st_md_meaning(struct st_md *md, struct st_str text)
{
    struct st_str words = composed(md, walk(md, text, &(struct spans){.markup = true}, add_words));
    struct st_buf out = st_buf_new();
    bool odd = false;
    for (size_t i = 0; i < words.n; i++) {
        odd ^= words.p[i] == '_';
        bool wrap =
            words.p[i] == ' ' && (is_wide(words, i + 1) || (i >= 3 && is_wide(words, i - 3)));
        if (!wrap && !st_text_starts(st_text_from(words, i), "~~"))
            st_buf_add(&out, words.p[i] == '_' ? "*" : &words.p[i], 1);
    }
    st_buf_add_text(&out, odd ? "_" : "");
    return st_md_keep(md, &out);
}

bool st_md_same(struct st_md *md, struct st_str a, struct st_str b)
{
    return st_str_equal(a, b) || st_str_equal(st_md_meaning(md, a), st_md_meaning(md, b));
}

/* --- the author's spelling -------------------------------------------------------------------- */

/* Copies the source. A backslash that belongs to no text is an escape. It stays before the
 * characters that formatters leave alone, so that `1\.5` and `\\host` keep their meaning. */
static int add_typed(MD_TEXTTYPE type, const char *p, MD_SIZE size, void *arg)
{
    struct spans *s = arg;
    if ((uintptr_t)p - (uintptr_t)s->left.p >= s->left.n)
        return 0;
    struct st_str between = st_take_front(&s->left, (size_t)(p - s->left.p));
    struct st_str text = st_take_front(&s->left, size);
    between.n -= between.n > 0 && p[-1] == '\\' && strchr("[]*_`<>#~&!@", *p) != NULL;
    st_buf_add_str(&s->out, between);
    if (is_comment(type, text))
        st_buf_truncate(&s->out, st_line_trim(st_buf_str(&s->out)).n);
    else
        st_buf_add_str(&s->out, text);
    return 0;
}

struct st_str st_md_typed(struct st_md *md, struct st_str text)
{
    if (st_text_find(text, "\\") == NULL && st_text_find(text, "<") == NULL)
        return text;
    return walk(md, text, &(struct spans){0}, add_typed);
}

/* Takes the first or the last word off the text. */
static struct st_str take_word(struct st_str *text, bool last)
{
    size_t size = 0;
    while (size < text->n && text->p[last ? text->n - 1 - size : size] != ' ')
        size++;
    struct st_str word = last ? st_text_from(*text, text->n - size) : st_take_front(text, size);
    text->n -= last ? size : 0;
    *text = st_line_trim(*text);
    return word;
}

/* Takes the words that mean the same off one end of both texts. Returns those of `shown`. */
static struct st_str take_same(struct st_md *md, struct st_str *text, struct st_str *shown,
                               bool last)
{
    struct st_str all = *shown, a = *text, b = *shown;
    while (a.n > 0 && b.n > 0 && st_md_same(md, take_word(&a, last), take_word(&b, last))) {
        *text = a;
        *shown = b;
    }
    return st_line_trim(last ? st_text_from(all, shown->n) : st_take_front(&all, all.n - shown->n));
}

struct st_str st_md_edited(struct st_md *md, struct st_str text, struct st_str shown)
{
    if (shown.n == 0)
        return st_md_typed(md, text);
    if (st_md_same(md, text, shown))
        return shown;
    struct st_str whole = text, start = take_same(md, &text, &shown, false);
    struct st_str end = take_same(md, &text, &shown, true);
    /* A word in code means something else than it does alone. */
    bool enclosed = false;
    for (size_t i = 0; i < start.n; i++)
        enclosed ^= start.p[i] == '`';
    if (enclosed || text.n + shown.n == 0)
        return st_md_typed(md, whole);
    text = st_line_trim(st_md_join(md, start, " ", st_md_typed(md, text)));
    return st_line_trim(st_md_join(md, text, " ", end));
}
