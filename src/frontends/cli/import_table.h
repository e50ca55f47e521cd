/* import_table.h - the table of `strata import --dry-run`: each task of the file, as it would be afterwards. */
#ifndef ST_CLI_IMPORT_TABLE_H
#define ST_CLI_IMPORT_TABLE_H

#include "actions/import_export/import.h"
#include "actions/import_export/import_changes.h"

void cli_import_put_table(const struct import *im, const struct import_changes *changes);
/* The field `tasks`. The caller owns the result. */
json_t *cli_import_table_json(const struct import *im, const struct import_changes *changes);

#endif
