/*
 * ledger_file.h - the file that tells every copy of a repository that the project has a ledger.
 *
 *   # comments
 *   workspace: 16 HEX DIGITS
 *   home: ADDRESS
 *
 * Other lines are skipped. It keeps `init` from starting an empty ledger. Its home counts only for a ledger
 * that names none.
 */
#ifndef ST_LEDGER_FILE_H
#define ST_LEDGER_FILE_H

#include "api/handle/handle.h"
#include "api/internal/ledger_home.h"

struct st_ledger_file {
    uint64_t workspace; /* 0: the project has no such file */
    char home[STRATA_NAME_SIZE_MAX + 1];
};
/* Of the project around `dir`. If the worktree lacks the file, the last commit's counts. ST_DAMAGED. */
enum st_code st_ledger_file_read(const char *dir, struct st_ledger_file *out,
                                 struct st_fault *fault);
/* Only from the worktree, so it starts no process. False: there is no valid file. */
bool st_ledger_file_glance(const char *dir, struct st_ledger_file *out);
/* "": no file names a home for this workspace. */
void st_ledger_file_home(strata *s, char out[STRATA_NAME_SIZE_MAX + 1]);
/* If it names this workspace. */
void st_ledger_file_remove(strata *s);
/* After another replica has moved the ledger: updates the file, unless a commit will. */
void st_ledger_file_follow(strata *s);

#endif
