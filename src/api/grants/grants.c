/*
 * grants.c - whoever gets a grant also gets the files: release consistency.
 *
 * A *grant* is a lock, a claim, a reservation, a key, or the replayed result of a key. Every entry of the ledger
 * passes st_lib_submit(), so the rule needs no help from the commands:
 *
 *   before a release   the edits are recorded, and the entry names the last record (before_release.c)
 *   after a grant      the named records are awaited, and the files are written (after_grant.c)
 *
 * If a lock or key depends on a file (needed_files.c) that has not followed (outdated_files.c), its grant is given
 * back at once. For any other file, the grant stands with a warning. A release always stands.
 *
 * The caller of st_lib_submit() has borrowed from its handle. So all work is done with a second one.
 */
#include "api/coordination/releases.h"
#include "api/coordination/unstarted.h"
#include "api/files/git/users_git.h"
#include "api/files/list/grant_marks.h"
#include "api/files/list/worktree.h"
#include "api/files/update/dead_holders.h"
#include "api/grants/after_grant.h"
#include "api/grants/before_release.h"
#include "api/grants/file_warning.h"
#include "api/grants/local_changes.h"
#include "api/grants/needed_files.h"
#include "api/grants/outdated_files.h"
#include "api/grants/redirections.h"
#include "api/grants/withheld_texts.h"
#include "api/internal/file_history.h"
#include "api/internal/public_remote.h"
#include "api/internal/run_sharing.h"
#include "engine/strong/ledger/ledger_notes.h"
#include "engine/strong/rules/command.h"

#include <stdio.h>
#include <sys/param.h>

#define GIT_WAIT_MS (UINT64_C(60) * 1000)

/* --- commands --------------------------------------------------------------------------------- */

/* With a token, these commands only renew. */
static bool asks_for_grant(const struct st_command *c)
{
    bool acquires = c->kind == ST_CMD_LEASE_ACQUIRE && c->lease != ST_LEASE_AGENT;
    bool asks = acquires || c->kind == ST_CMD_RESERVE || c->kind == ST_CMD_GRANT;
    return asks && c->token == 0;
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
    *step = (struct st_grant_step){.caller = caller,
                                   .token = c->token,
                                   .records = {.alloc = caller->log.alloc},
                                   .changed = st_buf_new()};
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
    if (!st_files_find(step->s)) {
        step->s->agent[0] = '\0';
        strata_close(step->s);
        return false;
    }
    if (step->is_turn) {
        st_grant_find_named(step);
        st_grant_history_read(step);
        st_input_find(step);
    }
    return true;
}

static void step_end(struct st_grant_step *step)
{
    for (const char *notice; (notice = strata_next_notice(step->s)) != NULL;)
        st_lib_notice(step->caller, "%s", notice);
    step->s->agent[0] = '\0';
    strata_close(step->s);
    st_vector_release(&step->records);
    st_buf_release(&step->history.note);
    st_buf_release(&step->changed);
}

/* The engine judges an entry by its last command, so the notes come first. *entry has them. */
static int submit_with_notes(strata *s, struct st_request *entry, struct st_command *commands,
                             size_t count, struct st_ledger_result *results)
{
    size_t note_count = MIN(entry->count, ST_REQUEST_COMMANDS_MAX - count);
    if (note_count == 0)
        return st_lib_submit_plain(s, commands, count, results);

    entry->count = note_count;
    for (size_t i = 0; i < count; i++)
        st_request_add(entry, commands[i]);
    int code = st_lib_submit_plain(s, entry->commands, entry->count, entry->results);
    memcpy(results, entry->results + note_count, count * sizeof *results);
    return code;
}

/* --- releases --------------------------------------------------------------------------------- */

/* The mark of a grant ends after a day. Then only the ledger knows whose lock it is. */
static bool is_own_lock(strata *s, const struct st_command *release)
{
    if (release->kind != ST_CMD_LEASE_RELEASE || st_ledger_peek(s->ledger) != ST_OK)
        return false;

    struct st_lease lease;
    enum st_code code =
        st_lease_read(st_ledger_rules(s->ledger), ST_LEASE_LOCK, release->key, &lease);
    st_ledger_end(s->ledger);
    return code == ST_OK && lease.held && lease.token == release->token &&
           st_ledger_is_own(s->ledger, lease.machine);
}

