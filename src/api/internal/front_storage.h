/*
 * front_storage.h - the space that history takes, for Strata's own programs. It is not installed.
 * An `int` is a code of strata.h.
 */
#ifndef ST_FRONT_STORAGE_H
#define ST_FRONT_STORAGE_H

#include "strata.h"

/* A replica that is away for less than this receives plain records. */
#define ST_ARCHIVE_AGE_MS_DEFAULT (30ull * 24 * 3600 * 1000)

/* The time from one run of the rule to the next. */
uint64_t st_archive_rule_pause_ms(strata *s, const strata_archive_rule *rule);

/* The default rule has the default age, and keeps all history. It is not wanted if this replica has a rule,
 * an operator has turned that off, the clone is ephemeral, or another replica cannot read a snapshot. */
bool st_archive_default_is_wanted(strata *s);
int st_archive_default_add(strata *s);
/* An operator's rule stays. */
int st_archive_default_remove(strata *s);

/* A smaller history is not worth an operator's attention. Bytes. */
#define ST_LARGE_HISTORY_SIZE_MIN 1000000
#define ST_LARGE_HISTORIES_MAX    5

struct st_large_history {
    char path[STRATA_PATH_SIZE];
    uint64_t edits;
    uint64_t size; /* of the file's rows in the index, without its current content; bytes */
};

struct st_large_histories {
    struct st_large_history list[ST_LARGE_HISTORIES_MAX]; /* the largest first */
    size_t count;
};

/* Reads the rows of all tracked files once. */
int st_large_histories_get(strata *s, struct st_large_histories *out);

#endif
