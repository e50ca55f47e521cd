/* task_import.h - what the files that import tasks share. */
#ifndef ST_TASK_IMPORT_H
#define ST_TASK_IMPORT_H

#include "api/tasks/tasks.h"
#include "base/util/hash_map.h"
#include "engine/markdown/plan_text.h"
#include "engine/markdown/task_planned.h"

/* The attribute `imported` has this prefix and the name of the task's plan. If the plan has no
 * name, only the first task of an import has the attribute, with another value. */
#define ST_IMPORTED_FROM "from "

/* What the import knows of one item. */
struct imported {
    const strata_task_item *item;
    const char *key;                   /* in the workspace */
    char entity[ST_NUMBERED_SIZE + 1]; /* "" until a new task has its number */
    bool known;                        /* the workspace has it already */
    bool has_former_key;               /* and under that key */
    bool takes_name;                   /* it has to record the name of its plan */
    bool has_begun;                    /* and `keep_started` leaves it as it is */
    size_t open_parts;
    const char *state;   /* the item's, or the one that holds it */
    const char *unknown; /* the first dependency that names no task */
    /* For the search for cycles. */
    bool on_path;
    size_t links_seen;
    struct imported *before, *next;
};

/* Tasks that the import treats in a way that its user may not expect. */
struct surprise {
    size_t count;
    const struct imported *first;
};

struct task_import {
    strata *s;
    strata_import_plan plan;
    const char (*numbers)[ST_NUMBERED_SIZE + 1]; /* see st_task_import_as(); or NULL */
    struct imported *tasks;
    size_t count;
    struct imported **by_key; /* a hash table of 2 * count + 1 slots */
    size_t fresh;
    bool redacted;           /* the workspace may store a key in another form */
    const char *from;        /* the value of `imported`; NULL if the plan has no name */
    const char *former_name; /* see ST_LINK_FORMER_PLAN; or NULL */
    struct st_arena texts;
    char text_id[ST_PLAN_ID_SIZE + 1];
    bool has_text;
    bool has_unclear;    /* a dependency of that kind was reported */
    struct st_map by_id; /* with `keep_started`: the item, from 1, of a known task such as "57" */
    struct surprise reopened, renamed, by_order;
    struct st_op *ops;
    size_t op_count, bytes;
    bool changes_known_task; /* one of `ops` does */
    struct st_dot last;
    strata_task_imported *out;
    char (*targets)[ST_NUMBERED_SIZE + 1]; /* of the links in the record */
};

/* Like strata_task_import(), but all items are new, and the caller has taken their numbers.
 * entities[i] is "#57". An unknown dependency holds its task. */
int st_task_import_as(strata *s, const strata_task_item *items, size_t count,
                      const char (*entities)[ST_NUMBERED_SIZE + 1], strata_task_imported *out);

/* The slot that has the item with this key, or else a free one. */
struct imported **st_import_slot(const struct task_import *m, const char *key);
/* The key of the first link of this kind, or NULL. */
const char *st_import_linked_key(const strata_task_item *t, const char *kind);
/* NULL if the link is no dependency, or leads out of the import. */
struct imported *st_import_dependency(const struct task_import *m,
                                      const struct strata_task_link *link);
bool st_import_is_group(const strata_task_item *t);
/* NULL if there is no such priority. */
const char *st_import_priority_text(int priority);
/* Holds an open task with an unknown dependency, if the plan asks for that. */
void st_import_hold_if_unknown(const struct task_import *m, struct imported *t);

/* --- task_import_check.c ---------------------------------------------------------------------- */

int st_import_check_item(strata *s, const strata_task_item *t);
/* Searches depth first from t. All searches together follow each link once. */
int st_import_check_cycles(const struct task_import *m, struct imported *t);

/* --- task_import_record.c --------------------------------------------------------------------- */

/* Borrows the value until the record is written. An empty value adds nothing. */
void st_import_add_text(struct task_import *m, size_t item, const char *attribute,
                        struct st_str value);
/* If no task has the key, the link only counts as unknown. */
void st_import_add_link(struct task_import *m, size_t item, enum st_op_kind kind,
                        const char *attribute, const char *key);
/* The entity of the task with this key, perhaps in `room`. NULL if there is none. */
const char *st_import_target_of(struct task_import *m, const char *key,
                                char room[ST_NUMBERED_SIZE + 1]);

/* Writes the operations that were collected, if any. `new_count` tasks get their numbers by it. */
int st_import_write_record(struct task_import *m, uint32_t new_count, struct st_record *r);
/* Writes them if this item may not fit into the same record. */
int st_import_make_room(struct task_import *m, const strata_task_item *t);
/* Writes them if no further link fits. */
int st_import_write_if_full(struct task_import *m);

/* --- task_import_known.c; within a read ------------------------------------------------------- */

/* Fills m->by_id, and corrects the groups whose parts keep their state. Call it before any item is
 * written. */
int st_import_survey_known(struct task_import *m);
/* Adds the operations for a known item. Sets *changed if they change its task. */
int st_import_add_changes(struct task_import *m, size_t i, bool *changed);

/* --- task_import_text.c ----------------------------------------------------------------------- */

int st_import_check_text(const struct task_import *m);
/* Writes the parts of the common text that differ. Within a read, once the tasks have numbers. */
int st_import_write_text(struct task_import *m);
/* The value of `in_plan` that an item must get; "" if it has it, or needs none. It lives as long as
 * the import. */
int st_import_new_place(struct task_import *m, size_t item, struct st_str *place);
/* Each returns the value that an item must get, or "". See ST_LINK_PLANNED. */
struct st_str st_import_new_mark(struct task_import *m, size_t item);
struct st_str st_import_new_reason(struct task_import *m, size_t item);

/* --- task_import_move.c; outside a read ------------------------------------------------------- */

/* Gives the tasks of m->former_name the name of the plan. */
int st_import_move(struct task_import *m);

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
