/*
 * hook_turn.c - `strata hook turn`: a Gateway asks whether it is to run a scheduled job.
 *
 *   in    {"job": "what makes two jobs the same", "may_wait": true, "cron": "0 7 * * *", "zone": "UTC"}
 *   out   {"run": false, "note": "skipped, since box has run it (turn/3f9a.../7)"}
 *   in    done
 *
 * A job with an interval has `every_ms` in place of `cron` and `zone`. An expression may add a `second`.
 * If the ledger has granted the run, this process holds it until more input comes. Anything but `done` frees the
 * run for another Gateway. So does the end of the input, which is how a Gateway's death shows.
 * Without an answer, the Gateway runs the job.
 */
#include "frontends/cli/agents/client_setup.h"
#include "frontends/cli/agents/hook.h"

#include "api/internal/replica_states.h"
#include "api/internal/scheduled_turns.h"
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

static void take_turn(struct cli *c, const struct st_turn_job *job)
{
    struct st_turn turn;
    st_turn_begin(c->s, job, &turn);
    while (turn.verdict == ST_TURN_WAIT) {
        bool has_given_up = st_fd_wait(fileno(stdin), WAIT_MS) != 0;
        if (has_given_up)
            return;
        st_turn_begin(c->s, job, &turn);
    }

    (void)cli_json_line(
        c, json_pack("{s:b,s:s}", "run", turn.verdict != ST_TURN_SKIP, "note", note_on(c, &turn)));
    (void)fflush(stdout);
    if (turn.verdict == ST_TURN_CLAIM)
        report(c, &turn, hears_done());
}

/* A single Gateway has no need of the ledger. */
static bool has_to_ask(strata *s)
{
    if (!st_file_has_line(st_path_in(strata_state_dir(s), "wired").text, CLIENT_TURNS_LINE))
        return false;

    /* A replica that was restored or copied has a new id. */
    (void)st_replica_announce_turns(s);
    return st_another_replica_takes_turns(s);
}

int hook_turn(struct cli *c)
{
    struct hook h = {.c = c, .client = ST_RUN_CLIENT};
    hook_read(&h);

    json_int_t every_ms = json_integer_value(json_object_get(h.input, "every_ms"));
    const struct st_turn_job job = {
        .identity = hook_text(h.input, "job"),
        .may_wait = json_is_true(json_object_get(h.input, "may_wait")),
        .every_ms = every_ms > 0 ? (uint64_t)every_ms : 0,
        .cron = hook_text(h.input, "cron"),
        .zone = hook_text(h.input, "zone"),
        .second = (uint8_t)json_integer_value(json_object_get(h.input, "second")),
    };
    if (job.identity != NULL && hook_open_for_gateway(c) && has_to_ask(c->s))
        take_turn(c, &job);

    json_decref(h.arguments);
    json_decref(h.input);
    return 0;
}
