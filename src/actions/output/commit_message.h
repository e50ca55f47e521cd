/* commit_message.h - the message of a commit that Strata makes for a task, from a person's template. */
#ifndef ST_OUTPUT_COMMIT_MESSAGE_H
#define ST_OUTPUT_COMMIT_MESSAGE_H

#include "base/pure/buffer.h"

#define COMMIT_MESSAGE_PARTS "{{title}}, {{subject}}, {{task}}, {{summary}} and {{client}}"
/* What follows the subject in the proposed rules. */
#define COMMIT_MESSAGE_BODY "\n\n{{summary}}\n\nStrata-Task: {{task}}\nAssisted-by: {{client}}"

/* All is borrowed. The summary and the client may be empty. */
struct commit_parts {
    const char *task, *title;
    struct st_str summary, client;
};

/* The first {{...}} of the template that is no part; empty if there is none. */
struct st_str commit_message_unknown_part(const char *template);
/* Appends a summary for publication: without colour codes, worktree locations and marks that skip CI. */
void commit_message_clean(struct st_str summary, struct st_buf *out);
/* Appends the message. The template "" gives the title. Unless it fails, out->p is not NULL.
 * A line of the body is left out if one of its parts is empty. */
void commit_message_fill(const char *template, const struct commit_parts *parts,
                         struct st_buf *out);
/* The same without a summary or a client. */
void commit_message_write(const char *template, const char *task, const char *title,
                          struct st_buf *out);
/* Whether the template describes the whole work. A squash then lists no other messages. */
bool commit_message_is_whole(const char *template);

#endif
