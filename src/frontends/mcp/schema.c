/* schema.c - tables of fields: the JSON Schema of them, and the check of arguments. */
#include "frontends/mcp/schema.h"

#include "actions/output/escapes_and_times.h"
#include "actions/output/json.h"

#include <string.h>

/* --- JSON Schema ------------------------------------------------------------------------------ */

static const char *const type_names[] = {[MCP_STRING] = "string",
                                         [MCP_INTEGER] = "integer",
                                         [MCP_BOOLEAN] = "boolean",
                                         [MCP_ARRAY] = "array"};

static json_t *field_schema(const struct mcp_field *f)
{
    json_t *o = json_pack("{s:s}", "type", type_names[f->type]);
    if (f->type == MCP_ARRAY)
        o = out_json_set(o, "items",
                         f->fields != NULL ? mcp_schema(f->fields)
                                           : json_pack("{s:s}", "type", "string"));
    if (f->choices != NULL) {
        json_t *list = json_array();
        for (size_t i = 0; f->choices[i] != NULL; i++)
            list = out_json_append(list, json_string(f->choices[i]));
        o = out_json_set(o, "enum", list);
    }
    if (f->max != 0) {
        o = out_json_set(o, "minimum", json_integer(0));
        o = out_json_set(o, "maximum", json_integer(f->max));
    }
    if (f->about != NULL)
        o = out_json_set(o, "description", json_string(f->about));
    return o;
}

json_t *mcp_schema(const struct mcp_field *fields)
{
    json_t *properties = json_object(), *required = json_array();
    for (const struct mcp_field *f = fields; f->name != NULL; f++) {
        properties = out_json_set(properties, f->name, field_schema(f));
        if (!f->optional)
            required = out_json_append(required, json_string(f->name));
    }
    json_t *schema = json_pack("{s:s, s:o, s:o}", "type", "object", "properties", properties,
                               "required", required);
    if (json_array_size(json_object_get(schema, "required")) == 0)
        (void)json_object_del(schema, "required");
    return schema;
}

/* --- the check -------------------------------------------------------------------------------- */

struct check {
    bool strict;
    char *fault; /* MCP_FAULT_SIZE */
};

/* Where in the arguments: "entities[2].name" is a member of an element of a member. NULL: they
 * themselves. */
struct field_path {
    const struct field_path *outer;
    const char *name; /* of a member; NULL: an element, */
    size_t i;         /* and which */
};

#define PATH_SIZE 200

static void add_path(const struct field_path *p, char path[PATH_SIZE])
{
    char shown[80];
    if (p == NULL)
        return;
    add_path(p->outer, path);
    size_t n = strlen(path);
    if (p->name == NULL)
        (void)snprintf(path + n, PATH_SIZE - n, "[%zu]", p->i);
    else
        (void)snprintf(path + n, PATH_SIZE - n, "%s%s", n > 0 ? "." : "",
                       out_clean(p->name, shown, sizeof shown));
}

static bool fail(const struct check *c, const struct field_path *p, const char *what,
                 const char *more)
{
    char path[PATH_SIZE] = "";
    add_path(p, path);
    (void)snprintf(c->fault, MCP_FAULT_SIZE, "%s %s%s", path[0] != '\0' ? path : "arguments", what,
                   more);
    return false;
}

static bool check_object(const struct check *c, const struct field_path *p,
                         const struct mcp_field *fields, const json_t *o);

static bool check_string(const struct check *c, const struct field_path *p,
                         const struct mcp_field *f, const json_t *v)
{
    char list[160] = "";
    if (!json_is_string(v))
        return fail(c, p, "has to be a string", "");
    const char *text = json_string_value(v);
    if (strlen(text) != json_string_length(v))
        return fail(c, p, "has a NUL byte in it", "");
    if (f == NULL || f->choices == NULL)
        return true;
    for (size_t i = 0; f->choices[i] != NULL; i++) {
        size_t n = strlen(list);
        if (strcmp(f->choices[i], text) == 0)
            return true;
        (void)snprintf(list + n, sizeof list - n, "%s%s", n > 0 ? ", " : "", f->choices[i]);
    }
    return fail(c, p, "has to be one of: ", list);
}

