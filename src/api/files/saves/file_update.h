/* file_update.h - see file_update.c. */
#ifndef ST_FILE_UPDATE_H
#define ST_FILE_UPDATE_H

#include "api/files/decision/decision.h"

/* Records an edit, then writes the file if the shared text differs. ST_VIEW_FORCE also writes a
 * missing file. */
[[nodiscard]] int st_document_update(strata *s, struct st_file_entry *e, unsigned why);

struct st_document_job {
    struct st_file_entry *e;
    unsigned why;
};

struct st_documents_update {
    const struct st_document_job *jobs;
    size_t count;
    void (*report)(void *arg, const char *path, int code); /* the outcome of a step for one file */
    void *arg;
};

/* The same for all files of an update, which are judged together. */
[[nodiscard]] int st_documents_update(strata *s, const struct st_documents_update *call);

/* Makes the file's text the shared text. */
int st_document_take(strata *s, struct st_file_entry *e);

/* As st_view_absorb(). */
int st_document_absorb(strata *s, struct st_file_entry *e, struct st_str unseen, struct st_str now);
/* As st_files_put_aside(), and `pending --unseen` lists the text. */
[[nodiscard]] int st_document_put_aside(strata *s, struct st_file_entry *e, struct st_str text,
                                        const char *why);

/* Updates one file by itself. Leaves t->text up to date. */
[[nodiscard]] int st_tracked_update(struct st_tracked *t, enum st_file_request request);
/* Records a text that was in the file until Strata replaced it. A refused one goes back into the
 * file, or aside. Needs t->text. */
[[nodiscard]] int st_tracked_record_displaced(struct st_tracked *t, struct st_str file);
/* Records a save that Git has read and then overwritten, unless it must not be shared. Reads t->text anew. */
[[nodiscard]] int st_tracked_record_overwritten(struct st_tracked *t, struct st_str file,
                                                struct st_git_facts git, bool *is_refused);

/* Records that the missing file was deleted, as it last showed. */
[[nodiscard]] int st_document_delete(strata *s, struct st_file_entry *e);

#endif
