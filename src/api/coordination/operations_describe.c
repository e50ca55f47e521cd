/* operations_describe.c - the command, directory, task and job of an operation. */
#include "api/coordination/operations.h"
#include "api/internal/job_evidence.h"
#include "engine/core/ephemeral.h"
#include "engine/strong/ledger/ledger_notes.h"
#include "engine/strong/rules/description.h"

#include <stdio.h>

/* --- writing ---------------------------------------------------------------------------------- */

struct newest_claim {
    strata *s;
    uint64_t token;
    char *task;
};

static enum st_code take_newer(void *arg, const struct st_lease *claim)
{
    struct newest_claim *n = arg;
    if (claim->token > n->token && st_ledger_lease_holds(n->s->ledger, claim)) {
        n->token = claim->token;
        (void)snprintf(n->task, STRATA_TASK_SIZE, "%.*s", (int)claim->name.n - 1,
                       claim->name.p + 1);
    }
    return ST_OK;
}

enum st_code st_operation_task(strata *s, const char *given, char task[STRATA_TASK_SIZE])
{
    struct newest_claim n = {.s = s, .task = task};
    struct st_task_id id;
    char entity[STRATA_TASK_SIZE + 1];
    (void)snprintf(entity, sizeof entity, "#%s", given != NULL ? given : "");
    bool valid = st_task_id_parse(st_str_of(entity), &id);
    strcpy(task, valid ? entity + 1 : "");
    if (valid || s->agent[0] == '\0')
        return ST_OK;
    return st_claim_held_each(st_ledger_rules(s->ledger), st_str_of(s->agent), take_newer, &n);
}

struct st_command st_operation_description(const struct st_command *propose, struct st_str command,
                                           const char *directory, const char *task)
{
    struct st_str place = st_str_of(directory);
    bool storable = place.n <= ST_EVIDENCE_SIZE_MAX && st_value_check(place) == ST_OK;
    return (struct st_command){
        .kind = ST_CMD_DESCRIBE,
        .key = propose->key,
        .parameters = {propose->parameters[0], propose->parameters[1]},
        .result = command,
        .evidence = storable ? place : ST_STR(""),
        .task = st_str_of(task),
    };
}

/* --- reading ---------------------------------------------------------------------------------- */

int strata_op_describe(strata *s, const char *key, const strata_op_description **out)
{
    ST_ENTER(s);
    struct st_description d;
    int code = st_lib_ledger_read(s);
    if (code != STRATA_OK)
        return code;
    enum st_code got = st_description_read(st_ledger_rules(s->ledger), st_str_of(key), &d);
    if (got != ST_OK && got != ST_NOT_FOUND)
        return st_lib_ledger_end(s, got);
    strata_op_description *lent = st_arena_take(&s->arena, sizeof *lent);
    if (lent == NULL || !st_lib_keep(s, &d.command) || !st_lib_keep(s, &d.directory) ||
        !st_lib_keep(s, &d.task) || !st_lib_keep(s, &d.agent))
        return st_lib_ledger_end(s, ST_NO_MEMORY);
    *lent = (strata_op_description){d.command.p, d.directory.p, d.task.p, d.agent.p};
    *out = lent;
    return st_lib_ledger_end(s, ST_OK);
}

int strata_op_each_of_task(strata *s, const char *task,
                           int (*visit)(void *arg, const strata_operation *o), void *arg)
{
    ST_ENTER(s);
    ST_AUTO(st_buf_release) struct st_buf keys = st_buf_new();
    int code = st_lib_ledger_read(s);
    if (code == STRATA_OK)
        code = st_lib_ledger_end(
            s, st_description_keys(st_ledger_rules(s->ledger), st_str_of(task), &keys));
    for (struct st_str rest = st_buf_str(&keys); code == STRATA_OK && rest.n > 0;) {
        strata_operation o;
        struct st_operation known;
        st_arena_reset(&s->arena);
        code = st_operation_look(s, st_take_until(&rest, '\0').p, &o, &known);
        if (code == STRATA_OK && known.state != ST_OPERATION_NONE)
            code = visit(arg, &o);
    }
    return code < 0 ? code : STRATA_OK;
}

/* --- jobs ------------------------------------------------------------------------------------- */

/* Within a read. A job of Strata 0.8.0 does not give its name. */
static struct st_job_evidence job_of(strata *s, const struct st_lease *grant)
{
    struct st_job_evidence job = {0};
    struct st_grant_note note;
    if (grant->token == 0)
        return job;

    (void)st_grant_note_read(s->ledger, grant->kind, grant->name, grant->token, &note);
    strcpy(job.name, note.job);
    if (!st_machine_is_ephemeral(grant->machine))
        return job; /* it has a name if a recovery has restored a job's start */

    if (job.name[0] == '\0')
        strcpy(job.name, ST_EPHEMERAL_NAME);
    uint64_t next_s = st_git_ledger_job(s->ledger, grant->machine).pushed_s;
    job.pushed_ms = next_s > 0 ? (next_s - 1) * 1000 : 0;
    return job;
}

struct st_job_evidence st_operation_job(strata *s, const char *key)
{
    struct st_job_evidence job = {0};
    struct st_operation o;
    if (st_ledger_peek(s->ledger) != ST_OK)
        return job;
    if (st_operation_read(st_ledger_rules(s->ledger), st_str_of(key), &o) == ST_OK)
        job = job_of(
            s, &(struct st_lease){
                   .kind = ST_LEASE_NONE, .name = o.key, .token = o.token, .machine = o.machine});
    st_ledger_end(s->ledger);
    return job;
}

struct st_job_evidence st_lock_job(strata *s, const char *name)
{
    struct st_job_evidence job = {0};
    struct st_lease lock;
    if (st_ledger_peek(s->ledger) != ST_OK)
        return job;
    if (st_lease_read(st_ledger_rules(s->ledger), ST_LEASE_LOCK, st_str_of(name), &lock) == ST_OK)
        job = job_of(s, &lock);
    st_ledger_end(s->ledger);
    return job;
}
