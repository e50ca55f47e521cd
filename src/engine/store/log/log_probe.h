/* log_probe.h - whether damage would refuse the next write, for commands that only read. */
#ifndef ST_STORE_LOG_LOG_PROBE_H
#define ST_STORE_LOG_LOG_PROBE_H

#include "engine/store/log/log.h"

/* If true, log->fault says why. While the log's end is whole, this takes no lock. */
bool st_log_is_damaged(struct st_log *log);

#endif
