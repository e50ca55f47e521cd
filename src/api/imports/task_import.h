/*
 * task_import.h - what the files that import tasks share.
 *
 *   task_import_check.c      refuses bad input
 *   task_import_plan.c       lists the tasks that the plan has so far, and renames it
 *   task_import_identity.c   finds the task of each item by its key,
 *   task_import_repeats.c    or by the heading above it,
 *   task_import_match.c      or by its lines
 *   task_import_stored.c     reads such a task, and what the last import gave it
 *   task_import_merge.c      decides what becomes of each task (engine/merge/task_merge.h)
 *   task_import_heirs.c      passes on what users have set, if lines move to another task
 *   task_import_doubles.c    holds or names the tasks that may be old work in other words
 *   task_import_cycles.c     drops the dependencies that contradict the file's
 *   task_import_write.c      writes the difference, and reports it
 *
 * All is decided before the first task is written, so a dry run differs only in writing nothing.
 */
#ifndef ST_TASK_IMPORT_H
#define ST_TASK_IMPORT_H

#include "api/internal/import_merge.h"
#include "api/tasks/tasks.h"
#include "base/util/hash_map.h"
#include "engine/markdown/plan_text.h"
#include "engine/markdown/task_planned.h"

/* What the import knows of one item. */
struct imported {
    const strata_task_item *item;
    const char *key;                   /* in the workspace */
    const char *free_key;              /* the key that it would get as a new task */
    char entity[ST_NUMBERED_SIZE + 1]; /* "" until a new task has its number */
    bool known;                        /* the workspace has it already */
    bool has_former_key;               /* and under that key */
    bool takes_name;                   /* it has to record the name of its plan */
    bool has_parts;                    /* in the file */
    bool has_open_part;                /* after the merge, at any depth */
    bool has_undone_part;              /* such a part is finished in the file */
    const char *unknown;               /* the first dependency that names no task */
    struct merged_task *task;
    /* For the search for cycles. */
    bool on_path;
    size_t links_seen;
    struct imported *before, *next;
};

/* A task that the import may change, or has to look at. All of it lives as long as the import. */
struct merged_task {
    const char *entity;
    struct imported *source;   /* NULL: the file lacks it */
    struct imported *keyed_by; /* the item with its key, if that is in another home */
    struct st_task_merge merge;

    /* As it is stored. A new task has none of this. */
    bool exists;
    bool is_of_plan;
    bool is_retired; /* of a plan that had the name before */
    const char *key;
    struct st_str stored_base;
    enum strata_stage stage;
    bool is_group, is_planned;
    uint64_t open_parts; /* st_import_merge() takes off those that the file has */
    bool is_duplicate;   /* another replica has added the same task, which stands for both */
    bool is_replaced, was_replaced_on_hold; /* see ST_REPLACED */
    bool is_undone, has_begun;
    bool has_parts;
    bool must_land; /* it is not done, and has a landing rule; only in a three-way import */

    /* Beyond merge.result. */
    bool is_ungrouped_now;
    bool is_cancelled_now; /* since the proposal lacks it */
    struct st_str reason;  /* of the hold that it gets now */
    bool awaits_decision;  /* that hold is for a conflict with the file */
    struct task_bequest *bequests;
    size_t heir_count;
    const struct merged_task *may_repeat; /* see task_import_doubles.c; or NULL */
    size_t inherited_depends_count;       /* they end the result's dependencies */
    const char *dropped_dependency;       /* the first that would close a cycle; or NULL */

    /* For task_import_cycles.c. */
    enum { TASK_UNSEEN, TASK_ON_PATH, TASK_FINISHED } visit;
    size_t depends_seen;
    struct merged_task *before;
};

/* Lines of `from` have moved to `heir`. The bequests of one heir form a list. */
struct task_bequest {
    struct merged_task *from, *heir;
    struct task_bequest *next;
};

/* Entities that live as long as the import. */
struct task_entities {
    const char **list;
    size_t count, cap;
};

