/*
 * show.c - the action `show`: one task.
 *
 * A person reads its story. An agent has to go on with the work, so it gets the lander's steps, and the history.
 */
#include "actions/tasks/task_answers.h"

#include "actions/dispatch/access_token_scope.h"
#include "actions/output/attempt_files.h"
#include "actions/output/job_instructions.h"
#include "actions/output/landing_output.h"
#include "actions/output/range_output.h"
#include "actions/output/recurring_output.h"
#include "actions/output/return_reason.h"
#include "actions/output/summaries/diagnosis.h"
#include "actions/output/task_story.h"
#include "actions/tasks/job_limits.h"
#include "api/internal/composed_rule.h"
#include "engine/causal/occurrence.h"

#include <inttypes.h>
#include <stdlib.h>

/* A line of the history has room for this much of a value. Bytes. */
#define HISTORY_VALUE_MAX 100

static const struct param param_show_all = {
    .name = "all",
    .option = "--all",
    .help = "also what an agent gets: the steps to go on, and the history of each field",
    .type = PARAM_FLAG,
};

static bool wants_all(const struct action_call *call)
{
    return action_given(call, &param_show_all) || task_caller_is_agent(call);
}

/* Whoever reads an unfinished task may want to go on with it. A failed one needs a decision first. */
static bool hides_steps(const struct action_call *call, const strata_task *t)
{
    return call->out != NULL && !wants_all(call) && strata_task_stage(t) == STRATA_STAGE_FAILED;
}

/* An agent's last words are a part of its transcript, which stays on this machine. */
static json_t *attempts_for(const struct action_call *call, const char *id)
{
    bool is_local = call->caller.secret == NULL && !job_is_caller(call);
    return is_local ? attempts_of_task(call->s, id) : NULL;
}

static void put_dependencies(FILE *f, const strata_task *t)
{
    if (t->depends_count == 0)
        return;

    (void)fprintf(f, "after      %s", t->depends[0]);
    for (size_t i = 1; i < t->depends_count; i++)
        (void)fprintf(f, ", %s", t->depends[i]);
    (void)fputc('\n', f);
}

/* *out stays NULL if the task is done or cancelled. A diagnosis may name tasks of other channels, and its
 * steps are for an operator, so some callers get less. */
static int diagnose(const struct action_call *call, const char *id, json_t **out)
{
    strata_task t;
    if (!rights_span_channels(call) || job_is_caller(call) ||
        strata_task_get(call->s, id, &t) != STRATA_OK)
        return STRATA_OK;

    ST_AUTO(diagnoser_release) struct diagnoser d = {.s = call->s};
    struct task_facts facts = task_facts_of(&t);
    int code = task_diagnose(&d, &facts, out);

    bool is_text_for_agent = call->out != NULL && task_caller_is_agent(call);
    if (*out != NULL && is_text_for_agent)
        (void)json_array_clear(json_object_get(*out, "steps"));
    return code;
}

/* The outcome of a failed task has its reason already. */
static void put_diagnosis(FILE *f, const json_t *diagnosis, bool has_outcome)
{
    if (diagnosis != NULL && !has_outcome)
        say_line(f, "not done   %s", out_json_get(diagnosis, "why"));
    diagnosis_put_steps(f, "next       ", diagnosis);
}

