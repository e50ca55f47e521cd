/* import_place.h - names a place in an imported file, for a message. */
#ifndef ST_CLI_IMPORT_PLACE_H
#define ST_CLI_IMPORT_PLACE_H

#include "frontends/cli/common/cli.h"

/* "tasks.md, line 3". `inner` is a file within the directory, or NULL. `line` may be 0. */
const char *cli_import_place(struct cli *c, const char *file, const char *inner, size_t line);

#endif
