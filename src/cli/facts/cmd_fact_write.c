/*
 * cmd_fact_write.c - writing facts: set, add, remove, unset. Reading them: cmd_fact_read.c.
 *
 * An answer to a write tells what it replaced: "api port = 9090 (replaced 8080, ann, 5 s ago)". If
 * an agent overwrites a value that it has not read, it gets a warning on standard error.
 */
#include "cli/base/cli.h"
#include "store/system/alloc.h"

#include <stdlib.h>

static const struct cli_option opt_expect = {
    "--expect", 0, "OLD", "write only if the current value is OLD; otherwise exit with 3", 0};
static const struct cli_option opt_expect_absent = {
    "--expect-absent", 0, NULL, "write only if there is no value; otherwise exit with 3", 0};

/* --- answers to writes ------------------------------------------------------------------------ */

static json_t *written_json(const strata_op *op, const strata_written *w)
{
    static const char *const kinds[] = {[STRATA_SET] = "set",
                                        [STRATA_UNSET] = "unset",
                                        [STRATA_ADD] = "add",
                                        [STRATA_REMOVE] = "remove"};
    json_t *o = json_pack("{s:s,s:s,s:s,s:s,s:o,s:i,s:b,s:b}", "kind", kinds[op->kind], "entity",
                          op->entity, "attribute", op->attribute, "id", w->id, "time",
                          out_json_time(w->time_ms), "replaced_count", (int)w->replaced_count,
                          "unseen", w->unseen, "changed", w->changed);
    if (op->kind != STRATA_UNSET) {
        o = out_json_set(o, "value", out_json_text(op->value, op->value_size));
        o = out_json_set(o, "link", json_boolean(op->link));
    }
    if (op->kind == STRATA_SET || op->kind == STRATA_UNSET)
        o = out_json_set(o, "replaced",
                         w->replaced_count > 0 ? out_json_item(&w->replaced) : json_null());
    return o;
}

static struct say_words value_of(const strata_item *item)
{
    if (item->kind == STRATA_ITEM_ABSENT)
        return (struct say_words){"unset"};
    return say_cut(item->value, item->value_size, SAY_VALUE_SHOWN);
}

static void put_written(const strata_op *op, const strata_written *w)
{
    const strata_item *old = &w->replaced;
    bool member = op->kind == STRATA_ADD || op->kind == STRATA_REMOVE;
    say_change(stdout, op);
    if (member && !w->changed)
        cli_put(op->kind == STRATA_ADD ? " (it had it already)" : " (it did not have it)");
    if (!member && w->replaced_count > 0) {
        cli_put(" (%s %s, %s", old->kind == STRATA_ITEM_ABSENT ? "was" : "replaced",
                value_of(old).text, say_origin(old->agent, "", old->time_ms).text);
        if (w->replaced_count > 1)
            cli_put("; and %u more", w->replaced_count - 1);
        cli_put(")");
    }
    (void)putchar('\n');
}

static void warn_unseen(struct cli *c, const strata_op *op, const strata_written *w)
{
    if (w->unseen)
        cli_warn(c,
                 "you had not read what you replaced in %s %s: %s, by %s. It is kept; see: strata "
                 "pending --unseen",
                 op->entity, op->attribute, value_of(&w->replaced).text,
                 say_origin(w->replaced.agent, "", w->replaced.time_ms).text);
}

/* The value that stands in the way of --expect, after STRATA_CONFLICT. */
static int fail_conflict(struct cli *c, int code, const strata_op *op)
{
    strata_error e = *strata_last_error(c->s);
    strata_attribute a = {0};

    int got = strata_fact_get(c->s, op->entity, op->attribute, 0, &a);
    if (got == STRATA_NOT_FOUND)
        return cli_error(c, code, "nothing was written", "%s %s has no value now", op->entity,
                         op->attribute);
    if (got != STRATA_OK || a.shown == NULL)
        return cli_error(c, code, e.hint, "%s", e.message);
    return cli_error(c, code,
                     a.pending ? "nothing was written; see: strata pending"
                               : "nothing was written; decide with this value in mind",
                     "%s %s is %s now (%s)%s", op->entity, op->attribute,
                     say_cut(a.shown->value, a.shown->value_size, SAY_VALUE_SHOWN).text,
                     say_origin(a.shown->agent, "", a.shown->time_ms).text,
                     a.pending ? ", and other values are pending" : "");
}

