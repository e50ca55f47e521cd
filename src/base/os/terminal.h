/* terminal.h - the whole screen of the terminal on standard input and output, and local time. */
#ifndef ST_TERMINAL_H
#define ST_TERMINAL_H

#include "base/pure/buffer.h"

/* Switches to the second screen, and reads single keys. The terminal is restored by
 * st_terminal_leave(), by each signal that ends the process, and while the process is suspended. */
bool st_terminal_enter(void);
void st_terminal_leave(void);
void st_terminal_size(size_t *rows, size_t *columns);

enum { ST_TERMINAL_IDLE = -1, ST_TERMINAL_REDRAW = -2, ST_TERMINAL_GONE = -3 };
/* Waits at most `ms` for a byte. REDRAW: the size has changed, or the process has resumed. */
int st_terminal_read(int ms);

/* Asks for a line, and does not show what is typed. Takes the lines that were pasted with it too. */
void st_terminal_read_hidden(const char *prompt, char *out, size_t size);

struct st_local_time {
    char text[32]; /* "2026-11-23 23:51:32" */
};
struct st_local_time st_local_time(uint64_t ms);
/* How far this machine's clock is ahead of UTC at that moment. */
int64_t st_local_offset_s(int64_t utc_s);

#endif
