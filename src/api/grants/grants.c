/*
 * grants.c - whoever gets a grant also gets the files: release consistency.
 *
 * A *grant* is a lock, a claim, a reservation, a key, or the replayed result of a key. Every entry of the ledger
 * passes st_lib_submit(), so the rule needs no help from the commands:
 *
 *   before a release   the edits are recorded, and the entry names the last record (before_release.c)
 *   after a grant      the named records are awaited, and the files are written (after_grant.c)
 *
 * If a file cannot follow, the grant or release stands, and both sides get a warning.
 *
 * The caller of st_lib_submit() has borrowed from its handle. So all work is done with a second one.
 */
#include "api/coordination/releases.h"
#include "api/files/list/grant_marks.h"
#include "api/files/list/worktree.h"
#include "api/grants/after_grant.h"
#include "api/grants/before_release.h"
#include "api/grants/file_warning.h"
#include "api/grants/withheld_texts.h"
#include "api/internal/file_history.h"
#include "api/internal/public_remote.h"
#include "api/internal/run_sharing.h"
#include "engine/strong/ledger/ledger_notes.h"
#include "engine/strong/rules/command.h"

#include <stdio.h>
#include <sys/param.h>

/* --- commands --------------------------------------------------------------------------------- */

/* With a token, these commands only renew. */
static bool is_grant(const struct st_command *c, const struct st_ledger_result *result)
{
    bool acquires = c->kind == ST_CMD_LEASE_ACQUIRE && c->lease != ST_LEASE_AGENT;
    bool asks = acquires || c->kind == ST_CMD_RESERVE || c->kind == ST_CMD_GRANT;
    return asks && c->token == 0 && result->verdict == ST_VERDICT_DONE;
}

/* The holders of a lock or key take turns at the same files. Strata's own locks guard no file. */
static bool is_turn(const struct st_command *c)
{
    enum st_lease_kind kind = st_command_lease(c);
    bool is_own = st_text_starts(c->key, ST_LAND_LOCK_PREFIX) ||
                  st_text_starts(c->key, ST_REVIEW_LOCK_PREFIX) ||
                  st_str_equal(c->key, ST_STR(ST_PLAN_LOCK));
    return kind == ST_LEASE_NONE || (kind == ST_LEASE_LOCK && !is_own);
}

static void name_grant(struct st_grant_step *step, const struct st_command *c)
{
    enum st_lease_kind kind = st_command_lease(c);
    if (kind == ST_LEASE_CLAIM)
        strcpy(step->grant, "claim");
    else if (kind == ST_LEASE_PATH)
        strcpy(step->grant, "reservation");
    else
        (void)snprintf(step->grant, sizeof step->grant, "%s %.*s",
                       kind == ST_LEASE_LOCK ? "lock" : "key", (int)c->key.n, c->key.p);
}

/* --- the second handle ------------------------------------------------------------------------ */

/* False: there are no files to care for. Otherwise call step_end(). */
static bool step_begin(struct st_grant_step *step, strata *caller, const struct st_command *c)
{
    *step = (struct st_grant_step){.caller = caller};
    if (!st_files_are_tracked(caller) || !st_files_find(caller))
        return false;

    /* An edit of a view can end a task. Then an update is under way already. */
    if (caller->files->is_locked)
        return false;

    /* With the agent's name, the opening would count as another process of that agent. */
    strata_error error;
    strata_options options = {.size = sizeof options,
                              .state_dir = caller->log.dir,
                              .program = caller->log.what,
                              .wait_ms = (uint32_t)MIN(caller->log.wait_ms, ST_GRANT_WAIT_MS)};
    if (strata_open(caller->dir, &options, &step->s, &error) != STRATA_OK) {
        st_file_warning_of_failure(caller, error.message);
        return false;
    }

    strcpy(step->s->agent, caller->agent);
    step->s->is_background = caller->is_background;
    step->s->releasing = caller->releasing; /* a job pushes its edits by themselves */
    name_grant(step, c);
    step->is_turn = is_turn(c);
    return true;
}

static void step_end(struct st_grant_step *step)
{
    for (const char *notice; (notice = strata_next_notice(step->s)) != NULL;)
        st_lib_notice(step->caller, "%s", notice);
    step->s->agent[0] = '\0';
    strata_close(step->s);
}

/* --- releases --------------------------------------------------------------------------------- */

