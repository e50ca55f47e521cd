/* env_linux_processes.c - other_process.h and process_mark.h on Linux, from proc(5). */
#ifdef __linux__
#include "base/os/other_process.h"

#include "base/os/os_internal.h"
#include "base/os/process_mark.h"
#include "base/util/text_scan.h"

#include <dirent.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

bool st_process_facts(uint32_t id, struct st_process_facts *out)
{
    char text[1024], state;
    unsigned threads;
    (void)st_file_head(st_path_in("/proc", "%" PRIu32 "/stat", id).text, text, sizeof text);
    const char *fields = strrchr(text, ')'); /* the program's name may contain anything */
    if (fields == NULL || sscanf(fields,
                                 ") %c %" SCNu32 " %" SCNu32
                                 " %*s %*s %*s %*s %*s %*s %*s %*s %*s %*s %*s %*s %*s %*s"
                                 " %u %*s %" SCNu64,
                                 &state, &out->parent, &out->group, &threads, &out->start) != 5)
        return false;
    /* While its parent reaps it, a zombie has the state X. */
    out->zombie = (state == 'Z' || state == 'X') && threads <= 1;
    return true;
}

uint64_t st_process_age_ms(const struct st_process_facts *facts)
{
    uint64_t start_ms = facts->start * 1000 / (uint64_t)sysconf(_SC_CLK_TCK);
    uint64_t now_ms = st_clock_ms(ST_CLOCK_BOOT);
    return now_ms > start_ms ? now_ms - start_ms : 0;
}

bool st_process_directory(uint32_t id, char out[ST_PATH_SIZE])
{
    return st_link_read(st_path_in("/proc", "%" PRIu32 "/cwd", id).text, out);
}

bool st_process_group_has_only_zombies(uint32_t group)
{
    DIR *processes = st_process_place() != 0 ? opendir("/proc") : NULL;
    if (processes == NULL)
        return false;

    bool has_zombie = false;
    bool has_living = false;
    for (struct dirent *entry = readdir(processes); entry != NULL && !has_living;
         entry = readdir(processes)) {
        struct st_process_facts facts;
        uint32_t id = (uint32_t)strtoul(entry->d_name, NULL, 10);
        if (id == 0 || !st_process_facts(id, &facts) || facts.group != group)
            continue;

        has_zombie = has_zombie || facts.zombie;
        has_living = !facts.zombie;
    }

    closedir(processes);
    return has_zombie && !has_living;
}

uint64_t st_process_place(void)
{
    char self[ST_PATH_SIZE];
    struct stat name_space;
    /* A sandbox may count its own ids, and still show the /proc of its host. */
    if (!st_link_read("/proc/self", self) || strtol(self, NULL, 10) != getpid() ||
        stat("/proc/self/ns/pid", &name_space) != 0)
        return 0;
    uint64_t parts[] = {st_env_posix()->clock_id(NULL), name_space.st_ino};
    return st_checksum(parts, sizeof parts);
}

size_t st_process_arguments(uint32_t id, char *out, size_t size)
{
    ssize_t n = st_file_head(st_path_in("/proc", "%" PRIu32 "/cmdline", id).text, out, size);
    return n > 0 ? (size_t)n : 0;
}

const char *st_shell_reading_parent(void)
{
    return "read -r strata_parent 2>/dev/null <\"/proc/$PPID/cmdline\" || :";
}

const char *st_shell_naming_parent(void)
{
    return "strata_process=\"/proc/$PPID\"";
}

bool st_process_inherited(uint32_t id, const char *variable)
{
    const char *value = getenv(variable);
    size_t size = 0;
    if (value == NULL)
        return false;
    char *all = st_file_read(st_path_in("/proc", "%" PRIu32 "/environ", id).text, SIZE_MAX, &size);
    bool found = all == NULL;
    for (struct st_str rest = {all, size}; !found && rest.n > 0;) {
        struct st_str entry = st_take_until(&rest, '\0');
        found = st_take_text(&entry, variable) && st_take_text(&entry, "=") &&
                st_str_equal(entry, st_str_of(value));
    }
    free(all);
    return found;
}

bool st_os_has_setting(pid_t id, const char *setting)
{
    size_t size = 0;
    char *all = st_file_read(st_path_in("/proc", "%d/environ", id).text, SIZE_MAX, &size);
    bool is_found =
        all != NULL && st_text_lists((struct st_str){all, size}, '\0', st_str_of(setting));
    free(all);
    return is_found;
}

bool st_os_close_from(unsigned first)
{
#ifdef SYS_close_range
    return syscall(SYS_close_range, first, ~0U, 0U) == 0;
#else
    (void)first;
    return false;
#endif
}

/* --- process_mark.h -------------------------------------------------------------------------- */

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

bool st_os_has_mark(pid_t id, uint64_t mark)
{
    struct rlimit limit;
    return prlimit(id, RLIMIT_LOCKS, NULL, &limit) == 0 && limit.rlim_cur == mark;
}

/* The id may pass to another process at any time, but a descriptor cannot. So it is opened before the last look. */
bool st_os_signal_marked(pid_t id, uint64_t mark, int number)
{
    ST_AUTO(st_fd_close) int fd = st_os_process_fd(id);
    if (!st_os_has_mark(id, mark))
        return false;
    if (fd < 0)
        return kill(id, number) == 0;
    return syscall(SYS_pidfd_send_signal, fd, number, NULL, 0) == 0;
}

void st_os_each_process(void (*visit)(void *arg, pid_t id), void *arg)
{
    DIR *processes = opendir("/proc");
    if (processes == NULL)
        return;

    for (struct dirent *entry = readdir(processes); entry != NULL; entry = readdir(processes))
        visit(arg, (pid_t)strtol(entry->d_name, NULL, 10));
    closedir(processes);
}

#endif