/* Writes and answers. expect may be NULL. */
static int write_ops(struct cli *c, const strata_op *ops, size_t count, const strata_expect *expect)
{
    unsigned flags = STRATA_ANSWER | (c->no_flush ? STRATA_NO_FLUSH : 0);
    strata_written *written = calloc(count, sizeof(*written));
    int status = 0;

    if (written == NULL)
        return cli_error(c, STRATA_NO_MEMORY, NULL, "out of memory");
    int code = strata_write(c->s, ops, count, flags, expect, written);
    if (code == STRATA_CONFLICT && expect != NULL) {
        status = fail_conflict(c, code, &ops[0]);
    } else if (code != STRATA_OK) {
        status = cli_fail(c, code);
    } else if (c->json && count == 1) {
        status = cli_json(c, written_json(&ops[0], &written[0]));
    } else if (c->json) {
        for (size_t i = 0; i < count; i++)
            (void)cli_append(c->list, written_json(&ops[i], &written[i]));
        status = cli_pack(c, "{s:O}", "written", c->list);
    } else if (c->quiet) {
        (void)printf("%s\n", written[0].id);
    } else {
        for (size_t i = 0; i < count; i++)
            put_written(&ops[i], &written[i]);
    }
    for (size_t i = 0; code == STRATA_OK && i < count; i++)
        warn_unseen(c, &ops[i], &written[i]);
    free(written);
    return status;
}

/* --- set, add, remove ------------------------------------------------------------------------- */

/* A tracked file is written through the file, so that its text and its versions stay together. */
static void check_subject(struct cli *c)
{
    cli_subject_check(c);
    if (strata_entity_kind(c->args[0]) == STRATA_ENTITY_DOCUMENT)
        cli_refuse(c, STRATA_DENIED, "edit the file, or use: strata append FILE TEXT",
                   "entities that begin with file: are tracked files; nothing was written");
}

static int write_value(struct cli *c, int kind)
{
    check_subject(c);
    struct st_str value = cli_text(c, "VALUE", c->args[2], STRATA_VALUE_SIZE_MAX);
    bool absent = cli_given(c, &opt_expect_absent);
    if (absent && cli_given(c, &opt_expect))
        cli_usage(c, "give either --expect or --expect-absent");
    struct st_str old = cli_text_option(c, &opt_expect);
    if (cli_open(c) != 0)
        return c->status;
    strata_expect expect = {.absent = absent, .value = old.p, .value_size = old.n};
    strata_op op = {
        .kind = kind,
        .entity = c->args[0],
        .attribute = c->args[1],
        .value = value.p,
        .value_size = value.n,
        .link = cli_given(c, &opt_link),
    };
    return write_ops(c, &op, 1, absent || old.p != NULL ? &expect : NULL);
}

static int cmd_fact_set(struct cli *c)
{
    return write_value(c, STRATA_SET);
}

static int cmd_fact_add(struct cli *c)
{
    return write_value(c, STRATA_ADD);
}

static int cmd_fact_remove(struct cli *c)
{
    return write_value(c, STRATA_REMOVE);
}

/* --- unset ------------------------------------------------------------------------------------ */

struct unset_list {
    strata_op *ops;
    size_t count, cap;
    struct cli *c;
};

static int add_unset(struct unset_list *list, int kind, const strata_attribute *a,
                     const strata_item *item)
{
    struct cli *c = list->c;
    if (list->count == STRATA_RECORD_OPS_MAX) {
        cli_refuse(c, STRATA_LIMIT, "unset its attributes one by one",
                   "%s has more than %d values; nothing was written", say_shown(a->entity).text,
                   STRATA_RECORD_OPS_MAX);
        return 1;
    }
    if (!st_grow(&list->ops, &list->cap, list->count + 1, sizeof(*list->ops)))
        return STRATA_NO_MEMORY;
    strata_op *op = &list->ops[list->count++];
    *op = (strata_op){
        .kind = kind, .entity = c->args[0], .attribute = cli_format(c, "%s", a->attribute)};
    if (item == NULL)
        return 0;
    op->value = st_arena_text(&c->texts, (struct st_str){item->value, item->value_size});
    op->value_size = item->value_size;
    op->link = item->link;
    return op->value != NULL ? 0 : STRATA_NO_MEMORY;
}

