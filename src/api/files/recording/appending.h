/* appending.h - see appending.c. */
#ifndef ST_APPENDING_H
#define ST_APPENDING_H

#include "api/files/list/worktree.h"

/* Appends the operations and flushes. Consecutive ones of one agent share a record if they fit. */
[[nodiscard]] int st_files_write(strata *s, const struct st_file_ops *ops);
/* The same for attributes that go back to earlier values; see ST_SAVE_UNDO. */
[[nodiscard]] int st_files_write_undo(strata *s, const struct st_file_ops *ops);
/* The same. The first *written operations are in the log, also after an error. */
[[nodiscard]] int st_files_write_counting(strata *s, const struct st_file_ops *ops,
                                          size_t *written);
/* The same without st_files_flush(), so that many files share one flush. Replacing a file and saving
 * the list flush first. */
[[nodiscard]] int st_files_append(strata *s, const struct st_file_ops *ops, size_t *written);
/* The same for the operations of one file. Each record with an edit gets its part of the header. */
struct st_save_header;
[[nodiscard]] int st_files_append_save(strata *s, const struct st_file_ops *ops,
                                       const struct st_save_header *save);

/* Notes the first record under the lock that removes lines or a file. */
void st_removals_note_record(strata *s, const struct st_record *record);

/* Stands for the dot of a draft until that is pushed. */
#define ST_DRAFT_DOT ((struct st_dot){.counter = 1})

bool st_op_is_file_deletion(struct st_str attribute, struct st_str member);

#endif