static int submit_release(strata *s, const struct st_command *release, struct st_command *commands,
                          size_t count, struct st_ledger_result *results)
{
    /* Gathered entries are ordered together, so the first one names the edits for all. */
    struct st_grant_step step;
    if (st_git_ledger_gathered_size(s->ledger) > 0) {
        if (release->token != 0)
            st_grant_mark_remove(s, release->token);
        return st_lib_submit_plain(s, commands, count, results);
    }
    if (!step_begin(&step, s, release))
        return st_lib_submit_plain(s, commands, count, results);

    /* A strict holder does not start after a warning. */
    bool has_declined = s->has_strict_files && s->file_warning_count > 0;
    uint64_t granted_ms = st_grant_mark_ms(s, release->token);
    step.has_run = step.is_turn && !has_declined && (granted_ms != 0 || is_own_lock(s, release));
    step.held_ms = s->log.env->wall_ms(s->log.env->ctx) - granted_ms;
    st_release_record_edits(&step, granted_ms);

    ST_AUTO(st_buf_release) struct st_buf history = st_buf_new();
    struct st_dot record = st_release_last_change(&step);
    bool has_news = record.counter != 0 || step.changed.n > 0;
    step.is_withheld = has_news && st_ledger_has_public_hold(s, ST_PROBE_IF_UNKNOWN);
    if (step.has_run)
        st_grant_history_write(&step, record, &history);

    /* The next holder would wait in vain for a record that a hold keeps here. */
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    struct st_request entry = {.count = 0};
    if (record.counter != 0 && !step.is_withheld)
        st_request_add(&entry, st_released_record_command(record, &text));
    if (history.n > 0)
        st_request_add(&entry,
                       st_grant_files_command(st_str_of(step.series), st_buf_str(&history)));

    int code = submit_with_notes(s, &entry, commands, count, results);
    if (code == STRATA_OK && record.counter != 0)
        st_release_warn_of_unsent(&step, record);

    for (size_t i = 0; code == STRATA_OK && i < count; i++)
        if (st_release_among(&commands[i], 1) != NULL && commands[i].token != 0)
            st_grant_mark_remove(s, commands[i].token);
    step_end(&step);
    return code;
}

/* --- locks and keys --------------------------------------------------------------------------- */

static uint64_t lease_ms_of(const struct st_command *grant)
{
    return grant->deadline.term_ns / ST_NS_PER_MS;
}

/* Git usually ends soon, and Strata then writes the file. So even a caller that has not asked to wait does that. */
static void note_refusal(struct st_grant_step *step, bool is_refused)
{
    strata *s = step->caller;
    s->has_outdated_file = is_refused;
    if (!is_refused || !st_users_git_has_interfered(step->s))
        s->git_deadline_ms = 0;
    else if (s->git_deadline_ms == 0)
        s->git_deadline_ms = s->log.env->boot_ns(s->log.env->ctx) / ST_NS_PER_MS + GIT_WAIT_MS;
}

static int bring_and_check(struct st_grant_step *step, const struct st_command *grant)
{
    st_grant_bring_files(step, lease_ms_of(grant));
    st_input_follow(step);
    int code = st_grant_check_files(step);
    note_refusal(step, code != STRATA_OK);
    return code;
}

/* A release would end the doubt about an earlier holder on this machine, so with `keeps_doubt` a lock lapses instead.
 * If this fails, the grant ends with its lease or its run. */
static void give_back(strata *s, const struct st_command *grant, uint64_t token, bool keeps_doubt)
{
    struct st_untagged untagged = st_untagged_begin(s);
    struct st_command end = {.kind = ST_CMD_LAPSE, .key = grant->key, .token = token};
    strata_error refusal = s->error;
    if (grant->kind == ST_CMD_LEASE_ACQUIRE) {
        end.kind = keeps_doubt ? ST_CMD_LEASE_LAPSE : ST_CMD_LEASE_RELEASE;
        end.lease = ST_LEASE_LOCK;
    }

    bool is_freed = grant->kind == ST_CMD_GRANT && st_unstarted_free(s, token);
    if (!is_freed) {
        st_releasing_begin(s, &end);
        (void)st_lib_submit_plain(s, &end, 1, &(struct st_ledger_result){0});
        st_releasing_end(s);
    }
    s->error = refusal;
    st_untagged_end(&untagged);
}

