/* folder_signs.h - see folder_signs.c. */
#ifndef ST_FOLDER_SIGNS_H
#define ST_FOLDER_SIGNS_H

#include "api/files/list/worktree.h"

/* Those of the wanted signs (enum st_file_fact) that the files in a directory prove. */
unsigned st_signs_at(const char *directory, unsigned wanted);
/* Whose home a directory is, given what was decided earlier. Never ST_HOME_UNDECIDED. */
enum st_client_home st_client_home_at(const char *directory, enum st_client_home decided);
/* The same by this process's environment alone. If that tells nothing, `decided`. */
enum st_client_home st_client_home_by_place(const char *directory, enum st_client_home decided);
/* The signs of clients as the verdict needs them. */
unsigned st_client_signs_at(const char *directory, enum st_client_home decided);
/* Those that count for a rule. `folder` is below the top of the worktree, and is "" or ends with a slash. */
unsigned st_client_signs_under(strata *s, const struct st_file_entry *rule, const char *folder);

#endif
