/* git_progress.c - see git_progress.h. */
#include "api/files/update/git_progress.h"

#include "api/files/git/commit_receipts.h"
#include "api/files/git/directory_questions.h"
#include "api/files/git/staging.h"
#include "api/files/git/unfinished_pull.h"
#include "api/files/rules/ignored_shared.h"
#include "api/files/saves/drafts.h"
#include "api/files/versions/presence.h"

static bool is_complete(struct st_git_activity *a)
{
    /* The first position needs no update of other files, if nothing precedes it. */
    bool is_first = a->last.since_s == 0 && a->move_count == 0;
    bool has_dealt_with_all = a->has_visited_all || !a->has_acted || is_first;

    /* A mark counts only if it is newer than the stored position. */
    bool has_new_mark = a->write_mark_ns != st_git_write_mark_ns(a->s);
    return has_dealt_with_all && !has_new_mark && !a->has_files_left &&
           st_git_answered(&a->git) == ST_OK;
}

/* A backup may move the branch to the remote's, and commit what is on disk. That commit lacks each file that has yet
 * to arrive. Nobody has deleted such a file, so a receipt keeps the other replicas from importing that change. */
static void cover_unarrived_files(struct st_git_activity *a)
{
    for (struct st_new_change *c = a->changes; c < a->changes + a->change_count; c++) {
        bool is_own_deletion = c->made_by != NULL && c->made_by->reads_files && c->is.to.n == 0;
        if (!is_own_deletion || c->state == ST_CHANGE_COVERED || c->is.path.n > ST_FILE_PATH_MAX)
            continue;

        const struct st_file_entry *e = st_files_entry(a->s, c->is.path.p);
        bool was_shown = e != NULL && (e->kind != ST_ENTRY_FILE || e->file.base[0] != '\0');
        bool was_committed_here = c->previous != NULL && c->previous->made_by != NULL;
        if (was_shown || was_committed_here)
            continue;

        c->state = ST_CHANGE_COVERED;
        c->needs_receipt = true;
    }
}

/* A commit that leaves the file on disk has only taken it out of Git, so no replica may import a deletion. A shared
 * file gets that receipt in its replay, but one that is excepted or on hold has none. */
static void cover_files_taken_out(struct st_git_activity *a)
{
    for (struct st_new_change *c = a->changes; c < a->changes + a->change_count; c++) {
        bool is_own_deletion = c->made_by != NULL && c->made_by->reads_files && c->is.to.n == 0;
        bool is_final = c->next == NULL && c->is_on_usual_branch;
        if (!is_own_deletion || !is_final || c->state != ST_CHANGE_OPEN ||
            c->is.path.n > ST_FILE_PATH_MAX)
            continue;

        struct st_file_stamp stamp;
        const char *path = c->is.path.p;
        bool stays = st_files_entry(a->s, path) == NULL || st_ignored_shared_is_held(a->s, path);
        if (!stays || st_files_stamp(a->s, path, &stamp) != ST_TYPE_FILE)
            continue;

        c->state = ST_CHANGE_COVERED;
        c->needs_receipt = true;
    }
}

/* No update visits a file that is deleted, or not shared. Its commits must not count once that has changed. */
static void cover_unshared_files(struct st_git_activity *a)
{
    for (struct st_new_change *c = a->changes; c < a->changes + a->change_count; c++) {
        const char *path = c->is.path.p;
        if (c->state != ST_CHANGE_OPEN || c->made_by == NULL || c->is.path.n > ST_FILE_PATH_MAX ||
            st_files_entry(a->s, path) != NULL)
            continue;

        ST_AUTO(st_tracked_end) struct st_tracked t = st_tracked_begin_unlisted(a->s, path);
        if (st_tracked_read(&t) != STRATA_OK)
            continue;
        bool is_local = !st_tracked_was_created(&t) && st_path_is_in_whole_directory(a->s, path);
        c->needs_receipt = is_local || st_tracked_is_deleted(&t);
        if (c->needs_receipt)
            c->state = ST_CHANGE_COVERED;
    }
}

void st_git_progress_record(strata *s)
{
    struct st_git_activity *a = s->files->git;
    if (a == NULL || !a->has_acted)
        return;

    if (a->has_visited_all) {
        cover_unarrived_files(a);
        cover_files_taken_out(a);
        cover_unshared_files(a);
        st_git_repair_index(a);
    }
    (void)st_files_draft_begin(s);
    a->has_files_left |= st_commit_receipts_write(a) != STRATA_OK;
    (void)st_files_draft_end(s);
}

enum disk_change { NO_FILE_DIFFERS, A_FILE_DIFFERS, A_FILE_IS_MISSING };

static enum disk_change compare_with_disk(strata *s)
{
    enum disk_change change = NO_FILE_DIFFERS;
    const struct st_file_list *r = &s->files->registry;
    for (const struct st_file_entry *e = r->list; e < r->list + r->count; e++) {
        struct st_file_stamp stamp;
        if (e->kind != ST_ENTRY_FILE || e->content == 0)
            continue;
        if (st_files_stamp(s, e->path, &stamp) == ST_TYPE_MISSING)
            return A_FILE_IS_MISSING;
        if (!st_file_stamp_equal(&stamp, &e->stamp))
            change = A_FILE_DIFFERS;
    }
    return change;
}

/* The index may have changed during the update, mostly by Strata's own staging. If no file has changed with it,
 * the next update need not ask Git. The copy must keep the entry of a file that has yet to be judged as missing. */
static void follow_index(struct st_git_activity *a)
{
    /* A running `git add` may have read a text that this update has replaced, and the copy has to show that. */
    if (st_git_is_at_work(a->s))
        st_git_await_index(a->s);

    uint64_t index = st_git_stamps_now(a->s).index;
    if (index == a->last.stamps.index)
        return;

    bool is_judged = index == a->now.stamps.index && a->has_visited_all;
    enum disk_change change = is_judged ? NO_FILE_DIFFERS : compare_with_disk(a->s);
    if (change != A_FILE_IS_MISSING)
        st_git_index_copy_renew(a->s);
    if (change == NO_FILE_DIFFERS)
        a->now.stamps.index = index;
}

static void store_position(struct st_git_activity *a)
{
    /* While its file is on hold, a later commit may make a refused one fit to be shared. */
    for (const struct st_new_change *c = a->changes; c < a->changes + a->change_count; c++) {
        const struct st_file_entry *e =
            c->state == ST_CHANGE_REFUSED ? st_files_entry(a->s, c->is.path.p) : NULL;
        if (e != NULL && e->problem != ST_PROBLEM_NONE)
            strcpy(a->now.imported, a->last.imported);
    }

    if (a->has_acted || !st_git_stamps_equal(a->now.stamps, a->last.stamps))
        st_git_position_save(a->s, &a->now);
}

void st_git_progress_store(strata *s, bool is_saved)
{
    struct st_git_activity *a = s->files->git;
    bool is_due = a != NULL && is_saved && a->now.stamps.head != 0 && !s->files->is_merge_driver;

    /* Only the index from before the pull explains the files that an autostash brings back. */
    is_due = is_due && !st_git_awaits_autostash(a);
    if (is_due && !s->files->has_met_git)
        follow_index(a);

    /* A slow checkout goes on writing files without changing any stamp. */
    if (is_due && is_complete(a) && !st_git_may_bypass_index(s, INT64_MAX))
        store_position(a);
    st_git_activity_close(s);
}
