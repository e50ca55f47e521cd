/*
 * budget_rules.c - the rules of budget.h.
 *
 * Invariant: each row of sums equals the sum of its lines. Only store() and recount() write either.
 */
#include "engine/strong/rules/budget.h"
#include "engine/strong/rules/glob.h"

/* The wall clock may gain this much on the boot clock: a paused virtual machine stops only the latter. */
#define CLOCK_GAIN_MS_MAX (7 * ST_DAY_MS)
/* Costs above their amounts could add up without end. A sum stops here, far above any limit. */
#define SUM_MAX (8 * ST_AMOUNT_MAX)

static enum st_code answer(struct st_ledger_result *out, enum st_verdict verdict)
{
    out->verdict = verdict;
    return ST_OK;
}

/* --- sums ------------------------------------------------------------------------------------- */

struct st_sums st_spend_sums(const struct st_spend *line)
{
    if (line->state == ST_SPEND_SPENT)
        return (struct st_sums){.spent = line->cost};
    if (line->state == ST_SPEND_RETURNED)
        return (struct st_sums){0};
    return (struct st_sums){.set_aside = line->cost > line->asked ? line->cost : line->asked};
}

uint64_t st_limit_left(const struct st_limit *limit, struct st_sums sums)
{
    uint64_t used = sums.spent + sums.set_aside;
    return used < limit->amount ? limit->amount - used : 0;
}

static bool applies(const struct st_limit *limit, const struct st_spend *line)
{
    const char *agent = line->agent[0] != '\0' ? line->agent : "-";
    return limit->pattern[0] == '\0' ||
           st_glob_match(st_str_of(limit->pattern),
                         st_str_of(limit->of_tasks ? line->task : agent));
}

static uint64_t changed(uint64_t sum, uint64_t from, uint64_t to)
{
    return sum >= SUM_MAX ? sum : sum - from + to;
}

/* `was`: what the sums have of this line so far. */
static enum st_code count(struct st_rules *l, const struct st_budget *b,
                          const struct st_spend *line, struct st_sums was)
{
    struct st_sums is = st_spend_sums(line), sums;
    enum st_code code = ST_OK;
    bool lost = line->key[0] == '\0'; /* from budget-confirm: it counts only for the whole */
    for (size_t i = 0; i < b->count && code == ST_OK; i++) {
        if (lost ? i > 0 : !applies(&b->limits[i], line))
            continue;
        code = st_sums_read(l, b, i, line, &sums);
        sums.spent = changed(sums.spent, was.spent, is.spent);
        sums.set_aside = changed(sums.set_aside, was.set_aside, is.set_aside);
        if (code == ST_OK)
            code = st_sums_write(l, b, i, line, sums);
    }
    return code;
}

static enum st_code store(struct st_rules *l, const struct st_budget *b,
                          const struct st_spend *line, struct st_sums was)
{
    enum st_code code = st_spend_write(l, b, line, line->key[0] != '\0');
    return code == ST_OK ? count(l, b, line, was) : code;
}

static enum st_code move(struct st_rules *l, const struct st_budget *b, struct st_spend *line,
                         enum st_spend_state state)
{
    struct st_sums was = st_spend_sums(line);
    line->state = state;
    return store(l, b, line, was);
}

static enum st_code add_line(struct st_rules *l, struct st_budget *b, struct st_spend *line)
{
    line->number = ++b->lines;
    enum st_code code = st_budget_write(l, b);
    return code == ST_OK ? store(l, b, line, (struct st_sums){0}) : code;
}

/* --- time ------------------------------------------------------------------------------------- */

static void advance(struct st_budget *b, const struct st_command *c)
{
    if (c->time_ms < b->time_ms && !c->forced)
        return;
    b->time_ms = c->time_ms;
    b->clock = c->deadline.clock;
    b->clock_ns = c->deadline.ns;
}

bool st_budget_clock_jumped(const struct st_budget *b, const struct st_command *c)
{
    if (b->clock == 0 || b->clock != c->deadline.clock)
        return false;
    uint64_t passed_ms =
        c->deadline.ns > b->clock_ns ? (c->deadline.ns - b->clock_ns) / 1000000 : 0;
    return c->time_ms > b->time_ms + passed_ms + CLOCK_GAIN_MS_MAX;
}

