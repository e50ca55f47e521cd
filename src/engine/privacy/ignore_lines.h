/* ignore_lines.h - writes lines for a .gitignore at the top of a worktree; see gitignore(5). Git matches them. */
#ifndef ST_IGNORE_LINES_H
#define ST_IGNORE_LINES_H

#include "base/pure/buffer.h"

/* Appends a pattern for just this path: a leading slash ties it to the top, and wildcards are escaped. */
void st_ignore_pattern_add(struct st_str path, struct st_buf *out);

/* A folder ends with a slash, or is "" for the top. These two functions end each line with \n. */

/* Appends lines that mean at the top what the text of a .gitignore means in its folder. */
void st_ignore_lines_add(struct st_str folder, struct st_str file, struct st_buf *out);
/* Appends lines by which neither the folder nor any above it is ignored as a whole. */
void st_ignore_lines_spare(struct st_str folder, struct st_buf *out);

#endif
