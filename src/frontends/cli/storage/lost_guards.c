/* lost_guards.c - see lost_guards.h. Each such protection is a fact, so this compares facts. */
#include "frontends/cli/storage/lost_guards.h"

#include "base/util/alloc.h"
#include "engine/causal/task_fields.h"
#include "engine/core/own_entities.h"
#include "engine/core/record.h"

static const struct guard_entity {
    const char *name, *what;
} guard_entities[] = {
    {ST_RULES_ENTITY, "the pause or rule"},
    {ST_LANDING_ENTITY, "the landing rule"},
    {ST_ONCE_TOOLS_ENTITY, "the rule for the once-only tool"},
};

/* A value that the state once had. */
struct earlier_value {
    const char *entity, *attribute, *value;
};

static bool guards_task(const struct earlier_value *v)
{
    if (strata_entity_kind(v->entity) != STRATA_ENTITY_NUMBERED)
        return false;
    if (strcmp(v->attribute, "state") != 0)
        return st_task_field_has(st_str_of(v->attribute), STRATA_FIELD_RULE);

    return strcmp(v->value, "held") == 0 || strcmp(v->value, "blocked") == 0 ||
           strcmp(v->value, "cancelled") == 0;
}

/* NULL: the value protects nothing. */
static const char *guard_named(struct cli *c, const struct earlier_value *v)
{
    for (size_t i = 0; i < sizeof guard_entities / sizeof *guard_entities; i++)
        if (strcmp(v->entity, guard_entities[i].name) == 0)
            return cli_format(c, "%s `%s`", guard_entities[i].what, v->attribute);

    /* A secret that is lost opens nothing. Only a revocation has a space in its name, and the secret's
     * name as its value. */
    if (strcmp(v->entity, ST_SECRETS_ENTITY) == 0) {
        bool is_revocation = strchr(v->attribute, ' ') != NULL;
        return is_revocation ? cli_format(c, "the revocation of the access token `%s`", v->value)
                             : NULL;
    }

    /* A task that is gone needs no protection. */
    strata_attribute title;
    if (!guards_task(v) || strata_fact_get(c->s, v->entity, "title", 0, &title) != STRATA_OK)
        return NULL;
    return cli_format(c, "`%s %s` of task %s", v->attribute, v->value, v->entity + 1);
}

/* NULL: the value protects nothing, or it still counts. */
static const char *lost_guard(struct cli *c, const struct earlier_value *v)
{
    const char *guard = guard_named(c, v);
    if (guard == NULL)
        return NULL;

    strata_attribute now;
    bool is_kept = strata_fact_get(c->s, v->entity, v->attribute, 0, &now) == STRATA_OK &&
                   now.shown != NULL && strcmp(now.shown->value, v->value) == 0;
    return is_kept ? NULL : guard;
}

/* --- after a restore -------------------------------------------------------------------------- */

static int warn_if_lost(void *c, const strata_attribute *a)
{
    if (a->shown == NULL || a->shown->kind != STRATA_ITEM_VALUE)
        return 0;

    const char *guard =
        lost_guard(c, &(struct earlier_value){a->entity, a->attribute, a->shown->value});
    if (guard != NULL)
        cli_warn(c, "the restore has undone %s; an operator must do it again", guard);
    return 0;
}

bool cli_warn_of_lost_guards(struct cli *c, const char *earlier_dir)
{
    const strata_options options = {
        .size = sizeof options, .state_dir = earlier_dir, .read_only = true};
    const strata_fact_query all = {.size = sizeof all};
    strata_error ignored;
    strata *earlier = NULL;

    int code = strata_open(c->dir, &options, &earlier, &ignored);
    if (code == STRATA_OK)
        code = strata_fact_each(earlier, &all, warn_if_lost, c);

    strata_close(earlier);
    return code == STRATA_OK || code == STRATA_NOT_FOUND;
}

/* --- after a repair --------------------------------------------------------------------------- */

static const char *text_of(struct cli *c, struct st_str text)
{
    return cli_format(c, "%.*s", (int)text.n, text.p);
}

static const char *guard_lost_with(struct cli *c, const struct st_op *op)
{
    bool may_guard =
        st_own_entity(op->entity) != NULL || st_entity_kind(op->entity) == ST_ENTITY_NUMBERED;
    if (op->kind != ST_OP_SET || !may_guard)
        return NULL;

    return lost_guard(c, &(struct earlier_value){text_of(c, op->entity), text_of(c, op->attribute),
                                                 text_of(c, op->value)});
}

void cli_quarantined_guards_each(struct cli *c, const char *name,
                                 void (*visit)(void *arg, const char *what), void *arg)
{
    struct st_str lent;
    if (strata_quarantine_read(c->s, name, &lent.p, &lent.n) != STRATA_OK)
        return;

    ST_AUTO(st_buf_release) struct st_buf text = {.alloc = st_alloc_libc()};
    st_buf_add_str(&text, lent);

    struct st_record_scratch scratch;
    st_record_scratch_init(&scratch, st_alloc_libc());
    for (struct st_str rest = st_buf_str(&text); rest.n > 0;) {
        struct st_str line = st_take_until(&rest, '\n');
        line.n = (size_t)(rest.p - line.p); /* with its newline */

        struct st_record record;
        if (st_record_decode(line, &scratch, &record) != ST_OK)
            continue;

        for (size_t i = 0; i < record.op_count; i++) {
            const char *guard = guard_lost_with(c, &record.ops[i]);
            if (guard != NULL)
                visit(arg,
                      cli_format(
                          c,
                          "%s is in quarantine, and does not count; an operator must do it again",
                          guard));
        }
    }
    st_record_scratch_release(&scratch);
}
