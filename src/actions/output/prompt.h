/* prompt.h - what a headless agent reads about its task, in Markdown. */
#ifndef ST_OUTPUT_BRIEF_H
#define ST_OUTPUT_BRIEF_H

#include "base/os/job_note.h"
#include "base/pure/buffer.h"

/* All strings are borrowed. NULL or "": there is none. */
struct brief_request {
    const char *task;
    const char *template;               /* a person's own, which brief_unknown_part() has checked */
    const char *check;                  /* the check's command */
    const char *setup;                  /* the set-up's command, if the agent may run it */
    const char *guard, *guard_existing; /* the rule's patterns, one on each line */
    const char *target;                 /* the branch on which the work lands */
    const char
        *target_failure;  /* what the check prints there, also ""; NULL: it is not known to fail */
    const char *worktree; /* its top */
    const char *tree_advice;  /* Strata's own lines about the tree; others' begin with "> " */
    const char *last_answer;  /* of an earlier agent on the task */
    const char *earlier_work; /* the files that earlier attempts have changed in the tree */
    struct st_job_note job;   /* what the agent is to do, and may run; without its task */
    bool is_of_run;           /* not of `work` */
    bool has_list;            /* the client lets its agent run only the commands on a list */
    bool denies_check;        /* the client would not let its agent run the check */
};

/* Appends the brief to `out`. Returns a code of strata.h. It ends all loans of the handle. */
int brief_write(strata *s, const struct brief_request *request, struct st_buf *out);

/* The first {{name}} in a template that is no part of a brief. Empty: there is none. */
struct st_str brief_unknown_part(const char *template);
#define BRIEF_PARTS                                                                                \
    "id, title, task, dependencies, comments, checkpoint, failure, check, instructions"

#endif
