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

/* It ignores the encoding, blank lines, spaces at the end of a line, and the state of checkboxes. The number
 * of the other lines follows the hash. */
struct plan_digest {
    char text[sizeof "0123456789abcdef-4294967295"];
};
struct plan_digest plan_digest_of(struct st_str bytes);
/* False: the file cannot be read. */
bool plan_digest_of_file(const char *root, const char *file, struct plan_digest *out);

/* A workspace stores the digest behind a time, followed by one of these. */
#define PLAN_DIGEST_SPLIT    " plan"
#define PLAN_DIGEST_IMPORTED " import"
/* Follows the first if the user has asked for new tasks, whatever other plan has the same text. */
#define PLAN_DIGEST_ANEW " anew"

/* What the workspace has stored about the last split or import of a file. All is zero if there was none. */
struct plan_source {
    struct plan_digest digest;
    uint64_t time_ms;
    char write_id[80];                      /* see strata_item.id */
    char replica[STRATA_NAME_SIZE_MAX + 1]; /* its name */
    bool was_split;                         /* and not imported */
    bool is_anew;                           /* see PLAN_DIGEST_ANEW */
    bool is_contested; /* replicas have made tasks of the file without seeing each other's */
};
/* Reads the attribute that st_plan_digest_name() names. */
struct plan_source plan_source_in(const strata_attribute *a);
/* Both end all loans of the handle. A text without a file has the name of its plan for `file`. */
struct plan_source plan_source_of(strata *s, const char *file);
/* Whether tasks were ever made from this version of the file. */
bool plan_source_has_had(strata *s, const char *file, const char *digest);

/* How a file compares with the text that its tasks were made from. All is false if it is gone, or has no stored
 * digest. */
struct plan_file_state {
    bool was_split; /* and not imported */
    bool is_unchanged, is_edited;
    bool has_grown; /* by lines */
};
/* It ends all loans of the handle. */
struct plan_file_state plan_file_state(strata *s, const char *root, const char *file);

#endif
