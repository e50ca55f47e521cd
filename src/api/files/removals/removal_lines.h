/* removal_lines.h - see removal_lines.c. */
#ifndef ST_REMOVAL_LINES_H
#define ST_REMOVAL_LINES_H

#include "api/files/list/worktree.h"
#include "api/files/removals/removal_judge.h"

struct st_removal_texts {
    struct st_buf now;    /* empty for a deleted file */
    struct st_buf undone; /* before the removal */
    bool is_deleted;
    struct st_line_loss lines;
};

/* Compares the two texts. All removed lines count as missing. False: out of memory. */
bool st_removal_count_lines(struct st_removal_texts *texts);

enum st_removal_search {
    ST_SEARCH_ALL,
    /* An earlier search has not found enough. So this one ends if no changed file has any of the lines. */
    ST_SEARCH_AGAIN,
};

/* Lowers the counts of missing lines by those that any file of the worktree has, and counts those
 * in new files. */
int st_removals_search_files(strata *s, enum st_removal_search search,
                             struct st_removal_texts *texts, size_t count);

#endif
