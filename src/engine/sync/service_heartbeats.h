/*
 * service_heartbeats.h - the refs by which a sync service shows that it runs.
 *
 *   refs/strata/heartbeat-<replica>-<time, ms>-<pause between its rounds, ms>
 *   refs/strata/heartbeat-<replica>-<time, ms>-off     the service was removed on purpose
 *
 * The name says everything, and the commit is always the same. So a heartbeat adds no object to the remote,
 * needs no force, and shows in a listing. A new one is pushed first, and then the earlier ones are deleted.
 * A replica's times only grow, even if its clock is set back.
 */
#ifndef ST_SERVICE_HEARTBEATS_H
#define ST_SERVICE_HEARTBEATS_H

#include "base/pure/buffer.h"
#include "base/pure/error.h"

#define ST_HEARTBEAT_REF "heartbeat-"
/* A crash leaves two refs. So many mean that the host refuses deletions: the replica then adds no more, and
 * the others expect none. */
#define ST_HEARTBEAT_REFS_MAX 3

struct st_sync;

struct st_service_heartbeat {
    uint64_t replica, time_ms;
    uint64_t interval_ms; /* 0: the service chooses its own pace */
    bool is_off;
};

/* Takes the last part of a ref's name off the front of the text. */
bool st_service_heartbeat_take(struct st_str *text, struct st_service_heartbeat *out);
void st_service_heartbeat_add(struct st_buf *text, const struct st_service_heartbeat *beat);

/* These two need st_sync_look(). The first returns how many the replica has there; *newest is zero for none. */
size_t st_service_heartbeat_find(const struct st_sync *y, uint64_t replica,
                                 struct st_service_heartbeat *newest);
/* ST_LIMIT: the earlier ones could not be deleted. */
[[nodiscard]] enum st_code st_service_heartbeat_push(struct st_sync *y,
                                                     struct st_service_heartbeat beat);

#endif
