/*
 * words.h - lines for people. Text from users and other copies is never printed as it is: all of
 * these functions spell out control characters.
 *
 *     cli_line("%s: held for %s", cli_name(lock->name).text, cli_span(lock->left_ms).text);
 */
#ifndef ST_CLI_WORDS_H
#define ST_CLI_WORDS_H

#include "strata.h"

#include <stdarg.h>

#define CLI_PRINTF(index) __attribute__((format(printf, index, (index) + 1)))

/* Enough of a value to recognise it, and the most that cli_cut() takes. Bytes. */
#define CLI_VALUE_SHOWN 200
#define CLI_CUT_MAX     1024

/* A part of a line. As a result, it lives until the end of the statement. */
struct cli_words {
    char text[4 * CLI_CUT_MAX + 64]; /* a byte takes up to four: \x1b */
};

struct cli_words cli_name(const char *name); /* in quotes if it could mislead */
struct cli_words cli_cut(const char *text, size_t size, size_t max); /* "abc... [5 bytes more]" */
struct cli_words cli_shown(const char *argument); /* as much as an error repeats of it */
struct cli_words cli_count(uint64_t n, const char *one, const char *many); /* "2 records" */
struct cli_words cli_span(uint64_t ms);                                    /* "5 s" */
struct cli_words cli_age(uint64_t ms);                                     /* "5 s ago" */
struct cli_words cli_stamp(uint64_t ms);                                   /* RFC 3339 */
/* "ann on laptop, 5 s ago"; the replica may be "". */
struct cli_words cli_origin(const char *agent, const char *replica, uint64_t ms);

/* Print to standard output. Only cli_line() ends the line: the format must have no newline. */
void cli_put(const char *format, ...) CLI_PRINTF(1);
void cli_vput(const char *format, va_list args);
void cli_line(const char *format, ...) CLI_PRINTF(1);
/* "api port = 9090", "api tag has public" */
void cli_put_change(const strata_op *op);

/* Ends the process if there was no memory for a text. The state survives that like a kill. */
void cli_need_memory(bool allocated);
/* Sets the error that it reports from now on. */
struct cli;
void cli_on_no_memory(const struct cli *c, int code);

#endif
