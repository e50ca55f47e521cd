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
 * Each number has 16 hex digits; in a value, a space follows it. An entry is its ticket, its
 * incarnation, its agent, and a tab before each command. The high half of a segment's number is the
 * generation, so no generation uses the keys of another.
 */
#ifndef ST_ETCD_VALUES_H
#define ST_ETCD_VALUES_H

#include "engine/strong/ledger/engine.h"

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

/* `numbers` is a struct of `size` bytes that has only uint64_t in it. */
void st_etcd_numbers_add(struct st_buf *out, const void *numbers, size_t size);
bool st_etcd_numbers_take(struct st_str *s, void *numbers, size_t size);

void st_etcd_entry_add(struct st_buf *out, uint64_t ticket, const struct st_entry *e);

struct st_etcd_line {
    uint64_t ticket; /* tells the sender's machine which process waits for it; 0 in archives */
    struct st_entry entry;
    struct st_str commands[ST_ENTRY_COMMANDS_MAX];
};
bool st_etcd_entry_take(struct st_str *lines, struct st_etcd_line *out);

#endif
