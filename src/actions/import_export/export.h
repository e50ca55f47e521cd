/*
 * export.h - writing facts and tasks in the formats of other programs
 * (docs/reference/import-export.md).
 */
#ifndef ST_FORMATS_EXPORT_H
#define ST_FORMATS_EXPORT_H

#include "actions/import_export/import.h"

#include <stdio.h>

/* What an export wrote. */
struct export_counts {
    uint64_t lines;    /* facts, rows, objects, nodes and edges */
    uint64_t pending;  /* attributes of which only the shown value was written */
    uint64_t left_out; /* counters that the format has no place for */
    /* What cannot be imported as facts: tasks and messages, tracked files. */
    uint64_t tasks_left_out, files_left_out;
    uint64_t reshaped; /* memory: attributes written as observations "attribute: value" */
    uint64_t guarded;  /* CSV: cells that got an apostrophe, see csv_formula.h */
};

/* Writes what the query finds to out, and the counters if it asks for all entities of now. The
 * caller flushes and closes, and looks at ferror(). A negative code when reading fails. With `raw`,
 * CSV does not guard formulas. */
[[nodiscard]] int export_write(strata *s, enum import_format format, bool raw,
                               const strata_fact_query *query, FILE *out,
                               struct export_counts *counts);
/* The same for all tasks, as beads has them; adds to the counts. */
int export_beads(strata *s, FILE *out, struct export_counts *counts);
/* The same for all data, with its history. */
int export_all(strata *s, FILE *out, struct export_counts *counts);
/* Writes and counts one line of JSON. Takes the object; NULL means that memory ran out. */
int export_line(FILE *out, struct export_counts *counts, struct json_t *o);

#endif
