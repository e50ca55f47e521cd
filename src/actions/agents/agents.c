/*
 * agents.c - the actions `beat`, `agent list`, `agent register` and `agent retire`.
 *
 * The next heartbeat repairs one that is lost. So a heartbeat waits for the disk only if it has a new status.
 */
#include "actions/dispatch/action.h"

#include <inttypes.h>

/* Sessions come and go all day. So the text leaves out those that ended longer ago than this. */
#define ENDED_SHOWN_MS 3600000

static const struct param param_status = {
    .name = "status",
    .placeholder = "STATUS",
    .type = PARAM_TEXT,
    .max = STRATA_STATUS_SIZE_MAX,
};
static const struct param param_take_name = {
    .name = "force",
    .option = "--force",
    .help = "take over without the consent of the current holder",
    .type = PARAM_FLAG,
};
static const struct param param_name_ttl = {
    .name = "ttl_ms",
    .option = "--ttl",
    .placeholder = "DURATION",
    .help = "the lease duration: 100ms to 30d; default: 1h",
    .type = PARAM_DURATION,
    .min = 100,
};

/* --- beat ------------------------------------------------------------------------------------- */

static int beat(struct action_call *call)
{
    const char *status = action_text(call, &param_status);
    int code = strata_beat(call->s, status);
    if (code != STRATA_OK)
        return code;
    return action_pack(call, "{s:s,s:s?}", "agent", call->caller.agent, "status", status);
}

static void beat_text(struct action_call *call, FILE *f)
{
    struct st_str status = action_value(call, &param_status)->text;
    (void)f;
    if (status.n == 0)
        action_say_done(call, NULL, "%s is alive", call->caller.agent);
    else
        action_say_done(call, NULL, "%s is alive: %s", call->caller.agent, status.p);
}

/* --- agent list ------------------------------------------------------------------------------- */

static const char *state_name(const strata_agent *agent)
{
    if (agent->state == STRATA_AGENT_ALIVE)
        return "alive";
    return agent->state == STRATA_AGENT_SILENT ? "silent" : "gone";
}

static json_t *agent_json(const strata_agent *agent)
{
    static const char *const presences[] = {"silent", "active", "waiting", "silent", "ended"};

    json_t *o = json_object();
    o = out_json_set(o, "agent", json_string(agent->agent));
    o = out_json_set(o, "replica", json_string(agent->replica));
    o = out_json_set(o, "state", json_string(state_name(agent)));
    o = out_json_set(o, "status", out_json_text(agent->status, strlen(agent->status)));
    o = out_json_set(o, "status_at", out_json_time(agent->status_ms));
    o = out_json_set(o, "beat_at", out_json_time(agent->beat_ms));
    o = out_json_set(o, "age_ms", json_integer((json_int_t)agent->age_ms));
    o = out_json_set(o, "incarnation", json_integer((json_int_t)agent->incarnation));
    o = out_json_set(o, "tasks", json_integer((json_int_t)agent->tasks));
    o = out_json_set(o, "presence", json_string(presences[agent->presence.state]));
    o = out_json_set(o, "presence_text", json_string(agent->presence.text));
    o = out_json_set(o, "presence_at", out_json_time(agent->presence.since_ms));
    return out_json_set(o, "claimed_at", out_json_time(agent->claimed_ms));
}

static void put_agent(FILE *f, const strata_agent *agent)
{
    say_put(f, "%s", agent->agent);
    if (agent->replica[0] != '\0')
        say_put(f, " on %s", agent->replica);
    say_put(f, ": %s, %s", state_name(agent), agent->presence.text);

    if (agent->incarnation != 0)
        say_put(f, "; registered, incarnation %" PRIu64, agent->incarnation);
    if (agent->tasks != 0)
        say_put(f, "; has %s", say_count(agent->tasks, "task", "tasks").text);
    if (agent->status[0] != '\0')
        say_put(f, "; %s (said %s)", agent->status, say_age(agent->status_ms).text);
    (void)fputc('\n', f);
}

