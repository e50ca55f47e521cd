/* unsent_records.h - what the remotes lack, for `status --json`. */
#ifndef CLI_UNSENT_RECORDS_H
#define CLI_UNSENT_RECORDS_H

#include "frontends/cli/common/cli.h"

/* A new array with an object for each agreed remote; null if the log cannot be read. */
json_t *unsent_records_json(struct cli *c);

#endif
