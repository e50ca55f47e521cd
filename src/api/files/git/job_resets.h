/*
 * job_resets.h - tells what a reset has done to a job's shared files from what the job has done.
 *
 * A job's HEAD is often detached. There, `git reset`, `git stash` and `git checkout -f` write no reflog entry.
 * But they all remove the files of an unfinished merge, and `add`, `rm` and `commit` leave one of those alone.
 * So a job keeps that file, empty, as a seal. If the seal is missing, a reset may have run since the last update.
 */
#ifndef ST_JOB_RESETS_H
#define ST_JOB_RESETS_H

#include "api/files/decision/decision.h"

/* Each does nothing in a lasting clone. */

/* For the first tracked directory. */
void st_job_begin_staging(strata *s);
/* Call it when all files are up to date. If the seal is missing, it also has them staged again. */
void st_job_renew_seal(strata *s);
/* Both set the facts about a job in `git`. */
int st_job_observe_vanished(strata *s, struct st_file_facts *files, size_t count);
void st_job_observe_save(const struct st_tracked *t, struct st_file_facts *f);

#endif
