/*
 * write_facts.c - the actions `fact set`, `fact add`, `fact remove` and `fact unset`.
 *
 * An answer to a write tells what it replaced: "api port = 9090 (replaced 8080, ann, 5 s ago)". If
 * an agent overwrites a value that it has not read, it gets a warning.
 */
#include "actions/facts/write_facts.h"

#include "actions/facts/fact_params.h"

static const struct param param_value = {
    .name = "value",
    .placeholder = "VALUE",
    .type = PARAM_TEXT,
    .traits = PARAM_REQUIRED,
};
static const struct param param_expect = {
    .name = "expect",
    .option = "--expect",
    .placeholder = "OLD",
    .help = "write only if the current value is OLD; otherwise exit with 3",
    .type = PARAM_TEXT,
};
static const struct param param_expect_absent = {
    .name = "expect_absent",
    .option = "--expect-absent",
    .help = "write only if there is no value; otherwise exit with 3",
    .type = PARAM_FLAG,
};

/* --- the answer ------------------------------------------------------------------------------- */

static bool is_about_member(const strata_op *op)
{
    return op->kind == STRATA_ADD || op->kind == STRATA_REMOVE;
}

static json_t *written_json(const strata_op *op, const strata_written *written)
{
    static const char *const kinds[] = {
        [STRATA_SET] = "set",
        [STRATA_UNSET] = "unset",
        [STRATA_ADD] = "add",
        [STRATA_REMOVE] = "remove",
    };
    json_t *o =
        json_pack("{s:s,s:s,s:s,s:s,s:o,s:i,s:b,s:b}", "kind", kinds[op->kind], "entity",
                  op->entity, "attribute", op->attribute, "id", written->id, "time",
                  out_json_time(written->time_ms), "replaced_count", (int)written->replaced_count,
                  "unseen", written->unseen, "changed", written->changed);

    if (op->kind != STRATA_UNSET) {
        o = out_json_set(o, "value", out_json_text(op->value, op->value_size));
        o = out_json_set(o, "link", json_boolean(op->link));
    }
    if (!is_about_member(op)) {
        bool replaced = written->replaced_count > 0;
        o = out_json_set(o, "replaced", replaced ? out_json_item(&written->replaced) : json_null());
    }
    return o;
}

static json_t *writing_json(const struct fact_writing *writing)
{
    if (writing->count == 1)
        return written_json(&writing->ops[0], &writing->written[0]);

    json_t *list = json_array();
    for (size_t i = 0; i < writing->count; i++)
        list = out_json_append(list, written_json(&writing->ops[i], &writing->written[i]));
    return json_pack("{s:o}", "written", list);
}

static struct say_words say_value(const strata_item *item)
{
    if (item->kind == STRATA_ITEM_ABSENT)
        return (struct say_words){"unset"};
    return say_cut(item->value, item->value_size, SAY_VALUE_SHOWN);
}

static void put_replaced(FILE *f, const strata_written *written)
{
    const strata_item *old = &written->replaced;
    say_put(f, " (%s %s, %s", old->kind == STRATA_ITEM_ABSENT ? "was" : "replaced",
            say_value(old).text, say_origin(old->agent, "", old->time_ms).text);
    if (written->replaced_count > 1)
        say_put(f, "; and %u more", written->replaced_count - 1);
    (void)fputc(')', f);
}

static void put_written(FILE *f, const strata_op *op, const strata_written *written)
{
    say_change(f, op);
    if (op->kind == STRATA_ADD && !written->changed)
        (void)fputs(" (it had it already)", f);
    else if (op->kind == STRATA_REMOVE && !written->changed)
        (void)fputs(" (it did not have it)", f);
    else if (!is_about_member(op) && written->replaced_count > 0)
        put_replaced(f, written);
    (void)fputc('\n', f);
}

static void writing_text(struct action_call *call, FILE *f)
{
    const struct fact_writing *writing = call->shown;
    if (call->caller.quiet) {
        (void)fprintf(f, "%s\n", writing->written[0].id);
        return;
    }
    for (size_t i = 0; i < writing->count; i++)
        put_written(f, &writing->ops[i], &writing->written[i]);
}

static void warn_of_unseen(struct action_call *call, const strata_op *op, const strata_item *old)
{
    action_warn(call,
                "you overwrote a value of %s %s that you had not read: %s, by %s. It is kept; see: "
                "strata pending --unseen",
                op->entity, op->attribute, say_value(old).text,
                say_origin(old->agent, "", old->time_ms).text);
}

/* --- writing ---------------------------------------------------------------------------------- */

