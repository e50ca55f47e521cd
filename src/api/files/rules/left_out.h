/* left_out.h - see left_out.c. */
#ifndef ST_LEFT_OUT_H
#define ST_LEFT_OUT_H

#include "api/files/list/worktree.h"

/* Under the lock: records which files stay on this replica, if that has changed. */
void st_left_out_publish(strata *s);

/* Within a read: appends "PATH\tREASON" and a NUL for each file that the replica with this id says it holds
 * back (left_out.c). */
enum st_code st_held_back_read(strata *s, const char *replica, struct st_buf *out);

/* Appends each member of a set once, with a NUL. */
int st_set_load(strata *s, const char *entity, const char *name, struct st_buf *members);
/* Records the difference between two such lists. */
[[nodiscard]] int st_set_change(strata *s, const char *entity, const char *name, struct st_str had,
                                struct st_str wanted);
/* In an entity, each replica has a set that is named after its id. Each member here ends with a NUL. */
[[nodiscard]] int st_own_set_write(strata *s, const char *entity, const struct st_buf *members);
/* The members come in bytewise order. */
typedef void st_replica_set_visit(void *arg, uint64_t replica, struct st_str members);
int st_other_sets_each(strata *s, const char *entity, st_replica_set_visit *visit, void *arg);

/* A scan has skipped this name, and st_left_out_publish() may have to send it. */
void st_left_out_note(strata *s, const char *path);

#endif
