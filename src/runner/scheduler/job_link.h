/*
 * job_link.h - what a leader and a job tell each other, over a pair of sockets.
 *
 * The leader sends an order. The job reports that it has begun, and later the end; or it reports at
 * once that there is nothing to do. Both sides are the same program, so a message is a struct.
 * When the leader's side closes, the job ends its command, gives its task back, and exits.
 */
#ifndef ST_RUN_JOB_LINK_H
#define ST_RUN_JOB_LINK_H

#include "runner/host/host.h"
#include "runner/scheduler/attempt_verdict.h"
#include "strata.h"

struct job_order {
    bool reviews;    /* take a review, and no task */
    bool is_alone;   /* no other job has set money aside, so a refusal of the budget is final */
    bool takes_any;  /* if it cannot take `task` */
    uint64_t amount; /* the highest cost that any job has seen */
    char task[STRATA_TASK_SIZE];           /* the one to take or review; "": any */
    char taker[STRATA_AGENT_SIZE_MAX + 1]; /* the job also takes what is assigned to this name */
};

#define JOB_REASON_SIZE 400
#define JOB_WORDS_SIZE  240

struct job_report {
    struct job_outcome outcome;
    char task[STRATA_TASK_SIZE];
    char reason[JOB_REASON_SIZE]; /* of JOB_FAILED and JOB_NOT_NOW */
    /* Of JOB_NOT_NOW: what the client itself said of the cause, on one line; may be "". */
    char client_words[JOB_WORDS_SIZE];
    uint64_t amount;
    int status; /* not 0: the job has said why it cannot go on, and exits with this */
    struct host_failure failure; /* what it has said */
};

#endif
