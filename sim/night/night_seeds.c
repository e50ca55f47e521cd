/* night_seeds.c - one large night, whose plan and moves are drawn from a seed. */
#include "night.h"

#define TASKS_MIN   8
#define MISHAPS_MAX 60

/* SplitMix64, by Steele, Lea and Flood. */
static unsigned draw(uint64_t *state, size_t count)
{
    *state += UINT64_C(0x9e3779b97f4a7c15);
    uint64_t z = *state;
    z = (z ^ (z >> 30)) * UINT64_C(0xbf58476d1ce4e5b9);
    z = (z ^ (z >> 27)) * UINT64_C(0x94d049bb133111eb);
    return (unsigned)((z ^ (z >> 31)) % count);
}

static struct night_plan draw_plan(uint64_t *random)
{
    struct night_plan plan = {.steps_take_time = true};
    plan.tasks = TASKS_MIN + draw(random, NIGHT_TASKS_MAX - TASKS_MIN + 1);
    plan.jobs = 1 + draw(random, NIGHT_JOBS_MAX);
    plan.attempts = 1 + draw(random, 3);
    plan.mishaps = draw(random, MISHAPS_MAX + 1);

    for (unsigned task = 1; task < plan.tasks; task++)
        if (draw(random, 3) == 0)
            plan.after[task] = (uint8_t)(1 + draw(random, task));
    if (draw(random, 4) == 0)
        plan.releasers = UINT32_C(1) << draw(random, plan.tasks);
    if (draw(random, 2) == 0)
        plan.racers = draw(random, UINT32_MAX);
    if (draw(random, 2) == 0) {
        plan.check_jobs = 1 + draw(random, 5);
        plan.check_retries = draw(random, 3);
    }
    return plan;
}

/* If all kinds were always mixed, no night would have, say, eight kills of jobs in a row. So each night
 * leaves most kinds out (Groce and others, "Swarm Testing", 2012). */
static void keep_kinds_of_night(struct night_moves *moves, uint64_t seed)
{
    size_t kept = 0;
    for (size_t i = 0; i < moves->count; i++) {
        uint64_t of_kind = seed;
        for (const char *c = moves->list[i].play->name; *c != '\0'; c++)
            of_kind = 31 * of_kind + (unsigned char)*c;

        if (draw(&of_kind, 2 + seed % 5) == 0)
            moves->list[kept++] = moves->list[i];
    }
    moves->count = kept;
}

size_t night_from_seed(uint64_t seed)
{
    static struct night n;
    static struct night_plan plan;
    uint64_t random = seed;
    plan = draw_plan(&random);
    unsigned moves_per_mishap = 2 + draw(&random, 30);

    night_begin(&n, &plan);
    size_t depth = 0;
    for (; !night_is_over(&n); depth++) {
        struct night_moves moves;
        moves.count = 0;
        if (draw(&random, moves_per_mishap) == 0) {
            night_add_mishaps(&n, &moves);
            keep_kinds_of_night(&moves, seed);
        }
        if (moves.count == 0)
            night_add_steps(&n, &moves);

        night_play(&n, moves.list[draw(&random, moves.count)], depth);
    }
    return depth;
}
