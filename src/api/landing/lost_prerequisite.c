/* lost_prerequisite.c - see api/internal/lost_prerequisite.h. */
#include "api/internal/lost_prerequisite.h"

#include "api/landing/landing_range.h"
#include "base/util/text_scan.h"

#include <stdio.h>

/* Each costs some calls of Git, and a chain of tasks may be years long. */
#define INDIRECT_MAX 32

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

/* Two remotes are two repositories. A local branch is of the same one as a remote's if they share commits. */
static int lands_elsewhere(strata *s, struct hand_in *h, const char *task, bool *is_elsewhere)
{
    char entity[STRATA_TASK_SIZE + 1];
    snprintf(entity, sizeof entity, "#%s", task);
    struct hand_in other = {.entity = entity};
    int code = st_hand_in_read(s, &other);
    *is_elsewhere = false;
    if (code != STRATA_OK || other.target[0] == '\0' || strcmp(other.target, h->target) == 0)
        return code;

    struct st_git *git = &h->tree.git;
    if (st_git_target_find(git, other.target, &other.place) != ST_OK)
        return code;

    char base[ST_OBJECT_ID_SIZE];
    bool are_remote = h->place.remote[0] != '\0' && other.place.remote[0] != '\0';
    if (are_remote && strcmp(h->place.remote, other.place.remote) != 0)
        *is_elsewhere = true;
    else if (st_git_has_commit(git, other.place.ref))
        *is_elsewhere = !st_git_merge_base(git, h->place.ref, other.place.ref, base);
    return code;
}

static bool has_other_channel(strata *s, const char *id, const char *other)
{
    strata_task t;
    char channel[STRATA_NAME_SIZE_MAX + 1];
    if (strata_task_get(s, id, &t) != STRATA_OK)
        return false;

    snprintf(channel, sizeof channel, "%s", t.channel);
    return strata_task_get(s, other, &t) == STRATA_OK && strcmp(t.channel, channel) != 0;
}

/* Repositories that share a ledger may each have a `main`. But one lacks even the commit that the other's work began from. */
static bool is_foreign(struct hand_in *h, const strata_range *range)
{
    for (size_t i = 0; i < range->span_count; i++)
        if (st_git_has_commit(&h->tree.git, range->spans[i].from))
            return false;
    return range->has_landed;
}

int st_find_lost_prerequisite(strata *s, const char *id, struct st_map *seen,
                              struct st_lost_prerequisite *lost)
{
    *lost = (struct st_lost_prerequisite){0};
    ST_ENTER(s);
    char entity[ST_NUMBERED_SIZE + 1];
    ST_AUTO(st_buf_release) struct st_buf names = st_buf_new();
    int code = list_prerequisites(s, id, entity, &names);

    struct hand_in h = {.entity = entity};
    size_t direct_size = names.n;
    size_t indirect_count = 0;
    for (size_t at = 0; at < names.n && code == STRATA_OK && !lost->is_certain;) {
        char name[STRATA_TASK_SIZE];
        bool is_direct = at < direct_size;
        at += (size_t)snprintf(name, sizeof name, "%s", names.p + at) + 1;
        if (!is_direct && ++indirect_count > INDIRECT_MAX)
            break;
        if (seen != NULL && (*st_map_at(seen, 0, st_str_of(name)))++ > 0)
            continue;

        if (!h.in_git) {
            code = st_hand_in_read(s, &h);
            st_hand_in_open(s, &h);
        }
        if (code != STRATA_OK || !h.in_git || h.target[0] == '\0')
            return code;

        bool is_elsewhere;
        strata_range range = {.size = sizeof range};
        code = lands_elsewhere(s, &h, name, &is_elsewhere);
        if (code == STRATA_OK)
            code = strata_task_range(s, name, 0, &range);
        if (code != STRATA_OK)
            return code;
        if (is_elsewhere || (has_other_channel(s, id, name) && is_foreign(&h, &range)))
            continue;

        /* The tasks in between are likely to have altered the change of an indirect one. */
        enum st_range_fate fate = st_range_fate(&h, &range);
        bool is_in_doubt =
            is_direct && (fate != ST_RANGE_STAYS || st_range_is_reverted(&h, &range));
        if (fate == ST_RANGE_GONE || is_in_doubt) {
            memcpy(lost->task, name, sizeof name);
            lost->is_certain = fate == ST_RANGE_GONE;
        }

        char other[ST_NUMBERED_SIZE + 1];
        if (seen != NULL)
            code = list_prerequisites(s, name, other, &names);
    }
    return h.in_git ? st_hand_in_if_answered(s, &h, code) : code;
}
