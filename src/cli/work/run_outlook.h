/* run_outlook.h - whether a leader whose jobs have nothing to do can expect more work. */
#ifndef ST_CLI_RUN_OUTLOOK_H
#define ST_CLI_RUN_OUTLOOK_H

#include "cli/base/cli.h"

struct run_outlook {
    bool has_ready;    /* a task or a review is free, but for a pause or a limit */
    bool may_get_more; /* without a person: time will tell, or another agent is at work */
};

struct run_outlook run_outlook_read(struct cli *c, const char *taker, const char *reviewer);
/* Whether each task of the chosen channels is done or cancelled. */
bool run_all_is_done(struct cli *c);

#endif
