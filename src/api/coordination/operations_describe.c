/* operations_describe.c - the command, directory and task of an operation. */
#include "api/coordination/operations.h"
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
