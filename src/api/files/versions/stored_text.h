/*
 * stored_text.h - how the bytes of any file become a text that records can hold. Pure.
 *
 * A record holds UTF-8 without control characters. Each other byte is stored as the *mark* U+FDD0, which
 * Unicode reserves for internal use, and two hex digits. So are the bytes of a mark in the file.
 *
 * A binary file is stored as one line, its *pointer*:
 *
 *   <mark>binary file, 1234 bytes, checksum 0123456789abcdef
 *
 * stored_bytes.c keeps the bytes. But 0.7.0 would write that line over its own copy of a note. So
 * a note (st_name_is_prose) gets no pointer, but marks for its NULs. JSON with a line over the limit
 * has no other way to travel. It gets one, but only while all replicas can follow it (screen.c).
 */
#ifndef ST_STORED_TEXT_H
#define ST_STORED_TEXT_H

#include "engine/entries/text_merge.h"

/* Each version of a binary file stays in the records of every replica. Bytes. */
#define ST_BINARY_SIZE_MAX ((size_t)4 * 1024 * 1024)

struct st_pointer {
    uint64_t size, checksum;
};

/* How many bytes at the start are ASCII that needs no escape. */
size_t st_bytes_plain_ascii(struct st_str bytes);
bool st_bytes_need_escapes(struct st_str bytes);
bool st_stored_has_escapes(struct st_str text);

/* These append to `out`. */
void st_bytes_escape(struct st_str bytes, struct st_buf *out);
void st_bytes_unescape(struct st_str text, struct st_buf *out);
void st_stored_text_of(const char *path, struct st_str file, struct st_buf *out);

/* The first line that is too long for a record once it is escaped, from 1. 0: there is none. */
size_t st_bytes_long_line(struct st_str bytes);
bool st_name_is_json(const char *path);
bool st_bytes_need_pointer(const char *path, struct st_str file);
/* What the type, size and encoding tell the verdict: bits of enum st_file_fact. */
unsigned st_bytes_facts(const char *path, struct st_str file, bool is_whole);
/* Whether the whole text is a pointer. */
bool st_pointer_parse(struct st_str text, struct st_pointer *out);
/* The same without the end of the line. */
bool st_pointer_parse_line(struct st_str text, struct st_pointer *out);
bool st_stored_has_pointer(struct st_str text);
/* The text itself, or a pointer without its mark. */
struct st_str st_stored_for_reader(struct st_str text);
/* Whether it has a pointer or a NUL. */
bool st_stored_is_binary(struct st_str text);
/* How many NULs stand in runs, unlike those of UTF-16, or are the whole text. A pointer may hide any, and counts as one. */
size_t st_stored_zero_count(struct st_str text);

/* Whether it is code or a pointer. The first line is enough to tell. For `is_whole`, see st_name_is_code(). */
bool st_stored_is_code(const char *path, bool is_whole, struct st_str text);
/* How the stored texts of this file may be merged. */
enum st_merge_unit st_stored_merge_unit(const char *path, bool is_whole,
                                        const struct st_str texts[ST_TEXT_COUNT]);

#endif
