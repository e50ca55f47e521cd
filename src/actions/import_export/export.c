/*
 * export.c - the visible state as our exchange format, CSV, the memory server's format, or a
 * Graphviz drawing (docs/reference/import-export.md). Streams: holds at most one entity in memory.
 *
 * Of an attribute with several values that wait for a decision, the shown one is written, and
 * counted as pending.
 */
#include "actions/import_export/export.h"
#include "actions/import_export/csv_formula.h"
#include "actions/import_export/knowledge_graph.h"
#include "actions/output/escapes_and_times.h"
#include "actions/output/json.h"
#include "api/internal/front_sharing.h"
#include "engine/core/own_entities.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

struct exporter {
    FILE *out;
    struct export_counts *counts;
    enum import_format format;
    json_t *graph; /* memory: the current entity, whose line needs all of it */
    char entity[STRATA_NAME_SIZE_MAX + 1]; /* see next_entity() */
    bool facts_only;
    bool raw; /* CSV: formulas get no guard */
};

/* --- pieces ----------------------------------------------------------------------------------- */

/* Whether the attribute belongs to another entity than at the last call. */
static bool next_entity(struct exporter *x, const strata_attribute *a)
{
    bool other = strcmp(x->entity, a->entity) != 0;
    (void)snprintf(x->entity, sizeof x->entity, "%s", a->entity);
    return other;
}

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

static void put_csv(struct exporter *x, const char *p, size_t n)
{
    bool guard = !x->raw && csv_needs_guard((struct st_str){p, n});
    x->counts->guarded += guard;

    bool quote = n > 0 && (p[0] == ' ' || p[n - 1] == ' ');
    for (size_t i = 0; i < n && !quote; i++)
        quote = p[i] == '"' || p[i] == ',' || p[i] == '\n' || p[i] == '\r';

    if (quote)
        putc('"', x->out);
    if (guard)
        putc(CSV_GUARD, x->out);
    for (size_t i = 0; i < n; i++) {
        if (p[i] == '"')
            putc('"', x->out);
        putc(p[i], x->out);
    }
    if (quote)
        putc('"', x->out);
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

static void csv_item(struct exporter *x, const strata_attribute *a, const strata_item *item)
{
    FILE *out = x->out;
    put_csv(x, a->entity, strlen(a->entity));
    putc(',', out);
    put_csv(x, a->attribute, strlen(a->attribute));
    putc(',', out);
    if (!item->link)
        put_csv(x, item->value, item->value_size);
    fputs(item->kind == STRATA_ITEM_MEMBER ? ",member," : ",value,", out);
    if (item->link)
        put_csv(x, item->value, item->value_size);
    fputs("\r\n", out);
}

/* --- memory ----------------------------------------------------------------------------------- */

/* Writes one list of the graph, a line for each entry, and empties it. */
static int memory_lines(struct exporter *x, const char *name, const char *type)
{
    json_t *list = json_object_get(x->graph, name);
    int rc = STRATA_OK;
    for (size_t i = 0; rc == STRATA_OK && i < json_array_size(list); i++) {
        json_t *line = json_pack("{s:s}", "type", type);
        bool whole = json_object_update(line, json_array_get(list, i)) == 0;
        rc = export_line(x->out, x->counts, whole ? json_incref(line) : NULL);
        json_decref(line);
    }
    (void)json_array_clear(list);
    return rc;
}

static int entity_end(struct exporter *x)
{
    int rc = memory_lines(x, "entities", "entity");
    return rc == STRATA_OK ? memory_lines(x, "relations", "relation") : rc;
}

static int memory_item(struct exporter *x, const strata_attribute *a, const strata_item *item)
{
    int rc = next_entity(x, a) ? entity_end(x) : STRATA_OK;
    x->counts->reshaped += graph_part_of(a, item) == GRAPH_IS_OBSERVATION && graph_is_reshaped(a);
    return rc == STRATA_OK ? graph_add(x->graph, a, item) : rc;
}

/* --- Graphviz --------------------------------------------------------------------------------- */

static void dot_node(struct exporter *x, const char *name)
{
    fputs("  ", x->out);
    put_dot(x->out, name);
    fputs(" [label=", x->out);
    put_dot(x->out, name);
    fputs("];\n", x->out);
}

static int dot_item(struct exporter *x, const strata_attribute *a, const strata_item *item)
{
    if (next_entity(x, a)) {
        dot_node(x, a->entity);
        x->counts->lines++;
    }
    if (!item->link)
        return STRATA_OK;
    /* A node without a statement of its own gets its name as label, with escapes. */
    if (strchr(item->value, '\\') != NULL)
        dot_node(x, item->value);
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
        csv_item(x, a, item);
        break;
    case IMPORT_MEMORY:
        return memory_item(x, a, item);
    case IMPORT_DOT:
        return dot_item(x, a, item);
    default:
        return STRATA_INTERNAL;
    }
    x->counts->lines++;
    return STRATA_OK;
}

/* Tasks, messages and tracked files have commands of their own, and cannot be imported as facts. */
static int leave_out(struct exporter *x, const strata_attribute *a)
{
    if (!next_entity(x, a))
        return STRATA_OK;
    if (strata_entity_kind(a->entity) == STRATA_ENTITY_NUMBERED)
        x->counts->tasks_left_out++;
    else if (!st_entity_is_file_data(a->entity))
        x->counts->files_left_out++;
    return STRATA_OK;
}

static int visit_attribute(void *arg, const strata_attribute *a)
{
    struct exporter *x = arg;
    if (x->facts_only && strata_entity_kind(a->entity) != STRATA_ENTITY_FACT)
        return leave_out(x, a);

    const struct st_own_entity *own = st_own_entity(st_str_of(a->entity));
    if (own != NULL && !own->exported)
        return STRATA_OK;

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
        put_csv(x, name, strlen(name));
        fprintf(x->out, ",,%" PRId64 ",counter,\r\n", total);
    } else {
        x->counts->left_out++;
        return STRATA_OK;
    }
    x->counts->lines++;
    return ferror(x->out) ? STRATA_IO : STRATA_OK;
}

int export_write(strata *s, enum import_format format, bool raw, const strata_fact_query *query,
                 FILE *out, struct export_counts *counts)
{
    struct exporter x = {.out = out,
                         .counts = counts,
                         .format = format,
                         .raw = raw,
                         .graph = graph_new(),
                         .facts_only = format != IMPORT_DOT && query->entity == NULL};
    memset(counts, 0, sizeof *counts);
    if (format == IMPORT_CSV)
        fputs("entity,attribute,value,kind,link\r\n", out);
    if (format == IMPORT_DOT)
        fputs("digraph strata {\n  rankdir=LR;\n  node [shape=box];\n", out);
    int rc = strata_fact_each(s, query, visit_attribute, &x);
    if (rc == STRATA_OK)
        rc = entity_end(&x);
    if (rc == STRATA_OK && query->entity == NULL && query->as_of_ms == 0)
        rc = strata_counter_each(s, NULL, visit_counter, &x);
    if (format == IMPORT_DOT)
        fputs("}\n", out);
    json_decref(x.graph);
    return rc;
}
