/*
 * index_shm.c - SQLite's shared memory (the file -shm) on a file system that copies on write.
 *
 * SQLite stores into that memory only under one of its exclusive locks. So two methods of the
 * database's file prepare the memory first, and answer SQLITE_FULL where the disk has no room. The
 * index then goes on in memory.
 */
#include "engine/store/index/index_internal.h"

#include <pthread.h>

/* From SQLite's "WAL-mode File Format": the size of a region, and the lock of the writer. The other
 * locks guard only words at the start of the first region. */
#define REGION_SIZE 32768
#define WRITE_LOCK  0

static const sqlite3_io_methods *plain;
static sqlite3_io_methods guarded;

static int prepare(volatile void *region, size_t size)
{
    const struct st_env *env = st_env_posix();
    return env->map_prepare(env->ctx, (void *)(uintptr_t)region, size) < 0 ? SQLITE_FULL
                                                                           : SQLITE_OK;
}

static int guarded_map(sqlite3_file *file, int index, int size, int extend, volatile void **out)
{
    int result = plain->xShmMap(file, index, size, extend, out);
    if (result == SQLITE_OK && extend && (result = prepare(*out, (size_t)size)) != SQLITE_OK)
        *out = NULL;
    return result;
}

static int guarded_lock(sqlite3_file *file, int lock, int count, int flags)
{
    int result = plain->xShmLock(file, lock, count, flags);
    if (result != SQLITE_OK || flags != (SQLITE_SHM_LOCK | SQLITE_SHM_EXCLUSIVE))
        return result;
    for (int i = 0; result == SQLITE_OK && (i == 0 || lock == WRITE_LOCK); i++) {
        volatile void *region = NULL;
        if (plain->xShmMap(file, i, REGION_SIZE, 0, &region) != SQLITE_OK || region == NULL)
            break;
        result = prepare(region, lock == WRITE_LOCK ? REGION_SIZE : 1);
    }
    if (result != SQLITE_OK)
        plain->xShmLock(file, lock, count, SQLITE_SHM_UNLOCK | SQLITE_SHM_EXCLUSIVE);
    return result;
}

void st_index_guard_shm(sqlite3 *db)
{
    static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
    sqlite3_file *file = NULL;
    sqlite3_file_control(db, "main", SQLITE_FCNTL_FILE_POINTER, (void *)&file);
    if (file == NULL || file->pMethods == NULL || file->pMethods->iVersion < 3 ||
        file->pMethods->xShmMap == NULL)
        return;
    pthread_mutex_lock(&mutex);
    if (plain == NULL) {
        plain = file->pMethods;
        guarded = *plain;
        guarded.xShmMap = guarded_map;
        guarded.xShmLock = guarded_lock;
    }
    if (file->pMethods == plain)
        file->pMethods = &guarded;
    pthread_mutex_unlock(&mutex);
}
