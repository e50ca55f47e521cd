/* worker_agent.c - see worker_agent.h. */
#include "runner/scheduler/worker_agent.h"

#include "actions/output/job_instructions.h"
#include "base/util/output_ends.h"
#include "base/util/text_scan.h"
#include "runner/clients/client.h"
#include "runner/host/retrying.h"

/* A brief has no room for more. Bytes. */
#define ANSWER_SIZE_MAX 4000
#define ANSWER_END_SIZE 2600

/* --- what the agent may run ------------------------------------------------------------------- */

static bool has_word_with(const struct headless_command *command, struct st_str text)
{
    for (char *const *word = command->argv; *word != NULL; word++)
        if (memmem(*word, strlen(*word), text.p, text.n) != NULL)
            return true;
    return false;
}

/* If a client needs a permission for each command, it gets one for Git. The person's own count too. */
bool work_agent_has_list(const struct worker *w, const struct headless_command *command)
{
    const struct client *client = w->settings->client;
    if (client == NULL)
        return false;

    const char *allows_all = client->confined.option;
    for (char *const *word = command->argv; allows_all != NULL && *word != NULL; word++)
        if (strcmp(*word, allows_all) == 0)
            return false;
    return has_word_with(command, ST_STR("git status"));
}

static bool may_run(const struct worker *w, const struct headless_command *command,
                    struct st_str text)
{
    return !work_agent_has_list(w, command) || has_word_with(command, text);
}

struct st_job_note work_agent_note(const struct worker *w, const struct headless_command *command)
{
    const struct work_attempt *a = &w->attempt;
    struct st_job_note note = {.reviews = a->is_review,
                               .has_tree = a->target[0] != '\0' && w->settings->has_trees,
                               .commands = ST_JOB_NO_COMMAND};
    (void)snprintf(note.task, sizeof note.task, "%s", a->task.id);

    if (may_run(w, command, ST_STR("strata once")))
        note.commands = ST_JOB_ANY_COMMAND;
    else if (may_run(w, command, ST_STR("strata show")))
        note.commands = ST_JOB_EVERYDAY_COMMANDS;
    return note;
}

static bool may_run_part(const struct worker *w, const struct headless_command *command,
                         struct st_str part)
{
    const struct client *client = w->settings->client;
    if (client == NULL || !client->permission.takes_only_programs)
        return may_run(w, command, part);

    char rule[HEADLESS_COMMAND_SIZE];
    struct st_str program = st_take_until(&part, ' ');
    (void)snprintf(rule, sizeof rule, "(%.*s)", (int)program.n, program.p);
    return may_run(w, command, st_str_of(rule));
}

bool work_agent_may_run(const struct worker *w, const struct headless_command *command,
                        const char *script)
{
    for (struct st_str rest = st_str_of(script); rest.n > 0;)
        if (!may_run_part(w, command, headless_take_part(&rest)))
            return false;
    return true;
}

/* --- the model -------------------------------------------------------------------------------- */

const char *work_agent_model(const struct worker *w)
{
    const struct work_settings *settings = w->settings;
    strata_task t;
    if (settings->model_count == 0 || w->attempt.is_review ||
        strata_task_get(w->h->s, w->attempt.task.id, &t) != STRATA_OK || t.channel == NULL)
        return NULL;

    const char *model = NULL;
    for (size_t i = 0; i < settings->model_count; i++) {
        struct st_str rest = st_str_of(settings->models[i]);
        if (st_str_equal(st_take_until(&rest, '='), st_str_of(t.channel)))
            model = rest.p;
    }
    return model;
}

/* --- old messages ----------------------------------------------------------------------------- */

static int note_message(void *id, const strata_message *message)
{
    (void)snprintf(id, STRATA_TASK_SIZE, "%s", message->id);
    return 0;
}

/* The agents of one job share its name. So what waits in the inbox was meant for an earlier one. */
static void clear_inbox(struct worker *w)
{
    for (;;) {
        char id[STRATA_TASK_SIZE] = "";
        (void)strata_message_each(w->h->s, w->agent, 1, note_message, id);

        const char *ids[] = {id};
        if (id[0] == '\0' || strata_message_ack(w->h->s, ids, 1) != STRATA_OK)
            return;
    }
}

/* --- the answer ------------------------------------------------------------------------------- */

static struct st_pathname answers_of(const struct worker *w)
{
    return st_path_in(strata_state_dir(w->h->s), "work/answers");
}

static struct st_pathname answer_path(const struct worker *w)
{
    return st_path_in(answers_of(w).text, "%s", w->attempt.task.id);
}

/* The answer only saves the next agent time. So it may get lost on a full disk. */
static void keep_answer(const struct worker *w)
{
    const struct work_attempt *a = &w->attempt;
    struct st_str answer = st_buf_str(a->result.has_answer ? &a->result.answer : &a->child.out);
    bool has_only_events = w->settings->client != NULL && !a->result.has_answer;
    if (a->is_review || answer.n == 0 || has_only_events)
        return;

    ST_AUTO(st_buf_release) struct st_buf ends = st_buf_new();
    st_output_ends_add(&ends, answer, SIZE_MAX, ANSWER_END_SIZE);

    struct st_pathname path = answer_path(w);
    if (st_directory_make_above(path.text, 0777))
        (void)st_file_write(path.text, ST_FILE_OVERWRITE, st_buf_str(&ends));
}

char *work_agent_earlier_answer(const struct worker *w)
{
    return w->settings->is_run ? st_file_read(answer_path(w).text, ANSWER_SIZE_MAX, NULL) : NULL;
}

static int remove_if_needless(void *worker, const char *task)
{
    const struct worker *w = worker;
    strata_task t;
    if (strata_task_get(w->h->s, task, &t) != STRATA_OK)
        return 0;

    /* A person may reopen a failed task. */
    if (t.finished && strata_task_stage(&t) != STRATA_STAGE_FAILED)
        (void)st_file_remove(st_path_in(answers_of(w).text, "%s", task).text);
    return 0;
}

/* A task is done only when it has landed, which is after its attempt. */
static void remove_needless_answers(struct worker *w)
{
    const struct st_env *env = st_env_posix();
    (void)env->list(env->ctx, answers_of(w).text, remove_if_needless, w);
}

/* --- around the command ----------------------------------------------------------------------- */

int work_agent_begin(struct worker *w, const struct headless_command *command)
{
    if (!w->settings->is_run)
        return -1;

    clear_inbox(w);
    remove_needless_answers(w);

    struct st_job_note note = work_agent_note(w, command);
    int fd;
    do
        fd = st_job_note_begin(strata_state_dir(w->h->s), w->agent, &note);
    while (fd < 0 && host_wait_for_room(w->h));
    return fd;
}

void work_agent_end(struct worker *w, int note_fd)
{
    if (!w->settings->is_run)
        return;

    /* Later, or in another worktree, nothing would tell that the new lines of a queue are the agent's. */
    strata_options options = {.size = sizeof options, .state_dir = strata_state_dir(w->h->s)};
    strata_error error;
    strata *s = NULL;
    if (job_additions_are_held(w->h->s, w->agent) &&
        strata_open(w->attempt.child.process.dir, &options, &s, &error) == STRATA_OK)
        (void)strata_files_update(s, STRATA_FILES_EDITS, NULL);
    strata_close(s);

    if (note_fd >= 0)
        st_fd_close(&note_fd);
    keep_answer(w);
}
