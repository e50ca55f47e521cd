/*
 * after_grant.c - see after_grant.h.
 *
 * A machine may die with the records that its release has named. So <state>/views/missed-<replica> has the last
 * record that was awaited in vain. No later grant waits for that one, and its warnings end after a day.
 */
#include "api/grants/after_grant.h"

#include "api/files/commands/differences.h"
#include "api/files/rules/stuck_files.h"
#include "api/files/update/files_update.h"
#include "api/grants/file_warning.h"
#include "api/grants/own_copies.h"
#include "api/internal/absent_files.h"
#include "api/replicas/replicas.h"
#include "base/os/trace.h"
#include "base/os/utf8_snprintf.h"
#include "engine/strong/ledger/ledger_notes.h"

#include <inttypes.h>
#include <stdlib.h>
#include <sys/param.h>

#define WARNING_NS (INT64_C(24) * 60 * 60 * 1000 * 1000 * 1000)
#define LOOK_MS    5
/* The wait for records takes at most this part of a lease. */
#define WAITS_IN_LEASE 3

/* --- the records ------------------------------------------------------------------------------ */

/* After an error, the update of the files says what is wrong. */
bool st_record_is_awaited(strata *s, struct st_dot record)
{
    if (record.writer.replica == s->log.identity.replica || st_lib_begin(s) != STRATA_OK)
        return false;

    const struct st_state *state;
    ST_AUTO(st_vector_release) struct st_vector applied = {.alloc = s->log.alloc};
    bool is_read = st_index_state(s->index, &state) == ST_OK &&
                   st_vector_join(&applied, &state->applied) &&
                   st_vector_unfold(s, state, &applied) == ST_OK;
    bool is_missing = is_read && !st_vector_has(&applied, record);
    bool may_come = is_missing && !st_replica_is_gone(s, record.writer.replica);
    st_lib_end(s);
    return may_come;
}

static struct st_pathname missed_path(const strata *s, struct st_dot record)
{
    return st_path_in(s->log.dir, "views/missed-%016" PRIx64, record.writer.replica);
}

static bool was_missed(const strata *s, struct st_dot record)
{
    struct st_dot missed;
    char *text = st_file_read(missed_path(s, record).text, ST_NAME_SIZE_MAX, NULL);
    bool is_same = st_dot_parse(st_str_of(text), &missed) && st_dot_compare(missed, record) == 0;
    free(text);
    return is_same;
}

static void note_missed(const strata *s, struct st_dot record)
{
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    struct st_fault ignored; /* the next grant then waits too */
    st_dot_add(&text, record);
    (void)st_file_put_shared(s->log.env, missed_path(s, record).text, st_buf_str(&text), false,
                             &ignored);
}

static void warn_of_missed(struct st_grant_step *step, struct st_dot record)
{
    int64_t since_ns = st_file_mtime_ns(missed_path(step->s, record).text);
    bool is_old = since_ns != 0 && since_ns + WARNING_NS < st_clock_ns(ST_CLOCK_WALL);
    if (is_old && !step->caller->has_strict_files)
        return;

    char text[sizeof step->s->notices[0]];
    st_format_whole(text, sizeof text,
                    "changes on %s did not follow its last release, so shared files may be out of "
                    "date here; `strata status` on that machine says why",
                    st_lib_replica_name(step->s, record.writer.replica));
    st_lib_warning(step->caller, text);
}

static void await_record(struct st_grant_step *step, struct st_dot record, uint64_t until_ms)
{
    strata *s = step->s;
    if (!st_record_is_awaited(s, record) || was_missed(s, record))
        return;

    ST_TRACE("grant: a release has named a record that is not here");
    while (st_clock_ms(ST_CLOCK_AWAKE) < until_ms) {
        st_sleep_ms(LOOK_MS);
        if (!st_record_is_awaited(s, record))
            return;
    }
    note_missed(s, record);
}

static struct st_dot named_record(const struct st_grant_step *step, size_t index)
{
    return (struct st_dot){step->records.entries[index].writer,
                           step->records.entries[index].counter};
}

