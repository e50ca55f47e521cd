/*
 * common_entries.h - merges two texts whose equal entries are the same ones. Pure, except for memory.
 *
 * If two authors add equal lines, that may be chance, so the entry merge keeps both. But a line that is restored
 * or offered must not appear twice. So these functions put such entries into the base. Check `out->failed`.
 */
#ifndef ST_COMMON_ENTRIES_H
#define ST_COMMON_ENTRIES_H

#include "engine/entries/text_merge.h"

/* The first line of Markdown, if it is the only heading of level 1. Otherwise empty. */
struct st_str st_title_line(enum st_format format, struct st_str text);
/* Appends the base, with the entries that both sides have added. */
void st_base_with_common_entries(const struct st_merge_input *input, struct st_buf *out);
/* Appends `text` with the entries that only `other` has. If both have a key, it gets the value of `other`. */
void st_texts_unite(enum st_format format, struct st_str text, struct st_str other,
                    struct st_buf *out);

#endif
