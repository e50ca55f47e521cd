/* other_process.c - the portable part of other_process.h. */
#include "base/os/other_process.h"

#include "base/os/os_internal.h"

#include <errno.h>
#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

struct st_process_name st_process_name_of(uint32_t id)
{
    struct st_process_facts facts;
    uint64_t place = id != 0 ? st_process_place() : 0;
    if (place == 0 || !st_process_facts(id, &facts) || facts.zombie)
        return (struct st_process_name){0};
    return (struct st_process_name){place, id, facts.start};
}

enum st_process_fate st_process_fate(const struct st_process_name *name)
{
    struct st_process_facts facts;
    if (name->id == 0)
        return ST_FATE_UNKNOWN;
    if (name->place != st_process_place())
        return ST_FATE_UNKNOWN;
    if (st_process_facts((uint32_t)name->id, &facts))
        return facts.zombie || facts.start != name->start ? ST_FATE_ENDED : ST_FATE_RUNS;
    return kill((pid_t)name->id, 0) < 0 && errno == ESRCH ? ST_FATE_ENDED : ST_FATE_UNKNOWN;
}

uint32_t st_process_parent(uint32_t id)
{
    struct st_process_facts facts;
    return st_process_facts(id, &facts) ? facts.parent : 0;
}

static bool is_program(const char *path, const char *program)
{
    const char *slash = strrchr(path, '/'), *base = slash != NULL ? slash + 1 : path;
    return st_str_equal((struct st_str){base, strcspn(base, ".")}, st_str_of(program));
}

bool st_process_runs_program(uint32_t id, const char *program)
{
    char words[ST_PATH_SIZE] = "";
    size_t size = st_process_arguments(id, words, sizeof words - 1);
    for (size_t at = 0; at < size; at += strlen(words + at) + 1)
        if (at == 0 ? !is_program(words, "node") : words[at] != '-')
            return is_program(words + at, program);
    return false;
}

struct directory_search {
    const char *directory;
    void (*visit)(void *arg, uint32_t id);
    void *arg;
};

static void visit_if_in_directory(void *arg, pid_t id)
{
    const struct directory_search *search = arg;
    char directory[ST_PATH_SIZE];
    bool is_known = id > 0 && st_process_directory((uint32_t)id, directory);
    if (is_known && strcmp(directory, search->directory) == 0)
        search->visit(search->arg, (uint32_t)id);
}

void st_process_each_in(const char *directory, void (*visit)(void *arg, uint32_t id), void *arg)
{
    st_os_each_process(visit_if_in_directory, &(struct directory_search){directory, visit, arg});
}

static void end_if_child(void *argument, pid_t id)
{
    if (id <= 0 || st_process_parent((uint32_t)id) != (uint32_t)getpid())
        return;

    char words[ST_PATH_SIZE + 64] = "";
    (void)st_process_arguments((uint32_t)id, words, sizeof words - 2);
    const char *first = words + strlen(words) + 1;
    if (strcmp(first, *(const char **)argument) == 0 && kill(id, SIGTERM) == 0)
        (void)waitpid(id, NULL, 0);
}

void st_inherited_children_end(const char *argument)
{
    st_os_each_process(end_if_child, (void *)&argument);
}
