/*
 * task_report_rounds.c - decides all reports that wait (task_reports.c).
 *
 * On a Git remote, each request costs a push. So there the entries of all reports are gathered, and share one.
 */
#include "api/coordination/releases.h"
#include "api/tasks/task_deleted_lines.h"
#include "api/tasks/task_reports.h"

#include <stdlib.h>

/* The most reports that one call decides, one by one. */
#define REPORTS_MAX 64
/* No report joins a push of this size, which a few thousand ticks have. Some hosts accept little more. Bytes. */
#define GATHERED_SIZE_MAX ((size_t)1024 * 1024)

/* Moves `entity` on to the next task with a report, or makes it "". */
static int next_reported(strata *s, char entity[ST_NUMBERED_SIZE + 1])
{
    int code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;

    enum st_code got = st_task_list_next(s, st_buf_add_str, "qw", entity);
    if (got == ST_NOT_FOUND)
        entity[0] = '\0';
    return st_lib_end_with(s, got == ST_NOT_FOUND ? ST_OK : got);
}

/* Reads the next report that this machine decides. At the end, out->text is NULL. */
static int next_decision(strata *s, char entity[ST_NUMBERED_SIZE + 1], struct st_arena *arena,
                         struct st_report_decision *out)
{
    *out = (struct st_report_decision){0};
    int code;
    do {
        code = next_reported(s, entity);
        if (code == STRATA_OK && entity[0] != '\0')
            code = st_report_decision_read(s, entity, arena, out);
    } while (code == STRATA_OK && entity[0] != '\0' && out->text == NULL);
    return code;
}

static int decide_each(strata *s)
{
    ST_AUTO(st_arena_reset) struct st_arena arena = {NULL};
    char entity[ST_NUMBERED_SIZE + 1] = "";
    int code = STRATA_OK;
    for (int i = 0; i < REPORTS_MAX && code == STRATA_OK; i++) {
        struct st_report_decision d;
        code = next_decision(s, entity, &arena, &d);
        if (code != STRATA_OK || d.text == NULL || st_ledger_reach(s->ledger) != ST_OK)
            return code;
        code = st_report_decision_end(s, &d, st_report_decision_submit(s, &d));
    }
    return code;
}

/* --- deciding on a Git remote ----------------------------------------------------------------- */

/* The reports of one push, in the order of their entries. */
struct decisions {
    struct st_report_decision *list;
    size_t count, cap, answered_count;
    struct st_arena arena;
};

static void decisions_release(struct decisions *all)
{
    free(all->list);
    st_arena_reset(&all->arena);
}

static int gather_reports(strata *s, struct decisions *all)
{
    char entity[ST_NUMBERED_SIZE + 1] = "";
    for (size_t size = 0; size < GATHERED_SIZE_MAX;) {
        struct st_report_decision d;
        int code = next_decision(s, entity, &all->arena, &d);
        if (code != STRATA_OK || d.text == NULL)
            return code;
        if (!st_grow(&all->list, &all->cap, all->count + 1, sizeof d))
            return st_lib_no_memory(s);

        st_git_ledger_gather(s->ledger, true);
        code = st_report_decision_submit(s, &d);
        size = st_git_ledger_gathered_size(s->ledger);
        st_git_ledger_gather(s->ledger, false);
        if (code == STRATA_OK)
            all->list[all->count++] = d;
        else
            code = st_report_decision_end(s, &d, code);
        if (code != STRATA_OK)
            return code;
    }
    (void)st_lib_leave_upkeep(s);
    return STRATA_OK;
}

static enum st_code note_answer(void *decisions, const struct st_ledger_event *e)
{
    struct decisions *all = decisions;
    if (e->command == NULL || e->command->kind != ST_CMD_CLAIM_FINISH)
        return ST_OK;

    /* An archive may have taken the entries since. Then the next call finds their ends in the ledger. */
    struct st_report_decision *d = all->list + all->answered_count;
    if (e->result == NULL || !st_str_equal(e->command->key, st_str_of(d->entity)))
        return ST_SCAN_STOP;

