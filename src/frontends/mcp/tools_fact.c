/* tools_fact.c - the tools fact_set and fact_search, as maps to the actions about facts. */
#include "frontends/mcp/tools.h"

#include "actions/facts/search_words.h"
#include "actions/facts/write_facts.h"
#include "frontends/mcp/actions.h"

#include <stdlib.h>

#define LIMIT_MAX 200

static const char *const modes[] = {"set", "add", "remove", "unset", NULL};

const struct mcp_field fact_set_input[] = {
    {"entity", .type = MCP_STRING},
    {"attribute", .type = MCP_STRING},
    {"value", MCP_STRING, .optional = true, .may_be_empty = true},
    {"mode", MCP_STRING, .optional = true, .choices = modes,
     .about = "set replaces (default); add, remove: one of several values"},
    {"expect", MCP_STRING, .optional = true, .about = "only if this is the value now",
     .may_be_empty = true},
    {"link", MCP_BOOLEAN, .optional = true, .about = "value names an entity"},
    {"agent", MCP_STRING, .optional = true, .about = "your name"},
    {0},
};
const struct mcp_field fact_search_input[] = {
    {"words", MCP_STRING, .optional = true, .about = "or a question; use alone"},
    {"entity", MCP_STRING, .optional = true, .about = "read one entity"},
    {"attribute", MCP_STRING, .optional = true},
    {"limit", MCP_INTEGER, .optional = true, .max = LIMIT_MAX},
    {"agent", MCP_STRING, .optional = true, .about = "your name"},
    {0},
};
const struct mcp_field fact_search_output[] = {
    {"answer", .type = MCP_STRING},
    {"count", .type = MCP_INTEGER},
    {0},
};

/* --- fact_set --------------------------------------------------------------------------------- */

static void put_subject(FILE *f, const strata_op *op)
{
    out_put_name(f, op->entity);
    (void)fputc(' ', f);
    out_put_name(f, op->attribute);
}

static void put_value(FILE *f, const char *before, const char *value, size_t size)
{
    (void)fputs(before, f);
    out_put_text(f, value, size, SAY_VALUE_SHOWN);
}

static void put_author(FILE *f, const char *before, const strata_item *item)
{
    (void)fputs(before, f);
    out_put_origin(f, out_now_ms(), item->agent, item->replica, item->time_ms, false);
    (void)fputc(')', f);
}

static void put_replaced(FILE *f, const strata_written *written)
{
    const strata_item *old = &written->replaced;
    if (written->replaced_count == 0)
        return;

    if (old->kind == STRATA_ITEM_ABSENT)
        (void)fputs(" (was unset", f);
    else
        put_value(f, " (replaced ", old->value, old->value_size);
    put_author(f, ", ", old);
}

static void put_written(FILE *f, const strata_op *op, const strata_written *written)
{
    put_subject(f, op);
    switch (op->kind) {
    case STRATA_SET:
        put_value(f, " = ", op->value, op->value_size);
        put_replaced(f, written);
        break;
    case STRATA_UNSET:
        (void)fputs(" unset", f);
        put_replaced(f, written);
        break;
    case STRATA_ADD:
        put_value(f, " has ", op->value, op->value_size);
        if (!written->changed)
            (void)fputs(" (it had it already)", f);
        break;
    default:
        put_value(f, " no longer has ", op->value, op->value_size);
        if (!written->changed)
            (void)fputs(" (it did not have it)", f);
    }

    if (written->unseen)
        (void)fputs(". You had not read what you replaced: if it matters, tell its author, or set "
                    "it again",
                    f);
}

/* `fact unset` removes the members one by one, and then the value, if there is one. The tool's
 * answer is one sentence for all of that. */
static void put_unset(FILE *f, const struct fact_writing *writing)
{
    size_t last = writing->count - 1;
    if (writing->ops[last].kind == STRATA_UNSET) {
        put_written(f, &writing->ops[last], &writing->written[last]);
        return;
    }
    put_subject(f, &writing->ops[last]);
    (void)fputs(" unset", f);
}

static int refuse_unexpected(struct mcp_call *call, const struct fact_writing *writing)
{
    const strata_item *now = writing->unexpected;
    FILE *f = mcp_say(call);
    (void)fputs("Not written: ", f);
    put_subject(f, &writing->ops[0]);

    if (now != NULL) {
        put_value(f, " is ", now->value, now->value_size);
        put_author(f, " now (", now);
    } else {
        (void)fputs(" has no such value now", f);
    }
    if (mcp_text(call, "expect")[0] == '\0')
        return mcp_refuse(call, ", and expect is empty. To replace this value, give it in expect.");
    return mcp_refuse(call, ". Decide with this in mind.");
}

