/* table.c - the list of the tables of actions. A new file of actions adds its table here. */
#include "actions/table.h"

extern const struct action count_actions[];

/* Each table ends with a row that has no name. */
static const struct {
    enum action_subject subject;
    const struct action *rows;
} tables[] = {
    {SUBJECT_FACTS, count_actions},
};

bool action_next(struct action_cursor *at)
{
    for (; at->table < sizeof tables / sizeof tables[0]; at->table++) {
        at->subject = tables[at->table].subject;
        at->action = &tables[at->table].rows[at->row++];
        if (at->action->name != NULL)
            return true;
        at->row = 0;
    }
    return false;
}

const struct action *action_find(const char *name, enum action_front_end front_end)
{
    for (struct action_cursor at = {0}; action_next(&at);) {
        bool offered = (at.action->offered & front_end) != 0;
        if (offered && strcmp(at.action->name, name) == 0)
            return at.action;
    }
    return NULL;
}
