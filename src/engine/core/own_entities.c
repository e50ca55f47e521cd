/* own_entities.c - see own_entities.h. */
#include "engine/core/own_entities.h"

/* It differs from a user's fact only in that no secret writes it, and in that its names stay. */
#define LIKE_A_LOCAL_FACT                                                                          \
    ST_WRITTEN_LOCALLY, .imported = true, .exported = true, .in_views = true, .searched = true

/* Its facts name tasks or runs by their numbers, which stand for others in another workspace. */
#define BOUND_TO_WORKSPACE ST_WRITTEN_LOCALLY, .exported = true, .in_views = true, .searched = true

const struct st_own_entity st_own_entities[] = {
    {ST_RULES_ENTITY, LIKE_A_LOCAL_FACT, .for_people = ST_PEOPLE_LIFT_RULES},
    {ST_QUESTIONS_ENTITY, BOUND_TO_WORKSPACE, .for_people = ST_PEOPLE_CHANGE_QUESTIONS},
    /* Its texts are in the user's directory, so its facts alone mean nothing. No export has them. */
    {
        ST_LANDING_ENTITY,
        ST_WRITTEN_BY_ITS_COMMAND,
        .in_views = true,
        .searched = true,
        .refusal = "landing rules cannot be written as facts",
        .advice = "nothing was recorded; an operator can set them with `strata rules`",
    },
    {ST_APPENDED_ENTITY, LIKE_A_LOCAL_FACT},
    {ST_SCHEDULE_ENTITY, BOUND_TO_WORKSPACE, .for_people = ST_PEOPLE_LIFT_RULES},
    {
        ST_ONCE_TOOLS_ENTITY,
        ST_WRITTEN_BY_ITS_COMMAND,
        .exported = true,
        .in_views = true,
        .searched = true,
        .refusal = "the rules for once-only tools cannot be written as facts",
        .advice = "nothing was recorded; an operator can set them with `strata rules`",
    },
    /* An order confirms a guess of its secret, and people commit views. So no view shows it. */
    {
        ST_REDACTIONS_ENTITY,
        ST_WRITTEN_LOCALLY,
        .for_people = ST_PEOPLE_ORDER_REDACTIONS,
        .imported = true,
        .exported = true,
        .searched = true,
        .redaction = ST_REDACTS_NOTHING,
    },
    {ST_RETIRED_ENTITY, LIKE_A_LOCAL_FACT},
    {ST_USAGE_LIMIT_ENTITY, LIKE_A_LOCAL_FACT},
    {ST_BUDGET_WANTED_ENTITY, LIKE_A_LOCAL_FACT},
    {ST_AWAITED_ENTITY, LIKE_A_LOCAL_FACT},
    {ST_ACCEPTED_FAILURES_ENTITY, BOUND_TO_WORKSPACE, .for_people = ST_PEOPLE_ANSWER_CASES},
    {ST_BUDGET_WARNINGS_ENTITY, LIKE_A_LOCAL_FACT, .for_people = ST_PEOPLE_ANSWER_CASES},
    {ST_STOPS_SEEN_ENTITY, LIKE_A_LOCAL_FACT, .for_people = ST_PEOPLE_ANSWER_CASES},
    {ST_GRANT_ANSWERS_ENTITY, BOUND_TO_WORKSPACE, .for_people = ST_PEOPLE_ANSWER_CASES},
    /* Such a text would bury the user's facts in a view. */
    {ST_PLANS_ENTITY, ST_WRITTEN_LOCALLY, .imported = true, .exported = true, .searched = true},
    {ST_REMARKS_ENTITY, ST_WRITTEN_LOCALLY, .searched = true},
    {ST_LINES_ENTITY, ST_WRITTEN_LOCALLY, .searched = true},
    {ST_LAYOUT_ENTITY, ST_WRITTEN_LOCALLY, .searched = false},
    {ST_DELETIONS_ENTITY, ST_WRITTEN_LOCALLY, .searched = true},
    {ST_LATE_RESULTS_ENTITY, ST_WRITTEN_LOCALLY, .searched = true},
    {ST_MISSED_PERIODS_ENTITY, ST_WRITTEN_LOCALLY, .searched = false},
    {ST_NOTICES_ENTITY, ST_WRITTEN_LOCALLY, .searched = false},
    {ST_REPLICAS_ENTITY, ST_WRITTEN_LOCALLY, .searched = false},
    {
        ST_ARCHIVE_ENTITY,
        ST_WRITTEN_BY_ITS_COMMAND,
        .searched = false,
        .refusal = "the rule for archiving cannot be written as a fact",
        .advice = "nothing was recorded; an operator can use `strata archive auto`",
    },
    {
        ST_PUBLIC_ENTITY,
        ST_WRITTEN_BY_ITS_COMMAND,
        .searched = false,
        .refusal = "the answer about a public repository cannot be written as a fact",
        .advice = "nothing was recorded; an operator can see it in `strata pending`",
    },
    /* Its name has the form of a task's. So an export has it only where it would have a task. */
    {
        ST_SECRETS_ENTITY,
        ST_WRITTEN_BY_ITS_COMMAND,
        .exported = true,
        .searched = true,
        .refusal = "an access token cannot be written as a fact",
        .advice = "nothing was recorded; an operator can use `strata access`",
    },
    {ST_OWN_PREFIX, LIKE_A_LOCAL_FACT},
};
const size_t st_own_entity_count = sizeof st_own_entities / sizeof *st_own_entities;

const struct st_own_entity *st_own_entity(struct st_str name)
{
    /* Each operation of each write comes here, and few are about these. So they leave first. */
    struct st_str rest = name;
    if (!st_take_text(&rest, ST_OWN_PREFIX) && !st_str_equal(name, ST_STR(ST_SECRETS_ENTITY)))
        return NULL;

    const struct st_own_entity *other_names = &st_own_entities[st_own_entity_count - 1];
    for (const struct st_own_entity *row = st_own_entities; row != other_names; row++)
        if (st_str_equal(name, st_str_of(row->name)))
            return row;
    return other_names;
}

bool st_is_own_lock(struct st_str name)
{
    return st_take_text(&name, ST_OWN_PREFIX) || st_take_text(&name, ST_LAND_LOCK_PREFIX);
}

bool st_is_text_key(struct st_str key)
{
    return st_take_text(&key, ST_TEXT_KEY_PREFIX);
}
