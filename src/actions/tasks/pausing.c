/* pausing.c - the actions `pause` and `resume`. */
#include "actions/tasks/task_params.h"

#include "actions/output/pause_output.h"
#include "actions/output/run_waits.h"

static const struct param param_paused_channel = {
    .name = "channel",
    .option = "--channel",
    .letter = 'c',
    .placeholder = "NAME",
    .help = "only this channel; default: the whole workspace",
    .type = PARAM_NAME,
    .traits = PARAM_LIST,
};
static const struct param param_pause_end = {
    .name = "until",
    .option = "--until",
    .placeholder = "TIME",
    .help = "resume at this time, or after a delay such as 2h",
    .type = PARAM_FUTURE,
};
static const struct param param_stopped_worker = {
    .name = "worker",
    .option = "--worker",
    .placeholder = "NAME",
    .help = "resume only this worker, which has stopped taking tasks by itself",
    .type = PARAM_NAME,
};

/* A second channel must not pass silently, or a person would believe that both are paused. */
static int read_scope(struct action_call *call, strata_pause *pause)
{
    *pause = (strata_pause){.size = sizeof *pause, .person = task_caller_person(call)};

    size_t channel_count = action_value(call, &param_paused_channel)->count;
    if (channel_count > 1)
        return action_usage(call, "%s takes one channel at a time", call->action->name);
    if (channel_count == 1)
        pause->channel = action_list(call, &param_paused_channel)[0];
    return STRATA_OK;
}

/* The copy that decides grants the claims, so it has to know. */
static void note_if_decided_elsewhere(struct action_call *call)
{
    if (!strata_ledger_is_shared(call->s) && strata_coordinator_here(call->s) == STRATA_UNAVAILABLE)
        action_warn(call, "this replica is not the coordinator, so this takes effect there only "
                          "after `strata sync`");
}

static int answer_pauses(struct action_call *call, json_t *result)
{
    json_t *pauses = NULL;
    int code = out_pauses(call->s, &pauses);
    result = out_json_set(result, "pauses", pauses);
    if (code != STRATA_OK) {
        json_decref(result);
        return action_fail_after_write(call);
    }

    note_if_decided_elsewhere(call);
    return action_result(call, result);
}

/* --- pause ------------------------------------------------------------------------------------ */

static int note_any(void *found, const strata_task *t)
{
    (void)t;
    *(bool *)found = true;
    return 1;
}

static void note_if_empty(struct action_call *call, const char *channel)
{
    strata_task_query query = {
        .size = sizeof query, .view = STRATA_TASKS_UNFINISHED, .channel = channel};
    bool found = false;
    if (strata_task_each(call->s, &query, note_any, &found) == STRATA_OK && !found)
        action_warn(call, "no unfinished task is in channel %s", say_shown(channel).text);
}

static int pause_tasks(struct action_call *call)
{
    strata_pause pause;
    if (read_scope(call, &pause) != STRATA_OK)
        return call->error.code;

    pause.reason = action_text(call, &param_reason);
    pause.until_ms = action_number(call, &param_pause_end, 0);
    int code = strata_pause_begin(call->s, &pause);
    if (code != STRATA_OK)
        return code;

    if (pause.channel != NULL)
        note_if_empty(call, pause.channel);
    return answer_pauses(call, json_object());
}

static void put_pauses(struct action_call *call, const char *lead)
{
    const json_t *pauses = json_object_get(call->result, "pauses");
    for (size_t i = 0; i < json_array_size(pauses); i++)
        action_say_done(call, NULL, "%s%s", lead, out_pause_text(json_array_get(pauses, i)).text);
}

static void pause_text(struct action_call *call, FILE *f)
{
    (void)f;
    put_pauses(call, "");

    bool of_channel = action_given(call, &param_paused_channel);
    action_say_done(call, NULL,
                    "agents finish the tasks that they hold; `strata resume%s%s` ends the pause",
                    of_channel ? " --channel " : "",
                    of_channel ? say_name(action_list(call, &param_paused_channel)[0]).text : "");
}

