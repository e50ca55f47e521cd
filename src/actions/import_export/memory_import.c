/*
 * memory_import.c - the file of the reference MCP memory server, and of its relatives: one JSON
 * object per line (docs/reference/import-export.md).
 *
 *   {"type":"entity","name":N,"entityType":T,"observations":[O,...]}
 *       set N "type" T; add N "observation" O for each
 *   {"type":"relation","from":F,"to":G,"relationType":R}
 *       add F R, a link to G
 *
 * Relatives write "_type" or nothing for "type", and an observation as an object with its "text" or
 * "content" beside a time. Other keys are skipped: they are not facts.
 */
#include "actions/import_export/import.h"
#include "actions/import_export/knowledge_graph.h"

static bool has_type(json_t *o, const char *type)
{
    return import_is_word(json_string_value(import_member(o, "type")), type) ||
           import_is_word(json_string_value(import_member(o, "_type")), type);
}

/* Servers that are written in Python spell their keys with an underscore. */
static const char *either_key(json_t *o, const char *key, const char *other)
{
    return import_member(o, key) == NULL && import_member(o, other) != NULL ? other : key;
}

static const char *need_name(struct import *im, json_t *o, const char *key)
{
    const char *text = import_string(im, o, key);
    if (text == NULL)
        import_fail(im, STRATA_INVALID, "\"%s\" is missing", key);
    return import_keep(im, st_text_trim(st_str_of(text), " "));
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
    const char *entity = graph_entity(need_name(im, o, "name"), buffer);
    const char *type = import_string(im, o, either_key(o, "entityType", "entity_type"));
    json_t *list = import_member(o, "observations");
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
    const char *from = graph_entity(need_name(im, o, either_key(o, "from", "source")), entity);
    const char *to = graph_entity(need_name(im, o, either_key(o, "to", "target")), other);
    const char *key = either_key(o, "relationType", "relation_type");
    const char *type = graph_relation_attribute(need_name(im, o, key), attribute);
    add(im, (strata_op){.kind = STRATA_ADD, .entity = from, .link = true}, type, to);
}

static bool relates(json_t *o)
{
    return import_member(o, either_key(o, "relationType", "relation_type")) != NULL;
}

bool import_is_of_memory(json_t *record)
{
    return relates(record) || import_member(record, "observations") != NULL ||
           (import_member(record, "name") != NULL &&
            import_member(record, either_key(record, "entityType", "entity_type")) != NULL);
}

static void read_object(struct import *im, json_t *o)
{
    if (has_type(o, "relation") || (relates(o) && !has_type(o, "entity")))
        read_relation(im, o);
    else if (has_type(o, "entity") || import_is_of_memory(o))
        read_entity(im, o);
    else if (import_member(o, either_key(o, "type", "_type")) != NULL)
        import_unread(im, im->line, im->line, "its type is neither entity nor relation");
    else
        import_fail(im, STRATA_INVALID,
                    "neither an entity nor a relation; expected \"name\" with \"entityType\", or "
                    "\"from\", \"to\" and \"relationType\"");
}

int import_parse_memory(struct import *im, const char *text, size_t n)
{
    return import_records(im, (struct st_str){text, n}, read_object);
}