/* --- spending --------------------------------------------------------------------------------- */

bool st_budget_is_frozen(const struct st_head *h, const struct st_budget *b)
{
    uint64_t last_forced = h->copies >> ST_TOKEN_NUMBER_BITS;
    return b->generation < last_forced;
}

enum st_code st_budget_room(struct st_rules *l, const struct st_head *h, const struct st_budget *b,
                            const struct st_command *c, bool wrong_clock,
                            struct st_budget_room *out)
{
    struct st_spend *line = &out->line;
    wrong_clock = wrong_clock || st_budget_clock_jumped(b, c);
    *line = (struct st_spend){.known = c->up_to ? ST_COST_UP_TO : ST_COST_FIXED,
                              .asked = c->amount,
                              .cost = c->amount,
                              .time_ms =
                                  wrong_clock || c->time_ms < b->time_ms ? b->time_ms : c->time_ms};
    st_budget_text(line->key, sizeof line->key, c->key);
    st_budget_text(line->agent, sizeof line->agent, c->agent);
    st_budget_text(line->task, sizeof line->task, c->task);
    out->is = b->count == 0               ? ST_ROOM_NO_BUDGET
              : st_budget_is_frozen(h, b) ? ST_ROOM_FROZEN
                                          : ST_ROOM_ENOUGH;
    out->left = out->unspent = ST_AMOUNT_MAX;
    enum st_code code = ST_OK;
    for (size_t i = 0; i < b->count && code == ST_OK && out->is == ST_ROOM_ENOUGH; i++) {
        if (!applies(&b->limits[i], line))
            continue;
        out->index = i;
        code = st_sums_read(l, b, i, line, &out->sums);
        uint64_t left = st_limit_left(&b->limits[i], out->sums);
        uint64_t unspent = st_limit_left(&b->limits[i], (struct st_sums){.spent = out->sums.spent});
        out->left = left < out->left ? left : out->left;
        if (!b->limits[i].each && unspent < out->unspent)
            out->unspent = unspent;
        if (wrong_clock && b->limits[i].per != ST_PER_TOTAL)
            out->is = ST_ROOM_WRONG_CLOCK;
        else if (left == 0 || c->amount > left)
            out->is = ST_ROOM_SHORT;
    }

    ST_ASSERT(line->time_ms >= b->time_ms);
    ST_ASSERT(out->is != ST_ROOM_SHORT || out->index < b->count);
    ST_ASSERT(out->is != ST_ROOM_ENOUGH || out->left > 0);
    return code;
}

/* Only the last line of a key can be settled. So an earlier one costs its whole amount. */
static enum st_code close_earlier(struct st_rules *l, struct st_str key)
{
    struct st_budget b;
    struct st_spend line;
    enum st_code code = st_spend_read(l, key, &b, &line);
    if (code == ST_OK && line.state == ST_SPEND_UNSETTLED)
        code = move(l, &b, &line, ST_SPEND_SPENT);
    return code == ST_NOT_FOUND ? ST_OK : code;
}

static enum st_code set_aside(struct st_rules *l, const struct st_head *h, struct st_budget *b,
                              const struct st_command *c, struct st_ledger_result *out)
{
    struct st_operation o;
    struct st_budget earlier;
    struct st_budget_room room;
    enum st_code code = st_operation_read(l, c->key, &o);
    if (code != ST_OK || o.state != ST_OPERATION_GRANTED || o.token != l->granted)
        return code == ST_OK || code == ST_NOT_FOUND ? answer(out, ST_VERDICT_SKIPPED) : code;
    if (memcmp(o.parameters, c->parameters, sizeof o.parameters) != 0)
        return answer(out, ST_VERDICT_MISMATCH);
    code = st_spend_read(l, c->key, &earlier, &room.line);
    if (code == ST_OK && room.line.state == ST_SPEND_SET_ASIDE)
        return answer(out, ST_VERDICT_SAME);
    if (code == ST_OK || code == ST_NOT_FOUND)
        code = st_budget_room(l, h, b, c, l->wrong_clock, &room);
    if (code != ST_OK || room.is != ST_ROOM_ENOUGH)
        return code == ST_OK ? answer(out, ST_VERDICT_REFUSED) : code;
    if (c->amount > b->ask_above && !o.approved)
        return answer(out, ST_VERDICT_PERSON);
    out->verdict = ST_VERDICT_DONE;
    if (room.line.time_ms == c->time_ms)
        advance(b, c);
    code = close_earlier(l, c->key);
    return code == ST_OK ? add_line(l, b, &room.line) : code;
}

