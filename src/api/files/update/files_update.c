/*
 * files_update.c - brings all views and tracked files of a worktree up to date.
 *
 * If nothing has changed, that takes one stat(2) for each file and folder, and no lock.
 */
#include "api/files/update/files_update.h"

#include "api/coordination/claims.h"
#include "api/files/disk/displaced.h"
#include "api/files/git/activity.h"
#include "api/files/git/directory_questions.h"
#include "api/files/git/staging.h"
#include "api/files/git/texts.h"
#include "api/files/git/unfinished_pull.h"
#include "api/files/git/users_git.h"
#include "api/files/list/linked_worktree.h"
#include "api/files/rules/claude_imports.h"
#include "api/files/rules/erased_paths.h"
#include "api/files/rules/kept_from_git.h"
#include "api/files/rules/new_folders.h"
#include "api/files/rules/news.h"
#include "api/files/rules/rule_store.h"
#include "api/files/rules/scan.h"
#include "api/files/rules/screen.h"
#include "api/files/rules/skill_links.h"
#include "api/files/rules/unreceived.h"
#include "api/files/saves/file_update.h"
#include "api/files/saves/held_moves.h"
#include "api/files/saves/observe.h"
#include "api/files/update/inherited_files.h"
#include "api/files/update/late_writes.h"
#include "api/files/update/left_to_git.h"
#include "api/files/update/locking.h"
#include "api/files/update/memory_folders.h"
#include "api/files/views/adopted_pull.h"
#include "api/files/views/view_holds.h"
#include "api/files/views/view_staleness.h"
#include "api/files/views/views.h"
#include "api/internal/home_repository.h"

#include <stdio.h>
#include <stdlib.h>

/* Whether the log has changed since the views were last rendered. */
static bool state_moved(strata *s, const struct st_file_list *r, struct st_tail *tail)
{
    memset(tail, 0, sizeof *tail);
    if (st_log_tail(&s->log, tail) != ST_OK)
        return false;
    return r->epoch != st_log_writer(&s->log).epoch || r->counter != tail->counter;
}

bool st_files_show(const struct st_file_list *r, bool claims)
{
    for (size_t i = 0; i < r->count; i++) {
        const struct st_view *v =
            r->list[i].kind == ST_ENTRY_VIEW ? st_view_find(r->list[i].view.name) : NULL;
        if (v != NULL && (claims ? v->shows_claims : v->shows_board))
            return true;
    }
    return false;
}

/* A number that changes with the heartbeats and claims that views show. 0: no view shows any. */
static uint64_t beside_of(strata *s, const struct st_file_list *r)
{
    char board[ST_PATH_SIZE + 8];
    snprintf(board, sizeof board, "%s/board", s->log.dir);
    return (st_files_show(r, false) ? (uint64_t)st_file_mtime_ns(board) : 0) +
           (st_files_show(r, true) ? st_claims_moves(s) : 0);
}

static bool scans(unsigned flags)
{
    return (flags & STRATA_FILES_NO_SCAN) == 0;
}

static bool rules_have_changed(const strata *s, unsigned flags)
{
    return scans(flags) && st_files_has_tracked(s->files) && st_files_is_main_worktree(s) &&
           st_exists(st_rule_store_change_mark(s).text);
}

static bool entry_dirty(strata *s, unsigned flags, uint64_t boot_us, const struct st_file_entry *e)
{
    struct st_file_stamp stamp;
    if ((flags & STRATA_FILES_ALL) != 0)
        return true;
    if (e->kind != ST_ENTRY_VIEW && !scans(flags))
        return false;
    if (e->kind == ST_ENTRY_RULE || e->kind == ST_ENTRY_FOLDER)
        return st_folder_changed(s, e);

    if (e->refusal == ST_REFUSAL_NESTED)
        return !st_entry_is_paused(s, e);
    if (e->file.unfinished_ms != 0)
        return true;
    if (e->refusal == ST_REFUSAL_LONG_LINE && st_entry_may_be_long_json(e))
        return true;

    /* Only a refusal waits for a change. 0.7.0 notes none, so its stray bytes get a second look too. */
    bool has_failed = e->problem == ST_PROBLEM_UNSHARED && e->refusal == ST_REFUSAL_NONE;
    bool was_refused_on_disk = e->refusal != ST_REFUSAL_NONE && e->stamp.inode != 0;
    if (st_files_stamp(s, e->path, &stamp) != ST_TYPE_FILE)
        return e->kind == ST_ENTRY_VIEW || e->content != 0 || was_refused_on_disk || has_failed;

    /* A crash can keep a file's new bytes, and lose its new size and times. So each boot reads it again. */
    bool was_read_before_boot = e->kind == ST_ENTRY_FILE && e->problem == ST_PROBLEM_NONE &&
                                (uint64_t)e->looked_ns / 1000 < boot_us;
    return has_failed || was_read_before_boot || !st_entry_unchanged(e, &stamp);
}

