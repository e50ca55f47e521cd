/* commit_message.h - the message of a commit that Strata makes for a task, from a person's template. */
#ifndef ST_OUTPUT_COMMIT_MESSAGE_H
#define ST_OUTPUT_COMMIT_MESSAGE_H

#include "base/pure/buffer.h"

#define COMMIT_MESSAGE_PARTS "{{title}}, {{subject}} and {{task}}"

/* The first {{...}} of the template that is no part; empty if there is none. */
struct st_str commit_message_unknown_part(const char *template);
/* Appends the message. The template "" gives the title. Unless it fails, out->p is not NULL. */
void commit_message_write(const char *template, const char *task, const char *title,
                          struct st_buf *out);

#endif
