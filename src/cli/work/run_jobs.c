/* run_jobs.c - see run_jobs.h. */
#include "cli/work/run_jobs.h"

#include "cli/work/work_settings.h"
#include "store/system/process_link.h"

#include <errno.h>
#include <stdlib.h>

/* Leaves room for "-reviewer-N" in an agent's name. */
#define NAME_KEPT (STRATA_AGENT_SIZE_MAX - 16)

size_t run_own_command(struct cli *c, const char *command, const char **argv)
{
    static char program[ST_PATH_SIZE];
    if (program[0] == '\0' && !st_program_path(program))
        strcpy(program, "strata");

    size_t count = 0;
    argv[count++] = program;
    argv[count++] = command;
    if (c->dir != NULL) {
        argv[count++] = "--dir";
        argv[count++] = c->dir;
    }
    if (c->state_dir != NULL) {
        argv[count++] = "--state-dir";
        argv[count++] = c->state_dir;
    }
    return count;
}

static bool take_name(struct cli *c, struct run_job *job, const char *name)
{
    const struct st_env *env = st_env_posix();
    for (unsigned number = 1;; number++) {
        (void)snprintf(job->name, sizeof job->name, "%.*s-%s-%u", NAME_KEPT, name,
                       job->reviews ? "reviewer" : "job", (uint16_t)number);
        struct st_pathname path = st_path_in(strata_state_dir(c->s), "work/name-%s", job->name);
        (void)st_directory_make_above(path.text, 0777);
        job->name_fd = env->open(env->ctx, path.text, ST_OPEN_WRITE | ST_OPEN_CREATE);
        if (job->name_fd < 0) {
            errno = -job->name_fd;
            return false;
        }
        if (env->lock_try(env->ctx, job->name_fd) >= 0)
            return true;

        st_fd_close(&job->name_fd);
        errno = EAGAIN;
        if (number == UINT16_MAX)
            return false;
    }
}

static size_t add_options(const struct cli *c, const char **argv, size_t count)
{
    for (const struct cli_given_option *given = c->given; given->option != NULL; given++) {
        const struct cli_option *o = given->option;
        bool is_given_anew =
            o == &opt_agent || o == &opt_sub_agent || o == &opt_dir || o == &opt_state_dir;
        if (is_given_anew || (o->traits & CLI_OPTION_REPEATS) != 0)
            continue;

        argv[count++] = o->name;
        if (o->arg != NULL)
            argv[count++] = given->value;
    }
    for (size_t i = 0; i < c->repeat_count; i++) {
        argv[count++] = c->repeated_options[i]->name;
        argv[count++] = c->repeated[i];
    }
    return count;
}

/* The caller frees the list. NULL with errno. */
static const char **command_of(struct cli *c, const struct run_job *job, const char *link)
{
    size_t option_words = 2 * (sizeof c->given / sizeof *c->given + c->repeat_count);
    const char **argv = calloc(RUN_OWN_WORDS_MAX + option_words + c->arg_count + 8, sizeof *argv);
    if (argv == NULL)
        return NULL;

    size_t count = add_options(c, argv, run_own_command(c, c->command->name, argv));
    argv[count++] = opt_agent.name;
    argv[count++] = job->name;
    argv[count++] = opt_work_link.name;
    argv[count++] = link;
    for (size_t i = 0; i < c->arg_count; i++) {
        if (i == c->args_before_dashes)
            argv[count++] = "--";
        argv[count++] = c->args[i];
    }
    return argv;
}

bool run_job_start(struct cli *c, struct run_job *job, const char *name)
{
    static const char *const of_leader[] = {"STRATA_INCARNATION", "STRATA_SESSION_AGENT", NULL};
    int ends[2];
    if (!take_name(c, job, name))
        return false;
    if (!st_link_open(ends)) {
        st_fd_close(&job->name_fd);
        return false;
    }

    /* In a session of its own, the job does not get the terminal's Ctrl-C. */
    char link[16];
    (void)snprintf(link, sizeof link, "%d", ends[1]);
    const char **argv = command_of(c, job, link);
    job->process = (struct st_process){.kind = ST_PROCESS_DETACHED,
                                       .argv = argv,
                                       .environment = {of_leader},
                                       .inherit_fd = ends[1]};
    bool started = argv != NULL && st_process_start(&job->process);
    free(argv);
    st_fd_close(&ends[1]);

    job->link = ends[0];
    job->state = started ? JOB_IDLE : JOB_ABSENT;
    if (!started) {
        st_fd_close(&job->link);
        st_fd_close(&job->name_fd);
    }
    return started;
}

void run_job_dismiss(struct run_job *job)
{
    if (job->state != JOB_ABSENT)
        st_fd_close(&job->link);
}

int run_job_finish(struct run_job *job)
{
    if (job->state == JOB_ABSENT)
        return 0;

    run_job_dismiss(job);
    st_process_finish(&job->process);
    st_fd_close(&job->name_fd);
    job->state = JOB_ABSENT;
    return job->process.status;
}