struct work {
    strata *s;
    unsigned flags;
    bool moved;    /* what the files show may have changed */
    bool log_only; /* and only new records can be the cause */
    struct st_tail tail;
    uint64_t beside;
    uint64_t now_ms;
    uint64_t boot_us;
    struct st_git_activity *git; /* NULL, unless the update visits all tracked files */
    bool git_moved;              /* a commit may have brought an edit that no file shows */
    bool knows_ignore_rules;
    bool defers_deletions;
    bool awaits_git; /* a hook has left files out */
    bool later;      /* the next command has to try again */
};

/* What there is to do. Without the lock this is a guess. */
static struct work look(strata *s, unsigned flags)
{
    const struct st_file_list *r = &s->files->registry;
    uint64_t now = s->log.env->wall_ms(s->log.env->ctx);
    struct work w = {.s = s, .flags = flags, .beside = beside_of(s, r), .now_ms = now};
    w.boot_us = s->log.env->boot_time_us(s->log.env->ctx);
    bool aged = now < r->checked_ms || now - r->checked_ms > ST_FILES_BOARD_MS;
    bool beside_moved = w.beside != 0 && (w.beside != r->beside || aged);
    bool log_moved = state_moved(s, r, &w.tail);
    w.log_only = !beside_moved && (flags & STRATA_FILES_RENDER) == 0;
    w.moved = (log_moved || !w.log_only) && (flags & STRATA_FILES_EDITS) == 0;
    return w;
}

/* The wait for the records of a queue's commit can end although nothing has changed. */
static bool has_waiting_commit(const strata *s, unsigned flags, const struct st_file_entry *e)
{
    return scans(flags) && st_adopted_pull_waits(s, e);
}

static bool is_stale(strata *s, const struct work *w, const struct st_file_entry *e)
{
    if (e->kind == ST_ENTRY_FILE)
        return e->has_news;
    if (has_waiting_commit(s, w->flags, e))
        return true;
    if (w->git_moved && !e->view.committed && st_view_find(e->view.name) == &st_view_adopted_queue)
        return true;
    return w->moved && !e->view.committed && (!w->log_only || st_files_moved(s, e, &w->tail));
}

static unsigned why_of(strata *s, const struct work *w, const struct st_file_entry *e)
{
    struct st_file_stamp stamp;
    bool was_on_disk = e->kind == ST_ENTRY_FILE && e->stamp.inode != 0;
    if (w->defers_deletions && was_on_disk && !e->has_news &&
        st_files_stamp(s, e->path, &stamp) == ST_TYPE_MISSING)
        return 0;

    unsigned why = 0;
    bool has_new_commit =
        e->kind == ST_ENTRY_FILE && w->git != NULL && st_git_changes_of(w->git, e->path) != NULL;
    if (has_new_commit || entry_dirty(s, w->flags, w->boot_us, e))
        why |= ST_VIEW_DIRTY;
    if (is_stale(s, w, e))
        why |= ST_VIEW_STALE;
    if ((w->flags & STRATA_FILES_RENDER) == 0)
        return why;

    /* Only a restored state has files without a base. Other missing files were deleted. */
    bool is_restored = e->scope != ST_SCOPE_DIRECTORY && e->content != 0 && e->file.base[0] == '\0';
    why |= e->kind == ST_ENTRY_VIEW || is_restored ? ST_VIEW_STALE | ST_VIEW_FORCE : ST_VIEW_STALE;
    return why;
}

static void report(strata *s, struct work *w, const char *subject, int code)
{
    bool is_repeated = code == ST_TIMEOUT && s->files->has_met_git;
    bool awaits_pop = st_git_is_pulling(s) && strcmp(s->error.message, ST_REASON_STASHED) == 0;
    if (code != STRATA_OK && !is_repeated && !awaits_pop)
        st_lib_notice(s, "%s: %s", subject, s->error.message);
    w->later = w->later || st_files_is_temporary(code) || code == ST_OUTCOME_UNKNOWN;
}

