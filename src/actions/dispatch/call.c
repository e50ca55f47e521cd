/* call.c - the steps of one call of an action, from its row to its text. */
#include "actions/dispatch/action.h"

#include "actions/dispatch/access_token_scope.h"
#include "api/internal/record_screen.h"

const struct param param_limit = {
    .name = "limit",
    .option = "--limit",
    .letter = 'n',
    .placeholder = "N",
    .help = "print at most N entries (0: all); default: 50",
    .type = PARAM_NUMBER,
    .max = 1000000000,
};
const struct param param_by = {
    .name = "by",
    .option = "--by",
    .placeholder = "NAME",
    .help = "the operator who decides; default: your user name",
    .type = PARAM_WORD,
};
const struct param param_reason = {
    .name = "reason",
    .option = "--reason",
    .placeholder = "TEXT",
    .help = "the reason, for the record",
    .type = PARAM_TEXT,
};
const struct param param_wait = {
    .name = "wait_ms",
    .option = "--wait",
    .placeholder = "DURATION",
    .type = PARAM_DURATION,
    .traits = PARAM_GLOBAL,
};

size_t action_params(const struct action *action, const struct param *params[ACTION_PARAMS_MAX])
{
    size_t room = sizeof action->params / sizeof action->params[0];
    size_t count = 0;
    for (; count < room && action->params[count] != NULL; count++)
        params[count] = action->params[count];

    if (action->more_params == NULL)
        return count;

    for (const struct param *const *more = action->more_params(); *more != NULL; more++) {
        ST_ASSERT(count < ACTION_PARAMS_MAX);
        params[count++] = *more;
    }
    return count;
}

void action_begin(struct action_call *call, const struct action *action,
                  const struct action_caller *caller)
{
    *call = (struct action_call){.action = action, .caller = *caller};
    call->limit_default = ACTION_LIMIT_DEFAULT;
    call->param_count = action_params(action, call->params);
}

void action_release(struct action_call *call)
{
    json_decref(call->result);
    call->result = NULL;
    st_arena_reset(&call->memory);
}

/* --- parameters ------------------------------------------------------------------------------- */

const struct param_value *action_value(const struct action_call *call, const struct param *param)
{
    static const struct param_value not_given;
    for (size_t i = 0; i < call->param_count; i++)
        if (call->params[i] == param)
            return &call->values[i];
    return &not_given;
}

bool action_given(const struct action_call *call, const struct param *param)
{
    return action_value(call, param)->given;
}

const char *action_text(const struct action_call *call, const struct param *param)
{
    return action_value(call, param)->text.p;
}

uint64_t action_number(const struct action_call *call, const struct param *param,
                       uint64_t otherwise)
{
    const struct param_value *value = action_value(call, param);
    return value->given ? value->number : otherwise;
}

const char *const *action_list(const struct action_call *call, const struct param *param)
{
    static const char *const empty[] = {NULL};
    const struct param_value *value = action_value(call, param);
    return value->count > 0 ? value->list : empty;
}

const char *action_label(const struct action_call *call, const struct param *param)
{
    if (call->caller.interface == OUT_TOOLS)
        return param->name;
    return param->option != NULL ? param->option : param->placeholder;
}

bool action_is(const struct action_call *call, const char *name)
{
    return strcmp(call->action->name, name) == 0;
}

unsigned action_write_flags(const struct action_call *call)
{
    return call->caller.no_flush ? STRATA_NO_FLUSH : 0;
}

bool action_only_reads(const struct action_call *call)
{
    for (size_t i = 0; i < call->param_count; i++)
        if (param_has(call->params[i], PARAM_WRITES) && call->values[i].given)
            return false;
    return call->action->reads;
}

uint64_t action_sleep_ms(struct action_call *call, uint64_t wait_ms, enum action_event event,
                         const char *const *names)
{
    if (!call->caller.never_sleeps)
        return wait_ms;

    uint64_t waited_ms = call->caller.waited_ms;
    uint64_t left_ms = wait_ms > waited_ms ? wait_ms - waited_ms : 0;
    call->awaited = (struct action_awaited){.event = event, .left_ms = left_ms, .names = names};
    return 0;
}

/* --- who may call ----------------------------------------------------------------------------- */

