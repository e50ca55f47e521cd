/* pause_output.h - the pauses that are in force, as JSON and as text. */
#ifndef ST_OUTPUT_PAUSE_OUTPUT_H
#define ST_OUTPUT_PAUSE_OUTPUT_H

#include "actions/output/json.h"

/* Sets *out to a new array of the pauses of the workspace and of channels. A worker that has stopped
 * is a case of cases.h instead. Returns a code of strata.h. */
int out_pauses(strata *s, json_t **out);

struct out_pause_words {
    char text[768];
};
/* One of them on one line: "channel ci is paused by pat until 2026-12-26T06:00:00.000Z: backup". */
struct out_pause_words out_pause_text(const json_t *pause);

#endif
