/* next_claim.c - the actions that give an agent its work: next, wait and claim. */
#include "actions/tasks/next_claim.h"

#include "actions/coordination/ledger_actions.h"
#include "actions/dispatch/access_token_scope.h"
#include "actions/dispatch/call_wire.h"
#include "actions/output/message_text.h"
#include "actions/output/summaries/idle_advice.h"
#include "actions/tasks/job_limits.h"
#include "actions/tasks/landing_advice.h"
#include "actions/tasks/planned_twice.h"

/* Clients end an agent's shell command after about two minutes. */
#define WAIT_MS_DEFAULT 90000

static const struct param param_claim_term = {
    .name = "term_ms",
    .option = "--term",
    .placeholder = "DURATION",
    .help = "the lease duration: how long a claim lasts without a heartbeat; default: 10m or as "
            "the rules say, for `work` 30s",
    .type = PARAM_DURATION,
    .min = CLAIM_TERM_MS_MIN,
};
static const struct param param_more = {
    .name = "more",
    .option = "--more",
    .help = "take a task even if you hold one already",
    .type = PARAM_FLAG,
};
static const struct param param_one = {
    .name = "one",
    .option = "--one",
    .help = "take no task while you hold one; the default, except with --json or --quiet",
    .type = PARAM_FLAG,
};
static const struct param param_no_reviews = {
    .name = "no_reviews",
    .option = "--no-reviews",
    .help = "leave reviews to other agents or an operator",
    .type = PARAM_FLAG,
};
static const struct param param_take_over = {
    .name = "take_over",
    .option = "--take-over",
    .help = "take the task from the agent that holds it",
    .type = PARAM_FLAG,
    .traits = PARAM_OVERRULES,
};
static const struct param param_ahead = {
    .name = "ahead",
    .option = "--ahead",
    .help = "work ahead on a task that still waits; submit it later",
    .type = PARAM_FLAG,
};

static const struct param param_claim_review = {
    .name = "review",
    .option = "--review",
    .help = "claim the review of another agent's work",
    .type = PARAM_FLAG,
};

static strata_task_query query_of(const struct action_call *call, bool one_at_a_time)
{
    strata_task_query query = {
        .size = sizeof query,
        .agent = call->caller.agent,
    };
    task_query_channels(call, &query);
    if (one_at_a_time && !action_given(call, &param_more))
        query.flags |= STRATA_QUERY_ONE;
    if (!action_given(call, &param_no_reviews))
        query.flags |= STRATA_QUERY_REVIEWS;

    /* If several workers share a name, a command of one says nothing about the others. And some
     * processes renew their claims themselves. In all other cases, commands extend the claim. */
    bool works_alone = one_at_a_time || !call->caller.is_script;
    bool renews_itself = call->caller.run != 0 || action_given(call, &param_renewing);
    if (works_alone && !renews_itself)
        query.flags |= STRATA_QUERY_EXTENDED;
    return query;
}

/* --- the answer with a task ------------------------------------------------------------------- */

static json_t *taken_json(const struct action_call *call, const struct task_answer *answer)
{
    json_t *o = out_json_task_details(&answer->details);
    if (answer->news != STRATA_NEWS_TASK)
        return o;

    const strata_task_taken *taken = &answer->taken;
    if (taken->token != 0) {
        o = out_json_set(o, "token", json_integer((json_int_t)taken->token));
        o = out_json_set(o, "lease_until", out_json_time(out_now_ms() + taken->left_ms));
        o = ledger_with_term(call, o, ledger_term_ms(call, &param_claim_term, 0));
    } else {
        o = out_json_set(o, "token", json_null());
        o = out_json_set(o, "lease_until", out_json_time(0));
    }

    if (answer->details.task.agent[0] == '\0')
        o = out_json_set(o, "agent", json_string(call->caller.agent));
    if (taken->ended)
        o = out_json_set(o, "ended", out_json_task_name(action_text(call, &param_task)));
    return o;
}

