/*
 * hook_turn.c - `strata hook turn`: a Gateway asks whether it is to run a scheduled job.
 *
 *   in    {"job": "[\"main\",\"brief\",...]", "may_wait": true, "cron": "0 7 * * *", "zone": "UTC"}
 *   out   {"run": false, "note": "skipped, since box has run it (turn/3f9a.../7)"}
 *   in    done
 *
 * `job` is a JSON array with what makes two jobs the same. It begins with the agent and the job's name.
 * A job with an interval has `every_ms` in place of `cron` and `zone`. For the other members, see struct st_turn_job.
 * If the ledger has granted the run, this process holds it until more input comes. Anything but `done` frees the
 * run for another Gateway. So does the end of the input, which is how a Gateway's death shows.
 * Without an answer, the Gateway runs the job.
 */
#include "frontends/cli/agents/client_setup.h"
#include "frontends/cli/agents/hook.h"

#include "api/internal/operator_notices.h"
#include "api/internal/replica_states.h"
#include "api/internal/scheduled_turns.h"
#include "base/pure/time_zone.h"
#include "engine/core/agent_address.h"

/* Between two readings of a run that is active elsewhere. Each is a fetch. Milliseconds. */
#define WAIT_MS 5000
/* A run whose end is not recorded may be repeated. So the report outlasts an outage of an hour. Milliseconds. */
#define REPORT_MS (60 * 60 * 1000)

static const char *note_on(struct cli *c, const struct st_turn *turn)
{
    const char *runner = turn->runner[0] != '\0' ? turn->runner : "another Gateway";
    if (turn->verdict == ST_TURN_CLAIM)
        return cli_format(c, "runs here (%s)", turn->key);
    if (turn->verdict == ST_TURN_RUN)
        return turn->has_ledger ? "runs here" : "runs here, although the ledger is out of reach";
    if (turn->verdict == ST_TURN_WAIT)
        return cli_format(c, "skipped, since %s is running it (%s)", runner, turn->key);
    if (turn->has_ledger)
        return cli_format(c, "skipped, since %s has run it (%s)", runner, turn->key);
    return cli_format(c, "skipped, since the ledger is out of reach and %s ran it last (%s)",
                      runner, turn->key);
}

static bool hears_done(void)
{
    char word[8] = "";
    return st_input_read(word, sizeof word - 1) > 0 && strcmp(word, "done\n") == 0;
}

static void report(struct cli *c, const struct st_turn *turn, bool is_done)
{
    uint64_t deadline_ms = st_clock_ms(ST_CLOCK_AWAKE) + REPORT_MS;
    /* A failure needs no retry, since the end of this process frees the run too. */
    while (st_turn_end(c->s, turn, is_done) != STRATA_OK && is_done &&
           st_clock_ms(ST_CLOCK_AWAKE) < deadline_ms)
        st_sleep_ms(WAIT_MS);
}

/* Before the upgrade, the job ran on each machine. It may have been meant to. */
static void report_skipped(struct cli *c, const struct st_turn_job *job)
{
    json_auto_t *identity = json_loads(job->identity, 0, NULL);
    const char *name = json_string_value(json_array_get(identity, 1));
    if (name == NULL || !client_is_wired(strata_state_dir(c->s), CLIENT_REPORT_SKIPS_LINE))
        return;

    st_operator_notice(
        c->s, "job",
        cli_format(c, "OpenClaw's job \"%s\" now runs on only one of the machines that have it",
                   name),
        "If each machine is to run it, end its name with @here, or name the machine in a "
        "heartbeat's "
        "scratch. To exempt a whole machine, run `strata init --agents --no-take-turns` there.");
}

static bool gateway_gives_up(void)
{
    return st_fd_wait(fileno(stdin), WAIT_MS) != 0;
}

static void take_turn(struct cli *c, const struct st_turn_job *job)
{
    struct st_turn turn;
    do
        st_turn_begin(c->s, job, &turn);
    while (turn.verdict == ST_TURN_WAIT && !gateway_gives_up());

    bool runs = turn.verdict == ST_TURN_CLAIM || turn.verdict == ST_TURN_RUN;
    if (!runs)
        report_skipped(c, job);

    (void)cli_json_line(c, json_pack("{s:b,s:s}", "run", runs, "note", note_on(c, &turn)));
    (void)fflush(stdout);
    if (turn.verdict == ST_TURN_CLAIM)
        report(c, &turn, hears_done());
}

/* A single Gateway has no need of the ledger. */
static bool has_to_ask(strata *s)
{
    if (!client_is_wired(strata_state_dir(s), CLIENT_TURNS_LINE))
        return false;

    /* A replica that was restored or copied has a new id. */
    (void)st_replica_announce_turns(s, true);
    return st_another_replica_takes_turns(s);
}

int hook_turn(struct cli *c)
{
    struct hook h = {.c = c, .client = ST_RUN_CLIENT};
    hook_read(&h);

    json_int_t every_ms = json_integer_value(json_object_get(h.input, "every_ms"));
    json_int_t previous_ms = json_integer_value(json_object_get(h.input, "previous_ms"));
    const json_t *offset = json_object_get(h.input, "offset_s");
    int64_t offset_s = json_integer_value(offset) % ST_DAY_S;
    const struct st_turn_job job = {
        .identity = hook_text(h.input, "job"),
        .may_wait = json_is_true(json_object_get(h.input, "may_wait")),
        .previous_ms = previous_ms > 0 ? (uint64_t)previous_ms : 0,
        .every_ms = every_ms > 0 ? (uint64_t)every_ms : 0,
        .cron = hook_text(h.input, "cron"),
        .zone = hook_text(h.input, "zone"),
        .offset_s = json_is_integer(offset) ? &offset_s : NULL,
        .second = (uint8_t)json_integer_value(json_object_get(h.input, "second")),
    };
    if (job.identity != NULL && hook_open_for_gateway(c) && has_to_ask(c->s))
        take_turn(c, &job);

    json_decref(h.arguments);
    json_decref(h.input);
    return 0;
}
