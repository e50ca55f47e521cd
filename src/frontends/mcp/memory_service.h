/* memory_service.h - what the tools of the memory server stand on: its graph in the facts of a
 * workspace. */
#ifndef ST_MCP_MEMORY_SERVICE_H
#define ST_MCP_MEMORY_SERVICE_H

#include <jansson.h>

#include "actions/import_export/import.h"
#include "actions/import_export/knowledge_graph.h"
#include "frontends/mcp/session.h"

/* --- memory_service.c ------------------------------------------------------------------------- */

/* What the reference server keeps of an entity, and of a relation. */
extern const struct mcp_field memory_entity_fields[], memory_relation_fields[];

/* The result as its own text, too, as the reference server does. The value is borrowed. It is the
 * structured content, or that `member` of it. */
int memory_answer(struct mcp_call *call, json_t *value, const char *member);
/* Whether a list of names has it. */
bool memory_is_named(const json_t *list, const char *name);

static inline const char *memory_text(const json_t *o, const char *name)
{
    return json_string_value(json_object_get(o, name));
}

/* --- memory_write.c --------------------------------------------------------------------------- */

int memory_create_entities(struct mcp_call *call);
int memory_create_relations(struct mcp_call *call);
int memory_add_observations(struct mcp_call *call);
int memory_delete_entities(struct mcp_call *call);
int memory_delete_observations(struct mcp_call *call);
int memory_delete_relations(struct mcp_call *call);

/* --- memory_read.c ---------------------------------------------------------------------------- */

/* {"entities":[...],"relations":[...]}: everything; a new reference. Observations by age. Tasks,
 * messages and documents are no part of it. */
int memory_graph(strata *s, json_t **out);
/* Whether there is an entity: something that has a type or an observation. */
int memory_has_entity(strata *s, const char *name, bool *yes);
/* Whether the operation, an addition, would add nothing. */
int memory_has(strata *s, const strata_op *op, bool *yes);

int memory_read_graph(struct mcp_call *call);
int memory_search_nodes(struct mcp_call *call);
int memory_open_nodes(struct mcp_call *call);

/* --- memory_first_start.c --------------------------------------------------------------------- */

/* Imports the file of the reference server, unless that was done before: what was deleted since
 * then must not come back. A file that is not there is no error. */
int memory_import(strata *s, const char *file, strata_error *error);

#endif
