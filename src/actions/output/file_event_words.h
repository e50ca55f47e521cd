/* file_event_words.h - an event of a tracked file as a part of a sentence. Pure. */
#ifndef ST_OUTPUT_FILE_EVENT_WORDS_H
#define ST_OUTPUT_FILE_EVENT_WORDS_H

#include "actions/output/escapes_and_times.h"

struct out_file_words {
    const char
        *verb; /* static; "": it has no words of its own; NULL: it only prepares the next one */
    char detail[2 * sizeof(struct out_excerpt) + 96];
};

struct out_file_words out_file_event_words(const strata_event *e);

#endif
