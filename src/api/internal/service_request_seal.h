/*
 * service_request_seal.h - shows that the server's table of request ids has lost rows.
 *
 * Nothing can rebuild that table, and a repeat of a lost request runs again. So the server notes the
 * time of the newest row beside it, in `requests.db-last`. The row is on the disk before that, so a
 * table that ends earlier was removed, emptied or replaced. The time then moves to `requests.db-lost`.
 */
#ifndef ST_SERVICE_REQUEST_SEAL_H
#define ST_SERVICE_REQUEST_SEAL_H

#include <stdbool.h>
#include <stdint.h>

/* Far more than a client goes on repeating. */
#define REQUEST_ID_KEPT_MS (3600 * 1000)

#define ST_REQUESTS_LOST_TEXT                                                                      \
    "the server's table of request ids has lost requests of the last hour; if a remote agent "     \
    "retries one of them, it runs a second time"

void st_request_seal_write(const char *state_dir, uint64_t newest_ms);
/* Whether the table has to have a row. */
bool st_request_seal_is_recent(const char *state_dir);
/* Takes the time of the table's newest row, or 0. False: rows are lost, which is noted. */
bool st_request_seal_check(const char *state_dir, uint64_t newest_ms);
/* Whether a client may still repeat a lost request. */
bool st_requests_are_lost(const char *state_dir);

#endif