struct further_files {
    struct st_grant_step *step;
    struct st_buf paths;
};

/* The ledger has the names of files with a streak already. Any other name may be private, unless its file is shared. */
static void add_further_file(void *arg, const char *path, enum st_dependence dependence)
{
    struct further_files *files = arg;
    struct st_grant_step *step = files->step;
    if (strcmp(path, step->named) == 0)
        return;
    if (dependence == ST_DEPENDS_BY_STREAK ||
        (st_file_latest_edit(step->s, path).time_ms != 0 &&
         !st_ledger_has_public_hold(step->caller, ST_PROBE_IF_UNKNOWN)))
        st_buf_printf(&files->paths, "%s\n", path);
}

/* The notes of a lock tell other spellings of its name that it is held, and which files are in doubt if its holder dies. */
static int submit_guarding(struct st_grant_step *step, struct st_command *commands, size_t count,
                           struct st_ledger_result *results)
{
    struct further_files files = {step, st_buf_new()};
    struct st_request entry = {.count = 0};
    bool is_shared_lock = st_grant_is_lock(step) && st_ledger_is_shared(step->caller->ledger);
    if (is_shared_lock)
        st_dependency_each(step, add_further_file, &files);

    bool guards_named =
        step->names_shared_file || (is_shared_lock && !st_path_is_excepted(step->s, step->named) &&
                                    st_file_stays_local(step->s, step->named));
    if (guards_named || files.paths.n > 0)
        st_request_add(&entry, st_grant_files_command(st_str_of(step->series),
                                                      st_str_of(guards_named ? step->named : "")));
    if (files.paths.n > 0)
        st_request_add(&entry, st_further_files_command(st_buf_str(&files.paths)));

    int code = files.paths.failed
                   ? st_lib_no_memory(step->caller)
                   : submit_with_notes(step->caller, &entry, commands, count, results);
    st_buf_release(&files.paths);
    return code;
}

/* STRATA_TIMEOUT: the lock of the named file was granted before `token`, under another spelling. */
static int check_spellings(struct st_grant_step *step, const struct st_command *grant,
                           uint64_t token)
{
    if (!step->names_shared_file)
        return STRATA_OK;
    return st_lock_check_spellings(step->caller, grant->key.p, step->named, token,
                                   &(strata_lock){0});
}

static int check_before_asking(struct st_grant_step *step, const struct st_command *grant)
{
    /* On a Git remote, whoever asks for a lock has just fetched. */
    strata *s = step->caller;
    bool is_current = st_grant_is_lock(step) && st_ledger_traits(s->ledger).is_slow;
    int code = is_current ? STRATA_OK : st_lib_ledger_code(s, st_ledger_confirm(s->ledger));
    if (code != STRATA_OK)
        return code;

    (void)strata_files_update(step->s, 0, NULL); /* the user may have fixed the file */
    return bring_and_check(step, grant);
}

static void note_dependency(void *files, const char *path, enum st_dependence dependence)
{
    (void)dependence;
    st_buf_add_item(files, st_str_of(path));
}

/* The holders of this lock, under any spelling, that have neither released it nor recorded their edits. */
struct earlier_holders {
    struct st_grant_step *step;
    const char *lock;
    bool has_own, has_other;
};

static void note_earlier_holder(void *arg, const struct st_guard *guard)
{
    struct earlier_holders *holders = arg;
    struct st_grant_step *step = holders->step;
    bool has_same_name = strcmp(guard->lock, holders->lock) == 0;
    bool has_same_file = step->names_shared_file && strcmp(guard->path, step->named) == 0;
    if ((!has_same_name && !has_same_file) || st_dead_holder_is_settled(step->s, guard->token))
        return;

    if (st_ledger_is_own(step->caller->ledger, guard->machine))
        holders->has_own = true;
    else if (!has_same_name)
        holders->has_other = true;
}

