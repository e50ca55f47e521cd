/* kind_budget.c - the cases of budgets: one is low or refuses spends, or the cost of a spend is
 * unknown. */
#include "actions/output/budget_output.h"
#include "actions/output/escapes_and_times.h"
#include "actions/output/evidence.h"
#include "actions/pending/cases_internal.h"
#include "engine/strong/rules/glob.h"

#include <inttypes.h>

/* The agent has this long to report the cost of an --up-to, before a person is asked. */
#define SETTLE_MS (3600ull * 1000)

/* Why a limit needs a person, as a part of the case's id. NULL: it needs none. */
static const char *level_of(const strata_budget *b)
{
    if (b->frozen)
        return out_budget_is_whole(b) ? "frozen" : NULL;
    if (b->wrong_clock)
        return "clock";

    /* A task that has used up its own limit fails, and that is a case already. */
    bool stops_an_agent = b->each && b->agents[0] != '\0' && b->limit > 0;
    if (b->left == 0 && (b->low || stops_an_agent))
        return "used-up";
    return b->low ? "low" : NULL;
}

/* A new period, a new limit and a new level each make a new case. */
static int note_limit(void *limits, const strata_budget *b)
{
    const char *level = level_of(b);
    bool may_be_short = level == NULL && !b->frozen && !b->each && b->tasks[0] == '\0';
    if (level == NULL && !may_be_short)
        return STRATA_OK;
    if (may_be_short)
        level = "short";

    json_t *id = json_sprintf("budget:%s/%s/%s/%s/%s:%" PRIx64, b->name, b->agents, b->tasks,
                              strata_amount_text(b->limit).text, level, b->since_ms);
    json_t *one = json_pack("{s:o,s:s,s:o,s:o}", "id", id, "level", level, "since",
                            out_json_time(b->time_ms), "budget", out_json_budget(b));
    return json_array_append_new(limits, one) == 0 ? STRATA_OK : STRATA_NO_MEMORY;
}

/* The amount for which a worker has stopped in this period, if it still does not fit. Otherwise 0. */
static uint64_t amount_wanted(strata *s, const json_t *budget)
{
    strata_attribute fact;
    uint64_t wanted, left;
    if (strata_fact_get(s, ST_BUDGET_WANTED_ENTITY, out_json_get(budget, "name"), 0, &fact) !=
            STRATA_OK ||
        fact.shown == NULL || fact.shown->time_ms < out_json_get_ms(budget, "since"))
        return 0;

    const char *agents = out_json_get(budget, "agents");
    bool binds_worker =
        out_json_get(budget, "tasks")[0] == '\0' &&
        (agents[0] == '\0' || st_glob_match(st_str_of(agents), st_str_of(fact.shown->agent)));
    bool readable = strata_amount_parse(fact.shown->value, &wanted) &&
                    strata_amount_parse(out_json_get(budget, "left"), &left);
    return binds_worker && readable && wanted > left ? wanted : 0;
}

static int add_warning(struct case_search *all, const json_t *one)
{
    json_t *b = json_object_get(one, "budget");
    const char *id = out_json_get(one, "id"), *level = out_json_get(one, "level");
    bool is_short = strcmp(level, "short") == 0;
    uint64_t wanted = is_short ? amount_wanted(all->s, b) : 0;
    if (is_short && wanted == 0)
        return STRATA_OK;

    strata_attribute seen;
    bool may_be_kept = strcmp(level, "frozen") != 0 && strcmp(level, "clock") != 0;
    if (may_be_kept &&
        strata_fact_get(all->s, ST_BUDGET_WARNINGS_ENTITY, id, 0, &seen) == STRATA_OK &&
        seen.shown != NULL)
        return STRATA_OK;

    const char *text = out_json_get(b, "text");
    json_t *title = is_short ? out_json_line("budget %s; a worker has stopped, because it needs %s",
                                             text, strata_amount_text(wanted).text)
                             : out_json_line("budget %s", text);
    return case_add(all, CASE_BUDGET, id, out_json_get(b, "name"), out_json_get_ms(one, "since"),
                    title, json_pack("{s:O}", "budget", b));
}

