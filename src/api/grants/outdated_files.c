/* outdated_files.c - see outdated_files.h. This gathers the facts, and dependence.c decides. */
#include "api/grants/outdated_files.h"

#include "api/files/commands/differences.h"
#include "api/files/conflicts/pending_conflicts.h"
#include "api/files/git/unfinished_pull.h"
#include "api/files/git/users_git.h"
#include "api/files/list/entry_state.h"
#include "api/files/rules/stuck_files.h"
#include "api/files/update/dead_holders.h"
#include "api/grants/after_grant.h"
#include "api/grants/local_changes.h"
#include "api/grants/needed_files.h"
#include "api/grants/own_copies.h"
#include "api/internal/absent_files.h"
#include "api/internal/refused_grants.h"
#include "api/replicas/replicas.h"
#include "base/os/trace.h"
#include "base/os/utf8_snprintf.h"
#include "engine/strong/ledger/ledger_notes.h"

#include <inttypes.h>
#include <stdlib.h>

/* If nobody has asked again for so long, the refusal is no pending item any more. */
#define MARK_AGE_NS_MAX (INT64_C(7) * 24 * 60 * 60 * 1000 * 1000 * 1000)

static const struct {
    const char *cause, *reason, *remedy;
} wordings[ST_OUTDATED_CAUSES] = {
    [ST_OUTDATED_UNWRITTEN] = {"unwritten", "is out of date here",
                               "close the file, let Git finish, or answer `strata pending`"},
    [ST_OUTDATED_OWN_COPY] = {"linked", "differs from the shared text in this linked worktree",
                              "run the command in the main worktree"},
    [ST_OUTDATED_OLD_INPUT] = {"input", "has changed since the shell opened it as standard input",
                               "redirect inside the command, as in: sh -c 'COMMAND <FILE'"},
    [ST_OUTDATED_STUCK] = {"stuck", "has a change that did not follow",
                           "on that machine, close the file, answer `strata pending` or merge the "
                           "worktree's commit, and run `strata sync`; or an operator can decide in "
                           "`strata pending` here"},
    [ST_OUTDATED_UNSENT] = {"unsent", "has a change that did not follow the last release",
                            "run `strata sync` on that machine; or an operator can decide in "
                            "`strata pending` here"},
    [ST_OUTDATED_IN_DOUBT] = {"in-doubt", "is in doubt, because a holder of its lock has died",
                              "run `strata sync` on that machine; or an operator can decide in "
                              "`strata pending` here"},
    [ST_OUTDATED_ELSEWHERE] = {"local", "is never shared, and is in use on another machine",
                               "run the command on that machine, or let an operator move the lock "
                               "in `strata pending`; if each machine is meant to have its own "
                               "file, run `strata track --except PATH`"},
    [ST_OUTDATED_CONFLICT] = {"conflict", "has an open conflict",
                              "an operator has to settle it; see `strata pending`"},
};

struct evidence {
    char text[ST_NAME_SIZE_MAX + 1];
    struct st_answer_name answer; /* that sets it aside; "": there is none */
};

/* The search ends with the first file that has a cause. */
struct outdated_search {
    struct st_grant_step *step;
    char path[ST_PATH_SIZE];
    struct st_outdated_facts facts;
    struct evidence evidence[ST_OUTDATED_CAUSES];
    enum st_outdated_cause cause;
};

/* --- this worktree ---------------------------------------------------------------------------- */

static void note_here(struct outdated_search *search, enum st_outdated_cause cause, const char *why)
{
    struct evidence *evidence = &search->evidence[cause];
    search->facts.applies[cause] = true;
    st_format_whole(evidence->text, sizeof evidence->text, "here: %s", why);
}

static void look_at_unreceived(void *arg, const struct st_unreceived_file *file)
{
    struct outdated_search *search = arg;
    if (strcmp(file->path, search->path) == 0)
        note_here(search, ST_OUTDATED_UNWRITTEN, "not received");
}

