/* table.h - all actions. */
#ifndef ST_ACTIONS_TABLE_H
#define ST_ACTIONS_TABLE_H

#include "actions/dispatch/action.h"

struct action_cursor {
    size_t table, row;
    const struct action *action;
};
/* Steps through all actions. Start with a zeroed cursor. */
bool action_next(struct action_cursor *at);

/* The action of that name, if the front end offers it. Otherwise NULL. */
const struct action *action_find(const char *name, enum action_front_end front_end);

#endif
