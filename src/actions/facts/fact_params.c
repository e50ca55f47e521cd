/* fact_params.c - see fact_params.h. */
#include "actions/facts/fact_params.h"

const struct param param_entity = {
    .name = "entity",
    .placeholder = "ENTITY",
    .type = PARAM_NAME,
    .traits = PARAM_REQUIRED | PARAM_NAMES_ENTITY,
};
const struct param param_attribute = {
    .name = "attribute",
    .placeholder = "ATTRIBUTE",
    .type = PARAM_NAME,
    .traits = PARAM_REQUIRED,
};
const struct param param_attribute_or_all = {
    .name = "attribute",
    .placeholder = "ATTRIBUTE",
    .type = PARAM_NAME,
};
const struct param param_link = {
    .name = "link",
    .option = "--link",
    .letter = 'l',
    .help = "VALUE is the name of an entity",
    .type = PARAM_FLAG,
};
