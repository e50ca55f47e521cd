/* tracked_update.c - brings one tracked file up to date: records its save, then writes or removes it. */
#include "api/files/tracked/tracked.h"

#include "api/files/merges/tracked_merge.h"
#include "api/files/tracked/tracked_base.h"
#include "engine/merge/code_fences.h"

/* --- writing the file ------------------------------------------------------------------------- */

static int shows_now(struct st_tracked *t)
{
    struct st_line_place last = st_tracked_last(t);
    return st_tracked_shows(t, &t->now, last.side == ST_SIDE_START ? NULL : &last.line);
}

/* Edits that are each right can leave a code block open together; so can a merge in Git. */
static void check_fences(struct st_tracked *t, struct st_str before, struct st_str after)
{
    size_t line = st_fence_unpaired(after);
    if (line > 0 && (t->merged || st_fence_unpaired(before) == 0))
        st_lib_notice(t->s, "%s:%zu: a code block lacks a fence after a merge; check it",
                      t->e->path, line);
}

static int replace_file(struct st_tracked *t, struct st_str text, struct st_buf *displaced)
{
    struct st_shown before;
    bool is_known = st_tracked_base(t, &before);
    st_files_busy(t->s);
    int code = st_files_replace(t->s, t->e, t->path, text, st_buf_str(&t->file), displaced);
    if (code == STRATA_OK || code == ST_CONFLICT)
        st_tracked_note_arrival(t, is_known ? before.edits : 0);
    return code;
}

/* Writes the text into the file, until no other process writes in between. */
static int write_file(struct st_tracked *t, bool missing)
{
    int code = STRATA_OK;
    bool done = false, raced = false;
    for (int i = 0; code == STRATA_OK && !done && i < ST_FILES_TRIES; i++) {
        struct st_buf next = st_buf_new(), displaced = st_buf_new();
        struct st_str had = st_buf_str(&t->file);
        struct st_shown shown = t->now;
        code = st_tracked_file_now(t, &next);
        if (code == STRATA_OK && (missing || !st_str_equal(st_buf_str(&next), had)))
            code = replace_file(t, st_buf_str(&next), &displaced);
        if (code == STRATA_OK) {
            check_fences(t, had, st_buf_str(&next));
            code = shows_now(t);
            done = true;
        } else if (code == ST_CONFLICT) {
            /* The displaced text is an edit of what the file showed before. */
            code = st_tracked_record(t, st_buf_str(&displaced));
            if (code == STRATA_OK)
                code = st_tracked_shows(t, &shown, NULL);
            missing = false;
            raced = true;
        }
        st_buf_release(&displaced);
        st_buf_release(&t->file);
        t->file = next;
    }
    if (code == STRATA_OK && raced)
        st_files_displaced_done(t->s, t->path);
    return code;
}

/* --- an update -------------------------------------------------------------------------------- */

static bool was_never_shown(const struct st_file_entry *e)
{
    return e->content == 0 && e->base[0] == '\0';
}

static bool follows_deletion(const struct st_tracked *t)
{
    return t->e->scope == ST_SCOPE_DIRECTORY && st_tracked_is_deleted(t);
}

static void forget(struct st_tracked *t)
{
    t->e->is_dropped = true;
    if (t->presence.deletion_count > 0)
        st_file_marks_forget(t->s, t->e->path);
}

/* A file has the name of a deleted one. */
static int record_anew(struct st_tracked *t)
{
    bool is_leftover = false;
    int code = st_tracked_find_leftover(t, &is_leftover);
    if (code != STRATA_OK || is_leftover)
        return code;

    t->e->held = false;
    return st_tracked_record_exactly(t, st_buf_str(&t->file));
}

/* Records the file's text as an edit, unless Git has put it there. */
static int record_or_hold(struct st_tracked *t)
{
    bool held = false, followed = !was_never_shown(t->e);
    int code = st_tracked_receive_restored(t);
    if (code == STRATA_OK && (!followed || t->e->held) && follows_deletion(t))
        return record_anew(t);
    if (code == STRATA_OK && followed)
        code = st_tracked_hold(t, &held);
    if (code != STRATA_OK || held)
        return code;
    code = st_tracked_record(t, st_buf_str(&t->file));
    t->e->held = false;
    return code;
}

/* A process may have recorded or written a later text, and died before it saved the entry. Then a
 * writer that undoes a part of that text seems to change nothing there. */
