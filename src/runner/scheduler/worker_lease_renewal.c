/* worker_lease_renewal.c - keeps the claim of a worker while its command runs. */
#include "api/internal/remote_ledger.h"
#include "engine/causal/stage.h"
#include "runner/host/retrying.h"
#include "runner/scheduler/worker.h"

#include <sys/param.h>

/* To end a command and give its task back takes this part of a short time limit, and at most so long. */
#define ENDING_PARTS_OF_TIMEOUT 3
#define ENDING_MS_MAX           20000
/* After its result, a client may still run hooks, or begin another turn. */
#define LINGER_MS_MAX 30000

int work_give_back(struct worker *w, const char *why)
{
    const strata_task_taken *task = &w->attempt.task;
    int code;
    do
        code = w->attempt.is_review ? strata_review_release(w->h->s, task->id)
                                    : reach_task_not_now(w->h->s, task->id, task->token, why);
    while (host_try_again(w->h, code, 0, 0));
    return code;
}

/* A reviewer that has decided may say its last words. One whose task is cancelled has none to say. */
static enum claim_standing standing_of_review(struct worker *w)
{
    struct work_attempt *a = &w->attempt;
    strata_task t;
    if (reach_task_get(w->h->s, a->task.id, &t) != STRATA_OK || t.in_review)
        return WORK_CLAIMED;
    if (strata_task_stage(&t) != STRATA_STAGE_CANCELLED)
        return WORK_HANDED_IN;

    (void)snprintf(a->why.message, sizeof a->why.message, "%s is cancelled", a->task.id);
    return WORK_TAKEN_AWAY;
}

enum claim_standing work_standing(struct worker *w)
{
    struct work_attempt *a = &w->attempt;
    strata_task t;
    if (a->is_review)
        return standing_of_review(w);

    if (reach_task_check(w->h->s, a->task.id, a->task.token) != STRATA_CONFLICT)
        return WORK_CLAIMED;

    a->why = *reach_last_error(w->h->s);
    if (reach_task_get(w->h->s, a->task.id, &t) != STRATA_OK)
        return WORK_TAKEN_AWAY;

    enum strata_stage stage = strata_task_stage(&t);
    if (stage == STRATA_STAGE_DONE || stage == STRATA_STAGE_REVIEW || stage == STRATA_STAGE_LANDING)
        return WORK_HANDED_IN;
    return stage == STRATA_STAGE_ASKING ? WORK_ASKS : WORK_TAKEN_AWAY;
}

bool work_has_lapsed(const struct worker *w)
{
    const struct work_attempt *a = &w->attempt;
    return a->task.token != 0 && st_clock_ms(ST_CLOCK_BOOT) >= a->term.until_ms;
}

bool work_has_timed_out(struct worker *w)
{
    strata_task t;
    return reach_task_get(w->h->s, w->attempt.task.id, &t) == STRATA_OK &&
           strcmp(t.reason, WORK_TIMED_OUT) == 0;
}

bool work_is_dismissed(const struct worker *w)
{
    return w->link >= 0 && st_fd_wait(w->link, 0) > 0;
}

/* A claim that has timed out has used its attempt. So "not now" has to come before that. */
void work_note_timeout(struct worker *w, uint64_t timeout_ms)
{
    uint64_t ending_ms = MIN(timeout_ms / ENDING_PARTS_OF_TIMEOUT, ENDING_MS_MAX);
    if (timeout_ms != 0 && w->attempt.retries_end_ms == 0)
        w->attempt.retries_end_ms = st_clock_ms(ST_CLOCK_BOOT) + timeout_ms - ending_ms;
}

static bool retries_in_vain(const struct worker *w, uint64_t now_ms)
{
    const struct work_attempt *a = &w->attempt;
    bool is_retrying = a->result.retrying != CAUSE_NONE && !a->result.has_ended;
    if (!is_retrying || !w->settings->knows_not_now)
        return false;

    bool is_late = a->retries_end_ms != 0 && now_ms >= a->retries_end_ms;
    return is_late || a->result.cannot_begin;
}

/* An agent of a run that gives its task up is told to end with its last message. */
static bool has_given_up(struct worker *w)
{
    if (!w->settings->is_run)
        return false;

    char entity[STRATA_TASK_SIZE + 1];
    (void)snprintf(entity, sizeof entity, "#%s", w->attempt.task.id);
    strata_attribute state;
    if (strata_fact_get(w->h->s, entity, "state", 0, &state) != STRATA_OK || state.shown == NULL)
        return false;

    bool has_failed = st_stage_named(st_str_of(state.shown->value)) == STRATA_STAGE_FAILED;
    bool is_in_own_name = has_failed && strcmp(state.shown->agent, w->agent) == 0;

    /* The workspace ends an attempt whose time is up in the name of its holder. */
    return is_in_own_name && !work_has_timed_out(w);
}

