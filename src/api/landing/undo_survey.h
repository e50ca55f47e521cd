/* undo_survey.h - the tasks that an undo concerns: those that it takes off, and all that come after them. */
#ifndef ST_UNDO_SURVEY_H
#define ST_UNDO_SURVEY_H

#include "api/landing/landing_range.h"
#include "base/util/hash_map.h"

struct st_undo_node {
    const char *entity;
    int role;      /* STRATA_UNDO_...; 0: it only leads to other tasks */
    bool is_group; /* then it has no role */
    bool
        is_around; /* a group that is reached only from a part, so its other parts are not concerned */
    bool is_settled;             /* it stays so after the undo, and holds up no task */
    bool is_busy;                /* claimed, or handed in */
    size_t first_edge, edge_end; /* in `edges`: the nodes that come right after it */
    bool is_behind, needs_link;  /* see st_undo_survey_find_links() */
};

/* Begin with all zero but the first three members. */
struct st_undo_survey {
    const char *root;
    bool with_dependents;
    struct st_buf
        sharers; /* the entities whose code is in an undone span, each with a NUL behind it */

    struct st_undo_node *nodes; /* the root is the first */
    size_t count, capacity;
    size_t *edges; /* indexes of nodes */
    size_t edge_count, edge_capacity;
    uint64_t mark; /* differs if a task has changed in a way that matters */
    struct st_map seen;
    struct st_arena names;
};

/* Within a read, or as the check of an append. */
enum st_code st_undo_survey_read(strata *s, struct st_undo_survey *survey);
/* Outside a read: st_undo_survey_read(), until Git shows no further sharer. */
int st_undo_survey_make(strata *s, struct st_git *git, struct st_undo_survey *survey);
/* For one task that is taken off, sets `needs_link` of each node: a task in between is settled or busy, so it
 * could start without that code. False: out of memory. */
bool st_undo_survey_find_links(struct st_undo_survey *survey, size_t taken_off);
bool st_undo_survey_takes_off(const struct st_undo_survey *survey, const char *entity);
/* Unless it is one already. */
void st_undo_survey_add_sharer(struct st_undo_survey *survey, const char *entity);
/* Keeps the first three members. */
void st_undo_survey_clear(struct st_undo_survey *survey);

#endif
