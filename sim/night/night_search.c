/*
 * night_search.c - plays every night of a plan, depth first, and explores each state once.
 *
 * States are told apart by a hash of 64 bits. A private step gives the same states whether it comes
 * before or after the steps of other processes. So if there is one, it is the only step that is tried.
 * Each mishap is still tried before it and after it.
 */
#include "night.h"

#include <stdlib.h>

/* A longer night of a few tasks counts as endless. */
#define DEPTH_MAX 2000

/* A slot has a hash, or 0. Its lowest bit says that the state lies on the path that is being played. */
#define ON_PATH UINT64_C(1)

struct night_seen {
    uint64_t *slots;
    size_t count, cap; /* a power of two */
};

struct night_frame {
    struct night night;
    struct night_moves moves;
    size_t tried;
    uint64_t key;
};

static uint64_t *slot_of(const struct night_seen *seen, uint64_t key)
{
    size_t i = (size_t)(key >> 2) & (seen->cap - 1);
    while (seen->slots[i] != 0 && (seen->slots[i] & ~ON_PATH) != key)
        i = (i + 1) & (seen->cap - 1);
    return &seen->slots[i];
}

static void make_room(struct night_seen *seen)
{
    if (4 * seen->count < 3 * seen->cap)
        return;

    struct night_seen old = *seen;
    seen->cap = old.cap != 0 ? 2 * old.cap : 1024;
    seen->slots = calloc(seen->cap, sizeof *seen->slots);
    ST_ASSERT(seen->slots != NULL);

    for (size_t i = 0; i < old.cap; i++)
        if (old.slots[i] != 0)
            *slot_of(seen, old.slots[i] & ~ON_PATH) = old.slots[i];
    free(old.slots);
}

static void find_moves(const struct night *n, struct night_moves *moves)
{
    moves->count = 0;
    if (night_is_over(n))
        return;

    night_add_steps(n, moves);
    for (size_t i = 0; i < moves->count; i++) {
        struct night_move move = moves->list[i];
        if (move.play->is_private != NULL && move.play->is_private(n, move.who)) {
            moves->list[0] = move;
            moves->count = 1;
        }
    }
    night_add_mishaps(n, moves);
}

/* False: its state was explored before. */
static bool enter(struct night_seen *seen, struct night_frame *frame)
{
    make_room(seen);
    frame->key = (night_hash(&frame->night) | 2) & ~ON_PATH;
    uint64_t *slot = slot_of(seen, frame->key);
    night_require((*slot & ON_PATH) == 0, "every night ends");
    if (*slot != 0)
        return false;

    *slot = frame->key | ON_PATH;
    seen->count++;
    frame->tried = 0;
    find_moves(&frame->night, &frame->moves);
    return true;
}

size_t night_search(const struct night_plan *plan)
{
    struct night_seen seen = {0};
    struct night_frame *path = calloc(DEPTH_MAX, sizeof *path);
    ST_ASSERT(path != NULL);
    night_begin(&path[0].night, plan);
    (void)enter(&seen, &path[0]);

    for (size_t length = 1; length > 0;) {
        struct night_frame *frame = &path[length - 1];
        if (frame->tried == frame->moves.count) {
            *slot_of(&seen, frame->key) = frame->key;
            length--;
            continue;
        }

        night_require(length < DEPTH_MAX, "every night ends");
        struct night_frame *next = &path[length];
        night_copy(&next->night, &frame->night);
        night_play(&next->night, frame->moves.list[frame->tried++], length - 1);
        if (enter(&seen, next))
            length++;
    }

    free(path);
    free(seen.slots);
    return seen.count;
}
