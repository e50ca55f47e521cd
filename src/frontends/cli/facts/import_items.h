/* import_items.h - `strata import` for a knowledge graph of items.json files. */
#ifndef ST_CLI_IMPORT_ITEMS_H
#define ST_CLI_IMPORT_ITEMS_H

#include "frontends/cli/common/cli.h"

extern const struct cli_option opt_items_entity;

bool import_is_items(const char *path);
/* Whether the command's FILE is such a file or tree. `format` is the value of --format, or NULL. */
bool cli_is_items_import(struct cli *c, const char *format);
/* Runs the whole command, and returns its exit status. */
[[nodiscard]] int cli_import_items(struct cli *c, bool skip_broken);

#endif
