/* sync_report.c - a whole sync, with the ledger's part, and what it has sent and received. */
#include "api/files/files.h"
#include "api/files/tracked/tracked_differences.h"
#include "api/internal/file_history.h"
#include "api/internal/ledger_home.h"
#include "api/internal/remote_ledger.h"
#include "api/remote_ledger_sync.h"
#include "api/replicas/replicas.h"
#include "engine/markdown/queue_file.h"
#include "engine/store/log/lanes.h"
#include "engine/strong/ledger/git_ledger.h"

#include <stdlib.h>

/* A report reads so many of the records that a sync has moved. That takes about a tenth of a second. */
#define REPORT_RECORDS_MAX 100000
#define QUEUE_FILE         "QUEUE.md"

/* --- the report ------------------------------------------------------------------------------- */

static void ends_release(struct st_sync_ends *ends)
{
    st_vector_release(&ends->ours_before);
    st_vector_release(&ends->theirs_before);
    st_vector_release(&ends->theirs_after);
}

static int read_applied(strata *s, struct st_vector *out)
{
    int code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;

    const struct st_state *state;
    enum st_code got = st_index_state(s->index, &state);
    if (got == ST_OK && !st_vector_join(out, &state->applied))
        got = ST_NO_MEMORY;
    return st_lib_end_with(s, got);
}

/* Raises *out to the entries of `from` that are this replica's, or to all others. */
static bool join_part(const strata *s, const struct st_vector *from, bool own,
                      struct st_vector *out)
{
    for (size_t i = 0; i < from->count; i++) {
        struct st_vector_entry e = from->entries[i];
        bool is_own = e.writer.replica == s->log.identity.replica && !st_writer_is_lane(e.writer);
        if (is_own == own && !st_vector_raise(out, e.writer, e.counter))
            return false;
    }
    return true;
}

static enum st_code read_report(strata *s, struct st_sync_ends *ends, struct st_sync_report *out)
{
    ST_AUTO(st_vector_release) struct st_vector theirs = {.alloc = s->log.alloc};
    const struct st_state *state;
    enum st_code code = st_index_state(s->index, &state);
    if (code == ST_OK && !join_part(s, &state->applied, false, &theirs))
        code = ST_NO_MEMORY;
    if (code == ST_OK)
        code =
            st_changes_received(s, &ends->ours_before, &theirs, REPORT_RECORDS_MAX, &out->received);
    if (code == ST_OK)
        code = st_vector_unfold(s, state, &ends->theirs_before);
    if (code == ST_OK)
        code = st_changes_between(s, &ends->theirs_before, &ends->theirs_after, REPORT_RECORDS_MAX,
                                  &out->sent);
    return code;
}

/* A job's write begins on the ledger's remote. So it is no news there, even if this replica relays it. */
static bool join_lanes(const struct st_vector *from, struct st_vector *out)
{
    for (size_t i = 0; i < from->count; i++) {
        struct st_vector_entry e = from->entries[i];
        if (st_writer_is_lane(e.writer) && !st_vector_raise(out, e.writer, e.counter))
            return false;
    }
    return true;
}

int st_sync_ends_report(strata *s, const char *remote, struct st_sync_ends *ends)
{
    /* The ledger has also carried records that others have sent. */
    ST_AUTO(st_vector_release) struct st_vector carried = {.alloc = s->log.alloc};
    if (ends->has_sent && !(st_ledger_add_carried(s, remote, &carried) &&
                            join_part(s, &carried, true, &ends->theirs_after)))
        return st_lib_no_memory(s);
    if (!join_lanes(&carried, &ends->theirs_before))
        return st_lib_no_memory(s);

    /* The report says what is on disk, and the ledger's records came after the round's update. After a
     * failure, it names the files as not written, and the next update says why. */
    (void)strata_files_update(s, STRATA_FILES_NO_SCAN, NULL);
    if (st_files_find(s))
        (void)st_files_list(s);

    int code = st_lib_begin(s);
    return code == STRATA_OK ? st_lib_end_with(s, read_report(s, ends, ends->report)) : code;
}

/* --- the sync --------------------------------------------------------------------------------- */

/* Records that came with the ledger have missed the round that would confirm them. */
static int confirm_late_records(strata *s, const strata_sync_options *options,
                                strata_sync_result *out, struct st_ledger_sync *ledger)
{
    const strata_sync_result first = *out;
    const strata_sync_options again = {.size = sizeof again,
                                       .dir = options->dir,
                                       .remote = options->remote,
                                       .network_ms = options->network_ms};
    *ledger = (struct st_ledger_sync){.is_for_agent = ledger->is_for_agent, .ends = ledger->ends};
    (void)strata_files_update(s, 0, NULL); /* the next update reports a failure */

    int code = st_lib_sync(s, &again, out, ledger);
    out->sent += first.sent;
    out->taken += first.taken;
    out->ledger_sent += first.ledger_sent;
    out->ledger_taken += first.ledger_taken;
    out->pending_before = first.pending_before;
    return code;
}

/* Only this sync can save such an edit. A file that the job has left alone keeps its committed text. */
static int track_if_edited(void *handle, const struct st_shared_file *file)
{
    strata *s = handle;
    if (file->is_tracked)
        return STRATA_OK;

    struct st_pathname path = st_path_in(s->files->root, "%s", file->path);
    if (!st_is_file(path.text) || st_git_has_unchanged(s, file->path))
        return STRATA_OK;
    return strata_track(s, path.text);
}

