/*
 * scheduled_turns.c - the runs of a scheduled job in the ledger.
 *
 * Each run is an operation with the key turn/JOB/N, where JOB is a checksum and N counts from 1 without gaps. So two
 * Gateways that want the next run ask for the same key, and one gets it. While the model works, the operation is only
 * granted. If its Gateway dies, it is therefore free again, and not in doubt.
 *
 * <state>/turns/JOB has the last run that this Gateway has begun, or skipped a turn for:
 *
 *   <N> <fencing token> own|other
 */
#include "api/internal/scheduled_turns.h"

#include "api/coordination/operations.h"
#include "base/os/trace.h"

#include <inttypes.h>
#include <stdio.h>

/* A lost race shows the winner's run at the next reading. So more than a few mean that the ledger grants nothing. */
#define RACES_MAX 5

struct job_run {
    uint64_t number; /* 0: there is none */
    uint64_t token;  /* 0: it is pruned */
    bool is_own;
};

/* --- the local note --------------------------------------------------------------------------- */

static struct st_pathname note_path(const strata *s, uint64_t job)
{
    return st_path_in(s->log.dir, "turns/%016" PRIx64, job);
}

static struct job_run note_read(const strata *s, uint64_t job)
{
    char text[64] = "";
    (void)st_file_head(note_path(s, job).text, text, sizeof text);

    struct job_run run;
    struct st_str rest = st_str_of(text);
    bool is_valid = st_take_digits(&rest, INT64_MAX, &run.number) && st_take_text(&rest, " ") &&
                    st_take_digits(&rest, INT64_MAX, &run.token);
    run.is_own = st_take_text(&rest, " own");
    return is_valid ? run : (struct job_run){0};
}

/* If the note is lost, this Gateway skips one more turn at worst. */
static void note_write(const strata *s, uint64_t job, struct job_run run)
{
    struct st_pathname path = note_path(s, job);
    if (st_directory_make_above(path.text, 0777))
        (void)st_file_print(path.text, ST_FILE_OVERWRITE, "%" PRIu64 " %" PRIu64 " %s\n",
                            run.number, run.token, run.is_own ? "own" : "other");
}

/* A run that is taken over keeps its number, and gets a new token. */
static bool is_same_run(struct job_run noted, struct job_run latest)
{
    return noted.number == latest.number && (latest.token == 0 || noted.token == latest.token);
}

/* --- reading the latest run ------------------------------------------------------------------- */

static void name_run(struct st_turn *turn, uint64_t job, uint64_t number)
{
    (void)snprintf(turn->key, sizeof turn->key, "turn/%016" PRIx64 "/%" PRIu64, job, number);
}

/* Within a read. */
static bool run_exists(strata *s, uint64_t job, uint64_t number)
{
    struct st_turn turn;
    name_run(&turn, job, number);

    struct st_rules *rules = st_ledger_rules(s->ledger);
    struct st_operation o;
    return st_operation_read(rules, st_str_of(turn.key), &o) == ST_OK ||
           st_pruned_read(rules, st_str_of(turn.key), &o.state, &o.ended_ms) == ST_OK;
}

/* The numbers have no gaps, so bisection finds the last one. A million runs take 40 lookups. */
static uint64_t latest_number(strata *s, uint64_t job)
{
    if (st_lib_ledger_begin(s) != STRATA_OK)
        return 0;

    uint64_t present = 0, absent = 1;
    while (absent < INT64_MAX && run_exists(s, job, absent)) {
        present = absent;
        absent *= 2;
    }
    while (absent - present > 1) {
        uint64_t middle = present + (absent - present) / 2;
        if (run_exists(s, job, middle))
            present = middle;
        else
            absent = middle;
    }
    (void)st_lib_ledger_end(s, ST_OK);
    return present;
}

static enum st_turn_run state_of(const struct st_operation *row, bool is_alive)
{
    bool is_pruned = row->state == ST_OPERATION_NONE;
    if (is_pruned || st_operation_has_ended(row))
        return ST_TURN_RUN_FINISHED;
    return is_alive ? ST_TURN_RUN_ACTIVE : ST_TURN_RUN_ABANDONED;
}

