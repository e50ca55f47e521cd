/*
 * explore_budgets.c - every small history of two spends that do not both fit one budget.
 *
 * The rules are the production code. Money is paid outside of them. Commands come late, twice or never,
 * any grant lapses at any time, and each request may have the clock of either of two days. Persons tell
 * the truth.
 *
 * 1. What is paid in a period never exceeds the limit, and nothing is paid without its approval.
 * 2. The sums are those of the lines. They cover what was paid, and equal it once nothing is set aside.
 * 3. A release that knows no budgets has the same results, and the same other rows.
 */
#include "engine/strong/rules/budget.h"
#include "engine/strong/rules/command.h"

#define KEYS     2
#define DAYS     2
#define GRANTS   3
#define LIMIT    3
#define ASKED    2 /* the second key is up to this, and costs 1 */
#define PERSON   .person = ST_STR("pat")
#define EVIDENCE .evidence = ST_STR("the bank")

static const struct scope {
    const char *name;
    unsigned days;
    bool keyed, again, approval, forced;
} scopes[] =
    {
        {"clocks", .days = DAYS},      {"reissue", 1, .keyed = true},
        {"again", 1, .again = true},   {"approval", 1, .approval = true},
        {"forced", 1, .forced = true},
},
  *now;

enum phase { UNUSED, FUNDED, STARTED, PAID, DECLINED };

struct world {
    uint32_t rows, copy; /* copy: 0, or the rows that a forced move goes back to */
    struct executor {
        uint8_t phase, key, day, number, generation, in_copy;
    } executors[GRANTS];
    uint8_t paid[DAYS], effect[KEYS], approved[KEYS];
    uint8_t day, grants, lost, moved;
};

struct node {
    struct world w;
    uint32_t parent;
    const char *action;
};

struct answer {
    uint32_t next;
};

struct rows {
    char *bytes;
    size_t size;
    struct answer *answers;
    struct st_sums sums[DAYS];
    uint64_t tokens[KEYS];
    uint32_t runs;
    bool frozen;
};

#include "explore_rows.h"

static const struct st_str keys[KEYS] = {{"a", 1}, {"b", 1}}, ads = {"ads", 3};
static bool limit_reached;

static void print_trace(size_t node)
{
    if (node > 0) {
        print_trace(nodes[node].parent);
        printf("  %s\n", nodes[node].action);
    }
}

static void require(bool holds, const char *what)
{
    if (holds)
        return;
    printf("VIOLATION in %s: %s\n", now->name, what);
    print_trace(node_now);
    exit(1);
}

/* --- the rules -------------------------------------------------------------------------------- */

static enum st_code add_line(void *arg, const struct st_budget *b, const struct st_spend *line)
{
    struct st_sums *sums = (struct st_sums *)arg + line->time_ms / ST_DAY_MS;
    (void)b;
    sums->spent += st_spend_sums(line).spent;
    sums->set_aside += st_spend_sums(line).set_aside;
    return ST_OK;
}

static void rows_describe(struct st_memkv *m, struct rows *r)
{
    struct st_rules l;
    struct st_budget b;
    struct st_head head;
    struct st_sums sums;
    struct st_operation o;
    st_rules_init(&l, &m->kv, &arena_alloc);
    (void)st_budget_read(&l, ads, &b);
    ST_ASSERT(st_spend_each(&l, &b, add_line, r->sums) == ST_OK &&
              st_head_read(&l, &head) == ST_OK);
    r->frozen = st_budget_is_frozen(&head, &b);
    for (unsigned day = 0; day < DAYS; day++)
        require(st_sums_highest(&l, &b, 0, day * ST_DAY_MS, &sums) == ST_OK &&
                    memcmp(&sums, &r->sums[day], sizeof sums) == 0,
                "2: the sums are not those of the lines");
    for (unsigned k = 0; k < KEYS; k++) {
        (void)st_operation_read(&l, keys[k], &o);
        r->tokens[k] = o.token;
        r->runs += o.runs;
    }
}

static bool is_older(struct st_str key)
{
    return strchr("EGIJS", key.p[0]) == NULL;
}

static void copy_older(struct st_memkv *to, const struct st_memkv *from)
{
    st_memkv_init(to, &arena_alloc);
    for (size_t i = 0; i < from->count; i++) {
        struct st_str key = {from->rows[i].bytes, from->rows[i].key_size};
        if (is_older(key))
            ST_ASSERT(to->kv.put(to->kv.ctx, key,
                                 (struct st_str){key.p + key.n, from->rows[i].value_size}) ==
                      ST_OK);
    }
}

