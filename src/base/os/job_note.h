/*
 * job_note.h - tells whether a caller is an agent of `run`, and on which task.
 *
 * While a job's command runs, the job holds the lock of the file <state>/work/note-<agent>. So the
 * note of a job that was killed does not count. The note goes by the agent's name, because that is the one
 * variable which every client passes to its shell, its hooks and its MCP server.
 *
 * The file has one line: the letters of the flags, a space, and the task.
 */
#ifndef ST_JOB_NOTE_H
#define ST_JOB_NOTE_H

#include "strata.h"

/* Which of Strata's commands the client lets its agent run. */
enum st_job_commands {
    ST_JOB_ANY_COMMAND,
    ST_JOB_EVERYDAY_COMMANDS, /* not those that start a program, such as `once` */
    ST_JOB_NO_COMMAND,        /* it has only the MCP tools */
};

struct st_job_note {
    char task[STRATA_TASK_SIZE];
    bool reviews;  /* it judges the task's work */
    bool has_tree; /* it has a work tree to itself, and the job commits for it */
    enum st_job_commands commands;
    uint64_t began_ms; /* when the note was written, on the wall clock; only a reader gets it */
};

/* Returns a descriptor, or -1 with errno. The note counts until that is closed. */
int st_job_note_begin(const char *state_dir, const char *agent, const struct st_job_note *note);

/* Whether this agent, or the one whose sub-agent it is, works for a job now. `agent` may be NULL. */
bool st_job_note_of_agent(const char *state_dir, const char *agent, struct st_job_note *out);
/* The same for the agent that a call names, and else for the one that this process was started as.
 * So an agent of a job stays one if it gives another name. */
bool st_job_note_of_caller(const char *state_dir, const char *agent, struct st_job_note *out);
/* Whether any job works without a worktree of its own. */
bool st_job_note_without_tree(const char *state_dir, struct st_job_note *out);

/* Whether a job on this machine has or had this name. */
bool st_job_note_names_job(const char *state_dir, const char *agent);

/* The name of a lander, unless a person gives it another. */
#define ST_LANDER_NAME "lander"
/* If machines share the ledger, the names of jobs and landers have so many digits of the replica's id. */
#define ST_REPLICA_TAG_SIZE 6
/* Whether it is that name, with or without those digits. `agent` may be NULL. */
bool st_job_note_names_lander(const char *agent);

/* A job or a lander writes its end into <state>/work/name-<agent>, so that no screen calls it silent.
 * Times are on the wall clock; 0: it has not ended. */
void st_job_note_set_end(const char *state_dir, const char *agent, uint64_t ended_ms);
uint64_t st_job_note_end(const char *state_dir, const char *agent);

#endif
