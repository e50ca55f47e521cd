/* join_answer.c - the operator's answer to the pending item of a join. */
#include "api/files/recording/presence_notes.h"
#include "api/files/removals/removal_review.h"
#include "api/files/saves/file_update.h"
#include "api/files/update/locking.h"

static int answer_file(strata *s, struct st_file_entry *e, bool with_lines)
{
    ST_AUTO(st_tracked_end) struct st_tracked t = st_tracked_begin(s, e);
    int code = st_tracked_update(&t, ST_REQUEST_NONE);
    if (code != STRATA_OK)
        return code;

    t.author = s->agent[0] != '\0' ? s->agent : s->files->agent;
    code = st_tracked_answer_join(&t, with_lines);
    return code == STRATA_OK ? st_tracked_update(&t, ST_REQUEST_NONE) : code;
}

static bool has_join_item(const struct st_file_entry *e)
{
    return !e->is_dropped &&
           (e->problem == ST_PROBLEM_COMBINED || e->problem == ST_PROBLEM_OFFERED);
}

int st_join_answer(strata *s, const char *given, bool with_lines)
{
    char path[ST_PATH_SIZE];
    int code = st_files_begin(s);
    if (code != STRATA_OK)
        return code;

    struct st_file_list *r = &s->files->registry;
    size_t count = 0;
    st_removals_are_ordered(s);
    code = st_files_relative_any(s, given, path);
    for (size_t i = 0; code == STRATA_OK && i < r->count; i++) {
        if (!has_join_item(&r->list[i]) || !st_path_is_within(r->list[i].path, path))
            continue;
        code = answer_file(s, &r->list[i], with_lines);
        count++;
    }
    if (code == STRATA_OK && count == 0) {
        st_lib_fail(s, ST_NOT_FOUND, "%s has no joining lines that await an answer", path);
        code = st_lib_hint(s, "`strata pending` lists such files");
    }
    return st_files_end(s, code);
}
