/* case_kinds.c - the table of the kinds of cases, and the three steps that go through it. */
#include "actions/pending/cases_internal.h"
#include "base/pure/buffer.h"

#define KIND(kind) (1U << (kind))

/* Kinds that one file finds, weighs and describes. */
struct case_family {
    unsigned kinds;
    int (*find)(struct case_search *all);
    int (*weigh)(strata *s, struct found_case *c); /* NULL: such a case blocks no task */
    int (*describe)(strata *s, struct found_case *c);
};

/* The search ends at the first error, and a damaged ledger is such an error for later rows. So the
 * stops, which tell of that damage, come first, and then the kinds that need only the log. */
static const struct case_family families[] = {
    {CASE_STOP_KINDS, stop_cases_find, NULL, stop_case_describe},
    {KIND(CASE_FAILED) | KIND(CASE_REVIEW), task_cases_find, task_case_weigh, task_case_describe},
    {KIND(CASE_CONFLICT) | KIND(CASE_OVERLAP) | KIND(CASE_REMOVAL), conflict_cases_find, NULL,
     conflict_case_describe},
    {KIND(CASE_FILE), file_cases_find, NULL, file_case_describe},
    {KIND(CASE_DELETION), deletion_cases_find, NULL, deletion_case_describe},
    {KIND(CASE_LATE), late_cases_find, NULL, late_case_describe},
    {KIND(CASE_REPLICA), replica_cases_find, NULL, replica_case_describe},
    {KIND(CASE_DOUBT) | KIND(CASE_APPROVAL), operation_cases_find, operation_case_weigh,
     operation_case_describe},
    {KIND(CASE_COMMAND), command_cases_find, NULL, command_case_describe},
    {KIND(CASE_COMMAND), missed_period_cases_find, NULL, command_case_describe},
    {KIND(CASE_CYCLE), cycle_cases_find, dependency_case_weigh, cycle_case_describe},
    {KIND(CASE_DEPENDENCY), dependency_cases_find, dependency_case_weigh, dependency_case_describe},
    {KIND(CASE_KEY), key_cases_find, NULL, key_case_describe},
    {KIND(CASE_QUARANTINE), quarantine_cases_find, NULL, quarantine_case_describe},
    {KIND(CASE_QUESTION) | KIND(CASE_STOPPED), request_cases_find, request_case_weigh,
     request_case_describe},
    {KIND(CASE_RECURRING), recurring_cases_find, NULL, recurring_case_describe},
    {KIND(CASE_LANDING) | KIND(CASE_UNLANDED), landing_cases_find, landing_case_weigh,
     landing_case_describe},
    {KIND(CASE_BYPASS), bypass_cases_find, bypass_case_weigh, bypass_case_describe},
    {KIND(CASE_GUARDED), guarded_cases_find, task_case_weigh, guarded_case_describe},
    {KIND(CASE_REQUEST), pull_request_cases_find, task_case_weigh, pull_request_case_describe},
    {KIND(CASE_BUDGET) | KIND(CASE_COST), budget_cases_find, NULL, budget_case_describe},
    {KIND(CASE_STRANDED), stranded_cases_find, dependency_case_weigh, stranded_case_describe},
    {KIND(CASE_SILENT), silent_cases_find, silent_case_weigh, silent_case_describe},
};
#define FAMILY_COUNT (sizeof families / sizeof *families)

static const struct case_family *family_of(enum case_kind kind)
{
    size_t i = 0;
    while (i < FAMILY_COUNT && (families[i].kinds & KIND(kind)) == 0)
        i++;

    ST_ASSERT(i < FAMILY_COUNT);
    return &families[i];
}

int cases_find(struct case_search *all)
{
    unsigned wanted = all->query->kinds;
    int code = STRATA_OK;
    for (size_t i = 0; i < FAMILY_COUNT && code == STRATA_OK; i++)
        if (wanted == 0 || (wanted & families[i].kinds) != 0)
            code = families[i].find(all);
    return code;
}

int case_weigh(strata *s, struct found_case *c)
{
    const struct case_family *family = family_of(c->kind);
    c->blocked = json_object();
    return family->weigh != NULL ? family->weigh(s, c) : STRATA_OK;
}

int case_describe(strata *s, struct found_case *c)
{
    c->answers = json_array();
    case_set(c, c->evidence, "shown", json_array());
    return family_of(c->kind)->describe(s, c);
}
