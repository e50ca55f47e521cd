/*
 * fuzz_text_form.c - any bytes as a file. Its plain text is UTF-8 unless a line is named, and only a
 * text with a mark is converted. The file comes back from that text and its form, unless its
 * line endings are mixed.
 */
#include "base/util/text_encoding.h"
#include "base/util/text_scan.h"

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t n);

static bool is_mixed(struct st_str text)
{
    bool lf = false, crlf = false;
    for (size_t i = 0; i < text.n; i++)
        if (text.p[i] == '\n')
            *(i > 0 && text.p[i - 1] == '\r' ? &crlf : &lf) = true;
    return lf && crlf;
}

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t n)
{
    ST_AUTO(st_buf_release) struct st_buf store = st_buf_new(), again = st_buf_new();
    struct st_str file = {(const char *)bytes, n};
    struct st_text_form form;
    bool mixed = is_mixed(st_text_to_utf8(file, &form, &store));
    struct st_str text = st_text_decode(file, &form, &store);
    ST_ASSERT(form.bad_line != 0 || st_utf8_valid(text));
    ST_ASSERT(form.encoding == NULL || (form.mark && form.bad_line == 0));
    ST_ASSERT(text.n == 0 || text.p[text.n - 1] == '\n');
    st_text_encode(text, &form, &again);
    ST_ASSERT(mixed || st_str_equal(st_buf_str(&again), file));
    return 0;
}
