/* task_past.h - what a task's history says about its reviews and its last attempt. The task's fields keep
 * an old reason, and do not tell a rejection from another comment. */
#ifndef ST_OUTPUT_TASK_PAST_H
#define ST_OUTPUT_TASK_PAST_H

#include "strata.h"

#include <jansson.h>

enum past_comment {
    PAST_REMARK,
    PAST_OPEN_REJECTION,     /* no work has been handed in since */
    PAST_ANSWERED_REJECTION, /* work has been handed in since */
    PAST_SETTLED_REJECTION,  /* later work was accepted */
};

struct task_past {
    bool last_review_rejected;

    /* Whether that has happened since the work was last handed in. */
    bool is_rejected;
    bool has_asked;

    /* The work has been handed in since that field was set. */
    bool reason_is_old;
    bool left_is_old;

    json_t *rejections;
};

/* Returns a code of strata.h. It ends all loans of the handle. Release `out` in any case. */
int task_past_read(strata *s, const char *task, struct task_past *out);
void task_past_release(struct task_past *past);

enum past_comment task_past_comment(const struct task_past *past, const strata_comment *comment);

#endif