static int list_if_base_is_uncertain(struct st_tracked *t)
{
    if (!t->s->files->was_interrupted || t->now.edits == 0 || st_tracked_is_current(t) ||
        st_file_stamp_equal(&t->stamp, &t->e->stamp))
        return STRATA_OK;

    ST_AUTO(st_buf_release) struct st_buf shared = st_buf_new();
    int code = st_tracked_file_now(t, &shared);
    if (code != STRATA_OK || st_str_equal(st_buf_str(&shared), st_buf_str(&t->file)))
        return code;
    return st_tracked_list_saved(
        t, st_buf_str(&t->file),
        "an update was interrupted, so the save was merged with an older text");
}

static int record_save(struct st_tracked *t, bool take)
{
    struct st_str is = st_buf_str(&t->file);
    if (take)
        return st_tracked_record_exactly(t, is);

    bool differs = t->e->content == 0 || st_checksum(is.p, is.n) != t->e->content;
    int code = list_if_base_is_uncertain(t);
    return code == STRATA_OK && differs ? record_or_hold(t) : code;
}

static int remove_file(struct st_tracked *t)
{
    if (st_file_writers(t->path) == ST_WRITERS_SOME)
        return st_lib_fail(t->s, ST_CONFLICT,
                           "another replica has deleted this file, but a program here "
                           "still has it open for writing");

    ST_AUTO(st_buf_release) struct st_buf displaced = st_buf_new();
    st_files_busy(t->s);
    int code = st_files_take_away(t->s, t->e, t->path, st_buf_str(&t->file), &displaced);
    if (code == STRATA_OK) {
        t->s->files->result.written++;
        forget(t);
    }
    if (code != ST_CONFLICT)
        return code;

    /* It was saved at the last moment, which is an edit that the deletion had not seen. */
    code = st_tracked_record(t, st_buf_str(&displaced));
    return code == STRATA_OK ? write_file(t, true) : code;
}

static int update_present(struct st_tracked *t)
{
    if (!st_tracked_was_created(t) && t->e->scope == ST_SCOPE_LOCAL)
        return STRATA_OK;

    st_files_looked(t->s, t->e, &t->stamp, st_buf_str(&t->file));
    if (t->e->held)
        return STRATA_OK;
    return follows_deletion(t) ? remove_file(t) : write_file(t, false);
}

/* A checkout or a clean-up may have removed it. Leaves it missing, and keeps the text. */
static void leave_missing(struct st_tracked *t)
{
    struct st_file_entry *e = t->e;
    if (e->content != 0 && st_tracked_caller_may_track(t))
        st_lib_notice(t->s, "%s is gone; its text is kept, and `strata track %s` writes it again",
                      e->path, e->path);
    e->content = 0;
    st_files_changed(t->s, e);
}

bool st_entry_is_directory_now(strata *s, const struct st_file_entry *e)
{
    struct st_file_stamp stamp;
    return e->scope == ST_SCOPE_DIRECTORY &&
           st_files_stamp(s, e->path, &stamp) == ST_TYPE_DIRECTORY;
}

static int create_file(struct st_tracked *t)
{
    if (st_entry_is_directory_now(t->s, t->e))
        st_directory_remove(t->path); /* if it is empty */
    if (st_entry_is_directory_now(t->s, t->e))
        return st_lib_fail(t->s, ST_INVALID,
                           "a directory with the same name is in the way; move it aside");

    t->e->held = false;
    int code = st_files_make_parents(t->s, t->e->path);
    return code == STRATA_OK ? write_file(t, true) : code;
}

static int update_missing(struct st_tracked *t, bool restore)
{
    struct st_file_entry *e = t->e;
    bool is_in_directory = e->scope == ST_SCOPE_DIRECTORY;
    bool is_received =
        is_in_directory ? e->base[0] == '\0' : e->scope == ST_SCOPE_PATTERN && was_never_shown(e);
    bool is_unwanted =
        is_received && (!st_tracked_was_created(t) || (!restore && st_tracked_is_deleted(t)));

    if (is_unwanted || follows_deletion(t)) {
        forget(t);
    } else if ((restore || is_received) && st_tracked_was_created(t)) {
        return create_file(t);
    } else if (is_in_directory) {
        e->has_vanished = e->content != 0; /* st_vanished_settle() judges all such files together */
    } else if (!restore) {
        leave_missing(t);
    }
    return STRATA_OK;
}

static enum st_file_problem problem_of(struct st_tracked *t)
{
    const struct st_file_entry *e = t->e;
    struct st_shown shown;
    if (e->content == 0 && e->scope == ST_SCOPE_DIRECTORY)
        return ST_PROBLEM_VANISHED;
    if (e->content == 0) {
        bool has_unshown_edits =
            !e->held && st_tracked_base(t, &shown) && shown.edits < t->now.edits;
        return has_unshown_edits ? ST_PROBLEM_MISSING : ST_PROBLEM_NONE;
    }
    if (e->held)
        return e->scope != ST_SCOPE_LOCAL ? ST_PROBLEM_HELD : ST_PROBLEM_NONE;
    return st_tracked_presence_problem(t);
}

