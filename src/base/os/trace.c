/*
 * trace.c - prints the lines of the trace, and failed assertions.
 *
 * Many processes may trace to one file. So each line is one write, to a file that is opened for
 * appending. No descriptor stays open, so children inherit none.
 */
#include "base/os/trace.h"

#include "base/os/file_io.h"
#include "base/util/text_scan.h"

#include <errno.h>
#include <stdarg.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <strings.h>
#include <unistd.h>

/* Room for the longest key and the words around it. Bytes with the NUL. */
#define TEXT_SIZE 512
/* The time and the process, and a text in which each byte is escaped as four. Bytes. */
#define LINE_SIZE (64 + 4 * TEXT_SIZE)

enum trace_target { NOT_READ_YET, NOWHERE, TO_STDERR, TO_FILE };

static _Atomic enum trace_target target;

/* A person who writes "true" does not want a file of that name. */
static enum trace_target target_of(const char *setting)
{
    static const char *const off[] = {"", "0", "false", "no", "off", NULL};
    static const char *const on[] = {"1", "2", "true", "yes", "on", NULL};

    if (setting == NULL || st_text_is_one_of(st_str_of(setting), off))
        return NOWHERE;
    return st_text_is_one_of(st_str_of(setting), on) ? TO_STDERR : TO_FILE;
}

bool st_trace_is_on(void)
{
    if (target == NOT_READ_YET)
        target = target_of(getenv("STRATA_TRACE"));
    return target != NOWHERE;
}

/* Returns the length of the line, with its newline. */
static size_t make_line(const char *text, char line[LINE_SIZE])
{
    uint64_t now_ms = st_clock_ms(ST_CLOCK_WALL);
    unsigned second = (unsigned)(now_ms / 1000 % 86400);
    size_t n =
        (size_t)snprintf(line, LINE_SIZE, "trace %02u:%02u:%02u.%03u [%d] ", second / 3600,
                         second / 60 % 60, second % 60, (unsigned)(now_ms % 1000), (int)getpid());

    for (; *text != '\0'; text++) {
        unsigned char byte = (unsigned char)*text;
        if (byte >= ' ' && byte <= '~')
            line[n++] = *text;
        else
            n += (size_t)snprintf(line + n, LINE_SIZE - n, "\\x%02x", byte);
    }

    line[n++] = '\n';
    return n;
}

/* A trace must not make a command fail. So if the file cannot be written, the trace ends. */
static void write_line(struct st_str line)
{
    const char *path = getenv("STRATA_TRACE");
    if (target == TO_STDERR) {
        (void)st_fd_write(STDERR_FILENO, line);
    } else if (target == TO_FILE && path != NULL && !st_file_write(path, ST_FILE_APPEND, line)) {
        fprintf(stderr, "strata: cannot write to the file that STRATA_TRACE names: %s\n",
                strerror(errno));
        target = NOWHERE;
    }
}

void st_trace_line(const char *format, ...)
{
    int error = errno;
    char text[TEXT_SIZE], line[LINE_SIZE];

    va_list args;
    va_start(args, format);
    vsnprintf(text, sizeof text, format, args);
    va_end(args);

    size_t length = make_line(text, line);
    write_line((struct st_str){line, length});
    errno = error;
}

/* This replaces the empty definition of the core. The process ends without flushing its streams, so
 * the message goes past them. */
void st_assert_report(const char *file, int line, const char *condition)
{
    char text[2 * TEXT_SIZE];
    while (strncmp(file, "../", 3) == 0)
        file += 3;

    snprintf(text, sizeof text,
             "strata: %.200s:%d: assertion failed: %.500s\n"
             "This is a bug in Strata. Please report it, with the line above.\n",
             file, line, condition);
    (void)st_fd_write(STDERR_FILENO, st_str_of(text));

    if (st_trace_is_on() && target == TO_FILE)
        st_trace_line("%s:%d: assertion failed: %s", file, line, condition);
}