static void put_details(const struct action_call *call, const strata_task_details *d,
                        const json_t *diagnosis, const struct st_job_note *job)
{
    FILE *f = call->out;
    const strata_task *t = &d->task;
    bool has_outcome = t->finished && !wants_all(call);
    json_auto_t *attempts = attempts_for(call, t->id);

    task_put_line(f, call->s, t);
    if (has_outcome)
        task_story_put_outcome(f, t);
    task_story_put_attempts(f, t, attempts);
    if (has_outcome)
        task_story_put_transcript(f, t, attempts);
    put_diagnosis(f, diagnosis, has_outcome);

    say_line(f, "added      %s", say_origin(t->author, "", t->created_ms).text);
    out_put_field(f, "key", t->key, strlen(t->key));
    out_put_field(f, "subtask of", t->parent, strlen(t->parent));
    if (t->not_before_ms != 0 && !has_outcome)
        say_line(f, "not before %s", say_stamp(t->not_before_ms).text);

    out_put_field(f, "data", t->data, t->data_size);
    out_put_progress(f, d);
    if (!has_outcome)
        out_put_reason(f, t);

    put_dependencies(f, t);
    if (d->parts > 0)
        say_line(f, "subtasks   %" PRIu64 ", of which %" PRIu64 " open", d->parts, d->open_parts);

    /* The line of the change names the commit of each repository. */
    struct st_pathname composed;
    if (d->commit[0] != '\0' && !st_composed_is_used(call->s, &composed))
        say_line(f, "commit     %s%s%s", d->commit, d->branch[0] != '\0' ? " on " : "", d->branch);

    out_put_field(f, "work of", d->submitted_by, strlen(d->submitted_by));
    if (d->accepted_by[0] != '\0')
        say_line(f, "accepted   by %s", d->accepted_by);

    const char *landed = strata_task_value(t, "landed");
    if (t->finished && !has_outcome)
        out_put_field(f, "landed", landed, strlen(landed));
    out_put_briefing(f, d, true, job);
}

/* Sets *rule and *entry to new objects. They stay NULL if no rule applies, or the task is not landing. */
static int read_landing(strata *s, const char *id, bool is_landing, json_t **rule, json_t **entry)
{
    strata_landing_settings applied = {.size = sizeof applied};
    int code = strata_landing_settings_get(s, id, &applied);
    if (code == STRATA_OK && (applied.rule.lands || applied.rule.checks))
        *rule = out_json_landing_settings(&applied);
    if (code != STRATA_OK || !is_landing)
        return code;

    json_auto_t *overview = NULL;
    code = out_landing_glance(s, id, &overview);
    *entry = json_deep_copy(out_landing_entry(overview, id));
    return code;
}

static void put_landing(FILE *f, const json_t *rule, const json_t *entry)
{
    if (rule != NULL)
        out_put_landing_rule(f, "rules      ", rule);
    out_put_landing_output(f, entry);
}

static const char *verb_of(const strata_event *e)
{
    switch (e->kind) {
    case STRATA_UNSET:
        return " unset";
    case STRATA_ADD:
        return " + ";
    case STRATA_REMOVE:
        return " - ";
    default:
        return " = ";
    }
}

static int put_event(void *f, const strata_event *e)
{
    if (e->attribute[0] == '\0' || st_task_attribute_is_internal(e->attribute))
        return 0;
    if (strcmp(e->attribute, "depends") == 0 && strcmp(e->value, ST_SCHEDULE_ENTITY) == 0)
        return 0;
    if (strcmp(e->attribute, ST_SKIPS_ATTRIBUTE) == 0) {
        say_line(f, "    skipped %s", out_skips(e->value, e->value_size).text);
        return 0;
    }

    say_line(f, "    %s%s%s  (%s)", e->attribute, verb_of(e),
             say_cut(e->value, e->value_size, HISTORY_VALUE_MAX).text,
             say_origin(e->agent, e->replica, e->time_ms).text);
    return 0;
}

static int append_event(void *history, const strata_event *e)
{
    return json_array_append_new(history, out_json_event(e)) == 0 ? 0 : STRATA_NO_MEMORY;
}

struct history_visit {
    bool is_for_job; /* the caller is an agent of `run` */
    int (*visit)(void *arg, const strata_event *e);
    void *arg;
};

static int visit_event(void *arg, const strata_event *e)
{
    const struct history_visit *history = arg;
    strata_event shown = *e;
    if (history->is_for_job && strcmp(e->attribute, "reason") == 0)
        shown.value_size = return_reason_read((struct st_str){e->value, e->value_size}).cause.n;
    return history->visit(history->arg, &shown);
}

