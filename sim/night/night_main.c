/*
 * night_main.c - the simulator's command.
 *
 *     night search TASKS JOBS MISHAPS   every night of that size; the last task depends on the first
 *     night race TASKS JOBS MISHAPS     the same, but no task depends on another, and all change one file
 *     night ahead TASKS JOBS MISHAPS    no task depends on another, each job has a check job, and checks have a retry
 *     night seeds FIRST COUNT           one large night for each seed
 */
#include "night.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

static int usage(void)
{
    (void)fputs(
        "usage: night search|race|ahead TASKS JOBS MISHAPS\n       night seeds FIRST COUNT\n",
        stderr);
    return 2;
}

static int search(const char *command, uint64_t tasks, uint64_t jobs, uint64_t mishaps)
{
    if (tasks < 2 || tasks > NIGHT_TASKS_MAX || jobs < 1 || jobs > NIGHT_JOBS_MAX ||
        mishaps > UINT8_MAX)
        return usage();

    static struct night_plan plan = {.attempts = 2};
    plan.tasks = (unsigned)tasks;
    plan.jobs = (unsigned)jobs;
    plan.mishaps = (unsigned)mishaps;
    if (strcmp(command, "race") == 0) {
        plan.racers = UINT32_MAX;
    } else if (strcmp(command, "ahead") == 0) {
        plan.check_jobs = plan.jobs;
        plan.check_retries = 1;
    } else {
        plan.after[tasks - 1] = 1;
    }

    static char name[60];
    (void)snprintf(name, sizeof name, "%s %u %u %u", command, plan.tasks, plan.jobs, plan.mishaps);
    night_name(name);
    printf("%s: %zu states, no fault\n", name, night_search(&plan));
    return 0;
}

static int seeds(uint64_t first, uint64_t count)
{
    static char name[60];
    night_name(name);

    size_t moves = 0;
    for (uint64_t seed = first; seed - first < count; seed++) {
        (void)snprintf(name, sizeof name, "seeds %" PRIu64 " 1", seed);
        moves += night_from_seed(seed);
    }

    printf("%" PRIu64 " nights, %zu moves, no fault\n", count, moves);
    return 0;
}

int main(int argc, char **argv)
{
    uint64_t numbers[3] = {0};
    for (int i = 2; i < argc; i++) {
        struct st_str word = st_str_of(argv[i]);
        if (i > 4 || !st_take_digits(&word, UINT32_MAX, &numbers[i - 2]) || word.n > 0)
            return usage();
    }

    bool searches = argc == 5 && (strcmp(argv[1], "search") == 0 || strcmp(argv[1], "race") == 0 ||
                                  strcmp(argv[1], "ahead") == 0);
    if (searches)
        return search(argv[1], numbers[0], numbers[1], numbers[2]);
    if (argc == 4 && strcmp(argv[1], "seeds") == 0)
        return seeds(numbers[0], numbers[1]);
    return usage();
}
