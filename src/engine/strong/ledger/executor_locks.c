/*
 * executor_locks.c - executors: a file for each, locked for as long as anything of it runs.
 *
 * A process removes a file only under its lock. After locking a file, a process checks that the
 * file still has its name. So no process relies on a lock that others cannot find.
 *
 * A process that makes a new file removes some of those that killed processes left.
 */
#include "engine/strong/ledger/ledger_internal.h"

#include "engine/strong/ledger/receipts.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#define NAME_SIZE 16
#define UNSTARTED ".unstarted"

/* Another process may remove a new file before it is locked. That does not happen this often in a
 * row by chance. */
#define NEW_TRIES 8

static bool run_path(struct st_ledger *s, uint64_t run, char out[ST_PATH_SIZE])
{
    return s->run_dir[0] != '\0' &&
           snprintf(out, ST_PATH_SIZE, "%s/%016" PRIx64, s->run_dir, run) < ST_PATH_SIZE;
}

/* Returns a locked descriptor. -EWOULDBLOCK: another process holds the file. -ENOENT: the file is
 * gone. */
static int run_lock(struct st_ledger *s, const char *path, int flags)
{
    const struct st_env *env = s->env;
    struct st_file_info info = {0};
    int fd = env->open(env->ctx, path, flags);
    if (fd < 0)
        return fd;
    int r = env->lock_try(env->ctx, fd);
    if (r >= 0)
        r = env->fstat(env->ctx, fd, &info);
    if (r >= 0 && !info.unlinked)
        return fd;
    env->close(env->ctx, fd);
    return r < 0 ? r : -ENOENT;
}

/* --- abandoned files -------------------------------------------------------------------------- */

struct sweep {
    struct st_ledger *s;
    char last; /* the last digit of the names to check */
};

static int sweep_one(void *arg, const char *name)
{
    const struct sweep *w = arg;
    if (strlen(name) == NAME_SIZE && name[NAME_SIZE - 1] == w->last)
        st_ledger_run_clear(w->s, strtoull(name, NULL, 16));
    return 0;
}

/* Checks the files whose number ends like that of the new file: a random sixteenth of them. */
static void sweep(struct st_ledger *s, uint64_t run)
{
    struct sweep w = {s, "0123456789abcdef"[run % 16]};
    if (!s->swept)
        (void)s->env->list(s->env->ctx, s->run_dir, sweep_one, &w);
    s->swept = true;
}

/* --- beginning, ending ------------------------------------------------------------------------ */

static uint64_t run_number(struct st_ledger *s)
{
    uint64_t id = 0;
    while (id == 0)
        if (s->env->random(s->env->ctx, &id, sizeof id) < 0)
            return 0;
    return id >> 11 != 0 ? id >> 11 : 1; /* fits a JSON number, should it ever be shown as one */
}

enum st_code st_ledger_run_begin(struct st_ledger *s, uint64_t *run, int *fd)
{
    char path[ST_PATH_SIZE];
    *fd = -ENOENT;
    for (int i = 0; i < NEW_TRIES && (*fd == -ENOENT || *fd == -EWOULDBLOCK); i++) {
        *run = run_number(s);
        if (*run == 0)
            return st_fail(s->fault, ST_IO, "cannot get random numbers; nothing was recorded");
        if (!run_path(s, *run, path))
            return st_fail(s->fault, ST_LIMIT, "the path of the state directory is too long");
        *fd = run_lock(s, path, ST_OPEN_WRITE | ST_OPEN_CREATE);
    }
    if (*fd < 0)
        return st_fail_system(s->fault, *fd, "cannot create %s", path);
    sweep(s, *run);
    return ST_OK;
}

enum st_run_file st_ledger_run_file(struct st_ledger *s, uint64_t run)
{
    char path[ST_PATH_SIZE];
    int fd = run_path(s, run, path) ? run_lock(s, path, ST_OPEN_READ) : -ENOENT;
    if (fd < 0)
        return fd == -ENOENT ? ST_RUN_FILE_MISSING : ST_RUN_FILE_LOCKED;
    s->env->close(s->env->ctx, fd);
    return ST_RUN_FILE_FREE;
}

void st_ledger_run_clear(struct st_ledger *s, uint64_t run)
{
    const struct st_env *env = s->env;
    char path[ST_PATH_SIZE];
    int fd = run != 0 && run_path(s, run, path) ? run_lock(s, path, ST_OPEN_READ) : -ENOENT;
    if (fd < 0)
        return;
    if (st_receipt_end_run(s, run))
        env->unlink(env->ctx, path);
    env->close(env->ctx, fd);
}

void st_ledger_run_end(struct st_ledger *s, uint64_t run, int fd)
{
    s->env->close(s->env->ctx, fd);
    st_ledger_run_clear(s, run);
}

/* --- runs that never start their command ------------------------------------------------------ */

/* A signal handler may not call snprintf(). */
static bool note_path(const struct st_ledger *s, uint64_t run, char out[ST_PATH_SIZE])
{
    size_t size = strlen(s->run_dir);
    if (size == 0 || size + 1 + NAME_SIZE + sizeof UNSTARTED > ST_PATH_SIZE)
        return false;

    memcpy(out, s->run_dir, size);
    out[size++] = '/';
    for (int digit = NAME_SIZE - 1; digit >= 0; digit--)
        out[size++] = "0123456789abcdef"[(run >> 4 * digit) % 16];
    memcpy(out + size, UNSTARTED, sizeof UNSTARTED);
    return true;
}

bool st_ledger_unstarted_note(struct st_ledger *s, uint64_t run)
{
    const struct st_env *env = s->env;
    char path[ST_PATH_SIZE];
    if (run == 0 || !note_path(s, run, path))
        return false;

    int fd = env->open(env->ctx, path, ST_OPEN_WRITE | ST_OPEN_CREATE);
    if (fd < 0)
        return false;
    env->close(env->ctx, fd);
    return env->sync_directory(env->ctx, s->run_dir) >= 0;
}

bool st_ledger_is_unstarted(struct st_ledger *s, uint64_t run)
{
    struct st_file_info info;
    char path[ST_PATH_SIZE];
    return run != 0 && note_path(s, run, path) && s->env->look(s->env->ctx, path, &info) >= 0;
}

bool st_ledger_unstarted_forget(struct st_ledger *s, uint64_t run)
{
    char path[ST_PATH_SIZE];
    return note_path(s, run, path) && s->env->unlink(s->env->ctx, path) >= 0;
}

struct note_search {
    struct st_ledger *s;
    uint64_t run;
};

static int find_note(void *arg, const char *name)
{
    struct note_search *search = arg;
    if (strlen(name) <= NAME_SIZE || strcmp(name + NAME_SIZE, UNSTARTED) != 0)
        return 0;

    uint64_t run = strtoull(name, NULL, 16);
    if (st_ledger_run_file(search->s, run) != ST_RUN_FILE_LOCKED)
        search->run = run;
    return search->run != 0;
}

uint64_t st_ledger_unstarted_find(struct st_ledger *s)
{
    struct note_search search = {.s = s};
    (void)s->env->list(s->env->ctx, s->run_dir, find_note, &search);
    return search.run;
}
