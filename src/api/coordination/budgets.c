/* budgets.c - setting and listing budgets. The rules are in engine/strong/rules/budget.h. */
#include "api/coordination/spending.h"
#include "engine/strong/rules/glob.h"

_Static_assert(sizeof(strata_decimal) == ST_AMOUNT_SIZE, "the API repeats it");

bool strata_amount_parse(const char *text, uint64_t *amount)
{
    return st_amount_parse(st_str_of(text), amount);
}

strata_decimal strata_amount_text(uint64_t amount)
{
    char digits[ST_AMOUNT_SIZE];
    strata_decimal out;
    strcpy(out.text, st_amount_text(amount, digits));
    return out;
}

const char *strata_period_name(int per)
{
    return per >= STRATA_PER_TOTAL && per <= STRATA_PER_YEAR ? st_per_names[per - STRATA_PER_TOTAL]
                                                             : "";
}

int st_budget_unknown(strata *s, const char *name)
{
    st_lib_fail(s, ST_NOT_FOUND, "there is no budget '%.80s'", name);
    st_lib_hint(s, "`strata budget` lists them");
    st_lib_recommend(s, "budget");
    return ST_NOT_FOUND;
}

/* --- changing --------------------------------------------------------------------------------- */

static int check_change(strata *s, const strata_budget_change *x)
{
    const char *pattern = x->tasks != NULL ? x->tasks : x->agents;
    struct st_str unit = st_str_of(x->unit);
    if (st_agent_check(st_str_of(x->budget)) != ST_OK)
        return st_lib_fail(
            s, ST_INVALID,
            "a budget's name has 1 to %d letters, digits, dots, underscores and dashes",
            ST_BUDGET_WORD_SIZE_MAX);
    if (x->tasks != NULL && x->agents != NULL)
        return st_lib_fail(s, ST_USAGE, "a limit is for agents or for tasks, not for both");
    if (pattern == NULL && x->each)
        return st_lib_fail(s, ST_USAGE, "--each needs a pattern of agents or tasks");
    if (pattern != NULL && x->sets_ask_above)
        return st_lib_fail(
            s, ST_USAGE,
            "the approval threshold (--ask-above) can be set only for the whole budget");
    if (pattern != NULL &&
        (strlen(pattern) > ST_BUDGET_WORD_SIZE_MAX || st_glob_check(st_str_of(pattern)) != ST_OK))
        return st_lib_fail(s, ST_INVALID,
                           "'%.80s' is neither a name nor a pattern such as claude-*", pattern);
    if (x->unit != NULL && (unit.n > ST_BUDGET_WORD_SIZE_MAX || st_name_check(unit) != ST_OK))
        return st_lib_fail(s, ST_INVALID, "a unit is a name of 1 to %d bytes, such as EUR",
                           ST_BUDGET_WORD_SIZE_MAX);
    return STRATA_OK;
}

/* Completes a command from the change, and from what is set now. It borrows from both. */
static void fill_set(strata *s, const strata_budget_change *x, const struct st_budget *b,
                     struct st_command *c)
{
    size_t i = st_limit_find(b, c);
    uint64_t ask_above = x->sets_ask_above ? x->ask_above : b->ask_above;
    enum st_per usual = x->tasks != NULL ? ST_PER_TOTAL : b->limits[0].per;
    c->kind = ST_CMD_BUDGET_SET;
    c->amount = x->amount;
    c->unit = st_str_of(x->unit != NULL ? x->unit : b->unit);
    c->per = x->per != 0    ? (enum st_per)(x->per - STRATA_PER_TOTAL)
             : i < b->count ? b->limits[i].per
                            : usual;
    c->each = x->each || (i < b->count && b->limits[i].each);
    c->needs_approval = ask_above != STRATA_AMOUNT_NONE;
    c->ask_above = c->needs_approval ? ask_above : 0;
    c->forced = x->resets_time;
    c->deadline = st_lib_deadline(s, 0);
}

static int submit_change(strata *s, struct st_command *c)
{
    struct st_ledger_result result;
    int code = st_lib_ledger_code(s, st_ledger_check_clock(s->ledger));
    if (code == STRATA_OK)
        code = st_lib_submit(s, c, 1, &result);
    if (code != STRATA_OK || result.verdict == ST_VERDICT_DONE)
        return code;
    switch (result.verdict) {
    case ST_VERDICT_PERSON:
        st_lib_fail(s, ST_DENIED, "only an operator can raise the limits of budget %s", c->key.p);
        return st_lib_hint(
            s, "nothing was changed; an operator can do it at a terminal, or in the dashboard");
    case ST_VERDICT_MISMATCH:
        return st_lib_fail(s, ST_CONFLICT, "budget %s has spends in another unit; use a new budget",
                           c->key.p);
    case ST_VERDICT_STALE:
        return st_lib_fail(s, ST_CONFLICT,
                           "budget %s is not frozen, so there is nothing to confirm", c->key.p);
    case ST_VERDICT_INVALID:
        return st_lib_fail(s, ST_LIMIT, "a budget has at most %d limits; use a pattern",
                           ST_BUDGET_LIMITS_MAX);
    default:
        return c->task.n + c->agents.n == 0
                   ? st_budget_unknown(s, c->key.p)
                   : st_lib_fail(
                         s, ST_NOT_FOUND,
                         "budget %s has no such limit; `strata budget show` lists its limits",
                         c->key.p);
    }
}

