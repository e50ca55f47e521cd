/* fact_params.h - the parameters that several actions about facts have. */
#ifndef ST_ACTIONS_FACT_PARAMS_H
#define ST_ACTIONS_FACT_PARAMS_H

#include "actions/dispatch/action.h"

extern const struct param param_entity, param_attribute, param_attribute_or_all, param_link;

#endif
