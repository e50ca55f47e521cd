/*
 * needed_files.h - the files that a lock or key depends on.
 *
 * What the earlier grants have shown is a note in the ledger. It travels in the entry of a release, so it costs
 * no push, and arrives even if the host declines the edits. Its lines are:
 *
 *   HOME TOKEN [RECORD]   the members of struct st_grant_history, as two decimal numbers and a dot
 *   STREAK PATH           for each file that has a streak (dependence.h)
 *
 * The first line ends with a newline only once a grant has counted.
 */
#ifndef ST_NEEDED_FILES_H
#define ST_NEEDED_FILES_H

#include "api/grants/dependence.h"
#include "api/grants/grant_step.h"

/* Sets the step's `named`, `namesake` and `names_shared_file`, and may change its `grant`. */
void st_grant_find_named(struct st_grant_step *step);
/* Sets the step's `series` and `history`. Call it again when the ledger may have changed. */
void st_grant_history_read(struct st_grant_step *step);

unsigned st_grant_streak(const struct st_grant_step *step, const char *wanted);

typedef void st_dependency_visit(void *arg, const char *path, enum st_dependence dependence);
/* Visits each file that the grant depends on. The visitor borrows the path, and may use the step's handles. */
void st_dependency_each(struct st_grant_step *step, st_dependency_visit *visit, void *arg);
bool st_grant_needs(const struct st_grant_step *step, const char *path);

/* Whether the next grant depends on a file that has changed during this one. */
bool st_next_grant_needs(const struct st_grant_step *step, const char *path);
/* Before a release: appends the next note, unless it would be the same. `record` has the holder's changes. */
void st_grant_history_write(struct st_grant_step *step, struct st_dot record, struct st_buf *out);

/* The attribute of ST_GRANT_ANSWERS_ENTITY by which an operator answers a question about this grant. */
struct st_answer_name {
    char text[32];
};
struct st_answer_name st_answer_name(const struct st_grant_step *step, const char *question,
                                     struct st_str subject);
/* The answer, which is the id of the replica on which it was given. 0: there is none. Not within a read. */
uint64_t st_answer_read(strata *s, struct st_answer_name name);
#define ST_QUESTION_DISMISS "dismiss"
/* The question whether to move a lock that is named after a local file. */
struct st_answer_name st_home_question(const struct st_grant_step *step);
/* The replica that has that lock, after any move. 0: none. */
uint64_t st_grant_home(const struct st_grant_step *step);

/* The latest edit that the records have of a file. All zero: there is none. Not within a read. */
struct st_edit_origin st_file_latest_edit(strata *s, const char *path);

#endif
