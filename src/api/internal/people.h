/* people.h - a person's records have the name of a worktree or of a login. Both stand for the Git user. */
#ifndef ST_PEOPLE_H
#define ST_PEOPLE_H

#include "strata.h"

/* Visits each such name of each replica, with the Git user that it stands for now. The texts are lent. */
int st_people_each(strata *s,
                   void (*visit)(void *arg, const char *agent, const char *replica,
                                 const char *user),
                   void *arg);

/* Records that the handle's agent stands for the worktree's Git user, unless that is known. */
[[nodiscard]] int st_people_add_caller(strata *s);

#endif
