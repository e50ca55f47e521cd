/* line_append.h - see line_append.c. */
#ifndef ST_LINE_APPEND_H
#define ST_LINE_APPEND_H

#include "api/files/list/worktree.h"

/* Records any edit, then appends a line by the handle's agent: first to the log, then to the
 * file. *has_secret: it has refused for a secret, and recorded nothing. */
[[nodiscard]] int st_document_append(strata *s, struct st_file_entry *e, struct st_str text,
                                     bool *has_secret);

#endif
