/* ignore_lines.c - see ignore_lines.h. */
#include "engine/privacy/ignore_lines.h"

#include "base/pure/utf8_mark.h"

/* A longer line is no pattern that anyone wrote, and may not fit a record. Bytes. */
#define LINE_SIZE_MAX 4096

void st_ignore_pattern_add(struct st_str path, struct st_buf *out)
{
    static const char special[] = "*?[\\";
    st_buf_add_char(out, '/');
    for (size_t i = 0; i < path.n; i++) {
        if (memchr(special, path.p[i], sizeof special - 1) != NULL)
            st_buf_add_char(out, '\\');
        st_buf_add_char(out, path.p[i]);
    }
}

/* Git drops a carriage return at the end, and then the spaces that no backslash quotes. */
static struct st_str without_end(struct st_str line)
{
    if (line.n > 0 && line.p[line.n - 1] == '\r')
        line.n--;

    size_t size = 0;
    for (size_t i = 0; i < line.n; i++) {
        bool is_quoted = line.p[i] == '\\' && i + 1 < line.n;
        i += is_quoted;
        if (is_quoted || line.p[i] != ' ')
            size = i + 1;
    }
    return (struct st_str){line.p, size};
}

void st_ignore_lines_add(struct st_str folder, struct st_str file, struct st_buf *out)
{
    (void)st_take_text(&file, ST_UTF8_MARK);
    while (file.n > 0) {
        struct st_str line = without_end(st_take_until(&file, '\n')), pattern = line;
        bool is_negation = st_take_text(&pattern, "!");
        bool is_rule = pattern.n > 0 && line.p[0] != '#' && !st_str_equal(pattern, ST_STR("/"));
        if (!is_rule || line.n > LINE_SIZE_MAX || memchr(line.p, '\0', line.n) != NULL)
            continue;

        st_buf_add_text(out, is_negation ? "!" : "");
        if (folder.n > 0) {
            /* A slash before the last character ties a pattern to its folder. */
            bool is_anchored = memchr(pattern.p, '/', pattern.n - 1) != NULL;
            (void)st_take_text(&pattern, "/");
            st_ignore_pattern_add(folder, out);
            st_buf_add_text(out, is_anchored ? "" : "**/");
        }
        st_buf_add_str(out, pattern);
        st_buf_add_char(out, '\n');
    }
}

void st_ignore_lines_spare(struct st_str folder, struct st_buf *out)
{
    for (size_t i = 0; i < folder.n; i++) {
        if (folder.p[i] != '/')
            continue;
        st_buf_add_char(out, '!');
        st_ignore_pattern_add((struct st_str){folder.p, i + 1}, out);
        st_buf_add_char(out, '\n');
    }
}
