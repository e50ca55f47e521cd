/* night.c - the possible moves, time, copies of a night, and the report of a fault. */
#include "night.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#define XXH_INLINE_ALL
#include <xxhash.h>

/* Of a night with a fault. */
#define MOVES_SHOWN 150

/* The night that is being played. */
static struct {
    const char *name;
    const struct night_plan *plan;
    struct night_move moves[NIGHT_DEPTH_MAX];
    size_t count;
    bool is_replayed, is_printed;
} trail;

void night_begin(struct night *n, const struct night_plan *plan)
{
    ST_ASSERT(plan->tasks <= NIGHT_TASKS_MAX && plan->jobs <= NIGHT_JOBS_MAX);
    trail.plan = plan;
    trail.count = 0;

    memset(n, 0, sizeof *n);
    n->plan = plan;
    n->now_ms = NIGHT_LONG_MS;
    for (unsigned task = 0; task < plan->tasks; task++)
        n->tasks[task].stage = plan->after[task] != 0 ? STRATA_STAGE_WAITING : STRATA_STAGE_READY;
    night_leader_start(n);
}

bool night_is_over(const struct night *n)
{
    return n->leader.question == LEADER_EXIT;
}

/* --- time ------------------------------------------------------------------------------------- */

static bool always(const struct night *n, unsigned who)
{
    (void)n;
    (void)who;
    return true;
}

/* The pauses after "not now" grow to half an hour. In short moments, such a night would seem endless. */
static void pass_a_moment(struct night *n, unsigned who)
{
    (void)who;
    uint64_t limit_ends_ms = n->workspace.limit_ends_ms;
    uint64_t half_ms = limit_ends_ms > n->now_ms ? (limit_ends_ms - n->now_ms) / 2 : 0;
    n->now_ms += half_ms > LEADER_LOOK_MS ? half_ms : LEADER_LOOK_MS;
}

static void stall(struct night *n, unsigned who)
{
    (void)who;
    n->now_ms += NIGHT_LONG_MS;
}

static const struct night_play time_steps[] = {
    {.name = "a moment passes", .is_possible = always, .play = pass_a_moment}, {0}};
static const struct night_play time_mishaps[] = {
    {.name = "minutes pass", .is_possible = always, .play = stall}, {0}};

/* --- moves ------------------------------------------------------------------------------------ */

static unsigned count_subjects(const struct night *n, enum night_subject subject)
{
    if (subject == NIGHT_EACH_JOB)
        return n->plan->jobs;
    return subject == NIGHT_EACH_TASK ? n->plan->tasks : 1;
}

static void add_possible(const struct night *n, const struct night_play *table,
                         struct night_moves *moves)
{
    for (const struct night_play *play = table; play->name != NULL; play++) {
        unsigned count = count_subjects(n, play->subject);
        for (unsigned who = 0; who < count; who++) {
            if (!play->is_possible(n, who))
                continue;
            ST_ASSERT(moves->count < NIGHT_MOVES_MAX);
            moves->list[moves->count++] = (struct night_move){.play = play, .who = who};
        }
    }
}

void night_add_steps(const struct night *n, struct night_moves *moves)
{
    size_t before = moves->count;
    add_possible(n, night_leader_steps, moves);
    add_possible(n, night_job_steps, moves);
    add_possible(n, night_lander_steps, moves);
    add_possible(n, night_check_steps, moves);

    if (moves->count == before || n->plan->steps_take_time)
        add_possible(n, time_steps, moves);
}

void night_add_mishaps(const struct night *n, struct night_moves *moves)
{
    if (n->mishaps == n->plan->mishaps)
        return;

    size_t before = moves->count;
    add_possible(n, night_leader_mishaps, moves);
    add_possible(n, night_job_mishaps, moves);
    add_possible(n, night_lander_mishaps, moves);
    add_possible(n, night_check_mishaps, moves);
    add_possible(n, night_person_mishaps, moves);
    add_possible(n, time_mishaps, moves);

    for (size_t i = before; i < moves->count; i++)
        moves->list[i].is_mishap = true;
}

