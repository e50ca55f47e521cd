/*
 * memory_service.c - `strata mcp --memory`: in the place of the reference memory server
 * (@modelcontextprotocol/server-memory), with the same nine tools, arguments and results. What its
 * graph is in facts: actions/import_export/knowledge_graph.h.
 *
 * Two differences, both on purpose: an observation that is there twice is there once, and a name
 * has the bounds of strata.h.
 */
#include "frontends/mcp/memory_service.h"

#include <string.h>

/* --- arguments and results -------------------------------------------------------------------- */

const struct mcp_field memory_entity_fields[] = {
    {"name", MCP_STRING, .about = "The name of the entity"},
    {"entityType", MCP_STRING, .about = "The type of the entity"},
    {"observations", MCP_ARRAY, .about = "What is known of the entity"},
    {0},
};
const struct mcp_field memory_relation_fields[] = {
    {"from", MCP_STRING, .about = "The name of the entity where the relation starts"},
    {"to", MCP_STRING, .about = "The name of the entity where the relation ends"},
    {"relationType", MCP_STRING, .about = "The type of the relation"},
    {0},
};
static const struct mcp_field addition_fields[] = {
    {"entityName", MCP_STRING, .about = "The name of the entity"},
    {"contents", MCP_ARRAY, .about = "What is to be added"},
    {0},
};
static const struct mcp_field added_fields[] = {
    {"entityName", .type = MCP_STRING},
    {"addedObservations", .type = MCP_ARRAY},
    {0},
};
static const struct mcp_field deletion_fields[] = {
    {"entityName", MCP_STRING, .about = "The name of the entity"},
    {"observations", MCP_ARRAY, .about = "What is to be deleted"},
    {0},
};

static const struct mcp_field nothing[] = {{0}};
static const struct mcp_field entities[] = {
    {"entities", MCP_ARRAY, .fields = memory_entity_fields},
    {0},
};
static const struct mcp_field relations[] = {
    {"relations", MCP_ARRAY, .fields = memory_relation_fields},
    {0},
};
static const struct mcp_field additions[] = {
    {"observations", MCP_ARRAY, .fields = addition_fields},
    {0},
};
static const struct mcp_field added[] = {
    {"results", MCP_ARRAY, .fields = added_fields},
    {0},
};
static const struct mcp_field entity_names[] = {
    {"entityNames", MCP_ARRAY, .about = "The names of the entities to delete"},
    {0},
};
static const struct mcp_field deletions[] = {
    {"deletions", MCP_ARRAY, .fields = deletion_fields},
    {0},
};
static const struct mcp_field success[] = {
    {"success", .type = MCP_BOOLEAN},
    {"message", .type = MCP_STRING},
    {0},
};
static const struct mcp_field graph[] = {
    {"entities", MCP_ARRAY, .fields = memory_entity_fields},
    {"relations", MCP_ARRAY, .fields = memory_relation_fields},
    {0},
};
static const struct mcp_field query[] = {
    {"query", MCP_STRING, .about = "Looked for in names, types and observations"},
    {0},
};
static const struct mcp_field names[] = {
    {"names", MCP_ARRAY, .about = "The names of the entities"},
    {0},
};

/* --- answers ---------------------------------------------------------------------------------- */

int memory_answer(struct mcp_call *call, json_t *value, const char *member)
{
    call->text = json_dumps(value, JSON_INDENT(2));
    if (call->text == NULL)
        return mcp_refuse(call, "out of memory");
    call->text_size = strlen(call->text);
    call->structured = member != NULL ? json_pack("{s:O}", member, value) : json_incref(value);
    return MCP_DONE;
}

/* mcp_session_agent(), and the import of the reference server's file. After a failure, each call
 * retries and reports the error. */
static struct mcp_agent *graph_agent(struct mcp_session *x, const char *name, strata_error *error)
{
    const char *file = x->options->memory_file;
    struct mcp_agent *a = mcp_session_agent(x, name, 0, error);
    if (a != NULL && !x->imported)
        x->imported = file == NULL || strata_is_read_only(a->s) ||
                      memory_import(a->s, file, error) == STRATA_OK;
    return x->imported ? a : NULL;
}

