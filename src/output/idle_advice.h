/* idle_advice.h - what an agent can do when no task is ready. */
#ifndef ST_OUTPUT_IDLE_ADVICE_H
#define ST_OUTPUT_IDLE_ADVICE_H

#include "output/prime.h"

struct out_advice {
    char text[640];
};

/* Offers the handle's agent a review, or else the task of a silent agent. "": there is neither.
 * The channel may be NULL. */
struct out_advice out_idle_advice(strata *s, const char *channel, enum out_interface interface);

#endif
