/*
 * markdown_tree.h - an agent's Markdown as a JSON tree, which the dashboard turns into elements.
 *
 * A node is a string, or {"kind", "children"}. The kinds, with their further members:
 *
 *     document paragraph quote rule code_block     heading (level)
 *     bullets numbers (start) item (checked, only with a check box)
 *     table table_head table_body row head_cell cell (align, only if it is set)
 *     emphasis strong deleted code                 link image (address)
 *
 * HTML stays text, and a line break is "\n". An address is as its author wrote it: the reader must check it.
 */
#ifndef ST_SERVE_MARKDOWN_TREE_H
#define ST_SERVE_MARKDOWN_TREE_H

#include "base/pure/buffer.h"

#include <jansson.h>

/* A longer text is a log rather than prose. Bytes. */
#define MARKDOWN_SIZE_MAX (64 * 1024)
/* A list in a list takes two levels, and the dashboard draws by recursion. */
#define MARKDOWN_DEPTH_MAX 32
/* Link references and short table rows multiply, so a tree may only be this many times as large as its text. */
#define MARKDOWN_GROWTH_MAX 8

/* Returns a new tree. NULL: the text exceeds a limit or has a NUL, or md4c has failed. Show it as plain text then. */
json_t *markdown_tree(struct st_str text);

#endif
