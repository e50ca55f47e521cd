/* tracked_text_form.c - the form of a text file: line endings and the byte-order mark. */
#include "engine/eventual/tracked_text.h"

#include "base/pure/utf8_mark.h"

static const struct {
    unsigned bit;
    const char *name;
} forms[] = {{ST_FORM_BOM, "bom"}, {ST_FORM_CRLF, "crlf"}, {ST_FORM_OPEN, "open"}};

void st_form_write(unsigned form, struct st_buf *out)
{
    size_t start = out->n;
    for (size_t i = 0; i < sizeof forms / sizeof *forms; i++) {
        if ((form & forms[i].bit) == 0)
            continue;
        if (out->n > start)
            st_buf_add_char(out, ' ');
        st_buf_add_text(out, forms[i].name);
    }
}

unsigned st_form_read(struct st_str text)
{
    unsigned form = 0;
    while (text.n > 0) {
        struct st_str word = st_take_until(&text, ' ');
        for (size_t i = 0; i < sizeof forms / sizeof *forms; i++)
            if (st_str_equal(word, st_str_of(forms[i].name)))
                form |= forms[i].bit;
    }
    return form;
}

/* Whether all line endings are \r\n. */
static bool is_crlf(struct st_str text)
{
    bool any = false;
    for (size_t i = 0; i < text.n; i++) {
        if (text.p[i] != '\n')
            continue;
        if (i == 0 || text.p[i - 1] != '\r')
            return false;
        any = true;
    }
    return any;
}

unsigned st_form_take_off(struct st_str file, struct st_buf *lines)
{
    unsigned form = st_take_text(&file, ST_UTF8_MARK) ? ST_FORM_BOM : 0;
    if (file.n > 0 && file.p[file.n - 1] != '\n')
        form |= ST_FORM_OPEN;
    if (!is_crlf(file)) {
        st_buf_add_str(lines, file);
    } else {
        form |= ST_FORM_CRLF;
        for (size_t i = 0; i < file.n; i++)
            if (file.p[i] != '\r' || i + 1 == file.n || file.p[i + 1] != '\n')
                st_buf_add_char(lines, file.p[i]);
    }
    if ((form & ST_FORM_OPEN) != 0)
        st_buf_add_char(lines, '\n');
    return form;
}

void st_form_put_on(struct st_str lines, unsigned form, struct st_buf *file)
{
    if ((form & ST_FORM_BOM) != 0)
        st_buf_add_text(file, ST_UTF8_MARK);
    if ((form & ST_FORM_OPEN) != 0 && lines.n > 0)
        lines.n--;
    if ((form & ST_FORM_CRLF) == 0) {
        st_buf_add_str(file, lines);
        return;
    }
    for (size_t i = 0; i < lines.n; i++) {
        if (lines.p[i] == '\n')
            st_buf_add_char(file, '\r');
        st_buf_add_char(file, lines.p[i]);
    }
}
