/*
 * pulled_files.h - the files that a CI job has pulled, and has removed before Strata saw them.
 *
 * A job has no hooks of Git, so nothing records such a file or its removal. Other machines get it with their next pull.
 */
#ifndef ST_PULLED_FILES_H
#define ST_PULLED_FILES_H

#include "api/grants/file_warning.h"

/* Adds those that the rules would have shared. Runs Git, but only in a job whose HEAD has moved. */
void st_pulled_files_add_removed(strata *s, struct st_file_warning *warning);

#endif
