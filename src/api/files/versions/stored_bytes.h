/* stored_bytes.h - what lies between the bytes of a tracked file and its lines. */
#ifndef ST_STORED_BYTES_H
#define ST_STORED_BYTES_H

#include "api/files/versions/stored_text.h"
#include "api/files/versions/tracked.h"

struct st_part_name {
    char entity[80], attribute[24];
};

/* Where one part of a pointer's bytes is stored. */
struct st_part_name st_pointer_part(struct st_pointer pointer, size_t index);
/* Whether the records have the first part. */
bool st_pointer_has_bytes(strata *s, struct st_pointer pointer);

/* Appends the lines that stand for these bytes, and returns their form. Check `lines->failed`. */
unsigned st_tracked_lines_of(const struct st_tracked *t, struct st_str file, struct st_buf *lines);
/* The inverse. STRATA_NOT_FOUND: the lines have a pointer, and the records lack its bytes. */
int st_tracked_bytes_of(struct st_tracked *t, struct st_str lines, unsigned form,
                        struct st_buf *out);
/* The same for the text after so many edits. */
int st_tracked_bytes_at(struct st_tracked *t, uint64_t edits, unsigned form, struct st_buf *out);
/* Whether the records have these bytes of a binary file, under any name. */
bool st_bytes_are_recorded(strata *s, struct st_str file);

/* The bytes whose base64 fills one value. */
#define ST_POINTER_PART_SIZE ((size_t)ST_VALUE_SIZE_MAX / 4 * 3)

/* Appends what the records have, and sets *is_whole. */
int st_pointer_read_bytes(strata *s, struct st_pointer pointer, struct st_buf *out, bool *is_whole);
struct st_pointer st_pointer_to(struct st_str file);

#endif