static int find_queue(void *is_adopted, const strata_view *view)
{
    *(bool *)is_adopted |= strcmp(view->path, QUEUE_FILE) == 0;
    return 0;
}

/* A hold waits for an answer in this clone, which nobody will give. */
static int check_held_edits(strata *s)
{
    if (!st_files_find(s))
        return STRATA_OK;

    int code = st_files_list(s);
    const struct st_file_list *r = &s->files->registry;
    for (size_t i = 0; code == STRATA_OK && i < r->count; i++) {
        const char *path = r->list[i].path, *why = st_entry_why_held_back(&r->list[i]);
        if (why == NULL || st_git_has_unchanged(s, path))
            continue;
        st_lib_fail(s, ST_CONFLICT, "the change of %s was not sent (%s), and ends with this clone",
                    path, why);
        code = st_lib_hint(s, "`strata pending` here lists all such files, with the remedy");
    }
    return code;
}

/* The committed file says that the next command takes edits in. But each clone has to adopt it first. */
static int check_queue(strata *s)
{
    bool is_adopted = false;
    char *text = st_file_read(st_path_in(s->files->root, QUEUE_FILE).text, SIZE_MAX, NULL);
    bool has_marker = text != NULL && st_queue_has_marker(st_str_of(text));
    free(text);
    int code = has_marker ? strata_view_each(s, find_queue, &is_adopted) : STRATA_OK;
    if (code != STRATA_OK || !has_marker || is_adopted || st_git_has_unchanged(s, QUEUE_FILE))
        return code;

    st_lib_fail(s, ST_CONFLICT,
                "the edit of " QUEUE_FILE
                " has changed no task, because this clone has not adopted "
                "that file; all else was sent");
    return st_lib_hint(s, "run `strata share --yes`");
}

/* The ledger's ref carries all that an ephemeral clone writes, and only edits of files can be unsent. So a
 * failure with either fails the sync. */
static int sync_ephemeral(strata *s, const strata_sync_options *options, strata_sync_result *out,
                          struct st_ledger_sync *ledger)
{
    *out = (strata_sync_result){.remote = "", .url = ""};
    ledger->is_for_agent = true; /* so a new URL does not move the ledger */
    int code = strata_files_update(s, 0, NULL);
    if (code == STRATA_OK)
        code = st_shared_file_each(s, NULL, track_if_edited, s);
    if (code == STRATA_OK)
        code = st_lib_sync(s, options, out, ledger);
    if (code != STRATA_OK)
        return code;
    if (ledger->error.code != STRATA_OK) {
        s->error = ledger->error;
        return s->error.code;
    }

    /* The command may have recorded the edits before this call. */
    if (st_lib_carries_records(s))
        out->sent = st_git_ledger_take_written_count(s->ledger);
    if (ledger->ends != NULL)
        ledger->ends->report->sent.count = out->sent;
    code = check_held_edits(s);
    return code == STRATA_OK ? check_queue(s) : code;
}

/* A failure of the ledger is only a notice, because the records have been exchanged. */
static int sync_whole(strata *s, const strata_sync_options *options, strata_sync_result *out,
                      struct st_ledger_sync *ledger)
{
    bool sends = ST_HAS(options, arg) && !options->take_only && !options->dry_run;
    if (sends && st_log_is_ephemeral(&s->log) && !s->is_nested)
        return sync_ephemeral(s, options, out, ledger);

    int code = st_lib_sync(s, options, out, ledger);
    bool has_sent = code == STRATA_OK && sends;
    bool is_hurried = ST_HAS(options, total_ms) && options->total_ms != 0;
    if (has_sent && !is_hurried && ledger->has_brought_records && ledger->error.code == STRATA_OK)
        code = confirm_late_records(s, options, out, ledger);

    bool has_failed = ledger->error.code != STRATA_OK;
    if (has_failed)
        st_lib_notice(s, "%s", ledger->error.message);
    if (has_failed && ledger->error.hint[0] != '\0')
        st_lib_notice(s, "%s", ledger->error.hint);
    if (has_sent && !has_failed)
        (void)st_file_remove(st_path_in(s->log.dir, ST_JOINING_FILE).text);
    return code;
}

int strata_sync(strata *s, const strata_sync_options *options, strata_sync_result *out)
{
    ST_ENTER(s);
    return sync_whole(s, options, out, &(struct st_ledger_sync){0});
}

int st_sync_reported(strata *s, const strata_sync_options *options, bool is_for_agent,
                     struct st_sync_service *service, strata_sync_result *out,
                     struct st_sync_report *report)
{
    ST_ENTER(s);
    const struct st_vector none = {.alloc = s->log.alloc};
    ST_AUTO(ends_release)
    struct st_sync_ends ends = {
        .ours_before = none, .theirs_before = none, .theirs_after = none, .report = report};
    *report = (struct st_sync_report){0};
    *out = (strata_sync_result){.remote = "", .url = ""};

    int code = read_applied(s, &ends.ours_before);
    if (code != STRATA_OK)
        return code;

    struct st_ledger_sync ledger = {
        .ends = &ends, .is_for_agent = is_for_agent, .service = service};
    return sync_whole(s, options, out, &ledger);
}
