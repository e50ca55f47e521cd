/* other_process.h - what this process can find out about one that it has not started. */
#ifndef ST_OTHER_PROCESS_H
#define ST_OTHER_PROCESS_H

#include "base/os/file_io.h"

/* One process for all time: the system reuses ids, and each container counts its own. */
struct st_process_name {
    uint64_t place; /* st_process_place() of the process that looked */
    uint64_t id;    /* 0: none */
    uint64_t start;
};

/* Of a running process. If it cannot be seen, the result is all zero. */
struct st_process_name st_process_name_of(uint32_t id);
enum st_process_fate { ST_FATE_UNKNOWN, ST_FATE_RUNS, ST_FATE_ENDED };
/* ST_FATE_ENDED is certain. A process that is hidden from this one is ST_FATE_UNKNOWN. */
enum st_process_fate st_process_fate(const struct st_process_name *name);
/* 0: unknown. */
uint32_t st_process_parent(uint32_t id);
/* Whether its program has this name, apart from an extension. For Node, the script counts. */
bool st_process_runs_program(uint32_t id, const char *program);
/* Visits the processes that have this working directory, given as a path without links. */
void st_process_each_in(const char *directory, void (*visit)(void *arg, uint32_t id), void *arg);
/* A process keeps its children when it executes another program. This asks those with the given first argument to
 * end, and waits for them. */
void st_inherited_children_end(const char *argument);

/* --- what each system has to provide ---------------------------------------------------------- */

struct st_process_facts {
    uint32_t parent, group;
    uint64_t start;
    bool zombie;
};
bool st_process_facts(uint32_t id, struct st_process_facts *out);
uint64_t st_process_age_ms(const struct st_process_facts *facts);
bool st_process_directory(uint32_t id, char out[ST_PATH_SIZE]);
/* Whether the group has members, and all of them have ended. False if that cannot be seen. */
bool st_process_group_has_only_zombies(uint32_t group);
/* Equal for two processes if ids and start times mean the same to both. 0: unknown. */
uint64_t st_process_place(void);
/* The start of its arguments, each with a NUL behind it. Returns their size, or 0. */
size_t st_process_arguments(uint32_t id, char *out, size_t size);
/* A line for sh that sets $strata_parent to the arguments of the shell's parent, without separators. It never fails. */
const char *st_shell_reading_parent(void);
/* The same for $strata_process: a directory that is dated when the parent is first looked up, or "" if there is none. */
const char *st_shell_naming_parent(void);
/* Whether it may be a sandbox's process that was started with our value of this variable. */
bool st_process_inherited(uint32_t id, const char *variable);

#endif
