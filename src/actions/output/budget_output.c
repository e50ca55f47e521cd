/* budget_output.c - see budget_output.h. */
#include "actions/output/budget_output.h"

#include "actions/output/escapes_and_times.h"
#include "base/util/text_scan.h"

const char *const out_spend_states[] = {"set_aside", "unsettled", "spent", "returned"};

json_t *out_json_amount(uint64_t amount)
{
    return amount != STRATA_AMOUNT_NONE ? json_string(strata_amount_text(amount).text)
                                        : json_null();
}

static json_t *text_of(const strata_budget *b)
{
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    char renewed[OUT_STAMP_SIZE];
    uint64_t used = b->spent + b->set_aside;
    out_stamp(b->renewed_ms, renewed);
    st_buf_add_text(&text, b->name);
    if (!out_budget_is_whole(b))
        st_buf_printf(&text, ", %s%s %s%s", b->each ? "each " : "",
                      b->tasks[0] != '\0' ? "task" : "agent", b->agents, b->tasks);
    st_buf_printf(&text, ": %s%s%s of %s %s left", b->frozen ? "frozen; " : "",
                  b->each ? "at least " : "", strata_amount_text(b->left).text,
                  strata_amount_text(b->limit).text, b->unit);
    if (b->renewed_ms != 0)
        st_buf_printf(&text, " per %s, renewed on %.10s", strata_period_name(b->per), renewed);
    st_buf_printf(&text, "; %s spent", strata_amount_text(b->spent).text);
    if (b->set_aside > 0)
        st_buf_printf(&text, ", %s set aside", strata_amount_text(b->set_aside).text);
    if (b->wrong_clock)
        st_buf_add_text(&text, "; its current period is unknown, because the clock looks wrong");
    if (used > b->limit)
        st_buf_printf(&text, ", %s over the limit", strata_amount_text(used - b->limit).text);
    if (b->ask_above != STRATA_AMOUNT_NONE && out_budget_is_whole(b))
        st_buf_printf(&text, "; needs an operator's approval above %s",
                      strata_amount_text(b->ask_above).text);
    return text.failed ? NULL : json_stringn(text.p, text.n);
}

json_t *out_json_budget(const strata_budget *b)
{
    return json_pack("{s:s,s:s,s:s,s:s,s:b,s:s,s:o,s:o,s:o,s:o,s:o,s:o,s:o,s:b,s:b,s:b,s:o}",
                     "name", b->name, "unit", b->unit, "agents", b->agents, "tasks", b->tasks,
                     "each", b->each, "per", strata_period_name(b->per), "limit",
                     out_json_amount(b->limit), "spent", out_json_amount(b->spent), "set_aside",
                     out_json_amount(b->set_aside), "left", out_json_amount(b->left), "ask_above",
                     out_json_amount(b->ask_above), "since", out_json_time(b->since_ms),
                     "renewed_at", out_json_time(b->renewed_ms), "low", b->low, "frozen", b->frozen,
                     "wrong_clock", b->wrong_clock, "text", text_of(b));
}

json_t *out_json_spend(const strata_spend *x)
{
    return json_pack("{s:s,s:I,s:o,s:s,s:s,s:s,s:s,s:o,s:o,s:o,s:s}", "budget", x->budget, "number",
                     (json_int_t)x->number, "time", out_json_time(x->time_ms), "key", x->key,
                     "agent", x->agent, "task", x->task, "state", out_spend_states[x->state],
                     "asked", out_json_amount(x->asked), "spent", out_json_amount(x->spent),
                     "set_aside", out_json_amount(x->set_aside), "unit", x->unit);
}
