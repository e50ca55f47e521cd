/*
 * member_choice.h - the next change of etcd's members. It is pure, so that a model can go through all
 * orders of failures and steps: tests/frontends/serve/cluster/explore_members.c.
 *
 * The leader ranks the machines, and wants the first 1, 3 or 5. An even number would survive no more
 * failures than one member fewer.
 *
 * Reports are seconds old, and etcd takes as long to notice a silent member. So before the voters or
 * the leader change, the leader asks the members themselves. It takes a step only if those that
 * answer are a majority after it.
 */
#ifndef SERVE_MEMBER_CHOICE_H
#define SERVE_MEMBER_CHOICE_H

#include <stdbool.h>
#include <stddef.h>

struct candidate {
    bool leads, member, voter, leaving, preferred;

    /* From its last report. Without one, all are false. */
    bool able;      /* to become a member */
    bool running;   /* its etcd */
    bool steady;    /* enough to be given the lead */
    bool lost_seat; /* its data is missing or old */

    /* Set by member_choose(). */
    bool answers, wanted;
};

/* In the order of urgency. etcd adds no member while another one is down. */
enum member_duty { DROP_BROKEN, PROMOTE, ADD, HAND_OVER, DROP_SPARE, NO_DUTY };

struct member_choice {
    enum member_duty duty;
    size_t index; /* of its subject */
};

/* Whether the member of the candidate at this index follows the leader now. */
typedef bool member_probe(void *arg, size_t index);

/* One of the candidates leads. */
struct member_choice member_choose(struct candidate *all, size_t count, member_probe *probe,
                                   void *arg);

#endif