int strata_budget_set(strata *s, const strata_budget_change *change)
{
    ST_ENTER(s);
    struct st_budget b;
    struct st_command c = {.kind = ST_CMD_BUDGET_REMOVE,
                           .key = st_str_of(change->budget),
                           .agents = st_str_of(change->agents),
                           .task = st_str_of(change->tasks),
                           .person = st_str_of(change->person)};
    int code = check_change(s, change);
    if (code == STRATA_OK)
        code = st_lib_ledger_open_writable(s);
    if (code == STRATA_OK)
        code = st_lib_confirm(s);
    if (code == STRATA_OK)
        code = st_lib_ledger_begin(s);
    if (code != STRATA_OK)
        return code;
    code = st_lib_ledger_end(s, st_budget_read(st_ledger_rules(s->ledger), c.key, &b));
    if (code != STRATA_OK && code != STRATA_NOT_FOUND)
        return code;
    if (b.count == 0 && c.task.n + c.agents.n > 0) {
        st_budget_unknown(s, change->budget);
        return st_lib_hint(s, "set the whole budget first, then its limits for agents and tasks");
    }
    if (change->amount != STRATA_AMOUNT_NONE)
        fill_set(s, change, &b, &c);
    if (c.kind == ST_CMD_BUDGET_SET && c.unit.n == 0)
        return st_lib_fail(s, ST_USAGE, "a new budget needs a unit, such as EUR or requests");
    return submit_change(s, &c);
}

int strata_budget_confirm(strata *s, const char *budget, uint64_t lost, const char *person)
{
    ST_ENTER(s);
    int code = st_lib_ledger_open_for(s, "budget's name", budget);
    if (code != STRATA_OK)
        return code;
    struct st_command c = {.kind = ST_CMD_BUDGET_CONFIRM,
                           .key = st_str_of(budget),
                           .amount = lost,
                           .person = st_str_of(person),
                           .deadline = st_lib_deadline(s, 0)};
    return submit_change(s, &c);
}

/* --- listing ---------------------------------------------------------------------------------- */

struct budget_listing {
    strata *s;
    int (*visit)(void *arg, const strata_budget *b);
    void *arg;
    int result;
    bool clock_differs; /* from those of the other machines of a cluster */
};

static enum st_code visit_budget(void *arg, const struct st_budget *b)
{
    struct budget_listing *l = arg;
    struct st_rules *rules = st_ledger_rules(l->s->ledger);
    uint64_t now_ms = l->s->log.env->wall_ms(l->s->log.env->ctx);
    struct st_head head;
    struct st_sums sums;
    enum st_code code = st_head_read(rules, &head);
    struct st_command now = {.time_ms = now_ms, .deadline = st_lib_deadline(l->s, 0)};
    bool clock_jumped = st_budget_clock_jumped(b, &now);
    now_ms = now_ms > b->time_ms ? now_ms : b->time_ms;
    for (size_t i = 0; i < b->count && code == ST_OK && l->result == 0; i++) {
        const struct st_limit *limit = &b->limits[i];
        struct st_period period = st_period_of(limit->per, now_ms);
        code = st_sums_highest(rules, b, i, now_ms, &sums);
        uint64_t left = st_limit_left(limit, sums);
        strata_budget out = {
            .name = b->name,
            .unit = b->unit,
            .agents = limit->of_tasks ? "" : limit->pattern,
            .tasks = limit->of_tasks ? limit->pattern : "",
            .each = limit->each,
            .frozen = st_budget_is_frozen(&head, b),
            .low = !limit->each && limit->amount > 0 && left <= limit->amount / 5,
            .per = (int)limit->per + STRATA_PER_TOTAL,
            .limit = limit->amount,
            .spent = sums.spent,
            .set_aside = sums.set_aside,
            .left = left,
            .ask_above = b->ask_above,
            .since_ms = period.start_ms,
            .renewed_ms = period.end_ms,
            .time_ms = b->time_ms,
            .wrong_clock = limit->per != ST_PER_TOTAL && (clock_jumped || l->clock_differs),
        };
        if (code == ST_OK)
            l->result = l->visit(l->arg, &out);
    }
    return code;
}

int strata_budget_each(strata *s, const char *budget,
                       int (*visit)(void *arg, const strata_budget *b), void *arg)
{
    ST_ENTER(s);
    struct budget_listing l = {.s = s, .visit = visit, .arg = arg};
    struct st_budget b;
    int code = st_lib_ledger_open(s);
    if (code != STRATA_OK)
        return code;

    l.clock_differs = st_ledger_check_clock(s->ledger) != ST_OK;
    code = st_lib_ledger_begin(s);
    if (code != STRATA_OK)
        return code;
    struct st_rules *rules = st_ledger_rules(s->ledger);
    enum st_code got = budget != NULL ? st_budget_read(rules, st_str_of(budget), &b)
                                      : st_budget_each(rules, visit_budget, &l);
    code = st_lib_ledger_end(s, budget != NULL && got == ST_OK ? visit_budget(&l, &b) : got);
    if (code == STRATA_NOT_FOUND && budget != NULL)
        return st_budget_unknown(s, budget);
    return code == STRATA_OK && l.result < 0 ? l.result : code;
}