static void apply(struct world *w, const struct st_command *c, size_t count,
                  struct st_ledger_result *results)
{
    struct st_memkv m, older, left;
    struct st_rules l, older_rules;
    struct st_ledger_result r;
    rows_load(&rows[w->rows], &m);
    copy_older(&older, &m);
    st_rules_init(&l, &m.kv, &arena_alloc);
    st_rules_init(&older_rules, &older.kv, &arena_alloc);
    for (size_t i = 0; i < count; i++) {
        ST_ASSERT(st_rules_apply(&l, &c[i], &results[i]) == ST_OK);
        if (c[i].kind <= ST_CMD_DESCRIBE)
            require(st_rules_apply(&older_rules, &c[i], &r) == ST_OK &&
                        r.verdict == results[i].verdict && r.token == results[i].token,
                    "3: another result than that of an older release");
    }
    copy_older(&left, &m);
    require(w->rows == 0 || st_memkv_equal(&left, &older, NULL),
            "3: other rows than those of an older release");
    w->rows = rows_intern(&m, 1);
}

/* --- the world -------------------------------------------------------------------------------- */

static void check_world(const struct world *w)
{
    for (unsigned day = 0; day < DAYS; day++) {
        struct st_sums sums = rows[w->rows].sums[day];
        limit_reached |= w->paid[day] == LIMIT;
        require(w->paid[day] <= LIMIT && (w->moved || sums.spent + sums.set_aside <= LIMIT),
                "1: the budget is exceeded");
        require(rows[w->rows].frozen || sums.spent + sums.set_aside >= w->paid[day],
                "2: a payment is not counted");
        require(w->moved || sums.set_aside > 0 || sums.spent == w->paid[day],
                "2: more is spent than was paid");
    }
}

static void reach(const struct world *w, const char *action)
{
    node_add(w, (struct node){.action = action});
}

/* `w` is the world if the command is carried out. */
static void command(struct world w, struct st_command c)
{
    struct st_ledger_result r;
    uint32_t before = w.rows;
    apply(&w, &c, 1, &r);
    require(r.verdict == ST_VERDICT_DONE || w.rows == before, "refused, and yet changed");
    if (r.verdict == ST_VERDICT_DONE)
        reach(&w, st_command_name(c.kind));
}
#define COMMAND(w, ...) command((w), (struct st_command){__VA_ARGS__})

static void ask(struct world w, uint8_t k, uint8_t day, bool needs_approval)
{
    struct st_ledger_result r[3];
    const struct st_command entry[] = {
        {ST_CMD_PROPOSE, .key = keys[k], .class = now->keyed ? ST_CLASS_KEYED : ST_CLASS_NAKED,
         .needs_approval = needs_approval},
        {ST_CMD_GRANT, .key = keys[k]},
        {ST_CMD_SET_ASIDE, .key = keys[k], .budget = ads, .amount = ASKED, .up_to = k == 1,
         .time_ms = day * ST_DAY_MS},
    };
    apply(&w, entry, 3, r);
    if (r[2].verdict == ST_VERDICT_DONE || r[2].verdict == ST_VERDICT_SAME) {
        w.day = day > w.day ? day : w.day; /* a period that has ended is never open again */
        w.executors[w.grants] =
            (struct executor){FUNDED, k, w.day, (uint8_t)r[1].token, w.moved, false};
    }
    if (r[1].verdict == ST_VERDICT_DONE)
        w.grants++;
    reach(&w, k == 0 ? "ask for a" : "ask for b");
}

static void pay(struct world w, unsigned i)
{
    struct executor *e = &w.executors[i];
    uint8_t cost = now->keyed && w.effect[e->key] ? 0 : e->key == 0 ? ASKED : 1;
    require(!now->approval || w.approved[e->key], "1: paid without an approval");
    w.paid[e->day] += cost;
    if (now->forced && !e->in_copy && !w.moved)
        w.lost += cost;
    w.effect[e->key] = true;
    e->phase = PAID;
    reach(&w, "the service takes the money");
}

