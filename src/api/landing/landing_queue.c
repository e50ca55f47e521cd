/*
 * landing_queue.c - how a task enters the queue of landing, and how it leaves it.
 *
 * The queue is nothing but the tasks whose state says so. So no message can get lost on its way to a
 * lander, and a task that is cancelled or reopened has left the queue.
 */
#include "api/internal/merge_queue.h"
#include "api/internal/pull_requests.h"
#include "api/landing/landing_queue_order.h"

#include "api/landing/landing_range.h"
#include "api/tasks/task_if_failed.h"
#include "base/git/git.h"
#include "base/os/trace.h"
#include "engine/core/stored_phrases.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

/* --- entering --------------------------------------------------------------------------------- */

enum st_code st_landing_instead_of_done(strata *s, const char *entity, const char *agent,
                                        const char **state, struct st_op *marker)
{
    *state = "done";
    *marker = (struct st_op){0};

    struct st_landing_rule rule;
    enum st_code code = st_landing_rule_read(s, entity, &rule);
    if (code != ST_OK || !st_landing_applies(&rule) || st_task_is_group(s, entity))
        return code;

    /* A rule with a target checks what lands. A check alone also serves tasks without code. */
    struct st_attribute a;
    struct st_str no_code;
    code = st_task_shown(s, entity, "no_code", &no_code, &a);
    if (rule.lands && no_code.n > 0) {
        *marker = st_task_op(ST_OP_SET, entity, "landed", ST_STR("no code"));
        return code;
    }

    ST_TRACE("landing: %s is not done yet: a landing rule has a target branch or a check", entity);
    *state = STRATA_STATE_LANDING;
    *marker = st_task_op(ST_OP_SET, entity, "landing", st_task_submitter(agent));
    return code;
}

/* --- reading ---------------------------------------------------------------------------------- */

/* Never 0, and exact as a number of JSON. */
static uint64_t token_of(struct st_dot dot)
{
    return (st_checksum(&dot, sizeof dot) >> 12) + 1;
}

/* Any copy may have written a commit's id, and it becomes an argument of git. */
static const char *take_commit(strata *s, struct st_str *text)
{
    const char *id = st_arena_text(&s->arena, st_take_until(text, ' '));
    return id != NULL && st_object_id_valid(id) ? id : "";
}

/* A check runs in this directory, and a record names it. So it must belong to our own project. */
static bool is_our_directory(const strata *s, const char *dir)
{
    char state[ST_PATH_SIZE];
    struct st_fault fault;
    if (dir[0] != '/' || !st_is_directory(dir))
        return false;
    if (st_task_tree_is_ours(s, dir))
        return true;
    return st_find_state(dir, false, state, &fault) == ST_OK && st_is_same_file(state, s->log.dir);
}

static enum st_code fill_work(strata *s, const char *entity, strata_landing *out)
{
    struct st_attribute a;
    struct st_str value;
    enum st_code code = st_task_shown(s, entity, "commit", &value, &a);
    out->commit = take_commit(s, &value);
    out->branch = st_arena_text(&s->arena, value);

    if (code == ST_OK)
        code = st_task_shown(s, entity, ST_CHANGE_STEP, &value, &a);

    struct st_land_step *step = st_arena_take(&s->arena, sizeof *step);
    if (step == NULL)
        return ST_NO_MEMORY;
    *step = st_land_step_read(value);
    out->base = step->move.from;
    out->result = step->move.to;
    out->result_of = step->commit;

    if (code == ST_OK)
        code = st_task_shown(s, entity, "title", &value, &a);
    out->title = st_arena_text(&s->arena, value);

    if (code == ST_OK)
        code = st_task_shown(s, entity, "work_tree", &value, &a);
    out->dir = st_arena_text(&s->arena, value);
    if (out->branch == NULL || out->title == NULL || out->dir == NULL)
        return ST_NO_MEMORY;

    if (!is_our_directory(s, out->dir))
        out->dir = "";
    return code;
}

enum st_code st_landing_marker(strata *s, const char *entity, const struct st_task *t,
                               struct st_item *out)
{
    if (t->state != ST_TASK_HELD)
        return ST_NOT_FOUND;

    enum st_code code = st_task_beside_state(s, entity, "landing", out);
    return code == ST_OK && out->value.n == 0 ? ST_NOT_FOUND : code;
}

