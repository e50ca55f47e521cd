/*
 * sync_service.h - the rounds of `strata sync --watch` with one remote.
 *
 * A round begins with one listing of the remote's refs. If that shows nothing new and nothing waits to be
 * sent, the round is over. Otherwise the caller syncs. If the listing shows nothing new, that sync needs no fetch.
 */
#ifndef ST_SYNC_SERVICE_H
#define ST_SYNC_SERVICE_H

#include "strata.h"

struct st_sync_service;

enum st_sync_step { ST_SYNC_SKIPS, ST_SYNC_RECEIVES, ST_SYNC_EXCHANGES };

/* Without an interval, the service chooses the times of its rounds and pushes (engine/sync/sync_pace.h).
 * Otherwise each round sends the changes that wait. `network_ms` limits a listing; 0: the default. NULL: out of memory. */
struct st_sync_service *st_sync_service_new(const char *remote, uint64_t interval_ms,
                                            uint32_t network_ms);
void st_sync_service_free(struct st_sync_service *service);

/* For a paced service: the milliseconds until the next round. It looks at what this replica has written. */
uint64_t st_sync_service_pause_ms(strata *s, struct st_sync_service *service);
/* Begins a round. Unless it skips, pass the service to st_sync_reported(), and then end the round. */
enum st_sync_step st_sync_service_begin(strata *s, struct st_sync_service *service);
void st_sync_service_end(strata *s, struct st_sync_service *service, enum st_sync_step step,
                         bool has_failed);
/* Before a service's removal is announced: tells the other replicas at once to expect no more heartbeats. It
 * sends no record. A failure is a notice. */
void st_sync_service_sign_off(strata *s);
/* Whether the state directory was removed or replaced. Then this handle can never sync again. */
bool st_state_is_replaced(strata *s);
/* If a service has failed with this remote for an hour, the time of its first failure. Otherwise 0. */
uint64_t st_sync_failing_since_ms(strata *s, const char *remote);

/* Waits until a file is saved or a record is written, and then for a short pause after that. False: nothing
 * has happened within `wait_ms`. */
bool st_files_await_saves(strata *s, uint64_t wait_ms);

/* While a service runs, a new folder waits until it has been quiet for this long (api/files/rules/new_folders.h). */
#define ST_NEW_FOLDER_QUIET_MS 3000
/* The caller counts as that service until it closes the returned descriptor, which may be -1. */
[[nodiscard]] int st_files_announce_service(strata *s);
bool st_new_folders_are_waiting(strata *s);

#endif
