/* before_release.c - see before_release.h. */
#include "api/grants/before_release.h"

#include "api/files/commands/differences.h"
#include "api/files/list/entry_state.h"
#include "api/files/recording/appending.h"
#include "api/files/rules/stuck_files.h"
#include "api/files/update/files_update.h"
#include "api/grants/file_warning.h"
#include "api/grants/local_changes.h"
#include "api/grants/needed_files.h"
#include "api/grants/own_copies.h"
#include "api/grants/pulled_files.h"
#include "api/replicas/replicas.h"
#include "base/os/trace.h"
#include "engine/privacy/secret_formats.h"
#include "engine/strong/ledger/ledger_notes.h"

#include <sys/param.h>

#define LEAD "changed files did not follow the release"

/* --- recording -------------------------------------------------------------------------------- */

static bool has_changed_since(strata *s, const struct st_file_entry *e, uint64_t since_ms)
{
    struct st_file_stamp stamp;
    if (st_files_stamp(s, e->path, &stamp) != ST_TYPE_FILE)
        return e->problem_ms >= since_ms;

    /* A shell creates the file for the output of the command itself. */
    if (stamp.size == 0 && e->content == 0)
        return false;
    return st_stamp_changed_since(&stamp, since_ms);
}

/* The files that cannot follow. */
struct staying_files {
    struct st_grant_step *step;
    struct st_file_warning warning;
    struct st_file_ops members;
    bool failed;
};

/* The ledger gets these names. */
static void add_changed(struct st_grant_step *step, const char *path)
{
    const struct st_file_entry *e = st_files_entry(step->s, path);
    bool may_be_named = e == NULL || !st_entry_has_private_name(e);
    struct st_str name = st_str_of(path);
    if (may_be_named && st_name_check(name) == ST_OK &&
        !st_secret_next(&name, &(struct st_found_secret){0}))
        st_buf_add_item(&step->changed, st_str_of(path));
}

/* A file's time also changes when an edit arrives. So the latest edit must be this replica's. */
static void add_recorded(struct st_grant_step *step, uint64_t granted_ms)
{
    strata *s = step->s;
    const struct st_file_list *r = &s->files->registry;
    for (const struct st_file_entry *e = r->list; e < r->list + r->count; e++) {
        if (e->kind != ST_ENTRY_FILE || !st_stamp_changed_since(&e->stamp, granted_ms))
            continue;

        struct st_edit_origin latest = st_file_latest_edit(s, e->path);
        if (latest.id.dot.writer.replica == s->log.identity.replica && latest.time_ms > granted_ms)
            add_changed(step, e->path);
    }

    struct st_file_stamp stamp;
    bool is_missing = st_files_stamp(s, step->named, &stamp) == ST_TYPE_MISSING;
    if (is_missing && st_file_latest_edit(s, step->named).time_ms != 0)
        add_changed(step, step->named);
}

static void add_staying(void *arg, const char *path, const char *reason)
{
    struct staying_files *files = arg;
    struct st_grant_step *step = files->step;
    ST_TRACE("grant: %s cannot follow the release", path);
    st_file_warning_add(&files->warning, st_str_of(path), reason);
    bool is_change = step->has_run && strcmp(reason, ST_SET_BACK_REASON) != 0;
    bool is_needed = is_change && st_next_grant_needs(step, path);
    if (is_change)
        add_changed(step, path);
    files->failed |=
        !st_stuck_files_collect(step->s, path, reason, step->grant, is_needed, &files->members);
}

static void add_unrecorded(struct staying_files *files)
{
    strata *s = files->step->s;
    ST_AUTO(st_buf_release) struct st_buf paths = st_buf_new();
    st_lib_notice(s, "%s", s->error.message);
    (void)st_files_list_unrecorded(s, &paths);
    for (struct st_str rest = st_buf_str(&paths); rest.n > 0;)
        add_staying(files, st_take_until(&rest, '\0').p, "not recorded yet");
}