static int answer_taken(struct action_call *call, int news)
{
    struct task_answer *answer = task_answer_of(call);
    answer->news = news;

    /* Finding the missing commits runs git. A quiet text has only the id, so it can do without. */
    bool only_id = call->caller.quiet && call->out != NULL;
    int code = task_describe_written(call, answer->taken.id, only_id ? 0 : STRATA_DETAILS_CODE);
    if (code != STRATA_OK || call->out != NULL)
        return code;
    return action_result(call, taken_json(call, answer));
}

static void put_next_step(const struct action_call *call, FILE *f, const struct task_answer *answer)
{
    const strata_task *t = &answer->details.task;
    /* A part of the term has passed already, so the rest is rounded up. */
    uint64_t term_ms = answer->taken.left_ms + 999;

    if (answer->news == STRATA_NEWS_HAND_IN)
        say_line(f, "it no longer waits: check your work, and submit it with `strata done %s`",
                 t->id);
    else if (answer->news == STRATA_NEWS_REVIEW)
        say_line(f,
                 "review this work: `strata accept %s`, or `strata reject %s \"why\"`; to leave it "
                 "to others: `strata wait --no-reviews`",
                 t->id, t->id);
    else if (answer->taken.token != 0 && action_given(call, &param_renewing))
        say_line(f, "yours for %s; `strata renew %s` extends that", say_span(term_ms).text, t->id);
    else if (answer->taken.token != 0)
        say_line(f, "yours for %s; any command of yours extends that", say_span(term_ms).text);

    if (t->waits > 0)
        say_line(f, "you work ahead: save checkpoints; `strata wait` tells you when to submit it");
}

void task_taken_text(struct action_call *call, FILE *f)
{
    const struct task_answer *answer = call->shown;
    const strata_task *t = &answer->details.task;
    action_say_done(call, t->id, "%s  P%d  %s", t->id, t->priority, t->title);
    if (call->caller.quiet)
        return;

    put_next_step(call, f, answer);
    out_put_field(f, "data", t->data, t->data_size);
    out_put_progress(f, &answer->details);
    out_put_briefing(f, &answer->details, false, NULL);
}

/* --- the answer without a task ---------------------------------------------------------------- */

/* Puts `lead` before the library's error, and says what the agent can do. */
static int refuse_idle(struct action_call *call, const char *lead, bool waited)
{
    /* The advice reads many tasks, and a waiting tool asks again and again. So MCP adds the advice
     * itself, when it gives up. A server needs it only for its last try. */
    bool is_tool = call->caller.interface == OUT_TOOLS && !call->caller.is_script;
    if (is_tool || call->awaited.left_ms > 0)
        return action_fail(call, STRATA_TIMEOUT);

    strata_error why = *strata_last_error(call->s);
    const char *recommended = strata_last_error_action(call->s);
    strata_task_query query = query_of(call, false);

    /* During a pause, nothing else is worth saying. */
    if (recommended != NULL && strcmp(recommended, "wait") == 0) {
        action_refuse(call, STRATA_TIMEOUT, why.hint, "%s%s", lead, why.message);
        return action_recommend(call, recommended);
    }

    /* The advice names tasks of any channel. */
    if (!rights_span_channels(call))
        return action_refuse(call, STRATA_TIMEOUT, NULL, "%s%s", lead, why.message);

    struct out_advice advice = out_idle_advice(call->s, &query, OUT_COMMANDS);
    bool has_advice = advice.text[0] != '\0';

    const char *hint = NULL;
    if (why.hint[0] != '\0')
        hint = has_advice ? advice.text : why.hint;
    if (hint != NULL && !waited)
        hint = action_format(call, "%s; to wait: --wait 60s, or `strata wait`", hint);

    action_refuse(call, STRATA_TIMEOUT, hint, "%s%s%s", lead, why.message,
                  out_bottleneck(call->s).text);
    return action_recommend(call, has_advice ? NULL : recommended);
}

/* --- next ------------------------------------------------------------------------------------- */

