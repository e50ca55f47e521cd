/* scan.h - see scan.c. */
#ifndef ST_SCAN_H
#define ST_SCAN_H

#include "api/files/rules/candidates.h"

/* Appends the paths of the new files and folders that the next update will find, each with a NUL. May run Git. */
int st_folders_list_new(strata *s, struct st_buf *out);

/* Whether names may have come into the directory of a rule or folder since its last scan. */
bool st_folder_changed(strata *s, const struct st_file_entry *e);
/* Follows changes of the ignore rules. Call it before new names are judged. */
int st_folders_follow_ignore_rules(strata *s);
/* A flag beside those of strata_files_update(): a new folder may wait, see new_folders.h. */
#define ST_FILES_AWAIT_QUIET (1U << 29)
/* Adds the new files and folders of those that have changed; with STRATA_FILES_ALL, of all. */
int st_folders_scan(strata *s, unsigned flags);
/* Visits the names on disk that the rules skip. */
int st_folders_each_skipped(strata *s, st_track_remark_visit *visit, void *arg);
#define ST_SKIP_EARLIER "skipped earlier, for a reason that is gone"
/* Adds those of the paths that are on disk and skipped, with their verdicts. Each path ends with a NUL. */
int st_paths_list_skipped(strata *s, struct st_str paths, struct st_path_candidates *out);
/* Treats the skipped names of unchanged folders as a scan does, but tracks no file. */
void st_folders_note_skipped(strata *s);
/* Visits the names that a rule takes, but that no record can have. They are not escaped. */
int st_folders_each_misnamed(strata *s, st_track_remark_visit *visit, void *arg);
/* Visits the folders whose files are paused. */
void st_folders_each_paused(strata *s, st_track_remark_visit *visit, void *arg);
/* The next update reads this DIR/ and all below it again, and looks for files in all records. */
void st_folders_look_again(strata *s, const char *directory);

#endif
