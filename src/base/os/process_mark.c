/* process_mark.c - see process_mark.h. */
#include "base/os/process_mark.h"

#include "base/os/os_internal.h"
#include "base/os/other_process.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/resource.h>
#include <unistd.h>

#ifdef __APPLE__
#include <sys/sysctl.h>
#else
#include <sys/syscall.h>
#endif

/* The highest bit of each mark, which keeps it apart from any real limit, and from "unlimited". */
#define MARK_BIT (UINT64_C(1) << 61)
/* A process may fork while we kill, so we look again. But one that waits for a disk may never end. */
#define KILL_ROUNDS_MAX 100
#define KILL_PAUSE_MS   5

struct mark_sweep {
    uint64_t mark;
    int signal; /* 0: none */
    pid_t spared_group;
    bool has_found;
};

static void visit(struct mark_sweep *sweep, pid_t id);

#ifdef __APPLE__

/* ARG_MAX. Bytes. */
#define ARGUMENTS_SIZE (1024 * 1024)

const char *st_mark_setting(uint64_t mark, char out[ST_MARK_SETTING_SIZE])
{
    (void)snprintf(out, ST_MARK_SETTING_SIZE, "STRATA_PROCESS_MARK=%" PRIx64, mark);
    return mark != 0 ? out : NULL;
}

void st_mark_take(uint64_t mark)
{
    (void)mark;
}

/* The answer has the count of arguments, the program's path, some NULs, the arguments and the environment. */
static bool has_mark(pid_t id, uint64_t mark)
{
    static char all[ARGUMENTS_SIZE];
    int name[] = {CTL_KERN, KERN_PROCARGS2, id};
    int count;
    size_t size = sizeof all;
    if (sysctl(name, 3, all, &size, NULL, 0) != 0 || size < sizeof count)
        return false;

    memcpy(&count, all, sizeof count);
    struct st_str rest = {all + sizeof count, size - sizeof count};
    (void)st_take_until(&rest, '\0');
    while (rest.n > 0 && rest.p[0] == '\0')
        (void)st_take_until(&rest, '\0');

    char setting[ST_MARK_SETTING_SIZE];
    struct st_str wanted = st_str_of(st_mark_setting(mark, setting));
    for (int i = 0; rest.n > 0; i++)
        if (st_str_equal(st_take_until(&rest, '\0'), wanted) && i >= count)
            return true;
    return false;
}

static bool send_signal(const struct mark_sweep *sweep, pid_t id)
{
    return kill(id, sweep->signal) == 0;
}

static void visit_all(struct mark_sweep *sweep)
{
    int name[] = {CTL_KERN, KERN_PROC, KERN_PROC_UID, (int)geteuid()};
    size_t size = 0;
    if (sysctl(name, 4, NULL, &size, NULL, 0) != 0)
        return;

    size *= 2; /* more processes may start meanwhile */
    struct kinfo_proc *all = malloc(size);
    if (all != NULL && sysctl(name, 4, all, &size, NULL, 0) == 0)
        for (size_t i = 0; i < size / sizeof *all; i++)
            visit(sweep, all[i].kp_proc.p_pid);
    free(all);
}

#else

const char *st_mark_setting(uint64_t mark, char out[ST_MARK_SETTING_SIZE])
{
    (void)mark;
    out[0] = '\0';
    return NULL;
}

void st_mark_take(uint64_t mark)
{
    if (mark != 0)
        (void)setrlimit(RLIMIT_LOCKS, &(struct rlimit){mark, RLIM_INFINITY});
}

static bool has_mark(pid_t id, uint64_t mark)
{
    struct rlimit limit;
    return prlimit(id, RLIMIT_LOCKS, NULL, &limit) == 0 && limit.rlim_cur == mark;
}

/* The id may pass to another process at any time, but a descriptor cannot. So it is opened before the last look. */
static bool send_signal(const struct mark_sweep *sweep, pid_t id)
{
    ST_AUTO(st_fd_close) int fd = st_os_process_fd(id);
    if (!has_mark(id, sweep->mark))
        return false;
    if (fd < 0)
        return kill(id, sweep->signal) == 0;
    return syscall(SYS_pidfd_send_signal, fd, sweep->signal, NULL, 0) == 0;
}

static int visit_entry(void *sweep, const char *name)
{
    visit(sweep, (pid_t)strtol(name, NULL, 10));
    return 0;
}

static void visit_all(struct mark_sweep *sweep)
{
    (void)st_env_posix()->list(NULL, "/proc", visit_entry, sweep);
}

#endif

static void visit(struct mark_sweep *sweep, pid_t id)
{
    struct st_process_facts facts;
    if (id <= 1 || !has_mark(id, sweep->mark) || !st_process_facts((uint32_t)id, &facts))
        return;

    bool is_spared = sweep->spared_group != 0 && (pid_t)facts.group == sweep->spared_group;
    if (!facts.zombie && !is_spared && send_signal(sweep, id))
        sweep->has_found = true;
}

static bool signal_marked(uint64_t mark, int signal, pid_t spared_group)
{
    struct mark_sweep sweep = {mark, signal, spared_group, false};
    bool is_mark = mark >= MARK_BIT && mark < 2 * MARK_BIT;
    if (is_mark)
        visit_all(&sweep);
    return sweep.has_found;
}

uint64_t st_mark_new(void)
{
    uint64_t random = 0;
    if (st_env_posix()->random(NULL, &random, sizeof random) < 0)
        return 0;
    return MARK_BIT | (random % MARK_BIT);
}

bool st_marked_live(uint64_t mark)
{
    return signal_marked(mark, 0, 0);
}

void st_marked_ask_to_end(uint64_t mark, pid_t asked_group)
{
    (void)signal_marked(mark, SIGTERM, asked_group);
}

void st_marked_kill(uint64_t mark)
{
    for (int round = 0; round < KILL_ROUNDS_MAX && signal_marked(mark, SIGKILL, 0); round++)
        st_sleep_ms(KILL_PAUSE_MS);
}
