/*
 * tones.h - colour in the lines for people.
 *
 * A tone is never part of a text: it reaches the terminal through a call of its own. So a user's text
 * cannot ask for one, and widths stay as they are. At most one stream has colour. All others, such as
 * those behind MCP, hooks and notifications, get the same text without it.
 */
#ifndef ST_OUTPUT_TONES_H
#define ST_OUTPUT_TONES_H

#include "actions/output/print_lines.h"
#include "base/pure/buffer.h"

enum tone {
    TONE_PLAIN,
    TONE_HEADING,
    TONE_QUIET,
    TONE_GOOD,
    TONE_ATTENTION,
    TONE_BAD,
    TONE_ACCENT, /* a command to copy, or the position of a hunk */
};

/* False if NO_COLOR or TERM rules colour out. */
bool tones_are_wanted(void);
/* Gives colour to this stream. `draw` must print to it without spelling out control characters. */
void tones_enable(FILE *terminal, void (*draw)(FILE *f, const char *format, ...));

/* The tone of all that follows. Return to TONE_PLAIN before the line ends. */
void tone_set(FILE *f, enum tone tone);
/* As say_put() and say_line(). */
void tone_put(FILE *f, enum tone tone, const char *format, ...) OUT_PRINTF(3);
void tone_line(FILE *f, enum tone tone, const char *format, ...) OUT_PRINTF(3);

enum tone tone_of_diff_line(struct st_str line);

#endif
