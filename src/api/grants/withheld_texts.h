/* withheld_texts.h - keeps commands, outputs and results out of a ledger whose remote has a hold (public_remote.h). */
#ifndef ST_WITHHELD_TEXTS_H
#define ST_WITHHELD_TEXTS_H

#include "api/handle/handle.h"
#include "engine/strong/rules/rules.h"

/* Replaces the command's text by one that may leave, which `stand_in` holds. */
int st_text_withhold(strata *s, struct st_command *c, struct st_buf *stand_in);
/* The command whose `result` is a user's text. An entry has at most one. NULL: it has none. */
struct st_command *st_command_with_text(struct st_command *commands, size_t count);

#endif
