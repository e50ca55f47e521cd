/* uninit_remains.h - what `uninit` says about the data that sharing has left, here and on the remotes. */
#ifndef CLI_UNINIT_REMAINS_H
#define CLI_UNINIT_REMAINS_H

#include "frontends/cli/common/cli.h"

/* A new {"here", "remotes", "unsent"}, or NULL if nothing remains. Does not use the network. */
json_t *uninit_remains_read(struct cli *c);
void uninit_remains_put(const json_t *remains);

#endif
