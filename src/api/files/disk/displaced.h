/* displaced.h - see displaced.c. */
#ifndef ST_DISPLACED_H
#define ST_DISPLACED_H

#include "api/files/list/worktree.h"

/* Reads the file `name`, which was at the entry's `path`. If a program may still write to it, keeps
 * it. `in_place`: that is likely. Of a tracked file that is kept and open, *text gets only what is
 * `recorded`, and st_late_writes_record() judges the rest. If that is NULL, it gets the whole lines. */
int st_displaced_read(strata *s, const char *path, const char *name, bool in_place,
                      const struct st_str *recorded, struct st_buf *text);
void st_late_writes_each_unfinished(strata *s, st_unfinished_visit *visit, void *arg);
/* Whether st_late_writes_record() has work. */
bool st_late_writes_due(strata *s);

struct st_displaced {
    uint64_t inode;
    int64_t mtime_ns;
    bool in_place, is_open, changed, over;
    char path[ST_PATH_SIZE]; /* in the work tree */
};

/* The path of the kept file, or with ".read" that of its note. */
struct st_pathname st_displaced_name(const strata *s, uint64_t inode, const char *ending);
/* Notes the text as last recorded. */
[[nodiscard]] bool st_displaced_note(strata *s, const char *path, const struct st_file_stamp *stamp,
                                     struct st_str text, bool in_place);
/* Sets only `inode`, `path` and `in_place`. False: no such file is kept. */
bool st_displaced_find(const strata *s, uint64_t inode, struct st_displaced *out);
void st_displaced_forget(strata *s, uint64_t inode);
/* Whether any displaced file has changed or can go. Calls `act` for each, unless that is NULL. */
bool st_displaced_survey(strata *s, void (*act)(strata *s, const struct st_displaced *d));

#endif
