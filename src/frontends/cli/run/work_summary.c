/* work_summary.c - see work_summary.h. */
#include "frontends/cli/run/work_summary.h"

#include <inttypes.h>

void work_summary_add(struct work_summary *t, const char *task, enum work_outcome outcome)
{
    t->attempts++;
    t->failed_attempts += outcome == WORK_FAILED || outcome == WORK_GIVEN_BACK;

    if (t->outcomes == NULL)
        t->outcomes = json_object();
    out_need_memory(json_object_set_new(t->outcomes, task, json_integer(outcome)) == 0);
}

void work_summary_print(const struct work_summary *t, struct cli *c)
{
    uint64_t tasks = json_object_size(t->outcomes), count[WORK_OUTCOMES] = {0};
    for (void *at = json_object_iter(t->outcomes); at != NULL;
         at = json_object_iter_next(t->outcomes, at))
        count[json_integer_value(json_object_iter_value(at))]++;

    const char *given_back = "", *attempts = "";
    if (count[WORK_GIVEN_BACK] > 0)
        given_back = cli_format(c, ", %" PRIu64 " given back for a retry", count[WORK_GIVEN_BACK]);
    if (count[WORK_SET_ASIDE] > 0)
        given_back = cli_format(c, "%s, %" PRIu64 " set aside", given_back, count[WORK_SET_ASIDE]);
    if (t->attempts != tasks || t->failed_attempts != count[WORK_FAILED])
        attempts =
            cli_format(c, "; %s, %" PRIu64 " of them failed",
                       say_count(t->attempts, "attempt", "attempts").text, t->failed_attempts);

    if (!c->json)
        cli_note(c, "%s, %" PRIu64 " of them failed%s%s", say_count(tasks, "task", "tasks").text,
                 count[WORK_FAILED], given_back, attempts);
}

void work_summary_release(struct work_summary *t)
{
    json_decrefp(&t->outcomes);
}
