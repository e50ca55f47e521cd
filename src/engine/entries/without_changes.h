/*
 * without_changes.h - the text that a file would have without some of its changes. Pure, except for memory.
 *
 * docs/internals/going-back.md has the rules.
 */
#ifndef ST_WITHOUT_CHANGES_H
#define ST_WITHOUT_CHANGES_H

#include "engine/entries/text_merge.h"

/* A file after a change. Each line ends with \n, and a missing file has no text. */
struct st_file_state {
    struct st_str text;
    bool exists;
    bool is_selected; /* the change is to go */
};

/* The first state is the one before all changes, and the last is the present one. */
struct st_file_course {
    enum st_format format;
    enum st_merge_unit unit;
    uint64_t rules;
    const struct st_file_state *states;
    size_t count;
};

struct st_remaining_file {
    bool exists;
    struct st_buf text;
    /* A line for each *overlap*: something stays, because a later change has built on a selected one. */
    struct st_buf overlaps;
};

/* Appends to the buffers of `out`. False: out of memory. */
bool st_file_without_changes(const struct st_file_course *course, struct st_remaining_file *out);

#endif