static int visit_unset(void *arg, const strata_attribute *a)
{
    struct unset_list *list = arg;
    bool value = false;
    int result = 0;

    /* An unset also removes members. Single removals let the answer and the history name them. */
    if (a->count > STRATA_RECORD_OPS_MAX - list->count)
        return add_unset(list, STRATA_UNSET, a, NULL);
    for (size_t i = 0; i < a->count && result == 0; i++) {
        if (a->items[i].kind == STRATA_ITEM_MEMBER)
            result = add_unset(list, STRATA_REMOVE, a, &a->items[i]);
        else
            value |= a->items[i].kind == STRATA_ITEM_VALUE;
    }
    if (value && result == 0)
        result = add_unset(list, STRATA_UNSET, a, NULL);
    return result;
}

/* One record that takes away all that the entity, or one attribute of it, shows. */
static int unset_all(struct cli *c, const char *entity, const char *attribute)
{
    strata_fact_query query = {.size = sizeof(query), .entity = entity, .attribute = attribute};
    struct unset_list list = {.c = c};

    int code = strata_fact_each(c->s, &query, visit_unset, &list);
    int status = c->status;
    if (code != STRATA_OK && code != STRATA_NOT_FOUND)
        status = cli_fail(c, code);
    else if (list.count == 0)
        status = cli_error(c, STRATA_NOT_FOUND, NULL, "%s%s%s has no value; nothing was written",
                           say_shown(entity).text, attribute != NULL ? " " : "",
                           attribute != NULL ? attribute : "");
    else if (status == 0)
        status = write_ops(c, list.ops, list.count, NULL);
    free(list.ops);
    return status;
}

static int cmd_fact_unset(struct cli *c)
{
    if (c->arg_count == 2 && cli_given(c, &opt_expect))
        return write_value(c, STRATA_UNSET);
    check_subject(c);
    if (cli_given(c, &opt_expect))
        cli_usage(c, "--expect is about one attribute: strata fact unset ENTITY ATTRIBUTE");
    if (cli_open(c) != 0)
        return c->status;
    return unset_all(c, c->args[0], c->args[1]);
}

/* clang-format off */
const struct cli_command cli_fact_write_commands[] = {
    {"fact set", "ENTITY ATTRIBUTE VALUE", 3, 3, {&opt_link, &opt_expect, &opt_expect_absent},
     "set an attribute to one value",
     "Replaces the value that this copy shows. The answer names the old value, its author and its "
     "age. Once the command has answered, the new value is stored.\n\n"
     "VALUE is literal text. @FILE reads it from a file, and `-` from standard input; both drop "
     "one final newline. @@x means the text @x.",
     {{"strata fact set api port 9090", "one value"},
      {"strata fact set api port 9090 --expect 8080", "only if it is 8080 now; else exit 3"},
      {"strata fact set build lock ann --expect-absent", "only if it has no value"},
      {"strata fact set api owner ann --link", "a value that points at the entity ann"},
      {"git log -1 | strata fact set repo head -", "a longer text"}},
     cmd_fact_set, CLI_PAGE_ACTS},
    {"fact add", "ENTITY ATTRIBUTE VALUE", 3, 3, {&opt_link},
     "add a member to an attribute with several values",
     "Replaces nothing: the additions of all agents stay.",
     {{"strata fact add api tag public", "one more tag"},
      {"strata fact add api uses db --link", "one more link to an entity"}},
     cmd_fact_add, CLI_PAGE_ACTS},
    {"fact remove", "ENTITY ATTRIBUTE VALUE", 3, 3, {&opt_link},
     "remove one member from an attribute", NULL,
     {{"strata fact remove api tag public", "the other tags stay"}},
     cmd_fact_remove, CLI_PAGE_ACTS},
    {"fact unset", "ENTITY [ATTRIBUTE]", 1, 2, {&opt_expect},
     "remove the value of an attribute, or all values of an entity",
     "The history keeps the old values. Without ATTRIBUTE, it removes all values and members of "
     "the entity in one step.",
     {{"strata fact unset api port", "one attribute"},
      {"strata fact unset api", "the whole entity"},
      {"strata fact unset build lock --expect ann", "only if it is ann now; else exit 3"}},
     cmd_fact_unset, CLI_PAGE_ACTS},
    {0},
};
/* clang-format on */
