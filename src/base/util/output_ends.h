/*
 * output_ends.h - shortens what a failed command has printed.
 *
 * A compiler or a package manager names the cause first, and a test runner last. So both ends stay.
 */
#ifndef ST_OUTPUT_ENDS_H
#define ST_OUTPUT_ENDS_H

#include "base/pure/buffer.h"

/* Appends the text without a terminal's sequences for colours, cursor moves and links. */
void st_add_without_colours(struct st_buf *out, struct st_str text);

/* Appends further output. If `kept` grows large, it loses its middle, but nothing that would be shown. */
void st_output_ends_keep(struct st_buf *kept, struct st_str bytes);
/* Appends the start and the end, without colours, and a line that marks the gap. The end has up to `lines`
 * lines and `size` bytes, and the start half as much. */
void st_output_ends_add(struct st_buf *out, struct st_str output, size_t lines, size_t size);

#endif
