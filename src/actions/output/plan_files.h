/* plan_files.h - the files of a plan: which one has its tasks, which have its design, and whether the first has
 * changed since its tasks were made. A `root` is the top of a worktree, and a `file` is absolute or below it. */
#ifndef ST_OUTPUT_PLAN_FILES_H
#define ST_OUTPUT_PLAN_FILES_H

#include "base/os/file_io.h"
#include "strata.h"

struct st_pathname plan_file_path(const char *root, const char *file);

/* Finds the file with the tasks of a plan that is a folder, as in Spec Kit, OpenSpec and Kiro. */
bool plan_file_in_folder(const char *folder, struct st_pathname *path);
/* Appends the design documents that lie beside this file, each on a line and named as the file is. */
void plan_design_files(const char *root, const char *file, struct st_buf *out);

/* It ignores the encoding, blank lines, spaces at the end of a line, and the state of checkboxes. */
struct plan_digest {
    char text[sizeof "0123456789abcdef"];
};
struct plan_digest plan_digest_of(struct st_str bytes);

/* A workspace stores the digest behind a time, followed by one of these. */
#define PLAN_DIGEST_SPLIT    " plan"
#define PLAN_DIGEST_IMPORTED " import"

enum plan_file_state {
    PLAN_FILE_UNKNOWN, /* it is gone, or has no stored digest */
    PLAN_FILE_UNCHANGED,
    PLAN_FILE_EDITED_SINCE_SPLIT,
    PLAN_FILE_EDITED_SINCE_IMPORT,
};
/* It ends all loans of the handle. */
enum plan_file_state plan_file_state(strata *s, const char *root, const char *file);

#endif
