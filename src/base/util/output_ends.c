/* output_ends.c - see output_ends.h. */
#include "base/util/output_ends.h"

#include "base/util/text_scan.h"

/* Of each end. Colours may take much more room than the words. Bytes. */
#define KEPT_SIZE ((size_t)64 * 1024)

static void skip_between(struct st_str *text, unsigned char low, unsigned char high)
{
    while (text->n > 0 && (unsigned char)text->p[0] >= low && (unsigned char)text->p[0] <= high)
        (void)st_take_front(text, 1);
}

/* The forms are those of ECMA-48: control sequences, and control strings. `tput sgr0` also prints ESC ( B. */
void st_add_without_colours(struct st_buf *out, struct st_str text)
{
    while (text.n > 0) {
        if (st_take_text(&text, "\033[") || st_take_text(&text, "\033(")) {
            skip_between(&text, ' ', '?');
            if (text.n > 0 && text.p[0] >= '@' && text.p[0] <= '~')
                (void)st_take_front(&text, 1);
        } else if (st_take_text(&text, "\033]")) {
            skip_between(&text, ' ', 0xff);
            (void)st_take_text(&text, "\a");
        } else if (!st_take_text(&text, "\033\\")) {
            st_buf_add_str(out, st_take_front(&text, 1));
        }
    }
}

void st_output_ends_keep(struct st_buf *kept, struct st_str bytes)
{
    st_buf_add_str(kept, bytes);
    if (kept->n <= 3 * KEPT_SIZE)
        return;

    memmove(kept->p + KEPT_SIZE, kept->p + kept->n - KEPT_SIZE, KEPT_SIZE);
    st_buf_truncate(kept, 2 * KEPT_SIZE);
}

void st_output_ends_add(struct st_buf *out, struct st_str output, size_t lines, size_t size)
{
    ST_AUTO(st_buf_release) struct st_buf plain = st_buf_new();
    st_add_without_colours(&plain, output);
    out->failed |= plain.failed;

    struct st_str text = st_text_trim(st_buf_str(&plain), "\n");
    struct st_str start = st_text_cut(text, size / 2);
    struct st_str beyond = start;
    for (size_t i = 0; i < lines / 2 && beyond.n > 0; i++)
        (void)st_take_until(&beyond, '\n');
    start.n -= beyond.n;

    struct st_str end = st_text_last_lines(text, lines);
    if (end.n > size)
        end = st_text_from(end, st_text_cut(end, end.n - size).n);
    if (start.n + end.n >= text.n) {
        st_buf_add_str(out, text);
        return;
    }

    st_buf_add_str(out, st_text_trim(start, "\n"));
    st_buf_add_text(out, "\n[...]\n");
    st_buf_add_str(out, end);
}
