/*
 * landing_rule_hiding.c - keeps an older program from pushing past the rule `via`.
 *
 * Version 0.5.0 does not know that rule, but it lands nothing on a target whose file it cannot find.
 * So while any scope asks for pull requests, the files of all targets have another name. All of them,
 * because a task may take its target and its `via` from different scopes.
 */
#include "api/landing/landing_rule_parts.h"

#include <errno.h>
#include <stdio.h>

struct st_pathname st_landing_hidden_path(const struct st_pathname *path)
{
    struct st_pathname hidden;
    snprintf(hidden.text, sizeof hidden.text, "%.*s_via", (int)sizeof hidden.text - 5, path->text);
    return hidden;
}

struct placing {
    strata *s;
    bool hides;
    int error;
};

static int note_via(void *arg, const char *channel, const char *task,
                    const strata_landing_settings *settings)
{
    (void)channel;
    (void)task;
    struct placing *placing = arg;
    placing->hides |= settings->via[0] != '\0' && strcmp(settings->via, "none") != 0;
    return 0;
}

static int place_target(void *arg, const char *channel, const char *task,
                        const strata_landing_settings *settings)
{
    struct placing *placing = arg;
    char scope[ST_SCOPE_SIZE] = "";
    if (channel[0] != '\0')
        snprintf(scope, sizeof scope, ST_CHANNEL_SCOPE "%s", channel);
    if (task[0] != '\0')
        snprintf(scope, sizeof scope, "#%s", task);

    struct st_pathname shown;
    if (!settings->rule.lands || !st_landing_local_path(placing->s, ST_LAND_TARGET, scope, &shown))
        return 0;

    /* If both exist, the shown one is the newer. */
    struct st_pathname hidden = st_landing_hidden_path(&shown);
    bool is_shown = st_exists(shown.text);
    bool is_done = true;
    if (placing->hides && is_shown)
        is_done = st_file_rename(shown.text, hidden.text);
    else if (!placing->hides && st_exists(hidden.text))
        is_done = is_shown ? st_file_remove(hidden.text) : st_file_rename(hidden.text, shown.text);

    if (!is_done)
        placing->error = errno;
    return 0;
}

int st_landing_targets_place(strata *s)
{
    struct placing placing = {.s = s};
    int code = strata_landing_settings_each(s, note_via, &placing);
    if (code == STRATA_OK)
        code = strata_landing_settings_each(s, place_target, &placing);
    if (code != STRATA_OK || placing.error == 0)
        return code;

    struct st_fault fault;
    st_fail_system(&fault, -placing.error, "cannot rename the file that stores a target branch");
    return st_lib_fault(s, &fault);
}
