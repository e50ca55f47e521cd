/*
 * utf8_snprintf.c - see utf8_snprintf.h.
 *
 * A part of a character looks like a byte of another encoding, which a message has to show. So bytes
 * are dropped only where a cut has been. The size of the format up to a conversion tells where that is.
 */
#include "base/os/utf8_snprintf.h"

#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* No message has a longer format. The precisions behind so many bytes cut as usual. */
#define FORMAT_SIZE_MAX 512

/* The bytes at the end of the text that only begin a character of UTF-8. */
static size_t unfinished_size(const char *text, size_t size)
{
    for (size_t count = 1; count <= 3 && count <= size; count++) {
        unsigned char byte = (unsigned char)text[size - count];
        if ((byte & 0xc0) == 0x80)
            continue;

        size_t needed = 1U + (byte >= 0xc2) + (byte >= 0xe0) + (byte >= 0xf0);
        return needed > count ? count : 0;
    }
    return 0;
}

/* How much the first `size` bytes of the format print. */
static size_t __attribute__((format(printf, 1, 0)))
printed_by(const char *format, size_t size, va_list args)
{
    char start[FORMAT_SIZE_MAX + 1];
    memcpy(start, format, size);
    start[size] = '\0';

    va_list copy;
    va_copy(copy, args);
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wformat-nonliteral"
    int printed = vsnprintf(NULL, 0, start, copy);
#pragma GCC diagnostic pop
    va_end(copy);
    return printed > 0 ? (size_t)printed : 0;
}

void st_vformat_whole(char *out, size_t size, const char *format, va_list args)
{
    va_list copy;
    va_copy(copy, args);
    int wanted = vsnprintf(out, size, format, copy);
    va_end(copy);
    if (wanted < 0)
        return;

    size_t length = strlen(out);
    if ((size_t)wanted >= size)
        length -= unfinished_size(out, length);
    out[length] = '\0';

    size_t dropped = 0;
    for (const char *at = strchr(format, '%'); at != NULL; at = strchr(at + 2, '%')) {
        char *letter = NULL;
        size_t precision = at[1] == '.' ? strtoul(at + 2, &letter, 10) : 0;
        if (precision == 0 || *letter != 's' || letter - format >= FORMAT_SIZE_MAX)
            continue;

        size_t start = printed_by(format, (size_t)(at - format), args) - dropped;
        size_t end = printed_by(format, (size_t)(letter + 1 - format), args) - dropped;
        bool is_cut = end - start == precision && end <= length;
        size_t count = is_cut ? unfinished_size(out + start, precision) : 0;
        if (count == 0)
            continue;

        memmove(out + end - count, out + end, length - end + 1);
        length -= count;
        dropped += count;
    }
}

void st_format_whole(char *out, size_t size, const char *format, ...)
{
    va_list args;
    va_start(args, format);
    st_vformat_whole(out, size, format, args);
    va_end(args);
}
