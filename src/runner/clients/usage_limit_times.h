/* usage_limit_times.h - the forms in which clients name the end of a usage limit. Any text may follow. */
#ifndef ST_LIMIT_TIMES_H
#define ST_LIMIT_TIMES_H

#include <stdint.h>

/* "5:57 AM" (today) or "Dec 29th, 2026 10:15 PM", in this machine's zone. The form drops the seconds,
 * so this returns the end of that minute, on the wall clock. 0: the text is no such time. */
uint64_t limit_time_local(const char *text, uint64_t now_ms);
/* "2h3m4s" in milliseconds. 0: the text is no such span. */
uint64_t limit_time_span(const char *text);

#endif
