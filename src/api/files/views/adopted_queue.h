/* adopted_queue.h - a queue that is a whole file of its owner (engine/markdown/queue_file.h). All these
 * functions need the lock of the work tree. */
#ifndef ST_ADOPTED_QUEUE_H
#define ST_ADOPTED_QUEUE_H

#include "api/files/list/worktree.h"

/* The next version of the file. The caller provides the memory. */
struct st_adopted_next {
    struct st_rendering *version; /* to keep */
    struct st_buf *text;          /* plain text; empty if the file stays as it is */
    char name[ST_BLOCK_HASH_SIZE];
    strata_adoption *adoption; /* gets the counts while the file is being adopted; else NULL */
    bool follows_restore;      /* the file is read for the first time since then */
    bool is_replayed;          /* Git has carried the edit here */
    bool is_from_other_clone;  /* a pulled commit has made the edit */
    bool is_incomplete;        /* set by the update: a part of that commit's edit was refused */
};

/* Records the edits in a plain text of the file, and makes its next version. Unless `forced`, a
 * committed file gets one only after an edit. */
[[nodiscard]] int st_adopted_update(strata *s, struct st_file_entry *e, struct st_str text,
                                    bool forced, struct st_adopted_next *next);
/* Whether two texts are equal, apart from their markers. */
bool st_adopted_is_same_text(struct st_str a, struct st_str b);

#endif
