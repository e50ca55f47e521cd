/*
 * escapes_and_times.h - times and texts for people and agents, as the program and the MCP server print them.
 */
#ifndef ST_OUTPUT_TEXT_H
#define ST_OUTPUT_TEXT_H

#include <stdio.h>
#include <string.h>
#include <strings.h>

#include "base/pure/buffer.h"
#include "strata.h"

uint64_t out_now_ms(void); /* wall clock */
#define OUT_STAMP_SIZE 48
void out_stamp(uint64_t ms, char out[OUT_STAMP_SIZE]); /* "2026-11-23T22:51:32.123Z" */
#define OUT_AGE_SIZE 32
void out_age(uint64_t now_ms, uint64_t ms, char out[OUT_AGE_SIZE]); /* "5 s ago" */
void out_span(uint64_t span_ms, char out[OUT_AGE_SIZE]);            /* "5 s" */

/* The one place that makes text safe for a terminal. Puts the first character of `text` (n > 0) into
 * `out`, with *size bytes and no NUL: as it is, or as \n, \x1b or \u202e if it is a control, changes
 * the direction of writing, or is not UTF-8. Returns the bytes that it read. */
#define OUT_SPELLED_SIZE 8
size_t out_spell(const char *text, size_t n, char out[OUT_SPELLED_SIZE], size_t *size);
/* Whether a stored text stands for a binary file. */
bool out_is_binary_file(struct st_str text);

/* On one line: control characters as \n \t \x1b, cut after `max` bytes with a word on how much is
 * missing (0: whole). */
void out_put_text(FILE *f, const char *text, size_t n, size_t max);
/* The same for a whole text. A tab cannot steer a terminal, so it stays. */
void out_put_with_tabs(FILE *f, struct st_str text);
/* A name; in double quotes if it has a space or anything else that could mislead. */
void out_put_name(FILE *f, const char *name);
/* "(ann on laptop, 5 s ago)" without the parentheses; the replica only with `where`. */
void out_put_origin(FILE *f, uint64_t now_ms, const char *agent, const char *replica, uint64_t ms,
                    bool where);
/* The lines of one attribute in a listing. */
void out_put_attribute(FILE *f, uint64_t now_ms, const strata_attribute *a);
/* Bytes of the well-formed UTF-8 character at p (RFC 3629), 0 if it is none. */
size_t out_utf8_size(const unsigned char *p, size_t n);
/* Whether a file's name ends like that, in any case. */
static inline bool out_ends_with(const char *name, const char *ending)
{
    size_t n = strlen(name), m = strlen(ending);
    return n >= m && strcasecmp(name + n - m, ending) == 0;
}

static inline const char *out_holder(const char *name)
{
    return name != NULL && name[0] != '\0' ? name : "an unnamed agent";
}

/* Appends a word so that a shell reads it back unchanged. */
void out_add_shell_word(struct st_buf *out, const char *word);

/* Enough of a text to recognise it, on one line. As a result, it lives until the statement ends. */
struct out_excerpt {
    char text[204];
};
struct out_excerpt out_excerpt(const char *text);
struct out_excerpt out_first_line(const char *text);
/* "ann on laptop", or "laptop" if the author has only that name too. */
struct out_excerpt out_author_on(const char *author, const char *replica);

/* The columns that a text takes in a terminal. */
int out_width(const char *text);

/* A copy of text for a message: valid UTF-8, no control characters, cut to fit. Returns out. */
const char *out_clean(const char *text, char *out, size_t size);

#endif
