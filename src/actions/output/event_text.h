/* event_text.h - one event of the log, as `history` and `log` print it. */
#ifndef ST_OUTPUT_EVENT_TEXT_H
#define ST_OUTPUT_EVENT_TEXT_H

#include "strata.h"

#include <stdio.h>

/* What happened, without who and when: "api port = 9090". Does not end the line. */
void out_put_event(FILE *f, const strata_event *event);

#endif
