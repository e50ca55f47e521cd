/* descendants.c - see descendants.h. */
#include "base/os/descendants.h"

#include "base/os/os_internal.h"
#include "base/os/other_process.h"
#include "base/os/process_mark.h"
#include "base/util/text_scan.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

struct descendant {
    pid_t id;
    struct st_process_facts facts;
};

struct session_listing {
    const struct st_descendants *d;
    struct st_buf processes; /* struct descendant */
};

void st_descendants_init(struct st_descendants *d, int fd)
{
    struct stat file = {0};
    if (fd > 0)
        (void)fstat(fd, &file);

    *d = (struct st_descendants){.wrapper = getpid(),
                                 .session = getsid(0),
                                 .fd = fd,
                                 .device = (uint64_t)file.st_dev,
                                 .inode = file.st_ino,
                                 .members = st_buf_new()};
    (void)snprintf(d->setting, sizeof d->setting, "STRATA_COMMAND_%" PRIX64 "=1", st_mark_new());
}

void st_descendants_set_command(struct st_descendants *d, pid_t command)
{
    struct descendant first = {.id = command};
    (void)st_process_facts((uint32_t)command, &first.facts);
    d->command = command;
    st_buf_add(&d->members, &first, sizeof first);
}

/* The command itself may have begun a session. */
static void add_if_in_session(void *arg, pid_t id)
{
    struct session_listing *listing = arg;
    const struct st_descendants *d = listing->d;
    if (id <= 1 || id == d->wrapper)
        return;

    struct descendant process = {.id = id};
    pid_t session = getsid(id);
    bool is_in_session = session == d->session || session == d->command;
    if (is_in_session && st_process_facts((uint32_t)id, &process.facts) && !process.facts.zombie)
        st_buf_add(&listing->processes, &process, sizeof process);
}

static int oldest_first(const void *a, const void *b)
{
    const struct descendant *x = a, *y = b;
    if (x->facts.start != y->facts.start)
        return x->facts.start < y->facts.start ? -1 : 1;
    return x->id - y->id;
}

static const struct descendant *find(const struct st_buf *list, pid_t id)
{
    const struct descendant *processes = (const void *)list->p;
    for (size_t i = 0; i < list->n / sizeof *processes; i++)
        if (processes[i].id == id)
            return &processes[i];
    return NULL;
}

/* Only Linux shows the files of another process. */
static bool has_file(const struct st_descendants *d, pid_t id)
{
    struct stat file;
    return d->inode != 0 && stat(st_path_in("/proc", "%d/fd/%d", id, d->fd).text, &file) == 0 &&
           (uint64_t)file.st_dev == d->device && file.st_ino == d->inode;
}

static bool is_member(const struct st_descendants *d, const struct st_buf *older_members,
                      const struct descendant *process)
{
    const struct descendant *known = find(&d->members, process->id);
    if (known != NULL && known->facts.start == process->facts.start)
        return true;
    if (find(older_members, (pid_t)process->facts.parent) != NULL)
        return true;
    return st_os_has_setting(process->id, d->setting) || has_file(d, process->id);
}

static void look_for_members(struct st_descendants *d)
{
    struct session_listing listing = {d, st_buf_new()};
    st_os_each_process(add_if_in_session, &listing);

    struct descendant *processes = (void *)listing.processes.p;
    size_t count = listing.processes.n / sizeof *processes;
    if (count > 0)
        qsort(processes, count, sizeof *processes, oldest_first);

    struct st_buf members = st_buf_new();
    for (size_t i = 0; i < count; i++)
        if (is_member(d, &members, &processes[i]))
            st_buf_add(&members, &processes[i], sizeof *processes);
    st_buf_release(&listing.processes);
    st_buf_release(&d->members);
    d->members = members;
}

/* A shell goes on with its next command when a child ends. So it has to get the signal first. */
bool st_descendants_signal(struct st_descendants *d, pid_t group, int number)
{
    look_for_members(d);

    bool has_member = false;
    const struct descendant *members = (const void *)d->members.p;
    for (size_t i = 0; i < d->members.n / sizeof *members; i++) {
        const struct descendant *m = &members[i];
        bool is_meant =
            group == ST_ANY_GROUP || m->id == d->command || (pid_t)m->facts.group == group;
        if (is_meant && kill(m->id, number) == 0)
            has_member = true;
    }
    return has_member;
}

void st_descendants_kill(struct st_descendants *d)
{
    for (int round = 0; round < ST_KILL_ROUNDS_MAX; round++) {
        if (!st_descendants_signal(d, ST_ANY_GROUP, SIGKILL))
            return;
        st_sleep_ms(ST_KILL_PAUSE_MS);
    }
}

void st_descendants_release(struct st_descendants *d)
{
    st_buf_release(&d->members);
}
