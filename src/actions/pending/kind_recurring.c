/* kind_recurring.c - the case of a recurring task that does not run. Each has at most one. */
#include "actions/output/recurring_output.h"
#include "actions/pending/cases_internal.h"

#include <inttypes.h>

/* One or two skips are ordinary: a long run, or a machine that was off. */
#define SKIPS_FOR_A_CASE 3

struct recurring_search {
    struct case_search *all;
    bool sees_claims;
};

/* NULL: the recurring task is well. */
static json_t *trouble_of(const struct recurring_search *search, const strata_recurrence *r)
{
    if (r->fault[0] != '\0')
        return out_json_line("%s", r->fault);
    if (r->unfinished_since_ms != 0)
        return out_json_line("agents have started it at least three times, and never finished it");
    if (r->skips >= SKIPS_FOR_A_CASE)
        return out_json_line("%" PRIu64 " occurrences in a row were skipped; the last because %s",
                             r->skips, r->skip_reason);
    if (r->expired)
        return out_json_line("its last occurrence expired before an agent asked for it");
    if (r->unasked && search->sees_claims)
        return out_json_line("no agent has asked for %s", r->last);
    return NULL;
}

static int add_recurring(void *arg, const strata_task *t)
{
    const struct recurring_search *search = arg;
    const strata_recurrence *r = strata_task_recurrence(t);
    if (strata_task_stage(t) != STRATA_STAGE_RECURRING)
        return STRATA_OK;

    json_auto_t *trouble = trouble_of(search, r);
    if (trouble == NULL)
        return STRATA_OK;

    /* A row of skips begins with the occurrence that waited. So the case keeps its id. */
    uint64_t since_ms = r->skips > 0 ? r->skips_since_ms : r->time_ms;
    if (r->unfinished_since_ms != 0)
        since_ms = r->unfinished_since_ms;
    return case_add(search->all, CASE_RECURRING, NULL, t->id,
                    since_ms != 0 ? since_ms : t->created_ms,
                    out_json_line("recurring task %s (%s): %s", t->id, out_excerpt(t->title).text,
                                  json_string_value(trouble)),
                    json_object());
}

int recurring_cases_find(struct case_search *all)
{
    struct recurring_search search = {all, strata_coordinator_here(all->s) == STRATA_OK};
    return strata_recurring_each(all->s, add_recurring, &search);
}

int recurring_case_describe(strata *s, struct found_case *c)
{
    /* Resuming a recurring task that runs makes it forget the times before now. */
    static const struct case_answer answers[] = {
        {"go-on", "Continue with the next occurrence",
         .call = {{"update"}, .options = {"--state", "open"}}},
        {"start", "Start it now", .call = {{"update"}, .options = {"--start-now"}}},
        {"pause", "Pause the recurring task",
         .call = {{"update"}, .options = {"--state", "paused"}}},
        {"cancel", "Cancel the recurring task", .call.command = {"cancel"}},
        {0},
    };
    strata_task_details d;
    int code = case_read_task(s, c, &d);
    if (code != STRATA_OK)
        return code;

    case_show(c, "rule", out_rule_summary(&d.task).text);
    case_show(c, "for", d.task.agent);
    case_offer(c, answers);
    case_say_meanwhile(c, "The schedule continues. This item closes when an occurrence has run.");
    return STRATA_OK;
}