static bool check_integer(const struct check *c, const struct field_path *p,
                          const struct mcp_field *f, const json_t *v)
{
    char bound[32];
    if (!json_is_integer(v))
        return fail(c, p, "has to be a whole number", "");
    if (f->max == 0 || (json_integer_value(v) >= 0 && json_integer_value(v) <= f->max))
        return true;
    (void)snprintf(bound, sizeof bound, "%lld", f->max);
    return fail(c, p, "has to be from 0 to ", bound);
}

static bool check_array(const struct check *c, const struct field_path *p,
                        const struct mcp_field *f, const json_t *v)
{
    struct field_path element = {.outer = p};
    const json_t *item;
    if (!json_is_array(v))
        return fail(c, p, "has to be an array", "");
    json_array_foreach(v, element.i, item)
    {
        if (f->fields != NULL ? !check_object(c, &element, f->fields, item)
                              : !check_string(c, &element, NULL, item))
            return false;
    }
    return true;
}

static bool check_field(const struct check *c, const struct field_path *p,
                        const struct mcp_field *f, const json_t *v)
{
    switch (f->type) {
    case MCP_STRING:
        return check_string(c, p, f, v);
    case MCP_INTEGER:
        return check_integer(c, p, f, v);
    case MCP_BOOLEAN:
        return json_is_boolean(v) || fail(c, p, "has to be true or false", "");
    default:
        return check_array(c, p, f, v);
    }
}

static bool check_unknown(const struct check *c, const struct field_path *outer,
                          const struct mcp_field *fields, const char *key)
{
    char list[240] = "";
    struct field_path p = {.outer = outer, .name = key};
    for (const struct mcp_field *f = fields; f->name != NULL; f++)
        if (strcmp(f->name, key) == 0)
            return true;
    for (const struct mcp_field *f = fields; f->name != NULL; f++) {
        size_t n = strlen(list);
        (void)snprintf(list + n, sizeof list - n, "%s%s", n > 0 ? ", " : "", f->name);
    }
    return fail(c, &p,
                list[0] != '\0' ? "is not known; known are: " : "is not known; there are none",
                list);
}

static bool check_object(const struct check *c, const struct field_path *outer,
                         const struct mcp_field *fields, const json_t *o)
{
    const char *key;
    json_t *value;
    if (!json_is_object(o))
        return fail(c, outer, "has to be an object", "");
    for (const struct mcp_field *f = fields; f->name != NULL; f++) {
        struct field_path p = {.outer = outer, .name = f->name};
        const json_t *v = json_object_get(o, f->name);
        if (v == NULL && !f->optional)
            return fail(c, &p, "is missing", "");
        bool absent = v == NULL || (f->optional && json_is_null(v)); /* some models write null */
        if (!absent && !check_field(c, &p, f, v))
            return false;
    }
    json_object_foreach((json_t *)(uintptr_t)o, key, value)
    {
        if (c->strict && !check_unknown(c, outer, fields, key))
            return false;
    }
    return true;
}

/* --- what models write ------------------------------------------------------------------------ */

static bool is_empty_string(const json_t *v)
{
    return json_is_string(v) && json_string_length(v) == 0;
}

static void soften_strings(json_t *array)
{
    for (size_t i = json_array_size(array); i-- > 0;) {
        const json_t *item = json_array_get(array, i);
        if (json_is_integer(item))
            (void)json_array_set_new(array, i, json_sprintf("%lld", json_integer_value(item)));
        else if (is_empty_string(item))
            (void)json_array_remove(array, i);
    }
}

void mcp_soften(const struct mcp_field *fields, json_t *arguments)
{
    for (const struct mcp_field *f = fields; f->name != NULL; f++) {
        json_t *v = json_object_get(arguments, f->name);
        bool is_filler = f->optional && !f->may_be_empty && is_empty_string(v);
        if (is_filler)
            (void)json_object_del(arguments, f->name);
        else if (f->type == MCP_STRING && json_is_integer(v))
            (void)json_object_set_new(arguments, f->name,
                                      json_sprintf("%lld", json_integer_value(v)));
        else if (f->type == MCP_ARRAY && f->fields == NULL)
            soften_strings(v);
    }
}

bool mcp_check(const struct mcp_field *fields, const json_t *arguments, bool strict,
               char fault[MCP_FAULT_SIZE])
{
    struct check c = {.strict = strict, .fault = fault};
    json_auto_t *none = json_object();
    return check_object(&c, NULL, fields, arguments != NULL ? arguments : none);
}
