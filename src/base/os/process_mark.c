/* process_mark.c - see process_mark.h. */
#include "base/os/process_mark.h"

#include "base/os/os_internal.h"
#include "base/os/other_process.h"

/* The highest bit of each mark, which keeps it apart from any real limit, and from "unlimited". */
#define MARK_BIT (UINT64_C(1) << 61)

struct mark_sweep {
    uint64_t mark;
    int signal; /* 0: none */
    pid_t spared_group;
    bool has_found;
};

static void visit(void *arg, pid_t id)
{
    struct mark_sweep *sweep = arg;
    struct st_process_facts facts;
    if (id <= 1 || !st_os_has_mark(id, sweep->mark) || !st_process_facts((uint32_t)id, &facts))
        return;

    bool is_spared = sweep->spared_group != 0 && (pid_t)facts.group == sweep->spared_group;
    if (!facts.zombie && !is_spared && st_os_signal_marked(id, sweep->mark, sweep->signal))
        sweep->has_found = true;
}

static bool signal_marked(uint64_t mark, int signal, pid_t spared_group)
{
    struct mark_sweep sweep = {mark, signal, spared_group, false};
    bool is_mark = mark >= MARK_BIT && mark < 2 * MARK_BIT;
    if (is_mark)
        st_os_each_process(visit, &sweep);
    return sweep.has_found;
}

uint64_t st_mark_new(void)
{
    uint64_t random = 0;
    if (st_env_posix()->random(NULL, &random, sizeof random) < 0)
        return 0;
    return MARK_BIT | (random % MARK_BIT);
}

bool st_marked_live(uint64_t mark)
{
    return signal_marked(mark, 0, 0);
}

void st_marked_ask_to_end(uint64_t mark, pid_t asked_group)
{
    (void)signal_marked(mark, SIGTERM, asked_group);
}

void st_marked_kill(uint64_t mark)
{
    for (int round = 0; round < ST_KILL_ROUNDS_MAX && signal_marked(mark, SIGKILL, 0); round++)
        st_sleep_ms(ST_KILL_PAUSE_MS);
}
