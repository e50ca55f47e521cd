/*
 * text_encoding.h - how a text was saved: its encoding, byte order mark and line endings.
 *
 * These are properties of a file, not of its lines. Parsers and merges see *plain text*: UTF-8
 * without a mark, in which each line ends with LF, also the last one.
 *
 * The bytes alone do not tell one code page from another. So a text is UTF-8, unless its mark names
 * UTF-16 or UTF-32. Any other text is *unreadable*, and is never converted.
 */
#ifndef ST_TEXT_ENCODING_H
#define ST_TEXT_ENCODING_H

#include "base/pure/buffer.h"
#include "base/pure/utf8_mark.h"

/* Ends a message that has named the file and the line. */
#define ST_TEXT_UNREADABLE                                                                         \
    "is not text in UTF-8, or in UTF-16 with a byte order mark; save the file as UTF-8"

enum st_line_ending { ST_ENDING_LF, ST_ENDING_CRLF, ST_ENDING_CR };

/* All zero is the form of plain text. */
struct st_text_form {
    const char *encoding;       /* its name for iconv(3); NULL: UTF-8 */
    enum st_line_ending ending; /* of most lines; CR only in a text without LF */
    bool mark;                  /* it begins with a byte order mark */
    bool open_end;              /* its last line has no ending */
    /* Of an unreadable text: the first line that has a wrong byte or a NUL; from 1. Else 0. The
     * functions treat such a text as UTF-8, so that its bytes pass through unchanged. */
    size_t bad_line;
    bool is_mixed; /* it is unreadable, and a conversion would garble its other lines */
};

/* Of an unreadable text: ST_TEXT_UNREADABLE, or its counterpart for a mixed text. */
const char *st_text_problem(const struct st_text_form *form);

/*
 * Returns the bytes as plain text, and finds their form. The result points into `bytes` if they
 * need no change, else into `store`, whose old content is lost. Check `store->failed`.
 */
struct st_str st_text_decode(struct st_str bytes, struct st_text_form *form, struct st_buf *store);
/* The same, but the line endings stay as they are. */
struct st_str st_text_to_utf8(struct st_str bytes, struct st_text_form *form, struct st_buf *store);

/* Appends plain text to `out` in this form. Sets `out->failed` if the text cannot be converted. */
void st_text_encode(struct st_str text, const struct st_text_form *form, struct st_buf *out);

/* The line without the byte order mark and the white space that editors put around it. */
struct st_str st_line_trimmed(struct st_str line);

#endif