/* The attribute is not as the caller expected. So the error says how it is. */
static int refuse_unexpected(struct action_call *call, struct fact_writing *writing)
{
    const strata_op *op = &writing->ops[0];
    strata_error conflict = *strata_last_error(call->s);

    strata_attribute now = {0};
    int code = strata_fact_get(call->s, op->entity, op->attribute, 0, &now);
    if (code == STRATA_NOT_FOUND)
        return action_refuse(call, STRATA_CONFLICT, "nothing was written", "%s %s has no value now",
                             op->entity, op->attribute);
    if (code != STRATA_OK || now.shown == NULL)
        return action_refuse(call, STRATA_CONFLICT, conflict.hint, "%s", conflict.message);

    const strata_item *value = now.shown;
    writing->unexpected = value;
    const char *state =
        action_format(call, "%s %s is %s now (%s)", op->entity, op->attribute,
                      say_cut(value->value, value->value_size, SAY_VALUE_SHOWN).text,
                      say_origin(value->agent, "", value->time_ms).text);
    if (!now.pending)
        return action_refuse(call, STRATA_CONFLICT,
                             "nothing was written; check the current value before you try again",
                             "%s", state);

    action_refuse(call, STRATA_CONFLICT, "nothing was written; see: strata pending",
                  "%s, and it has conflicting values", state);
    return action_recommend(call, "pending");
}

/* Writes the operations as one record. `expect` may be NULL. */
static int write_record(struct action_call *call, const strata_op *ops, size_t count,
                        const strata_expect *expect)
{
    struct fact_writing *writing = action_memory(call, sizeof *writing);
    writing->ops = memcpy(action_memory(call, count * sizeof *ops), ops, count * sizeof *ops);
    writing->written = action_memory(call, count * sizeof *writing->written);
    writing->count = count;
    call->shown = writing;

    unsigned flags = STRATA_ANSWER | action_write_flags(call);
    int code = strata_write(call->s, ops, count, flags, expect, writing->written);
    if (code == STRATA_CONFLICT && expect != NULL)
        return refuse_unexpected(call, writing);
    if (code != STRATA_OK)
        return code;

    for (size_t i = 0; i < count; i++)
        if (writing->written[i].unseen)
            warn_of_unseen(call, &ops[i], &writing->written[i].replaced);

    if (call->out != NULL)
        return STRATA_OK;
    return action_result(call, writing_json(writing));
}

/* The text of a tracked file and its versions must stay together. So only the file is written. */
static int check_entity(struct action_call *call)
{
    if (strata_entity_kind(action_text(call, &param_entity)) != STRATA_ENTITY_DOCUMENT)
        return STRATA_OK;

    action_refuse(call, STRATA_DENIED, "edit the file, or use: strata append FILE TEXT",
                  "entities that begin with file: are tracked files; nothing was written");
    return action_recommend(call, "append");
}

static int write_one(struct action_call *call, int kind, const char *attribute)
{
    if (check_entity(call) != STRATA_OK)
        return call->error.code;

    struct st_str old = action_value(call, &param_expect)->text;
    bool expects_value = action_given(call, &param_expect);
    bool expects_none = action_given(call, &param_expect_absent);
    if (expects_value && expects_none)
        return action_usage(call, "give either %s or %s", action_label(call, &param_expect),
                            action_label(call, &param_expect_absent));

    struct st_str value = action_value(call, &param_value)->text;
    strata_op op = {
        .kind = kind,
        .entity = action_text(call, &param_entity),
        .attribute = attribute,
        .value = value.p,
        .value_size = value.n,
        .link = action_given(call, &param_link),
    };
    strata_expect expect = {.absent = expects_none, .value = old.p, .value_size = old.n};
    return write_record(call, &op, 1, expects_value || expects_none ? &expect : NULL);
}

static int fact_set(struct action_call *call)
{
    return write_one(call, STRATA_SET, action_text(call, &param_attribute));
}

static int fact_add(struct action_call *call)
{
    return write_one(call, STRATA_ADD, action_text(call, &param_attribute));
}

static int fact_remove(struct action_call *call)
{
    return write_one(call, STRATA_REMOVE, action_text(call, &param_attribute));
}

/* --- unset ------------------------------------------------------------------------------------ */

/* The operations that take away all that an entity, or one attribute of it, shows. */
struct fact_removals {
    struct action_call *call;
    strata_op *ops; /* has room for one record */
    size_t count;
    bool too_many;
};

/* Removes the member or, if that is NULL, unsets the attribute. */
static void add_removal(struct fact_removals *removals, const char *attribute,
                        const strata_item *member)
{
    struct action_call *call = removals->call;
    if (removals->count == STRATA_RECORD_OPS_MAX) {
        removals->too_many = true;
        return;
    }

    strata_op *op = &removals->ops[removals->count++];
    op->kind = member != NULL ? STRATA_REMOVE : STRATA_UNSET;
    op->entity = action_text(call, &param_entity);
    op->attribute = action_format(call, "%s", attribute);
    if (member == NULL)
        return;

    char *value = action_memory(call, member->value_size + 1);
    op->value = memcpy(value, member->value, member->value_size);
    op->value_size = member->value_size;
    op->link = member->link;
}

/* An unset also removes the members, but the answer and the history would not name them. So each
 * member gets a removal of its own, if the record has room for that. */
