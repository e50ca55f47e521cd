/*
 * index_mask.c - keeps text tools out of the index.
 *
 * A search and replace over a project also reaches the database, and SQLite does not notice one of
 * equal length. The ledger would then miss a renamed key, and run its effect again. So the files of
 * the database have the top bit of each byte flipped, and no word matches in them. Zero stays zero,
 * because holes and short reads give zeros.
 */
#include "engine/store/index/index_internal.h"

#include <pthread.h>

/* SQLite has one table of methods for each way to lock. All of them read and write alike. */
#define TABLES_MAX 8

static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
static sqlite3_vfs *plain_vfs, masked_vfs;
static const sqlite3_io_methods *plain[TABLES_MAX];
static sqlite3_io_methods masked[TABLES_MAX];

/* Each page that a command reads passes through here, and a larger index has more of them. */
typedef uint64_t word_pair __attribute__((vector_size(16)));

static void flip(unsigned char *to, const unsigned char *from, size_t n)
{
    const uint64_t low = UINT64_C(0x7f7f7f7f7f7f7f7f);
    size_t pairs_size = n - n % sizeof(word_pair);
    size_t i = 0;
#pragma GCC unroll 8
    for (; i < pairs_size; i += sizeof(word_pair)) {
        word_pair words;
        memcpy(&words, from + i, sizeof words);
        words ^= ((words & low) + low) & ~low;
        memcpy(to + i, &words, sizeof words);
    }

    for (; i < n; i++)
        to[i] = (from[i] & 0x7f) != 0 ? from[i] ^ 0x80 : from[i];
}

static int masked_read(sqlite3_file *file, void *bytes, int size, sqlite3_int64 offset)
{
    int result = plain[0]->xRead(file, bytes, size, offset);
    flip(bytes, bytes, (size_t)size);
    return result;
}

static int masked_write(sqlite3_file *file, const void *bytes, int size, sqlite3_int64 offset)
{
    unsigned char page[4096];
    int result = SQLITE_OK;
    for (int at = 0, n; result == SQLITE_OK && at < size; at += n) {
        n = size - at < (int)sizeof page ? size - at : (int)sizeof page;
        flip(page, (const unsigned char *)bytes + at, (size_t)n);
        result = plain[0]->xWrite(file, page, n, offset + at);
    }
    return result;
}

static int never_map(sqlite3_file *file, sqlite3_int64 offset, int size, void **out)
{
    (void)file, (void)offset, (void)size;
    *out = NULL;
    return SQLITE_OK;
}

static int masked_open(sqlite3_vfs *vfs, const char *name, sqlite3_file *file, int flags,
                       int *out_flags)
{
    (void)vfs;
    int result = plain_vfs->xOpen(plain_vfs, name, file, flags, out_flags);
    size_t i = 0;
    if (result != SQLITE_OK || (flags & (SQLITE_OPEN_MAIN_DB | SQLITE_OPEN_WAL)) == 0)
        return result;
    pthread_mutex_lock(&mutex);
    while (i < TABLES_MAX && plain[i] != NULL && plain[i] != file->pMethods)
        i++;
    ST_ASSERT(i < TABLES_MAX);
    if (plain[i] == NULL) {
        plain[i] = file->pMethods;
        masked[i] = *plain[i];
        masked[i].xRead = masked_read;
        masked[i].xWrite = masked_write;
        masked[i].xFetch = never_map;
    }
    file->pMethods = &masked[i];
    pthread_mutex_unlock(&mutex);
    return SQLITE_OK;
}

const char *st_index_vfs(void)
{
    static const char name[] = "strata-index";
    pthread_mutex_lock(&mutex);
    if (plain_vfs == NULL && (plain_vfs = sqlite3_vfs_find(NULL)) != NULL) {
        masked_vfs = *plain_vfs;
        masked_vfs.zName = name;
        masked_vfs.xOpen = masked_open;
        sqlite3_vfs_register(&masked_vfs, 0);
    }
    pthread_mutex_unlock(&mutex);
    return name;
}
