/* table_text.h - texts for tables: | ends a line, ' is a double quote, and ! is a bar. */
#ifndef TABLE_TEXT_H
#define TABLE_TEXT_H

#include "base/util/arena.h"

static inline struct st_str table_text(struct st_arena *arena, const char *row)
{
    size_t size = strlen(row);
    char *text = st_arena_take(arena, size + 2);
    for (size_t i = 0; i < size; i++) {
        text[i] = row[i];
        if (row[i] == '|')
            text[i] = '\n';
        if (row[i] == '\'')
            text[i] = '"';
        if (row[i] == '!')
            text[i] = '|';
    }
    if (size > 0)
        text[size++] = '\n';
    text[size] = '\0';
    return (struct st_str){text, size};
}

/* The inverse. */
static inline void table_add(struct st_buf *row, struct st_str text)
{
    if (text.n > 0 && text.p[text.n - 1] == '\n')
        text.n--;
    for (size_t i = 0; i < text.n; i++) {
        char c = text.p[i];
        if (c == '|')
            c = '!';
        if (c == '\n')
            c = '|';
        if (c == '"')
            c = '\'';
        st_buf_add_char(row, c);
    }
}

#endif
