/* merge_conflicts.h - what a merge has listed, kept for `strata pending` where there is a
 * workspace. */
#ifndef ST_CLI_MERGE_CONFLICTS_H
#define ST_CLI_MERGE_CONFLICTS_H

#include "actions/import_export/jsonl_merge.h"
#include "frontends/cli/common/cli.h"

/* Conflicts of one merge that a person can review. The rest are printed, and in the commits. */
#define MERGE_CONFLICTS_MAX 1000

struct merge_conflicts {
    struct cli *c;
    strata_merge_conflict list[MERGE_CONFLICTS_MAX];
    size_t count;
};

/* A field or a record that both changed, or that one deleted; the rest of the kinds is skipped:
 * nothing has to be decided there. */
void merge_conflicts_note(struct merge_conflicts *k, const struct st_jsonl_note *n);
/* Lines that both changed. */
void merge_conflicts_overlap(struct merge_conflicts *k, size_t line, struct st_str ours,
                             struct st_str theirs);
/* Records the conflicts and returns their number; 0 outside a workspace. Errors are warnings. */
size_t merge_conflicts_write(struct merge_conflicts *k, const char *path);

#endif
