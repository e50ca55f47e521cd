/* git_progress.c - see git_progress.h. */
#include "api/files/update/git_progress.h"

#include "api/files/git/commit_receipts.h"
#include "api/files/git/directory_questions.h"
#include "api/files/git/staging.h"
#include "api/files/saves/drafts.h"
#include "api/files/versions/presence.h"

static bool is_complete(struct st_git_activity *a)
{
    /* The first position needs no update of other files, if nothing precedes it. */
    bool is_first = a->last.since_s == 0 && a->move_count == 0;
    bool has_dealt_with_all = a->has_visited_all || !a->has_acted || is_first;
    return has_dealt_with_all && !a->has_files_left && st_git_answered(&a->git) == ST_OK;
}

/* A deleted file has no entry, so no update has visited it. */
static void cover_deleted_files(struct st_git_activity *a)
{
    for (struct st_new_change *c = a->changes; c < a->changes + a->change_count; c++) {
        if (c->state != ST_CHANGE_OPEN || c->made_by == NULL || !c->is_on_usual_branch)
            continue;

        ST_AUTO(st_tracked_end) struct st_tracked t = st_tracked_begin_unlisted(a->s, c->is.path.p);
        c->needs_receipt = st_tracked_read(&t) == STRATA_OK && st_tracked_is_deleted(&t);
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
        cover_deleted_files(a);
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
    /* A later commit may make a refused one fit to be shared. */
    for (size_t i = 0; i < a->change_count; i++)
        if (a->changes[i].state == ST_CHANGE_REFUSED)
            strcpy(a->now.imported, a->last.imported);

    if (a->has_acted || !st_git_stamps_equal(a->now.stamps, a->last.stamps))
        st_git_position_save(a->s, &a->now);
}

void st_git_progress_store(strata *s, bool is_saved)
{
    struct st_git_activity *a = s->files->git;
    bool is_due = a != NULL && is_saved && a->now.stamps.head != 0 && !s->files->is_merge_driver;
    if (is_due && !s->files->has_met_git)
        follow_index(a);
    if (is_due && is_complete(a))
        store_position(a);
    st_git_activity_close(s);
}
