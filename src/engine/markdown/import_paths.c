/* import_paths.c - see import_paths.h. */
#include "engine/markdown/import_paths.h"

#include "base/pure/utf8_mark.h"
#include "engine/markdown/markdown.h"

#include <md4c.h>

struct prose {
    struct st_str source;
    struct st_buf words; /* with a NUL between them, and where the source has markup */
};

static int end_word(struct prose *prose)
{
    st_buf_add_char(&prose->words, '\0');
    return 0;
}

static int at_block(MD_BLOCKTYPE type, void *detail, void *prose)
{
    (void)type, (void)detail;
    return end_word(prose);
}

static int at_span(MD_SPANTYPE type, void *detail, void *prose)
{
    (void)type, (void)detail;
    return end_word(prose);
}

static int at_text(MD_TEXTTYPE type, const char *p, MD_SIZE size, void *arg)
{
    struct prose *prose = arg;
    bool is_escaped = type == MD_TEXT_NORMAL && p > prose->source.p && p[-1] == '\\';

    /* If a line begins with a comment, all of it is HTML. But Claude Code reads the rest. */
    struct st_str rest = {p, size}, comment, content;
    bool follows_comment = false;
    while (type == MD_TEXT_HTML && st_md_take_comment(&rest, &comment, &content))
        follows_comment = true;
    if ((type != MD_TEXT_NORMAL && !follows_comment) || is_escaped)
        return end_word(prose);

    while (rest.n > 0) {
        if (st_take_text(&rest, "\\ "))
            st_buf_add_char(&prose->words, ' ');
        else if (st_take_text(&rest, " ") || st_take_text(&rest, "\t") ||
                 st_take_text(&rest, "\u00a0"))
            end_word(prose);
        else
            st_buf_add_str(&prose->words, st_take_front(&rest, 1));
    }
    return 0;
}

void st_md_import_paths(struct st_str text, struct st_buf *out)
{
    const MD_PARSER parser = {.enter_block = at_block,
                              .leave_block = at_block,
                              .enter_span = at_span,
                              .leave_span = at_span,
                              .text = at_text};
    (void)st_take_text(&text, ST_UTF8_MARK);
    if (text.n == 0 || memchr(text.p, '@', text.n) == NULL)
        return;

    struct prose prose = {text, st_buf_new()};
    out->failed |= md_parse(text.p, (MD_SIZE)text.n, &parser, &prose) != 0 || prose.words.failed;
    for (struct st_str rest = st_buf_str(&prose.words); rest.n > 0;) {
        struct st_str word = st_take_until(&rest, '\0');
        struct st_str path = st_take_until(&word, '#');
        while (path.n > 0 && strchr(".,;:!?)]}", path.p[path.n - 1]) != NULL)
            path.n--;
        if (st_take_text(&path, "@") && path.n > 0)
            st_buf_add_item(out, path);
    }
    st_buf_release(&prose.words);
}
