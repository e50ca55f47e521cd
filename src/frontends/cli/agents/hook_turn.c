/*
 * hook_turn.c - `strata hook turn`: a Gateway asks whether it is to run a scheduled job.
 *
 *   in    {"job": "[\"main\",\"brief\",...]", "may_wait": true, "cron": "0 7 * * *", "zone": "UTC"}
 *   out   {"run": false, "note": "skipped, since box has run it (turn/3f9a.../7)"}
 *   in    done
 *
 * `job` is a JSON array with what makes two jobs the same. It begins with the agent and the job's name, and
 * ends with its text.
 * A job with an interval has `every_ms` in place of `cron` and `zone`. For the other members, see struct st_turn_job.
 * If the ledger has granted the run, this process holds it until more input comes. Anything but `done` frees the
 * run for another Gateway. So does the end of the input, which is how a Gateway's death shows.
 * A service manager signals this process together with its Gateway, which may still finish its turn. So only the end
 * of the input ends this process.
 * Without an answer, the Gateway runs the job.
 */
#include "frontends/cli/agents/client_setup.h"
#include "frontends/cli/agents/hook.h"

#include "api/internal/operator_notices.h"
#include "api/internal/replica_states.h"
#include "api/internal/scheduled_turns.h"
#include "base/pure/time_zone.h"
#include "engine/core/agent_address.h"
#include "engine/core/own_entities.h"

#include <errno.h>
#include <inttypes.h>
#include <signal.h>
#include <stdlib.h>

/* Between two readings of a run that is active elsewhere. Each is a fetch. Milliseconds. */
#define WAIT_MS 5000
/* A run whose end is not recorded may be repeated. So the report outlasts an outage of an hour. Milliseconds. */
#define REPORT_MS (60 * 60 * 1000)

static volatile sig_atomic_t is_ending;

static void note_signal(int)
{
    is_ending = true;
}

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
    while (st_input_read(word, sizeof word - 1) < 0 && errno == EINTR)
        continue;
    return strcmp(word, "done\n") == 0;
}

static void report(struct cli *c, const struct st_turn *turn, bool is_done)
{
    uint64_t deadline_ms = st_clock_ms(ST_CLOCK_AWAKE) + REPORT_MS;
    /* A failure needs no retry, since the end of this process frees the run too. */
    while (st_turn_end(c->s, turn, is_done) != STRATA_OK && is_done && !is_ending &&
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

static bool fact_is(strata *s, const char *attribute, const char *value)
{
    strata_attribute fact;
    return strata_fact_get(s, ST_REPLICAS_ENTITY, attribute, 0, &fact) == STRATA_OK &&
           fact.shown != NULL && strcmp(fact.shown->value, value) == 0;
}

/* Tells the other replicas this Gateway's text; see ST_JOB_PREFIX. Returns the identity under which the job takes turns. */
static const char *share_wording(struct cli *c, const char *identity)
{
    strata_status status;
    json_auto_t *parts = json_loads(identity, 0, NULL);
    const char *name = json_string_value(json_array_get(parts, 1));
    if (name == NULL || strata_status_get(c->s, &status) != STRATA_OK)
        return identity;

    (void)json_array_remove(parts, json_array_size(parts) - 1);
    char *textless = json_dumps(parts, JSON_COMPACT);
    out_need_memory(textless != NULL);
    const char *job =
        cli_format(c, ST_JOB_PREFIX "%016" PRIx64, st_checksum(textless, strlen(textless)));
    free(textless);

    const strata_op op = {
        STRATA_SET, ST_REPLICAS_ENTITY, cli_format(c, "%s.%s", job, status.replica),
        cli_format(c, "%016" PRIx64 " %s", st_checksum(identity, strlen(identity)), name),
        .value_size = STRATA_NUL};
    if (!fact_is(c->s, op.attribute, op.value))
        (void)strata_write(c->s, &op, 1, 0, NULL, NULL); /* the next turn tries again */
    return fact_is(c->s, job, ST_JOB_IS_SAME) ? job : identity;
}

static bool gateway_gives_up(void)
{
    return is_ending || st_fd_wait(fileno(stdin), WAIT_MS) != 0;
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
    st_on_end_signals(note_signal);

    json_int_t every_ms = json_integer_value(json_object_get(h.input, "every_ms"));
    json_int_t previous_ms = json_integer_value(json_object_get(h.input, "previous_ms"));
    const json_t *offset = json_object_get(h.input, "offset_s");
    int64_t offset_s = json_integer_value(offset) % ST_DAY_S;
    struct st_turn_job job = {
        .identity = hook_text(h.input, "job"),
        .may_wait = json_is_true(json_object_get(h.input, "may_wait")),
        .previous_ms = previous_ms > 0 ? (uint64_t)previous_ms : 0,
        .every_ms = every_ms > 0 ? (uint64_t)every_ms : 0,
        .cron = hook_text(h.input, "cron"),
        .zone = hook_text(h.input, "zone"),
        .offset_s = json_is_integer(offset) ? &offset_s : NULL,
        .second = (uint8_t)json_integer_value(json_object_get(h.input, "second")),
    };
    if (job.identity != NULL && hook_open_for_gateway(c) && has_to_ask(c->s)) {
        /* Only a heartbeat does not wait. Its text has its machine's chores, so it is meant to differ. */
        if (job.may_wait)
            job.identity = share_wording(c, job.identity);
        take_turn(c, &job);
    }

    json_decref(h.arguments);
    json_decref(h.input);
    return 0;
}
