/*
 * schema.h - the arguments and results of tools as tables: the JSON Schema that clients see and the
 * check of what they send come from the same lines. Pure.
 */
#ifndef ST_MCP_SCHEMA_H
#define ST_MCP_SCHEMA_H

#include <jansson.h>
#include <stdbool.h>

enum mcp_type { MCP_STRING = 1, MCP_INTEGER, MCP_BOOLEAN, MCP_ARRAY };

/* One member of an object; a table of them ends with a NULL name. */
struct mcp_field {
    const char *name;
    enum mcp_type type;
    bool optional;
    const char *about;              /* NULL: the name says it */
    const struct mcp_field *fields; /* of the objects in an array; NULL: strings */
    const char *const *choices;     /* of a string; ends with NULL */
    long long max;                  /* of an integer, from 0; 0: no bound */
    bool may_be_empty; /* of an optional string: "" can be a value, so the tool decides */
};

/* {"type":"object",...}; a new reference, NULL when memory ran out. */
json_t *mcp_schema(const struct mcp_field *fields);

/* Reads the arguments (NULL: none) as models mean them. They write {"id": 15} for a string, so a whole number
 * becomes its digits. They also fill what they do not need with "", so that is removed from optional ones. */
void mcp_soften(const struct mcp_field *fields, json_t *arguments);

/* Whether the arguments (NULL: none) are as the table says; else why not, as a sentence that names
 * the argument. With strict, members that are not in the table are refused. */
#define MCP_FAULT_SIZE 512
bool mcp_check(const struct mcp_field *fields, const json_t *arguments, bool strict,
               char fault[MCP_FAULT_SIZE]);

#endif