static void report_file(void *arg, const char *path, int code)
{
    struct work *w = arg;
    report(w->s, w, path, code);
}

/* Each update reads a held view again, but only the first one reports the secret. */
static void update_view(strata *s, struct work *w, struct st_file_entry *e, unsigned why)
{
    const char *reported = e->problem == ST_PROBLEM_SECRET ? e->reason : "";
    int code = st_view_update(s, e, why);
    if (code != STRATA_DENIED || strcmp(reported, s->error.message) != 0)
        report(s, w, e->path, code);
}

static bool is_tracked_file(const struct st_file_entry *e)
{
    return e->kind == ST_ENTRY_FILE && !e->is_dropped;
}

/* Files may go on vanishing after the first one is found. Then the update covers those, too. */
static void add_vanished(strata *s, unsigned *whys)
{
    struct st_file_list *r = &s->files->registry;
    bool any = false;
    for (size_t i = 0; i < r->count; i++) {
        r->list[i].file.has_vanished = whys[i] != 0 && st_entry_has_vanished(s, &r->list[i]);
        any = any || r->list[i].file.has_vanished;
    }
    if (any)
        st_vanished_await(s);
    for (size_t i = 0; any && i < r->count; i++)
        whys[i] |= r->list[i].file.has_vanished ? ST_VIEW_DIRTY : 0;
}

/* `whys` is all zero. Both arrays have room for each entry. */
static int update_listed(strata *s, struct work *w, size_t first, unsigned *whys,
                         struct st_document_job *jobs)
{
    struct st_file_list *r = &s->files->registry;
    for (size_t i = first; i < r->count; i++) {
        struct st_file_entry *e = &r->list[i];
        whys[i] = e->kind == ST_ENTRY_VIEW || is_tracked_file(e) ? why_of(s, w, e) : 0;
        e->has_news = false;
    }
    if (first == 0 && scans(w->flags))
        add_vanished(s, whys);

    struct st_documents_update files = {jobs, .report = report_file, .arg = w};
    for (size_t i = first; i < r->count; i++) {
        struct st_file_entry *e = &r->list[i];
        if (whys[i] != 0 && st_entry_is_left_to_git(s, w->git, e, whys[i]))
            w->awaits_git = w->later = true;
        else if (whys[i] != 0 && e->kind == ST_ENTRY_VIEW)
            update_view(s, w, e, whys[i]);
        else if (whys[i] != 0)
            jobs[files.count++] = (struct st_document_job){e, whys[i]};
    }

    int code = st_documents_update(s, &files);
    for (size_t i = 0; i < files.count; i++)
        jobs[i].e->file.has_vanished = false;
    return code;
}

/* If one file fails, reports that and continues with the others. */
static void update_entries(strata *s, struct work *w, size_t first)
{
    size_t count = s->files->registry.count;
    if (first == count)
        return;

    unsigned *whys = calloc(count, sizeof *whys);
    struct st_document_job *jobs = calloc(count, sizeof *jobs);
    bool has_memory = whys != NULL && jobs != NULL;
    int code = has_memory ? update_listed(s, w, first, whys, jobs) : st_lib_no_memory(s);
    report(s, w, "tracked files", code);
    w->later = w->later || code != STRATA_OK;
    free(whys);
    free(jobs);
}

/* A file that was not written gets another try after any change of the files or the rules. */
static void receive_new_files(strata *s, struct work *w, struct st_file_news *news)
{
    const struct st_files *f = s->files;
    bool has_changed = f->changed_tracked || f->changed_set || f->registry.cursor == 0;
    if (news->unlisted.count == 0 && !(has_changed && st_files_has_tracked(f)))
        return;

    size_t first_received = f->registry.count;
    st_unreceived_recall(s, &news->unlisted);
    int code = st_file_news_admit(s, news);
    report(s, w, "received files", code);
    update_entries(s, w, first_received);

    /* A text that has arrived may import files that were here before. */
    size_t first_imported = f->registry.count;
    if (w->knows_ignore_rules)
        report(s, w, "imports of CLAUDE.md", st_claude_imports_track(s));
    update_entries(s, w, first_imported);

    bool is_complete = news->cursor != 0 || !st_unreceived_are_unknown(s);
    if (code == STRATA_OK && f->preview == NULL && is_complete)
        report(s, w, "received files", st_unreceived_store(s, &news->unlisted));
}

