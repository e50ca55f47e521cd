/* waiting_budgets.c - the cases of budgets: one is low or frozen, or the cost of a spend is unknown. */
#include "output/budget_output.h"
#include "output/case.h"
#include "output/evidence.h"
#include "output/text.h"

#include <inttypes.h>

/* The agent has this long to report the cost of an --up-to, before a person is asked. */
#define SETTLE_MS (3600ull * 1000)

/* A new period, a new limit and a budget that is used up each make a new case. */
static int note_warning(void *warnings, const strata_budget *b)
{
    if (!out_budget_warns(b))
        return STRATA_OK;
    const char *level = b->frozen ? "frozen" : b->left == 0 ? "used-up" : "low";
    json_t *id = json_sprintf("budget:%s/%s/%s/%s/%s:%" PRIx64, b->name, b->agents, b->tasks,
                              strata_amount_text(b->limit).text, level, b->since_ms);
    json_t *one = json_pack("{s:o,s:o,s:o}", "id", id, "since", out_json_time(b->time_ms), "budget",
                            out_json_budget(b));
    return json_array_append_new(warnings, one) == 0 ? STRATA_OK : STRATA_NO_MEMORY;
}

static int add_warning(struct out_cases *all, const json_t *one)
{
    json_t *b = json_object_get(one, "budget");
    const char *id = out_json_get(one, "id");
    strata_attribute seen;
    if (!json_is_true(json_object_get(b, "frozen")) &&
        strata_fact_get(all->s, OUT_BUDGETS_SEEN, id, 0, &seen) == STRATA_OK && seen.shown != NULL)
        return STRATA_OK;
    return out_cases_add(
        all, OUT_BUDGET, id, out_json_get(b, "name"), out_json_get_ms(one, "since"),
        out_json_line("budget %s", out_json_get(b, "text")), json_pack("{s:O}", "budget", b));
}

static int add_cost(void *all, const strata_spend *x)
{
    if (x->up_to && out_now_ms() < x->time_ms + SETTLE_MS)
        return STRATA_OK;
    return out_cases_add(
        all, OUT_COST, NULL, x->key, x->time_ms,
        out_json_line("spend %s has %s %s of budget %s set aside: what did it cost?", x->key,
                      strata_amount_text(x->set_aside).text, x->unit, x->budget),
        json_pack("{s:s,s:o}", "key", x->key, "spend", out_json_spend(x)));
}

int out_budget_cases_find(struct out_cases *all)
{
    json_auto_t *warnings = json_array();
    int code = out_cases_want(all, OUT_BUDGET)
                   ? strata_budget_each(all->s, NULL, note_warning, warnings)
                   : STRATA_OK;
    for (size_t i = 0; i < json_array_size(warnings) && code == STRATA_OK; i++)
        code = add_warning(all, json_array_get(warnings, i));
    if (code == STRATA_OK && out_cases_want(all, OUT_COST))
        code = strata_spend_each_unsettled(all->s, add_cost, all);
    return code == STRATA_UNAVAILABLE ? STRATA_OK : code; /* a copy without a ledger */
}

static void describe_frozen(struct out_case *c)
{
    static const struct out_answer answers[] = {
        {"confirm",
         "Go on",
         {{"budget", "confirm"}, {"--lost", "TEXT"}},
         .input = "How much is missing from its list in this period?"},
        {0},
    };
    out_case_show(c, "reason",
                  "after a forced move or a restore, spends may be missing; compare `strata budget "
                  "show` with your bills");
    out_case_offer(c, answers);
}

static void describe_low(struct out_case *c, const json_t *b)
{
    const char *agents = out_json_get(b, "agents"), *tasks = out_json_get(b, "tasks");
    struct out_answer answers[] = {
        {"seen", "Keep the limit", .call = {{"budget", "ack"}, {0}}},
        {"raise", "Raise it", {{"budget", "set"}, {"TEXT"}}, .input = "What is the new limit?"},
        {0},
    };
    if (agents[0] != '\0')
        answers[1].call = (struct out_call){{"budget", "set"}, {"--agent", agents, "TEXT"}};
    if (tasks[0] != '\0')
        answers[1].call = (struct out_call){{"budget", "set"}, {"--task", tasks, "TEXT"}};
    out_case_offer(c, answers);
}

static int describe_cost(strata *s, struct out_case *c)
{
    static const struct out_answer answers[] = {
        {"cost",
         "State the cost",
         {{"spend", "settle"}, {"--cost", "TEXT"}},
         .input = "What did it cost? 0 if nothing."},
        {0},
    };
    int code = out_add_description(s, c->evidence);
    if (code == STRATA_OK)
        code = out_add_output(s, STRATA_OUTPUT_OPERATION, c->subject, c->evidence);
    out_case_show(c, "command", out_json_get(c->evidence, "command"));
    out_case_show(c, "asked by", out_json_get(c->evidence, "asked_by"));
    out_case_show(c, "output", out_json_get(c->evidence, "output"));
    out_case_offer(c, answers);
    out_case_set(c, c->json, "meanwhile", json_string("The amount stays set aside."));
    return code;
}

int out_budget_case_describe(strata *s, struct out_case *c)
{
    if (c->kind == OUT_COST)
        return describe_cost(s, c);
    const json_t *b = json_object_get(c->evidence, "budget");
    bool frozen = json_is_true(json_object_get(b, "frozen"));
    if (frozen)
        describe_frozen(c);
    else
        describe_low(c, b);
    out_case_set(c, c->json, "meanwhile",
                 json_string(frozen ? "Nothing is spent." : "Spending stops at the limit."));
    return STRATA_OK;
}
