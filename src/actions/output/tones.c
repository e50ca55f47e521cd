/* tones.c - see tones.h. */
#include "actions/output/tones.h"

#include "base/util/text_scan.h"

#include <stdlib.h>

/* The terminal's theme fits these basic colours to its background. Yellow is left out: it is weak on white. */
static const char *const codes[] = {
    [TONE_PLAIN] = "0",        [TONE_HEADING] = "1", [TONE_QUIET] = "2",   [TONE_GOOD] = "32",
    [TONE_ATTENTION] = "1;35", [TONE_BAD] = "31",    [TONE_ACCENT] = "36",
};

static struct {
    FILE *stream;
    void (*draw)(FILE *f, const char *format, ...);
    enum tone tone;
} coloured;

bool tones_are_wanted(void)
{
    const char *no_color = getenv("NO_COLOR"), *terminal = getenv("TERM");
    bool is_declined = no_color != NULL && no_color[0] != '\0';
    return !is_declined && terminal != NULL && strcmp(terminal, "dumb") != 0;
}

void tones_enable(FILE *terminal, void (*draw)(FILE *f, const char *format, ...))
{
    coloured.stream = terminal;
    coloured.draw = draw;
}

void tone_set(FILE *f, enum tone tone)
{
    if (f != coloured.stream || tone == coloured.tone)
        return;
    coloured.tone = tone;
    coloured.draw(f, "\033[%sm", codes[tone]);
}

static void put_in_tone(FILE *f, enum tone tone, const char *format, va_list args)
{
    tone_set(f, tone);
    say_vput(f, format, args);
    tone_set(f, TONE_PLAIN);
}

void tone_put(FILE *f, enum tone tone, const char *format, ...)
{
    va_list args;
    va_start(args, format);
    put_in_tone(f, tone, format, args);
    va_end(args);
}

void tone_line(FILE *f, enum tone tone, const char *format, ...)
{
    va_list args;
    va_start(args, format);
    put_in_tone(f, tone, format, args);
    va_end(args);
    (void)fputc('\n', f);
}

enum tone tone_of_diff_line(struct st_str line)
{
    if (st_text_starts(line, "+"))
        return TONE_GOOD;
    if (st_text_starts(line, "-"))
        return TONE_BAD;
    return st_text_starts(line, "@@") ? TONE_ACCENT : TONE_PLAIN;
}
