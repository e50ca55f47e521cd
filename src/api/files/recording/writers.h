/* writers.h - see writers.c. */
#ifndef ST_WRITERS_H
#define ST_WRITERS_H

#include "api/files/versions/tracked.h"

/* Under the worktree's lock. A replica that joins may only receive files, but its tasks and facts have an author. */
int st_files_name_git_user(strata *s);

/* If the collected operations have only the worktree's name, and Git has another user there than the
 * records say, collects one more that names this user. */
void st_tracked_name_git_user(struct st_tracked *t);
/* A save may be recorded hours later, so its time is that of the file. */
uint64_t st_time_of_save(const strata *s, const struct st_file_stamp *stamp);
/* Names the writer in the next save, if the tool calls at its time show just one agent. Without
 * any, this command and the worktree's claims decide. */
void st_tracked_presume_writer(struct st_tracked *t, uint64_t saved_ms);
/* Copies the name of who has removed the file, by the same rule; or else t->author. */
void st_tracked_presume_deleter(const struct st_tracked *t, char out[ST_AGENT_SIZE_MAX + 1]);
/* The one agent whose tool call has saved a view, or else the worktree's. `ops` get that name, and lend it. */
const char *st_view_presume_editor(strata *s, const char *path, struct st_file_ops *ops);

#endif
