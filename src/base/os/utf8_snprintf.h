/* utf8_snprintf.h - snprintf(3) for texts that people read: what it cuts ends at a whole character. */
#ifndef ST_WHOLE_FORMAT_H
#define ST_WHOLE_FORMAT_H

#include <stdarg.h>
#include <stddef.h>

/* That holds for the end of `out`, and for each precision such as %.40s. `size` is not 0. */
void st_vformat_whole(char *out, size_t size, const char *format, va_list args)
    __attribute__((format(printf, 3, 0)));
void st_format_whole(char *out, size_t size, const char *format, ...)
    __attribute__((format(printf, 3, 4)));

#endif
