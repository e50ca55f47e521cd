/* member_choice.c - see member_choice.h. */
#include "frontends/serve/cluster/member_choice.h"

#define MEMBERS_MAX 5

enum rank { PREFERRED, LEADER, VOTER, SILENT_VOTER, LEARNER, GUEST, UNFIT };

static enum rank rank_of(const struct candidate *c)
{
    if (c->leaving || (!c->voter && !c->able))
        return UNFIT;
    if (c->voter && !c->answers)
        return SILENT_VOTER;
    if (c->preferred)
        return PREFERRED;
    if (c->voter)
        return c->leads ? LEADER : VOTER;
    return c->member ? LEARNER : GUEST;
}

static size_t seats_for(const struct candidate *all, size_t count)
{
    size_t fit = 0;
    for (size_t i = 0; i < count; i++)
        fit += rank_of(&all[i]) != UNFIT;

    if (fit >= MEMBERS_MAX)
        return MEMBERS_MAX;
    return fit >= 3 ? 3 : 1;
}

/* What holds for all candidates together. */
struct council {
    const struct candidate *best; /* NULL: none is fit */
    bool leader_stays;
    size_t voters, answering;
};

/* Sets `wanted`. */
static struct council fill_seats(struct candidate *all, size_t count)
{
    struct council council = {0};
    size_t seats = seats_for(all, count);
    for (size_t i = 0; i < count; i++) {
        all[i].wanted = false;
        council.voters += all[i].voter;
        council.answering += all[i].voter && all[i].answers;
    }

    for (enum rank rank = PREFERRED; rank < UNFIT; rank++) {
        for (size_t i = 0; i < count && seats > 0; i++) {
            if (rank_of(&all[i]) != rank)
                continue;
            seats--;
            all[i].wanted = true;
            council.leader_stays |= all[i].leads;
            if (council.best == NULL)
                council.best = &all[i];
        }
    }
    return council;
}

static enum member_duty duty_for(const struct council *council, const struct candidate *c)
{
    bool spare = c->member && !c->wanted;
    bool votes_well = c->voter && c->answers;
    bool may_lead = c->answers && (c->steady || !council->leader_stays);
    if (c->leads)
        return NO_DUTY;
    if (c->lost_seat || (spare && !votes_well))
        return DROP_BROKEN;
    if (c->wanted && !c->voter)
        return c->member ? PROMOTE : ADD;
    if (c == council->best && may_lead)
        return HAND_OVER;
    return spare && council->leader_stays ? DROP_SPARE : NO_DUTY;
}

static bool keeps_majority(struct council council, enum member_duty duty, const struct candidate *c)
{
    bool drops_vote = c->voter && (duty == DROP_BROKEN || duty == DROP_SPARE);
    if (drops_vote) {
        council.voters--;
        council.answering -= c->answers;
    }

    /* A new voter that answers adds to the majority at least as much as to its need. */
    bool adds_silent_vote = duty == PROMOTE && !c->answers;
    return !adds_silent_vote && council.answering > council.voters / 2;
}

/* A machine that leaves may be switched off soon, so it goes before other spare members. */
static struct member_choice most_urgent(const struct council *council, const struct candidate *all,
                                        size_t count)
{
    struct member_choice choice = {.duty = NO_DUTY};
    for (size_t i = 0; i < count; i++) {
        enum member_duty duty = duty_for(council, &all[i]);
        if (duty < choice.duty || (duty == choice.duty && all[i].leaving))
            choice = (struct member_choice){duty, i};
    }
    return choice;
}

static bool has_work(const struct council *council, const struct candidate *all, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        if (all[i].member != all[i].wanted)
            return true;
    }
    return most_urgent(council, all, count).duty != NO_DUTY;
}

struct member_choice member_choose(struct candidate *all, size_t count, member_probe *probe,
                                   void *arg)
{
    const struct member_choice nothing = {.duty = NO_DUTY};
    for (size_t i = 0; i < count; i++)
        all[i].answers = all[i].leads || (all[i].member && all[i].running);

    struct council by_reports = fill_seats(all, count);
    if (!has_work(&by_reports, all, count))
        return nothing;

    for (size_t i = 0; i < count; i++) {
        if (all[i].answers && !all[i].leads)
            all[i].answers = probe(arg, i);
    }

    struct council council = fill_seats(all, count);
    struct member_choice choice = most_urgent(&council, all, count);
    return keeps_majority(council, choice.duty, &all[choice.index]) ? choice : nothing;
}
