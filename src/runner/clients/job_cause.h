/* job_cause.h - what has ended an attempt, if it is not the task's own fault. */
#ifndef ST_JOB_CAUSE_H
#define ST_JOB_CAUSE_H

enum job_cause {
    CAUSE_NONE,
    CAUSE_USAGE_LIMIT,
    CAUSE_SERVICE,     /* it is overloaded, answers 5xx, or cannot be reached */
    CAUSE_LOGIN,       /* it was refused */
    CAUSE_CREDIT,      /* it is spent */
    CAUSE_DISK,        /* it is full */
    CAUSE_STALE_LOGIN, /* its file was replaced outside the sandbox */
};

#endif
