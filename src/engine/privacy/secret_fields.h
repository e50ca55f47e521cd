/*
 * secret_fields.h - splits bytes into the fields in which the screen looks for secrets. Pure.
 *
 * A field is a run of ASCII characters without blanks and quotes. The reader decodes what tools write
 * around a secret: UTF-16, UTF-32, the escapes of JSON and URLs, and colour codes. So the rules see plain text.
 */
#ifndef ST_SECRET_FIELDS_H
#define ST_SECRET_FIELDS_H

#include "base/pure/buffer.h"

/* Shorter fields are skipped. The shortest that a rule needs is "KEY-----". Characters. */
#define ST_FIELD_SIZE_MIN 8
/* A longer field is cut. Servers accept no longer header, and so no longer token. Characters. */
#define ST_FIELD_SIZE_MAX 8192
/* How much of the text before a field is lent with it. Characters. */
#define ST_FIELD_CONTEXT_SIZE 256

struct st_field_reader {
    struct st_str rest;   /* the bytes after the field */
    struct st_str source; /* the bytes from the field on */
    struct st_str field;  /* in `decoded`, right after its context */
    bool is_cut;          /* the field goes on in `rest` */
    size_t size;          /* of `decoded` */
    char decoded[2 * ST_FIELD_SIZE_MAX + 1];
};

/* Borrows the bytes for the life of the reader. */
void st_fields_begin(struct st_field_reader *r, struct st_str bytes);
/* False: there are no more. */
bool st_fields_next(struct st_field_reader *r);
/* The decoded text that precedes a place in the field. */
struct st_str st_field_context(const struct st_field_reader *r, const char *place);
/* The bytes from which a part of the field was decoded. */
struct st_str st_field_bytes(const struct st_field_reader *r, struct st_str part);

static inline bool st_is_digit(char c)
{
    return c >= '0' && c <= '9';
}

static inline bool st_is_lower(char c)
{
    return c >= 'a' && c <= 'z';
}

static inline bool st_is_upper(char c)
{
    return c >= 'A' && c <= 'Z';
}

static inline bool st_is_alphanumeric(char c)
{
    return st_is_lower(c) || st_is_digit(c) || st_is_upper(c);
}

/* What keys and tokens are made of: both alphabets of Base64, and a few separators. */
static inline bool st_is_token_character(char c)
{
    return st_is_alphanumeric(c) || (c >= '-' && c <= '/') || c == '_' || c == '+' || c == '~';
}

#endif
