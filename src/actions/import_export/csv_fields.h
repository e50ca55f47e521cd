/* csv_fields.h - the fields of a table (RFC 4180), as spreadsheets and people save it. */
#ifndef ST_FORMATS_CSV_FIELDS_H
#define ST_FORMATS_CSV_FIELDS_H

#include "actions/import_export/import.h"

struct csv_fields {
    struct import *im; /* gets the errors; its line is where the row begins */
    struct st_str rest;
    size_t line; /* of rest, from 1 */
    char separator;
    struct st_buf text; /* the fields so far, unquoted, each with a NUL byte after it */
};

/* A part of csv_fields.text. */
struct cell {
    size_t start, size;
    bool quoted;
};

/* Returns whether the row has a further field. */
bool csv_read_field(struct csv_fields *c, struct cell *out);
/* Lent until the next field is read. */
const char *csv_text(struct csv_fields *c, struct cell cell, bool trim);
/* Moves to the first line that `is_header` accepts with some separator, and sets that separator.
 * Lists the lines above it as unread. */
bool csv_find_header(struct csv_fields *c, bool (*is_header)(struct csv_fields *line));

#endif
