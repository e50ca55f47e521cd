/* renames.h - see renames.c. */
#ifndef ST_RENAMES_H
#define ST_RENAMES_H

#include "api/files/versions/tracked.h"

struct st_rename {
    const char *from, *to;
    const char *subject; /* of its pending item: the folder that it has left, or `from` */
    struct st_str base; /* the text that was deleted, without the edits that have brought it back */
    uint64_t since_ms;  /* an older file is not the new name */
    uint64_t gone_folder_count; /* above `from`, on the renaming replica */
    size_t score;               /* of `to` */
};

/* `to` is lent by the list of files, and the other texts live in the arena. */
struct st_renames {
    struct st_rename *list;
    size_t count, cap;
    struct st_arena arena;
};

/* Fills the zeroed `out` with the files of the list that are back under their old names. Release it in any case. */
int st_renames_find(strata *s, struct st_renames *out);
void st_renames_release(struct st_renames *all);

#endif
