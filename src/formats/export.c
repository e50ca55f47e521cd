/*
 * export.c - the visible state as our exchange format, CSV, the memory server's format, or a
 * Graphviz drawing (docs/exchange.md). Streams: holds at most one entity in memory.
 *
 * Of an attribute with several values that wait for a decision, the shown one is written, and
 * counted as pending.
 */
#include "formats/export.h"
#include "formats/knowledge_graph.h"
#include "output/json.h"
#include "output/text.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

struct exporter {
    FILE *out;
    struct export_counts *counts;
    enum import_format format;
    json_t *entity, *relations; /* memory: the format needs all of an entity for its line */
    bool described;             /* memory: that entity has a type or an observation */
    char *last_node;            /* dot: the entity whose node was written last */
    bool facts_only;
    char *last_left; /* the entity that was left out last */
};

/* --- pieces ----------------------------------------------------------------------------------- */

int export_line(FILE *out, struct export_counts *counts, json_t *o)
{
    char *line = json_dumps(o, JSON_COMPACT);
    json_decref(o);
    if (line == NULL)
        return STRATA_NO_MEMORY;
    fprintf(out, "%s\n", line);
    free(line);
    counts->lines++;
    return ferror(out) ? STRATA_IO : STRATA_OK;
}

static void put_csv(FILE *out, const char *p, size_t n)
{
    bool quote = n > 0 && (p[0] == ' ' || p[n - 1] == ' ');
    for (size_t i = 0; i < n && !quote; i++)
        quote = p[i] == '"' || p[i] == ',' || p[i] == '\n' || p[i] == '\r';
    if (!quote) {
        fwrite(p, 1, n, out);
        return;
    }
    putc('"', out);
    for (size_t i = 0; i < n; i++) {
        if (p[i] == '"')
            putc('"', out);
        putc(p[i], out);
    }
    putc('"', out);
}

/* A quoted string of Graphviz. It keeps \\ as two characters in a node's identity, which does no
 * harm (all nodes are written so); a label then shows one. */
static void put_dot(FILE *out, const char *text)
{
    putc('"', out);
    for (const char *p = text; *p != '\0'; p++) {
        if (*p == '"' || *p == '\\')
            putc('\\', out);
        putc(*p, out);
    }
    putc('"', out);
}

/* --- our exchange format, CSV ----------------------------------------------------------------- */

static json_t *jsonl_item(const strata_attribute *a, const strata_item *item)
{
    char stamp[OUT_STAMP_SIZE];
    out_stamp(item->time_ms, stamp);
    return json_pack("{s:s,s:s,s:o,s:s,s:s,s:s*}", "entity", a->entity, "attribute", a->attribute,
                     item->link ? "link" : "value", out_json_text(item->value, item->value_size),
                     "kind", item->kind == STRATA_ITEM_MEMBER ? "member" : "value", "time", stamp,
                     "agent", item->agent[0] != '\0' ? item->agent : NULL);
}

static void csv_item(FILE *out, const strata_attribute *a, const strata_item *item)
{
    put_csv(out, a->entity, strlen(a->entity));
    putc(',', out);
    put_csv(out, a->attribute, strlen(a->attribute));
    putc(',', out);
    if (!item->link)
        put_csv(out, item->value, item->value_size);
    fputs(item->kind == STRATA_ITEM_MEMBER ? ",member," : ",value,", out);
    if (item->link)
        put_csv(out, item->value, item->value_size);
    fputs("\r\n", out);
}

/* --- memory ----------------------------------------------------------------------------------- */

/* Writes what was gathered of an entity, unless rc is an error, and forgets it. */
static int entity_end(struct exporter *x, int rc)
{
    if (rc == STRATA_OK && x->described)
        rc = export_line(x->out, x->counts, json_incref(x->entity));
    for (size_t i = 0; rc == STRATA_OK && i < json_array_size(x->relations); i++)
        rc = export_line(x->out, x->counts, json_incref(json_array_get(x->relations, i)));
    json_decref(x->entity);
    json_decref(x->relations);
    x->entity = x->relations = NULL;
    x->described = false;
    return rc;
}

static int memory_item(struct exporter *x, const strata_attribute *a, const strata_item *item)
{
    const char *name = graph_name(a->entity);
    const char *last = json_string_value(json_object_get(x->entity, "name"));
    if (last == NULL || strcmp(last, name) != 0) {
        int rc = entity_end(x, STRATA_OK);
        if (rc != STRATA_OK)
            return rc;
        x->entity = json_pack("{s:s,s:s,s:s,s:[]}", "type", "entity", "name", name, "entityType",
                              "", "observations");
        x->relations = json_array();
    }
    enum graph_part part = graph_part_of(a, item);
    int bad;
    if (part == GRAPH_IS_RELATION)
        bad = json_array_append_new(x->relations,
                                    json_pack("{s:s,s:s,s:s,s:s}", "type", "relation", "from", name,
                                              "to", graph_name(item->value), "relationType",
                                              graph_relation_type(a->attribute)));
    else if (part == GRAPH_IS_TYPE)
        bad = json_object_set_new(x->entity, "entityType",
                                  out_json_text(item->value, item->value_size));
    else
        bad = json_array_append_new(json_object_get(x->entity, "observations"),
                                    graph_observation(a, item));
    x->described |= part != GRAPH_IS_RELATION;
    x->counts->reshaped += part == GRAPH_IS_OBSERVATION && graph_is_reshaped(a);
    return bad == 0 ? STRATA_OK : STRATA_NO_MEMORY;
}

