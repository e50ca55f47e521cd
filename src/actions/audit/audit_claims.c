/* audit_claims.c - reads what the records say about the landing of each task; see audit_landing.h. */
#include "actions/audit/audit_landing.h"

#include "base/util/hash_map.h"
#include "engine/core/own_entities.h"

#include <stdio.h>
#include <stdlib.h>

struct claims_reader {
    struct audit_landing *audit;
    struct st_map numbers; /* by a task's name: its index plus one */
    struct st_map rules;   /* by the attribute of a rule: its index in rule_times plus one */
    uint64_t *rule_times;
    size_t rule_count, rule_cap;
};

const char *audit_landing_keep(struct audit_landing *a, struct st_str text)
{
    const char *kept = st_arena_text(&a->texts, text);
    a->failed |= kept == NULL;
    return kept != NULL ? kept : "";
}

static const char *keep(struct claims_reader *r, const char *text)
{
    return audit_landing_keep(r->audit, st_str_of(text));
}

static struct audit_claim *claim_of(struct claims_reader *r, const char *id)
{
    size_t number = st_map_get(&r->numbers, 0, st_str_of(id));
    return number != 0 ? &r->audit->claims[number - 1] : NULL;
}

static int add_task(void *arg, const strata_task *t)
{
    struct claims_reader *r = arg;
    struct audit_landing *a = r->audit;
    if (!st_grow(&a->claims, &a->claim_cap, a->claim_count + 1, sizeof *a->claims)) {
        a->failed = true;
        return 1;
    }

    struct audit_claim *claim = &a->claims[a->claim_count++];
    *claim = (struct audit_claim){
        .id = keep(r, t->id),
        .title = keep(r, t->title),
        .channel = keep(r, t->channel),
        .parent = keep(r, t->parent),
        .done = strata_task_stage(t) == STRATA_STAGE_DONE,
        .is_undo = strata_task_value(t, "undoes")[0] != '\0',
        .merges_source = strncmp(t->key, ST_MERGE_KEY_PREFIX, strlen(ST_MERGE_KEY_PREFIX)) == 0,
        .state_record = "",
        .landed = "",
        .target = "",
        .commit = "",
        .checked = "",
        .base = "",
        .result = "",
        .undone_moves = "",
        .verdict = AUDIT_NOT_JUDGED,
        .why = "",
        .by = "",
    };
    *st_map_at(&r->numbers, 0, st_str_of(claim->id)) = a->claim_count;
    return 0;
}

/* Any copy may have written a commit's id, and it becomes input of Git. */
static const char *take_commit(struct claims_reader *r, struct st_str *text)
{
    const char *id = audit_landing_keep(r->audit, st_take_until(text, ' '));
    return st_object_id_valid(id) ? id : "";
}

static int add_attribute(void *arg, const strata_attribute *a)
{
    struct claims_reader *r = arg;
    struct audit_claim *claim = a->entity[0] == '#' ? claim_of(r, a->entity + 1) : NULL;
    if (claim == NULL || a->shown == NULL)
        return 0;

    /* The id of a write is that of its record, a dot, and the number of the operation. */
    struct st_str write = st_str_of(a->shown->id);
    struct st_str record = st_take_until(&write, '.');
    struct st_str value = {a->shown->value, a->shown->value_size};

    /* A task that was reopened keeps the values of its earlier landing. They prove nothing now. */
    bool is_current = st_str_equal(record, st_str_of(claim->state_record));

    if (strcmp(a->attribute, "state") == 0) {
        claim->state_record = audit_landing_keep(r->audit, record);
        claim->done_ms = a->shown->time_ms;
    } else if (strcmp(a->attribute, "title") == 0) {
        claim->is_added_done = claim->done && is_current;
    } else if (strcmp(a->attribute, "commit") == 0) {
        claim->commit = take_commit(r, &value);
    } else if (strcmp(a->attribute, "land_step") == 0) {
        claim->base = take_commit(r, &value);
        claim->result = take_commit(r, &value);
    } else if (strcmp(a->attribute, "undone_moves") == 0) {
        claim->undone_moves = audit_landing_keep(r->audit, value);
    } else if (strcmp(a->attribute, "landed") == 0 && is_current) {
        claim->landed = audit_landing_keep(r->audit, value);
    } else if (strcmp(a->attribute, "checked") == 0 && is_current) {
        claim->checked = take_commit(r, &value);
    }
    return 0;
}

static int add_rule(void *arg, const strata_attribute *a)
{
    struct claims_reader *r = arg;
    if (a->shown == NULL)
        return 0;
    if (!st_grow(&r->rule_times, &r->rule_cap, r->rule_count + 1, sizeof *r->rule_times)) {
        r->audit->failed = true;
        return 1;
    }

    r->rule_times[r->rule_count++] = a->shown->time_ms;
    *st_map_at(&r->rules, 0, st_str_of(keep(r, a->attribute))) = r->rule_count;
    return 0;
}

static int add_skipped(void *arg, const strata_task *t, uint64_t done_ms)
{
    (void)done_ms;
    struct audit_claim *claim = claim_of(arg, t->id);
    if (claim != NULL) {
        claim->verdict = AUDIT_NOT_LANDED;
        claim->why = "it is done under a landing rule, but no merge is recorded";
    }
    return 0;
}

