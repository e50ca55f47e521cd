/* utf8_mark.h - the byte order mark that some editors put at the start of a file in UTF-8. */
#ifndef ST_UTF8_MARK_H
#define ST_UTF8_MARK_H

#define ST_UTF8_MARK "\xef\xbb\xbf"

#endif
