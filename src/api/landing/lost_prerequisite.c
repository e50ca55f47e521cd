/* lost_prerequisite.c - see api/internal/lost_prerequisite.h. */
#include "api/internal/lost_prerequisite.h"

#include "api/landing/landing_range.h"
#include "base/util/text_scan.h"

#include <stdio.h>

/* Appends the names, each with a NUL behind it. */
static int list_prerequisites(strata *s, const char *id, char entity[ST_NUMBERED_SIZE + 1],
                              struct st_buf *names)
{
    int code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;

    code = st_task_find(s, id, entity);
    if (code == STRATA_OK)
        code = st_task_code(s, st_task_prerequisites(s, entity, names));
    st_lib_end(s);
    return code;
}

int st_find_lost_prerequisite(strata *s, const char *id, char lost[STRATA_TASK_SIZE])
{
    lost[0] = '\0';
    ST_ENTER(s);
    char entity[ST_NUMBERED_SIZE + 1];
    ST_AUTO(st_buf_release) struct st_buf names = st_buf_new();
    int code = list_prerequisites(s, id, entity, &names);
    if (code != STRATA_OK || names.n == 0)
        return code;

    struct hand_in h = {.entity = entity};
    code = st_hand_in_read(s, &h);
    st_hand_in_open(s, &h);
    if (code != STRATA_OK || !h.in_git || h.target[0] == '\0')
        return code;

    for (struct st_str rest = st_buf_str(&names); rest.n > 0 && lost[0] == '\0';) {
        const char *name = st_take_until(&rest, '\0').p;
        strata_range range = {.size = sizeof range};
        code = strata_task_range(s, name, 0, &range);
        if (code != STRATA_OK)
            return code;

        if (range.has_landed && !st_range_has_reached(&h, &range))
            snprintf(lost, STRATA_TASK_SIZE, "%s", name);
    }
    return st_hand_in_if_answered(s, &h, STRATA_OK);
}
