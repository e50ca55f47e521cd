/*
 * change_record.h - a task's change, and its stored form. Only the audit has another reader.
 *
 *   attribute    written                    value
 *   commit       at the hand-in             "COMMIT [BRANCH]"
 *   work_bases   at the hand-in             "FORK LEFT_OUT... FROM..TO..."
 *   land_step    before the target moves    "BASE RESULT COMMIT"
 *   change       when work has landed       a line "FROM TO FILES ADDED REMOVED" for each span
 *
 * Any replica may have written an id, and it becomes an argument of Git. So each is valid, or "".
 */
#ifndef ST_CHANGE_RECORD_H
#define ST_CHANGE_RECORD_H

#include "api/commits/git_work.h"
#include "strata.h"

#define ST_CHANGE_STEP  "land_step"
#define ST_CHANGE_SPANS "change"

/* Each part needs commits of others between it and the next. A hand-in with more is refused. */
#define ST_CHANGE_PARTS_MAX 16

#define ST_BASES_SIZE ((ST_GIT_LEFT_OUT_MAX + 2 * ST_CHANGE_PARTS_MAX + 2) * ST_OBJECT_ID_SIZE)
#define ST_STEP_SIZE  (3 * ST_OBJECT_ID_SIZE)

/* Where the work begins. */
struct st_bases {
    char fork[ST_OBJECT_ID_SIZE]; /* the newest commit that it shared with the target */
    /* Above the fork, but not the task's: see git_work.h. */
    char left_out[ST_GIT_LEFT_OUT_MAX][ST_OBJECT_ID_SIZE];
    /* Below the fork, but the task's: its agent has put them on the target. The newest first. */
    strata_span parts[ST_CHANGE_PARTS_MAX];
    size_t left_out_count, part_count;
};

/* The last move of the target for a task. */
struct st_land_step {
    strata_span move;
    char commit[ST_OBJECT_ID_SIZE]; /* from which its result was made */
};

struct st_task_change {
    char commit[ST_OBJECT_ID_SIZE];
    struct st_bases bases;
    struct st_land_step step;
};

/* Takes the text up to the separator. False: that is no id, and `out` is "". */
bool st_take_id(struct st_str *text, char separator, char out[ST_OBJECT_ID_SIZE]);

void st_bases_read(struct st_str value, struct st_bases *out);
void st_bases_write(const struct st_bases *bases, char out[ST_BASES_SIZE]);

struct st_land_step st_land_step_read(struct st_str value);
void st_land_step_write(const char *base, const char *result, const char *commit,
                        char out[ST_STEP_SIZE]);

/* The next span of `change`; the oldest is the first. */
strata_span st_spans_take(struct st_str *value);
void st_spans_write(const strata_range *range, struct st_buf *out);

#endif
