/* tools_fact.c - fact_set and fact_search. */
#include "mcp/tools.h"

#include "output/search_output.h"
#include "output/text.h"

#include <string.h>

/* Facts in an answer unless asked for more: about as many as a model can use. */
#define LIMIT_DEFAULT 20
#define LIMIT_MAX     200
/* A value in a sentence: enough to recognise it. Bytes. */
#define VALUE_SHOWN 200

static const char *const modes[] = {"set", "add", "remove", "unset", NULL};

const struct mcp_field fact_set_input[] = {
    {"entity", .type = MCP_STRING},
    {"attribute", .type = MCP_STRING},
    {"value", MCP_STRING, .optional = true},
    {"mode", MCP_STRING, .optional = true, .choices = modes,
     .about = "set replaces (default); add, remove: one of several values"},
    {"expect", MCP_STRING, .optional = true, .about = "write only if this is the value now"},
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

static int kind_of(const char *mode)
{
    static const int kinds[] = {STRATA_SET, STRATA_ADD, STRATA_REMOVE, STRATA_UNSET};
    for (size_t i = 0; mode != NULL && modes[i] != NULL; i++)
        if (strcmp(modes[i], mode) == 0)
            return kinds[i];
    return STRATA_SET;
}

static void put_subject(FILE *f, const strata_op *op)
{
    out_put_name(f, op->entity);
    (void)fputc(' ', f);
    out_put_name(f, op->attribute);
}

static void put_replaced(FILE *f, const strata_written *w)
{
    if (w->replaced_count == 0)
        return;
    bool absent = w->replaced.kind == STRATA_ITEM_ABSENT;
    (void)fputs(absent ? " (was unset" : " (replaced ", f);
    if (!absent)
        out_put_text(f, w->replaced.value, w->replaced.value_size, VALUE_SHOWN);
    (void)fputs(", ", f);
    out_put_origin(f, out_now_ms(), w->replaced.agent, w->replaced.replica, w->replaced.time_ms,
                   false);
    (void)fputc(')', f);
}

static void put_written(FILE *f, const strata_op *op, const strata_written *w)
{
    bool several = op->kind == STRATA_ADD || op->kind == STRATA_REMOVE;
    put_subject(f, op);
    (void)fputs(op->kind == STRATA_SET     ? " = "
                : op->kind == STRATA_UNSET ? " unset"
                : op->kind == STRATA_ADD   ? " has "
                                           : " no longer has ",
                f);
    if (op->kind != STRATA_UNSET)
        out_put_text(f, op->value, op->value_size, VALUE_SHOWN);
    if (!several)
        put_replaced(f, w);
    else if (!w->changed)
        (void)fputs(op->kind == STRATA_ADD ? " (it had it already)" : " (it did not have it)", f);
    if (w->unseen)
        (void)fputs(". You had not read what you replaced: if it matters, tell its author, or set "
                    "it again",
                    f);
}

static int refuse_conflict(struct mcp_call *call, strata *s, const strata_op *op)
{
    strata_attribute a = {0};
    FILE *f = mcp_say(call);
    (void)fputs("Not written: ", f);
    put_subject(f, op);
    if (strata_fact_get(s, op->entity, op->attribute, 0, &a) == STRATA_OK && a.shown != NULL) {
        (void)fputs(" is ", f);
        out_put_text(f, a.shown->value, a.shown->value_size, VALUE_SHOWN);
        (void)fputs(" now (", f);
        out_put_origin(f, out_now_ms(), a.shown->agent, a.shown->replica, a.shown->time_ms, false);
        (void)fputc(')', f);
    } else {
        (void)fputs(" has no such value now", f);
    }
    return mcp_refuse(call, ". Decide with this in mind.");
}

int tool_fact_set(struct mcp_call *call)
{
    const json_t *value = mcp_argument(call, "value");
    const char *expected = mcp_text(call, "expect");
    strata_op op = {
        .kind = kind_of(mcp_text(call, "mode")),
        .entity = mcp_text(call, "entity"),
        .attribute = mcp_text(call, "attribute"),
        .value = json_string_value(value),
        .value_size = json_string_length(value),
        .link = json_is_true(mcp_argument(call, "link")),
    };
    strata_expect expect = {.value = expected, .value_size = STRATA_NUL};
    strata_written written = {0};
    if (op.kind != STRATA_UNSET && op.value == NULL)
        return mcp_refuse(call, "fact_set: value is missing. Nothing was done.");
    if (strata_entity_kind(op.entity) == STRATA_ENTITY_DOCUMENT)
        return mcp_refuse(
            call, "fact_set: entities that begin with file: are tracked files: edit the file. "
                  "Nothing was done.");
    struct mcp_agent *a = call->agent;
    int code =
        strata_write(a->s, &op, 1, STRATA_ANSWER, expected != NULL ? &expect : NULL, &written);
    if (code == STRATA_CONFLICT && expected != NULL)
        return refuse_conflict(call, a->s, &op);
    if (code == STRATA_OK)
        put_written(mcp_say(call), &op, &written);
    return code;
}

/* --- fact_search ------------------------------------------------------------------------------ */

struct fact_listing {
    FILE *f;
    size_t count, most;                 /* most 0: all */
    bool facts;                         /* what tasks and tracked files consist of is none of it */
    size_t partial_count, partial_most; /* `count` has only matches with all the words */
};

static int put_fact(void *arg, const strata_attribute *a)
{
    struct fact_listing *l = arg;
    if (l->facts && strata_entity_kind(a->entity) != STRATA_ENTITY_FACT)
        return 0;
    l->count++;
    out_put_attribute(l->f, out_now_ms(), a);
    return l->count == l->most;
}

static int put_match(void *arg, const strata_match *match)
{
    struct fact_listing *l = arg;
    if (match->partial && l->partial_count == 0)
        (void)fputs("Nothing has all the words. Partial matches, the best first:\n", l->f);
    out_put_match(l->f, out_now_ms(), match);

    if (match->partial)
        return ++l->partial_count == l->partial_most;
    return ++l->count == l->most;
}

int tool_put_entity(FILE *f, strata *s, const char *entity)
{
    struct fact_listing l = {.f = f};
    strata_fact_query q = {.size = sizeof q, .entity = entity};
    return strata_fact_each(s, &q, put_fact, &l);
}

int tool_fact_search(struct mcp_call *call)
{
    const char *words = mcp_text(call, "words"), *entity = mcp_text(call, "entity");
    const char *attribute = mcp_text(call, "attribute");
    json_int_t limit = json_integer_value(mcp_argument(call, "limit"));
    if (words != NULL && (entity != NULL || attribute != NULL))
        return mcp_refuse(
            call, "words are looked for in all facts: give either words, or entity and attribute");
    struct mcp_agent *a = call->agent;
    size_t most = limit > 0 ? (size_t)limit : LIMIT_DEFAULT;
    struct fact_listing l = {.f = mcp_say(call),
                             .most = most,
                             .facts = words == NULL && entity == NULL,
                             .partial_most = limit > 0 ? most : OUT_PARTIAL_MATCHES};
    strata_fact_query q = {.size = sizeof q, .entity = entity, .attribute = attribute};
    strata_search_query search = {.size = sizeof search,
                                  .words = words,
                                  .agent = strata_agent_name(a->s),
                                  .limit = most,
                                  .partial = true};
    int code = words != NULL ? strata_search_each(a->s, &search, put_match, &l)
                             : strata_fact_each(a->s, &q, put_fact, &l);
    if (code != STRATA_OK && code != STRATA_NOT_FOUND)
        return code;
    if (l.count + l.partial_count == 0)
        (void)fputs("No facts found. Try other words, or write it with fact_set.", l.f);
    else if (l.count == most || l.partial_count == l.partial_most)
        (void)fprintf(l.f, "There may be more: raise limit (at most %d).", LIMIT_MAX);
    call->structured = json_pack("{s:I}", "count", (json_int_t)l.count);
    return MCP_DONE;
}
