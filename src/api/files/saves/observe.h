/*
 * observe.h - the code around decision.h: it gathers the facts, and carries out orders.
 *
 * Observing writes no file, and records only what git_replay.h finds.
 * Git and the history are slow to ask. So a fact stays zero if no rule can depend on it.
 */
#ifndef ST_OBSERVE_H
#define ST_OBSERVE_H

#include "api/files/decision/observation.h"

void st_observation_release(struct st_observation *seen);

/* Reads the file, and sets t->path. May receive records that Git has, and release t->text. */
int st_tracked_observe(struct st_tracked *t, enum st_file_request request,
                       struct st_observation *seen, struct st_file_facts *facts);
/* The same for a text that was displaced from the file. Needs t->text, and keeps it. */
int st_tracked_observe_displaced(struct st_tracked *t, struct st_str file,
                                 struct st_observation *seen, struct st_file_facts *facts);
/* Completes the facts of an update that has its files. The caller frees *directories. */
int st_update_observe(strata *s, struct st_file_facts *files, size_t count,
                      struct st_update_facts *update, struct st_directory_facts **directories);

/* Whether the file has left a tracked directory since the last update. */
bool st_entry_has_vanished(strata *s, const struct st_file_entry *e);
/* Waits until files stop vanishing, and sets `has_vanished` of all entries. */
void st_vanished_await(strata *s);
/* Whether a client's folder around the file was removed since the file was last seen, and perhaps made anew. */
bool st_entry_has_lost_folder(strata *s, const struct st_file_entry *e);

#endif
