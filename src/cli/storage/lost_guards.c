/* lost_guards.c - see lost_guards.h. Each such protection is a fact, so this compares facts. */
#include "cli/storage/lost_guards.h"

#include "core/own_entities.h"

static const struct guard_entity {
    const char *name, *what;
} guard_entities[] = {
    {ST_RULES_ENTITY, "the pause or rule"},
    {ST_LANDING_ENTITY, "the rule of landing"},
    {ST_ONCE_TOOLS_ENTITY, "the rule for the once-only tool"},
    {ST_SECRETS_ENTITY, "the revocation of the secret"},
};

struct guard_comparison {
    struct cli *c;
    const struct guard_entity *entity;
};

static bool is_kept(strata *s, const strata_attribute *earlier)
{
    strata_attribute now;
    if (strata_fact_get(s, earlier->entity, earlier->attribute, 0, &now) != STRATA_OK)
        return false;
    return now.shown != NULL && strcmp(now.shown->value, earlier->shown->value) == 0;
}

static int warn_if_lost(void *arg, const strata_attribute *earlier)
{
    const struct guard_comparison *x = arg;
    if (earlier->shown == NULL || earlier->shown->kind != STRATA_ITEM_VALUE)
        return 0;

    /* A secret that is lost opens nothing. Only a revocation has a space in its name, and the secret's
     * name as its value. */
    bool is_of_secret = strcmp(earlier->entity, ST_SECRETS_ENTITY) == 0;
    if (is_of_secret && strchr(earlier->attribute, ' ') == NULL)
        return 0;

    if (!is_kept(x->c->s, earlier))
        cli_warn(x->c, "the restore has undone %s `%s`; a person has to repeat it", x->entity->what,
                 is_of_secret ? earlier->shown->value : earlier->attribute);
    return 0;
}

bool cli_warn_of_lost_guards(struct cli *c, const char *earlier_dir)
{
    const strata_options options = {
        .size = sizeof options, .state_dir = earlier_dir, .read_only = true};
    strata_error ignored;
    strata *earlier = NULL;
    int code = strata_open(c->dir, &options, &earlier, &ignored);

    for (size_t i = 0; i < sizeof guard_entities / sizeof *guard_entities && code == STRATA_OK;
         i++) {
        const strata_fact_query query = {.size = sizeof query, .entity = guard_entities[i].name};
        struct guard_comparison x = {c, &guard_entities[i]};
        code = strata_fact_each(earlier, &query, warn_if_lost, &x);
        if (code == STRATA_NOT_FOUND)
            code = STRATA_OK;
    }

    strata_close(earlier);
    return code == STRATA_OK;
}