static int count_message(void *arg, const strata_message *message)
{
    (void)message;
    uint64_t *count = arg;
    ++*count;
    return 0;
}

static void note_messages(struct action_call *call)
{
    uint64_t count = 0;
    int code = strata_message_each(call->s, call->caller.agent, 0, count_message, &count);
    if (code == STRATA_OK && count > 0)
        action_note(call, "%s for you: strata inbox --ack",
                    say_count(count, "message waits", "messages wait").text);
}

/* The text has to begin with the next task. So the task that has ended goes into a note. */
static void note_end(struct action_call *call, const char *id)
{
    strata_task_details ended = {.size = sizeof ended};
    if (strata_task_describe(call->s, id, STRATA_DETAILS_EFFECTS, &ended) != STRATA_OK)
        return;

    action_note(call, "%s is %s%s%s", ended.task.id, out_task_state(&ended.task).text,
                ended.effect_count > 0 ? "; " : "", out_effects(&ended).text);
    if (strata_task_is_landing(&ended.task))
        action_note(call, "%s", landing_outlook(call->s));
}

static int refuse_no_task(struct action_call *call, const strata_task_end *end, bool waited)
{
    bool holds_one = task_answer_of(call)->taken.id[0] != '\0';
    if (holds_one) {
        call->awaited.left_ms = 0;
        int code = action_fail(call, STRATA_TIMEOUT);
        task_note_blocking_review(call);
        return code;
    }

    const char *lead = end != NULL ? action_format(call, "%s has ended; ", end->id) : "";
    return refuse_idle(call, lead, waited);
}

static void warn(void *call, const char *sentence)
{
    action_warn(call, "%s", sentence);
}

/* The claim is recorded by now, so a failure must say that. */
static int check_taken(struct action_call *call, bool *is_set_aside)
{
    struct planned_twice_listener listener = {warn, call};
    int code = planned_twice_check(call->s, &task_answer_of(call)->taken, listener, is_set_aside);
    return code == STRATA_OK ? code : action_fail_after_write(call);
}

int task_take_next(struct action_call *call, const strata_task_end *end)
{
    if (action_need_agent(call) != STRATA_OK || job_refuse_taking(call) != STRATA_OK)
        return call->error.code;

    /* A script may run several workers under one name, so it gets a task with each call. */
    bool is_script = call->caller.is_script;
    bool one_at_a_time = action_given(call, &param_one) || (!is_script && end == NULL);
    strata_task_query query = query_of(call, one_at_a_time);
    uint64_t wait_ms = action_number(call, &param_wait, 0);
    uint64_t term_ms = ledger_term_ms(call, &param_claim_term, 0);

    strata_task_taken *taken = &task_answer_of(call)->taken;
    uint64_t sleep_ms = action_sleep_ms(call, wait_ms, AWAITS_TASK, query.channels);

    /* If the front end does the waiting, an earlier try of this call may have recorded the end. */
    int code = STRATA_OK;
    for (bool needs_task = true; needs_task && code == STRATA_OK;) {
        bool has_ended = end != NULL && call->wrote;
        *taken = (strata_task_taken){0};
        code = strata_task_next(call->s, &query, sleep_ms, term_ms, call->caller.run,
                                has_ended ? NULL : end, taken);
        taken->ended = taken->ended || has_ended;
        call->wrote = taken->ended;
        if (code == STRATA_OK)
            code = check_taken(call, &needs_task);
    }
    if (code != STRATA_OK && code != STRATA_TIMEOUT)
        return taken->ended ? action_fail_after_write(call) : code;

    /* The notes read, and a read may replace the library's error. So that is kept first. */
    if (code == STRATA_TIMEOUT)
        (void)refuse_no_task(call, end, wait_ms > 0);
    if (end != NULL && !is_script)
        note_end(call, end->id);
    if (wait_ms > 0)
        note_messages(call);
    action_show_notes(call);

    return code == STRATA_OK ? answer_taken(call, STRATA_NEWS_TASK) : code;
}

static int next(struct action_call *call)
{
    return task_take_next(call, NULL);
}

