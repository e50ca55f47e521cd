/*
 * saves.h - the saves of a tracked file, as a graph (docs/internals/versions-design.md).
 *
 * Here a *save* is the edits of one record. Saves are numbered by their *age*: the one that arrived last has
 * age 0. They are read on demand, so a question about recent saves never reads the old ones. Ages differ between
 * replicas, so a result that all must agree on goes by st_save_is_later().
 *
 * Call everything within one read. Results are lent until st_saves_release(). After an error the calls may go on,
 * but their results mean nothing: check `code` at the end.
 */
#ifndef ST_SAVES_H
#define ST_SAVES_H

#include "api/files/versions/tracked.h"
#include "engine/eventual/merge_items.h"
#include "engine/eventual/save_header.h"

/* How many of the newest saves are searched for a text or a value. Each costs one text. */
#define ST_SAVES_SEARCHED_MAX 256

/* It lacks all saves below the age `first`, and has all from `end` on. `has` tells for those in between. */
struct st_save_set {
    size_t first, end;
    const bool *has;
};

#define ST_ALL_SAVES ((struct st_save_set){0, 0, NULL})
#define ST_NO_SAVES  ((struct st_save_set){SIZE_MAX, SIZE_MAX, NULL})

struct st_save_edit {
    bool adds_run;
    struct st_run_id run;
    struct st_str cuts;
};

struct st_save {
    size_t age;
    struct st_index_entry entry; /* of its last edit */
    uint64_t number;             /* of that entry */
    /* How many edits the file had on this replica before the save arrived, and after. */
    uint64_t edits_before, edits;
    const struct st_checkpoint *checkpoint; /* if it stands for all its ancestors too; else NULL */

    /* st_saves_get() reads the rest from the record. */
    bool is_loaded;
    struct st_dot dot;
    struct st_hlc time;
    struct st_str agent;
    bool has_header; /* otherwise an older release wrote it */
    struct st_save_header header;
    struct st_save_edit *list; /* empty for a save of release 0.1.0 */
    size_t count;
    bool is_repair;     /* it only records a merge, for an older release or by one */
    bool adds_written;  /* lines that are named after the record */
    bool adds_found;    /* lines of a file that was not tracked yet, or of a copy */
    bool adds_standins; /* lines of a commit, as releases before 0.10.0 record them */

    bool has_ancestry;
    struct st_save_set ancestry;
};

/* The earliest comes first. */
struct st_save_list {
    const struct st_save **list;
    size_t count;
};

struct st_saves {
    const struct st_tracked *t;
    uint64_t edits;        /* later ones do not count */
    struct st_save **list; /* by age, as far as they are read */
    size_t count, cap;
    uint64_t next_number, next_edits; /* of the newest entry that is not read */
    struct st_resets resets;
    struct st_document lines;     /* shows the set that was last asked for */
    struct st_merged_set *merged; /* see heads_merge.c */
    uint64_t rules;               /* of the merge whose base is being sought; else 0 */
    bool lacks_base;              /* the last st_saves_merge() needed a dropped text */
    struct st_arena arena;
    struct st_save nothing; /* stands in for a save after an error */
    enum st_code code;
};

/* The saves that the file had after so many edits. */
struct st_saves st_saves_begin(const struct st_tracked *t, uint64_t edits);
void st_saves_release(struct st_saves *h);
/* Keeps the first error. Returns whether there has been none. */
bool st_saves_check(struct st_saves *h, enum st_code code);
/* Moves the content of a buffer into the arena, and releases the buffer. */
struct st_str st_saves_keep(struct st_saves *h, struct st_buf *text);

/* Whether there is a save of this age. Then h->list has it. False after an error. */
bool st_saves_reach(struct st_saves *h, size_t age);
const struct st_save *st_saves_get(struct st_saves *h, size_t age);
/* The age of the save that has this edit, which counts from 1. */
size_t st_saves_age_of_edit(struct st_saves *h, uint64_t edit);
struct st_author st_save_author(const struct st_save *save);
/* An order that is the same on all replicas. */
bool st_save_is_later(const struct st_save *a, const struct st_save *b);
bool st_save_is_of_commit(const struct st_save *save);
/* Whether it is a part of a full save, and no merge edit of that is still to come. */
bool st_save_ends_full_text(const struct st_save *save);
/* Whether it is the checkpoint of a deleted file. */
bool st_save_lacks_text(const struct st_save *save);
struct st_str st_saves_stream(struct st_saves *h, const struct st_save *checkpoint,
                              enum st_stream stream);
/* Raises both vectors to what a checkpoint replaces: each writer's last record, and its number of edits. */
void st_saves_read_replaced(struct st_saves *h, const struct st_save *checkpoint,
                            struct st_vector *records, struct st_vector *edits);

#endif
