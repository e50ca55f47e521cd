/* dropping.h - drops old versions of tracked files (docs/internals/dropping-versions.md). */
#ifndef ST_DROPPING_H
#define ST_DROPPING_H

#include "api/files/removals/removal_reports.h"
#include "api/internal/front_storage.h"
#include "engine/core/snapshot_drops.h"

/* One run. The caller sets the first five fields. */
struct st_dropping {
    strata *s;
    uint64_t until_ms; /* the version of that time stays */
    struct st_dropped_versions *report;
    const struct st_vector *sent; /* of this replica's records; NULL: it has nowhere to send them */
    const char *unsent_reason;    /* for the report */
    struct st_drops drops;
    bool has_recorded;

    const struct st_vector *cut; /* the records that the snapshot will cover */
    struct st_removals removals; /* that await an answer */
    struct st_map removed;       /* from a path to the index of its earliest removal, plus one */
    struct st_map shown; /* from a path to the fewest edits that a worktree shows of it, plus one */
    struct st_map pointers; /* from the entity with a pointer's bytes to enum pointer_use */
    struct st_arena arena;
};

/* A checkpoint has to be a single save. So this records the merges that are old enough to become one.
 * It also leaves a request for each deleted file that may go. */
int st_dropping_prepare(struct st_dropping *d);
/* Fills d->drops and the report. It fits st_archive_plan.choose, and sets the log's fault. */
enum st_code st_dropping_choose(void *dropping, const struct st_vector *cut);
void st_dropping_release(struct st_dropping *d);

#endif