static void note_outcome(struct st_tracked *t, int code)
{
    struct st_file_entry *e = t->e;
    if (code == STRATA_OK) {
        enum st_file_problem problem = problem_of(t);
        st_entry_set_problem(t->s, e, problem, problem == e->problem ? e->reason : "");
        return;
    }

    /* A refused text needs no second look until it changes. After any other failure, each update
     * tries again. */
    bool waits_for_change = t->is_refused && e->scope != ST_SCOPE_LOCAL;
    e->stamp = waits_for_change ? t->stamp : (struct st_file_stamp){0};
    if (waits_for_change)
        e->looked_ns = st_clock_ns(ST_CLOCK_WALL);
    st_files_changed(t->s, e);
    st_entry_set_problem(t->s, e, ST_PROBLEM_UNSHARED, t->s->error.message);
}

/* Checks for an edit again: the file may have changed since the caller looked. */
static int update(struct st_tracked *t, bool restore, bool take)
{
    strata *s = t->s;
    int code = st_files_path(s, t->e->path, t->path);
    if (code == STRATA_OK)
        code = st_tracked_read(t);
    if (code != STRATA_OK)
        return code;
    st_file_await_writers(s->log.env, t->path);
    code = st_files_read(s, t->path, &t->file, &t->stamp);
    bool missing =
        code == STRATA_NOT_FOUND || (code == STRATA_INVALID && st_entry_is_directory_now(s, t->e));
    if (code == STRATA_OK)
        code = record_save(t, take);
    if (code == STRATA_OK || missing)
        code = st_tracked_reconcile(t);
    if (code == STRATA_OK)
        code = st_tracked_drop_standins(t);
    if (restore)
        t->e->held = false;
    if (code != STRATA_OK)
        return code;
    return missing ? update_missing(t, restore) : update_present(t);
}

int st_tracked_update(struct st_tracked *t, bool restore, bool take)
{
    t->writer = (struct st_file_writer){0};
    t->author = t->s->files->agent;
    int code = update(t, restore, take);
    note_outcome(t, code);

    /* Not earlier: after a kill or a full disk, the next command reads the same edit again. */
    if (code == STRATA_OK)
        st_file_marks_advance(t);
    return code;
}

int st_document_update(strata *s, struct st_file_entry *e, unsigned why)
{
    if (why == ST_VIEW_STALE && e->held && e->scope != ST_SCOPE_DIRECTORY)
        return STRATA_OK;
    ST_AUTO(st_tracked_end) struct st_tracked t = st_tracked_begin(s, e);
    int code = st_tracked_look(&t);
    bool force = (why & ST_VIEW_FORCE) != 0;
    bool is_plain =
        e->problem == ST_PROBLEM_NONE && st_tracked_presence_problem(&t) == ST_PROBLEM_NONE;
    bool current = !force && is_plain && st_tracked_is_current(&t);
    /* Most new records concern something else. Then no line is read. */
    if (code != STRATA_OK || (current && why == ST_VIEW_STALE))
        return code;
    /* A file that was just written counts as dirty, because its times prove nothing. Usually its
     * content is unchanged. */
    if (!current || st_files_path(s, e->path, t.path) != STRATA_OK || !st_tracked_is_as_left(&t))
        code = st_tracked_update(&t, force, false);
    else if (t.stamp.ctime_ns + ST_STAMP_GRAIN_NS < st_clock_ns(ST_CLOCK_WALL))
        st_files_looked(s, e, &t.stamp, st_buf_str(&t.file));
    return code;
}

int st_document_take(strata *s, struct st_file_entry *e)
{
    ST_AUTO(st_tracked_end) struct st_tracked t = st_tracked_begin(s, e);
    int code = st_tracked_look(&t);
    /* As an edit of the text as it is now. */
    if (code == STRATA_OK && t.now.edits > 0)
        code = st_tracked_shows(&t, &t.now, NULL);
    e->held = false;
    e->content = 0;
    return code == STRATA_OK ? st_tracked_update(&t, false, true) : code;
}

int st_document_absorb(strata *s, struct st_file_entry *e, struct st_str unseen, struct st_str now)
{
    ST_AUTO(st_tracked_end) struct st_tracked t = st_tracked_begin(s, e);
    st_buf_add_str(&t.file, now);
    int code = st_files_path(s, e->path, t.path);
    if (code == STRATA_OK)
        code = st_tracked_read(&t);
    if (code == STRATA_OK)
        code = st_tracked_record(&t, unseen);
    if (code == STRATA_OK && t.now.edits > 0)
        code = write_file(&t, false);
    return code == STRATA_OK ? st_files_flush(s) : code;
}
