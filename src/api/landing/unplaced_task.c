/* unplaced_task.c - see api/internal/unplaced_task.h. */
#include "api/internal/unplaced_task.h"

#include "api/landing/landing_rule_parts.h"

#include <stdio.h>

static int note_channel(void *arg, const char *channel, const char *task,
                        const strata_landing_rule *rule)
{
    (void)task;
    struct st_buf *channels = arg;
    if (channel[0] != '\0' && rule->lands)
        st_buf_printf(channels, "%s%s", channels->n > 0 ? ", " : "", channel);
    return STRATA_OK;
}

static enum st_code read_lack(strata *s, const char *entity, bool *is_unplaced)
{
    struct st_landing_rule rule;
    struct st_task t;
    enum st_code code = st_landing_rule_read(s, entity, &rule);
    if (code == ST_OK)
        code = st_task_summary(s, entity, &t);

    /* A value is a target branch, or the exemption from one. */
    *is_unplaced = code == ST_OK && rule.parts[ST_LAND_TARGET].value[0] == '\0' &&
                   st_str_equal(t.channel, ST_STR(ST_CHANNEL_DEFAULT));
    return code;
}

int st_task_lacks_channel(strata *s, const char *id, struct st_buf *channels)
{
    ST_ENTER(s);
    int code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;

    char entity[ST_NUMBERED_SIZE + 1];
    bool is_unplaced = false;
    code = st_task_find(s, id, entity);
    if (code == STRATA_OK)
        code = st_task_code(s, read_lack(s, entity, &is_unplaced));
    st_lib_end(s);
    if (!is_unplaced)
        return code;

    code = strata_landing_rule_each(s, note_channel, channels);
    return channels->failed ? st_lib_no_memory(s) : code;
}

/* An operator has chosen what is set for the task itself. And each channel is a project, so its restraint may
 * stand in for that of another channel, but not for that of a task or group. */
static bool gets_around(const struct st_landing_rule *own, const struct st_landing_rule *of_adder,
                        const char *entity, enum st_landing_part part)
{
    const char *scope = own->parts[part].scope, *adders_scope = of_adder->parts[part].scope;
    if (!st_landing_is_on(of_adder, part) || strcmp(scope, entity) == 0)
        return false;

    bool is_of_task = adders_scope[0] == '#';
    return !st_landing_is_on(own, part) || (is_of_task && strcmp(scope, adders_scope) != 0);
}

static enum st_code find_restraint(strata *s, const char *entity, const char *adder,
                                   const char **option)
{
    static const char *const options[ST_LAND_PARTS] = {[ST_LAND_CONFINE] = "--confine",
                                                       [ST_LAND_GUARD] = "--guard",
                                                       [ST_LAND_GUARD_EXISTING] =
                                                           "--guard-existing",
                                                       [ST_LAND_VIA] = "--via"};

    struct st_landing_rule own, of_adder;
    enum st_code code = st_landing_rule_read(s, entity, &own);
    if (code == ST_OK)
        code = st_landing_rule_read(s, adder, &of_adder);

    /* An operator has let a task without a target branch edit the checkout. */
    for (enum st_landing_part part = 0; part < ST_LAND_PARTS && code == ST_OK && own.lands; part++)
        if (options[part] != NULL && gets_around(&own, &of_adder, entity, part))
            *option = options[part];
    return code;
}

int st_task_lacks_restraint(strata *s, const char *id, const char *adder, const char **option)
{
    ST_ENTER(s);
    *option = NULL;
    int code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;

    char entity[ST_NUMBERED_SIZE + 1], adder_entity[ST_NUMBERED_SIZE + 1];
    snprintf(adder_entity, sizeof adder_entity, "#%s", adder);
    code = st_task_find(s, id, entity);
    if (code == STRATA_OK)
        code = st_task_code(s, find_restraint(s, entity, adder_entity, option));
    st_lib_end(s);
    return code;
}
