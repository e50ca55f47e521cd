/* news.h - see news.c. */
#ifndef ST_NEWS_H
#define ST_NEWS_H

#include "api/files/rules/candidates.h"

/* All zero: empty. */
struct st_file_news {
    struct st_path_candidates unlisted; /* files with records, but without an entry */
    uint64_t cursor;                    /* of the last event */
};

void st_file_news_release(struct st_file_news *news);
/* Finds the files with records after the list's cursor, and sets `has_news` of their entries. */
int st_file_news_read(strata *s, struct st_file_news *news);
/* Adds entries for the unlisted files that a rule receives. */
int st_file_news_admit(strata *s, struct st_file_news *news);
/* Adds a rule for the whole worktree, and visits the unlisted files that it receives. */
int st_file_news_each_shared(strata *s, void (*visit)(void *arg, const char *path), void *arg);
/* Visits the files of other replicas that a rule covers, but does not receive. */
int st_file_news_each_missed(strata *s, st_track_remark_visit *visit, void *arg);

#endif