void st_files_update_locked(strata *s, unsigned flags)
{
    struct st_files *f = s->files;
    struct st_file_list *r = &f->registry;
    ST_AUTO(st_file_news_release) struct st_file_news news = {0};
    if (rules_have_changed(s, flags))
        (void)st_file_remove(st_rule_store_change_mark(s).text);
    int rules_code = st_folders_follow_ignore_rules(s);

    /* 0.9.0 keeps no list of what it has declined or skipped. */
    if (!f->is_adopting && st_unreceived_are_unknown(s)) {
        st_folders_note_skipped(s);
        st_unreceived_look_again(s);
    }
    struct work w = look(s, flags);
    report(s, &w, "ignore rules", rules_code);
    w.knows_ignore_rules = rules_code == STRATA_OK;
    uint64_t git_mark = st_git_head_mark(s);

    if (f->caller == ST_CALLED_BEFORE_REBASE || f->caller == ST_CALLED_BEFORE_STASH)
        w.awaits_git = w.later = true;
    else if (scans(flags) && w.knows_ignore_rules)
        report(s, &w, "new files", st_folders_scan(s, flags));

    /* A missing file may have moved into such a folder, and a move is recognised only within one update. */
    w.defers_deletions = scans(flags) && st_new_folders_are_waiting(s);
    if (scans(flags) && st_files_has_tracked(f))
        w.later |= st_git_activity(s, &w.git) != STRATA_OK;
    w.git_moved = scans(flags) && (r->git_mark != git_mark || st_git_head_has_moved(s));
    if (w.moved && st_files_has_tracked(f))
        report(s, &w, "received files", st_file_news_read(s, &news));
    update_entries(s, &w, 0);
    report(s, &w, "moved files", st_held_moves_finish(s));

    /* A deleted file or link may be in the way of a received file, so these come last. */
    if (news.unlisted.count > 0)
        report(s, &w, "links to skills", st_skill_links_update(s));
    receive_new_files(s, &w, &news);
    report(s, &w, "links to skills", st_skill_links_update(s));
    st_late_writes_record(s);

    if (w.git != NULL)
        w.git->has_visited_all = !w.later && !w.defers_deletions;
    f->awaits_git |= w.awaits_git || f->has_met_git;
    if (scans(flags) && !w.awaits_git) {
        f->changed_tracked |= r->git_mark != git_mark;
        r->git_mark = git_mark;
        f->was_interrupted &= w.later;
        f->has_skipped_update = f->has_met_git || w.defers_deletions;
    }
    if (w.moved && !w.later) {
        r->epoch = st_log_writer(&s->log).epoch;
        r->counter = w.tail.counter;
        r->cursor = news.cursor;
        r->beside = w.beside;
        r->checked_ms = w.now_ms;
        f->changed = true;
    }
}

/* A recorded save may have to be written back. So during a rebase, the files are not read either. */
static int skip_for_rebase(strata *s, bool must_update)
{
    if (must_update)
        return st_lib_fail(s, ST_TIMEOUT, ST_REASON_REBASING);
    if (!s->files->has_skipped_update && s->files->caller == ST_CALLED_BY_USER)
        st_lib_notice(s, ST_REASON_REBASING);
    s->files->has_skipped_update = s->files->awaits_git = true;
    return STRATA_OK;
}

static bool is_settled_file(const struct st_file_entry *e)
{
    return e->kind == ST_ENTRY_FILE && st_entry_unchanged(e, &e->stamp);
}

static bool needs_look(strata *s, unsigned flags, uint64_t boot_us, const struct st_file_entry *e)
{
    return entry_dirty(s, flags, boot_us, e) || has_waiting_commit(s, flags, e);
}

/* Most changes show in a folder or in a file that was just written. Those are few, so they come first. */
static bool has_dirty_entry(strata *s, unsigned flags)
{
    const struct st_file_list *r = &s->files->registry;
    uint64_t boot_us = s->log.env->boot_time_us(s->log.env->ctx);
    for (const struct st_file_entry *e = r->list; e < r->list + r->count; e++)
        if (!is_settled_file(e) && needs_look(s, flags, boot_us, e))
            return true;
    for (const struct st_file_entry *e = r->list; e < r->list + r->count; e++)
        if (is_settled_file(e) && needs_look(s, flags, boot_us, e))
            return true;
    return false;
}