const char *action_need_person(struct action_call *call)
{
    const struct action_caller *caller = &call->caller;
    if (caller->person == NULL) {
        const char *why = caller->why_no_person != NULL ? caller->why_no_person : "";
        const char *listed_by =
            call->action->listed_by != NULL ? call->action->listed_by : "pending";
        const char *hint =
            action_format(call,
                          "nothing was changed; an operator finds it in `strata %s`. An operator "
                          "is a human at a terminal, not an agent or script",
                          listed_by);
        action_refuse(call, STRATA_DENIED, hint, "this command needs an operator%s", why);
        action_recommend(call, listed_by);
        return NULL;
    }

    if (action_given(call, &param_by))
        return action_text(call, &param_by);
    if (caller->person[0] != '\0')
        return caller->person;

    action_usage(call, "give your name with --by NAME");
    return NULL;
}

int action_need_agent(struct action_call *call)
{
    if (call->caller.agent != NULL)
        return STRATA_OK;
    if (call->caller.interface == OUT_TOOLS)
        return action_usage(call, "give your name in the argument agent");
    return action_refuse(call, STRATA_USAGE, "give --agent NAME or set STRATA_AGENT",
                         "the agent has no name: the directory's name is not a valid agent name");
}

/* --- running ---------------------------------------------------------------------------------- */

int action_check(struct action_call *call)
{
    for (size_t i = 0; i < call->param_count; i++) {
        const struct param *param = call->params[i];
        if (param_has(param, PARAM_REQUIRED) && !call->values[i].given)
            action_usage(call, "%s is missing", action_label(call, param));
    }

    if (call->error.code == STRATA_OK && call->action->who == WHO_PEOPLE)
        (void)action_need_person(call);
    return call->error.code;
}

/* An unknown key stays as it is, and the library then refuses it with its own words. */
const char *action_task_number(struct action_call *call, const char *name)
{
    if (name[0] == '#')
        return name[1] != '\0' ? name + 1 : name;

    strata_task task;
    bool is_key = strncmp(name, "key:", strlen("key:")) == 0;
    if (is_key && strata_task_get(call->s, name, &task) == STRATA_OK)
        return action_format(call, "%s", task.id);
    return name;
}

static void resolve_tasks(struct action_call *call)
{
    for (size_t i = 0; i < call->param_count; i++) {
        struct param_value *value = &call->values[i];
        if (call->params[i]->type != PARAM_TASK || !value->given)
            continue;

        if (value->text.p != NULL)
            value->text = st_str_of(action_task_number(call, value->text.p));
        for (size_t k = 0; k < value->count; k++)
            value->list[k] = action_task_number(call, value->list[k]);
    }
}

/* The library cannot see who calls. So it is told of a person, for the time of the action. */
static int run_for_caller(struct action_call *call)
{
    if (call->caller.person == NULL || call->s == NULL)
        return call->action->run(call);

    bool before = strata_person_asks(call->s, true);
    int code = call->action->run(call);
    (void)strata_person_asks(call->s, before);
    return code;
}

static int run_screened(struct action_call *call)
{
    if (!call->action->collects)
        return run_for_caller(call);

    enum st_screening before = st_screening_set(call->s, ST_SECRETS_MASKED);
    int code = run_for_caller(call);
    (void)st_screening_set(call->s, before);
    return code;
}

int action_run(struct action_call *call)
{
    const struct action *action = call->action;
    if (action_check(call) != STRATA_OK)
        return call->error.code;
    if (action->who == WHO_NAMED_AGENT && action_need_agent(call) != STRATA_OK)
        return call->error.code;

    if (rights_check(call) != STRATA_OK)
        return call->error.code;

    resolve_tasks(call);
    int code = run_screened(call);
    if (code != STRATA_OK)
        return action_fail(call, code);
    ST_ASSERT(call->error.code == STRATA_OK);
    ST_ASSERT(call->out != NULL || call->result != NULL);

    if (call->out != NULL && action->text != NULL)
        action->text(call, call->out);
    return STRATA_OK;
}

int action_delivered(struct action_call *call)
{
    int (*step)(struct action_call * call) = call->after_delivery;
    if (step == NULL)
        return STRATA_OK;

    call->after_delivery = NULL;
    int code = step(call);
    return code == STRATA_OK ? STRATA_OK : action_fail(call, code);
}