static int add_removals(void *arg, const strata_attribute *attribute)
{
    struct fact_removals *removals = arg;
    bool has_room = attribute->count <= STRATA_RECORD_OPS_MAX - removals->count;
    bool needs_unset = !has_room;

    for (size_t i = 0; has_room && i < attribute->count; i++) {
        const strata_item *item = &attribute->items[i];
        if (item->kind == STRATA_ITEM_MEMBER)
            add_removal(removals, attribute->attribute, item);
        else if (item->kind == STRATA_ITEM_VALUE)
            needs_unset = true;
    }
    if (needs_unset)
        add_removal(removals, attribute->attribute, NULL);
    return removals->too_many ? 1 : 0;
}

static int unset_all(struct action_call *call, const char *entity, const char *attribute)
{
    struct fact_removals removals = {
        .call = call,
        .ops = action_memory(call, STRATA_RECORD_OPS_MAX * sizeof(strata_op)),
    };
    strata_fact_query query = {.size = sizeof query, .entity = entity, .attribute = attribute};
    int code = strata_fact_each(call->s, &query, add_removals, &removals);
    if (code != STRATA_OK && code != STRATA_NOT_FOUND)
        return code;

    if (removals.too_many)
        return action_refuse(call, STRATA_LIMIT, "unset its attributes one by one",
                             "%s has more than %d values; nothing was written",
                             say_shown(entity).text, STRATA_RECORD_OPS_MAX);
    if (removals.count > 0)
        return write_record(call, removals.ops, removals.count, NULL);

    const char *subject = action_format(call, "%s", say_shown(entity).text);
    if (attribute != NULL)
        subject = action_format(call, "%s %s", subject, attribute);
    return action_refuse(call, STRATA_NOT_FOUND, NULL, "%s has no value; nothing was written",
                         subject);
}

static int fact_unset(struct action_call *call)
{
    const char *attribute = action_text(call, &param_attribute_or_all);
    bool expects = action_given(call, &param_expect);
    if (expects && attribute != NULL)
        return write_one(call, STRATA_UNSET, attribute);

    if (check_entity(call) != STRATA_OK)
        return call->error.code;
    if (expects)
        return action_usage(call,
                            "--expect needs an attribute: strata fact unset ENTITY ATTRIBUTE");
    return unset_all(call, action_text(call, &param_entity), attribute);
}

const struct action fact_write_actions[] = {
    {
        .name = "fact set",
        .params = {&param_entity, &param_attribute, &param_value, &param_link, &param_expect,
                   &param_expect_absent},
        .offered = TO_CLI | TO_MCP | TO_PAGE | TO_HTTP,
        .who = WHO_DEPENDS,
        .run = fact_set,
        .text = writing_text,
        .summary = "set an attribute to one value",
        .details = "Replaces the value that this replica shows. The answer names the old value, "
                   "its author and its age. Once the command has answered, the new value is "
                   "stored.\n\n"
                   "VALUE is literal text. @FILE reads it from a file, and `-` from standard "
                   "input; both drop one final newline. @@x means the text @x.",
        .examples = {{"strata fact set api port 9090", "one value"},
                     {"strata fact set api port 9090 --expect 8080",
                      "only if it is 8080 now; else exit 3"},
                     {"strata fact set build lock ann --expect-absent", "only if it has no value"},
                     {"strata fact set api owner ann --link",
                      "a value that points at the entity ann"},
                     {"git log -1 | strata fact set repo head -", "a longer text"}},
    },
    {
        .name = "fact add",
        .params = {&param_entity, &param_attribute, &param_value, &param_link},
        .offered = TO_CLI | TO_MCP | TO_PAGE | TO_HTTP,
        .who = WHO_DEPENDS,
        .run = fact_add,
        .text = writing_text,
        .summary = "add a member to an attribute with several values",
        .details = "Replaces nothing: the additions of all agents stay.",
        .examples = {{"strata fact add api tag public", "one more tag"},
                     {"strata fact add api uses db --link", "one more link to an entity"}},
    },
    {
        .name = "fact remove",
        .params = {&param_entity, &param_attribute, &param_value, &param_link},
        .offered = TO_CLI | TO_MCP | TO_PAGE | TO_HTTP,
        .who = WHO_DEPENDS,
        .run = fact_remove,
        .text = writing_text,
        .summary = "remove one member from an attribute",
        .examples = {{"strata fact remove api tag public", "the other tags stay"}},
    },
    {
        .name = "fact unset",
        .params = {&param_entity, &param_attribute_or_all, &param_expect},
        .offered = TO_CLI | TO_MCP | TO_PAGE | TO_HTTP,
        .who = WHO_DEPENDS,
        .run = fact_unset,
        .text = writing_text,
        .summary = "remove the value of an attribute, or all values of an entity",
        .details = "The history keeps the old values. Without ATTRIBUTE, it removes all values and "
                   "members of the entity in one step.",
        .examples = {{"strata fact unset api port", "one attribute"},
                     {"strata fact unset api", "the whole entity"},
                     {"strata fact unset build lock --expect ann",
                      "only if it is ann now; else exit 3"}},
    },
    {0},
};
