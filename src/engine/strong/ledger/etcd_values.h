/*
 * etcd_values.h - the keys and values of a ledger in etcd. Pure.
 *
 * Keys, below strata/<cluster>/:
 *   e/<segment>/<0>               the guard, which begins a segment: level, state
 *   e/<segment>/<name>            a batch: entries, one on each line
 *   floor                         where the segments begin: level, edition, base, segment, position, head;
 *                                 then the tickets of the last entries before it
 *   a/<edition>/<position>        an archive, in gzip: the position and head before it, then the entries up
 *                                 to <position>
 *   m/<machine>                   machine, level, generation, position, head, wall clock, a note
 *
 * entry_lines.h has the format of numbers and entries. The high half of a segment's number is the
 * generation, so no generation uses the keys of another.
 */
#ifndef ST_ETCD_VALUES_H
#define ST_ETCD_VALUES_H

#include "engine/strong/ledger/entry_lines.h"

#define ST_SEGMENT_GENERATION_SHIFT 32
#define ST_ETCD_NUMBER_SIZE         17 /* in a value */

static inline uint64_t st_etcd_generation(uint64_t segment)
{
    return segment >> ST_SEGMENT_GENERATION_SHIFT;
}

struct st_etcd_key {
    char text[128];
};
struct st_etcd_key st_etcd_key(uint64_t cluster, const char *name);
/* <kind>/<first>/<second> */
struct st_etcd_key st_etcd_key_of(uint64_t cluster, char kind, uint64_t first, uint64_t second);
struct st_etcd_key st_etcd_machine_key(uint64_t cluster, uint64_t machine);
/* The number that ends a key, and unless `first` is NULL the one before it. */
bool st_etcd_key_numbers(struct st_str key, uint64_t *first, uint64_t *second);

#endif