struct task_import {
    strata *s;
    strata_import_plan plan;
    struct st_import_merge options;
    bool is_three_way; /* false: the file's values replace the task's, and no base is stored */
    const char (*numbers)[ST_NUMBERED_SIZE + 1]; /* see st_task_import_as(); or NULL */
    struct imported *tasks;
    size_t count;
    struct imported **by_key; /* a hash table of 2 * count + 1 slots */
    size_t fresh;
    bool redacted;    /* the workspace may store a key in another form */
    const char *from; /* the value of `imported`; NULL if the plan has no name */
    struct st_arena texts;
    char text_id[ST_PLAN_ID_SIZE + 1];
    bool has_text;
    bool has_unclear; /* a dependency of that kind was reported */
    bool lacks_memory;
    struct task_entities of_plan; /* the tasks that the plan has so far */
    struct task_entities retired; /* those of the earlier plans with its name */
    struct task_entities waiters; /* of a proposal: the unfinished tasks that wait for those */
    struct merged_task **merged;  /* all that were read or are new */
    size_t merged_count, merged_cap;
    struct st_map by_entity; /* an index of `merged`, from 1 */
    size_t by_order_count;   /* see task_import_repeats.c */
    const struct imported *first_by_order;
    struct st_op *ops;
    size_t op_count, bytes;
    bool changes_known_task; /* one of `ops` does */
    struct st_dot last;
    strata_task_imported *out;
};

/* Like strata_task_import(), but all items are new, and the caller has taken their numbers.
 * entities[i] is "#57". An unknown dependency holds its task. */
[[nodiscard]] int st_task_import_as(strata *s, const strata_task_item *items, size_t count,
                                    const char (*entities)[ST_NUMBERED_SIZE + 1],
                                    strata_task_imported *out);

/* The slot that has the item with this key, or else a free one. */
struct imported **st_import_slot(const struct task_import *m, const char *key);
/* The key of the first link of this kind, or NULL. */
const char *st_import_linked_key(const strata_task_item *t, const char *kind);
/* NULL if the link is no dependency, or leads out of the import. */
struct imported *st_import_dependency(const struct task_import *m,
                                      const struct strata_task_link *link);
bool st_import_is_group(const strata_task_item *t);
/* The item that this one is a subtask of, or NULL. */
struct imported *st_import_parent(const struct task_import *m, const struct imported *t);

/* These live as long as the import. Without memory, they set m->lacks_memory, and return NULL or "". */
void *st_import_take(struct task_import *m, size_t count, size_t size); /* zeroed */
struct st_str st_import_keep(struct task_import *m, struct st_str text);
/* Within a read: the shown value of an attribute, or "". */
struct st_str st_import_stored_value(struct task_import *m, const char *entity,
                                     const char *attribute);

/* --- task_import_check.c ---------------------------------------------------------------------- */

int st_import_check_item(strata *s, const strata_task_item *t);
/* Searches depth first from t. All searches together follow each link once. */
int st_import_check_cycles(const struct task_import *m, struct imported *t);

/* --- task_import_record.c --------------------------------------------------------------------- */

/* These borrow their arguments until the record is written. The first adds nothing for an empty value. */
void st_import_add_text(struct task_import *m, const char *entity, const char *attribute,
                        struct st_str value);
void st_import_add_op(struct task_import *m, enum st_op_kind kind, const char *entity,
                      const char *attribute, struct st_str value);
/* For an attribute whose name ends in "_at": puts the time before the value, unless only that would change. So if
 * two replicas import at once, the later value counts, and no operator has to choose between hashes. */
void st_import_add_dated(struct task_import *m, const char *entity, const char *attribute,
                         struct st_str stored, struct st_str value);
void st_import_add_link(struct task_import *m, enum st_op_kind kind, const char *entity,
                        const char *attribute, const char *target);
/* The entity of the task with this key, which lives as long as the import. NULL if there is none. */
const char *st_import_target_of(struct task_import *m, const char *key);

