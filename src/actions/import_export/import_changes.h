/* import_changes.h - what an import of tasks has done or would do to each task, as sentences and as JSON. If there
 * is no memory, the process ends. */
#ifndef ST_FORMATS_IMPORT_CHANGES_H
#define ST_FORMATS_IMPORT_CHANGES_H

#include "api/internal/import_merge.h"

#include <jansson.h>

/* A zeroed one is empty. It owns all that it points to. */
struct import_changes {
    struct st_import_report *tasks; /* the items in their order, and then the others */
    size_t count, cap;
    strata_task_imported counts;
    struct st_arena memory;
};

void import_changes_release(struct import_changes *changes);
/* Copies the report. */
void import_changes_add(struct import_changes *changes, const struct st_import_report *task);

/* "ready", "on hold" and so on; static. */
const char *import_stage_words(enum strata_stage stage);

/* Calls `tell` with a sentence for each task that a user should hear of, up to a limit. Those come first that
 * undo something which a user has set; they are warnings. */
typedef void import_changes_teller(void *arg, bool is_warning, const char *sentence);
void import_changes_tell(const struct import_changes *changes, import_changes_teller *tell,
                         void *arg);
/* The field `changes`, without a limit. NULL: there are none. The caller owns the result. */
json_t *import_changes_json(const struct import_changes *changes);
/* Whether both name the same changes, in whatever order. */
bool import_changes_agree(const struct import_changes *a, const struct import_changes *b);

#endif