/* Fills what orders the queue. ST_NOT_FOUND: the task is not landing. */
static enum st_code fill_place(strata *s, const char *entity, strata_landing *out)
{
    struct st_task t;
    struct st_item marker;
    enum st_code code = st_task_summary(s, entity, &t);
    if (code == ST_OK)
        code = st_landing_marker(s, entity, &t, &marker);
    if (code != ST_OK)
        return code;

    bool named = !st_str_equal(marker.value, ST_STR("-"));
    *out = (strata_landing){
        .id = st_task_name(s, st_str_of(entity)),
        .agent = named ? st_arena_text(&s->arena, marker.value) : "",
        .priority = t.priority,
        .since_ms = marker.time.ms,
        .token = token_of(marker.dot),
    };
    return out->id != NULL && out->agent != NULL ? ST_OK : ST_NO_MEMORY;
}

static enum st_code fill_rest(strata *s, strata_landing *l)
{
    char entity[ST_NUMBERED_SIZE + 1];
    snprintf(entity, sizeof entity, "#%s", l->id);

    struct st_landing_rule rule;
    enum st_code code = fill_work(s, entity, l);
    if (code == ST_OK)
        code = st_landing_rule_read(s, entity, &rule);
    return code == ST_OK ? st_landing_rule_lend(s, &rule, &l->rule) : code;
}

static int begin_with_queue(strata *s, uint64_t *count)
{
    int code = st_task_settle(s);
    return code == STRATA_OK ? st_landing_lists_begin(s, count) : code;
}

int strata_landing_count(strata *s, uint64_t *count)
{
    ST_ENTER(s);
    int code = begin_with_queue(s, count);
    if (code == STRATA_OK)
        st_lib_end(s);
    return code;
}

int strata_landing_each(strata *s, int (*visit)(void *arg, const strata_landing *l), void *arg)
{
    ST_ENTER(s);
    uint64_t count;
    int result = begin_with_queue(s, &count);
    if (result != STRATA_OK)
        return result;

    struct st_landing_cursor at = {0};
    enum st_code code = ST_OK;
    for (uint64_t i = 0; i < count && code == ST_OK && result == 0; i++) {
        strata_landing l;
        code = st_landing_next_queued(s, &at);
        if (code == ST_OK)
            code = fill_place(s, at.entity, &l);
        if (code == ST_OK)
            code = fill_rest(s, &l);
        if (code == ST_OK)
            result = visit(arg, &l);
    }
    return st_lib_end_visit(s, code, result);
}

static int refuse_not_landing(strata *s, const char *entity)
{
    st_lib_fail(s, ST_CONFLICT, "%s is not in the merge queue", entity + 1);
    st_lib_hint_format(s, "nothing was recorded; `strata show %s` shows its state", entity + 1);
    return STRATA_CONFLICT;
}

/* Within a read. */
static int read_landing(strata *s, const char *entity, strata_landing *out)
{
    enum st_code code = fill_place(s, entity, out);
    if (code == ST_NOT_FOUND)
        return refuse_not_landing(s, entity);
    return st_task_code(s, code == ST_OK ? fill_rest(s, out) : code);
}

int strata_landing_get(strata *s, const char *id, strata_landing *out)
{
    ST_ENTER(s);
    struct st_task_now now;
    int code = st_task_now(s, id, &now);
    if (code == STRATA_OK)
        code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;

    code = read_landing(s, now.entity, out);
    st_lib_end(s);
    return code;
}

/* --- the steps of a lander -------------------------------------------------------------------- */

struct landing_step {
    struct st_task_now now;
    uint64_t token;
    char agent[ST_AGENT_SIZE_MAX + 1];
    char commit[ST_OBJECT_ID_SIZE];
    char target[ST_NAME_SIZE_MAX + 1];
    bool checks, restrains;
};

/* Within a read, or as the check of an append. */
static int check_token(strata *s, void *arg)
{
    struct landing_step *step = arg;
    strata_landing l;
    int code = read_landing(s, step->now.entity, &l);
    if (code != STRATA_OK)
        return code;
    if (l.token != step->token)
        return st_lib_fail(
            s, ST_CONFLICT,
            "%s was submitted again meanwhile, so this step of the merge queue no longer applies",
            l.id);

    snprintf(step->agent, sizeof step->agent, "%s", l.agent);
    snprintf(step->commit, sizeof step->commit, "%s", l.commit);
    snprintf(step->target, sizeof step->target, "%s", l.rule.target);
    step->checks = l.rule.checks;

    struct st_landing_rule rule;
    code = st_task_code(s, st_landing_rule_read(s, step->now.entity, &rule));
    step->restrains = code == STRATA_OK && st_landing_restrains(&rule);
    return code;
}

