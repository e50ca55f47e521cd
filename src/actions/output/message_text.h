/* message_text.h - a message between agents, as `inbox` and `wait` print it. */
#ifndef ST_OUTPUT_MESSAGE_TEXT_H
#define ST_OUTPUT_MESSAGE_TEXT_H

#include "strata.h"

#include <stdio.h>

void out_put_message(FILE *f, const strata_message *message);

#endif
