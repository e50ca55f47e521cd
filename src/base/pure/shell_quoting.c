/* shell_quoting.c - see shell_quoting.h. */
#include "base/pure/shell_quoting.h"

static bool is_plain(char c)
{
    bool is_letter = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
    struct st_str others = ST_STR("0123456789%+,-./:@_");
    return is_letter || memchr(others.p, c, others.n) != NULL;
}

void st_buf_add_shell_word(struct st_buf *out, const char *word)
{
    bool plain = word[0] != '\0';
    for (const char *p = word; *p != '\0'; p++)
        plain = plain && is_plain(*p);

    const char *quote = plain ? "" : "'";
    st_buf_add_text(out, quote);
    for (; *word != '\0'; word++)
        st_buf_add_str(out, *word == '\'' ? ST_STR("'\\''") : (struct st_str){word, 1});
    st_buf_add_text(out, quote);
}
