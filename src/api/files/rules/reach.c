/* reach.c - tells whether a file reaches other replicas. See front_sharing.h. */
#include "api/files/rules/candidates.h"

static struct st_path_reach reach_of_entry(const struct st_file_entry *e)
{
    if (e->refusal == ST_REFUSAL_OWN_MEMORY)
        return (struct st_path_reach){ST_REACH_SHARED, ""};
    if (st_entry_is_unshared(e))
        return (struct st_path_reach){ST_REACH_LEFT_OUT, st_file_refusal_text(e->refusal)};
    if (e->file.held || e->problem == ST_PROBLEM_VANISHED || e->problem == ST_PROBLEM_VIEW)
        return (struct st_path_reach){ST_REACH_LEFT_OUT, "on hold"};
    return (struct st_path_reach){ST_REACH_SHARED, ""};
}

static struct st_path_reach reach_of_candidate(const struct st_path_candidate *c)
{
    if (c->scope != ST_SCOPE_NONE)
        return (struct st_path_reach){ST_REACH_SHARED, ""};
    if (c->skipped == NULL)
        return (struct st_path_reach){ST_REACH_UNTRACKED, ""};
    return (struct st_path_reach){c->is_left_out ? ST_REACH_LEFT_OUT : ST_REACH_PRIVATE,
                                  c->skipped};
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
    if (e != NULL && (e->directory.signs & ST_NESTED_SIGNS) == 0) {
        *out = reach_of_entry(e);
        return STRATA_OK;
    }

    ST_AUTO(st_path_candidates_release) struct st_path_candidates one = {0};
    struct st_file_stamp stamp;
    bool is_link = st_files_stamp(s, path, &stamp) == ST_TYPE_LINK;
    st_path_candidates_add(
        &one, (struct st_path_candidate){path, .asks_git_always = true, .is_special = is_link});
    code = st_path_candidates_judge(s, &one);
    if (code == STRATA_OK)
        *out = reach_of_candidate(&one.list[0]);
    return code;
}

bool st_given_path_is_inside(strata *s, const char *given, const char *given_directory)
{
    char path[ST_PATH_SIZE], directory[ST_PATH_SIZE];
    return st_files_find(s) && st_files_relative_any(s, given, path) == STRATA_OK &&
           st_files_relative_any(s, given_directory, directory) == STRATA_OK &&
           st_path_is_within(path, directory);
}
