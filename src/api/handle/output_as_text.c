/*
 * output_as_text.c - turns what a command printed into a text that can be stored. Recording an end
 * must not fail because of its output. So bytes that are not text are escaped, and a long text is
 * cut.
 */
#include "api/handle/handle.h"

#include <stdio.h>

static const char cut_here[] = "\n[cut here: it was longer]";

/* The size of the character at p; 0: it is not text. */
static size_t character(const char *p, size_t n)
{
    unsigned char c = (unsigned char)*p;
    size_t size = c < 0x80 ? 1 : c < 0xe0 ? 2 : c < 0xf0 ? 3 : 4;
    return size <= n && st_value_check((struct st_str){p, size}) == ST_OK ? size : 0;
}

/* *spelled counts the escaped bytes. False: the text was cut. */
static bool spell(struct st_str text, size_t max, struct st_buf *out, size_t *spelled)
{
    const size_t start = out->n;
    size_t whole = start; /* up to here, the text fits together with cut_here */
    for (size_t i = 0; i < text.n;) {
        char hex[8];
        size_t size = character(text.p + i, text.n - i);
        if (size == 0)
            snprintf(hex, sizeof hex, "\\x%02x", (unsigned char)text.p[i]);
        st_buf_add(out, size != 0 ? text.p + i : hex, size != 0 ? size : 4);
        *spelled += size == 0;
        i += size != 0 ? size : 1;
        if (out->failed)
            return true;
        if (out->n - start + sizeof cut_here - 1 <= max)
            whole = out->n;
        if (out->n - start > max) {
            st_buf_truncate(out, whole);
            st_buf_add_text(out, cut_here);
            return false;
        }
    }
    return true;
}

int st_lib_fit(strata *s, const char *what, struct st_str text, size_t max, struct st_buf *out)
{
    size_t spelled = 0;
    bool whole = true;
    if (text.n <= max && st_value_check(text) == ST_OK)
        st_buf_add(out, text.p, text.n);
    else
        whole = spell(text, max, out, &spelled);
    if (!st_buf_allocate(out))
        return st_lib_no_memory(s);
    if (spelled > 0)
        st_lib_notice(
            s, "the %s is not all text: its other bytes (%zu) are kept as \\x and two digits", what,
            spelled);
    if (!whole)
        st_lib_notice(s, "the %s is too long: its first %zu bytes are kept", what, out->n);
    return STRATA_OK;
}
