/* worker_record.h - keeps a worker's attempt for `strata output --attempt`; see attempt_files.h. */
#ifndef ST_RUN_WORKER_RECORD_H
#define ST_RUN_WORKER_RECORD_H

#include "runner/clients/transcript.h"
#include "runner/scheduler/attempt_verdict.h"

struct worker;

struct work_record {
    bool is_open;
    struct st_str brief; /* borrowed; the worker sets it before the beginning */
    struct attempt_place place;
    int running_fd;
    struct attempt_stream steps, raw;
    struct transcript transcript;
    const char *success; /* the outcome, if the agent has done its part; else NULL */
};

/* Nothing is kept if the worker has no workspace here, or only runs a plain job. Then the other calls do
 * nothing. `dir` is where the command starts; NULL: here. */
void work_record_begin(struct worker *w, const char *dir);
void work_record_add(struct worker *w, int stream, struct st_str bytes);
/* After the command has ended. `cost` is the budget's, or STRATA_AMOUNT_NONE. */
void work_record_command_end(struct worker *w, uint64_t cost);
/* What the verdict has shown. */
void work_record_scene(struct worker *w, enum verdict_scene scene);
/* After the verdict. */
void work_record_end(struct worker *w);

#endif
