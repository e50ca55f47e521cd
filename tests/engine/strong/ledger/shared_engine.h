/*
 * shared_engine.h - an engine for several machines (engine/strong/ledger/engine.h), in the memory of one thread.
 * The test decides what each machine has learnt, what its clocks say, and whether it is cut off.
 */
#ifndef SHARED_ENGINE_H
#define SHARED_ENGINE_H

#include "engine/strong/ledger/ledger.h"
#include "support/memkv.h"

#define MACHINES_MAX 3
#ifndef SHARED_ENTRIES_MAX
#define SHARED_ENTRIES_MAX 128
#endif

struct shared_entry {
    char agent[ST_AGENT_SIZE_MAX + 1];
    char lines[2048]; /* one command on each; "": no entry */
};

struct machine {
    uint64_t id;
    struct st_memkv rows;
    size_t applied;
    struct st_ledger_result results[ST_ENTRY_COMMANDS_MAX]; /* of the last applied entry */
    uint64_t clock, clock_offset_ns;
    int64_t wall_error_ms;
    bool cut_off;
    bool loses_answers;
    bool seems_gone, gone;         /* as the others last heard, and as a transaction finds it */
    struct shared_entry *delayed;  /* if set, an entry goes there and is not ordered */
    unsigned requests, long_waits; /* the latter got no answer, and were not brief */
};

extern struct shared_log {
    const struct st_env *env; /* has the true time */
    struct shared_entry entries[SHARED_ENTRIES_MAX];
    size_t count;
    struct machine machines[MACHINES_MAX];
} shared;

/* Frees everything, and begins an empty log. */
void shared_reset(const struct st_env *env);
struct st_ledger *shared_open(struct machine *m, const char *run_dir);
/* Applies the next entry of the log on the machine of this ledger. False: there is none. */
bool shared_learn(struct st_ledger *ledger);

#endif