static int look_again(strata *s, const char *id, uint64_t token, struct landing_step *step)
{
    step->token = token;
    int code = st_task_now(s, id, &step->now);
    if (code == STRATA_OK)
        code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;

    code = check_token(s, step);
    st_lib_end(s);
    return code;
}

int st_landing_verify(strata *s, const char *id, uint64_t token)
{
    ST_ENTER(s);
    struct landing_step step;
    return look_again(s, id, token, &step);
}

static int check_commit(strata *s, const char *id)
{
    if (id != NULL && st_object_id_valid(id))
        return STRATA_OK;
    return st_lib_fail(s, ST_INVALID, "'%.80s' is not the full id of a commit",
                       id != NULL ? id : "");
}

static int check_move(strata *s, const char *id, uint64_t token, const char *base,
                      const char *result, struct landing_step *step)
{
    int code = check_commit(s, base);
    if (code == STRATA_OK)
        code = check_commit(s, result);
    return code == STRATA_OK ? look_again(s, id, token, step) : code;
}

int st_landing_record(strata *s, const char *id, uint64_t token, const char *base,
                      const char *result)
{
    ST_ENTER(s);
    struct landing_step step;
    int code = check_move(s, id, token, base, result, &step);
    if (code != STRATA_OK)
        return code;

    char text[ST_STEP_SIZE];
    st_land_step_write(base, result, step.commit, text);
    struct st_op op = st_task_op(ST_OP_SET, step.now.entity, ST_CHANGE_STEP, st_str_of(text));
    struct st_record r = st_lib_record(s, &op, 1);
    return st_lib_append(s, &r, check_token, &step, 0);
}

int st_landing_record_part(strata *s, const char *id, uint64_t token, const char *base,
                           const char *result)
{
    ST_ENTER(s);
    struct landing_step step;
    int code = check_move(s, id, token, base, result, &step);
    if (code != STRATA_OK)
        return code;

    ST_AUTO(st_buf_release) struct st_buf change = st_buf_new();
    code = st_range_note_part(s, step.now.entity, base, result, &change);
    if (code != STRATA_OK || change.n == 0)
        return code;

    struct st_op op = st_task_op(ST_OP_SET, step.now.entity, ST_CHANGE_SPANS, st_buf_str(&change));
    struct st_record r = st_lib_record(s, &op, 1);
    return st_lib_append(s, &r, check_token, &step, 0);
}

/* --- leaving ---------------------------------------------------------------------------------- */

static int end_landed(strata *s, struct landing_step *step, const char *commit, const char *checked)
{
    const char *entity = step->now.entity;
    bool has_commit = commit != NULL && commit[0] != '\0';
    int code = has_commit ? check_commit(s, commit) : STRATA_OK;
    if (code == STRATA_OK && checked != NULL)
        code = check_commit(s, checked);
    if (code != STRATA_OK)
        return code;

    char how[ST_NAME_SIZE_MAX + 8];
    if (step->target[0] != '\0')
        snprintf(how, sizeof how, "on %s", step->target);
    else
        snprintf(how, sizeof how, "%s", step->checks ? "checked" : "rule lifted");

    /* The commit gets no branch: that of the agent lacks it after a rebase or a squash. */
    struct st_op ops[7] = {
        st_task_op(ST_OP_SET, entity, "state", ST_STR("done")),
        st_task_op(ST_OP_SET, entity, "landed", st_str_of(how)),
        st_task_op(ST_OP_UNSET, entity, "reason", st_str_of(NULL)),
    };
    size_t count = 3;
    if (has_commit)
        ops[count++] = st_task_op(ST_OP_SET, entity, "commit", st_str_of(commit));
    if (checked != NULL)
        ops[count++] = st_task_op(ST_OP_SET, entity, "checked", st_str_of(checked));
    if (step->restrains)
        ops[count++] = st_task_op(ST_OP_SET, entity, "restrained", ST_STR("yes"));

    ST_AUTO(st_buf_release) struct st_buf change = st_buf_new();
    if (has_commit && step->target[0] != '\0')
        code = st_range_note_landing(s, entity, commit, checked, &change);
    if (code != STRATA_OK)
        return code;
    if (change.n > 0)
        ops[count++] = st_task_op(ST_OP_SET, entity, ST_CHANGE_SPANS, st_buf_str(&change));

    struct st_record r = st_lib_record(s, ops, count);
    code = st_lib_append(s, &r, check_token, step, ST_APPEND_BY(ST_BY_LANDER));
    if (code == STRATA_OK)
        (void)st_task_upkeep(s); /* if it fails, a later command ends the group */
    return code;
}

