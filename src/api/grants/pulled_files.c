/* pulled_files.c - see pulled_files.h. */
#include "api/grants/pulled_files.h"

#include <stdlib.h>

#include "api/files/git/activity.h"
#include "api/files/git/directory_questions.h"
#include "api/files/rules/candidates.h"
#include "api/files/versions/presence.h"

/* Appends the files that pulls have added since the job began, and that the remote's branch still has. */
static void list_pulled(strata *s, struct st_buf *paths)
{
    struct st_git_position position;
    st_git_position_load(s, &position);
    if (position.first_head[0] == '\0' || strcmp(position.head, position.first_head) == 0)
        return;

    struct st_git_activity *a;
    char upstream[ST_OBJECT_ID_SIZE], pulled[ST_OBJECT_ID_SIZE];
    bool is_known = st_git_activity(s, &a) == STRATA_OK &&
                    st_git_find_upstream(a, position.branch, upstream) &&
                    st_git_merge_base(&a->git, upstream, position.head, pulled);
    st_git_activity_close(s);
    if (!is_known)
        return;

    struct st_git_call call = {ST_GIT_ARGS("diff-tree", "-r", "-z", "--name-only",
                                           "--diff-filter=A", position.first_head, pulled),
                               .out = paths};
    (void)st_files_run_git(s, &call);
}

static bool was_removed_unshared(strata *s, const char *path)
{
    struct st_file_stamp stamp;
    if (strlen(path) > ST_FILE_PATH_MAX || st_files_entry(s, path) != NULL ||
        st_files_stamp(s, path, &stamp) != ST_TYPE_MISSING)
        return false;

    ST_AUTO(st_tracked_end) struct st_tracked t = st_tracked_begin_unlisted(s, path);
    return st_tracked_read(&t) == STRATA_OK && !st_tracked_was_created(&t);
}

/* Git has never written a file that the sparse checkout leaves out, so the job has not removed it. */
static void add_checked_out(strata *s, const struct st_path_candidates *missing,
                            struct st_file_warning *warning)
{
    struct st_file_facts *files = calloc(missing->count, sizeof *files);
    if (files == NULL)
        return;

    for (size_t i = 0; i < missing->count; i++) {
        files[i].path = missing->list[i].path;
        files[i].scope = missing->list[i].scope;
    }
    (void)st_git_observe_sparse(s, files, missing->count);

    for (const struct st_file_facts *f = files; f < files + missing->count; f++)
        if (f->scope == ST_SCOPE_DIRECTORY && !f->git.is_sparse)
            st_file_warning_add(warning, st_str_of(f->path), "removed before it was shared");
    free(files);
}

void st_pulled_files_add_removed(strata *s, struct st_file_warning *warning)
{
    if (!st_log_is_ephemeral(&s->log))
        return;

    ST_AUTO(st_buf_release) struct st_buf paths = st_buf_new();
    list_pulled(s, &paths);

    ST_AUTO(st_path_candidates_release) struct st_path_candidates missing = {0};
    for (struct st_str rest = st_buf_str(&paths); rest.n > 0;) {
        const char *path = st_take_until(&rest, '\0').p;
        if (was_removed_unshared(s, path))
            st_path_candidates_add(&missing, (struct st_path_candidate){.path = path});
    }
    if (missing.count > 0 && st_path_candidates_judge(s, &missing) == STRATA_OK)
        add_checked_out(s, &missing, warning);
}
