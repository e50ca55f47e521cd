/* removal_undo.h - see removal_undo.c. */
#ifndef ST_REMOVAL_UNDO_H
#define ST_REMOVAL_UNDO_H

#include "api/files/removals/removal_lines.h"
#include "api/files/removals/removal_reports.h"

/* Reads and counts. Release *out in any case. */
int st_removal_texts_read(strata *s, const struct st_file_removal *removal,
                          struct st_removal_texts *out);
void st_removal_texts_release(struct st_removal_texts *texts);
/* Records what brings the lines or the file back. Later edits stay. Writes no file. */
[[nodiscard]] int st_removal_undo(strata *s, const struct st_file_removal *removal);

#endif
