/*
 * streams.h - standard output and standard error, as the commands see them.
 *
 * If one of them is a terminal, all that a command prints there passes through out_spell(), except
 * for tabs and the ends of lines. So no stored text can steer the terminal, however a command prints
 * it. Into a pipe or a file, the bytes go unchanged: there, the functions of print_lines.h do the spelling.
 *
 * musl lets no program replace `stdout`. So the macros below give the usual names of stdio that
 * meaning in every file that includes cli.h.
 */
#ifndef ST_CLI_STREAMS_H
#define ST_CLI_STREAMS_H

#include <stdbool.h>
#include <stdio.h>

/* Until this is called, both streams are the plain ones. */
void cli_streams_guard(void);
/* Prints what the guards still hold back. */
void cli_streams_end(void);

FILE *cli_stdout(void);
FILE *cli_stderr(void);
bool cli_stdout_is_terminal(void);

/* Prints Strata's own colours and movements of the cursor, unchanged. Never pass users' text. */
void cli_draw(FILE *stream, const char *format, ...) __attribute__((format(printf, 2, 3)));

#ifndef CLI_PLAIN_STREAMS
#undef stdout
#undef stderr
#undef printf
#undef vprintf
#undef puts
#undef putchar
#define stdout                cli_stdout()
#define stderr                cli_stderr()
#define printf(...)           fprintf(stdout, __VA_ARGS__)
#define vprintf(format, args) vfprintf(stdout, format, args)
#define puts(text)            fprintf(stdout, "%s\n", text)
#define putchar(byte)         fputc(byte, stdout)
#endif

#endif