/* When this part of a rule was set for this scope, or 0. */
static uint64_t part_set_ms(const struct claims_reader *r, const char *part, const char *scope,
                            const char *name)
{
    char attribute[STRATA_NAME_SIZE_MAX + 32];
    (void)snprintf(attribute, sizeof attribute, "%s%s%s", part, scope, name);
    size_t number = st_map_get(&r->rules, 0, st_str_of(attribute));
    return number != 0 ? r->rule_times[number - 1] : 0;
}

/* The nearest place decides: the task, its groups, its channel, the workspace. */
static uint64_t part_since_ms(struct claims_reader *r, const char *part,
                              const struct audit_claim *claim)
{
    /* The moves of two copies can make a cycle of groups. No true chain has more than all tasks. */
    const struct audit_claim *at = claim;
    for (size_t depth = 0; at != NULL && depth < r->audit->claim_count; depth++) {
        uint64_t set_ms = part_set_ms(r, part, " #", at->id);
        if (set_ms != 0)
            return set_ms;
        at = claim_of(r, at->parent);
    }

    uint64_t for_channel_ms = part_set_ms(r, part, " channel ", claim->channel);
    return for_channel_ms != 0 ? for_channel_ms : part_set_ms(r, part, "", "");
}

static enum audit_verdict verdict_without_git(const char *landed)
{
    if (strcmp(landed, "no code") == 0)
        return AUDIT_NO_CODE;
    if (strcmp(landed, "waived") == 0)
        return AUDIT_WAIVED;
    if (strcmp(landed, "rule lifted") == 0)
        return AUDIT_RULE_LIFTED;
    if (strcmp(landed, "checked") == 0)
        return AUDIT_CHECK_ONLY;
    return AUDIT_UNVERIFIED;
}

/* An import or a ticked new line makes such a task. It has no work to verify, so a person should see it. */
static int judge_added_done(struct claims_reader *r, strata *s, struct audit_claim *claim)
{
    strata_landing_rule rule;
    int code = strata_landing_rule_get(s, claim->id, &rule);
    if (code != STRATA_OK)
        return code;

    bool under_target = rule.lands && claim->done_ms >= part_since_ms(r, "target", claim);
    bool under_check = rule.checks && claim->done_ms >= part_since_ms(r, "check", claim);
    if (under_target || under_check)
        claim->verdict = AUDIT_ADDED_DONE;
    return STRATA_OK;
}

static int complete(struct claims_reader *r, strata *s, struct audit_claim *claim)
{
    if (claim->is_added_done && claim->landed[0] == '\0')
        return judge_added_done(r, s, claim);
    if (!claim->done || claim->landed[0] == '\0')
        return STRATA_OK;

    claim->verdict = verdict_without_git(claim->landed);
    if (claim->verdict != AUDIT_UNVERIFIED)
        return STRATA_OK;

    struct st_str target = st_str_of(claim->landed);
    if (!st_take_text(&target, "on ") || target.n == 0) {
        claim->why = "this version does not know the way in which it became done";
        return STRATA_OK;
    }
    claim->target = target.p;

    strata_landing_rule rule;
    int code = strata_landing_rule_get(s, claim->id, &rule);
    claim->needs_check = code == STRATA_OK && rule.checks;
    bool has_other_target =
        code == STRATA_OK && rule.target[0] != '\0' && strcmp(rule.target, claim->target) != 0;
    if (has_other_target)
        claim->newer_target = keep(r, rule.target);
    claim->check_is_newer = part_since_ms(r, "check", claim) > claim->done_ms;
    return code;
}

static int read_all(struct claims_reader *r, strata *s)
{
    strata_task_query tasks = {.size = sizeof tasks, .view = STRATA_TASKS_ALL};
    int code = strata_task_each(s, &tasks, add_task, r);

    /* The state comes first, because the others are compared with its record. */
    static const char *const attributes[] = {"state",  "title",     "landed",      "checked",
                                             "commit", "land_step", "undone_moves"};
    for (size_t i = 0; i < sizeof attributes / sizeof *attributes && code == STRATA_OK; i++) {
        strata_fact_query query = {.size = sizeof query, .attribute = attributes[i]};
        code = strata_fact_each(s, &query, add_attribute, r);
    }

    strata_fact_query rules = {.size = sizeof rules, .entity = ST_LANDING_ENTITY};
    if (code == STRATA_OK)
        code = strata_fact_each(s, &rules, add_rule, r);
    if (code == STRATA_OK)
        code = strata_landing_skipped_each(s, add_skipped, r);

    for (size_t i = 0; i < r->audit->claim_count && code == STRATA_OK; i++)
        code = complete(r, s, &r->audit->claims[i]);
    return code;
}

int audit_claims_read(struct audit_landing *a, strata *s)
{
    struct claims_reader r = {.audit = a};
    int code = read_all(&r, s);

    a->failed |= !st_map_release(&r.numbers);
    a->failed |= !st_map_release(&r.rules);
    free(r.rule_times);
    return code;
}
