/* corrections.h - see corrections.c. */
#ifndef ST_CORRECTIONS_H
#define ST_CORRECTIONS_H

#include "engine/entries/entries.h"

/* A correction stands near the line that it replaces. Lines in either direction. */
#define ST_CORRECTION_REACH 200

bool st_corrects_line(struct st_str old, struct st_str new);
/* The same for the rows of JSON Lines and CSV. */
bool st_corrects_row(struct st_str old, struct st_str new);
/* "- box: idle" and "- box: working" do. */
bool st_lines_share_label(struct st_str old, struct st_str new);
/* Whether it only has more words or cells, in one place after its first word. */
bool st_extends_line(struct st_str old, struct st_str new);
/* The same label, first cell, id or members, as the format has it. */
bool st_lines_share_key(enum st_format format, struct st_str old, struct st_str new);

struct st_added_line {
    struct st_str text;
    bool is_matched;
};

/* The new lines of one save. */
struct st_added_lines {
    struct st_added_line *list;
    size_t count, cap;
    size_t near; /* the index of the last match */
    /* The save lacks entries that have just arrived. Two writers' new entries often resemble each other. */
    bool may_be_rivals;
    bool has_recurring_keys; /* such as "- TODO:", so a key does not name one entry */
    bool is_only_line;       /* the file has one line, before and after the save */
};

/* Adds the lines of the text, and borrows them. Free `list`. False: out of memory. */
bool st_added_lines_extend(struct st_added_lines *added, struct st_str text);

/* Whether a removed line is a lost entry. It is not if an added line has its words, or another value
 * under its key. This decides only about notes, so it accepts more than the guess does. */
bool st_line_is_lost(enum st_format format, struct st_str old, struct st_added_lines *added);

#endif