/* --- Graphviz --------------------------------------------------------------------------------- */

static int dot_node(struct exporter *x, const char *name)
{
    if (x->last_node != NULL && strcmp(x->last_node, name) == 0)
        return STRATA_OK;
    free(x->last_node);
    x->last_node = strdup(name);
    if (x->last_node == NULL)
        return STRATA_NO_MEMORY;
    fputs("  ", x->out);
    put_dot(x->out, name);
    fputs(" [label=", x->out);
    put_dot(x->out, name);
    fputs("];\n", x->out);
    x->counts->lines++;
    return STRATA_OK;
}

static int dot_item(struct exporter *x, const strata_attribute *a, const strata_item *item)
{
    int rc = dot_node(x, a->entity);
    if (rc != STRATA_OK || !item->link)
        return rc;
    /* A node without a statement of its own gets its name as label, with escapes. */
    if (strchr(item->value, '\\') != NULL) {
        fputs("  ", x->out);
        put_dot(x->out, item->value);
        fputs(" [label=", x->out);
        put_dot(x->out, item->value);
        fputs("];\n", x->out);
    }
    fputs("  ", x->out);
    put_dot(x->out, a->entity);
    fputs(" -> ", x->out);
    put_dot(x->out, item->value);
    fputs(" [label=", x->out);
    put_dot(x->out, a->attribute);
    fputs("];\n", x->out);
    x->counts->lines++;
    return STRATA_OK;
}

/* --- all -------------------------------------------------------------------------------------- */

static int export_item(struct exporter *x, const strata_attribute *a, const strata_item *item)
{
    switch (x->format) {
    case IMPORT_JSONL:
        return export_line(x->out, x->counts, jsonl_item(a, item));
    case IMPORT_CSV:
        csv_item(x->out, a, item);
        break;
    case IMPORT_MEMORY:
        return memory_item(x, a, item);
    case IMPORT_DOT:
        return dot_item(x, a, item);
    case IMPORT_UNKNOWN:
        return STRATA_INTERNAL;
    }
    x->counts->lines++;
    return STRATA_OK;
}

/* Tasks, messages and tracked files have commands of their own, and cannot be imported as facts. */
static int leave_out(struct exporter *x, const strata_attribute *a)
{
    if (x->last_left != NULL && strcmp(x->last_left, a->entity) == 0)
        return STRATA_OK;
    free(x->last_left);
    x->last_left = strdup(a->entity);
    if (strata_entity_kind(a->entity) == STRATA_ENTITY_NUMBERED)
        x->counts->tasks_left_out++;
    else
        x->counts->files_left_out++;
    return x->last_left != NULL ? STRATA_OK : STRATA_NO_MEMORY;
}

static int visit_attribute(void *arg, const strata_attribute *a)
{
    struct exporter *x = arg;
    if (x->facts_only && strata_entity_kind(a->entity) != STRATA_ENTITY_FACT)
        return leave_out(x, a);
    x->counts->pending += a->pending;
    for (size_t i = 0; i < a->count; i++) {
        if (!graph_is_visible(&a->items[i]))
            continue;
        int rc = export_item(x, a, &a->items[i]);
        if (rc != STRATA_OK)
            return rc;
    }
    return ferror(x->out) ? STRATA_IO : STRATA_OK;
}

static int visit_counter(void *arg, const char *name, int64_t total)
{
    struct exporter *x = arg;
    if (x->format == IMPORT_JSONL)
        return export_line(x->out, x->counts,
                           json_pack("{s:s,s:I}", "counter", name, "total", (json_int_t)total));
    if (x->format == IMPORT_CSV) {
        put_csv(x->out, name, strlen(name));
        fprintf(x->out, ",,%" PRId64 ",counter,\r\n", total);
    } else {
        x->counts->left_out++;
        return STRATA_OK;
    }
    x->counts->lines++;
    return ferror(x->out) ? STRATA_IO : STRATA_OK;
}

int export_write(strata *s, enum import_format format, const strata_fact_query *query, FILE *out,
                 struct export_counts *counts)
{
    struct exporter x = {.out = out,
                         .counts = counts,
                         .format = format,
                         .facts_only = format != IMPORT_DOT && query->entity == NULL};
    memset(counts, 0, sizeof *counts);
    if (format == IMPORT_CSV)
        fputs("entity,attribute,value,kind,link\r\n", out);
    if (format == IMPORT_DOT)
        fputs("digraph strata {\n  rankdir=LR;\n  node [shape=box];\n", out);
    int rc = strata_fact_each(s, query, visit_attribute, &x);
    rc = entity_end(&x, rc);
    if (rc == STRATA_OK && query->entity == NULL && query->as_of_ms == 0)
        rc = strata_counter_each(s, NULL, visit_counter, &x);
    if (format == IMPORT_DOT)
        fputs("}\n", out);
    free(x.last_node);
    free(x.last_left);
    return rc;
}
