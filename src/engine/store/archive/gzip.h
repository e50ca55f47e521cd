/* gzip.h - compressed files, through the system's program. A library would slow every start. */
#ifndef ST_GZIP_H
#define ST_GZIP_H

#include "engine/store/log/log.h"

/* Fails if gzip does not run. All functions set log->fault. */
enum st_code st_gzip_check(struct st_log *log);
/* Replaces the content of `out` with `text`, compressed or expanded. */
enum st_code st_gzip_pipe(struct st_log *log, bool expand, struct st_str text, struct st_buf *out);
/* These two replace the file `to` durably. */
enum st_code st_gzip_text(struct st_log *log, struct st_str text, const char *to);
[[nodiscard]] enum st_code st_gzip_file(struct st_log *log, const char *from, const char *to);
/* Replaces the content of `out`. ST_DAMAGED: gzip cannot read the file. */
enum st_code st_gunzip(struct st_log *log, const char *from, struct st_buf *out);

/* Replaces a file, and flushes it and its directory. */
[[nodiscard]] enum st_code st_put_durably(struct st_log *log, const char *path, struct st_str text);

#endif
