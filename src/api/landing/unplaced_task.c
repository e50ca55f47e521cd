/* unplaced_task.c - see api/internal/unplaced_task.h. */
#include "api/internal/unplaced_task.h"

#include "api/landing/landing_state.h"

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