/* Only a cluster brings records by itself. From a Git remote, they have come with the grant, or not at all. */
static void await_records(struct st_grant_step *step, uint64_t lease_ms)
{
    struct st_ledger *ledger = step->caller->ledger;
    if (!st_ledger_is_shared(ledger) || st_ledger_peek(ledger) != ST_OK)
        return;

    (void)st_released_records_read(ledger, &step->records);
    st_ledger_end(ledger);

    uint64_t wait_ms = st_ledger_traits(ledger).has_service ? step->s->log.wait_ms : 0;
    if (lease_ms != 0)
        wait_ms = MIN(wait_ms, lease_ms / WAITS_IN_LEASE);
    uint64_t until_ms = st_clock_ms(ST_CLOCK_AWAKE) + wait_ms;
    for (size_t i = 0; i < step->records.count; i++)
        await_record(step, named_record(step, i), until_ms);
}

/* --- the files -------------------------------------------------------------------------------- */

struct lacking_files {
    strata *s;
    const char *grant;
    struct st_file_warning warning;
};

static void add_stuck_elsewhere(void *arg, const struct st_stuck_file *file)
{
    struct lacking_files *lacking = arg;
    bool concerns_grant = !file->is_own && st_str_equal(file->grant, st_str_of(lacking->grant));
    if (!concerns_grant || st_replica_has_gone(lacking->s, file->replica) ||
        st_own_copy_is_merged(lacking->s, file))
        return;

    char detail[ST_NAME_SIZE_MAX + 1];
    st_format_whole(detail, sizeof detail, "on %s: %.*s",
                    st_lib_replica_name(lacking->s, file->replica), (int)file->reason.n,
                    file->reason.p);
    st_file_warning_add(&lacking->warning, file->path, detail);
}

static void add_here(void *arg, const char *path, const char *reason)
{
    struct lacking_files *lacking = arg;
    char detail[ST_NAME_SIZE_MAX + 1];
    st_format_whole(detail, sizeof detail, "here: %s", reason);
    st_file_warning_add(&lacking->warning, st_str_of(path), detail);
}

static void add_unreceived(void *arg, const struct st_unreceived_file *file)
{
    struct lacking_files *lacking = arg;
    const struct st_file_entry *e = st_files_entry(lacking->s, file->path);
    if (e == NULL || st_entry_why_stuck(e) == NULL)
        add_here(lacking, file->path, "not received");
}

static void add_stuck_here(struct lacking_files *lacking)
{
    strata *s = lacking->s;
    if (st_lib_begin(s) != STRATA_OK)
        return;

    const struct st_file_list *r = &s->files->registry;
    for (const struct st_file_entry *e = r->list; e < r->list + r->count; e++) {
        const char *why = e->kind == ST_ENTRY_FILE ? st_entry_why_stuck(e) : NULL;
        if (why != NULL && st_entry_lacks_edits(s, e))
            add_here(lacking, e->path, why);
        else if (e->problem == ST_PROBLEM_UNREADABLE)
            add_here(lacking, e->path, "an edit needs a dropped version");
    }
    st_lib_end(s);
}

void st_grant_warn_of_files(struct st_grant_step *step)
{
    strata *s = step->s;
    for (size_t i = 0; i < step->records.count; i++)
        if (st_record_is_awaited(s, named_record(step, i)))
            warn_of_missed(step, named_record(step, i));
    if (step->update_error.code != STRATA_OK)
        st_file_warning_of_failure(step->caller, step->update_error.message);

    struct lacking_files lacking = {.s = s, .grant = step->grant};
    (void)st_stuck_file_each(s, add_stuck_elsewhere, &lacking);
    add_stuck_here(&lacking);
    st_unreceived_each(s, add_unreceived, &lacking);
    if (step->is_turn)
        st_own_copies_each_differing(s, add_here, &lacking);
    st_file_warning_give(&lacking.warning, step->caller, "changed files did not follow",
                         "they may be out of date here");
}

void st_grant_bring_files(struct st_grant_step *step, uint64_t lease_ms)
{
    await_records(step, lease_ms);
    int code = strata_files_update(step->s, STRATA_FILES_NO_SCAN | ST_FILES_AWAIT_LOCK, NULL);
    step->update_error = code != STRATA_OK ? step->s->error : (strata_error){0};
}
