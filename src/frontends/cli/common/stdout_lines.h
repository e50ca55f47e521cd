/* stdout_lines.h - the lines of actions/output/print_lines.h, on standard output. */
#ifndef ST_CLI_STDOUT_LINES_H
#define ST_CLI_STDOUT_LINES_H

#include "actions/output/print_lines.h"

#define CLI_PRINTF(index) OUT_PRINTF(index)

/* Only cli_line() ends the line: the format must have no newline. */
void cli_put(const char *format, ...) CLI_PRINTF(1);
void cli_line(const char *format, ...) CLI_PRINTF(1);

/* Sets the error that out_need_memory() reports from now on. */
struct cli;
void cli_on_no_memory(const struct cli *c, int code);

#endif