/* Writes the operations that were collected, if any. `new_count` tasks get their numbers by it. */
[[nodiscard]] int st_import_write_record(struct task_import *m, uint32_t new_count,
                                         struct st_record *r);
/* Writes them if a task with so many links may not fit into the same record. */
[[nodiscard]] int st_import_make_room(struct task_import *m, size_t link_count);
/* Writes them if no further operation fits. */
[[nodiscard]] int st_import_write_if_full(struct task_import *m);

/* --- task_import_stored.c; within a read ------------------------------------------------------ */

/* Reads a task of the workspace, unless it has been read. *out NULL: there is no such task. */
int st_import_read_task(struct task_import *m, const char *entity, struct merged_task **out);
/* Adds a task that is not stored. NULL: out of memory. */
struct merged_task *st_import_new_task(struct task_import *m, const char *entity);
/* NULL: it has not been read. */
struct merged_task *st_import_task_at(const struct task_import *m, const char *entity);
/* A value in the form of struct st_task_version. */
struct st_str st_import_normal_value(struct task_import *m, enum st_merge_field field,
                                     struct st_str value);
/* Whether it is running or done, so that it takes no new text. */
bool st_import_is_frozen(const struct merged_task *t);
/* Whether it is done or cancelled, so that no task waits for it. */
bool st_import_is_settled(const struct st_task_version *version);

/* --- the steps of the merge, in their order; within a read ------------------------------------ */

/* Reads the known tasks, and matches the items that no key has found. */
int st_import_match_lines(struct task_import *m);
/* Once the new tasks have their numbers. */
[[nodiscard]] int st_import_merge(struct task_import *m);
int st_import_pass_to_heirs(struct task_import *m);
int st_import_guard_doubles(struct task_import *m);
int st_import_break_cycles(struct task_import *m);
[[nodiscard]] int st_import_write_tasks(struct task_import *m);

/* Of task_import_match.c: these call `visit` for each heir, or each double, of each task of the plan. False: out
 * of memory. */
typedef void st_import_visitor(struct task_import *m, struct merged_task *old,
                               struct merged_task *new);
bool st_import_find_heirs(struct task_import *m, st_import_visitor *visit);
bool st_import_find_doubles(struct task_import *m, st_import_visitor *visit);
/* Whether the file has the new task under the same parent or heading as the old one. */
bool st_import_have_same_home(struct task_import *m, const struct merged_task *old,
                              const struct merged_task *new);
/* Of task_import_heirs.c: adds the operations that give a task the comments and rules of its bequests. */
int st_import_add_inherited(struct task_import *m, const struct merged_task *heir);

/* --- task_import_text.c ----------------------------------------------------------------------- */

int st_import_check_text(const struct task_import *m);
/* Writes the parts of the common text that differ. Within a read, once the tasks have numbers. */
[[nodiscard]] int st_import_write_text(struct task_import *m);
/* After the tasks, so that the plan counts as imported only when it is whole. */
[[nodiscard]] int st_import_write_digest(struct task_import *m);
/* The value of `in_plan` that an item must get; "" if it has it, or needs none. It lives as long as
 * the import. */
int st_import_new_place(struct task_import *m, size_t item, struct st_str *place);

/* --- task_import_plan.c; outside a read ------------------------------------------------------- */

/* Renames the plans as m->options says, and fills m->of_plan and m->waiters. */
int st_import_find_plan(struct task_import *m);

/* --- task_import_identity.c; within a read ---------------------------------------------------- */

/* Finds the task of each item, or else the key for a new one. */
int st_import_identify(struct task_import *m);
/* Whether the task came from the plan of this import. */
bool st_import_is_of_plan(const struct task_import *m, const char *entity);
/* The task that a link out of the import means. ST_NOT_FOUND. */
enum st_code st_import_find_outside(struct task_import *m, const char *key,
                                    char entity[ST_NUMBERED_SIZE + 1]);

/* --- task_import_repeats.c; within a read ----------------------------------------------------- */

/* Corrects what st_import_identify() has found for the items whose title recurs in their plan. */
int st_import_match_repeats(struct task_import *m);

#endif
