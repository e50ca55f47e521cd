/*
 * worker_agent.h - what a job of `run` keeps for the agent of an attempt: the note by which Strata knows
 * that agent (job_note.h), and the answer that a later attempt reads.
 *
 * A task that comes back has no result. So its last answer is in <state>/work/answers/<task>.
 */
#ifndef ST_RUN_WORKER_AGENT_H
#define ST_RUN_WORKER_AGENT_H

#include "base/os/job_note.h"
#include "runner/scheduler/worker.h"

/* These judge by the permissions that the command gives its agent. */
struct st_job_note work_agent_note(const struct worker *w, const struct headless_command *command);
bool work_agent_has_list(const struct worker *w, const struct headless_command *command);
/* `script` may be NULL. */
bool work_agent_may_run(const struct worker *w, const struct headless_command *command,
                        const char *script);

/* Call these around the command. The first returns what the second takes. Under `work`, they do nothing. */
int work_agent_begin(struct worker *w, const struct headless_command *command);
void work_agent_end(struct worker *w, int note_fd);

/* What an earlier agent on the task has answered. The caller frees it. NULL: nothing. */
char *work_agent_earlier_answer(const struct worker *w);
/* The model for the attempt's channel. NULL: the usual one, which also makes all reviews. */
const char *work_agent_model(const struct worker *w);

#endif
