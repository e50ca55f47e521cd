/* job_note.c - see job_note.h. */
#include "base/os/job_note.h"

#include "base/os/file_io.h"
#include "base/os/file_replace.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#define NOTE_SIZE_MAX (STRATA_TASK_SIZE + 16)

static const char *const letters_of_commands[] = {
    [ST_JOB_ANY_COMMAND] = "",
    [ST_JOB_EVERYDAY_COMMANDS] = "e",
    [ST_JOB_NO_COMMAND] = "n",
};

static struct st_pathname path_of(const char *state_dir, struct st_str agent)
{
    return st_path_in(state_dir, "work/note-%.*s", (int)agent.n, agent.p);
}

int st_job_note_begin(const char *state_dir, const char *agent, const struct st_job_note *note)
{
    char line[NOTE_SIZE_MAX];
    (void)snprintf(line, sizeof line, "%s%s%s %s\n", note->reviews ? "r" : "",
                   note->has_tree ? "t" : "", letters_of_commands[note->commands], note->task);

    struct st_pathname path = path_of(state_dir, st_str_of(agent));

    /* The job of a run that was killed may still hold the old file. */
    (void)st_file_remove(path.text);
    if (!st_file_write(path.text, ST_FILE_OVERWRITE, st_str_of(line)))
        return -1;
    return st_file_lock(path.text);
}

static bool has_letter(struct st_str letters, char letter)
{
    return memchr(letters.p, letter, letters.n) != NULL;
}

static bool read_note(const char *path, struct st_job_note *out)
{
    char *text = st_file_is_locked(path) ? st_file_read(path, NOTE_SIZE_MAX, NULL) : NULL;
    if (text == NULL)
        return false;

    struct st_str rest = st_str_of(text);
    struct st_str letters = st_take_until(&rest, ' ');
    struct st_str task = st_take_until(&rest, '\n');
    *out = (struct st_job_note){.reviews = has_letter(letters, 'r'),
                                .has_tree = has_letter(letters, 't'),
                                .began_ms = (uint64_t)st_file_mtime_ns(path) / ST_NS_PER_MS};
    if (has_letter(letters, 'e'))
        out->commands = ST_JOB_EVERYDAY_COMMANDS;
    if (has_letter(letters, 'n'))
        out->commands = ST_JOB_NO_COMMAND;

    (void)snprintf(out->task, sizeof out->task, "%.*s", (int)task.n, task.p);
    free(text);
    return out->task[0] != '\0';
}

/* A job is named NAME-job-N or NAME-reviewer-N, and a sub-agent adds .N to that. Hooks ask after each tool
 * call, so other names cost no look at the disk. Empty: it is no such name. */
static struct st_str job_name_in(const char *agent)
{
    const char *last_dash = strrchr(agent, '-');
    bool may_be_job = strstr(agent, "-job-") != NULL || strstr(agent, "-reviewer-") != NULL;
    if (!may_be_job || strchr(agent, '/') != NULL)
        return (struct st_str){0};

    size_t size = (size_t)(last_dash - agent) + strcspn(last_dash, ".");
    return (struct st_str){agent, size};
}

bool st_job_note_of_agent(const char *state_dir, const char *agent, struct st_job_note *out)
{
    if (agent == NULL)
        return false;

    struct st_str job = job_name_in(agent);
    return job.n > 0 && read_note(path_of(state_dir, job).text, out);
}

bool st_job_note_of_caller(const char *state_dir, const char *agent, struct st_job_note *out)
{
    return st_job_note_of_agent(state_dir, agent, out) ||
           st_job_note_of_agent(state_dir, getenv("STRATA_AGENT"), out);
}

struct job_note_search {
    const char *state_dir;
    struct st_job_note *out;
};

static int find_without_tree(void *arg, const char *name)
{
    const struct job_note_search *search = arg;
    struct st_str agent = st_str_of(name);
    return st_take_text(&agent, "note-") &&
           read_note(path_of(search->state_dir, agent).text, search->out) && !search->out->has_tree;
}

bool st_job_note_without_tree(const char *state_dir, struct st_job_note *out)
{
    const struct st_env *env = st_env_posix();
    return env->list(env->ctx, st_path_in(state_dir, "work").text, find_without_tree,
                     &(struct job_note_search){state_dir, out}) > 0;
}

bool st_job_note_names_job(const char *state_dir, const char *agent)
{
    return job_name_in(agent).n > 0 && st_exists(st_path_in(state_dir, "work/name-%s", agent).text);
}

bool st_job_note_names_lander(const char *agent)
{
    struct st_str rest = st_str_of(agent);
    if (!st_take_text(&rest, ST_LANDER_NAME))
        return false;
    if (rest.n == 0)
        return true;
    return st_take_text(&rest, "-") && rest.n == ST_REPLICA_TAG_SIZE &&
           strspn(rest.p, "0123456789abcdef") == rest.n;
}

void st_job_note_set_end(const char *state_dir, const char *agent, uint64_t ended_ms)
{
    struct st_pathname path = st_path_in(state_dir, "work/name-%s", agent);
    if (st_directory_make_above(path.text, 0777))
        (void)st_file_print(path.text, ST_FILE_IN_PLACE, "%020" PRIu64, ended_ms);
}

uint64_t st_job_note_end(const char *state_dir, const char *agent)
{
    char digits[24] = "";
    if (job_name_in(agent).n > 0 || st_job_note_names_lander(agent))
        (void)st_file_head(st_path_in(state_dir, "work/name-%s", agent).text, digits,
                           sizeof digits);
    return strtoull(digits, NULL, 10);
}