static bool is_silent(const struct worker *w)
{
    uint64_t silence_ms = w->settings->silence_ms;
    return silence_ms != 0 && st_clock_ms(ST_CLOCK_AWAKE) - w->attempt.sign_ms >= silence_ms;
}

static bool lingers(const struct worker *w, uint64_t now_ms)
{
    const struct work_attempt *a = &w->attempt;
    if (!a->result.is_finished || a->result.has_ended)
        return false;

    /* A user's script may have more to do after its client. So it gets all its time, and a check must judge its work. */
    if (w->settings->client == NULL)
        return a->check != NULL && is_silent(w);

    bool is_late = a->retries_end_ms != 0 && now_ms >= a->retries_end_ms;
    return is_late || is_silent(w) || st_clock_ms(ST_CLOCK_AWAKE) - a->finished_ms >= LINGER_MS_MAX;
}

static enum work_stop reason_to_stop(struct worker *w, uint64_t now_ms)
{
    struct work_attempt *a = &w->attempt;
    if (work_is_dismissed(w))
        return WORK_DISMISSED;

    bool was_silent = is_silent(w);
    a->child.is_done |= lingers(w, now_ms);
    if (was_silent && !a->child.is_done)
        return WORK_SILENT;
    if (retries_in_vain(w, now_ms))
        return WORK_SILENT;

    enum claim_standing standing = work_has_lapsed(w) ? WORK_CLAIMED : work_standing(w);

    /* The machine may have slept during that look. */
    if (standing == WORK_TAKEN_AWAY && work_has_lapsed(w))
        return WORK_NOT_STOPPED;
    if (standing == WORK_TAKEN_AWAY && !has_given_up(w))
        return WORK_CALLED_OFF;

    if (standing != WORK_CLAIMED && a->let_go_ms == 0)
        a->let_go_ms = now_ms;
    return WORK_NOT_STOPPED;
}

static void renew(struct worker *w)
{
    struct work_attempt *a = &w->attempt;
    uint64_t until_ms = a->term.until_ms;
    (void)work_store_checkpoint(w);
    if (a->task.token == 0 || a->term.lost)
        return;

    /* A checkpoint renews the claim too, and a second entry would cost a push. */
    if (a->term.until_ms > until_ms && st_lib_is_slow(w->h->s))
        return;

    uint64_t asked_ms = st_clock_ms(ST_CLOCK_BOOT);
    int code = a->is_review ? strata_review_renew(w->h->s, a->task.id, a->task.token, a->term.ms)
                            : reach_task_renew(w->h->s, a->task.id, a->task.token, a->term.ms);

    /* The command may have handed in its task since the last look. */
    bool may_go_on = code == STRATA_CONFLICT && w->settings->gives_brief && a->let_go_ms == 0;
    if (!may_go_on || work_standing(w) == WORK_CLAIMED)
        child_term_renewed(&a->term, code, asked_ms);
}

static bool renewal_is_due(const struct worker *w, uint64_t now_ms)
{
    return now_ms >= st_lease_renewal_ms(w->h->s, w->attempt.term.ms, w->attempt.renewed_ms);
}

void work_keep_claim(struct worker *w)
{
    struct work_attempt *a = &w->attempt;
    uint64_t now_ms = st_clock_ms(ST_CLOCK_BOOT);
    if (a->stop == WORK_CALLED_OFF || !renewal_is_due(w, now_ms))
        return;

    a->renewed_ms = now_ms;
    if (work_standing(w) == WORK_CLAIMED)
        renew(w);
}

void work_tick(void *worker)
{
    struct worker *w = worker;
    struct work_attempt *a = &w->attempt;
    uint64_t now_ms = st_clock_ms(ST_CLOCK_BOOT);

    (void)task_tree_note_stashes(&a->tree);
    work_look_at_disk(w);
    a->stop = reason_to_stop(w, now_ms);
    a->child.stop = a->stop != WORK_NOT_STOPPED;
    if (a->child.stop)
        return;

    /* Any other command that has let go of its task can go on until the next renewal. */
    bool says_last_words =
        w->settings->gives_brief && a->let_go_ms != 0 && now_ms - a->let_go_ms < WORK_LAST_WORDS_MS;
    if (says_last_words) {
        child_term_renewed(&a->term, STRATA_OK, now_ms);
    } else if (renewal_is_due(w, now_ms)) {
        a->renewed_ms = now_ms;
        renew(w);
    } else if (a->let_go_ms == 0 && !st_lib_is_slow(w->h->s)) {
        work_store_small_checkpoint(w);
    }
}
