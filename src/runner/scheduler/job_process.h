/*
 * job_process.h - the processes that work for a leader. Each is this program again, with the leader's
 * options, a name of its own and a link (job_link.h). It starts when it is first needed.
 */
#ifndef ST_RUN_JOB_PROCESS_H
#define ST_RUN_JOB_PROCESS_H

#include "base/os/process.h"
#include "runner/scheduler/job_link.h"
#include "runner/scheduler/run.h"

struct run_job {
    bool runs;
    bool reviews; /* no agent reviews its own work, so reviewers have other names */
    char name[STRATA_AGENT_SIZE_MAX + 1];
    int link, name_fd;
    struct st_process process;
};

/* Names it NAME-job-N or NAME-reviewer-N, with the lowest N that no leader on this copy uses.
 * NAME ends with host_name_tag().
 * False with errno. */
bool run_job_start(struct host *h, const struct work_settings *settings, struct run_job *job,
                   const char *name);
/* Tells it to give its task back and exit. */
void run_job_dismiss(struct run_job *job);
/* Waits for its end, and returns its exit status. */
[[nodiscard]] int run_job_finish(struct run_job *job);

/* Adds this program, COMMAND and the options that say which workspace is meant. Returns the count. */
size_t run_own_command(struct host *h, const char *command, const char **argv);
#define RUN_OWN_WORDS_MAX 6

#endif
