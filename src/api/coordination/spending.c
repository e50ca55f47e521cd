/* spending.c - whether a spend fits, what it really cost, and the lines of a budget. */
#include "api/coordination/spending.h"

#include "api/coordination/operations.h"
#include "api/internal/budget_left.h"
#include "base/pure/date.h"

struct st_command st_spend_command(strata *s, const strata_op_request *r, const char *task)
{
    return (struct st_command){.kind = ST_CMD_SET_ASIDE,
                               .key = st_str_of(r->key),
                               .budget = st_str_of(r->budget),
                               .amount = r->amount,
                               .up_to = r->up_to,
                               .task = st_str_of(task),
                               .agent = st_str_of(s->agent),
                               .time_ms = s->log.env->wall_ms(s->log.env->ctx),
                               .deadline = st_lib_deadline(s, 0)};
}

/* --- refusals --------------------------------------------------------------------------------- */

static int too_little(strata *s, const struct st_budget *b, const struct st_budget_room *room)
{
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    const struct st_limit *limit = &b->limits[room->index];
    uint64_t end_ms = st_period_of(limit->per, room->line.time_ms).end_ms;
    struct st_date day = st_date_of((int64_t)(end_ms / ST_DAY_MS));
    st_buf_printf(&text, "budget %s has %s of %s %s left", b->name,
                  strata_amount_text(st_limit_left(limit, room->sums)).text,
                  strata_amount_text(limit->amount).text, b->unit);
    if (room->index > 0)
        st_buf_printf(&text, " for %s %s", limit->of_tasks ? "task" : "agent",
                      !limit->each      ? limit->pattern
                      : limit->of_tasks ? room->line.task
                                        : room->line.agent);
    if (room->line.asked > 0)
        st_buf_printf(&text, ", not %s", strata_amount_text(room->line.asked).text);
    if (room->sums.set_aside > 0)
        st_buf_printf(&text, " (%s set aside)", strata_amount_text(room->sums.set_aside).text);
    if (end_ms != 0)
        st_buf_printf(&text, "; it is renewed on %d-%02d-%02d at 00:00 UTC", (int)day.year,
                      (int)day.month, (int)day.day);
    if (text.failed)
        return st_lib_no_memory(s);
    st_lib_fail(s, ST_DENIED, "%.*s%s", (int)text.n, text.p,
                end_ms != 0 ? "" : "; it is not renewed");
    return st_lib_hint(
        s, "it did not run; do not pay in another way. Only an operator can raise the limit");
}

static int refusal(strata *s, const struct st_budget *b, const struct st_budget_room *room)
{
    switch (room->is) {
    case ST_ROOM_NO_BUDGET:
        return st_budget_unknown(s, b->name);
    case ST_ROOM_FROZEN:
        st_lib_fail(s, ST_DENIED,
                    "budget %s is frozen: after a forced move or a restore, spends may be missing",
                    b->name);
        return st_lib_hint(s, "it did not run. An operator has been asked; go on with other work");
    case ST_ROOM_WRONG_CLOCK:
        st_lib_fail(s, ST_DENIED,
                    "budget %s cannot tell its period: the clock has jumped ahead, or differs from "
                    "those of the other machines",
                    b->name);
        st_lib_hint_format(s,
                           "it did not run. An operator must correct the clock or, if it is right, "
                           "run `strata budget confirm %s --lost 0`",
                           b->name);
        return st_lib_recommend(s, "budget confirm");
    case ST_ROOM_SHORT:
        return too_little(s, b, room);
    default:
        return STRATA_OK;
    }
}

/* --- checking --------------------------------------------------------------------------------- */

struct spend_check {
    strata *s;
    struct st_budget_room room;
    struct st_request lapses;
};