static int add_cost(void *all, const strata_spend *x)
{
    if (x->up_to && out_now_ms() < x->time_ms + SETTLE_MS)
        return STRATA_OK;
    return case_add(all, CASE_COST, NULL, x->key, x->time_ms,
                    out_json_line("spend %s has %s %s of budget %s set aside: what did it cost?",
                                  x->key, strata_amount_text(x->set_aside).text, x->unit,
                                  x->budget),
                    json_pack("{s:s,s:o}", "key", x->key, "spend", out_json_spend(x)));
}

int budget_cases_find(struct case_search *all)
{
    json_auto_t *warnings = json_array();
    int code = case_is_wanted(all, CASE_BUDGET)
                   ? strata_budget_each(all->s, NULL, note_limit, warnings)
                   : STRATA_OK;
    for (size_t i = 0; i < json_array_size(warnings) && code == STRATA_OK; i++)
        code = add_warning(all, json_array_get(warnings, i));
    if (code == STRATA_OK && case_is_wanted(all, CASE_COST))
        code = strata_spend_each_unsettled(all->s, add_cost, all);
    return code == STRATA_UNAVAILABLE ? STRATA_OK : code; /* a copy without a ledger */
}

static void describe_frozen(struct found_case *c)
{
    static const struct case_answer answers[] = {
        {"confirm",
         "Unfreeze the budget",
         {{"budget", "confirm"}, .options = {"--lost", "TEXT"}},
         .input = "How much was spent in this period that the budget does not list?"},
        {0},
    };
    case_show(c, "reason",
              "after a forced coordinator move or a restore, spends may be missing; compare "
              "`strata budget show` with your bills");
    case_offer(c, answers);
}

static void describe_wrong_clock(struct found_case *c)
{
    static const struct case_answer answers[] = {
        {"confirm", "The clock is right",
         .call = {{"budget", "confirm"}, .options = {"--lost", "0"}}},
        {0},
    };
    case_show(c, "reason",
              "the clock has jumped ahead, or differs from those of the other machines; if it "
              "is wrong, set it");
    case_offer(c, answers);
}

static void describe_low(struct found_case *c, const json_t *b)
{
    const char *agents = out_json_get(b, "agents"), *tasks = out_json_get(b, "tasks");
    struct case_answer answers[] = {
        {"seen", "Keep the limit", .call = {{"budget", "ack"}, .options = {0}}},
        {"raise",
         "Raise it",
         {{"budget", "set"}, .options = {"TEXT"}},
         .input = "What is the new limit?"},
        {0},
    };
    if (agents[0] != '\0')
        answers[1].call =
            (struct case_call){{"budget", "set"}, .options = {"--agent", agents, "TEXT"}};
    if (tasks[0] != '\0')
        answers[1].call =
            (struct case_call){{"budget", "set"}, .options = {"--task", tasks, "TEXT"}};
    case_offer(c, answers);
}

static int describe_cost(strata *s, struct found_case *c)
{
    static const struct case_answer answers[] = {
        {"cost",
         "State the cost",
         {{"spend", "settle"}, .options = {"--cost", "TEXT"}},
         .input = "What did it cost? 0 if nothing."},
        {0},
    };
    int code = out_add_description(s, c->evidence);
    if (code == STRATA_OK)
        code = out_add_output(s, STRATA_OUTPUT_OPERATION, c->subject, c->evidence);
    case_show(c, "command", out_json_get(c->evidence, "command"));
    case_show(c, "asked by", out_json_get(c->evidence, "asked_by"));
    case_show(c, "output", out_json_get(c->evidence, "output"));
    case_offer(c, answers);
    case_say_meanwhile(c, "The amount stays set aside.");
    return code;
}

int budget_case_describe(strata *s, struct found_case *c)
{
    if (c->kind == CASE_COST)
        return describe_cost(s, c);
    const json_t *b = json_object_get(c->evidence, "budget");
    bool frozen = json_is_true(json_object_get(b, "frozen"));
    bool wrong_clock = json_is_true(json_object_get(b, "wrong_clock"));
    if (frozen)
        describe_frozen(c);
    else if (wrong_clock)
        describe_wrong_clock(c);
    else
        describe_low(c, b);
    case_say_meanwhile(c, frozen || wrong_clock ? "Nothing is spent."
                                                : "Spending stops at the limit.");
    return STRATA_OK;
}