/* --- wait ------------------------------------------------------------------------------------- */

static const char *message_kind(const strata_message *message)
{
    if (message->question)
        return "question";
    return message->answers[0] != '\0' ? "answer" : "message";
}

static const char *copy_bytes(struct action_call *call, const char *bytes, size_t size)
{
    return memcpy(action_memory(call, size + 1), bytes, size);
}

static int keep_message(void *arg, const strata_message *message)
{
    struct action_call *call = arg;
    strata_message *kept = &task_answer_of(call)->message;
    *kept = *message;
    kept->id = action_format(call, "%s", message->id);
    kept->from = action_format(call, "%s", message->from);
    kept->to = action_format(call, "%s", message->to);
    kept->answers = action_format(call, "%s", message->answers);
    kept->text = copy_bytes(call, message->text, message->text_size);
    kept->data = copy_bytes(call, message->data, message->data_size);
    return 0;
}

static int acknowledge_message(struct action_call *call)
{
    return call_wire_acknowledge(call, &task_answer_of(call)->message.id, 1);
}

static int answer_message(struct action_call *call)
{
    struct task_answer *answer = task_answer_of(call);
    answer->news = STRATA_NEWS_MESSAGE;
    call->after_delivery = acknowledge_message;

    json_t *kind = json_string(message_kind(&answer->message));
    return action_result(call, out_json_set(out_json_message(&answer->message), "kind", kind));
}

static int answer_task_news(struct action_call *call, int news)
{
    static const char *const kinds[] = {
        [STRATA_NEWS_HAND_IN] = "hand_in",
        [STRATA_NEWS_TASK] = "task",
        [STRATA_NEWS_REVIEW] = "review",
    };
    int code = answer_taken(call, news);
    if (code != STRATA_OK || call->out != NULL)
        return code;

    json_t *result = json_incref(call->result);
    return action_result(call, out_json_set(result, "kind", json_string(kinds[news])));
}

static int wait_for_news(struct action_call *call)
{
    if (job_refuse_taking(call) != STRATA_OK)
        return call->error.code;

    struct task_answer *answer = task_answer_of(call);
    strata_task_query query = query_of(call, true);
    uint64_t wait_ms = action_number(call, &param_wait, WAIT_MS_DEFAULT);
    uint64_t sleep_ms = action_sleep_ms(call, wait_ms, AWAITS_NEWS, query.channels);
    uint64_t term_ms = action_number(call, &param_claim_term, 0);

    if (action_given(call, &param_no_reviews))
        (void)strata_review_release(call->s, NULL); /* otherwise they end with their term */

    /* A hook may deliver the message before it is read here. Then the wait begins again. */
    while (answer->message.id == NULL) {
        int news;
        int code = strata_wait(call->s, &query, sleep_ms, term_ms, call->caller.run, &news,
                               &answer->taken);
        if (code == STRATA_TIMEOUT)
            return refuse_idle(call, "no message; ", true);

        bool is_set_aside = false;
        if (code == STRATA_OK && news == STRATA_NEWS_TASK)
            code = check_taken(call, &is_set_aside);
        if (code != STRATA_OK)
            return code;
        if (is_set_aside)
            continue;
        if (news != STRATA_NEWS_MESSAGE)
            return answer_task_news(call, news);

        code = strata_message_each(call->s, call->caller.agent, 1, keep_message, call);
        if (code != STRATA_OK)
            return code;
    }
    return answer_message(call);
}

static void wait_text(struct action_call *call, FILE *f)
{
    const struct task_answer *answer = call->shown;
    if (answer->news != STRATA_NEWS_MESSAGE) {
        task_taken_text(call, f);
        return;
    }

    say_put(f, "%s ", message_kind(&answer->message));
    out_put_message(f, &answer->message);
}

/* --- claim ------------------------------------------------------------------------------------ */

