/* repeats.h - see repeats.c. Pure, except for memory. */
#ifndef ST_REPEATS_H
#define ST_REPEATS_H

#include "engine/entries/entries.h"

/* The lines of a text that appear once even if two independent sides append it. Check `failed`. */
struct st_buf st_frames_of(enum st_format format, struct st_str text);

#endif