    enum st_verdict verdict = e->result->verdict;
    bool is_accepted = verdict == ST_VERDICT_DONE || verdict == ST_VERDICT_SAME;
    d->answer = is_accepted ? STRATA_OK : STRATA_CONFLICT;
    all->answered_count++;
    return ST_OK;
}

static int send_gathered(strata *s, struct decisions *all)
{
    st_releasing_begin(s, &(struct st_command){.kind = ST_CMD_CLAIM_FINISH});
    enum st_code code = st_git_ledger_send_gathered(s->ledger, note_answer, all);
    st_releasing_end(s);
    return st_lib_ledger_code(s, code);
}

static int end_answered(strata *s, const struct st_report_decision *d)
{
    struct st_acting reporter = st_act_as(s, d->agent);
    int code = d->answer == STRATA_CONFLICT ? st_report_explain_lost_claim(s, &d->end) : d->answer;
    st_acting_end(&reporter);
    return st_report_decision_end(s, d, code);
}

static int decide_together(strata *s)
{
    ST_AUTO(decisions_release) struct decisions all = {0};
    struct st_report_decision first;
    int code = next_decision(s, (char[ST_NUMBERED_SIZE + 1]){""}, &all.arena, &first);
    if (code != STRATA_OK || first.text == NULL)
        return code;

    /* The commands were offline, so they have not seen what other machines have done to the tasks. */
    code = st_lib_confirm(s);
    if (code == STRATA_OK)
        code = st_deleted_lines_follow_claims(s);
    if (code != STRATA_OK || !st_lib_is_slow(s))
        return code;

    /* A report that fails must not hold back those before it. */
    int gathering_code = gather_reports(s, &all);
    const strata_error gathering_error = s->error;
    code = send_gathered(s, &all);
    for (size_t i = 0; i < all.answered_count && code == STRATA_OK; i++)
        code = end_answered(s, &all.list[i]);
    if (code != STRATA_OK)
        return code;

    s->error = gathering_error;
    return gathering_code;
}

static struct st_pathname lock_path(const strata *s)
{
    return st_path_in(s->log.dir, ST_GIT_LEDGER_DIR "/reports.lock");
}

int st_task_reports_lock(strata *s, uint64_t wait_ms)
{
    const struct st_env *env = s->log.env;
    if (!st_lib_is_slow(s))
        return -1;

    int fd = env->open(env->ctx, lock_path(s).text, ST_OPEN_WRITE | ST_OPEN_CREATE);
    if (fd >= 0 && st_lock_await(env, fd, wait_ms) != 0)
        st_fd_close(&fd);
    return fd;
}

bool st_task_reports_are_locked(const strata *s)
{
    return st_file_is_locked(lock_path(s).text);
}

bool st_task_reports_wait(strata *s)
{
    char entity[ST_NUMBERED_SIZE + 1] = "";
    return next_reported(s, entity) == STRATA_OK && entity[0] != '\0';
}

int st_task_reports_decide(strata *s)
{
    char first[ST_NUMBERED_SIZE + 1] = "";
    int code = next_reported(s, first);
    if (code != STRATA_OK || first[0] == '\0')
        return code;

    code = st_task_mirror_all(s); /* brings the counts of retries up to date */
    if (code != STRATA_OK || !st_ledger_here(s->ledger))
        return code;

    /* The background process has leases to renew, so it does not wait for the lock. */
    bool is_slow = st_lib_is_slow(s);
    bool must_leave =
        is_slow && (s->stays_local || (s->is_background && st_task_reports_are_locked(s)));
    if (must_leave || st_ledger_reach(s->ledger) != ST_OK) {
        (void)st_lib_leave_upkeep(s);
        return STRATA_OK;
    }

    st_point(&s->log, "report.read");
    ST_AUTO(st_fd_close) __attribute__((unused)) int lock = st_task_reports_lock(s, s->log.wait_ms);
    code = is_slow ? decide_together(s) : decide_each(s);
    return code == STRATA_OK ? strata_flush(s) : code;
}
