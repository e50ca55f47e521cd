/* unstarted.c - see unstarted.h. */
#include "api/coordination/unstarted.h"

#include "api/internal/giving_up.h"
#include "base/os/trace.h"

bool st_unstarted_may_free(const struct st_head *h, const struct st_operation *o)
{
    /* The entries that a forced move has lost may have a later attempt. */
    uint64_t last_forced = h->copies >> ST_TOKEN_NUMBER_BITS;
    if (o->token >> ST_TOKEN_NUMBER_BITS < last_forced)
        return false;
    if (o->state == ST_OPERATION_GRANTED)
        return true;
    if (o->state == ST_OPERATION_EXECUTING)
        return o->open == 1;

    /* These classes get a grant while an earlier start is open, and the doubt may be about that one. */
    bool is_reissued = o->class == ST_CLASS_KEYED || o->class == ST_CLASS_IDEMPOTENT;
    return o->state == ST_OPERATION_IN_DOUBT && o->open == 1 && (!is_reissued || o->attempts == 1);
}

struct freeing {
    uint64_t run, token; /* of the grant; one of them is 0 */
    struct st_head head;
    char key[ST_KEY_SIZE_MAX];
    struct st_command entry[2];
    bool is_found;
};

static enum st_code match_run(void *arg, const struct st_operation *o)
{
    struct freeing *f = arg;
    bool is_wanted = f->run != 0 ? o->run == f->run : o->token == f->token;
    if (!is_wanted || o->key.n > sizeof f->key || !st_unstarted_may_free(&f->head, o))
        return ST_OK;

    memcpy(f->key, o->key.p, o->key.n);
    f->entry[0].key = f->entry[1].key = (struct st_str){f->key, o->key.n};
    f->entry[0].token = f->entry[1].token = o->token;
    f->is_found = true;
    return ST_SCAN_STOP;
}

static enum st_code find_grant(void *arg, struct st_rules *rules, bool *holds)
{
    static const enum st_operation_state unfinished[] = {
        ST_OPERATION_GRANTED, ST_OPERATION_EXECUTING, ST_OPERATION_IN_DOUBT};
    struct freeing *f = arg;
    f->is_found = false;
    enum st_code code = st_head_read(rules, &f->head);
    for (size_t i = 0; code == ST_OK && i < sizeof unfinished / sizeof *unfinished; i++)
        code = st_operation_each(rules, unfinished[i], ST_STR(""), match_run, f);
    *holds = f->is_found;
    return code;
}

/* One entry has both commands, so that no caller sees a doubt between them. */
static bool free_key(strata *s, uint64_t run, uint64_t token)
{
    struct st_ledger_result results[2];
    struct freeing f = {.run = run, .token = token};
    f.entry[0] = (struct st_command){.kind = ST_CMD_LAPSE};
    f.entry[1] = (struct st_command){
        .kind = ST_CMD_SETTLE,
        .outcome = ST_OUTCOME_RETRY,
        .person = ST_STR("strata once"),
        .evidence = ST_STR("an earlier attempt gave up before it started the command"),
        .quiescent = true,
    };
    if (st_ledger_submit_all_if(s->ledger, find_grant, &f, f.entry, 2, results) != ST_OK)
        return false;
    if (f.is_found)
        return true;

    /* The grant may not be here yet, or may still be under way. */
    return st_ledger_barrier(s->ledger) == ST_OK &&
           st_ledger_submit_all_if(s->ledger, find_grant, &f, f.entry, 2, results) == ST_OK &&
           (run != 0 || f.is_found);
}

bool st_unstarted_free(strata *s, uint64_t token)
{
    return free_key(s, 0, token);
}

enum st_unstarted_outcome st_unstarted_send(strata *s)
{
    uint64_t run = st_ledger_unstarted_find(s->ledger);
    if (run == 0 || s->log.read_only)
        return ST_UNSTARTED_NONE;

    ST_TRACE("once: an attempt gave up before it started its command, so its grant is ended");
    struct st_untagged untagged = st_untagged_begin(s);
    while (run != 0 && free_key(s, run, 0) && st_ledger_unstarted_forget(s->ledger, run))
        run = st_ledger_unstarted_find(s->ledger);
    st_untagged_end(&untagged);
    return run == 0 ? ST_UNSTARTED_SENT : ST_UNSTARTED_LEFT;
}

/* --- giving_up.h ------------------------------------------------------------------------------ */

bool st_attempt_give_up(strata *s)
{
    return s->unstarted_run != 0 && st_ledger_unstarted_note(s->ledger, s->unstarted_run);
}

void st_attempt_will_start(strata *s)
{
    if (s != NULL)
        s->unstarted_run = 0;
}

void st_attempt_return_key(strata *s, int executor)
{
    if (executor >= 0 && st_attempt_give_up(s))
        st_ledger_run_end(s->ledger, s->unstarted_run, executor);
    (void)st_unstarted_send(s);
}
