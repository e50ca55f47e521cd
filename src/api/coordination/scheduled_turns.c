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
#include "base/os/zone_files.h"
#include "engine/causal/cron_schedule.h"

#include <inttypes.h>
#include <stdio.h>
#include <sys/param.h>

/* A lost race shows the winner's run at the next reading. So more than a few mean that the ledger grants nothing. */
#define RACES_MAX 5

struct job_run {
    uint64_t number; /* 0: there is none */
    uint64_t token;  /* 0: it is pruned */
    uint64_t ended_ms;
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
static bool find_run(strata *s, uint64_t job, uint64_t number, struct job_run *found)
{
    struct st_turn turn;
    name_run(&turn, job, number);

    struct st_rules *rules = st_ledger_rules(s->ledger);
    struct st_operation o;
    bool exists = st_operation_read(rules, st_str_of(turn.key), &o) == ST_OK ||
                  st_pruned_read(rules, st_str_of(turn.key), &o.state, &o.ended_ms) == ST_OK;
    if (exists)
        *found = (struct job_run){.number = number, .ended_ms = o.ended_ms};
    return exists;
}

/* The numbers have no gaps, so bisection finds the last one. A million runs take 40 lookups. */
static struct job_run find_latest(strata *s, uint64_t job)
{
    struct job_run latest = {0};
    if (st_lib_ledger_begin(s) != STRATA_OK)
        return latest;

    uint64_t absent = 1;
    while (absent < INT64_MAX && find_run(s, job, absent, &latest))
        absent *= 2;
    while (absent - latest.number > 1) {
        uint64_t middle = latest.number + (absent - latest.number) / 2;
        if (!find_run(s, job, middle, &latest))
            absent = middle;
    }
    (void)st_lib_ledger_end(s, ST_OK);
    return latest;
}

/* When a cron job is next due. UINT64_MAX: we cannot read its schedule. */
static uint64_t next_due_ms(const struct st_turn_job *job, uint64_t after_ms)
{
    struct st_schedule schedule;
    struct st_schedule_fault fault;
    if (job->cron == NULL || job->zone == NULL || after_ms == UINT64_MAX ||
        !st_schedule_parse(st_str_of(job->cron), &schedule, &fault))
        return UINT64_MAX;

    ST_AUTO(st_zone_file_release) struct st_zone_file file = {.bytes = NULL};
    if (st_zone_load(&file, job->zone) != ST_OK) {
        if (job->offset_s == NULL)
            return UINT64_MAX;
        file.zone = (struct st_zone){.has_rule = true, .winter_offset_s = *job->offset_s};
    }

    int64_t after_s = (int64_t)(after_ms / 1000) - job->second;
    int64_t next_s = st_schedule_next(&schedule, &file.zone, after_s);
    return next_s == ST_NEVER_S ? UINT64_MAX : (uint64_t)(next_s + job->second) * 1000;
}

/* A run is dated by its Gateway's clock, so it never seems to end before it was due.
 * False if we cannot read the schedule. The Gateway then skips one turn too many at worst. */
static bool has_come_due_since(const struct st_turn_job *job, uint64_t ended_ms, uint64_t now_ms)
{
    if (job->every_ms != 0)
        return ended_ms + job->every_ms <= now_ms;
    return next_due_ms(job, ended_ms) <= now_ms;
}

/* An interval begins anew with each turn, so only a cron job has another turn soon after a late one. */
static bool catches_up(const struct st_turn_job *job, uint64_t now_ms)
{
    return job->previous_ms != 0 && next_due_ms(job, next_due_ms(job, job->previous_ms)) <= now_ms;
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
    struct job_run run = find_latest(s, job);
    if (run.number == 0)
        return run;

    strata_operation o;
    struct st_operation row;
    name_run(turn, job, run.number);
    if (st_operation_look(s, turn->key, &o, &row) != STRATA_OK)
        facts->has_ledger = false;
    run.token = o.token;
    run.ended_ms = MAX(run.ended_ms, row.ended_ms);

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
    note_write(s, job, (struct job_run){.number = number, .token = answer.token, .is_own = true});
    return STRATA_OK;
}

static int try_turn(strata *s, const struct st_turn_job *given, bool has_ledger,
                    struct st_turn *turn)
{
    *turn = (struct st_turn){.executor = -1};
    uint64_t job = st_checksum(given->identity, strlen(given->identity));
    uint64_t now_ms = s->log.env->wall_ms(s->log.env->ctx);

    struct st_turn_facts facts = {.has_ledger = has_ledger, .may_wait = given->may_wait};
    struct job_run latest = read_latest(s, job, &facts, turn);
    facts.is_outdated = has_come_due_since(given, latest.ended_ms, now_ms);
    facts.catches_up = catches_up(given, now_ms);

    turn->has_ledger = facts.has_ledger;
    turn->verdict = st_turn_decide(facts);
    if (st_turn_counts_run(facts))
        note_write(s, job, latest);
    if (turn->verdict != ST_TURN_CLAIM)
        return STRATA_OK;

    bool takes_over = facts.latest == ST_TURN_RUN_ABANDONED;
    return claim(s, job, takes_over ? latest.number : latest.number + 1, turn);
}

void st_turn_begin(strata *s, const struct st_turn_job *job, struct st_turn *out)
{
    *out = (struct st_turn){.verdict = ST_TURN_RUN, .executor = -1};
    if (st_lib_ledger_open(s) != STRATA_OK)
        return;

    int code = STRATA_CONFLICT;
    for (int races = 0; code == STRATA_CONFLICT && races < RACES_MAX; races++) {
        code = st_lib_confirm(s);
        if (code == STRATA_OK)
            code = try_turn(s, job, true, out);
    }
    if (code == STRATA_OK)
        return;

    ST_TRACE("turn: deciding without the ledger: %s", s->error.message);
    (void)try_turn(s, job, false, out);
}

int st_turn_end(strata *s, const struct st_turn *turn, bool is_done)
{
    if (is_done)
        return st_operation_commit_granted(s, turn->key, turn->token, turn->executor);
    return strata_op_abandon(s, turn->key, turn->token, turn->executor);
}
