/*
 * front_storage.h - the space that history takes, for Strata's own programs. It is not installed.
 * An `int` is a code of strata.h.
 */
#ifndef ST_FRONT_STORAGE_H
#define ST_FRONT_STORAGE_H

#include "strata.h"

/* A replica that is away for less than this receives plain records. */
#define ST_ARCHIVE_AGE_MS_DEFAULT (30ull * 24 * 3600 * 1000)

struct st_dropped_versions {
    /* Hears of each file with old versions that stay, and of what needs them. May be NULL. */
    void (*kept)(void *arg, const char *path, uint64_t count, const char *reason);
    void *arg;
    uint64_t versions, files; /* the run counts what it drops */
};

/* As strata_archive(). Unless `versions` is NULL, it also drops the versions of files of that age.
 * STRATA_CONFLICT, even with `force`: another replica runs a release that cannot follow that. */
[[nodiscard]] int st_archive_run(strata *s, const strata_archive_options *options,
                                 struct st_dropped_versions *versions, strata_archived *out);
/* As strata_archive_rule_set(). The released structs cannot grow, so they lack this setting. */
[[nodiscard]] int st_archive_rule_set(strata *s, const strata_archive_rule *rule,
                                      bool drops_versions);
bool st_archive_rule_drops_versions(strata *s);

/* The time from one run of the rule to the next. */
uint64_t st_archive_rule_pause_ms(strata *s, const strata_archive_rule *rule);

/* The default rule has the default age, and keeps all history. It is not wanted if this replica has a rule,
 * an operator has turned that off, or the clone is ephemeral. */
bool st_archive_default_is_wanted(strata *s);
[[nodiscard]] int st_archive_default_add(strata *s);
/* An operator's rule stays. */
[[nodiscard]] int st_archive_default_remove(strata *s);

/* A smaller history is not worth an operator's attention. Bytes. */
#define ST_LARGE_HISTORY_SIZE_MIN 1000000
#define ST_LARGE_HISTORIES_MAX    5
/* A history is *excessive* above this size, which is half of what some hosts give a repository, if it is
 * also so many times as large as its file. */
#define ST_EXCESSIVE_HISTORY_SIZE   50000000
#define ST_EXCESSIVE_HISTORY_FACTOR 10

struct st_large_history {
    char path[STRATA_PATH_SIZE];
    uint64_t edits;
    uint64_t size;                 /* of the file's records, without its current content; bytes */
    char advice[STRATA_PATH_SIZE]; /* the ways out; "": the history is not excessive */
};

struct st_large_histories {
    struct st_large_history list[ST_LARGE_HISTORIES_MAX]; /* the excessive ones, then the largest */
    size_t count;
};

/* Looks only at the files whose records have at least `size_min` bytes. */
int st_large_histories_get(strata *s, uint64_t size_min, struct st_large_histories *out);

#endif
