/* job_process.c - see job_process.h. */
#include "runner/scheduler/job_process.h"

#include "base/os/process_link.h"
#include "base/os/utf8_snprintf.h"

#include <errno.h>
#include <stdlib.h>

/* Leaves room for "-reviewer-N" in an agent's name. */
#define NAME_KEPT (STRATA_AGENT_SIZE_MAX - 16)

size_t run_own_command(struct host *h, const char *command, const char **argv)
{
    static char program[ST_PATH_SIZE];
    if (program[0] == '\0' && !st_program_path(program))
        strcpy(program, "strata");

    size_t count = 0;
    argv[count++] = program;
    argv[count++] = command;
    if (h->dir != NULL) {
        argv[count++] = "--dir";
        argv[count++] = h->dir;
    }
    if (h->open_options.state_dir != NULL) {
        argv[count++] = "--state-dir";
        argv[count++] = h->open_options.state_dir;
    }
    return count;
}

static bool take_name(struct host *h, struct run_job *job, const char *name)
{
    const struct st_env *env = st_env_posix();
    struct host_name_tag tag = host_name_tag(h);
    int kept = NAME_KEPT - (int)strlen(tag.text);
    for (unsigned number = 1;; number++) {
        st_format_whole(job->name, sizeof job->name, "%.*s%s-%s-%u", kept, name, tag.text,
                        job->reviews ? "reviewer" : "job", (uint16_t)number);
        struct st_pathname path = st_path_in(strata_state_dir(h->s), "work/name-%s", job->name);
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

static size_t count_words(const char *const *words)
{
    size_t count = 0;
    while (words[count] != NULL)
        count++;
    return count;
}

static size_t add_words(const char **argv, size_t count, const char *const *words)
{
    for (; *words != NULL; words++)
        argv[count++] = *words;
    return count;
}

/* The caller frees the list. NULL with errno. */
static const char **command_of(struct host *h, const struct work_settings *settings,
                               const struct run_job *job, const char *link)
{
    const char *const own[] = {"--agent", job->name, "--job-link", link, NULL};
    size_t words_max = RUN_OWN_WORDS_MAX + count_words(settings->job_options) + count_words(own) +
                       count_words(settings->job_arguments);
    const char **argv = calloc(words_max + 1, sizeof *argv);
    if (argv == NULL)
        return NULL;

    size_t count = run_own_command(h, settings->is_run ? "run" : "work", argv);
    count = add_words(argv, count, settings->job_options);
    count = add_words(argv, count, own);
    (void)add_words(argv, count, settings->job_arguments);
    return argv;
}

bool run_job_start(struct host *h, const struct work_settings *settings, struct run_job *job,
                   const char *name)
{
    static const char *const of_leader[] = {"STRATA_INCARNATION", "STRATA_SESSION_AGENT", NULL};
    int ends[2];
    if (!take_name(h, job, name))
        return false;
    if (!st_link_open(ends)) {
        st_fd_close(&job->name_fd);
        return false;
    }

    /* In a session of its own, the job does not get the terminal's Ctrl-C. */
    char link[16];
    (void)snprintf(link, sizeof link, "%d", ends[1]);
    const char **argv = command_of(h, settings, job, link);
    job->process = (struct st_process){.kind = ST_PROCESS_DETACHED,
                                       .argv = argv,
                                       .environment = {of_leader},
                                       .inherit_fd = ends[1]};
    bool started = argv != NULL && st_process_start(&job->process);
    free(argv);
    st_fd_close(&ends[1]);

    job->link = ends[0];
    job->runs = started;
    if (!started) {
        st_fd_close(&job->link);
        st_fd_close(&job->name_fd);
    }
    return started;
}

void run_job_dismiss(struct run_job *job)
{
    if (job->runs)
        st_fd_close(&job->link);
}

int run_job_finish(struct run_job *job)
{
    if (!job->runs)
        return 0;

    run_job_dismiss(job);
    st_process_finish(&job->process);
    st_fd_close(&job->name_fd);
    job->runs = false;
    return job->process.status;
}