static int claim(struct action_call *call)
{
    if (job_refuse_taking(call) != STRATA_OK)
        return call->error.code;

    unsigned flags = 0;
    if (action_given(call, &param_take_over))
        flags |= STRATA_CLAIM_TAKE_OVER;
    if (action_given(call, &param_ahead))
        flags |= STRATA_CLAIM_AHEAD;

    const char *id = action_text(call, &param_task);
    uint64_t term_ms = action_number(call, &param_claim_term, 0);
    strata_task_taken *taken = &task_answer_of(call)->taken;
    if (action_given(call, &param_claim_review)) {
        int code = strata_review_claim(call->s, id, flags, term_ms, call->caller.run, taken);
        return code == STRATA_OK ? answer_taken(call, STRATA_NEWS_REVIEW) : code;
    }

    int code = strata_task_claim_as(call->s, id, flags, term_ms, call->caller.run, taken);
    if (code != STRATA_OK)
        return code;
    return answer_taken(call, STRATA_NEWS_TASK);
}

const struct action taking_actions[] = {
    {
        .name = "next",
        .params = {&param_task_channels, &param_claim_term, &param_more, &param_one,
                   &param_renewing, &param_wait},
        .offered = TO_CLI | TO_MCP | TO_HTTP,
        .who = WHO_NAMED_AGENT,
        .run = next,
        .text = task_taken_text,
        .summary = "take the most urgent ready task",
        .details = "Claims the task, so that no other agent gets it. The claim lasts 10 minutes, "
                   "and each of your commands extends it. If an agent worked on the task before, "
                   "the answer includes its checkpoint, its reserved files and its uncommitted "
                   "changes. It also names the commits of earlier tasks that your worktree "
                   "lacks.\n\n"
                   "With --renewing, or with --json or --quiet and no --one, other commands do "
                   "not extend a lease below 10 minutes: use `strata renew`.\n\n"
                   "If you get no task within --wait, the exit code is 5, and the error names "
                   "the task that blocks the most.",
        .examples = {{"strata next --agent ann", "take ann's next task"},
                     {"strata next --wait 60s --json",
                      "for scripts: data.seq, data.title, data.token, data.checkpoint"}},
    },
    {
        .name = "wait",
        .params = {&param_task_channels, &param_claim_term, &param_more, &param_no_reviews,
                   &param_wait},
        .offered = TO_CLI | TO_MCP | TO_HTTP,
        .who = WHO_NAMED_AGENT,
        .run = wait_for_news,
        .text = wait_text,
        .summary = "wait for the first thing that concerns you: a message, a task or a review",
        .details =
            "Returns a message, a question or an answer, and marks it as read. Or it says that you "
            "can submit a task that you worked ahead on. Or it claims a ready task, unless you "
            "hold one that you can work on. If none is ready, it claims the review of another "
            "agent's work. If you hold a task, it does so only for a review that blocks all other "
            "work. Your claims last while you wait.\n\n"
            "After 90 seconds, or --wait, the exit code is 5. It exits with 5 immediately if the "
            "last open task finishes meanwhile.",
        .examples = {{"strata wait", "when you have nothing to do"},
                     {"strata wait --wait 1h --json", "data.kind says what came"}},
    },
    {
        .name = "claim",
        .params = {&param_task, &param_claim_term, &param_take_over, &param_ahead,
                   &param_claim_review},
        .offered = TO_CLI | TO_MCP | TO_HTTP,
        .who = WHO_NAMED_AGENT,
        .run = claim,
        .text = task_taken_text,
        .summary = "take a specific task",
        .details =
            "If another agent holds the task, the error says what is known about that agent. "
            "After --take-over, Strata tells that agent, and refuses its token. If the agent "
            "left uncommitted changes in another worktree, the answer has a command that brings "
            "them along.\n\n"
            "With --review, no other agent is offered the review until you accept, reject or "
            "release the task, or your lease expires.",
        .examples = {{"strata claim 143", "exit 5 if another agent holds it"},
                     {"strata claim 143 --take-over", "its holder will not finish it"},
                     {"strata claim 144 --ahead", "begin while 144 waits for 143"}},
    },
    {0},
};
