/* adopted_queue.h - a queue that is a whole file of its owner (engine/markdown/queue_file.h). All these
 * functions need the lock of the work tree. */
#ifndef ST_ADOPTED_QUEUE_H
#define ST_ADOPTED_QUEUE_H

#include "api/files/files.h"
#include "base/git/git.h"
#include "engine/markdown/queue_layout.h"

/* --- adopted_queue.c -------------------------------------------------------------------------- */

/* The next version of the file. The caller provides the memory. */
struct st_adopted_next {
    struct st_rendering *version; /* to keep */
    struct st_buf *text;          /* plain text; empty if the file stays as it is */
    char name[ST_BLOCK_HASH_SIZE];
    strata_adoption *adoption; /* gets the counts while the file is being adopted; else NULL */
    bool follows_restore;      /* the file is read for the first time since then */
    bool is_from_other_clone;  /* a pulled commit has made the edit */
};

/* Records the edits in a plain text of the file, and makes its next version. Unless `forced`, a
 * committed file gets one only after an edit. */
int st_adopted_update(strata *s, struct st_file_entry *e, struct st_str text, bool forced,
                      struct st_adopted_next *next);

/* --- adopted_pull.c --------------------------------------------------------------------------- */

struct st_adopted_pull {
    bool has_recorded_file; /* so its text is no edit, and only the next version is left to write */
    bool has_moved;         /* the following differ from what was saved */
    uint64_t git_mark;
    char seen[ST_OBJECT_ID_SIZE], settled[ST_OBJECT_ID_SIZE];
};

/* In a shared folder: records the edits that Git has brought, or has mixed into the file's plain text. Call
 * the second function once the file is up to date. */
int st_adopted_pull(strata *s, struct st_file_entry *e, struct st_str file,
                    struct st_adopted_pull *out);
int st_adopted_pull_end(strata *s, const struct st_file_entry *e,
                        const struct st_adopted_pull *pull);
/* Whether the edit of a pulled commit waits for its records. Needs no lock. */
bool st_adopted_pull_waits(const strata *s, const struct st_file_entry *e);

/* --- adopted_replay.c ------------------------------------------------------------------------- */

struct st_queue_edit {
    struct st_str base, edited;
    bool is_from_other_clone;
};

/* Both make and keep a new latest version. The first reads a text as if it were in the file. The second
 * records the difference of two texts, and puts `edited` aside if a part of that does not fit. */
int st_adopted_record(strata *s, struct st_file_entry *e, struct st_str text);
int st_adopted_replay(strata *s, struct st_file_entry *e, struct st_queue_edit edit);
/* Saves a text that is not recorded, for `pending --unseen`. */
int st_adopted_hold(strata *s, const struct st_file_entry *e, struct st_str text, const char *why);
/* If this clone has kept that version, adds its lines that the layout has never had. */
int st_adopted_take_prose(strata *s, const struct st_file_entry *e, const char *name);

/* --- adopted_layout.c ------------------------------------------------------------------------- */

/* False if Git carries the file's text: it was adopted with --committed, or is in a linked worktree. */
bool st_adopted_shares_layout(const strata *s, const struct st_file_entry *e);

struct st_layout_outcome {
    size_t dropped; /* lines of the text that were removed from the layout before */
    bool has_replaced;
};

/* Records an edit of the layout. `replaces_all` counts only if no other replica has a line in it.
 * STRATA_LIMIT: a line is too long, and nothing was recorded. */
int st_adopted_layout_record(strata *s, const struct st_file_entry *e, struct st_layout_edit edit,
                             struct st_layout_outcome *out);
/* Makes the layout a version. It first records the lines of `local` that the layout has never had,
 * so it may fail with STRATA_LIMIT too. */
int st_adopted_layout_compose(strata *s, const struct st_file_entry *e,
                              const struct st_queue_file *local, struct st_queue_version *out);

/* --- adopted_tasks.c -------------------------------------------------------------------------- */

/* Adds the new tasks, with the numbers that their lines ask for where those are free, and makes
 * them known in the file. If it refuses them, it writes nothing. */
int st_adopted_add_tasks(strata *s, const char *path, const struct st_new_tasks *new,
                         struct st_arena *arena);

/* --- adopted_merge.c -------------------------------------------------------------------------- */

/* For the base, our and their text of a queue. Replaces all three by texts that differ only in what authors
 * wrote. `s` may be NULL. Both return ST_OK or ST_NO_MEMORY. */
enum st_code st_adopted_align(strata *s, struct st_buf texts[3]);
/* For the result, which has the marker twice if the sides have it in different places. */
enum st_code st_adopted_keep_one_marker(struct st_buf *merged);

enum { ST_STAGE_BASE, ST_STAGE_REMOVALS, ST_STAGE_EDITED, ST_EDIT_STAGES };

/* An author without Strata goes on editing a new line after a replica has given it a number. This appends the
 * base and their text with those numbers. If such a line is reworded, nothing proves that it is the same task.
 * So a stage between them only removes it, and the new words are a new task. ST_OK or ST_NO_MEMORY. */
enum st_code st_adopted_number_edit(strata *s, const struct st_buf texts[3],
                                    struct st_buf stages[ST_EDIT_STAGES]);

/* --- adopted_board.c -------------------------------------------------------------------------- */

/* Records the `- NAME: STATUS` lines outside of *blocks. Appends the text without them to `rest`, and
 * makes *blocks fit that. `adoption` gets the counts while the file is being adopted; else it is NULL.
 * STRATA_INVALID: a file to adopt is no list of statuses, or has two for one agent. */
int st_adopted_board_gather(strata *s, const char *path, struct st_str text,
                            struct st_blocks *blocks, struct st_buf *rest,
                            strata_adoption *adoption);

/* --- view_adoption.c -------------------------------------------------------------------------- */

/* Keeps a copy of the entry's file, takes in its tasks or statuses, and writes its first version. */
int st_view_adopt(strata *s, struct st_file_entry *e, strata_adoption *out);
/* Records any edit. Then removes the marker, or with `restore` writes the copy back. */
int st_view_give_back(strata *s, struct st_file_entry *e, bool restore);
/* For a queue that is a block: reports once that tasks stand outside of it. */
void st_view_note_outside(strata *s, const struct st_file_entry *e, struct st_str text);

#endif
