/* line_likeness.h - whether a saved line is another version of one that has arrived. Pure. */
#ifndef ST_LINE_LIKENESS_H
#define ST_LINE_LIKENESS_H

#include "engine/entries/entries.h"

enum st_line_likeness {
    ST_LINES_DIFFER,
    ST_LINES_RESEMBLE, /* they may be two versions, or two entries */
    ST_LINE_CORRECTS,  /* or it extends the other */
};

enum st_line_likeness st_line_likeness(enum st_format format, struct st_str old, struct st_str new);
/* Whether `new` has all words of `old`, and more. */
bool st_line_extends(struct st_str old, struct st_str new);

/* Appends the line without its spaces, which a formatter may change, and a newline. */
void st_line_add_key(struct st_str line, struct st_buf *out);
/* The same, but also without its digits and its checkbox. */
void st_line_add_shape(struct st_str line, struct st_buf *out);

/* The text of a list item behind its checkbox, whose "x" would count as a word. */
struct st_str st_line_without_checkbox(struct st_str line);
/* The start of the line, up to its first colon that ends a word or a key of JSON. Empty: there is none. */
struct st_str st_line_label(struct st_str line);
/* The first date and time of day in the line, or the one that it has. Empty: there is none. */
struct st_str st_line_time(struct st_str line);
/* Whether two writers may each begin a file of this name, as they do a daily note. */
bool st_name_has_date(const char *path);

/* Appends each line that `text` has more often than `other`, behind the prefix. Skips empty lines. False: out of memory. */
bool st_lines_add_surplus(struct st_str text, struct st_str other, const char *prefix,
                          struct st_buf *out);
/* Whether one of the lines is no heading, and none of the other lines is as like it as `version`. Lines with one label
 * resemble each other. */
bool st_lines_have_own_entry(enum st_format format, struct st_str lines, struct st_str other,
                             enum st_line_likeness version);
/* Whether a heading has nothing below it. */
bool st_has_empty_section(struct st_str text);

#endif