enum st_code st_spend_follow(struct st_rules *l, const struct st_operation *o)
{
    struct st_budget b;
    struct st_spend line;
    bool over = o->open == 0 && o->state != ST_OPERATION_GRANTED;
    enum st_code code = over ? st_spend_read(l, o->key, &b, &line) : ST_NOT_FOUND;
    if (code != ST_OK || line.state != ST_SPEND_SET_ASIDE)
        return code == ST_NOT_FOUND ? ST_OK : code;
    if (o->state != ST_OPERATION_COMMITTED)
        return move(l, &b, &line, ST_SPEND_RETURNED);
    bool known = line.known == ST_COST_FIXED || line.known == ST_COST_REPORTED;
    return move(l, &b, &line, known ? ST_SPEND_SPENT : ST_SPEND_UNSETTLED);
}

static enum st_code settle(struct st_rules *l, const struct st_command *c,
                           struct st_ledger_result *out)
{
    struct st_budget b;
    struct st_spend line;
    enum st_code code = st_spend_read(l, c->key, &b, &line);
    if (code != ST_OK || line.state == ST_SPEND_RETURNED)
        return code == ST_OK || code == ST_NOT_FOUND ? answer(out, ST_VERDICT_REFUSED) : code;
    struct st_sums was = st_spend_sums(&line);
    bool final = line.state == ST_SPEND_SPENT || line.known == ST_COST_REPORTED;
    if (c->up_to ? final || line.known != ST_COST_FIXED : final && line.cost == c->amount)
        return answer(out, ST_VERDICT_SAME);
    if (final && c->person.n == 0)
        return answer(out, ST_VERDICT_PERSON);
    out->verdict = ST_VERDICT_DONE;
    line.known = c->up_to ? ST_COST_UNKNOWN : ST_COST_REPORTED;
    line.cost = c->up_to ? line.cost : c->amount;
    if (line.state == ST_SPEND_UNSETTLED)
        line.state = ST_SPEND_SPENT;
    return store(l, &b, &line, was);
}

/* --- limits ----------------------------------------------------------------------------------- */

static enum st_code recount_line(void *l, const struct st_budget *b, const struct st_spend *old)
{
    struct st_spend line = *old;
    enum st_code code = ST_OK;
    if (line.time_ms > b->time_ms) {
        line.time_ms = b->time_ms;
        code = st_spend_write(l, b, &line, false);
    }
    return code == ST_OK ? count(l, b, &line, (struct st_sums){0}) : code;
}

/* A limit also counts what was spent before it was set. */
static enum st_code recount(struct st_rules *l, const struct st_budget *b)
{
    enum st_code code = st_budget_write(l, b);
    if (code == ST_OK)
        code = st_sums_clear(l, b);
    return code == ST_OK ? st_spend_each(l, b, recount_line, l) : code;
}

static struct st_str pattern_of(const struct st_command *c)
{
    return c->task.n > 0 ? c->task : c->agents;
}

size_t st_limit_find(const struct st_budget *b, const struct st_command *c)
{
    size_t i = 0;
    while (i < b->count && (b->limits[i].of_tasks != (c->task.n > 0) ||
                            !st_str_equal(st_str_of(b->limits[i].pattern), pattern_of(c))))
        i++;
    return i;
}

