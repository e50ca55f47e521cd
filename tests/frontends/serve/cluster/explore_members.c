/*
 * explore_members.c - all orders of failures and steps of membership, on the real member_choose().
 *
 * Machines go off, hang, lose their data and return. A person removes and prefers machines, and the
 * leader changes. A history has a limited number of these events, and any number of steps and late
 * reports between them. The model's etcd never notices a silent member in time: it accepts every
 * removal and promotion. A failure between a probe and its step counts as one after the step.
 *
 * Safety: after each step, the voters that work are a majority, and one of them leads.
 * Progress: once nothing more happens, the steps end, and a silent machine that leaves has no seat.
 * If all machines work, there are 1, 3 or 5 voters, none of them leaves, and the preferred one leads.
 *
 * An argument adds that many events to each history.
 */
#include "frontends/serve/cluster/member_choice.h"

#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define MACHINES_MAX 6
#define NOBODY       MACHINES_MAX
/* Six machines need about a dozen. */
#define STEPS_MAX 30

enum role { GUEST, LEARNER, VOTER };
enum health { WELL, HUNG, OFF, RESTORED, HEALTHS }; /* HUNG: only its etcd */

/* Bytes only, so that worlds compare and hash as memory. */
struct model_machine {
    uint8_t role, health, reported, leaving;
};

struct model_world {
    struct model_machine machines[MACHINES_MAX];
    uint8_t count, leader, preferred, events_left;
};

/* --- the worlds that were reached, in that order ---------------------------------------------- */

struct reached_world {
    struct model_world world;
    uint32_t parent, next_in_bucket; /* 0: none */
    const char *how;
    size_t subject;
};

#define BUCKETS (1u << 22)

static struct reached_world *reached;
static uint32_t buckets[BUCKETS], reached_count = 1, reached_room, current;

static void reach(const struct model_world *w, const char *how, size_t subject)
{
    uint32_t hash = 2166136261u; /* FNV-1a */
    for (size_t i = 0; i < sizeof *w; i++)
        hash = (hash ^ ((const uint8_t *)w)[i]) * 16777619u;

    uint32_t *bucket = &buckets[(hash ^ hash >> 16) % BUCKETS];
    for (uint32_t i = *bucket; i != 0; i = reached[i].next_in_bucket)
        if (memcmp(&reached[i].world, w, sizeof *w) == 0)
            return;

    if (reached_count >= reached_room) {
        reached_room = 2 * reached_count;
        reached = realloc(reached, reached_room * sizeof *reached);
        if (reached == NULL)
            abort();
    }
    reached[reached_count] = (struct reached_world){*w, current, *bucket, how, subject};
    *bucket = reached_count++;
}

static void require(bool holds, const char *otherwise)
{
    if (holds)
        return;
    printf("FAILED with %d machines: %s. The history, from its end:\n",
           reached[current].world.count, otherwise);
    for (uint32_t i = current; i != 0; i = reached[i].parent)
        printf("  machine %zu %s\n", reached[i].subject, reached[i].how);
    exit(1);
}

/* --- the leader's step ------------------------------------------------------------------------ */

static bool votes(const struct model_machine *m)
{
    return m->role == VOTER && m->health == WELL;
}

static size_t voters_of(const struct model_world *w)
{
    size_t voters = 0;
    for (size_t i = 0; i < w->count; i++)
        voters += w->machines[i].role == VOTER;
    return voters;
}

static size_t votes_of(const struct model_world *w)
{
    size_t count = 0;
    for (size_t i = 0; i < w->count; i++)
        count += votes(&w->machines[i]);
    return count;
}

static bool has_majority(const struct model_world *w)
{
    return votes_of(w) > voters_of(w) / 2;
}

static bool works(const struct model_world *w)
{
    return has_majority(w) && votes(&w->machines[w->leader]);
}

static bool probe(void *world, size_t index)
{
    return ((const struct model_world *)world)->machines[index].health == WELL;
}

static struct member_choice choose(struct model_world *w)
{
    struct candidate all[MACHINES_MAX];
    for (size_t i = 0; i < w->count; i++) {
        const struct model_machine *m = &w->machines[i];
        bool member = m->role != GUEST;
        all[i] = (struct candidate){
            .leads = i == w->leader,
            .member = member,
            .voter = m->role == VOTER,
            .leaving = m->leaving,
            .preferred = i == w->preferred,
            .able = m->reported != OFF,
            .running = member && (m->reported == WELL || m->reported == HUNG),
            .steady = m->role == VOTER && m->reported == WELL,
            .lost_seat = m->reported == RESTORED,
        };
    }
    return member_choose(all, w->count, probe, w);
}

static bool etcd_may_add(const struct model_world *w)
{
    for (size_t i = 0; i < w->count; i++)
        if (w->machines[i].role == LEARNER)
            return false;
    return votes_of(w) == voters_of(w);
}

static void drop(struct model_machine *m)
{
    m->role = GUEST;
    if (m->health == RESTORED)
        m->health = WELL;
    if (m->reported == RESTORED)
        m->reported = WELL;
}