/* Then the file has gone back behind edits that it had shown. */
static bool is_taken_back(const struct st_file_entry *e)
{
    enum st_file_problem hold = st_entry_hold(e);
    bool has_old_text = hold == ST_PROBLEM_HELD || hold == ST_PROBLEM_OLD_TEXT;
    bool is_missing = e->problem == ST_PROBLEM_VANISHED || e->problem == ST_PROBLEM_MISSING;
    return is_missing || (has_old_text && e->refusal == ST_REFUSAL_NONE);
}

/* No update has read the file since it changed, so an autostash may have set it back. */
static bool may_be_set_back(strata *s, const struct st_file_entry *e)
{
    struct st_file_stamp stamp = {0};
    (void)st_files_stamp(s, e->path, &stamp);
    return !st_file_stamp_equal(&stamp, &e->stamp) &&
           (st_git_is_in_young_rebase(s) || st_users_git_is_running(s));
}

static const char *why_unwritten(const struct st_grant_step *step, const char *path)
{
    strata *s = step->s;
    const struct st_file_entry *e = st_files_entry(s, path);
    if (e == NULL) {
        bool may_arrive = step->update_error.code != STRATA_OK && st_files_is_main_worktree(s);
        return may_arrive && st_file_latest_edit(s, path).time_ms != 0 ? "not written yet" : NULL;
    }
    if (e->kind != ST_ENTRY_FILE)
        return NULL;
    if (e->problem == ST_PROBLEM_UNREADABLE)
        return "an edit needs a dropped version";
    if (may_be_set_back(s, e))
        return "Git may have set it back";

    bool lacks_edits = true;
    if (st_lib_begin(s) == STRATA_OK) {
        lacks_edits = st_entry_lacks_edits(s, e);
        st_lib_end(s);
    }
    if (!lacks_edits && !is_taken_back(e))
        return NULL;

    const char *why = st_entry_why_stuck(e);
    return why != NULL ? why : "not written yet";
}

static void look_here(struct outdated_search *search)
{
    struct st_grant_step *step = search->step;
    const char *why = why_unwritten(step, search->path);
    if (why != NULL)
        note_here(search, ST_OUTDATED_UNWRITTEN, why);
    else if (st_files_entry(step->s, search->path) == NULL)
        st_unreceived_each(step->s, look_at_unreceived, search);

    if (st_own_copy_is_behind(step->s, search->path))
        note_here(search, ST_OUTDATED_OWN_COPY, "it travels only by commit");
    if (step->has_old_input && strcmp(search->path, step->input) == 0)
        note_here(search, ST_OUTDATED_OLD_INPUT, "deleted, or partly read");

    bool may_conflict = search->facts.dependence != ST_DEPENDS_BY_STREAK &&
                        st_files_entry(step->s, search->path) != NULL;
    if (may_conflict && st_file_has_conflict(step->s, search->path))
        note_here(search, ST_OUTDATED_CONFLICT, "concurrent edits");
}

/* --- other worktrees and machines ------------------------------------------------------------- */

static void note_there(struct outdated_search *search, enum st_outdated_cause cause,
                       uint64_t replica, struct st_str why, struct st_answer_name answer)
{
    struct evidence *evidence = &search->evidence[cause];
    search->facts.applies[cause] = true;
    evidence->answer = answer;
    st_format_whole(evidence->text, sizeof evidence->text, "on %s: %.*s",
                    st_lib_replica_name(search->step->s, replica), (int)why.n, why.p);
}

/* An operator may have decided to go on without that change, or without that machine. */
static void note_unless_answered(struct outdated_search *search, enum st_outdated_cause cause,
                                 uint64_t replica, struct st_str why, struct st_str subject)
{
    strata *s = search->step->s;
    struct st_answer_name answer = st_answer_name(search->step, "go-on", subject);
    if (st_answer_read(s, answer) == 0 && !st_replica_has_gone(s, replica))
        note_there(search, cause, replica, why, answer);
}

static void look_at_stuck(void *arg, const struct st_stuck_file *file)
{
    struct outdated_search *search = arg;
    if (!st_str_equal(file->path, st_str_of(search->path)) ||
        st_str_equal(file->reason, ST_STR(ST_SET_BACK_REASON)) ||
        st_own_copy_is_merged(search->step->s, file))
        return;

    if (file->is_own)
        search->facts.is_ahead = true;
    else
        note_unless_answered(search, ST_OUTDATED_STUCK, file->replica, file->reason, file->member);
}

