/* landing_advice.c - see landing_advice.h. */
#include "actions/tasks/landing_advice.h"

#include "output/landing_output.h"

const char *landing_uncommitted_note(struct action_call *call, const strata_task_end *end)
{
    /* Starting git costs more than all the rest of `done`, and a script reads no advice. */
    if (call->caller.is_script && call->caller.interface == OUT_COMMANDS)
        return NULL;

    /* Under a rule, the library looks at the files itself, unless the caller names the commit. */
    strata_landing_rule rule;
    if (strata_landing_rule_get(call->s, end->id, &rule) != STRATA_OK)
        return NULL;
    bool library_looks = (rule.lands || rule.checks) && end->commit == NULL;
    bool wants_no_commit = !rule.lands && end->commit != NULL && end->commit[0] == '\0';
    if (library_looks || wants_no_commit)
        return NULL;

    const char *names;
    if (strata_uncommitted_files(call->s, &names) != STRATA_OK || names[0] == '\0')
        return NULL;
    return action_format(call, "not committed, so later tasks do not get them: %s",
                         say_cut(names, strlen(names), SAY_CUT_MAX).text);
}

static const char *no_lander_text(const strata *s)
{
    if (strata_ledger_is_shared(s))
        return "no lander runs on this machine; unless another one has a lander, run `strata land`";
    return "no lander runs; `strata land` checks and lands what waits";
}

const char *landing_stalled_note(struct action_call *call)
{
    json_auto_t *overview = NULL;
    if (out_landing_overview(call->s, &overview) != STRATA_OK)
        return NULL;

    size_t count = json_array_size(json_object_get(overview, "queue"));
    if (count == 0)
        return NULL;

    const char *waiting =
        action_format(call, "%s to land", say_count(count, "task waits", "tasks wait").text);
    if (json_array_size(json_object_get(overview, "holds")) > 0)
        return action_format(call, "%s, but the queue is held; `strata pending` says why", waiting);
    if (json_is_true(json_object_get(overview, "lander_runs")))
        return NULL;
    return action_format(call, "%s, but %s", waiting, no_lander_text(call->s));
}

const char *landing_handed_in_text(struct action_call *call)
{
    strata_lander lander;
    if (strata_lander_get(call->s, &lander) == STRATA_OK && !lander.runs)
        return action_format(call, "it is done when it has landed, but %s", no_lander_text(call->s));
    return "it is done when it has landed; if it cannot land, you get a message";
}