/* The task has the text already, so a full inbox is no error. */
static void tell_agent(strata *s, const struct landing_step *step, bool failed, const char *text)
{
    if (st_agent_check(st_str_of(step->agent)) != ST_OK)
        return;

    const char *id = step->now.entity + 1;
    ST_AUTO(st_buf_release) struct st_buf message = st_buf_new();
    if (failed)
        st_buf_printf(&message,
                      ST_PHRASE_TASK "%s " ST_PHRASE_NOT_LANDED "that was its last attempt: %s", id,
                      text);
    else
        st_buf_printf(&message,
                      ST_PHRASE_TASK "%s " ST_PHRASE_NOT_LANDED
                                     "is open again (`strata claim %s`): %s",
                      id, id, text);

    char sent[STRATA_TASK_SIZE];
    if (strata_message_send(s, step->agent, message.p, message.n, true, sent) != STRATA_OK)
        st_lib_notice(s, "%s was not notified: %s", step->agent, s->error.message);
}

/* Room for the words of a message before the text. */
#define MESSAGE_LEAD_MAX 512

static int end_back(strata *s, struct landing_step *step, const char *text, bool uses_attempt)
{
    ST_AUTO(st_buf_release) struct st_buf reason = st_buf_new();
    int code = st_lib_fit(s, "reason", st_str_of(st_task_blank(text) ? "it did not land" : text),
                          ST_VALUE_SIZE_MAX - MESSAGE_LEAD_MAX, &reason);
    if (code != STRATA_OK)
        return code;

    const char *entity = step->now.entity;
    bool fails = uses_attempt && st_task_last_attempt(&step->now.rules, step->now.t.retries);
    char retries[24];
    snprintf(retries, sizeof retries, "%" PRIu64, step->now.t.retries + 1);

    /* `retries` leaves out the last attempt of a failed task. */
    struct st_op ops[] = {
        st_task_op(ST_OP_SET, entity, "state", st_str_of(fails ? "failed" : "open")),
        st_task_op(ST_OP_SET, entity, "reason", st_buf_str(&reason)),
        st_task_op(ST_OP_SET, entity, "sent_back", ST_STR("yes")),
        st_task_op(ST_OP_UNSET, entity, "result", st_str_of(NULL)),
        st_task_op(ST_OP_UNSET, entity, "submitted", st_str_of(NULL)),
        st_task_op(ST_OP_UNSET, entity, "accepted", st_str_of(NULL)),
        st_task_op(ST_OP_SET, entity, "retries", st_str_of(retries)),
    };
    bool keeps_retries = fails || !uses_attempt;
    struct st_record r = st_lib_record(s, ops, sizeof ops / sizeof *ops - keeps_retries);
    code = st_lib_append(s, &r, check_token, step, ST_APPEND_BY(ST_BY_LANDER));
    if (code != STRATA_OK)
        return code;

    /* If these steps fail, a later command takes them. */
    bool opened;
    if (fails)
        st_task_open_fallbacks(s, entity);
    else
        (void)st_task_follow_reopening(s, entity, &opened);
    tell_agent(s, step, fails, reason.p);
    return STRATA_OK;
}

int st_landing_send_back(strata *s, const char *id, uint64_t token, bool uses_attempt,
                         const char *text)
{
    ST_ENTER(s);
    struct landing_step step;
    int code = look_again(s, id, token, &step);
    return code == STRATA_OK ? end_back(s, &step, text, uses_attempt) : code;
}

int st_landing_end_checked(strata *s, const char *id, uint64_t token, const char *commit,
                           const char *checked)
{
    ST_ENTER(s);
    struct landing_step step;
    int code = look_again(s, id, token, &step);
    return code == STRATA_OK ? end_landed(s, &step, commit, checked) : code;
}
