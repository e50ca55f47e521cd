/* presence_write.h - see presence_write.c. */
#ifndef ST_PRESENCE_WRITE_H
#define ST_PRESENCE_WRITE_H

#include "api/files/versions/tracked.h"

/* Collects the operation that creates the file, or restores it. */
void st_tracked_create(struct st_tracked *t);
/* The same for a new file with the name of a deleted one. Collect its edit first. */
void st_tracked_create_anew(struct st_tracked *t);
/* The same for an edit of a file that was deleted elsewhere. Otherwise a later edit could return to
 * the deleted lines, and the file would go. */
void st_tracked_undo_deletions(struct st_tracked *t);
/* Restores a deleted file, or confirms its return. */
[[nodiscard]] int st_document_keep(strata *s, struct st_file_entry *e, bool *changed);
/* Collects the deletion of a file with these lines. */
void st_tracked_collect_deletion(struct st_tracked *t, const struct st_document *lines);

/* Collects the addition or removal of a request for a save or for bytes; see resending.c. */
void st_tracked_collect_request(struct st_tracked *t, enum st_op_kind kind, struct st_str what);
/* Collects a request for a full save. Nobody answers while the file is deleted. */
void st_tracked_request_text(struct st_tracked *t);

/* Records that the missing file was deleted; needs t->text. st_tracked_update() with ST_REQUEST_RESTORE then drops the entry, or
 * brings the file back for the edits that it did not show. */
[[nodiscard]] int st_tracked_delete(struct st_tracked *t);
/* The same for a deletion of the text after so many edits. */
[[nodiscard]] int st_tracked_delete_version(struct st_tracked *t, uint64_t edits);
/* Tells the replicas that share this path as a plain file. `repeats`: also if they know. */
[[nodiscard]] int st_document_announce_view(strata *s, const char *path, bool is_view,
                                            bool repeats);

#endif