static bool is_set_back_by_git(const struct st_file_entry *e)
{
    if (e->problem == ST_PROBLEM_VANISHED)
        return strcmp(e->reason, ST_REASON_MOVED_HEAD) == 0 ||
               strcmp(e->reason, ST_REASON_UNCOMMITTED) == 0;

    bool may_be_edited = e->refusal != ST_REFUSAL_NONE || e->file.unfinished_ms != 0 ||
                         strcmp(e->reason, ST_REASON_IN_DOUBT) == 0;
    return st_entry_hold(e) == ST_PROBLEM_HELD && !may_be_edited;
}

static void add_stuck(struct staying_files *files, uint64_t granted_ms)
{
    strata *s = files->step->s;
    const struct st_file_list *r = &s->files->registry;
    for (const struct st_file_entry *e = r->list; e < r->list + r->count; e++) {
        const char *why = st_entry_why_stuck(e);

        /* This holder has used the text here, which an earlier one may have left without a release. */
        bool was_used = files->step->has_run && strcmp(e->path, files->step->named) == 0;
        if (why == NULL || !(was_used || has_changed_since(s, e, granted_ms)))
            continue;

        /* If the command depends on the file, it has probably changed it, and a stash may have that change. */
        bool has_no_edit = is_set_back_by_git(e) && !st_grant_needs(files->step, e->path);
        add_staying(files, e->path, has_no_edit ? ST_SET_BACK_REASON : why);
    }
}

static void list_dependency(void *paths, const char *path, enum st_dependence dependence)
{
    (void)dependence;
    st_buf_add_item(paths, st_str_of(path));
}

static void add_own_copies(struct staying_files *files, uint64_t granted_ms)
{
    ST_AUTO(st_buf_release) struct st_buf needed = st_buf_new();
    st_dependency_each(files->step, list_dependency, &needed);
    st_own_copies_each_changed(files->step->s, granted_ms, st_buf_str(&needed), add_staying, files);
}

static void warn_of_local_changes(struct st_grant_step *step, uint64_t granted_ms)
{
    struct st_file_warning warning = {0};
    st_local_changes_add(step->s, granted_ms, &warning);
    st_file_warning_give(&warning, step->caller, LEAD,
                         "they are not shared, so other machines never get them; if that is right, "
                         "run `strata track --except PATH`");
}

static void warn_of_pulled_files(struct st_grant_step *step)
{
    struct st_file_warning warning = {0};
    st_pulled_files_add_removed(step->s, &warning);
    st_file_warning_give(&warning, step->caller, LEAD,
                         "other machines get them with their next pull; commit and push the "
                         "removal, and next time pull before you take the lock");
}

void st_release_record_edits(struct st_grant_step *step, uint64_t granted_ms)
{
    strata *s = step->s;
    struct staying_files files = {.step = step};
    if (!st_files_find(s))
        return;

    if (strata_files_update(s, STRATA_FILES_EDITS | ST_FILES_AWAIT_LOCK, NULL) != STRATA_OK)
        add_unrecorded(&files);
    else if (step->has_run)
        add_recorded(step, granted_ms);
    add_stuck(&files, granted_ms);

    /* A task's changes in its worktree are meant to travel by commit. */
    if (step->is_turn)
        add_own_copies(&files, granted_ms);

    int code = files.failed ? st_lib_no_memory(s) : STRATA_OK;

    if (code == STRATA_OK && step->has_run)
        code = st_stuck_files_collect_passed(s, step->grant, &files.members);
    if (code == STRATA_OK && files.members.count > 0)
        code = st_files_write(s, &files.members);
    if (code != STRATA_OK)
        st_lib_notice(s, "cannot tell the next holder which files are missing: %s",
                      s->error.message);
    st_file_ops_release(&files.members);
    st_file_warning_give(&files.warning, step->caller, LEAD,
                         "the next holder is warned, or is refused if it depends on them");

    /* With a local ledger, the next holder is on this machine. */
    if (step->is_turn && granted_ms != 0 && st_ledger_is_shared(step->caller->ledger))
        warn_of_local_changes(step, granted_ms);
    if (step->is_turn)
        warn_of_pulled_files(step);
}

