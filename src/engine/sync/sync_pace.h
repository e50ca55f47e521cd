/*
 * sync_pace.h - when the sync service looks at a remote, and when it may push there. Pure.
 *
 * It looks often while any replica writes, and ever more rarely afterwards. GitHub advises at most six
 * pushes a minute for a repository. So the service counts all pushes that its looks show, also those of
 * other machines, and sends only if its own fit in. Changes go before confirmations.
 *
 * All times are in milliseconds on one clock; 0: never.
 */
#ifndef ST_SYNC_PACE_H
#define ST_SYNC_PACE_H

#include <stdbool.h>
#include <stdint.h>

#define ST_PUSHES_A_MINUTE 6
/* The limit also holds for the average of so many minutes. */
#define ST_PACE_MINUTES 3

/* A confirmation waits until no other machine has pushed for this long. An answer often follows by then and
 * takes it along, and one confirmation covers a whole series of changes. */
#define ST_CONFIRM_PAUSE_MS 30000

/* The latest pushes, the newest first. */
struct st_push_times {
    uint64_t ms[ST_PACE_MINUTES * ST_PUSHES_A_MINUTE];
};

struct st_sync_pace {
    uint64_t seed;      /* differs between machines */
    uint64_t active_ms; /* the last change, here or on the remote */
    uint64_t looked_ms;
    unsigned failures; /* of the last rounds, in a row */

    uint64_t changed_ms; /* since when a change of this replica waits */
    uint64_t owed_ms;    /* since when anything less urgent waits, such as a confirmation */

    struct st_push_times all, own;
    uint64_t rival_ms; /* the last push of another machine */
};

void st_sync_pace_note_push(struct st_sync_pace *pace, bool is_own, uint64_t now_ms);
/* From when on a round may push what waits. UINT64_MAX: nothing does. */
uint64_t st_sync_pace_send_ms(const struct st_sync_pace *pace);
/* When the next round is due. */
uint64_t st_sync_pace_due_ms(const struct st_sync_pace *pace);

#endif