/* A machine's number has only the high half of its replica's id. */
static enum st_code complete_id(void *arg, uint64_t replica, uint64_t met_by_ms)
{
    uint64_t *id = arg;
    (void)met_by_ms;
    if (replica >> 32 == *id >> 32)
        *id = replica;
    return ST_OK;
}

static void look_at_dead_holder(void *arg, const struct st_guard *holder)
{
    struct outdated_search *search = arg;
    struct st_grant_step *step = search->step;
    if (!holder->is_dead || !st_text_lists(holder->files, '\n', st_str_of(search->path)) ||
        st_ledger_is_own(step->caller->ledger, holder->machine) ||
        st_dead_holder_is_settled(step->s, holder->token))
        return;

    uint64_t replica = holder->machine;
    (void)st_lib_names_each(step->s, complete_id, &replica);

    char why[64];
    st_format_whole(why, sizeof why, "fencing token %" PRIu64, holder->token);
    note_unless_answered(search, ST_OUTDATED_IN_DOUBT, replica, st_str_of(why), st_str_of(why));
}

static void look_at_history(struct outdated_search *search)
{
    struct st_grant_step *step = search->step;
    strata *s = step->s;
    struct st_dot record = step->history.record;
    bool is_file = st_grant_streak(step, search->path) > 0 ||
                   st_file_latest_edit(s, search->path).time_ms != 0;
    if (is_file && record.counter != 0 && st_record_is_awaited(s, record)) {
        ST_AUTO(st_buf_release) struct st_buf dot = st_buf_new();
        st_dot_add(&dot, record);
        note_unless_answered(search, ST_OUTDATED_UNSENT, record.writer.replica, ST_STR("not sent"),
                             st_buf_str(&dot));
    }

    uint64_t home = st_grant_home(step);
    bool is_elsewhere = home != 0 && home != s->log.identity.replica;
    if (is_elsewhere && !st_file_needs_no_home(s, search->path))
        note_there(search, ST_OUTDATED_ELSEWHERE, home, ST_STR("a local file"),
                   st_home_question(step));
}

static void look_at_dependency(void *arg, const char *path, enum st_dependence dependence)
{
    struct outdated_search *search = arg;
    struct st_grant_step *step = search->step;
    if (search->cause != ST_OUTDATED_NOT)
        return;

    *search = (struct outdated_search){step, .facts = {.dependence = dependence}};
    st_format_whole(search->path, sizeof search->path, "%s", path);
    look_here(search);
    (void)st_stuck_file_each(step->s, look_at_stuck, search);
    (void)st_guard_each(step->caller->ledger, look_at_dead_holder, search);
    look_at_history(search);
    search->cause = st_outdated_verdict(&search->facts);
}

static bool find_outdated(struct st_grant_step *step, struct outdated_search *search)
{
    *search = (struct outdated_search){.step = step};
    st_grant_history_read(step);
    st_dependency_each(step, look_at_dependency, search);
    return search->cause != ST_OUTDATED_NOT;
}

/* --- refusing --------------------------------------------------------------------------------- */

static struct st_pathname marks_path(const strata *s)
{
    return st_path_in(s->files->home, "refused");
}

static struct st_pathname mark_path(const struct st_grant_step *step)
{
    return st_path_in(marks_path(step->s).text, "%016" PRIx64,
                      st_checksum(step->grant, strlen(step->grant)));
}

bool st_grant_was_refused(const struct st_grant_step *step)
{
    return st_exists(mark_path(step).text);
}

static void add_mark(const struct st_grant_step *step)
{
    const struct st_env *env = step->s->log.env;
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    struct st_fault ignored; /* the refusal stands without its mark */
    st_buf_printf(&text, "%s\n%s\n%s\n", step->grant, step->named, step->input);
    env->mkdir(env->ctx, marks_path(step->s).text);
    (void)st_file_put_shared(env, mark_path(step).text, st_buf_str(&text), false, &ignored);
}

