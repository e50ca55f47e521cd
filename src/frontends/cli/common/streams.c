/* streams.c - see streams.h. */
#define CLI_PLAIN_STREAMS
#include "frontends/cli/common/streams.h"

#include "actions/output/escapes_and_times.h"
#include "base/os/this_process.h"

#include <stdarg.h>

/* The longest character of UTF-8. */
#define CHARACTER_SIZE_MAX 4

struct guard {
    FILE *stream; /* what commands print to; NULL: there is no terminal to guard */
    FILE *terminal;
    /* stdio may hand over half a character, or a carriage return without its line feed. */
    char held[CHARACTER_SIZE_MAX];
    size_t held_size;
};

static struct guard output, errors;

/* Whether the next byte may still change what the held ones mean. */
static bool is_incomplete(const struct guard *g)
{
    const unsigned char *p = (const unsigned char *)g->held;
    if (p[0] == '\r')
        return g->held_size == 1;

    bool may_grow = p[0] >= 0xc2 && g->held_size < CHARACTER_SIZE_MAX;
    bool interrupted = g->held_size > 1 && (p[g->held_size - 1] & 0xc0) != 0x80;
    return may_grow && !interrupted && out_utf8_size(p, g->held_size) == 0;
}

/* Prints the first held character. Whatever JSON may contain is spelled as JSON spells it, so --json
 * means the same at a terminal. */
static void pass_character(struct guard *g)
{
    char first = g->held[0];
    bool ends_line = first == '\n' || (first == '\r' && g->held_size > 1 && g->held[1] == '\n');
    size_t used = 1;

    if (ends_line || first == '\t') {
        (void)fputc(first, g->terminal);
    } else if (first == '\x7f') {
        (void)fputs("\\u007f", g->terminal);
    } else {
        char spelled[OUT_SPELLED_SIZE];
        size_t size;
        used = out_spell(g->held, g->held_size, spelled, &size);
        (void)fwrite(spelled, 1, size, g->terminal);
    }

    g->held_size -= used;
    memmove(g->held, g->held + used, g->held_size);
}

static bool take(void *arg, struct st_str bytes)
{
    struct guard *g = arg;
    for (size_t i = 0; i < bytes.n; i++) {
        g->held[g->held_size++] = bytes.p[i];
        while (g->held_size > 0 && !is_incomplete(g))
            pass_character(g);
    }
    return fflush(g->terminal) == 0 && !ferror(g->terminal);
}

static void pass_rest(struct guard *g)
{
    if (g->stream == NULL)
        return;

    (void)fflush(g->stream);
    while (g->held_size > 0)
        pass_character(g);
}

void cli_streams_end(void)
{
    pass_rest(&output);
    pass_rest(&errors);
}

void cli_streams_guard(void)
{
    /* take() flushes. Without a buffer, each character would be a system call. */
    static char error_buffer[BUFSIZ];

    if (st_is_terminal(stdout)) {
        output.terminal = stdout;
        output.stream = st_terminal_stream(take, &output, true);
    }

    if (st_is_terminal(stderr)) {
        errors.terminal = stderr;
        errors.stream = st_terminal_stream(take, &errors, false);
    }

    if (errors.stream != NULL)
        (void)setvbuf(stderr, error_buffer, _IOLBF, sizeof error_buffer);
}

FILE *cli_stdout(void)
{
    return output.stream != NULL ? output.stream : stdout;
}

FILE *cli_stderr(void)
{
    return errors.stream != NULL ? errors.stream : stderr;
}

bool cli_stdout_is_terminal(void)
{
    return output.terminal != NULL;
}

void cli_draw(FILE *stream, const char *format, ...)
{
    struct guard *g = stream == errors.stream ? &errors : &output;
    if (stream == g->stream) {
        pass_rest(g);
        stream = g->terminal;
    }

    va_list args;
    va_start(args, format);
    (void)vfprintf(stream, format, args);
    va_end(args);
    (void)fflush(stream);
}
