/*
 * items.h - knowledge graphs that keep an items.json for each entity
 * (docs/reference/knowledge-graphs.md).
 *
 *   [{"id":"b-1","fact":"The beans are seedlings","category":"status","timestamp":"2026-04-01",
 *     "status":"superseded","supersededBy":"b-2","relatedEntities":["people/ann"]}, ...]
 *
 * A fact is the attribute named by its id: "The beans are seedlings (status, 2026-04-01)". A
 * superseded one is set, with " [superseded by b-2]" after it, and then unset. The related entities
 * of active facts are the links of the attribute "related".
 *
 * The date is a part of the value, not the time of the record. Archives and the timeline take a
 * record's time for that of its writing: with an old one, they would drop or hide newer records.
 */
#ifndef ST_FORMATS_ITEMS_H
#define ST_FORMATS_ITEMS_H

#include "actions/import_export/import.h"

#define ITEMS_FILE       "items.json"
#define ITEMS_RELATED    "related"
#define ITEMS_SUPERSEDED " [superseded"

struct items_fact {
    size_t op;                           /* its set, in items.im; its links follow */
    size_t link_count;                   /* of these operations */
    const char *date;                    /* as the file has it; "": none */
    const char *successor, *predecessor; /* ids or remarks; NULL: none */
    bool superseded;
    bool repeated; /* a later record has the same id and text */
};

/* The facts of one or more files. Zeroed, it is empty. It owns all its strings. */
struct items {
    struct import im;         /* has the error, and what was not read */
    struct items_fact *facts; /* those of a file together, the oldest first */
    size_t count, cap;
    const char *entity; /* of the file that is being read */
    struct st_map ids;  /* within that file: from an id to the index of its fact, plus one */
};

void items_release(struct items *items);

/* Whether a file that starts with these bytes has such facts. */
bool items_recognise(struct st_str start);
/* Adds the facts of one file, in any encoding. Returns items->im.code. */
int items_parse(struct items *items, const char *entity, struct st_str bytes);
/* The name of the entity in this directory: the last two parts of the path. */
struct st_str items_entity_name(struct st_str path);

/* --- what is still to be written (items_changes.c) -------------------------------------------- */

/* Zeroed, it is empty. */
struct items_changes {
    struct import im;        /* the operations; its notes name what was replaced or kept */
    size_t added_count;      /* active facts that are new */
    size_t replaced_count;   /* facts whose text changes */
    size_t superseded_count; /* facts that go into the history */
    size_t link_count;       /* links that are added or removed */
    size_t same_count;       /* facts that need no write */
    size_t kept_count;       /* of these: somebody has changed them since their import */
};

/* Compares the facts with the workspace. An error is that of out->im, if it has one; else the
 * handle's. The caller releases out->im. */
int items_compare(const struct items *items, strata *s, struct items_changes *out);

#endif
