/* found_files.h - the files of a project that Strata could adopt or import. */
#ifndef ST_CLI_FOUND_FILES_H
#define ST_CLI_FOUND_FILES_H

#include "frontends/cli/common/cli.h"

/* Looks in the usual places below c->dir, and changes nothing. Returns an array of `path`, `what`
 * and `command` that lives until the program ends. */
json_t *found_files(struct cli *c);

#endif
