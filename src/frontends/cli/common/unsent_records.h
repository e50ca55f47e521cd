/* unsent_records.h - what the remotes lack, for `status` and `doctor`. */
#ifndef CLI_UNSENT_RECORDS_H
#define CLI_UNSENT_RECORDS_H

#include "frontends/cli/common/cli.h"

/* A new array with an object for each agreed remote; null if the log cannot be read. */
json_t *unsent_records_json(struct cli *c);
/* Visits one line for each remote that lacks records, or whose last sync has failed. */
void unsent_records_each(struct cli *c, void (*visit)(void *arg, const char *line), void *arg);

#endif