/* Runs a tool once the memory file is imported. */
static int run(const struct mcp_tool *tool, struct mcp_call *call)
{
    strata_error error = {0};
    struct mcp_agent *a = graph_agent(call->context, mcp_text(call, "agent"), &error);
    return a != NULL ? mcp_session_run(tool, call) : mcp_call_error(call, &error);
}

bool memory_is_named(const json_t *list, const char *name)
{
    size_t i;
    const json_t *item;
    json_array_foreach(list, i, item)
    {
        if (strcmp(json_string_value(item), name) == 0)
            return true;
    }
    return false;
}

/* --- the service ------------------------------------------------------------------------------ */

static const struct mcp_tool tools[] = {
    {"create_entities", "Create Entities", "Create new entities in the knowledge graph", entities,
     entities, .run = memory_create_entities},
    {"create_relations", "Create Relations",
     "Create new relations between entities of the knowledge graph, in active voice", relations,
     relations, .run = memory_create_relations},
    {"add_observations", "Add Observations", "Add observations to entities that are there",
     additions, added, .run = memory_add_observations},
    {"delete_entities", "Delete Entities", "Delete entities and the relations from and to them",
     entity_names, success, .destructive = true, .idempotent = true, .run = memory_delete_entities},
    {"delete_observations", "Delete Observations", "Delete single observations of entities",
     deletions, success, .destructive = true, .idempotent = true,
     .run = memory_delete_observations},
    {"delete_relations", "Delete Relations", "Delete relations", relations, success,
     .destructive = true, .idempotent = true, .run = memory_delete_relations},
    {"read_graph", "Read Graph", "Read the whole knowledge graph", nothing, graph,
     .read_only = true, .idempotent = true, .run = memory_read_graph},
    {"search_nodes", "Search Nodes", "Find entities by a part of their text, with their relations",
     query, graph, .read_only = true, .idempotent = true, .run = memory_search_nodes},
    {"open_nodes", "Open Nodes", "Read entities by name, with their relations", names, graph,
     .read_only = true, .idempotent = true, .run = memory_open_nodes},
};

#define GRAPH_URI "memory://knowledge-graph"

static const struct mcp_resource resources[] = {
    {GRAPH_URI, "knowledge-graph", "All entities and relations", "application/json"},
    {0},
};
static const struct mcp_resource templates[] = {{0}};

static bool known(void *context, const char *uri)
{
    (void)context;
    return strcmp(uri, GRAPH_URI) == 0;
}

static bool changed(void *context, const char *uri)
{
    const struct mcp_session *x = context;
    return known(context, uri) && x->news.any;
}

static char *read_resource(void *context, const char *uri, const char **mime,
                           char message[MCP_FAULT_SIZE])
{
    strata_error error = {0};
    json_t *whole = NULL;
    (void)uri;
    struct mcp_agent *a = graph_agent(context, NULL, &error);
    if (a != NULL && memory_graph(a->s, &whole) != STRATA_OK)
        error = *strata_last_error(a->s);
    char *text = json_dumps(whole, JSON_INDENT(2));
    json_decref(whole);
    if (text == NULL)
        (void)snprintf(message, MCP_FAULT_SIZE, "%s", error.message);
    *mime = "application/json";
    return text;
}

void mcp_memory_service(struct mcp_session *x, struct mcp_service *service)
{
    strata_error error;
    /* Import before the first call. If that fails, the calls report the error. */
    (void)graph_agent(x, NULL, &error);
    *service = (struct mcp_service){
        .name = "strata-memory",
        .instructions =
            "A knowledge graph that agents share: what one writes, the others read, and "
            "nothing that was acknowledged is lost.",
        .tools = tools,
        .tool_count = sizeof tools / sizeof tools[0],
        .resources = resources,
        .templates = templates,
        .run = run,
        .read = read_resource,
        .known = known,
        .look = mcp_session_look,
        .changed = changed,
        .context = x,
    };
}
