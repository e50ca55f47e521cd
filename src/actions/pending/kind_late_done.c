/* kind_late_done.c - the pending item of a `done` or `fail` that was saved offline, and then refused.
 * In the fact, " failed" follows the agent of a `fail`. */
#include "actions/output/escapes_and_times.h"
#include "actions/pending/cases_internal.h"
#include "base/util/text_scan.h"

#include <stdio.h>

#define ID_PREFIX "late:"

static int add_late_done(void *all, const strata_attribute *fact)
{
    if (fact->shown == NULL)
        return STRATA_OK;

    char id[sizeof ID_PREFIX + STRATA_NAME_SIZE_MAX], task[STRATA_TASK_SIZE];
    (void)snprintf(id, sizeof id, ID_PREFIX "%s", fact->attribute);
    (void)snprintf(task, sizeof task, "%.*s", (int)strcspn(fact->attribute, "/"), fact->attribute);

    struct st_str result = st_str_of(fact->shown->value);
    struct st_str head = st_take_until(&result, '\n');
    struct st_str author = st_take_until(&head, ' ');
    json_t *evidence = json_pack("{s:o,s:o}", "agent", out_json_text(author.p, author.n), "result",
                                 out_json_text(result.n > 0 ? result.p : "", result.n));
    bool has_failed = st_str_equal(head, ST_STR("failed"));
    if (has_failed)
        evidence = out_json_set(evidence, "failed", json_true());

    json_t *title = out_json_line("%s reported task %s as %s while offline, but that was refused",
                                  out_holder(out_json_get(evidence, "agent")), task,
                                  has_failed ? "failed" : "done");
    return case_add(all, CASE_LATE, id, task, fact->shown->time_ms, title, evidence);
}

int late_cases_find(struct case_search *all)
{
    strata_fact_query query = {.size = sizeof query, .entity = ST_LATE_RESULTS_ENTITY};
    int code = strata_fact_each(all->s, &query, add_late_done, all);
    return code == STRATA_NOT_FOUND ? STRATA_OK : code;
}

int late_case_describe(strata *s, struct found_case *c)
{
    strata_task_details d;
    int code = case_read_task(s, c, &d);
    if (code != STRATA_OK && code != STRATA_NOT_FOUND) /* the task may be archived */
        return code;
    if (code == STRATA_OK) {
        case_show(c, "task", d.task.title);
        case_show(c, "reason", strata_task_value(&d.task, "refused"));
    }
    case_show(c, "result", out_json_get(c->evidence, "result"));

    const char *attribute = out_json_get(c->json, "id") + strlen(ID_PREFIX);
    struct case_call dismiss = {
        {"fact", "unset"}, {ST_LATE_RESULTS_ENTITY, attribute}, .subject = "", .unguarded = true};
    case_offer(c, (struct case_answer[]){{"dismiss", "Dismiss this item", .call = dismiss}, {0}});
    case_say_meanwhile(c, "The task goes on without this result. Its code stays in its author's "
                          "worktree.");
    return STRATA_OK;
}
