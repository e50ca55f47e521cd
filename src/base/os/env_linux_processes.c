/* env_linux_processes.c - other_process.h on Linux, from proc(5). */
#ifdef __linux__
#include "base/os/other_process.h"

#include <dirent.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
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
    out->zombie = state == 'Z' && threads <= 1;
    return true;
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
#endif
