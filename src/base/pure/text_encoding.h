/*
 * text_encoding.h - how a text was saved: its encoding, byte-order mark and line endings.
 *
 * These are properties of a file, not of its lines. Parsers and merges see *plain text*: UTF-8
 * without a mark, in which each line ends with LF, also the last one.
 *
 * We do not use iconv: it cannot detect an encoding, and it differs between glibc, musl and macOS.
 */
#ifndef ST_CORE_TEXT_FORM_H
#define ST_CORE_TEXT_FORM_H

#include "base/pure/buffer.h"

#define ST_UTF8_MARK "\xef\xbb\xbf"

enum st_encoding { ST_UTF8, ST_UTF16_LE, ST_UTF16_BE, ST_WINDOWS_1252 };
enum st_line_ending { ST_ENDING_LF, ST_ENDING_CRLF, ST_ENDING_CR };

/* All zero is the form of plain text. */
struct st_text_form {
    enum st_encoding encoding;
    enum st_line_ending ending; /* of most lines; CR only in a text without LF */
    bool mark;                  /* it begins with a byte-order mark */
    bool open_end;              /* its last line has no ending */
    /* If no encoding fits: the first line that is not UTF-8, or has a NUL; from 1. Else 0. The
     * functions then treat the bytes as UTF-8, so that they pass through unchanged. */
    size_t bad_line;
};

/*
 * Returns the bytes as plain text, and finds their form. The result points into `bytes` if they
 * need no change, else into `store`, whose old content is lost. Check `store->failed`.
 */
struct st_str st_text_decode(struct st_str bytes, struct st_text_form *form, struct st_buf *store);
/* The same, but the line endings stay as they are. */
struct st_str st_text_to_utf8(struct st_str bytes, struct st_text_form *form, struct st_buf *store);
/* Decodes base, ours and theirs for a merge, and finds the form of its result. False: out of
 * memory. */
bool st_text_decode_sides(const struct st_str bytes[3], struct st_buf stores[3],
                          struct st_str texts[3], struct st_text_form *result);

/*
 * Appends plain text to `out` in this form. If the encoding cannot hold the text, this writes UTF-8
 * with a mark, which the programs that save the other encodings recognise.
 */
void st_text_encode(struct st_str text, const struct st_text_form *form, struct st_buf *out);

/* The line without the byte-order mark and the white space that editors put around it. */
struct st_str st_line_trimmed(struct st_str line);

#endif
