/* plan_context.h - what an agent reads about the plan that its task comes from: the file, the headings
 * above the task, the design documents, and the text that is common to all tasks. See engine/markdown/plan_text.h. */
#ifndef ST_OUTPUT_PLAN_CONTEXT_H
#define ST_OUTPUT_PLAN_CONTEXT_H

#include "actions/output/interface.h"
#include "base/pure/buffer.h"
#include "strata.h"

#include <stdio.h>

/* A prompt has to leave room in a model's context. Bytes. */
#define PLAN_CONTEXT_SIZE_USUAL 16000

/* Appends at most `size_max` bytes of a text that others wrote, as a block quote. */
typedef void plan_context_quote(struct st_buf *out, struct st_str text, size_t size_max);

/* Appends the section "## The plan" of a prompt; nothing if the task comes from no plan. It quotes at
 * most `size_max` bytes of the common text, and names the commands that print the rest. Returns a code
 * of strata.h. It ends all loans of the handle, so `task` must not be one.
 * It names only files that `worktree` has. NULL: that of the current directory. */
int plan_context_write(strata *s, const char *task, const char *worktree, size_t size_max,
                       plan_context_quote *quote, enum out_interface interface, struct st_buf *out);

/* For `show` and `next`: a line with the task's place, and one with the command for the common text. */
void plan_context_put_pointer(FILE *f, const strata_task *t, enum out_interface interface);

#endif
