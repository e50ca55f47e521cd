/*
 * view_line_merge.h - three-way merge of the lines of a view's block. Pure, except for memory.
 *
 * A line is identified by its id, or else by its bytes. An addition, change or deletion on one side
 * is taken. If both sides changed a line, both versions stay, and the command that next reads the
 * block reports the repeated id. A change wins over a deletion. The order is that of ours. A line
 * that theirs added follows its predecessor in theirs, and any lines that ours added there.
 */
#ifndef ST_VIEW_LINE_MERGE_H
#define ST_VIEW_LINE_MERGE_H

#include "engine/markdown/view.h"

/* A line of a block, blank ones left out. */
struct st_view_line {
    struct st_str text, key; /* key: the id, or the whole line */
    bool has_id;
    size_t number; /* in the text, from 0 */
};

/* The lines of a block, and where each is by its key. The text is borrowed. */
struct st_view_lines {
    struct st_view_line *list;
    size_t count;
    struct st_map places; /* has_id and key to the index in the list plus one */
};

/* False: out of memory. Release *out in either case. */
bool st_view_lines_init(const struct st_view *view, struct st_str text, struct st_view_lines *out);
void st_view_lines_release(struct st_view_lines *lines);
/* Finds the line with the same id or, if there is no id, with the same text. NULL if there is
 * none. */
const struct st_view_line *st_view_lines_find(const struct st_view_lines *lines,
                                              const struct st_view *view, struct st_str line);

/* Appends lines, each with \n. ST_OK, ST_NO_MEMORY. */
enum st_code st_view_merge_lines(const struct st_view *view, struct st_str base, struct st_str ours,
                                 struct st_str theirs, struct st_buf *out);

#endif
