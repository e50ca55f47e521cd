/*
 * job_instructions.h - what Strata tells an agent of `run` about its work and its end.
 *
 * Such an agent has one task, and its job commits, hands in and takes the next. The usual advice would
 * contradict that. So the brief, `prime`, the hooks, and the answers of commands and tools all take their
 * sentences from here. Each names only what the agent's client lets it run.
 */
#ifndef ST_OUTPUT_JOB_VOICE_H
#define ST_OUTPUT_JOB_VOICE_H

#include "actions/output/interface.h"
#include "base/os/job_note.h"
#include "base/pure/buffer.h"

/* Whether the caller of this handle is an agent of `run`. `agent` is the caller's name, or NULL. */
bool job_of_caller(strata *s, const char *agent, struct st_job_note *job);

/* OUT_TOOLS if the agent may run no command. `job` may be NULL, for a caller outside a run. */
enum out_interface job_interface(const struct st_job_note *job);

struct job_sentence {
    char text[2 * STRATA_TASK_SIZE + 256];
};

/* How the agent ends. If it may run no command, this and the rules name tools with any interface. */
struct job_sentence job_how_to_end(const struct st_job_note *job, enum out_interface interface);
/* For an agent that has handed in, decided or given back its task. */
#define JOB_NOW_END "Now end with your last message. Strata does the rest."
/* A project's AGENTS.md may be older than its paragraph for such agents. */
#define JOB_RULES_COME_FIRST                                                                       \
    "For you, these rules replace any section \"Strata\" in the project's instructions."

/* Appends all rules of the work, as a list in Markdown. */
void job_add_rules(struct st_buf *out, const struct st_job_note *job, enum out_interface interface);
/* Appends how to keep an effect from happening twice, as a paragraph without its newline. */
void job_add_guard(struct st_buf *out, const struct st_job_note *job, enum out_interface interface,
                   const char *key);

/* Takes out of a task's details the steps for agents that claim and commit by themselves.
 * *reason then has the text of the reason; the caller frees it. */
void job_trim_details(strata_task_details *d, char **reason);

/* Whether the caller is an agent of a run, under the rule --hold-added. */
bool job_additions_are_held(strata *s, const char *agent);

#endif
