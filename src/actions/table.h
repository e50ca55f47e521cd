/* table.h - all actions, by their subject. */
#ifndef ST_ACTIONS_TABLE_H
#define ST_ACTIONS_TABLE_H

#include "actions/base/action.h"

/* The parts of `strata help --all`, in their order. Plain commands belong to them too. */
enum action_subject {
    SUBJECT_START,
    SUBJECT_TASKS,
    SUBJECT_MESSAGES,
    SUBJECT_FACTS,
    SUBJECT_FILES,
    SUBJECT_LEDGER,
    SUBJECT_BUDGETS,
    SUBJECT_MACHINES,
    SUBJECT_OPERATOR,
    SUBJECT_REPAIR,
    SUBJECT_STORAGE,
    SUBJECT_COUNT
};

struct action_cursor {
    size_t table, row;
    const struct action *action;
    enum action_subject subject;
};
/* Steps through all actions. Start with a zeroed cursor. */
bool action_next(struct action_cursor *at);

/* The action of that name, if the front end offers it. Otherwise NULL. */
const struct action *action_find(const char *name, enum action_front_end front_end);

#endif
