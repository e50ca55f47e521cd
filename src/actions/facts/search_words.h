/* search_words.h - what the action `search` leaves in call->shown. */
#ifndef ST_ACTIONS_SEARCH_WORDS_H
#define ST_ACTIONS_SEARCH_WORDS_H

#include <stdbool.h>

struct search_findings {
    bool partial; /* nothing has all the words, so all that was listed has only some */
};

#endif