/* The engine judges an entry by its last command, so the note comes first. */
static int submit_naming(strata *s, struct st_dot record, struct st_command *commands, size_t count,
                         struct st_ledger_result *results)
{
    /* The next holder would wait in vain for a record that a hold keeps here. */
    if (record.counter == 0 || count >= ST_REQUEST_COMMANDS_MAX ||
        st_ledger_has_public_hold(s, ST_PROBE_IF_UNKNOWN))
        return st_lib_submit_plain(s, commands, count, results);

    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    struct st_request entry = {.count = 0};
    st_request_add(&entry, st_released_record_command(record, &text));
    for (size_t i = 0; i < count; i++)
        st_request_add(&entry, commands[i]);

    int code = st_lib_submit_plain(s, entry.commands, entry.count, entry.results);
    memcpy(results, entry.results + 1, count * sizeof *results);
    return code;
}

static int submit_release(strata *s, const struct st_command *release, struct st_command *commands,
                          size_t count, struct st_ledger_result *results)
{
    struct st_grant_step step;
    if (!step_begin(&step, s, release))
        return st_lib_submit_plain(s, commands, count, results);

    st_release_record_edits(&step, st_grant_mark_ms(s, release->token));
    struct st_dot record = st_release_last_change(&step);
    int code = submit_naming(s, record, commands, count, results);
    if (code == STRATA_OK && record.counter != 0)
        st_release_warn_of_unsent(&step, record);

    for (size_t i = 0; code == STRATA_OK && i < count; i++)
        if (st_release_among(&commands[i], 1) != NULL && commands[i].token != 0)
            st_grant_mark_remove(s, commands[i].token);
    step_end(&step);
    return code;
}

/* --- grants ----------------------------------------------------------------------------------- */

/* False: there are no files to care for. */
static bool follow_grant(strata *s, const struct st_command *grant)
{
    struct st_grant_step step;
    if (!step_begin(&step, s, grant))
        return false;

    st_grant_bring_files(&step, grant->deadline.term_ns / ST_NS_PER_MS);
    step_end(&step);
    return true;
}

static int submit(strata *s, struct st_command *commands, size_t count,
                  struct st_ledger_result *results)
{
    /* An entry that claims a task only to end it counts as a release. */
    const struct st_command *release = st_release_among(commands, count);
    if (release != NULL)
        return submit_release(s, release, commands, count, results);

    int code = st_lib_submit_plain(s, commands, count, results);
    bool has_files = false;
    for (size_t i = 0; code == STRATA_OK && i < count; i++) {
        if (!is_grant(&commands[i], &results[i]))
            continue;

        has_files = has_files || follow_grant(s, &commands[i]);
        if (!has_files)
            break;
        st_grant_mark_add(s, results[i].token, is_turn(&commands[i]));
    }
    return code;
}

static int submit_withholding(strata *s, struct st_command *commands, size_t count,
                              struct st_ledger_result *results)
{
    struct st_command *c = st_command_with_text(commands, count);
    if (c == NULL || !st_ledger_has_public_hold(s, ST_PROBE_IF_UNKNOWN))
        return submit(s, commands, count, results);

    ST_AUTO(st_buf_release) struct st_buf stand_in = st_buf_new();
    const struct st_str text = c->result;
    int code = st_text_withhold(s, c, &stand_in);
    if (code == STRATA_OK)
        code = submit(s, commands, count, results);
    c->result = text;
    return code;
}

static void before_replay(strata *s, struct st_str key)
{
    (void)follow_grant(s, &(struct st_command){.kind = ST_CMD_GRANT, .key = key});
}

static int end_at_present(void *found, const struct st_shared_file *file)
{
    *(bool *)found = !file->is_deleted;
    return !file->is_deleted;
}

static bool has_shared_file(strata *s)
{
    bool found = false;
    (void)st_shared_file_each(s, NULL, end_at_present, &found);
    return found;
}

int st_grants_be_strict(strata *s)
{
    s->has_strict_files = true;
    if (st_files_are_tracked(s) || !has_shared_file(s))
        return STRATA_OK;

    st_lib_fail(s, ST_UNAVAILABLE,
                "this clone does not get the shared files, so none can follow a lock");
    return st_lib_hint(s, "run `strata share` here first");
}

unsigned st_grants_warning_count(const strata *s)
{
    return s->file_warning_count;
}

void st_grants_carry_files(strata *s)
{
    static const struct st_grant_hooks hooks = {.submit = submit_withholding,
                                                .before_replay = before_replay};
    s->grant_hooks = &hooks;
}
