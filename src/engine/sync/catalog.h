/*
 * catalog.h - what a replica publishes: the layout of the tree of its commit, read and checked.
 *
 *   strata                          {"format":1,"workspace":"<16 hex>","replica":"<16 hex>",
 *                                    "name":"...","ledger":{"generation":N,"position":N,
 *                                    "head":"<32 hex>"}}\n   on one line; "ledger" is left out
 *                                    where this replica has ordered nothing; "kept_from":N and
 *                                    "workspace_format":N may follow
 *   board                           heartbeats: lines of <agent> <slot, see
 * engine/store/log/heartbeat_slots.h>
 *   log-<replica>-<epoch>/          one for each epoch of this replica
 *     <segment, 16 digits>/           one for each segment, named as its file in the state
 *       <first>-<last>-<checksum>       the lines of records first to last, 16 digits each;
 *                                       checksum (16 hex) of the last one
 *   relay-<replica>-<epoch>/...     the same for other replicas, if a cluster's machine publishes
 *   snapshot-<replica>-<epoch>/...  the snapshot (engine/core/snapshot.h) in parts, which are numbered like
 *                                   records; the first is its head
 *   taken                           lines of <replica>-<generation>: the renewed references that
 *                                   this replica has received
 *   padding/...                     in a commit with much that is new; it has no meaning (publish_commit.c)
 *   names                           <state>/names, if there are records of other replicas
 *   strong-<replica>-<epoch>/...    the same for the ledger, if it may travel; <replica>
 *                                   is the one that writes that log, which is another number
 *
 * A blob never changes. Its name says whose records it has, which, and where the chain of checksums
 * stands behind it: so two publications, or a publication and a log, are compared without reading
 * either. A later commit adds blobs, or replaces several small ones with one. It has the
 * publisher's current ledger, which is a different log after a forced move. A log may lack the
 * segments that the snapshot covers.
 *
 * Everything here may come from an attacker. A catalog is refused as a whole when a name is not
 * exactly of this form, ranges have gaps or overlap, an entry is not a plain file or directory, or
 * a blob is larger than a segment can be. Nothing in it is ever used as a path: paths are made from
 * the numbers.
 */
#ifndef ST_SYNC_CATALOG_H
#define ST_SYNC_CATALOG_H

#include "base/git/git.h"
#include "engine/core/snapshot.h"
#include "engine/store/log/log.h"

/* A segment is closed at 8 MB (engine/store/log/log.h); its last record may be a line of half a megabyte,
 * and a later version may choose otherwise. Bytes. */
#define ST_PIECE_SIZE_MAX (32u * 1024 * 1024)
/* `strata` and `board`: some thousand agents. Bytes. */
#define ST_MANIFEST_SIZE_MAX (256u * 1024)
/* Entries of one publication: far more than years of records make, in 60 MB of memory. */
#define ST_CATALOG_ENTRIES_MAX 400000

/* In the order of their names in the tree. */
enum st_log_kind { ST_LOG_MAIN, ST_LOG_RELAYED, ST_LOG_SNAPSHOT, ST_LOG_STRONG };

/* One blob: a run of records inside of one segment. */
struct st_piece {
    enum st_log_kind kind;
    struct st_writer writer;
    uint64_t segment, first, last;
    uint64_t checksum; /* of record `last` */
    uint64_t size;     /* bytes */
    char id[ST_OBJECT_ID_SIZE];
};

struct st_catalog {
    struct st_piece *pieces; /* of one writer together, in the order of their records */
    size_t piece_count, piece_cap;
    char manifest[ST_OBJECT_ID_SIZE]; /* "": none */
    char board[ST_OBJECT_ID_SIZE];
    struct st_snapshot_head snapshot; /* covers nothing if there is none */
};

void st_catalog_release(struct st_catalog *c);

/* Reads the tree of a commit. ST_DAMAGED, ST_LIMIT: refused, and why; ST_NOT_FOUND: there is no
 * such commit, or it is not complete here. The caller ends with st_git_release(). */
enum st_code st_catalog_read(struct st_git *g, const char *commit, struct st_catalog *out);

/* Where the pieces end that have the writer of piece `from`. */
size_t st_catalog_end(const struct st_catalog *c, size_t from);
/* Whether the ledger is in it. */
bool st_catalog_has_ledger(const struct st_catalog *c);
/* The last piece of a writer, or NULL; lent. */
const struct st_piece *st_catalog_last(const struct st_catalog *c, enum st_log_kind kind,
                                       struct st_writer w);
/* The last record of a writer that is in its pieces or in the snapshot. 0: none. */
uint64_t st_catalog_reach(const struct st_catalog *c, enum st_log_kind kind, struct st_writer w);
/* Joins all records that it has into *out. False: out of memory. */
bool st_catalog_vector(const struct st_catalog *c, struct st_vector *out);
/* Appends copies of pieces. ST_NO_MEMORY. */
enum st_code st_catalog_add(struct st_catalog *c, const struct st_piece *pieces, size_t count,
                            struct st_fault *fault);

static inline bool st_log_kind_has_records(enum st_log_kind kind)
{
    return kind == ST_LOG_MAIN || kind == ST_LOG_RELAYED;
}

/* The order of two pieces by kind and writer, which is Git's order. */
int st_piece_compare(const void *a, const void *b);
/* The path of a piece in the tree. */
#define ST_ENTRY_SIZE 128
void st_piece_path(const struct st_piece *p, char out[ST_ENTRY_SIZE]);

/* How far a replica's ledger goes (engine/strong/ledger/ledger.h). */
struct st_published_head {
    uint64_t generation, position; /* position 0: not stated */
    char head[33];
};
struct st_manifest {
    uint64_t workspace, replica;
    char name[ST_AGENT_SIZE_MAX + 1];
    struct st_published_head ledger;
    uint64_t kept_from;        /* the references of earlier generations may have redacted values */
    uint32_t workspace_format; /* its number, even if no record names that yet; 0: formats 1 to 4 */
};
#define ST_MANIFEST_TEXT_SIZE 384
int st_manifest_format(const struct st_manifest *m, char out[ST_MANIFEST_TEXT_SIZE]);
/* ST_VERSION: of a later version; ST_DAMAGED. */
enum st_code st_manifest_parse(const char *text, struct st_manifest *out);

#endif
