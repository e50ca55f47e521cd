/* return_answer.c - the operator's answer about a file that one replica has deleted, and another has edited. */
#include "api/files/recording/presence_write.h"
#include "api/files/removals/removal_review.h"
#include "api/files/saves/file_update.h"
#include "api/files/update/locking.h"

static int answer_return(strata *s, const char *path, bool keeps)
{
    struct st_file_entry *e = st_files_entry(s, path);
    if (e == NULL || e->is_dropped || e->problem != ST_PROBLEM_RETURNED)
        return st_lib_fail(s, ST_NOT_FOUND, "%s awaits no such answer", path);

    st_removals_are_ordered(s);
    int code = keeps ? st_document_keep(s, e, &(bool){false}) : st_document_delete(s, e);
    return code == STRATA_OK && keeps ? st_document_update(s, e, ST_VIEW_STALE) : code;
}

int st_return_answer(strata *s, const char *path, bool keeps)
{
    ST_ENTER(s);
    int code = st_files_begin(s);
    return code == STRATA_OK ? st_files_end(s, answer_return(s, path, keeps)) : code;
}
