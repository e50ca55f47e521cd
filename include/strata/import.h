/* import.h - layer 2: importing a plan beside other plans. Include it through strata.h. */
#ifndef STRATA_IMPORT_H
#define STRATA_IMPORT_H

enum strata_import_effect { STRATA_IMPORT_ADDS, STRATA_IMPORT_CHANGES, STRATA_IMPORT_KEEPS };

/* What an import did with one item, or would do. Strings are lent for the call. */
typedef struct strata_import_outcome {
    size_t index; /* of the item */
    enum strata_import_effect effect;
    const char *id;      /* "143"; "" for a new task in a dry run */
    const char *key;     /* the item's own, or "KEY~2" if a step of another plan has that */
    const char *state;   /* as in strata_task_item */
    const char *unknown; /* the first dependency that names no task; NULL: none */
} strata_import_outcome;

typedef struct strata_import_plan {
    size_t size;
    const strata_task_item *items;
    size_t count;
    bool dry_run;
    bool hold_unknown; /* an open task with an unknown dependency gets the state "held" */
    /* The plan's name, such as its path; "" if it has none. A known key then means the same task
     * only if that is of the same plan: see docs/reference/import-export.md. NULL: it always
     * does. */
    const char *name;
    bool name_given; /* a person chose the name, so a plan of another name is another plan */
    /* Whether the plan of this name still exists, and so has not been moved. NULL: it does. */
    bool (*exists)(void *arg, const char *name);
    void (*tell)(void *arg, const strata_import_outcome *outcome); /* may be NULL */
    void *arg;

    /* Since 0.6.0. With `file`, the briefs of the tasks name that file, and have the texts below. */
    const char *file; /* "": the plan is in no file; NULL: `text` and `headings` are ignored */
    const char *text; /* what is common to all tasks, of any size; it is stored once */
    size_t text_size;
    const char *const *headings; /* NULL, or for each item NULL or those above it, one on a line */
    /* A known task stays as it is if it has ended, or if work on it has begun. Any other loses its
     * dependencies on those items that it no longer names. */
    bool keep_started;
} strata_import_plan;

/* As strata_task_import(). STRATA_CONFLICT also if another plan seems to have taken the place of
 * the one with this name. */
int strata_task_import_plan(strata *s, const strata_import_plan *plan, strata_task_imported *out);

#endif
