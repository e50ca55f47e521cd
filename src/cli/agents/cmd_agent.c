/*
 * cmd_agent.c - beat, and agent list, register, retire. A beat is not flushed: the next one repairs
 * it.
 */
#include "cli/base/cli.h"

#include <inttypes.h>

/* Sessions come and go all day. The text leaves out those that ended before this. Milliseconds. */
#define ENDED_SHOWN_MS 3600000

/* --- beat, agent list ------------------------------------------------------------------------- */

static int cmd_beat(struct cli *c)
{
    struct st_str status_text = cli_text(c, "STATUS", c->args[0], STRATA_STATUS_SIZE_MAX);
    if (cli_open(c) != 0)
        return c->status;
    int code = strata_beat(c->s, status_text.p);
    if (code != STRATA_OK)
        return cli_fail(c, code);
    if (c->json)
        return cli_pack(c, "{s:s,s:s?}", "agent", c->agent, "status", status_text.p);
    if (status_text.n == 0)
        return cli_done(c, NULL, "%s is alive", c->agent);
    return cli_done(c, NULL, "%s is alive: %s", c->agent, status_text.p);
}

static const char *agent_state(int state)
{
    return state == STRATA_AGENT_ALIVE ? "alive" : state == STRATA_AGENT_SILENT ? "silent" : "gone";
}

static int visit_agent(void *arg, const strata_agent *a)
{
    static const char *const presences[] = {"silent", "active", "waiting", "silent", "ended"};
    struct cli *c = arg;

    if (a->presence.state == STRATA_PRESENCE_ENDED && a->age_ms > ENDED_SHOWN_MS && !c->json)
        return 0;
    c->listed++;
    if (c->json) {
        json_t *o = json_pack(
            "{s:s,s:s,s:s,s:o,s:o,s:o,s:I,s:I,s:I,s:s,s:s,s:o,s:o}", "agent", a->agent, "replica",
            a->replica, "state", agent_state(a->state), "status", cli_string(a->status),
            "status_at", out_json_time(a->status_ms), "beat_at", out_json_time(a->beat_ms),
            "age_ms", (json_int_t)a->age_ms, "incarnation", (json_int_t)a->incarnation, "tasks",
            (json_int_t)a->tasks, "presence", presences[a->presence.state], "presence_text",
            a->presence.text, "presence_at", out_json_time(a->presence.since_ms), "claimed_at",
            out_json_time(a->claimed_ms));
        return cli_append(c->list, o);
    }
    cli_put("%s%s%s: %s, %s", a->agent, a->replica[0] != '\0' ? " on " : "", a->replica,
            agent_state(a->state), a->presence.text);
    if (a->incarnation != 0)
        (void)printf("; registered, incarnation %" PRIu64, a->incarnation);
    if (a->tasks != 0)
        (void)printf("; has %" PRIu64 " task%s", a->tasks, a->tasks == 1 ? "" : "s");
    if (a->status[0] != '\0')
        cli_put("; %s (said %s)", a->status, say_age(a->status_ms).text);
    (void)putchar('\n');
    return ferror(stdout) ? 1 : 0;
}

static int cmd_agent_list(struct cli *c)
{
    int code = strata_agent_each(c->s, visit_agent, c);
    return cli_listed(c, code == STRATA_NOT_FOUND ? STRATA_OK : code, "agents",
                      "no agents yet; an agent announces itself with: strata beat");
}

/* --- register, retire ------------------------------------------------------------------------- */

static int cmd_agent_register(struct cli *c)
{
    uint64_t incarnation;
    int code = strata_agent_register(c->s, cli_given(c, &opt_force), &incarnation);
    if (code != STRATA_OK)
        return cli_fail(c, code);
    if (c->json)
        return cli_pack(c, "{s:s,s:I}", "agent", c->agent, "incarnation", (json_int_t)incarnation);
    (void)printf("%" PRIu64 "\n", incarnation);
    cli_note(c, "export STRATA_INCARNATION=%" PRIu64, incarnation);
    return 0;
}

static int cmd_agent_retire(struct cli *c)
{
    int code = strata_agent_retire(c->s);
    if (code != STRATA_OK)
        return cli_fail(c, code);
    return c->json ? cli_pack(c, "{s:s}", "agent", c->agent) : 0;
}

/* clang-format off */
const struct cli_command cli_agent_commands[] = {
    {"beat", "[STATUS]", 0, 1, {NULL},
     "report that this agent is alive, and what it does",
     "Strata keeps only an agent's last heartbeat. If the status changes, the log records that "
     "too.",
     {{"strata beat \"reviewing #12\" --agent ann", "alive, and busy with this"},
      {"strata beat --agent ann", "still alive, status unchanged"}},
     cmd_beat, CLI_AGENT},
    {"agent list", "", 0, 0, {NULL},
     "list the agents, with their status and last sign of life",
     "An agent is alive for 2 minutes after its last sign of life. Then it is silent. After an "
     "hour it is gone. Each command and tool call is a sign of life, and so is waiting. If an "
     "agent's client ends, the agent is gone at once. An hour later, only --json lists it.",
     {{"strata agent list", "all agents"}},
     cmd_agent_list, CLI_READS | CLI_OPENS | CLI_PAGE_READS},
    {"agent register", "", 0, 0, {&opt_force}, "register this agent; prints its incarnation",
     "Reserves the name until an hour after the agent's last command. The incarnation is a number "
     "that identifies this start of the agent. Put it in STRATA_INCARNATION. If another process "
     "then takes over the name with --force, Strata refuses the requests of the old one.",
     {{"export STRATA_INCARNATION=$(strata agent register --agent ann)", "at the start"}},
     cmd_agent_register, CLI_AGENT | CLI_OPENS},
    {"agent retire", "", 0, 0, {NULL}, "end this agent's registration", NULL,
     {{"strata agent retire --agent ann", "at the end"}}, cmd_agent_retire, CLI_AGENT | CLI_OPENS},
    {0},
};
/* clang-format on */
