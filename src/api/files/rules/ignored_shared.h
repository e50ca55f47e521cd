/* ignored_shared.h - see ignored_shared.c. All but the first function need the lock. */
#ifndef ST_IGNORED_SHARED_H
#define ST_IGNORED_SHARED_H

#include "api/files/list/worktree.h"

/* Whether the file is on hold, because an ignore rule has come to match it. */
bool st_ignored_shared_is_held(strata *s, const char *path);

/* In each update, before a file is recorded. If `have_rules_changed`, it asks Git about all shared files. */
int st_ignored_shared_follow(strata *s, bool have_rules_changed);
/* The same for `track DIR/`, which also ends the holds there whose rule is gone. */
int st_ignored_shared_review(strata *s, const char *directory);

/* The answer to go on sharing the files of this rule, or the file with this path. *is_found: there was a question. */
int st_ignored_shared_keep(strata *s, const char *rule_or_path, bool *is_found);
/* Appends the names to except for the other answer, each with a NUL: the files, or the ignored folders around them. */
int st_ignored_shared_list(strata *s, const char *rule, struct st_buf *out);

#endif