static enum st_code set(struct st_rules *l, const struct st_head *h, struct st_budget *b,
                        const struct st_command *c, struct st_ledger_result *out)
{
    size_t i = st_limit_find(b, c);
    uint64_t ask_above = c->needs_approval ? c->ask_above : UINT64_MAX;
    if (i == ST_BUDGET_LIMITS_MAX || pattern_of(c).n > ST_BUDGET_WORD_SIZE_MAX ||
        c->unit.n > ST_BUDGET_WORD_SIZE_MAX || c->key.n > ST_BUDGET_WORD_SIZE_MAX)
        return answer(out, ST_VERDICT_INVALID);
    if (i == 0 && (pattern_of(c).n > 0 || c->each))
        return answer(out, ST_VERDICT_REFUSED);
    struct st_limit *limit = &b->limits[i];
    bool is_new = b->unit[0] == '\0', same_unit = st_str_equal(c->unit, st_str_of(b->unit));
    bool same_sums = i < b->count && c->per == limit->per && c->each == limit->each && !c->forced;
    bool stricter = b->count > 0 && same_unit && ask_above <= b->ask_above && !c->forced &&
                    (i == b->count || (same_sums && c->amount <= limit->amount));
    if (!same_unit && b->lines > 0)
        return answer(out, ST_VERDICT_MISMATCH);
    if (!is_new && !stricter && c->person.n == 0)
        return answer(out, ST_VERDICT_PERSON);
    out->verdict = ST_VERDICT_DONE;
    if (is_new)
        b->generation = h->generation;
    if (is_new || c->person.n > 0)
        advance(b, c);
    *limit = (struct st_limit){
        .of_tasks = c->task.n > 0, .each = c->each, .per = c->per, .amount = c->amount};
    st_budget_text(limit->pattern, sizeof limit->pattern, pattern_of(c));
    st_budget_text(b->unit, sizeof b->unit, c->unit);
    b->ask_above = ask_above;
    b->count += i == b->count;
    return same_sums ? st_budget_write(l, b) : recount(l, b);
}

static enum st_code remove_limit(struct st_rules *l, struct st_budget *b, size_t i)
{
    b->count = i == 0 ? 0 : b->count - 1;
    memmove(b->limits + i, b->limits + i + 1, (b->count - i) * sizeof *b->limits);
    return recount(l, b);
}

static enum st_code confirm(struct st_rules *l, const struct st_head *h, struct st_budget *b,
                            const struct st_command *c)
{
    b->generation = h->generation;
    advance(b, c);
    struct st_spend line = {
        .state = ST_SPEND_SPENT, .time_ms = b->time_ms, .asked = c->amount, .cost = c->amount};
    st_budget_text(line.agent, sizeof line.agent, c->person);
    return c->amount > 0 ? add_line(l, b, &line) : st_budget_write(l, b);
}

enum st_code st_budget_apply(struct st_rules *l, const struct st_head *h,
                             const struct st_command *c, struct st_ledger_result *out)
{
    struct st_budget b;
    if (c->kind == ST_CMD_SPEND_SETTLE)
        return settle(l, c, out);
    enum st_code code = st_budget_read(l, c->kind == ST_CMD_SET_ASIDE ? c->budget : c->key, &b);
    if (code != ST_OK && code != ST_NOT_FOUND)
        return code;
    if (c->kind == ST_CMD_SET_ASIDE)
        return set_aside(l, h, &b, c, out);
    if (c->kind == ST_CMD_BUDGET_SET)
        return set(l, h, &b, c, out);
    size_t i = st_limit_find(&b, c);
    if (i == b.count || c->person.n == 0)
        return answer(out, i == b.count ? ST_VERDICT_REFUSED : ST_VERDICT_PERSON);
    /* A repeat must not count the lost amount twice. A budget that was lost whole has no lines. */
    if (c->kind == ST_CMD_BUDGET_CONFIRM && !st_budget_is_frozen(h, &b) && c->amount > 0 &&
        b.lines > 0)
        return answer(out, ST_VERDICT_STALE);
    out->verdict = ST_VERDICT_DONE;
    return c->kind == ST_CMD_BUDGET_REMOVE ? remove_limit(l, &b, i) : confirm(l, h, &b, c);
}
