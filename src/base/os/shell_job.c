/* shell_job.c - see shell_job.h. */
#include "base/os/shell_job.h"

#include "base/os/os_internal.h"
#include "base/os/this_process.h"

#include <sys/resource.h>
#include <sys/wait.h>
#include <termios.h>
#include <unistd.h>

/* `timeout` and systemd signal one process after the other. So the witness gets this long. Milliseconds. */
#define WITNESS_WAIT_MS 20
/* A command that ends sooner saves the start of a program. Milliseconds. */
#define WITNESS_EXEC_MS 200

/* The job survives these only if the command does. SIGCONT comes last, and is only noted. */
static const int caught[] = {SIGHUP, SIGINT, SIGTERM, SIGQUIT, SIGUSR1, SIGUSR2, SIGCONT};
#define CAUGHT_COUNT (sizeof caught / sizeof *caught)

static volatile sig_atomic_t has_come[NSIG];

static struct {
    struct sigaction callers_pipe, callers_child, earlier[CAUGHT_COUNT];
    pid_t witness; /* -1: there is none, so each signal is passed on */
    int witness_input;
    int last_signal;
    bool group_had_interrupt, is_interrupted;
    bool had_terminal;
    struct termios modes;
} job;

void st_job_note_signals(void)
{
    sigaction(SIGPIPE, NULL, &job.callers_pipe);
    sigaction(SIGCHLD, NULL, &job.callers_child);
}

void st_job_restore_signals(void)
{
    sigaction(SIGPIPE, &job.callers_pipe, NULL);
    sigaction(SIGCHLD, &job.callers_child, NULL);
}

static void restore_handlers(void)
{
    for (size_t i = 0; i < CAUGHT_COUNT; i++)
        sigaction(caught[i], &job.earlier[i], NULL);
}

/* --- the witness ------------------------------------------------------------------------------ */

/* It becomes another program, so that `pkill strata` does not look like a signal to the group. */
static void become_witness(int input)
{
    restore_handlers();
    (void)setrlimit(RLIMIT_CORE, &(struct rlimit){0, 0});
    for (int stream = STDIN_FILENO; stream <= STDERR_FILENO; stream++)
        dup2(input, stream);
    st_close_other_files();
    if (st_fd_wait(STDIN_FILENO, WITNESS_EXEC_MS) == 0)
        execl("/bin/cat", "cat", (char *)NULL);
    (void)st_fd_wait(STDIN_FILENO, -1);
    _exit(0);
}

static void witness_start(void)
{
    int ends[2] = {-1, -1};
    job.witness = st_os_socket_pair(ends) == 0 ? fork() : -1;
    if (job.witness == 0)
        become_witness(ends[1]);
    job.witness_input = ends[0];
    st_fd_close(&ends[1]);
}

/* Returns whether a signal had ended it. */
static bool witness_end(void)
{
    int status = 0;
    st_fd_close(&job.witness_input);
    if (job.witness > 0) {
        kill(job.witness, SIGCONT);
        ST_RETRY(waitpid(job.witness, &status, 0));
    }
    return WIFSIGNALED(status);
}

/* --- signals ---------------------------------------------------------------------------------- */

static void note_signal(int number)
{
    has_come[number] = 1;
}

static bool has_signal(void)
{
    for (size_t i = 0; caught[i] != SIGCONT; i++)
        if (has_come[caught[i]])
            return true;
    return false;
}

/* A shell passes no request to end on to its children. But they would die of a signal that means something else. */
static void pass_on(struct st_descendants *command, int number)
{
    bool asks_to_end = number == SIGHUP || number == SIGINT || number == SIGTERM;
    (void)st_descendants_signal(command, asks_to_end ? getpgrp() : ST_NO_GROUP, number);
}

/* Ends the witness. */
static void handle_signals(struct st_descendants *command)
{
    bool has_reached_group = witness_end();

    /* At a terminal, a program such as `timeout` leads the job. Below us, it forms a group that the signal has missed. */
    bool has_own_group = getpgid(command->command) == command->command;
    for (size_t i = 0; caught[i] != SIGCONT; i++) {
        int number = caught[i];
        if (!has_come[number])
            continue;

        has_come[number] = 0;
        job.last_signal = number;
        if (!has_reached_group)
            pass_on(command, number);
        else if (has_own_group)
            (void)st_descendants_signal(command, command->command, number);
        job.group_had_interrupt |= has_reached_group && number == SIGINT;
    }
}

void st_job_pass_signals(struct st_descendants *command)
{
    if (!has_signal())
        return;

    st_sleep_ms(WITNESS_WAIT_MS);
    handle_signals(command);
    witness_start();
}

bool st_job_has_resumed(void)
{
    if (!has_come[SIGCONT])
        return false;

    has_come[SIGCONT] = 0;
    return true;
}

void st_job_end_if_interrupted(void)
{
    if (job.is_interrupted)
        (void)raise(SIGINT);
}

/* --- beginning and ending --------------------------------------------------------------------- */

void st_job_begin(void)
{
    /* In a pipeline, the terminal's modes may be those of a pager. */
    job.had_terminal =
        isatty(STDOUT_FILENO) && st_is_in_foreground() && tcgetattr(STDIN_FILENO, &job.modes) == 0;
    job.last_signal = 0;
    job.group_had_interrupt = false;
    for (size_t i = 0; i < CAUGHT_COUNT; i++)
        sigaction(caught[i], NULL, &job.earlier[i]);
    witness_start();

    struct sigaction action = {.sa_handler = note_signal, .sa_flags = SA_RESTART};
    for (size_t i = 0; i < CAUGHT_COUNT; i++)
        if (job.earlier[i].sa_handler != SIG_IGN)
            sigaction(caught[i], &action, NULL);
}

/* A shell repairs the terminal after a child that was killed, but we only exit. A killed command may also have
 * been a shell itself, which had taken the terminal for its own process group. */
static void repair_terminal(void)
{
    pid_t foreground = tcgetpgrp(STDIN_FILENO);
    bool is_abandoned = foreground > 0 && kill(-foreground, 0) < 0 && errno == ESRCH;
    if (foreground != getpgrp() && !is_abandoned)
        return;

    void (*earlier)(int) = signal(SIGTTOU, SIG_IGN);
    (void)tcsetpgrp(STDIN_FILENO, getpgrp());
    (void)tcsetattr(STDIN_FILENO, TCSANOW, &job.modes);
    (void)signal(SIGTTOU, earlier);
}

int st_job_end(struct st_descendants *command, int fatal_signal)
{
    handle_signals(command);
    restore_handlers();

    job.is_interrupted = fatal_signal == SIGINT && job.group_had_interrupt;
    if (fatal_signal != 0 && job.had_terminal)
        repair_terminal();
    return job.last_signal;
}
