/* await.c - the action `agent await`: the answer "keep waiting" for a silent agent. */
#include "actions/dispatch/action.h"

#include "actions/pending/cases.h"

#define TERM_MS_DEFAULT (30ull * 60 * 1000)

static const struct param param_awaited = {
    .name = "agent",
    .placeholder = "AGENT",
    .type = PARAM_WORD,
    .traits = PARAM_REQUIRED,
};
static const struct param param_await_term = {
    .name = "term_ms",
    .option = "--term",
    .placeholder = "DURATION",
    .help = "how long to wait; default: 30m",
    .type = PARAM_DURATION,
};

static int extend_claim(struct action_call *call, const char *id, uint64_t term_ms)
{
    strata_task task;
    int code = strata_task_get(call->s, id, &task);
    if (code != STRATA_OK)
        return code;

    bool ends_sooner = task.token != 0 && task.left_ms < term_ms;
    if (!ends_sooner)
        return STRATA_OK;

    code = strata_task_renew(call->s, id, task.token, term_ms);
    if (code == STRATA_OK)
        call->wrote = true;
    return code;
}

static int agent_await(struct action_call *call)
{
    const char *agent = action_text(call, &param_awaited);
    uint64_t term_ms = action_number(call, &param_await_term, TERM_MS_DEFAULT);
    struct say_words until = say_stamp(out_now_ms() + term_ms);

    json_auto_t *holders = NULL;
    int code = cases_holders(call->s, &holders);
    if (code != STRATA_OK)
        return code;

    const json_t *held = json_object_get(holders, agent);
    if (held == NULL) {
        action_refuse(call, STRATA_NOT_FOUND, "see: strata agent list", "%s has no claimed tasks",
                      say_shown(agent).text);
        return action_recommend(call, "agent list");
    }

    const json_t *tasks = json_object_get(held, "tasks");
    for (size_t i = 0; i < json_array_size(tasks); i++) {
        code = extend_claim(call, out_json_get(json_array_get(tasks, i), "id"), term_ms);
        if (code != STRATA_OK)
            return code;
    }

    /* `pending` reads this fact, and does not list the agent until that time. */
    strata_op awaited = {
        .kind = STRATA_SET,
        .entity = ST_AWAITED_ENTITY,
        .attribute = agent,
        .value = until.text,
        .value_size = STRATA_NUL,
    };
    code = strata_write(call->s, &awaited, 1, 0, NULL, NULL);
    if (code != STRATA_OK)
        return code;
    return action_pack(call, "{s:s,s:s}", "agent", agent, "until", until.text);
}

static void agent_await_text(struct action_call *call, FILE *f)
{
    uint64_t term_ms = action_number(call, &param_await_term, TERM_MS_DEFAULT);
    (void)f;
    action_say_done(call, NULL, "%s keeps its tasks for at least %s",
                    action_text(call, &param_awaited), say_span(term_ms).text);
}

const struct action await_actions[] = {
    {
        .name = "agent await",
        .params = {&param_awaited, &param_await_term},
        .offered = TO_CLI | TO_PAGE,
        .run = agent_await,
        .text = agent_await_text,
        .summary = "give a silent agent more time",
        .details = "The agent keeps its tasks for that time, and `strata pending` does not list "
                   "it. Its locks and reservations keep their own leases. `strata free AGENT` "
                   "does the opposite.",
        .examples = {{"strata agent await bob --term 2h", "bob runs a long build"}},
    },
    {0},
};
