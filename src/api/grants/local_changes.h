/*
 * local_changes.h - the files that have changed during a lock or key, but are never shared.
 *
 * People often guard a database or a dot file with a lock, and then expect the next holder to get it. Such a name
 * may be private, so only the holder hears of it. A file that the user has excepted or ignored is no
 * surprise, and nor is one that travels by commit.
 */
#ifndef ST_LOCAL_CHANGES_H
#define ST_LOCAL_CHANGES_H

#include "api/grants/file_warning.h"

/* Adds those that have changed since that time. If there are any, it runs Git. */
void st_local_changes_add(strata *s, uint64_t since_ms, struct st_file_warning *warning);
/* Whether it is a regular file that would be added after any change. If it is a local one, this runs Git. */
bool st_file_stays_local(strata *s, const char *path);
/* Whether the name ends like a note or a table, and a new file of that name would be shared. Then it runs Git. */
bool st_file_would_be_shared(strata *s, const char *path);
/* Whether the file is shared or ignored here. It need not exist. Runs Git. */
bool st_file_needs_no_home(strata *s, const char *path);

#endif
