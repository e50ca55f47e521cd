/* emptied_folders.h - see emptied_folders.c. */
#ifndef ST_EMPTIED_FOLDERS_H
#define ST_EMPTIED_FOLDERS_H

#include "api/files/versions/tracked.h"

/* For a deleted file: collects the note on its folders that are gone too, if they are more than `noted_count`. */
void st_tracked_note_gone_folders(struct st_tracked *t, uint64_t noted_count);
/* Records that note for a folder that has gone after its files. */
[[nodiscard]] int st_folder_record_gone(strata *s, const char *folder);
/* Removes the folders of another replica's note, if they are empty, and unchanged since that time. */
void st_tracked_remove_folders(struct st_tracked *t, uint64_t since_ms);
/* Removes the folders at and below an absolute path that have no file. */
void st_empty_folders_remove(const char *path);

#endif
