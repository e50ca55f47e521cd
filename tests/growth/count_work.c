/*
 * count_work.c - linked into the program: counts its work, which no other load on the machine changes.
 * At the exit, the file $STRATA_COUNTS gets "<rows and reads> <processes> <opened files>".
 * With $STRATA_STEP_TAKES_MS, each row and read moves the clock that measures how long the program has run.
 */
#include "base/os/env.h"
#include "base/os/process.h"

#include <sqlite3.h>
#include <stdio.h>
#include <stdlib.h>

int __real_sqlite3_step(sqlite3_stmt *s);
int __wrap_sqlite3_step(sqlite3_stmt *s);
bool __real_st_process_start(struct st_process *p);
bool __wrap_st_process_start(struct st_process *p);
const struct st_env *__real_st_env_posix(void);
const struct st_env *__wrap_st_env_posix(void);
uint64_t __real_st_clock_ms(enum st_clock_kind clock);
uint64_t __wrap_st_clock_ms(enum st_clock_kind clock);

static unsigned long steps, processes, files;

int __wrap_sqlite3_step(sqlite3_stmt *s)
{
    steps++;
    return __real_sqlite3_step(s);
}

bool __wrap_st_process_start(struct st_process *p)
{
    processes++;
    return __real_st_process_start(p);
}

uint64_t __wrap_st_clock_ms(enum st_clock_kind clock)
{
    const char *step_ms = getenv("STRATA_STEP_TAKES_MS");
    if (step_ms == NULL || clock != ST_CLOCK_AWAKE)
        return __real_st_clock_ms(clock);
    return steps * strtoull(step_ms, NULL, 10);
}

static ssize_t counted_pread(void *ctx, int fd, void *buf, size_t n, uint64_t offset)
{
    steps++;
    return __real_st_env_posix()->pread(ctx, fd, buf, n, offset);
}

static int counted_open(void *ctx, const char *path, int flags)
{
    files++;
    return __real_st_env_posix()->open(ctx, path, flags);
}

const struct st_env *__wrap_st_env_posix(void)
{
    static struct st_env env;
    if (env.pread == NULL) {
        env = *__real_st_env_posix();
        env.pread = counted_pread;
        env.open = counted_open;
    }
    return &env;
}

__attribute__((destructor)) static void report(void)
{
    const char *path = getenv("STRATA_COUNTS");
    FILE *f = path != NULL ? fopen(path, "w") : NULL;
    if (f == NULL)
        return;
    fprintf(f, "%lu %lu %lu\n", steps, processes, files);
    fclose(f);
}
