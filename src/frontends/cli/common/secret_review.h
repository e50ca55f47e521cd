/* secret_review.h - the command line's side of the screen of records. All return an exit status. */
#ifndef ST_CLI_SECRET_REVIEW_H
#define ST_CLI_SECRET_REVIEW_H

#include "frontends/cli/common/cli.h"

/* Tells the library what this command does with secrets. Call it before any workspace is opened. */
int cli_choose_screening(struct cli *c);
/*
 * Before a command first sends the records or the ledger: lists the places with secrets, and offers to redact
 * them. Fails if one is left, except in a dry run. `dir` is the workspace, which need not exist yet.
 */
int cli_review_secrets(struct cli *c, const char *dir, bool with_ledger);

#endif
