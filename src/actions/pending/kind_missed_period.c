/* kind_missed_period.c - the pending item of a period in which a call of `once --per` did not reach the ledger. */
#include "actions/pending/cases_internal.h"
#include "api/internal/once_keys.h"

static int list_period(void *periods, const strata_attribute *fact)
{
    if (fact->shown == NULL)
        return STRATA_OK;

    json_t *since = json_integer((json_int_t)fact->shown->time_ms);
    return json_object_set_new(periods, fact->attribute, since) == 0 ? STRATA_OK : STRATA_NO_MEMORY;
}

int missed_period_cases_find(struct case_search *all)
{
    json_auto_t *periods = json_object();
    strata_fact_query query = {.size = sizeof query, .entity = ST_MISSED_PERIODS_ENTITY};
    int code = strata_fact_each(all->s, &query, list_period, periods);
    for (void *at = json_object_iter(periods); at != NULL && code == STRATA_OK;
         at = json_object_iter_next(periods, at)) {
        const char *key = json_object_iter_key(at);
        if (st_operation_is_taken(all->s, key))
            continue;

        code = case_add(
            all, CASE_COMMAND, NULL, key, (uint64_t)json_integer_value(json_object_iter_value(at)),
            out_json_line(
                "%s has not run, because the ledger or a file that it depends on was unavailable",
                key),
            json_pack("{s:b,s:i,s:[]}", "missed", true, "count", 0, "operations"));
    }
    return code == STRATA_NOT_FOUND ? STRATA_OK : code;
}

int missed_period_case_describe(struct found_case *c)
{
    const char *key = out_json_get(c->json, "subject");
    struct case_call dismiss = {
        {"fact", "unset"}, {ST_MISSED_PERIODS_ENTITY, key}, .subject = "", .unguarded = true};
    case_offer(c, (struct case_answer[]){{"dismiss", "Skip this period", .call = dismiss}, {0}});
    case_say_meanwhile(c,
                       "Later periods run as usual. To make up for this one, run the command with "
                       "this whole key, and without --per.");
    return STRATA_OK;
}