static int list_agent(void *arg, const strata_agent *agent)
{
    struct action_call *call = arg;
    bool ended = agent->presence.state == STRATA_PRESENCE_ENDED;
    bool is_hidden = call->out != NULL && ended && agent->age_ms > ENDED_SHOWN_MS;
    if (is_hidden)
        return 0;
    if (!action_list_next(call))
        return 1;

    if (call->out == NULL)
        return action_list_append(call, agent_json(agent));
    put_agent(call->out, agent);
    return 0;
}

static int agent_list(struct action_call *call)
{
    int code = strata_agent_each(call->s, list_agent, call);
    if (code == STRATA_NOT_FOUND)
        code = STRATA_OK;
    return action_listed(call, code, "agents",
                         "no agents yet; an agent announces itself with: strata beat");
}

/* --- register, retire ------------------------------------------------------------------------- */

static int agent_register(struct action_call *call)
{
    uint64_t incarnation;
    uint64_t ttl_ms = action_number(call, &param_name_ttl, 0);
    bool takeover = action_given(call, &param_take_name);
    int code = strata_agent_register_for(call->s, ttl_ms, takeover, &incarnation);
    if (code != STRATA_OK)
        return code;
    return action_pack(call, "{s:s,s:I}", "agent", call->caller.agent, "incarnation",
                       (json_int_t)incarnation);
}

static void agent_register_text(struct action_call *call, FILE *f)
{
    json_int_t incarnation = json_integer_value(json_object_get(call->result, "incarnation"));
    (void)fprintf(f, "%lld\n", incarnation);
    action_note(call, "export STRATA_INCARNATION=%lld", incarnation);
}

static int agent_retire(struct action_call *call)
{
    int code = strata_agent_retire(call->s);
    if (code != STRATA_OK)
        return code;
    return action_pack(call, "{s:s}", "agent", call->caller.agent);
}

const struct action agent_actions[] = {
    {
        .name = "beat",
        .params = {&param_status},
        .offered = TO_CLI | TO_HTTP,
        .who = WHO_NAMED_AGENT,
        .run = beat,
        .text = beat_text,
        .summary = "report that this agent is alive, and what it does",
        .details = "Strata keeps only an agent's last heartbeat. If the status changes, the log "
                   "records that too.",
        .examples = {{"strata beat \"reviewing #12\" --agent ann", "alive, and busy with this"},
                     {"strata beat --agent ann", "still alive, status unchanged"}},
    },
    {
        .name = "agent list",
        .offered = TO_CLI | TO_PAGE | TO_HTTP,
        .reads = true,
        .run = agent_list,
        .summary = "list the agents, with their status and last heartbeat",
        .details = "An agent is alive for 2 minutes after its last heartbeat. Then it is silent. "
                   "After an hour it is gone. Each command and tool call counts as a heartbeat, "
                   "and so does waiting. When its client exits, an agent counts as gone "
                   "immediately. An hour later, only --json lists it.",
        .examples = {{"strata agent list", "all agents"}},
    },
    {
        .name = "agent register",
        .params = {&param_name_ttl, &param_take_name},
        .offered = TO_CLI,
        .who = WHO_NAMED_AGENT,
        .run = agent_register,
        .text = agent_register_text,
        .summary = "register this agent; prints its incarnation",
        .details = "Reserves the name with a lease, which the agent's commands renew. The "
                   "incarnation is a number that identifies this start of the agent. Put it in "
                   "STRATA_INCARNATION. If another process then takes over the name with --force, "
                   "Strata refuses the requests of the old one.",
        .examples = {{"export STRATA_INCARNATION=$(strata agent register --agent ann)",
                      "at the start"}},
    },
    {
        .name = "agent retire",
        .offered = TO_CLI,
        .who = WHO_NAMED_AGENT,
        .run = agent_retire,
        .summary = "end this agent's registration",
        .examples = {{"strata agent retire --agent ann", "at the end"}},
    },
    {0},
};
