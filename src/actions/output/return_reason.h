/*
 * return_reason.h - the parts of the reason with which the merge queue has sent a task back.
 *
 * The record has one text. This is its only reader; engine/core/stored_phrases.h has the separators.
 */
#ifndef ST_OUTPUT_RETURN_REASON_H
#define ST_OUTPUT_RETURN_REASON_H

#include "base/util/text_scan.h"

struct return_reason {
    struct st_str cause; /* borrowed. Any other reason is all cause */
    bool has_steps;      /* behind the cause, for an agent that claims and commits by itself */
    size_t command_end;  /* of `strata output TASK` in the cause; 0: it has none */
};

struct return_reason return_reason_read(struct st_str text);

#endif
