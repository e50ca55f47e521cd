/*
 * redirections.h - lets `<FILE` and `>>FILE` follow a grant.
 *
 * The shell opens such a file before Strata waits, and a received text replaces the file. Without a new descriptor,
 * the command would read the old text, and its output would count as an edit of that.
 */
#ifndef ST_CLI_REDIRECTIONS_H
#define ST_CLI_REDIRECTIONS_H

#include "frontends/cli/common/cli.h"

#define STANDARD_STREAM_COUNT 3

struct redirections {
    struct st_pathname files[STANDARD_STREAM_COUNT]; /* by descriptor; "": none */
};

/* Call it before the workspace is opened, because that may replace files already. */
void redirections_note(struct redirections *out);
/* Call it after the grant. Only shared files are opened again. */
void redirections_renew(struct cli *c, const struct redirections *noted);

#endif