static int update_once(strata *s, unsigned flags, bool *again)
{
    const struct st_file_list *r = &s->files->registry;
    bool received;
    *again = false;
    int code = st_files_list(s);
    if (code == STRATA_OK && (!s->files->loaded || st_files_were_cleaned(s)))
        code = st_files_inherit(s);
    if (code != STRATA_OK || !s->files->loaded)
        return code;
    bool dirty = scans(flags) && (st_git_head_mark(s) != r->git_mark || st_git_has_acted(s));
    dirty = dirty || rules_have_changed(s, flags) || st_memory_folders_are_due(s);
    dirty = dirty || (scans(flags) && st_git_staging_is_due(s));
    dirty = dirty || has_dirty_entry(s, flags) || st_kept_from_git_is_due(s);
    if (!dirty && !look(s, flags).moved && !st_late_writes_due(s))
        return STRATA_OK;
    /* Receive first, so that lines which Git has put into a tracked file are known. */
    if (dirty && st_files_has_tracked(s->files) && s->take_fetched(s, &received) != STRATA_OK)
        st_lib_notice(s, "cannot receive the records that `git fetch` brought: %s",
                      s->error.message);
    bool must_wait = (flags & ST_FILES_AWAIT_LOCK) != 0;
    code = must_wait ? st_files_begin_in_turn(s) : st_files_begin_update(s);
    s->files->has_skipped_update |= code == ST_TIMEOUT;
    if (code != STRATA_OK)
        return code == ST_TIMEOUT && !must_wait ? STRATA_OK : code;

    /* An abort would take the edits of a lock's holder away. Nothing changes while the rebase stands still. */
    bool is_release = must_wait && (flags & STRATA_FILES_EDITS) != 0;
    bool may_read = is_release && st_git_rebase_has_stopped(s);
    if (st_git_is_in_young_rebase(s) && !may_read)
        return st_files_end(s, skip_for_rebase(s, must_wait));
    if (s->files->loaded)
        st_files_update_locked(s, must_wait ? flags : flags | ST_FILES_AWAIT_QUIET);
    code = st_files_end(s, code);
    struct st_tail tail;
    *again = code == STRATA_OK && (flags & STRATA_FILES_EDITS) == 0 && state_moved(s, r, &tail);
    return code;
}

int strata_files_update(strata *s, unsigned flags, strata_files_result *result)
{
    ST_ENTER(s);
    if (result != NULL)
        memset(result, 0, sizeof *result);
    if (s->log.read_only || !st_files_find(s))
        return STRATA_OK;
    st_home_repository_upgrade(s);
    s->files->result = (strata_files_result){0};
    st_fd_close(&s->files->root_fd); /* the directory may have been replaced since */
    int code = STRATA_OK;
    bool again = true;
    for (int i = 0; code == STRATA_OK && again && i < 4; i++) {
        s->files->has_met_git = s->files->awaits_git = false;
        code = update_once(s, flags, &again);
        again |= s->files->has_met_git;
        if (s->files->has_met_git)
            continue;
        flags &= ~(unsigned)(STRATA_FILES_ALL | STRATA_FILES_RENDER);
        flags |= STRATA_FILES_NO_SCAN;
    }
    if (s->files->has_met_git)
        st_users_git_tell(s);
    if (st_files_has_tracked(s->files))
        st_erased_paths_tell(s);
    if (result != NULL)
        *result = s->files->result;
    return code;
}

int st_files_catch_up(strata *s)
{
    ST_ENTER(s);
    if (!st_files_find(s) || !s->files->has_skipped_update)
        return STRATA_OK;

    int code = st_files_begin_in_turn(s);
    if (code != STRATA_OK)
        return code;
    if (st_git_is_in_young_rebase(s))
        return st_files_end(s, STRATA_OK);

    /* An editor may fetch at any time. But a push must send the records of all that it commits. */
    bool may_wait = s->files->caller == ST_CALLED_BY_FETCH;
    st_files_update_locked(s, STRATA_FILES_EDITS | (may_wait ? ST_FILES_AWAIT_QUIET : 0));
    return st_files_end(s, STRATA_OK);
}

void st_files_set_caller(strata *s, enum st_git_caller caller)
{
    if (st_files_find(s))
        s->files->caller = caller;
}
