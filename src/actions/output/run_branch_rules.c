/* run_branch_rules.c - see run_branch_rules.h. */
#include "actions/output/run_branch_rules.h"

#include <string.h>

static int note_scope(void *scopes, const char *channel, const char *task,
                      const strata_landing_settings *own)
{
    if (own->rule.target[0] == '\0' && own->from[0] == '\0')
        return STRATA_OK;

    json_t *scope = json_pack("{s:s,s:s,s:s,s:s}", "target", own->rule.target, "from", own->from,
                              "channel", channel, "task", task);
    return json_array_append_new(scopes, scope) == 0 ? STRATA_OK : STRATA_NO_MEMORY;
}

/* "": there is none. */
static const char *part_of(const json_t *scope, const char *name, const char *inherited)
{
    const char *own = out_json_get(scope, name);
    if (strcmp(own, "none") == 0)
        return "";
    return own[0] != '\0' ? own : inherited;
}

/* The first rule for a target counts. */
static int add_if_night(strata *s, json_t *scope, json_t *nights)
{
    const char *task = out_json_get(scope, "task");
    strata_landing_settings above = {.size = sizeof above};
    int code = strata_landing_settings_get(s, task[0] != '\0' ? task : NULL, &above);
    if (code != STRATA_OK)
        return code;

    const char *target = part_of(scope, "target", above.rule.target);
    const char *from = part_of(scope, "from", above.from);
    bool is_night = target[0] != '\0' && from[0] != '\0' && strcmp(target, from) != 0;
    if (!is_night || json_object_get(nights, target) != NULL)
        return STRATA_OK;

    json_t *night = json_pack("{s:s,s:s,s:s}", "from", from, "channel",
                              out_json_get(scope, "channel"), "task", task);
    return json_object_set_new(nights, target, night) == 0 ? STRATA_OK : STRATA_NO_MEMORY;
}

int out_night_rules(strata *s, json_t **out)
{
    json_auto_t *scopes = json_array();
    json_auto_t *nights = json_object();
    int code = strata_landing_settings_each(s, note_scope, scopes);
    for (size_t i = 0; i < json_array_size(scopes) && code == STRATA_OK; i++)
        code = add_if_night(s, json_array_get(scopes, i), nights);

    if (code == STRATA_OK)
        *out = json_incref(nights);
    return code;
}
