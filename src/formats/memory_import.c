/*
 * memory_import.c - the file of the reference MCP memory server, and of its relatives: one JSON
 * object per line (docs/exchange.md).
 *
 *   {"type":"entity","name":N,"entityType":T,"observations":[O,...]}
 *       set N "type" T; add N "observation" O for each
 *   {"type":"relation","from":F,"to":G,"relationType":R}
 *       add F R, a link to G
 *
 * Relatives write "_type" for "type", and an observation as an object with its "text" or "content"
 * beside a time. Other keys are skipped: they are not facts.
 */
#include "formats/import.h"
#include "formats/knowledge_graph.h"

/* "entity" or "relation", or NULL. */
static const char *kind_of(const json_t *o)
{
    static const char *const keys[] = {"type", "_type"};
    for (size_t i = 0; i < 2; i++) {
        const char *text = json_string_value(json_object_get(o, keys[i]));
        if (text != NULL && (strcmp(text, "entity") == 0 || strcmp(text, "relation") == 0))
            return text;
    }
    return NULL;
}

static const char *need_string(struct import *im, json_t *o, const char *key)
{
    const char *text = import_string(im, o, key);
    if (text == NULL)
        import_fail(im, STRATA_INVALID, "\"%s\" is missing", key);
    return text != NULL ? text : "";
}

static void add(struct import *im, strata_op op, const char *attribute, const char *value)
{
    op.attribute = attribute;
    op.value = value;
    op.value_size = st_str_of(value).n;
    import_add(im, im->line, &op);
}

/* The text of an observation: the string itself, or its "text" or "content". */
static const char *observation_text(const json_t *v)
{
    const json_t *text = json_is_string(v) ? v : json_object_get(v, "text");
    return json_string_value(text != NULL ? text : json_object_get(v, "content"));
}

static void read_entity(struct import *im, json_t *o)
{
    char buffer[GRAPH_ENTITY_SIZE];
    const char *entity = graph_entity(need_string(im, o, "name"), buffer);
    const char *type = import_string(im, o, "entityType");
    json_t *list = json_object_get(o, "observations");
    if (list != NULL && !json_is_array(list))
        import_fail(im, STRATA_INVALID, "\"observations\" has to be an array");
    /* An empty type says nothing, unless it is all that there is to say. */
    if (st_str_of(type).n > 0 || json_array_size(list) == 0)
        add(im, (strata_op){.kind = STRATA_SET, .entity = entity}, GRAPH_TYPE, type);
    for (size_t i = 0; im->code == STRATA_OK && i < json_array_size(list); i++) {
        const char *text = observation_text(json_array_get(list, i));
        if (text == NULL)
            import_fail(im, STRATA_INVALID,
                        "observation %zu is neither a string nor an object with a \"text\"", i + 1);
        add(im, (strata_op){.kind = STRATA_ADD, .entity = entity}, GRAPH_OBSERVATION, text);
    }
}

static void read_relation(struct import *im, json_t *o)
{
    char entity[GRAPH_ENTITY_SIZE], other[GRAPH_ENTITY_SIZE], attribute[GRAPH_ATTRIBUTE_SIZE];
    const char *from = graph_entity(need_string(im, o, "from"), entity);
    const char *to = graph_entity(need_string(im, o, "to"), other);
    const char *type = graph_relation_attribute(need_string(im, o, "relationType"), attribute);
    add(im, (strata_op){.kind = STRATA_ADD, .entity = from, .link = true}, type, to);
}

static void read_object(struct import *im, json_t *o)
{
    const char *kind = kind_of(o);
    if (kind == NULL)
        import_fail(im, STRATA_INVALID,
                    "neither an entity nor a relation (\"type\" is missing or unknown)");
    else if (strcmp(kind, "entity") == 0)
        read_entity(im, o);
    else
        read_relation(im, o);
}

int import_parse_memory(struct import *im, const char *bytes, size_t n)
{
    return import_lines(im, bytes, n, read_object);
}
