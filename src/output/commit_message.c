/* commit_message.c - see commit_message.h. */
#include "output/commit_message.h"

#include <ctype.h>

/* Linters of messages allow a first line of 72 to 100 characters. This leaves room for a prefix such
 * as "refactor: ". Bytes. */
#define SUBJECT_SIZE_MAX 60

struct st_str commit_message_unknown_part(const char *template)
{
    for (const char *at = strstr(template, "{{"); at != NULL; at = strstr(at + 2, "{{")) {
        struct st_str rest = st_str_of(at);
        bool is_known = st_take_text(&rest, "{{title}}") || st_take_text(&rest, "{{subject}}") ||
                        st_take_text(&rest, "{{task}}");
        const char *end = strstr(at, "}}");
        if (!is_known && end != NULL)
            return (struct st_str){at, (size_t)(end + 2 - at)};
    }
    return ST_STR("");
}

static bool continues_character(char byte)
{
    return ((unsigned char)byte & 0xC0) == 0x80;
}

/* Cuts between words if it can, and else between characters. */
static struct st_str shortened(struct st_str line)
{
    if (line.n <= SUBJECT_SIZE_MAX)
        return line;

    size_t size = SUBJECT_SIZE_MAX;
    while (size > 0 && line.p[size] != ' ')
        size--;
    if (size == 0)
        size = SUBJECT_SIZE_MAX;
    while (size > 0 && continues_character(line.p[size]))
        size--;
    return (struct st_str){line.p, size};
}

/* Conventional Commits, as commitlint checks them, refuse a subject that begins with a capital, ends
 * with a full stop, or is long. A title is usually a sentence, so this makes it fit. */
static void add_subject(struct st_buf *out, const char *title)
{
    struct st_str line = shortened((struct st_str){title, strcspn(title, "\r\n")});
    while (line.n > 1 && strchr(" .,;:", line.p[line.n - 1]) != NULL)
        line.n--;

    size_t first_word_size = strcspn(line.p, " ");
    for (size_t i = 0; i < line.n; i++) {
        unsigned char byte = (unsigned char)line.p[i];
        st_buf_add_char(out, (char)(i < first_word_size ? tolower(byte) : byte));
    }
}

void commit_message_write(const char *template, const char *task, const char *title,
                          struct st_buf *out)
{
    struct st_str rest = st_str_of(template[0] != '\0' ? template : "{{title}}");
    while (rest.n > 0) {
        if (st_take_text(&rest, "{{title}}"))
            st_buf_add_text(out, title);
        else if (st_take_text(&rest, "{{subject}}"))
            add_subject(out, title);
        else if (st_take_text(&rest, "{{task}}"))
            st_buf_add_text(out, task);
        else
            st_buf_add_str(out, st_take_front(&rest, 1));
    }
    st_buf_add_char(out, '\0');
}
