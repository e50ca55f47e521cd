/* replicas.h - the parts of api/internal/replica_states.h. Results are lent by the arena. */
#ifndef ST_REPLICAS_H
#define ST_REPLICAS_H

#include "api/handle/handle.h"
#include "api/internal/replica_states.h"
#include "engine/store/log/parcel.h"

/* A state reads so many records of what one replica lacks. That takes a few milliseconds. */
#define ST_STATE_RECORDS_MAX 2000

/* --- change_lists.c --------------------------------------------------------------------------- */

/* Reads one writer's records whole. A missing or damaged record ends it. */
struct st_record_reading {
    struct st_log_reader reader;
    struct st_record_scratch scratch;
    struct st_record record; /* lent until the next one */
    bool is_open;
};
/* Begins behind that record. */
void st_record_reading_begin(struct st_record_reading *r, strata *s, struct st_dot after);
bool st_record_reading_next(struct st_record_reading *r);
void st_record_reading_end(struct st_record_reading *r);

bool st_record_is_change(const struct st_record *r);

/* Within a read: describes the records of `all` that `part` lacks. It reads at most `records_max`. */
enum st_code st_changes_between(strata *s, const struct st_vector *part,
                                const struct st_vector *all, uint64_t records_max,
                                struct st_change_summary *out);
/* The same for what a sync has brought. It needs st_files_list(), and sets `unwritten_files`. */
enum st_code st_changes_received(strata *s, const struct st_vector *part,
                                 const struct st_vector *all, uint64_t records_max,
                                 struct st_change_summary *out);
/* The same for this replica's records, and the paths of st_files_list_unrecorded(). */
enum st_code st_changes_unsent(strata *s, const struct st_vector *sent, const struct st_vector *own,
                               struct st_str unrecorded, struct st_change_summary *out);

/* --- confirmations.c -------------------------------------------------------------------------- */

struct st_confirmation {
    struct st_vector has;
    uint64_t time_ms;
    const char *version; /* NULL: the index knows it */
    bool has_unapplied_changes;
};
void st_confirmation_release(struct st_confirmation *c);

/* Where the latest confirmation of a replica may be. An epoch of 0 means none. */
struct st_other_replica {
    uint64_t replica;
    uint64_t applied_epoch, applied_ms; /* of its latest record in the index */
    uint64_t unapplied_epoch;           /* the highest that is only on disk */
};

/* These three are within a read. */
enum st_code st_other_replicas(strata *s, const struct st_state *state,
                               struct st_other_replica **out, size_t *count);
enum st_code st_confirmation_read(strata *s, const struct st_state *state,
                                  const struct st_other_replica *other,
                                  struct st_confirmation *out);
/* Adds the records that the folds in the vector stand for. */
enum st_code st_vector_unfold(strata *s, const struct st_state *state, struct st_vector *v);

/* Keeps what a machine of a cluster has just said that it has. */
void st_confirmation_note(const struct st_log *log, const struct st_log_ends *ends);

/* --- departures.c ----------------------------------------------------------------------------- */

/* Within a read: sets has_left. Without a record after *retired_ms, the replica is retired; 0: it never was. */
void st_replica_read_departure(strata *s, struct st_replica_state *r, uint64_t *retired_ms);
/* Within a read: whether it has left, or was retired. */
bool st_replica_is_gone(strata *s, uint64_t replica);
/* The same, but not within a read. */
bool st_replica_has_gone(strata *s, uint64_t replica);
/* After its records were received. */
[[nodiscard]] int st_replica_note_retired(strata *s, uint64_t replica);

/* --- own_state.c ------------------------------------------------------------------------------ */

/* What this replica knows of its remotes. */
struct st_own_links {
    struct st_vector sent; /* the least that one of them has */
    char remote[200];      /* that one */
    bool is_unsure;
    size_t count;
    uint64_t synced_ms;
    char trouble[2 * ST_FAULT_TEXT_SIZE]; /* "": none */
};
void st_own_links_release(struct st_own_links *links);
/* Not within a read. */
int st_own_links_read(strata *s, struct st_own_links *out);
/* The same with `sent` unfolded. In a cluster, the other machines stand for the remotes, and one of them is enough. */
int st_own_sent_read(strata *s, struct st_own_links *out);
/* Raises *out to what the ledger has carried, if it is on that remote. Not within a read. */
bool st_ledger_add_carried(strata *s, const char *remote, struct st_vector *out);

/* What the other replicas have confirmed, taken together. */
struct st_others_have {
    struct st_vector records;
    uint64_t latest_ms;
};
/* Within a read: sets the condition, its time and its reason, and the changes. */
enum st_code st_own_state(strata *s, const struct st_state *state, struct st_own_links *links,
                          const struct st_others_have *others, struct st_str unrecorded,
                          struct st_replica_state *out);
/* Whether records are here that wait for earlier ones. */
bool st_records_wait(const strata *s);

/* --- sync_services.c -------------------------------------------------------------------------- */

struct st_replica_attribute {
    char text[32];
};
/* The name of a fact about a replica, in ST_REPLICAS_ENTITY. */
struct st_replica_attribute st_replica_attribute(const char *id, const char *suffix);
/* Within a read. */
bool st_replica_fact_is_set(strata *s, const char *id, const char *suffix);
/* Sets or unsets such a fact about this replica, unless it is so already. */
[[nodiscard]] int st_replica_announce(strata *s, const char *suffix, bool is_so);

/* Within a read: sets has_service and may_be_off. */
void st_replica_read_service(strata *s, struct st_replica_state *r);
/* After a sync that has sent everything: notes which replicas with a service still lack a change. */
void st_replicas_note_lagging(strata *s);
void st_replicas_store_note(strata *s, const char *name, const struct st_buf *text);

/* --- replica_states.c ------------------------------------------------------------------------- */

/* As st_replica_states(), but it looks at no file, and so may not know the condition of this replica. */
int st_replica_states_of_others(strata *s, const struct st_replica_state **out, size_t *count);

/* --- silences.c ------------------------------------------------------------------------------- */

struct st_sync;
/* Notes the heartbeats that a sync has found. Returns when the next look is due, by the wall clock. */
uint64_t st_silences_review(strata *s, const struct st_sync *y);
bool st_silences_may_exist(strata *s);
/* Adds what the heartbeats say to a state from the records. */
void st_replica_read_heartbeat(strata *s, uint64_t replica, struct st_replica_state *r);

#endif
