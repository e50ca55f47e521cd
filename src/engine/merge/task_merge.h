/*
 * task_merge.h - the three-way merge of one task, field by field. Pure, except for memory.
 *
 *   base     what the file gave at the last import
 *   theirs   what the file gives now
 *   ours     the task as it is in the workspace
 *
 * A field that only one side has changed gets that side's value. If both have, the file's stands. The
 * dependencies are a set, so each is merged by itself, and they never conflict. There are three exceptions:
 *
 * - If both have changed the state, the task's own stands, unless it is open or the file ends the task.
 * - A task that is running or done keeps its title, text and dependencies, since they say what was worked on.
 * - A failed task opens again when the file changes what it asks for.
 *
 * A new number or new line breaks leave the wording as it is (wording.h), and so overrule no user's edit.
 *
 * The base is stored in the task's attribute `imported_at`, behind a time, as words: "title=HASH" for each value that is
 * not empty, "#57" for each dependency, "title_wording=HASH" and "data_wording=HASH", and perhaps "group",
 * "ordered" and "left". A reader skips the words that it does not know.
 */
#ifndef ST_TASK_MERGE_H
#define ST_TASK_MERGE_H

#include "base/util/arena.h"
#include "engine/causal/task.h"

#define ST_IMPORT_BASE_FIELD "imported_at"

enum st_merge_field {
    ST_MERGE_TITLE,
    ST_MERGE_TEXT,
    ST_MERGE_STATE,
    ST_MERGE_PRIORITY,
    ST_MERGE_AGENT,
    ST_MERGE_CHANNEL,
    ST_MERGE_NOT_BEFORE,
    ST_MERGE_PARENT,
    ST_MERGE_TRACKER, /* the other fields of a tracker, as JSON */
    ST_MERGE_DEPENDS, /* the only one that is a set */
    ST_MERGE_GROUP,   /* a flag, which st_task_merge() leaves to its caller */
    ST_MERGE_FIELDS,
};
#define ST_MERGE_VALUES     ST_MERGE_DEPENDS
#define ST_MERGE_BIT(field) (1u << (field))

/* The attribute that has the field. */
const char *st_merge_attribute(enum st_merge_field field);

/* Entities such as "#57", each once. */
struct st_task_set {
    const char **entities;
    size_t count;
};

bool st_task_set_has(struct st_task_set set, const char *entity);

/* A value is empty if it is the default: the state "open", the priority 2, the default channel. */
struct st_task_version {
    struct st_str values[ST_MERGE_VALUES];
    struct st_task_set depends;
};

struct st_task_base {
    uint64_t hashes[ST_MERGE_VALUES]; /* see st_hash_but_ticks() */
    uint64_t wordings[ST_MERGE_TEXT + 1];
    struct st_task_set depends;
    bool is_group;
    bool has_left; /* the task is on hold, and the last import's file lacked it */
    /* An option such as --in-order has added to these. To omit it next time is no change of the file. */
    bool has_added_order;
};

void st_task_base_set(struct st_task_base *base, enum st_merge_field field, struct st_str value);
/* Borrows the dependencies. */
struct st_task_base st_task_base_of(const struct st_task_version *version);
/* Accepts any text. False: out of memory. */
bool st_task_base_read(struct st_str text, struct st_arena *memory, struct st_task_base *out);
/* Appends at most `size_max` bytes. A dependency that does not fit counts as a user's from then on. */
void st_task_base_write(const struct st_task_base *base, size_t size_max, struct st_buf *out);

struct st_task_merge {
    struct st_task_base base;
    struct st_task_version ours, theirs;

    bool adds_order;  /* to the dependencies of `theirs` */
    bool is_running;  /* it is claimed, or its work is submitted */
    bool keeps_state; /* the file may not change the state */
    bool overwrites;  /* even a task that is running or done takes the file's text */
    /* A model made `theirs`, and may answer otherwise next time. So a hold stays though it leaves that out,
     * a new title is no new work and replaces no user's, and an operator's approval holds only for the text that they saw. */
    bool by_model;
    /* The user has not asked for the model's new opinion. So if the task's lines are the same, the answer can
     * only add a hold, a dependency or a priority that the task never had. */
    bool keeps_split;

    /* From st_task_merge(). The result borrows from both versions. */
    struct st_task_version result;
    size_t file_depends_count; /* the result's dependencies begin with those that the file has */
    struct st_task_base next_base;
    /* Sets of ST_MERGE_BIT(). */
    unsigned overwritten; /* both have changed it, and the file's value stands */
    unsigned kept;        /* the file has changed it, but the task's own value stands */
    unsigned withheld;    /* the file has changed it, and a later import may still apply that */
};

/* Whether the task differs from the base in this value. */
bool st_task_is_edited(const struct st_task_merge *m, enum st_merge_field field);
enum st_task_state st_task_version_state(const struct st_task_version *version);

/* False: out of memory. */
bool st_task_merge(struct st_task_merge *m, struct st_arena *memory);

#endif