/* --- naming the records ----------------------------------------------------------------------- */

/* The records of this replica that the next holder gets without a further note. */
static void read_promised(struct st_grant_step *step, struct st_vector *out)
{
    struct st_ledger *ledger = step->caller->ledger;
    if (st_ledger_traits(ledger).carries_records) {
        (void)st_git_ledger_add_carried(ledger, out);
    } else if (st_ledger_peek(ledger) == ST_OK) {
        (void)st_released_records_read(ledger, out);
        st_ledger_end(ledger);
    }
}

static bool changes_file(const struct st_record *r)
{
    for (size_t i = 0; i < r->op_count; i++)
        if (st_text_starts(r->ops[i].entity, ST_DOCUMENT_PREFIX))
            return true;
    return false;
}

/* On a Git remote, a note lets the release go without its records, which only files are worth. A job has pushed
 * all its records already. */
struct st_dot st_release_last_change(struct st_grant_step *step)
{
    strata *s = step->s;
    struct st_ledger *ledger = step->caller->ledger;
    struct st_dot last = {0};
    struct st_tail tail;
    if (!st_ledger_is_shared(ledger) || st_log_is_ephemeral(&s->log) ||
        st_log_tail(&s->log, &tail) != ST_OK)
        return last;

    ST_AUTO(st_vector_release) struct st_vector promised = {.alloc = s->log.alloc};
    read_promised(step, &promised);
    struct st_writer own = st_log_writer(&s->log);
    uint64_t first_read = tail.counter - MIN(tail.counter, ST_STATE_RECORDS_MAX);
    struct st_dot at = {own, MAX(st_vector_get(&promised, own), first_read)};
    if (at.counter >= tail.counter)
        return last;

    bool is_needed = !st_ledger_traits(ledger).carries_records;
    ST_AUTO(st_record_reading_end) struct st_record_reading r;
    st_record_reading_begin(&r, s, at);
    while (at.counter++ < tail.counter && st_record_reading_next(&r)) {
        if (st_record_is_change(&r.record))
            last = at;
        is_needed = is_needed || changes_file(&r.record);
    }
    return is_needed ? last : (struct st_dot){0};
}

/* --- records that the host has not taken ------------------------------------------------------ */

static void add_names(struct st_file_warning *warning, const struct st_changed_list *files)
{
    uint64_t named_count = MIN(files->count, ST_CHANGES_NAMED_MAX);
    for (uint64_t i = 0; i < named_count; i++)
        st_file_warning_add(warning, st_str_of(files->named[i].name), "");
    warning->unnamed_count += files->count - named_count;
}

void st_release_warn_of_unsent(struct st_grant_step *step, struct st_dot record)
{
    strata *s = step->s;
    ST_AUTO(st_vector_release)
    struct st_vector sent = {.alloc = s->log.alloc}, named = {.alloc = s->log.alloc};
    if (!st_ledger_traits(step->caller->ledger).carries_records)
        return;

    read_promised(step, &sent);
    if (st_vector_has(&sent, record) || !st_vector_raise(&named, record.writer, record.counter) ||
        st_lib_begin(s) != STRATA_OK)
        return;

    struct st_change_summary unsent = {0};
    struct st_file_warning warning = {0};
    if (st_changes_between(s, &sent, &named, ST_STATE_RECORDS_MAX, &unsent) == ST_OK) {
        add_names(&warning, &unsent.files);
        add_names(&warning, &unsent.deleted_files);
    }
    st_lib_end(s);
    st_file_warning_give(&warning, step->caller, LEAD,
                         "the remote has not taken them, and the next holder is warned or refused; "
                         "`strata sync` sends them, or says why not");
}