static int submit_turn(struct st_grant_step *step, size_t index, struct st_command *commands,
                       size_t count, struct st_ledger_result *results)
{
    const struct st_command *grant = &commands[index];
    struct earlier_holders earlier = {step, .lock = grant->key.p};
    if (st_grant_is_lock(step) && st_ledger_is_shared(step->caller->ledger))
        (void)st_guard_each(step->caller->ledger, note_earlier_holder, &earlier);

    /* A request under a dead holder's spelling replaces its guard, and may follow ours at once. So we look first. */
    bool is_checked = strcmp(grant->key.p, step->named) == 0; /* by whoever asks for a lock */
    int code = is_checked ? STRATA_OK : check_spellings(step, grant, UINT64_MAX);
    if (code == STRATA_OK && (earlier.has_other || st_grant_was_refused(step)))
        code = check_before_asking(step, grant);
    if (code == STRATA_OK)
        code = submit_guarding(step, commands, count, results);
    if (code != STRATA_OK || results[index].verdict != ST_VERDICT_DONE)
        return code;

    code = check_spellings(step, grant, results[index].token);
    if (code == STRATA_OK)
        code = bring_and_check(step, grant);
    if (code != STRATA_OK) {
        give_back(step->caller, grant, results[index].token, earlier.has_own);
        return code;
    }
    st_grant_warn_of_files(step);

    /* Our release ends the doubt about an earlier holder only if that had the same spelling. */
    if (earlier.has_own)
        st_dead_holders_settle(step->s);

    ST_AUTO(st_buf_release) struct st_buf files = st_buf_new();
    st_dependency_each(step, note_dependency, &files);
    st_grant_mark_add(step->caller, results[index].token, true, st_buf_str(&files));
    return STRATA_OK;
}

/* --- other grants ----------------------------------------------------------------------------- */

/* False: there are no files to care for. */
static bool follow_grant(strata *s, const struct st_command *grant)
{
    struct st_grant_step step;
    if (!step_begin(&step, s, grant))
        return false;

    st_grant_bring_files(&step, lease_ms_of(grant));
    st_grant_warn_of_files(&step);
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

    struct st_grant_step step;
    for (size_t i = 0; i < count; i++) {
        if (asks_for_grant(&commands[i]) && is_turn(&commands[i]) &&
            step_begin(&step, s, &commands[i])) {
            int code = submit_turn(&step, i, commands, count, results);
            step_end(&step);
            return code;
        }
    }

    int code = st_lib_submit_plain(s, commands, count, results);
    bool has_files = false;
    for (size_t i = 0; code == STRATA_OK && i < count; i++) {
        const struct st_command *c = &commands[i];
        if (!asks_for_grant(c) || is_turn(c) || results[i].verdict != ST_VERDICT_DONE)
            continue;

        has_files = has_files || follow_grant(s, c);
        if (!has_files)
            break;
        st_grant_mark_add(s, results[i].token, false, ST_STR(""));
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

struct spelling_search {
    const char *path;
    char *held;
};

static void note_spelling(void *arg, const struct st_guard *guard)
{
    struct spelling_search *search = arg;
    if (!guard->is_dead && strcmp(guard->path, search->path) == 0)
        strcpy(search->held, guard->lock);
}

void st_lock_held_spelling(strata *s, const char *name, char out[STRATA_NAME_SIZE_MAX + 1])
{
    struct st_grant_step step;
    struct st_command request = {
        .kind = ST_CMD_LEASE_ACQUIRE, .lease = ST_LEASE_LOCK, .key = st_str_of(name)};
    out[0] = '\0';
    if (s->grant_hooks == NULL || st_lib_ledger_open_for(s, "lock's name", name) != STRATA_OK ||
        st_lock_is_held(s, name) || !step_begin(&step, s, &request))
        return;

    if (step.names_shared_file)
        (void)st_guard_each(s->ledger, note_spelling, &(struct spelling_search){step.named, out});
    step_end(&step);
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
