/* file_changes.h - what has changed in shared files, with authors and diffs. docs/reference/json.md describes
 * a change. `given` is a file or directory as a user has typed it. An `int` is a code of strata.h. */
#ifndef ST_OUTPUT_FILE_CHANGES_H
#define ST_OUTPUT_FILE_CHANGES_H

#include "actions/output/json.h"
#include "api/internal/file_history.h"

#include <stdio.h>

/* "edited", "added", "deleted" or "restored". */
const char *out_file_change_name(enum st_file_change change);

/* Takes an object, and returns it with "author", if a Git user stands for the origin's agent. */
json_t *out_json_with_author(json_t *object, const struct st_git_users *users,
                             const struct st_change_origin *origin);
/* Sets "author" in each item of a pending entry whose save has a presumed writer. Many entries stem from one
 * save, and it is slow to find. So the calls for one list share `known`, an object that is empty at first. */
void out_json_name_writers(strata *s, json_t *entry, json_t *known);
/* Of such an object, which also has "agent": the name to show. Lent by it. */
const char *out_author(const json_t *object);

struct out_changes_query {
    const char *given; /* NULL: all files */
    uint64_t since_ms;
    size_t limit;         /* of versions; 0: all */
    size_t diff_size_max; /* a longer diff is cut; 0: none is */
};

/* Appends the versions of those files to the array, the newest first. *more: the limit has left some out. */
int out_file_versions(strata *s, const struct out_changes_query *query, json_t *changes,
                      bool *more);
/* Appends one change for each file that differs from what it was at `since_ms`. */
int out_file_changes_since(strata *s, const struct out_changes_query *query, json_t *changes);

/* For people: a line that says who did what, and the diff. */
void out_put_file_changes(strata *s, FILE *f, const json_t *changes);
void out_put_hunks(FILE *f, const char *hunks);

#endif