/* If a process died between its grant and its start, its amount is still set aside. */
static enum st_code add_lapse(void *arg, const struct st_operation *o)
{
    struct spend_check *x = arg;
    struct st_command c = {.kind = ST_CMD_LAPSE, .key = o->key, .token = o->token};
    if (o->run == 0 || st_operation_run(x->s, o) != ST_RUN_ENDED)
        return ST_OK;
    if (!st_lib_keep(x->s, &c.key))
        return ST_NO_MEMORY;
    st_request_add(&x->lapses, c);
    return x->lapses.count == ST_REQUEST_COMMANDS_MAX ? ST_SCAN_STOP : ST_OK;
}

static int look(struct spend_check *x, const struct st_command *c, struct st_budget *b)
{
    struct st_ledger *ledger = x->s->ledger;
    struct st_head head;
    bool wrong_clock = st_ledger_check_clock(ledger) != ST_OK;
    int code = st_lib_ledger_code(x->s, st_ledger_begin_at_hand(ledger));
    if (code != STRATA_OK)
        return code;
    struct st_rules *rules = st_ledger_rules(ledger);
    x->lapses.count = 0;
    x->room.is = ST_ROOM_ENOUGH;
    enum st_code got = st_spend_read(rules, c->key, b, &x->room.line);
    bool has_amount = got == ST_OK && x->room.line.state == ST_SPEND_SET_ASIDE;
    if (got == ST_OK || got == ST_NOT_FOUND)
        got = st_budget_read(rules, c->budget, b);
    if (got == ST_OK || got == ST_NOT_FOUND)
        got = st_head_read(rules, &head);
    if (got == ST_OK && !has_amount)
        got = st_budget_room(rules, &head, b, c, wrong_clock, &x->room);
    if (got == ST_OK)
        got = st_operation_each(rules, ST_OPERATION_GRANTED, ST_STR(""), add_lapse, x);
    return st_lib_ledger_end(x->s, got);
}

static int check(strata *s, struct st_command c, struct st_budget *out, struct st_budget_left *left)
{
    struct spend_check x = {.s = s};
    int code = look(&x, &c, out);
    if (code == STRATA_OK && x.lapses.count > 0) {
        code = st_request_submit(s, &x.lapses);
        code = code == STRATA_OK ? look(&x, &c, out) : code;
    }
    *left = (struct st_budget_left){x.room.left, x.room.unspent};
    return code == STRATA_OK ? refusal(s, out, &x.room) : code;
}

int st_spend_check(strata *s, struct st_command c, struct st_budget *out)
{
    return check(s, c, out, &(struct st_budget_left){0});
}

int st_spend_refused(strata *s, struct st_command c, enum st_verdict verdict)
{
    struct st_budget b;
    if (verdict == ST_VERDICT_PERSON) {
        st_lib_fail(s, ST_DENIED, "this amount now needs approval, but %s was requested without it",
                    c.key.p);
        return st_lib_hint(s, "it did not run; ask an operator");
    }
    int code = st_spend_check(s, c, &b);
    return code != STRATA_OK
               ? code
               : st_lib_fail(s, ST_TIMEOUT,
                             "budget %s had too little just now; ask again with the same key",
                             c.budget.p);
}

int strata_budget_check(strata *s, const char *budget, uint64_t amount, const char *task)
{
    ST_ENTER(s);
    return st_budget_check(s, budget, amount, task, &(struct st_budget_left){0});
}

int st_budget_check(strata *s, const char *budget, uint64_t amount, const char *task,
                    struct st_budget_left *left)
{
    ST_ENTER(s);
    const strata_op_request r = {.budget = budget, .amount = amount};
    struct st_budget b;
    int code = st_lib_ledger_open_for(s, "budget's name", budget);
    if (code == STRATA_OK)
        code = st_lib_confirm(s);
    return code == STRATA_OK ? check(s, st_spend_command(s, &r, task), &b, left) : code;
}

/* --- settling --------------------------------------------------------------------------------- */