static int refuse_write(struct mcp_call *call, const struct action_call *action)
{
    int code = action->error.code;
    if (code == STRATA_CONFLICT && mcp_text(call, "expect") != NULL)
        return refuse_unexpected(call, action->shown);

    bool is_file = strata_entity_kind(mcp_text(call, "entity")) == STRATA_ENTITY_DOCUMENT;
    if (code == STRATA_DENIED && is_file)
        return mcp_refuse(call, "fact_set: entities that begin with file: are tracked files: edit "
                                "the file. Nothing was done.");
    return mcp_action_refuse(call, action);
}

static bool has_value(const struct mcp_call *call)
{
    strata_attribute now;
    return strata_fact_get(call->agent->s, mcp_text(call, "entity"), mcp_text(call, "attribute"), 0,
                           &now) != STRATA_NOT_FOUND;
}

int tool_fact_set(struct mcp_call *call)
{
    const char *mode = mcp_text(call, "mode");
    char name[sizeof "fact remove"];
    (void)snprintf(name, sizeof name, "fact %s", mode != NULL ? mode : "set");

    bool unsets = strcmp(name, "fact unset") == 0;
    if (!unsets && mcp_text(call, "value") == NULL)
        return mcp_refuse(call, "fact_set: value is missing. Nothing was done.");

    bool is_about_member = !unsets && strcmp(name, "fact set") != 0;
    const char *expect = mcp_text(call, "expect");
    bool expects_empty = expect != NULL && expect[0] == '\0';
    if (is_about_member && expect != NULL && !expects_empty)
        return mcp_refuse(call, "only a single set or unset can expect a value");

    ST_AUTO(action_release) struct action_call action;
    mcp_action_begin(call, name, &action);
    mcp_pass(call, "entity", &action, "entity");
    mcp_pass(call, "attribute", &action, "attribute");
    mcp_pass(call, "value", &action, "value");
    mcp_pass(call, "link", &action, "link");

    /* An empty `expect` may be a filler, or a guard. Both allow the write if there is no value to lose. */
    if (expects_empty && !unsets && !is_about_member && !has_value(call))
        action_give_json(&action, "expect_absent", json_true());
    else if (!is_about_member)
        mcp_pass(call, "expect", &action, "expect");
    if (action_run(&action) != STRATA_OK)
        return refuse_write(call, &action);

    const struct fact_writing *writing = action.shown;
    if (unsets)
        put_unset(mcp_say(call), writing);
    else
        put_written(mcp_say(call), &writing->ops[0], &writing->written[0]);
    return MCP_DONE;
}

/* --- fact_search ------------------------------------------------------------------------------ */

static void begin_listing(struct mcp_call *call, struct action_call *action)
{
    bool has_words = mcp_text(call, "words") != NULL;
    mcp_action_begin(call, has_words ? "search" : "fact list", action);
    mcp_pass(call, "words", action, "words");
    mcp_pass(call, "entity", action, "entity");
    mcp_pass(call, "attribute", action, "attribute");

    /* To an action, a limit of 0 means all. To the tool, it means the default. */
    if (json_integer_value(mcp_argument(call, "limit")) > 0)
        mcp_pass(call, "limit", action, "limit");
}

static void say_listing(struct mcp_call *call, const struct action_call *action, const char *lines)
{
    const struct search_findings *findings = action_is(action, "search") ? action->shown : NULL;
    bool partial = findings != NULL && findings->partial;

    FILE *f = mcp_say(call);
    if (partial)
        (void)fputs("Nothing has all the words. Partial matches, the best first:\n", f);
    (void)fputs(lines, f);

    if (action->listed == 0)
        (void)fputs("No facts found. Try other words, or write it with fact_set.", f);
    else if (action->listed == action_limit(action))
        (void)fprintf(f, "There may be more: raise limit (at most %d).", LIMIT_MAX);

    size_t with_all_words = partial ? 0 : action->listed;
    call->structured = json_pack("{s:I}", "count", (json_int_t)with_all_words);
}

int tool_fact_search(struct mcp_call *call)
{
    bool has_subject = mcp_text(call, "entity") != NULL || mcp_text(call, "attribute") != NULL;
    if (has_subject && mcp_text(call, "words") != NULL)
        return mcp_refuse(
            call, "words are looked for in all facts: give either words, or entity and attribute");

    ST_AUTO(action_release) struct action_call action;
    begin_listing(call, &action);

    /* The answer's first line depends on what is found. So the lines are gathered first. */
    char *lines = NULL;
    size_t size = 0;
    action.out = open_memstream(&lines, &size);
    out_need_memory(action.out != NULL);
    int outcome = mcp_action_run(call, &action);
    out_need_memory(fclose(action.out) == 0);

    if (outcome == MCP_DONE)
        say_listing(call, &action, lines);
    free(lines);
    return outcome;
}

/* --- the resource of an entity ---------------------------------------------------------------- */

static int put_attribute(void *f, const strata_attribute *attribute)
{
    out_put_attribute(f, out_now_ms(), attribute);
    return 0;
}

int tool_put_entity(FILE *f, strata *s, const char *entity)
{
    strata_fact_query query = {.size = sizeof query, .entity = entity};
    return strata_fact_each(s, &query, put_attribute, f);
}
