/* clocks.h - whether the machines agree on the time. */
#ifndef ST_CLOCKS_H
#define ST_CLOCKS_H

#include "strata.h"

/* After contact with the other machines: notes whether their clocks disagree with this one. */
void st_clock_note_disagreement(strata *s);
/* How far this clock is ahead of theirs, if they have disagreed for over an hour, and still do. Else 0. */
int64_t st_clock_lasting_error_ms(strata *s, uint64_t *since_ms);

#endif
