/* adopted_replay.h - see adopted_replay.c. */
#ifndef ST_ADOPTED_REPLAY_H
#define ST_ADOPTED_REPLAY_H

#include "api/files/list/worktree.h"

struct st_queue_edit {
    struct st_str base, edited;
    bool is_from_other_clone;

    /* Both may be NULL. */
    bool *must_wait;  /* set instead of recording an edit that awaits the ledger */
    bool *has_failed; /* set if a part of the edit is put aside */
};

/* Both make and keep a new latest version. The first reads a text as if it were in the file. The second
 * records the difference of two texts, and puts `edited` aside if a part of that does not fit. */
[[nodiscard]] int st_adopted_record(strata *s, struct st_file_entry *e, struct st_str text);
int st_adopted_replay(strata *s, struct st_file_entry *e, struct st_queue_edit edit);
/* Saves a text that is not recorded, for `pending --unseen`. */
int st_adopted_hold(strata *s, struct st_file_entry *e, struct st_str text, const char *why);
/* If this clone has kept that version, adds its lines that the layout has never had. */
int st_adopted_take_prose(strata *s, const struct st_file_entry *e, const char *name);

#endif