/* Completes the facts, and names the run and its machine in *turn. */
static struct job_run read_latest(strata *s, uint64_t job, struct st_turn_facts *facts,
                                  struct st_turn *turn)
{
    struct job_run run = {.number = latest_number(s, job)};
    if (run.number == 0)
        return run;

    strata_operation o;
    struct st_operation row;
    name_run(turn, job, run.number);
    if (st_operation_look(s, turn->key, &o, &row) != STRATA_OK)
        facts->has_ledger = false;
    run.token = o.token;

    /* A ledger that is not shared names no machines. Only its coordinator can have begun a run. */
    bool names_machine = run.token != 0 && st_ledger_is_shared(s->ledger);
    if (names_machine) {
        uint64_t machine = st_ledger_machine_of(s->ledger, row.machine);
        (void)snprintf(turn->runner, sizeof turn->runner, "%s", st_lib_replica_name(s, machine));
    }

    struct job_run noted = note_read(s, job);
    facts->latest = state_of(&row, o.alive);
    facts->is_counted = is_same_run(noted, run);
    facts->is_own = (facts->is_counted && noted.is_own) ||
                    (names_machine && st_ledger_is_own(s->ledger, row.machine));
    return run;
}

/* --- a turn ----------------------------------------------------------------------------------- */

/* STRATA_CONFLICT: another Gateway was first. */
static int claim(strata *s, uint64_t job, uint64_t number, struct st_turn *turn)
{
    name_run(turn, job, number);
    const strata_op_request request = {.size = sizeof request,
                                       .key = turn->key,
                                       .parameters = "",
                                       .op_class = STRATA_IDEMPOTENT,
                                       .only_grant = true};
    strata_op_answer answer;
    int code = strata_op_begin(s, &request, &answer);
    if (code != STRATA_OK)
        return code;
    if (answer.answer != STRATA_OP_RUN)
        return STRATA_CONFLICT;

    turn->token = answer.token;
    turn->executor = answer.executor;
    note_write(s, job, (struct job_run){number, answer.token, .is_own = true});
    return STRATA_OK;
}

static int try_turn(strata *s, uint64_t job, struct st_turn_facts facts, struct st_turn *turn)
{
    *turn = (struct st_turn){.executor = -1};
    struct job_run latest = read_latest(s, job, &facts, turn);
    turn->has_ledger = facts.has_ledger;
    turn->verdict = st_turn_decide(facts);
    if (turn->verdict == ST_TURN_SKIP)
        note_write(s, job, latest);
    if (turn->verdict != ST_TURN_CLAIM)
        return STRATA_OK;

    bool takes_over = facts.latest == ST_TURN_RUN_ABANDONED;
    return claim(s, job, takes_over ? latest.number : latest.number + 1, turn);
}

void st_turn_begin(strata *s, const char *job, bool may_wait, struct st_turn *out)
{
    *out = (struct st_turn){.verdict = ST_TURN_RUN, .executor = -1};
    if (st_lib_ledger_open(s) != STRATA_OK)
        return;

    uint64_t checksum = st_checksum(job, strlen(job));
    struct st_turn_facts facts = {.has_ledger = true, .may_wait = may_wait};
    int code = STRATA_CONFLICT;
    for (int races = 0; code == STRATA_CONFLICT && races < RACES_MAX; races++) {
        code = st_lib_confirm(s);
        if (code == STRATA_OK)
            code = try_turn(s, checksum, facts, out);
    }
    if (code == STRATA_OK)
        return;

    ST_TRACE("turn: deciding without the ledger: %s", s->error.message);
    facts.has_ledger = false;
    (void)try_turn(s, checksum, facts, out);
}

int st_turn_end(strata *s, const struct st_turn *turn, bool is_done)
{
    if (is_done)
        return st_operation_commit_granted(s, turn->key, turn->token, turn->executor);
    return strata_op_abandon(s, turn->key, turn->token, turn->executor);
}