/* Returns what it did to the subject. NULL: nothing. */
static const char *step(struct model_world *w, size_t *subject)
{
    struct member_choice choice = choose(w);
    struct model_machine *m = &w->machines[choice.index];
    *subject = choice.index;
    switch (choice.duty) {
    case ADD:
        if (!etcd_may_add(w))
            return NULL;
        m->role = LEARNER;
        return "is added";
    case PROMOTE:
        m->role = VOTER;
        return "is promoted";
    case HAND_OVER:
        w->leader = (uint8_t)choice.index;
        return "is given the lead";
    case DROP_BROKEN:
    case DROP_SPARE:
        drop(m);
        return "is dropped";
    default:
        return NULL;
    }
}

static void check_step(struct model_world w)
{
    size_t subject;
    const char *how = step(&w, &subject);
    if (how == NULL)
        return;
    if (!works(&w))
        printf("next, machine %zu %s\n", subject, how);
    require(works(&w), "a step loses a majority that works");
    reach(&w, how, subject);
}

static size_t seats_for(size_t machines)
{
    static const size_t seats[MACHINES_MAX + 1] = {0, 1, 1, 3, 3, 5, 5};
    return seats[machines];
}

/* For a world whose reports are current. */
static void check_progress(struct model_world w)
{
    size_t subject, staying = 0;
    for (unsigned steps = 0; step(&w, &subject) != NULL && works(&w); steps++)
        require(steps < STEPS_MAX, "the steps never end");
    if (!works(&w))
        return; /* check_step() reports it, with the whole history */

    bool all_work = true, leaver_has_seat = false;
    for (size_t i = 0; i < w.count; i++) {
        const struct model_machine *m = &w.machines[i];
        bool has_to_go = m->leaving && m->role != GUEST;
        require(!has_to_go || m->health == WELL, "a silent machine cannot leave");
        leaver_has_seat |= has_to_go;
        all_work &= m->health == WELL;
        staying += !m->leaving;
    }
    if (!all_work)
        return;

    bool has_preferred = w.preferred != NOBODY && !w.machines[w.preferred].leaving;
    require(!leaver_has_seat, "a machine cannot leave");
    require(voters_of(&w) == seats_for(staying), "the number of voters stays wrong");
    require(!has_preferred || w.leader == w.preferred, "the preferred machine never leads");
}

/* --- what else happens ------------------------------------------------------------------------ */

static bool another_stays(const struct model_world *w, size_t index)
{
    for (size_t i = 0; i < w->count; i++)
        if (i != index && !w->machines[i].leaving)
            return true;
    return false;
}

static void befall(struct model_world before, size_t i)
{
    static const char *const mishaps[HEALTHS] = {"returns", "hangs", "goes off", "is restored"};
    const struct model_machine *m = &before.machines[i];
    before.events_left--;

    for (unsigned health = WELL; health < HEALTHS; health++) {
        bool needs_etcd = health == HUNG || health == RESTORED;
        if (health == m->health || m->health == RESTORED || (needs_etcd && m->role == GUEST))
            continue;
        struct model_world w = before;
        w.machines[i].health = (uint8_t)health;
        reach(&w, mishaps[health], i);
    }
    if (!works(&before))
        return;

    struct model_world left = before, preferred = before, elected = before;
    left.machines[i].leaving = true;
    if (!m->leaving && another_stays(&before, i))
        reach(&left, "is told to leave", i);

    preferred.preferred = (uint8_t)i;
    preferred.machines[i].leaving = false;
    reach(&preferred, "is preferred", i);

    elected.leader = (uint8_t)i;
    if (votes(m) && i != before.leader)
        reach(&elected, "deposes the leader", i);
}

static void expand(struct model_world before)
{
    bool reports_are_current = true;
    for (size_t i = 0; i < before.count; i++) {
        const struct model_machine *m = &before.machines[i];
        struct model_world heard = before, elected = before;
        heard.machines[i].reported = m->health;
        reports_are_current &= m->reported == m->health;
        if (m->reported != m->health)
            reach(&heard, "is known to be so", i);

        elected.leader = (uint8_t)i;
        if (!works(&before) && works(&elected))
            reach(&elected, "is elected", i);

        if (before.events_left > 0)
            befall(before, i);
    }

    if (works(&before))
        check_step(before);
    if (works(&before) && reports_are_current)
        check_progress(before);
}

int main(int argc, char **argv)
{
    static const uint8_t events[MACHINES_MAX + 1] = {[2] = 8, [3] = 6, [4] = 4, [5] = 3, [6] = 3};
    unsigned long more = argc > 1 ? strtoul(argv[1], NULL, 10) : 0;
    for (uint8_t count = 2; count <= MACHINES_MAX; count++) {
        struct model_world first = {.machines = {{.role = VOTER}},
                                    .count = count,
                                    .preferred = NOBODY,
                                    .events_left = (uint8_t)(events[count] + more)};
        uint32_t begin = reached_count;
        current = 0;
        reach(&first, "starts the cluster", 0);
        for (current = begin; current < reached_count; current++)
            expand(reached[current].world);
        printf("%d machines, %d events: %u states\n", count, first.events_left,
               (unsigned)(reached_count - begin));
    }
    free(reached);
    return 0;
}
