/* entry_state.h - see entry_state.c. */
#ifndef ST_ENTRY_STATE_H
#define ST_ENTRY_STATE_H

#include "api/files/list/worktree.h"

/* Opens the pending item ST_PROBLEM_GUESSED, unless the file has it. It replaces one that only informs. */
void st_entry_note_guess(strata *s, struct st_file_entry *e);
/* The same for a merge that has lost nothing. Unless another guess joins it, that item closes by itself. */
void st_entry_note_clear_merge(strata *s, struct st_file_entry *e);
bool st_entry_has_open_guess(strata *s, const struct st_file_entry *e);
/* A process may die before it saves the list. So until then, a journal has the paths of those items. */
struct st_pathname st_guess_journal(const strata *s);
void st_guess_journal_replay(strata *s);
/* Before the list is saved: guesses follow their renamed files, and named files join a whole directory. */
void st_entries_settle(strata *s);
bool st_files_have_whole_directory(const struct st_file_list *r);
/* Whether a tracked file is on disk, as far as the current update knows. */
bool st_files_has_any_present(const struct st_file_list *r);

/* Whether an update has left the file alone for a new ignore rule, whose pending item covers it. */
bool st_entry_is_held_as_ignored(const struct st_file_entry *e);
/* Why the last update has held the file back; NULL: it has not. A file that is left out is not held back,
 * because no replica misses an edit of it. */
const char *st_entry_why_held_back(const struct st_file_entry *e);

/* Why the file is on hold; ST_PROBLEM_NONE: it is not. */
enum st_file_problem st_entry_hold(const struct st_file_entry *e);

void st_entry_set_unfinished(strata *s, struct st_file_entry *e, uint64_t since_ms);

/* The list stores these, and so tells why a file is missing or on hold. */
#define ST_REASON_MASS_DELETION "that is over half of its files"
#define ST_REASON_UNEXPLAINED   "either you or Git removed what was never committed"
#define ST_REASON_IN_DOUBT      "that may be your change or Git's"
#define ST_REASON_BEFORE_STASH  "`git stash pop` would undo that"
#define ST_REASON_MOVED_HEAD    "Git has moved HEAD"
#define ST_REASON_UNCOMMITTED   "Git may have removed what was never committed"

/* Copies the reason. */
void st_entry_set_problem(strata *s, struct st_file_entry *e, enum st_file_problem problem,
                          const char *reason);
/* The tracked directory whose pending items list the file; NULL. */
const char *st_entry_directory(const struct st_file_list *r, const struct st_file_entry *e);

/* Whether it ends with a slash. */
bool st_path_is_directory(const char *path);

/* Whether it is a file or a view. */
bool st_entry_has_text(const struct st_file_entry *e);

/* Whether it is a held copy of a private file, whose name no other replica knows. */
bool st_entry_has_private_name(const struct st_file_entry *e);

#endif