int st_grant_check_files(struct st_grant_step *step)
{
    struct outdated_search found;
    if (!find_outdated(step, &found)) {
        (void)st_file_remove(mark_path(step).text);
        return STRATA_OK;
    }

    ST_TRACE("grant: %s is refused for %s: %s", step->grant, found.path,
             wordings[found.cause].cause);
    if (!st_grant_was_refused(step))
        add_mark(step);
    st_lib_fail(step->caller, ST_UNAVAILABLE, "not started: the %s depends on %s (%s), which %s",
                step->grant, found.path, found.evidence[found.cause].text,
                wordings[found.cause].reason);
    st_lib_hint(step->caller, wordings[found.cause].remedy);
    return STRATA_UNAVAILABLE;
}

/* --- pending items ---------------------------------------------------------------------------- */

struct refusal_listing {
    strata *s;
    void (*visit)(void *arg, const struct st_refused_grant *r);
    void *arg;
};

static void pass_on(const struct refusal_listing *listing, const struct outdated_search *found,
                    uint64_t since_ms)
{
    const struct evidence *evidence = &found->evidence[found->cause];
    struct st_answer_name dismissal = {""};
    if (found->facts.dependence == ST_DEPENDS_BY_STREAK)
        dismissal = st_answer_name(found->step, ST_QUESTION_DISMISS, st_str_of(found->path));
    if (dismissal.text[0] == '\0' && evidence->answer.text[0] == '\0')
        return;

    char reason[2 * sizeof evidence->text];
    st_format_whole(reason, sizeof reason, "%s (%s)", wordings[found->cause].reason,
                    evidence->text);
    bool is_elsewhere = found->cause == ST_OUTDATED_ELSEWHERE;
    listing->visit(listing->arg, &(struct st_refused_grant){
                                     .grant = found->step->grant,
                                     .path = found->path,
                                     .cause = wordings[found->cause].cause,
                                     .reason = reason,
                                     .remedy = wordings[found->cause].remedy,
                                     .go_on = is_elsewhere ? "" : evidence->answer.text,
                                     .move = is_elsewhere ? evidence->answer.text : "",
                                     .dismiss = dismissal.text,
                                     .since_ms = since_ms,
                                 });
}

static void take_line(struct st_str *lines, char *out, size_t size)
{
    struct st_str line = st_take_until(lines, '\n');
    st_format_whole(out, size, "%.*s", (int)line.n, line.p);
}

static int visit_mark(void *arg, const char *name)
{
    const struct refusal_listing *listing = arg;
    strata *s = listing->s;
    struct st_pathname mark = st_path_in(marks_path(s).text, "%s", name);
    int64_t since_ns = st_file_mtime_ns(mark.text);
    if (since_ns + MARK_AGE_NS_MAX < st_clock_ns(ST_CLOCK_WALL)) {
        (void)st_file_remove(mark.text);
        return 0;
    }

    struct st_grant_step step = {.caller = s, .s = s};
    char *text = st_file_read(mark.text, (size_t)3 * ST_PATH_SIZE, NULL);
    struct st_str lines = st_str_of(text);
    take_line(&lines, step.grant, sizeof step.grant);
    take_line(&lines, step.named, sizeof step.named);
    take_line(&lines, step.input, sizeof step.input);
    free(text);

    struct outdated_search found;
    bool is_valid = strchr(step.grant, ' ') != NULL && strchr(name, '.') == NULL;
    if (is_valid && st_lib_ledger_open(s) == STRATA_OK && find_outdated(&step, &found))
        pass_on(listing, &found, (uint64_t)since_ns / ST_NS_PER_MS);
    st_buf_release(&step.history.note);
    return 0;
}

void st_refused_grant_each(strata *s, void (*visit)(void *arg, const struct st_refused_grant *r),
                           void *arg)
{
    ST_ENTER_VOID(s);
    if (st_files_find(s))
        (void)s->log.env->list(s->log.env->ctx, marks_path(s).text, visit_mark,
                               &(struct refusal_listing){s, visit, arg});
}
