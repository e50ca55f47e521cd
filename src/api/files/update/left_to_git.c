/* left_to_git.c - see left_to_git.h. */
#include "api/files/update/left_to_git.h"

#include "api/files/git/texts.h"
#include "api/files/git/unfinished_pull.h"
#include "api/files/git/users_git.h"
#include "api/files/saves/file_update.h"
#include "api/files/views/views.h"

/* A stash takes a file that HEAD lacks from the index, even if it is missing. So the pop brings it back. */
static bool is_lost_in_stash(struct st_git_activity *a, const struct st_file_entry *e)
{
    return a != NULL && e->kind == ST_ENTRY_FILE && e->file.has_vanished &&
           st_git_staged(a, e->path).blob.n > 0 && !st_git_commit_has(a, "HEAD", e->path);
}

/* A rebase stops if a file or the index changes, and a stash is about to reset the files. So their hooks take only the
 * saves that no commit shows, and that need no merge. If a counter is committed as 0, shared as 2 and saved as 3, this
 * records the 3. Otherwise the popped 3 would look like a second edit of the 0, and conflict with the 2. */
static bool is_left_by_hook(strata *s, struct st_git_activity *a, struct st_file_entry *e)
{
    bool is_before_stash = s->files->caller == ST_CALLED_BEFORE_STASH;
    if (is_before_stash && e->file.has_vanished)
        return !is_lost_in_stash(a, e);
    if (!is_before_stash && st_git_will_unstash(s, e))
        return true;
    if (!is_before_stash && s->files->caller != ST_CALLED_BEFORE_REBASE)
        return false;

    bool is_plain_file = e->kind == ST_ENTRY_FILE && e->problem == ST_PROBLEM_NONE;
    if (!is_plain_file || a == NULL || st_git_changes_of(a, e->path) != NULL)
        return true;

    ST_AUTO(st_tracked_end) struct st_tracked t = st_tracked_begin(s, e);
    return st_tracked_look(&t) != STRATA_OK || !st_tracked_is_current(&t);
}

/* A save of a file that has news would have to be written back. So even that is not read. */
static bool awaits_users_git(strata *s, const struct st_file_entry *e, unsigned why)
{
    bool may_be_written = (why & ST_VIEW_STALE) != 0 && (why & ST_VIEW_FORCE) == 0;
    bool is_known_to_git =
        e->kind == ST_ENTRY_FILE || st_view_find(e->view.name) == &st_view_adopted_queue;
    if (!may_be_written || !is_known_to_git || !st_users_git_is_running(s))
        return false;

    st_users_git_tell(s);
    return true;
}

bool st_entry_is_left_to_git(strata *s, struct st_git_activity *a, struct st_file_entry *e,
                             unsigned why)
{
    return awaits_users_git(s, e, why) || is_left_by_hook(s, a, e);
}