/* --- resume ----------------------------------------------------------------------------------- */

static int note_worker(void *names, const strata_pause *p)
{
    bool kept = p->worker == NULL || json_array_append_new(names, json_string(p->worker)) == 0;
    return kept ? STRATA_OK : STRATA_NO_MEMORY;
}

/* A person who resumes everything expects that the work goes on, also where it stopped by itself. */
static int resume_workers(struct action_call *call, strata_pause pause, json_t *workers)
{
    int code = strata_pause_each(call->s, note_worker, workers);
    for (size_t i = 0; i < json_array_size(workers) && code == STRATA_OK; i++) {
        pause.worker = json_string_value(json_array_get(workers, i));
        code = strata_pause_end(call->s, &pause, NULL);
    }
    return code;
}

static int resume_tasks(struct action_call *call)
{
    strata_pause pause;
    if (read_scope(call, &pause) != STRATA_OK)
        return call->error.code;

    pause.worker = action_text(call, &param_stopped_worker);
    bool ended = false;
    int code = strata_pause_end(call->s, &pause, &ended);
    if (code != STRATA_OK)
        return code;

    json_auto_t *workers = json_array();
    if (pause.worker != NULL && ended)
        workers = out_json_append(workers, json_string(pause.worker));

    bool resumes_all = pause.worker == NULL && pause.channel == NULL;
    if (resumes_all)
        code = resume_workers(call, pause, workers);
    if (resumes_all && code == STRATA_OK)
        code = run_waits_end(call->s, &ended);
    if (code != STRATA_OK)
        return action_fail_midway(call, code, ended);

    bool resumed = ended || json_array_size(workers) > 0;
    return answer_pauses(call, json_pack("{s:b,s:O}", "resumed", resumed, "workers", workers));
}

static void resume_text(struct action_call *call, FILE *f)
{
    (void)f;
    bool resumed = json_is_true(json_object_get(call->result, "resumed"));
    action_say_done(call, NULL, "%s", resumed ? "resumed" : "that was not paused");

    const json_t *workers = json_object_get(call->result, "workers");
    for (size_t i = 0; i < json_array_size(workers); i++)
        action_say_done(call, NULL, "%s may take tasks again",
                        say_name(json_string_value(json_array_get(workers, i))).text);
    put_pauses(call, "still: ");
}

const struct action pausing_actions[] = {
    {
        .name = "pause",
        .params = {&param_paused_channel, &param_pause_end, &param_reason, &param_by},
        .offered = TO_CLI | TO_PAGE,
        .who = WHO_DEPENDS,
        .run = pause_tasks,
        .text = pause_text,
        .summary = "give agents no new tasks, in the workspace or in a channel",
        .details =
            "Agents finish the tasks that they hold. The pause lasts until `strata "
            "resume` or --until, also after a restart. Other replicas get it "
            "when they next fetch. While the whole workspace is paused, messages wake no idle "
            "agent. `strata status` shows what is paused.\n\n"
            "Agents and scripts may pause too. But only an operator can change or end a "
            "pause that an operator set, at a terminal or in the dashboard.",
        .examples = {{"strata pause --reason \"main is broken\"", "until `strata resume`"},
                     {"strata pause --channel deploy --until 2h", "one channel, for two hours"}},
    },
    {
        .name = "resume",
        .params = {&param_paused_channel, &param_stopped_worker},
        .offered = TO_CLI | TO_PAGE,
        .who = WHO_DEPENDS,
        .run = resume_tasks,
        .text = resume_text,
        .summary = "end a pause",
        .details = "Agents that wait get tasks again within a second. Without an option, this ends "
                   "the pause of the workspace, and resumes each worker that has stopped by "
                   "itself. A run that waits for a usage limit, an outage or disk space retries "
                   "immediately. A channel stays paused until you name it.",
        .examples = {{"strata resume", "the workspace"},
                     {"strata resume --channel deploy", "one channel"}},
    },
    {0},
};