int strata_spend_settle(strata *s, const char *key, uint64_t cost, const char *person)
{
    ST_ENTER(s);
    struct st_ledger_result result;
    struct st_command c = {.kind = ST_CMD_SPEND_SETTLE,
                           .key = st_str_of(key),
                           .up_to = cost == STRATA_AMOUNT_NONE,
                           .amount = cost == STRATA_AMOUNT_NONE ? 0 : cost,
                           .person = st_str_of(person)};
    int code = st_lib_ledger_open_for(s, "key", key);
    if (code == STRATA_OK)
        code = st_lib_submit(s, &c, 1, &result);
    if (code != STRATA_OK || result.verdict == ST_VERDICT_DONE || result.verdict == ST_VERDICT_SAME)
        return code;
    if (result.verdict == ST_VERDICT_PERSON)
        return st_lib_fail(s, ST_DENIED,
                           "the cost of %s is already recorded; only an operator can correct it",
                           key);
    st_lib_fail(s, ST_NOT_FOUND, "nothing is spent or set aside under the key %s", key);
    st_lib_hint(s, "`strata budget` lists the budgets, and `strata budget show` the keys of one");
    return st_lib_recommend(s, "budget");
}

/* --- lines ------------------------------------------------------------------------------------ */

struct spend_listing {
    strata_spend_visit *visit;
    void *arg;
    int result;
};

static enum st_code visit_line(void *arg, const struct st_budget *b, const struct st_spend *line)
{
    struct spend_listing *l = arg;
    struct st_sums sums = st_spend_sums(line);
    strata_spend out = {
        .budget = b->name,
        .unit = b->unit,
        .key = line->key,
        .agent = line->agent,
        .task = line->task,
        .state = (int)line->state,
        .up_to = line->known == ST_COST_UP_TO,
        .number = line->number,
        .time_ms = line->time_ms,
        .asked = line->asked,
        .spent = sums.spent,
        .set_aside = sums.set_aside,
    };
    l->result = l->visit(l->arg, &out);
    return l->result != 0 ? ST_SCAN_STOP : ST_OK;
}

static int end_listing(strata *s, enum st_code got, const struct spend_listing *l)
{
    int code = st_lib_ledger_end(s, got == ST_SCAN_STOP ? ST_OK : got);
    return code == STRATA_OK && l->result < 0 ? l->result : code;
}

int strata_spend_each(strata *s, const char *budget, strata_spend_visit *visit, void *arg)
{
    ST_ENTER(s);
    struct spend_listing l = {visit, arg, 0};
    struct st_budget b;
    int code = st_lib_ledger_read(s);
    if (code != STRATA_OK)
        return code;
    struct st_rules *rules = st_ledger_rules(s->ledger);
    enum st_code got = st_budget_read(rules, st_str_of(budget), &b);
    code = end_listing(s, got == ST_OK ? st_spend_each(rules, &b, visit_line, &l) : got, &l);
    return got == ST_NOT_FOUND ? st_budget_unknown(s, b.name) : code;
}

int strata_spend_each_unsettled(strata *s, strata_spend_visit *visit, void *arg)
{
    ST_ENTER(s);
    struct spend_listing l = {visit, arg, 0};
    int code = st_lib_ledger_read(s);
    return code == STRATA_OK
               ? end_listing(s, st_spend_each_unsettled(st_ledger_rules(s->ledger), visit_line, &l),
                             &l)
               : code;
}

int strata_spend_get(strata *s, const char *key, strata_spend_visit *visit, void *arg)
{
    ST_ENTER(s);
    struct spend_listing l = {visit, arg, 0};
    struct st_budget b;
    struct st_spend line;
    int code = st_lib_ledger_read(s);
    if (code != STRATA_OK)
        return code;
    enum st_code got = st_spend_read(st_ledger_rules(s->ledger), st_str_of(key), &b, &line);
    code = end_listing(s, got == ST_OK ? visit_line(&l, &b, &line) : got, &l);
    return got == ST_NOT_FOUND
               ? st_lib_fail(
                     s, got,
                     "no spend has the key %s; `strata budget show` lists the keys of a budget",
                     key)
               : code;
}
