/* log_search.h - finds a record by bisection. It does not verify the records that it skips. */
#ifndef ST_LOG_SEARCH_H
#define ST_LOG_SEARCH_H

#include "engine/store/log/log.h"

/* Puts the reader behind record `counter`, which is not 0. ST_NOT_FOUND: the log lacks it. */
enum st_code st_log_reader_behind(struct st_log_reader *r, uint64_t counter);
/* The checksum of a record; 0 if the logs lack it. */
enum st_code st_log_checksum_at(struct st_log *log, struct st_dot dot, uint64_t *checksum);
/* The segment that has the record, or would have it; 0: none. */
enum st_code st_log_segment_of(struct st_log *log, struct st_dot dot, uint64_t *segment);

#endif
