/* line_diff.h - the difference of two texts in the unified format of diff(1), without its heading. Pure. */
#ifndef ST_OUTPUT_LINE_DIFF_H
#define ST_OUTPUT_LINE_DIFF_H

#include "base/pure/buffer.h"

struct out_diff_size {
    size_t added, removed; /* lines */
};

/* Appends the hunks. Each line of a text ends with \n. False: out of memory. */
bool out_line_diff(struct st_str before, struct st_str after, struct st_buf *hunks,
                   struct out_diff_size *size);

#endif
