/* sync_report.c - a whole sync, with the ledger's part, and what it has sent and received. */
#include "api/files/list/worktree.h"
#include "api/files/rules/ignore_rules.h"
#include "api/files/rules/private_files.h"
#include "api/internal/file_history.h"
#include "api/internal/ledger_home.h"
#include "api/internal/remote_ledger.h"
#include "api/internal/sync_service.h"
#include "api/remote_ledger_sync.h"
#include "api/replicas/replicas.h"
#include "engine/store/log/lanes.h"

/* A report reads so many of the records that a sync has moved. That takes about a tenth of a second. */
#define REPORT_RECORDS_MAX 100000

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

/* A failure of the ledger is only a notice, because the records have been exchanged. */
static int sync_whole(strata *s, const strata_sync_options *options, strata_sync_result *out,
                      struct st_ledger_sync *ledger)
{
    bool sends = ST_HAS(options, arg) && !options->take_only && !options->dry_run;
    if (sends && !s->is_nested)
        st_dead_holders_settle(s);
    if (sends && st_log_is_ephemeral(&s->log) && !s->is_nested)
        return st_sync_ephemeral(s, options, out, ledger);

    if (sends && !s->is_nested) {
        st_private_files_refresh(s, ST_SURVEY_KNOWN);
        st_ignore_rules_store_linked(s);
    }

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
    if (st_new_folders_are_waiting(s))
        (void)st_files_catch_up(s); /* after a failure, the service sends them */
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
