/*
 * field_params.h - the link between parameters and the library's table of task fields.
 *
 * A parameter that has the name of a field writes that field, and the flag "no_NAME" writes "no".
 * The parameters of rules and of plain fields are made from the table. So a new plain field needs
 * no change here, and none in the actions.
 */
#ifndef ST_ACTIONS_FIELD_PARAMS_H
#define ST_ACTIONS_FIELD_PARAMS_H

#include "actions/dispatch/action.h"

/* For `more_params` of the actions add, update and rules. */
const struct param *const *field_params_of_add(void);
const struct param *const *field_params_of_update(void);
const struct param *const *field_params_of_rules(void);

struct field_values {
    strata_field_value items[ACTION_PARAMS_MAX];
    size_t count;
};

/* Collects the given parameters whose fields have the flag `use`, such as STRATA_FIELD_ON_ADD. The
 * texts live as long as the call. Returns a code. */
int field_values_read(struct action_call *call, unsigned use, struct field_values *values);

#endif