static void step_executor(struct world w, unsigned i)
{
    struct executor *e = &w.executors[i];
    struct st_str key = keys[e->key];
    uint64_t token = (uint64_t)e->generation << ST_TOKEN_NUMBER_BITS | e->number;
    if (e->phase == FUNDED) {
        e->phase = STARTED;
        COMMAND(w, ST_CMD_START, key, .token = token);
    } else if (e->phase == STARTED) {
        pay(w, i);
        e->phase = DECLINED;
        reach(&w, "the service declines");
    } else if (e->phase == PAID) {
        COMMAND(w, ST_CMD_REPORT, key, .token = token);
        if (e->key == 1)
            COMMAND(w, ST_CMD_SPEND_SETTLE, key, .amount = 1);
    } else if (e->phase == DECLINED) {
        COMMAND(w, ST_CMD_REFUSE, key, token, EVIDENCE);
    }
}

static bool is_quiet(const struct world *w, unsigned k)
{
    for (unsigned i = 0; i < GRANTS; i++)
        if (w->executors[i].phase == STARTED && w->executors[i].key == k)
            return false;
    return true;
}

static void step_key(struct world w, uint8_t k)
{
    uint64_t token = rows[w.rows].tokens[k];
    for (uint8_t day = 0; day < now->days && w.grants < GRANTS; day++)
        ask(w, k, day, false);
    COMMAND(w, ST_CMD_LAPSE, keys[k], .token = token);
    COMMAND(w, ST_CMD_EXPIRE, keys[k], .token = token);
    if (now->keyed)
        COMMAND(w, ST_CMD_REISSUE, .key = keys[k]);
    for (enum st_outcome o = ST_OUTCOME_COMMITTED; o <= ST_OUTCOME_RETRY && is_quiet(&w, k); o++)
        if ((o == ST_OUTCOME_COMMITTED) == w.effect[k])
            COMMAND(w, ST_CMD_SETTLE, keys[k], token, .outcome = o, PERSON, EVIDENCE,
                    .quiescent = true);
    if (now->approval && w.grants < GRANTS) {
        ask(w, k, 0, true);
        COMMAND(w, ST_CMD_REJECT, keys[k], PERSON, EVIDENCE);
        w.approved[k] = true;
        COMMAND(w, ST_CMD_APPROVE, keys[k], PERSON);
    } else if (now->again && rows[w.rows].runs < 3) {
        COMMAND(w, ST_CMD_PRUNE, keys[k], .limit_ms = 1);
        w.effect[k] = false;
        COMMAND(w, ST_CMD_AGAIN, keys[k], PERSON, EVIDENCE);
    }
}

/* A restored backup is the same as a forced move to an earlier copy. */
static void step_move(struct world w)
{
    if (w.moved) {
        COMMAND(w, ST_CMD_BUDGET_CONFIRM, ads, .amount = w.lost, PERSON);
    } else if (w.copy == 0) {
        w.copy = w.rows;
        w.lost = 0;
        for (unsigned i = 0; i < w.grants; i++)
            w.executors[i].in_copy = true;
        reach(&w, "the ledger is copied");
    } else if (is_quiet(&w, 0) && is_quiet(&w, 1)) {
        memset(w.executors, 0, sizeof w.executors);
        w.rows = w.copy;
        w.copy = 0;
        w.moved = true;
        COMMAND(w, ST_CMD_GENERATION, .generation = 1, .forced = true, .successor = ST_STR("box"),
                PERSON);
    }
}

static void run_scope(void)
{
    struct st_memkv empty;
    rows_load(&(struct rows){0}, &empty);
    limit_reached = false;
    COMMAND((struct world){.rows = rows_intern(&empty, 1)}, ST_CMD_BUDGET_SET, ads, .amount = LIMIT,
            .unit = ST_STR("EUR"), .per = ST_PER_DAY, .needs_approval = now->approval);
    for (node_now = 0; node_now < node_count; node_now++) {
        const struct world w = nodes[node_now].w;
        for (uint8_t k = 0; k < KEYS; k++)
            step_key(w, k);
        for (unsigned i = 0; i < w.grants; i++)
            step_executor(w, i);
        if (now->forced)
            step_move(w);
    }
    printf("%-8s %zu states\n", now->name, node_count);
    explored_forget();
    require(limit_reached, "the budget is never used up");
}

int main(int argc, char **argv)
{
    for (now = scopes; now < scopes + sizeof scopes / sizeof *scopes; now++)
        if (argc < 2 || strcmp(argv[1], now->name) == 0)
            run_scope();
    return 0;
}
