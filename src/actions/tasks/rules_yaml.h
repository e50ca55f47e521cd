/*
 * rules_yaml.h - the format of the rules file.
 *
 * It is one YAML mapping. A key is an option of `strata rules` without its dashes, and a value is a text or
 * a list of texts. An operator approves what they read, so nothing may stand for something else: there are
 * no anchors, tags, duplicate keys or control characters.
 */
#ifndef ST_ACTIONS_RULES_YAML_H
#define ST_ACTIONS_RULES_YAML_H

#include "actions/dispatch/action.h"

/* Returns NULL, or the first mistake with its line. All texts live as long as the call. */
const char *rules_yaml_read(struct action_call *call, const char *text, strata_landing_change *out);
/* The file for a rule of out_json_landing_settings(). NULL: it has nothing that belongs there. */
const char *rules_yaml_write(struct action_call *call, const json_t *rule);

#endif
