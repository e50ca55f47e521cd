/*
 * parcel.h - packs the records that another copy lacks. st_receive_parcel() receives them.
 *
 * With what that copy has, a parcel holds the whole context of each of its records. So no record
 * waits, however many parcels follow. A record that only says "seen" travels when another record
 * needs it: if each arrival were reported, two copies would never stop.
 *
 * A parcel is a list of runs, with those of one writer together and in order. A run is the line
 * "<segment>\n", and then records of that segment, byte for byte.
 */
#ifndef ST_PARCEL_H
#define ST_PARCEL_H

#include "engine/store/log/log.h"

/* A parcel ends when it has this size. The receiver holds its locks for some 50 ms, and a cut
 * connection loses little. Bytes. */
#define ST_PARCEL_SIZE ((size_t)1024 * 1024)

/* In the state directory: the parts of whole files, which travel where a parcel cannot help. */
#define ST_ARRIVING_DIR "arriving"

/* What a copy has of one writer. */
struct st_log_end {
    struct st_writer writer;
    uint64_t counter;
    uint64_t checksum; /* of that record; 0: the copy has archived it */
};

/* What a copy has, sorted by writer. */
struct st_log_ends {
    struct st_log_end *list;
    size_t count, cap;
    uint64_t replica; /* of that copy */
    bool is_silent;   /* its own records travel only if another one needs them */
};

struct st_log_end *st_log_ends_find(const struct st_log_ends *ends,
                                    struct st_writer w); /* or NULL */

struct st_packed {
    bool own;  /* the parcel has news that this copy wrote */
    bool full; /* more may follow */
};

/* Appends a parcel to *out; it may be empty. ST_NOT_FOUND: the logs lack a record that is needed. */
enum st_code st_parcel_pack(struct st_log *log, const struct st_log_ends *ours,
                            const struct st_log_ends *theirs, size_t size, struct st_buf *out,
                            struct st_packed *packed);
/* Whether this replica has only received records, and so few times that it need not report that yet. */
bool st_parcel_has_only_received(struct st_log *log, const struct st_vector *context);
/* Raises *ends to the last records of the parcel. */
enum st_code st_parcel_reach(struct st_log *log, struct st_str parcel, struct st_vector *ends);
/* Appends the lines of the records that this copy lacks, also if it has others under their dots. */
enum st_code st_parcel_list_missing(struct st_log *log, struct st_str parcel, struct st_buf *out);

#endif
