/* kind_notice.c - the pending items that only tell an operator something. api/internal/operator_notices.h raises them. */
#include "actions/pending/cases_internal.h"
#include "api/internal/operator_notices.h"

static int add_notice(void *arg, const strata_attribute *fact)
{
    struct case_search *all = arg;
    if (fact->shown == NULL || st_notice_has_lapsed(all->s, fact->shown->time_ms))
        return STRATA_OK;

    struct st_str advice = st_str_of(fact->shown->value);
    struct st_str title = st_take_until(&advice, '\n');
    return case_add(all, CASE_REPLICA, NULL, fact->attribute, fact->shown->time_ms,
                    out_json_line("%.*s", (int)title.n, title.p),
                    json_pack("{s:o}", "notice", out_json_line("%.*s", (int)advice.n, advice.p)));
}

int notice_cases_find(struct case_search *all)
{
    strata_fact_query query = {.size = sizeof query, .entity = ST_NOTICES_ENTITY};
    int code = strata_fact_each(all->s, &query, add_notice, all);
    return code == STRATA_NOT_FOUND ? STRATA_OK : code;
}

void notice_case_describe(struct found_case *c)
{
    struct case_call dismiss = {
        {"fact", "unset"}, {ST_NOTICES_ENTITY, c->subject}, .subject = "", .unguarded = true};
    case_offer(c, (struct case_answer[]){{"dismiss", "Dismiss this item", .call = dismiss}, {0}});
    json_auto_t *text = out_json_line("%s " ST_NOTICE_LAPSES, out_json_get(c->evidence, "notice"));
    case_say_meanwhile(c, text != NULL ? json_string_value(text) : "");
}
