/* import_tasks.h - the half of `strata import` that writes tasks, and tells what became of them. */
#ifndef ST_CLI_IMPORT_TASKS_H
#define ST_CLI_IMPORT_TASKS_H

#include "cli/base/cli.h"
#include "formats/import.h"

extern const struct cli_option opt_import_plan, opt_import_in_order;

/* Imports what was read from c->args[0] into c->s. `file` is its name in messages. */
int cli_import_tasks(struct cli *c, const char *file, struct import *im);
/* "tasks.md, line 3". `inner` is a file within the directory, or NULL. `line` may be 0. */
const char *cli_import_place(struct cli *c, const char *file, const char *inner, size_t line);
/* Notes the unread lines, from this one in their list on. */
void cli_import_tell_unread(struct cli *c, const char *file, const struct import *im, size_t first);
/* The field `unread` of the answer. */
json_t *cli_import_unread(const struct import *im);

#endif
