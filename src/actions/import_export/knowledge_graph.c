/* knowledge_graph.c - facts as a knowledge graph. */
#include "actions/import_export/knowledge_graph.h"

#include <stdio.h>
#include <string.h>

#define PREFIX_SIZE      (sizeof GRAPH_PREFIX - 1)
#define NAME_PREFIX_SIZE (sizeof GRAPH_NAME_PREFIX - 1)

/* Behind all prefixes. */
static const char *behind(const char *name, const char *prefix, size_t n)
{
    while (strncmp(name, prefix, n) == 0)
        name += n;
    return name;
}

static const char *bare(const char *attribute)
{
    return behind(attribute, GRAPH_PREFIX, PREFIX_SIZE);
}

static bool is_taken(const char *name)
{
    return strata_entity_kind(behind(name, GRAPH_NAME_PREFIX, NAME_PREFIX_SIZE)) !=
           STRATA_ENTITY_FACT;
}

bool graph_is_visible(const strata_item *item)
{
    return item->kind == STRATA_ITEM_MEMBER || (item->kind == STRATA_ITEM_VALUE && item->shown);
}

enum graph_part graph_part_of(const strata_attribute *a, const strata_item *item)
{
    if (item->link)
        return GRAPH_IS_RELATION;
    bool type = item->kind == STRATA_ITEM_VALUE && strcmp(a->attribute, GRAPH_TYPE) == 0;
    return type ? GRAPH_IS_TYPE : GRAPH_IS_OBSERVATION;
}

const char *graph_relation_attribute(const char *type, char buffer[GRAPH_ATTRIBUTE_SIZE])
{
    if (strcmp(bare(type), GRAPH_TYPE) != 0 ||
        strlen(type) + PREFIX_SIZE + 1 > GRAPH_ATTRIBUTE_SIZE)
        return type;
    (void)snprintf(buffer, GRAPH_ATTRIBUTE_SIZE, "%s%s", GRAPH_PREFIX, type);
    return buffer;
}

const char *graph_relation_type(const char *attribute)
{
    const char *rest = bare(attribute);
    bool prefixed = rest != attribute && strcmp(rest, GRAPH_TYPE) == 0;
    return prefixed ? attribute + PREFIX_SIZE : attribute;
}

const char *graph_entity(const char *name, char buffer[GRAPH_ENTITY_SIZE])
{
    if (!is_taken(name) || strlen(name) + NAME_PREFIX_SIZE + 1 > GRAPH_ENTITY_SIZE)
        return name;
    (void)snprintf(buffer, GRAPH_ENTITY_SIZE, "%s%s", GRAPH_NAME_PREFIX, name);
    return buffer;
}

const char *graph_name(const char *entity)
{
    bool prefixed = strncmp(entity, GRAPH_NAME_PREFIX, NAME_PREFIX_SIZE) == 0 && is_taken(entity);
    return prefixed ? entity + NAME_PREFIX_SIZE : entity;
}

bool graph_is_reshaped(const strata_attribute *a)
{
    return strcmp(a->attribute, GRAPH_OBSERVATION) != 0;
}

json_t *graph_observation(const strata_attribute *a, const strata_item *item)
{
    if (!graph_is_reshaped(a))
        return json_stringn(item->value, item->value_size);
    return json_sprintf("%s: %s", a->attribute, item->value);
}

json_t *graph_new(void)
{
    return json_pack("{s:[], s:[]}", "entities", "relations");
}

/* The last entity if it has this name, else a new last one. Borrowed; NULL: out of memory. */
static json_t *entity_named(json_t *graph, const char *name)
{
    json_t *entities = json_object_get(graph, "entities");
    json_t *last = json_array_get(entities, json_array_size(entities) - 1);
    if (last != NULL && strcmp(json_string_value(json_object_get(last, "name")), name) == 0)
        return last;
    last = json_pack("{s:s, s:s, s:[]}", "name", name, "entityType", "", "observations");
    return json_array_append_new(entities, last) == 0 ? last : NULL;
}

int graph_add(json_t *graph, const strata_attribute *a, const strata_item *item)
{
    const char *name = graph_name(a->entity);
    enum graph_part part = graph_part_of(a, item);
    int bad;
    if (part == GRAPH_IS_RELATION)
        bad = json_array_append_new(json_object_get(graph, "relations"),
                                    json_pack("{s:s, s:s, s:s}", "from", name, "to",
                                              graph_name(item->value), "relationType",
                                              graph_relation_type(a->attribute)));
    else if (part == GRAPH_IS_TYPE)
        bad = json_object_set_new(entity_named(graph, name), "entityType",
                                  json_stringn(item->value, item->value_size));
    else
        bad = json_array_append_new(json_object_get(entity_named(graph, name), "observations"),
                                    graph_observation(a, item));
    return bad == 0 ? STRATA_OK : STRATA_NO_MEMORY;
}
