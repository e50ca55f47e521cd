/* pulled_files.c - see pulled_files.h. */
#include "api/grants/pulled_files.h"

#include "api/files/git/directory_questions.h"
#include "api/files/rules/candidates.h"
#include "api/files/versions/presence.h"

static bool shares_directory(const strata *s)
{
    const struct st_file_list *r = &s->files->registry;
    for (const struct st_file_entry *e = r->list; e < r->list + r->count; e++)
        if (e->kind == ST_ENTRY_RULE && e->scope == ST_SCOPE_DIRECTORY)
            return true;
    return false;
}

static bool was_never_shared(strata *s, const char *path)
{
    if (strlen(path) > ST_FILE_PATH_MAX || st_files_entry(s, path) != NULL)
        return false;

    ST_AUTO(st_tracked_end) struct st_tracked t = st_tracked_begin_unlisted(s, path);
    return st_tracked_read(&t) == STRATA_OK && !st_tracked_was_created(&t);
}

void st_pulled_files_add_removed(strata *s, struct st_file_warning *warning)
{
    if (!st_log_is_ephemeral(&s->log) || !shares_directory(s))
        return;

    ST_AUTO(st_buf_release) struct st_buf paths = st_buf_new();
    struct st_git_call call = {ST_GIT_ARGS("ls-files", "-z", "--deleted"), .out = &paths};
    (void)st_files_run_git(s, &call);

    ST_AUTO(st_path_candidates_release) struct st_path_candidates missing = {0};
    for (struct st_str rest = st_buf_str(&paths); rest.n > 0;) {
        const char *path = st_take_until(&rest, '\0').p;
        if (was_never_shared(s, path))
            st_path_candidates_add(&missing, (struct st_path_candidate){.path = path});
    }
    if (missing.count == 0 || st_path_candidates_judge(s, &missing) != STRATA_OK)
        return;

    for (size_t i = 0; i < missing.count; i++)
        if (missing.list[i].scope == ST_SCOPE_DIRECTORY)
            st_file_warning_add(warning, st_str_of(missing.list[i].path),
                                "removed before it was shared");
}
