/*
 * print_lines.h - lines for people. Text from users and other copies is never printed as it is: all of
 * these functions spell out control characters.
 *
 *     say_line(f, "%s: held for %s", say_name(lock->name).text, say_span(lock->left_ms).text);
 */
#ifndef ST_OUTPUT_WORDS_H
#define ST_OUTPUT_WORDS_H

#include "strata.h"

#include <stdarg.h>
#include <stdio.h>

#define OUT_PRINTF(index) __attribute__((format(printf, index, (index) + 1)))

/* How much of a wrong argument an error repeats. */
#define SAY_SHOWN_SIZE 96

/* Enough of a value to recognise it, and the most that say_cut() takes. Bytes. */
#define SAY_VALUE_SHOWN 200
#define SAY_CUT_MAX     1024

/* A part of a line. As a result, it lives until the end of the statement. */
struct say_words {
    char text[4 * SAY_CUT_MAX + 64]; /* a byte takes up to four: \x1b */
};

struct say_words say_name(const char *name); /* in quotes if it could mislead */
struct say_words say_cut(const char *text, size_t size, size_t max); /* "abc... [5 bytes more]" */
struct say_words say_shown(const char *argument); /* as much as an error repeats of it */
struct say_words say_count(uint64_t n, const char *one, const char *many); /* "2 records" */
struct say_words say_span(uint64_t ms);                                    /* "5 s" */
struct say_words say_age(uint64_t ms);                                     /* "5 s ago" */
struct say_words say_stamp(uint64_t ms);                                   /* RFC 3339 */
/* "ann on laptop, 5 s ago"; the replica may be "". */
struct say_words say_origin(const char *agent, const char *replica, uint64_t ms);

/* Only say_line() ends the line: the format must have no newline. */
void say_put(FILE *f, const char *format, ...) OUT_PRINTF(2);
void say_vput(FILE *f, const char *format, va_list args);
void say_line(FILE *f, const char *format, ...) OUT_PRINTF(2);
/* "api port = 9090", "api tag has public" */
void say_change(FILE *f, const strata_op *op);

/* Ends the process if there was no memory for a text. The state survives that like a kill. */
void out_need_memory(bool allocated);
/* Sets the function that then reports it and ends the process. */
void out_on_no_memory(void (*end)(void));

#endif
