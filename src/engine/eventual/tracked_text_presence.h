/*
 * tracked_text_presence.h - whether a tracked file exists.
 *
 * The attribute ST_DOCUMENT_PRESENCE is an OR-set with these members:
 *
 *   deleted <sum>   an author deleted the file while it had the lines whose ids have this sum
 *   live <sum>      the same sum without removed twins, if that differs; a replica may have dropped those
 *   wanted <what>   a replica has dropped what it needs to read a save (saves/resending.c)
 *   folders <n>     so many folders above the deleted file are gone too
 *   returned        an edit undid a deletion, and no operator has confirmed that yet
 *   view            the file is a view on some replica
 *   restored        an operator has brought the deleted file back
 *   anew <edit>     an edit has created another file with the deleted one's name
 *   combined <edit> an edit has added the text of a joining replica, and no operator has confirmed that
 *   offered <edit>  an edit has removed such a text again, and no operator has confirmed that
 *
 * <edit> is "N TAG". It names the last N edit operations of the writer that adds the member, since a job does not
 * know the numbers of its records in advance. TAG is random, so that no member replaces that of another edit.
 *
 * The file is deleted while its lines are those of a deletion. So a line that the deleting side had
 * not seen brings it back, on each replica and without a further record. A deletion removes no line:
 * replicas that run an older version, or do not track the directory, keep the whole file.
 *
 * To unset the attribute restores the file. It also creates an empty one, which has no edit.
 */
#ifndef ST_CORE_DOCUMENT_PRESENCE_H
#define ST_CORE_DOCUMENT_PRESENCE_H

#include "engine/eventual/tracked_text.h"

#define ST_DOCUMENT_PRESENCE "presence"
#define ST_PRESENCE_DELETED  "deleted "
#define ST_PRESENCE_LIVE     "live "
#define ST_PRESENCE_WANTED   "wanted "
#define ST_PRESENCE_FOLDERS  "folders "
#define ST_PRESENCE_RETURNED "returned"
#define ST_PRESENCE_VIEW     "view"
#define ST_PRESENCE_RESTORED "restored"
#define ST_PRESENCE_ANEW     "anew "
#define ST_PRESENCE_COMBINED "combined "
#define ST_PRESENCE_OFFERED  "offered "

/* A set with one member at most. So concurrent changes are no conflict, and setting the bit wins. */
#define ST_DOCUMENT_MODE   "mode"
#define ST_MODE_EXECUTABLE "executable"
/* Likewise. With the member, only its owner may read the file. */
#define ST_DOCUMENT_READERS "readers"
#define ST_READERS_OWNER    "owner"

/* The entities that begin so are no files, but hold data about files. */
#define ST_FILE_DATA_PREFIX ST_DOCUMENT_PREFIX ".strata/"
/* The tracked prose of an adopted queue. A hash of its channel follows, then a slash and its path. */
#define ST_QUEUE_PROSE_PREFIX ST_FILE_DATA_PREFIX "prose-"

/* With a replica's id: the attribute whose history has the saves that were not taken as written. */
#define ST_DOCUMENT_SAVED "saved on "

/* Concurrent deletions of one file. Further ones do not count, so the file stays. */
#define ST_DELETIONS_MAX 32

struct st_file_presence {
    bool is_written; /* the attribute has an item */
    bool has_returned, is_view, is_restored, is_combined, has_offer, is_wanted;
    size_t creation_count; /* members "anew" */
    uint64_t deleted_ms;   /* of the latest deletion */
    size_t deletion_count;
    uint64_t deletions[ST_DELETIONS_MAX]; /* their sums */
    /* Only st_file_presence_read() sets these. */
    uint64_t deleted_by; /* the replica of the latest deletion */
    uint64_t gone_folder_count, folders_gone_ms,
        folders_gone_on; /* the largest note, its time and replica */
};

/* Takes note of one member of the attribute. */
void st_file_presence_add(struct st_file_presence *out, struct st_str member, uint64_t time_ms);
enum st_code st_file_presence_read(const struct st_kv *kv, struct st_str entity,
                                   struct st_read_scratch *scratch, struct st_file_presence *out);
/* The sum is of ids, not of text, so a redaction does not change it. Records store it. */
uint64_t st_document_line_sum(const struct st_document *d);
uint64_t st_document_live_sum(const struct st_document *d);
bool st_document_is_deleted(const struct st_document *d, const struct st_file_presence *presence);

#endif
