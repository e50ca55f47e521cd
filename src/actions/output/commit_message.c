/* commit_message.c - see commit_message.h. */
#include "actions/output/commit_message.h"

#include <utf8proc.h>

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

/* Bytes that are no UTF-8 stay as they are. */
static void add_in_lower_case(struct st_buf *out, struct st_str word)
{
    while (word.n > 0) {
        utf8proc_int32_t character;
        utf8proc_ssize_t size =
            utf8proc_iterate((const uint8_t *)word.p, (utf8proc_ssize_t)word.n, &character);
        if (size <= 0) {
            st_buf_add_str(out, st_take_front(&word, 1));
            continue;
        }

        uint8_t lower[4];
        st_buf_add(out, lower, (size_t)utf8proc_encode_char(utf8proc_tolower(character), lower));
        st_take_front(&word, (size_t)size);
    }
}

/* Conventional Commits, as commitlint checks them, refuse a subject that begins with a capital, ends
 * with a full stop, or is long. A title is usually a sentence, so this makes it fit. */
static void add_subject(struct st_buf *out, const char *title)
{
    struct st_str line = shortened((struct st_str){title, strcspn(title, "\r\n")});
    while (line.n > 1 && strchr(" .,;:", line.p[line.n - 1]) != NULL)
        line.n--;

    size_t first_word_size = strcspn(line.p, " ");
    add_in_lower_case(out,
                      st_take_front(&line, first_word_size < line.n ? first_word_size : line.n));
    st_buf_add_str(out, line);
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
    (void)st_buf_allocate(out);
}
