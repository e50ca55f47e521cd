/* job_instructions.c - see job_instructions.h. */
#include "actions/output/job_instructions.h"

#include "actions/output/escapes_and_times.h"
#include "actions/output/print_lines.h"
#include "actions/output/return_reason.h"
#include "base/util/alloc.h"
#include "base/util/text_scan.h"

#include <stdlib.h>

bool job_of_caller(strata *s, const char *agent, struct st_job_note *job)
{
    return s != NULL && st_job_note_of_caller(strata_state_dir(s), agent, job);
}

enum out_interface job_interface(const struct st_job_note *job)
{
    return job != NULL && job->commands == ST_JOB_NO_COMMAND ? OUT_TOOLS : OUT_COMMANDS;
}

static bool names_tools(const struct st_job_note *job, enum out_interface interface)
{
    return interface == OUT_TOOLS || job->commands == ST_JOB_NO_COMMAND;
}

/* --- the end ---------------------------------------------------------------------------------- */

struct job_sentence job_how_to_end(const struct st_job_note *job, enum out_interface interface)
{
    struct job_sentence s;
    if (!job->reviews)
        (void)snprintf(
            s.text, sizeof s.text,
            "When you have finished, just end your turn. Your last message becomes the task's "
            "result: say briefly what the whole task changed, and what later tasks must know.");
    else if (names_tools(job, interface))
        (void)snprintf(s.text, sizeof s.text,
                       "End with the tool `plan` for task %s: accept, or reject with what to "
                       "change as the text.",
                       job->task);
    else
        (void)snprintf(s.text, sizeof s.text,
                       "End with one of `strata accept %s` and `strata reject %s \"WHAT TO "
                       "CHANGE\"`.",
                       job->task, job->task);
    return s;
}

/* --- the rules -------------------------------------------------------------------------------- */

void job_add_guard(struct st_buf *out, const struct st_job_note *job, enum out_interface interface,
                   const char *key)
{
    st_buf_add_text(out, "This task may be retried. So make sure that each side effect outside "
                         "this directory, such as an email or a deployment, runs only once");

    if (job->commands == ST_JOB_ANY_COMMAND && interface == OUT_COMMANDS) {
        st_buf_add_text(out, ": `strata once --key ");
        out_add_shell_word(out, key);
        st_buf_add_text(out, " -- COMMAND`.");
        return;
    }

    st_buf_add_text(out, ": call the tool `once_begin` with the key ");
    out_add_shell_word(out, key);
    st_buf_add_text(
        out,
        ", act only if it answers go, and then call `once_report`. If you lack these tools, or "
        "permission for them or for the side effect, leave it undone, and ask an operator.");
}

static void add_place(struct st_buf *out, const struct st_job_note *job, bool by_tools)
{
    if (!job->has_tree) {
        st_buf_add_text(out, "- Other agents may work in this directory at the same time. Change "
                             "only what this task needs.\n");
        return;
    }

    st_buf_add_text(
        out,
        "- This directory is a Git worktree for this task alone. Stay in it and on its branch, and "
        "do not merge, rebase or push. Strata commits what you leave uncommitted, and lands the "
        "work. So delete build output and scratch files that Git does not ignore.\n"
        "- If the task needs no change to any file, say so: ");
    if (by_tools)
        st_buf_add_text(out, "the tool `update`, with done, no_code and a text.\n");
    else
        st_buf_printf(out, "`strata done %s --no-code --result \"TEXT\"`.\n", job->task);
}

static void add_steps_by_commands(struct st_buf *out, const char *id)
{
    st_buf_printf(
        out,
        "- During long work, save your progress: `strata checkpoint %s --data \"TEXT\"`.\n"
        "- If only an operator can decide something, ask and then end your turn: `strata release "
        "%s --ask \"QUESTION\"`. The next attempt gets the answer.\n"
        "- If you find other work, add it instead of doing it: `strata add \"TITLE\"`. If this "
        "task has to wait for it, also run `strata dep add %s NUMBER`, and end your turn.\n"
        "- If the task cannot be done, say why: `strata fail %s --reason \"TEXT\"`.\n",
        id, id, id, id);
}

static void add_steps_by_tools(struct st_buf *out)
{
    st_buf_add_text(out,
                    "- During long work, save your progress: the tool `update`, with checkpoint.\n"
                    "- If only an operator can decide something, ask and then end your turn: the "
                    "tool `update`, with release and ask. The next attempt gets the answer.\n"
                    "- If you find other work, add it instead of doing it: the tool `add`.\n"
                    "- If the task cannot be done, say why: the tool `update`, with fail.\n");
}

static void add_author_rules(struct st_buf *out, const struct st_job_note *job,
                             enum out_interface interface)
{
    bool by_tools = names_tools(job, interface);
    st_buf_printf(out, "- Work on task %s only. Other agents get the other tasks.\n", job->task);
    add_place(out, job, by_tools);
    st_buf_printf(out, "- %s\n", job_how_to_end(job, interface).text);

    if (by_tools)
        add_steps_by_tools(out);
    else
        add_steps_by_commands(out, job->task);
    st_buf_add_text(out, "- If a test contradicts the task, ask. Do not weaken, skip or delete a "
                         "test to make the check pass.\n");

    st_buf_add_text(
        out,
        "- Ending your turn submits the task as finished. If you could do only part of it, add a "
        "task for the rest, after this one, and begin your last message with \"Partial:\" and what "
        "is missing.\n");
    if (job->commands != ST_JOB_NO_COMMAND)
        st_buf_add_text(out, "- To add to the end of shared notes: `strata append FILE TEXT`.\n");

    char key[STRATA_TASK_SIZE + 16];
    (void)snprintf(key, sizeof key, "task-%s-VERB", job->task);
    st_buf_add_text(out, "- ");
    job_add_guard(out, job, interface, key);
    st_buf_add_char(out, '\n');
}

static void add_reviewer_rules(struct st_buf *out, const struct st_job_note *job,
                               enum out_interface interface)
{
    st_buf_printf(
        out,
        "- You review another agent's work on task %s. Do not do the task, and change no "
        "file.\n"
        "- Judge whether it does what the task asks, and whether it has weakened a test.\n"
        "- %s\n",
        job->task, job_how_to_end(job, interface).text);
}

void job_add_rules(struct st_buf *out, const struct st_job_note *job, enum out_interface interface)
{
    if (job->reviews)
        add_reviewer_rules(out, job, interface);
    else
        add_author_rules(out, job, interface);
}

/* --- advice for other agents ------------------------------------------------------------------ */

void job_trim_details(strata_task_details *d, char **reason)
{
    struct st_str kept = return_reason_read(st_str_of(d->task.reason)).cause;
    *reason = strndup(d->task.reason, kept.n);
    out_need_memory(*reason != NULL);
    d->task.reason = *reason;

    /* The job brings its tree up to date, and the brief says how to see the work in review. */
    d->update_command = "";
    d->bring_command = "";
    d->diff_command = "";
    d->missing_count = 0;
}

/* The agent chooses the new task's channel, so the rule is that of its own task. An unreadable one holds. */
bool job_additions_are_held(strata *s, const char *agent)
{
    struct st_job_note job;
    if (!job_of_caller(s, agent, &job))
        return false;

    strata_landing_settings rule = {.size = sizeof rule};
    return strata_landing_settings_get(s, job.task, &rule) != STRATA_OK ||
           strcmp(rule.hold_added, "yes") == 0;
}
