/*
 * fork_repair.h - repairs a log that has forked.
 *
 * If a state is rolled back without a trace (the snapshot of a machine) and then written to, two
 * branches give the same counters to different records. The published branch stays valid for all
 * copies. The repair writes the records of the local branch again, in order, as the start of a
 * new epoch:
 *
 *   - The epoch's first record names what they had seen before the fork. So they supersede
 *     exactly what they superseded before, and are concurrent with the published branch.
 *   - Time, agent, incarnation and values stay. A reference to a moved record ("at", "read",
 *     "ack") gets the new dot. An operation of a newer Strata stays as it is.
 *   - A number that both branches may have given to a task gets the new epoch's suffix.
 *   - If the local branch began more epochs (after a reboot, for example), these are written
 *     again too, unless a part of them was published.
 *
 * If this copy has since received a record that depends on a forked dot, it cannot know which
 * branch that record has seen. Then both logs stay as they are, and the fork is reported like
 * any other.
 *
 * The steps, under the append lock:
 *
 *   1. Do a dry run.
 *   2. Flush the log, and freeze the page.
 *   3. Store the plan in <state>/mend. Until then, nothing has changed.
 *   4. Write and flush the new epoch's segments. Replace the identity.
 *   5. Move the forked records to quarantine. Empty the caches that name dots.
 *   6. Update <state>/mended, remove the plan, and set up the page.
 *
 * If a process finds a page that is frozen or does not match the identity, it first looks for a
 * plan and finishes it. The same records give the same bytes. The plan's format:
 *
 *   strata-mend 1 <epoch, hex> <numbers above> <numbers up to> <lines that follow>
 *   <replica> <epoch> <keep> <end>              records after `keep`, up to `end`, move
 *
 * <state>/mended has a line <replica> <epoch> <keep> for each log that was cut. A remembered dot
 * after `keep` now names another record, or none.
 */
#ifndef ST_FORK_REPAIR_H
#define ST_FORK_REPAIR_H

#include "engine/store/log/log.h"

/* Epochs of the local branch: one for each reboot between a restore and the next sync. */
#define ST_FORK_LOGS_MAX 64

struct st_fork_repaired {
    uint64_t records;                    /* written again; 0: nothing was forked */
    uint64_t number_low;                 /* tasks above this number... */
    uint64_t number_high;                /* ...and up to this one got another name; equal: none */
    char suffix[ST_SUFFIX_SIZE_MAX + 1]; /* the suffix of their new names */
};

/*
 * `published` is a directory with `log`, laid out like a state directory. It holds what this
 * replica has published, with the whole of each log that differs from the local one. ST_OK with
 * out->records 0 means that nothing changed. The caller holds the receive lock, but not the
 * append lock.
 */
[[nodiscard]] enum st_code st_fork_repair(struct st_log *log, const char *published,
                                          struct st_fork_repaired *out);

/* Whether a state directory has an unfinished repair. If so, its logs must not be read. */
bool st_fork_under_way(const struct st_env *env, const char *state_dir);

/* Whether a dot that was remembered before the current epoch still names the same record. */
bool st_fork_keeps(const struct st_log *log, struct st_dot dot);

/* ST_CONFLICT, for a fork whose beginning a snapshot hides. */
enum st_code st_fork_refuse(struct st_fault *fault);

#endif
