/* undo.h - what the files of this folder share. A *target* is something that the selected changes have written. */
#ifndef ST_TAKING_BACK_UNDO_H
#define ST_TAKING_BACK_UNDO_H

#include "api/files/list/worktree.h"
#include "api/internal/taking_back.h"
#include "api/tasks/tasks.h"

/* The scopes of the map. A target has its index there, plus one, and a layout that of its queue's entry. */
enum { ST_OF_TARGET, ST_OF_PLACE, ST_OF_CHANNEL, ST_OF_LAYOUT };

struct st_taken_target {
    const char *entity, *attribute, *member; /* "": the whole entity, or the whole attribute */
    uint64_t first_ms, last_ms;              /* of the selected writes; 0: there are none */
    uint64_t other_ms;                       /* the latest write of anybody else */
    /* These leave out what an undo has written, since that is an earlier value. */
    uint64_t authored_ms, other_authored_ms; /* as last_ms and other_ms */
    uint64_t earlier_ms;                     /* the last write of another before authored_ms */
    uint64_t replica;                        /* of the first selected write */
    const char *heading_position; /* of a queue's heading that such a write has removed */

    /* Of a whole task. */
    bool is_added, is_by_agent;
    const char *state;        /* that it is to get; NULL: it keeps its own */
    const char *change, *why; /* as in struct st_taken_item */
};

struct st_taking {
    strata *s;
    struct st_take_back *request;
    struct st_git_users users;
    struct st_map map;
    struct st_taken_target *targets;
    size_t count, cap;
    struct st_file_ops ops;
    struct st_arena arena;
    bool covers_all; /* tasks and facts, and not only the tasks of the queues */
    bool failed;     /* out of memory */
};

struct st_own_times {
    const strata *s;
    uint64_t first_ms, last_ms;
};

/* targets.c */
const char *st_taking_keep(struct st_taking *u, const char *text);
struct st_taken_target *st_target_of_anybody(struct st_taking *u, const char *entity,
                                             const char *attribute, const char *member);
/* NULL: no selected change has written it. */
struct st_taken_target *st_target_find(struct st_taking *u, const char *entity,
                                       const char *attribute, const char *member);
bool st_target_is_whole(const struct st_taken_target *t, enum st_entity_kind kind);
bool st_target_is_overwritten(const struct st_taken_target *t);
bool st_taking_covers(const struct st_taking *u, const char *path);
bool st_belongs_to_state(const char *attribute);
int st_taking_find_places(struct st_taking *u);
/* What arrived before a record of this replica is older than that. So the search goes back to such a record. */
int st_taking_find_targets(struct st_taking *u, uint64_t end);
int st_own_times_note(void *arg, const strata_event *e);
int st_taking_add_file(void *arg, const struct st_shared_file *file);

/* tasks.c */
int st_taking_plan_tasks(struct st_taking *u);
int st_taking_keep_headings(struct st_taking *u, const struct st_file_entry *queue);
/* The line of a task is named "QUEUE task ID". If the task stays as it is, so does its place. */
bool st_is_place_of_kept_task(struct st_taking *u, const char *attribute);
int st_take_back_field(struct st_taking *u, const struct st_taken_target *t);
int st_take_back_task(struct st_taking *u, struct st_taken_target *task);

/* taking_back.c */
/* Lends the attribute as it was before the selected writes, and as it is. */
int st_target_read(struct st_taking *u, const struct st_taken_target *t, strata_attribute *then,
                   strata_attribute *now);
void st_target_collect(struct st_taking *u, const struct st_taken_target *t, enum st_op_kind kind,
                       const strata_item *item);
/* Sets out->change if it has collected the earlier value, or out->why if a later one stays. */
int st_take_back_attribute(struct st_taking *u, const struct st_taken_target *t,
                           struct st_taken_item *out);

#endif