static int read_history(struct action_call *call, const char *entity,
                        int (*visit)(void *arg, const strata_event *e), void *arg)
{
    struct history_visit history = {job_is_caller(call), visit, arg};
    return strata_history(call->s, entity, NULL, ACTION_LIMIT_DEFAULT, visit_event, &history);
}

static json_t *details_json(const strata_task_details *d)
{
    json_t *o = out_json_task_details(d);
    struct st_str numbers = st_str_of(strata_task_value(&d->task, "undoes"));
    if (numbers.n == 0)
        return o;

    json_t *undone = json_array();
    while (numbers.n > 0) {
        struct st_str number = st_take_until(&numbers, ' ');
        char id[STRATA_TASK_SIZE];
        (void)snprintf(id, sizeof id, "%.*s", (int)number.n, number.p);
        undone = out_json_append(undone, out_json_task_name(id));
    }
    return out_json_set(o, "undoes", undone);
}

/* Reading the history ends the loan of the details. So they go into the answer first. */
static int show(struct action_call *call)
{
    strata_task_details details = {.size = sizeof details};
    const char *id = action_text(call, &param_task);
    json_auto_t *diagnosis = NULL;
    int code = diagnose(call, id, &diagnosis);
    if (code == STRATA_OK)
        code = strata_task_describe(call->s, id, STRATA_DETAILS_CODE, &details);
    if (code != STRATA_OK)
        return code;

    char *reason = NULL;
    struct st_job_note job;
    bool is_of_run = job_of_caller(call->s, call->caller.agent, &job);
    if (is_of_run || hides_steps(call, &details.task))
        job_trim_details(&details, &reason);

    const char *entity = action_format(call, "#%s", details.task.id);
    if (call->out != NULL)
        put_details(call, &details, diagnosis, is_of_run ? &job : NULL);
    else
        (void)action_result(call, details_json(&details));
    free(reason);

    json_auto_t *rule = NULL;
    json_auto_t *entry = NULL;
    code = read_landing(call->s, entity + 1, strata_task_is_landing(&details.task), &rule, &entry);
    if (code != STRATA_OK)
        return code;

    json_auto_t *found = json_object();
    code = out_change_set(call->s, entity + 1, rule != NULL ? STRATA_RANGE_ASK_GIT : 0,
                          call->out != NULL ? found : call->result);
    if (code != STRATA_OK)
        return code;

    if (call->out != NULL) {
        out_put_change(call->out, json_object_get(found, "change"), is_of_run ? NULL : entity + 1);
        put_landing(call->out, rule, job_is_caller(call) ? NULL : entry);
        if (!wants_all(call))
            return STRATA_OK;

        (void)fputs("history, newest first\n", call->out);
        return read_history(call, entity, put_event, call->out);
    }

    json_t *history = json_array();
    json_t *result = json_incref(call->result);
    result = out_json_set(result, "landing_rule", rule != NULL ? json_incref(rule) : json_null());
    result = out_json_set(result, "in_queue", entry != NULL ? json_incref(entry) : json_null());
    if (diagnosis != NULL)
        result = out_json_set(result, "diagnosis", json_incref(diagnosis));
    (void)action_result(call, out_json_set(result, "history", history));
    return read_history(call, entity, append_event, history);
}

const struct action show_actions[] = {
    {
        .name = "show",
        .params = {&param_task, &param_show_all},
        .offered = TO_CLI | TO_PAGE | TO_HTTP,
        .who = WHO_DEPENDS,
        .reads = true,
        .run = show,
        .summary = "show one task: its outcome or why it is not done, and its details",
        .examples = {{"strata show 143", "for people"}, {"strata show 143 --json", "for programs"}},
    },
    {0},
};
