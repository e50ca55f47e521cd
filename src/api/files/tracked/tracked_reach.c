/* tracked_reach.c - tells whether a file reaches other replicas. See front_sharing.h. */
#include "api/files/tracked/tracked_rules.h"

#include "api/files/tracked/tracked_skipped_names.h"
#include "api/internal/front_sharing.h"

static struct st_path_reach reach_of_entry(const struct st_file_entry *e)
{
    if (e->problem == ST_PROBLEM_UNSHARED)
        return (struct st_path_reach){ST_REACH_LEFT_OUT, "cannot be shared"};
    if (e->held || e->problem == ST_PROBLEM_VANISHED || e->problem == ST_PROBLEM_VIEW)
        return (struct st_path_reach){ST_REACH_LEFT_OUT, "on hold"};
    return (struct st_path_reach){ST_REACH_SHARED, ""};
}

static struct st_path_reach reach_of_candidate(const struct st_path_candidate *c)
{
    if (c->scope != ST_SCOPE_NONE)
        return (struct st_path_reach){ST_REACH_SHARED, ""};
    if (c->skipped == NULL)
        return (struct st_path_reach){ST_REACH_UNTRACKED, ""};
    return (struct st_path_reach){
        st_skip_is_for_type(c->skipped) ? ST_REACH_LEFT_OUT : ST_REACH_PRIVATE, c->skipped};
}

int st_path_reach(strata *s, const char *path, struct st_path_reach *out)
{
    *out = (struct st_path_reach){ST_REACH_UNTRACKED, ""};
    if (!st_files_find(s))
        return STRATA_OK;
    int code = st_files_list(s);
    if (code != STRATA_OK)
        return code;

    const struct st_file_entry *e = st_files_entry(s, path);
    if (e != NULL) {
        *out = reach_of_entry(e);
        return STRATA_OK;
    }

    ST_AUTO(st_path_candidates_release) struct st_path_candidates one = {0};
    st_path_candidates_add(&one, (struct st_path_candidate){.path = path});
    code = st_path_candidates_judge(s, &one);
    if (code == STRATA_OK)
        *out = reach_of_candidate(&one.list[0]);
    return code;
}
