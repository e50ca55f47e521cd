/* reformat.h - harmless changes to a view, as editors and formatters make them. */
#ifndef TEST_REFORMAT_H
#define TEST_REFORMAT_H

#include "base/util/text_scan.h"

extern uint64_t reformat_seed;
unsigned random_below(unsigned n);

/* Appends the bytes of a file that says what this one says. The file has one view and nothing else. */
void reformat(struct st_str file, struct st_buf *out);

#endif