void night_play(struct night *n, struct night_move move, size_t depth)
{
    trail.moves[depth] = move;
    trail.count = depth + 1;
    night_require(trail.count < NIGHT_DEPTH_MAX, "every night ends");

    n->mishaps += move.is_mishap;
    move.play->play(n, move.who);
    if (night_is_over(n))
        night_check_morning(n);
}

/* --- copies ----------------------------------------------------------------------------------- */

struct night_part {
    size_t offset, size;
};

#define PART_COUNT 6

static void find_parts(const struct night *n, struct night_part parts[PART_COUNT])
{
    const struct night_plan *plan = n->plan;
    parts[0] = (struct night_part){0, offsetof(struct night, tasks)};
    parts[1] = (struct night_part){offsetof(struct night, tasks), plan->tasks * sizeof n->tasks[0]};
    parts[2] = (struct night_part){offsetof(struct night, jobs), plan->jobs * sizeof n->jobs[0]};
    parts[3] = (struct night_part){offsetof(struct night, leader_state),
                                   leader_size(plan->jobs, plan->tasks)};
    parts[4] = (struct night_part){offsetof(struct night, asides),
                                   n->lander.queue.count * sizeof n->asides[0]};
    parts[5] = (struct night_part){offsetof(struct night, checks),
                                   plan->check_jobs > 0 ? sizeof n->checks : 0};
}

void night_copy(struct night *to, const struct night *from)
{
    struct night_part parts[PART_COUNT];
    find_parts(from, parts);
    for (size_t i = 0; i < PART_COUNT; i++)
        memcpy((char *)to + parts[i].offset, (const char *)from + parts[i].offset, parts[i].size);
}

/* Padding counts too. At worst, one state is then explored twice. */
uint64_t night_hash(const struct night *n)
{
    struct night_part parts[PART_COUNT];
    find_parts(n, parts);

    uint64_t hash = 0;
    for (size_t i = 0; i < PART_COUNT; i++)
        hash = XXH64((const char *)n + parts[i].offset, parts[i].size, hash);
    return hash;
}

/* --- faults ----------------------------------------------------------------------------------- */

void night_name(const char *text)
{
    trail.name = text;
}

void night_say(const char *format, ...)
{
    if (!trail.is_printed)
        return;

    va_list args;
    va_start(args, format);
    (void)fputs("; ", stdout);
    (void)vprintf(format, args);
    va_end(args);
}

static void print_move(const struct night *n, struct night_move move)
{
    printf("\n%8.1f s %s ", (double)(n->now_ms - NIGHT_LONG_MS) / 1000, move.is_mishap ? "!" : " ");
    if (move.play->subject != NIGHT_ONCE)
        printf("%s %u: ", move.play->subject == NIGHT_EACH_JOB ? "job" : "task", move.who);
    printf("%s", move.play->name);
}

static void replay(void)
{
    static struct night n;
    size_t count = trail.count;
    trail.is_replayed = true;
    night_begin(&n, trail.plan);

    for (size_t depth = 0; depth < count; depth++) {
        trail.is_printed = depth + MOVES_SHOWN >= count;
        if (trail.is_printed)
            print_move(&n, trail.moves[depth]);
        night_play(&n, trail.moves[depth], depth);
    }
}

/* The replay meets the same fault at its last move, and comes here again. */
void night_require(bool holds, const char *promise)
{
    if (holds)
        return;

    if (!trail.is_replayed)
        replay();
    printf("\nFAILED: %s\nTo repeat it: night %s\n", promise, trail.name);
    exit(1);
}

/* An assertion of the real code gets the same report. */
void st_assert_report(const char *file, int line, const char *condition)
{
    static char text[400];
    (void)snprintf(text, sizeof text, "the assertion at %s:%d: %s", file, line, condition);
    night_require(false, text);
}
