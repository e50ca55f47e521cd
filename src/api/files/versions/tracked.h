/* tracked.h - a tracked file during an update. tracked.c has the overview. */
#ifndef ST_TRACKED_H
#define ST_TRACKED_H

#include "api/files/versions/file_merge.h"
#include "api/handle/ephemeral_writing.h"
#include "api/internal/file_history.h"
#include "api/internal/unfinished_files.h"
#include "base/git/git.h"
#include "base/os/file_events.h"
#include "base/util/hash_map.h"
#include "engine/entries/conflicts.h"
#include "engine/eventual/checkpoint.h"
#include "engine/eventual/save_header.h"
#include "engine/eventual/tracked_text_presence.h"
#include "engine/markdown/view.h"
#include "engine/store/log/fork_repair.h"

/* Whether the base of the entry names another text than the file had. A restore of the state does
 * that to a linked work tree: its list stays, and the edits are counted anew. */
bool st_document_base_moved(strata *s, struct st_file_entry *e);

/* Which text a file shows, as the list of the work tree has it ("base"). */
struct st_shown {
    uint64_t edits; /* how many edits it has, as this copy counts them */
    unsigned form;
    struct st_dot at; /* our last record at that time; a later repair may change the count */
    struct st_edit_origin latest; /* the latest edit; not saved */
};

struct st_edit_range {
    uint64_t first, last;
};

/* The first save that an update records. */
struct st_file_writer {
    uint64_t content;  /* the checksum of the saved text; 0: there was no save */
    uint64_t checksum; /* of the update's latest save, as its header has it: without its form */
    uint64_t replaced; /* the checksum of what the file had before */
    char agent[ST_AGENT_SIZE_MAX + 1]; /* as a mark names it; "": not known */
    bool is_announced;                 /* by a hook */
    uint64_t first_edit, last_edit;    /* what the save became */
};

/* A tracked file during an update. */
struct st_tracked {
    strata *s;
    struct st_file_entry *e;
    char entity[ST_NAME_SIZE_MAX + 1];
    char path[ST_PATH_SIZE]; /* of the file; set before the file is touched */
    struct st_buf file;      /* its content, as last read or written */
    struct st_file_stamp stamp;
    struct st_file_stamp
        prepared;           /* of its text, if that waits beside it (disk/creating.h); else all 0 */
    struct st_file_ops ops; /* not written yet */
    bool failed;            /* memory ran out while they were collected */
    struct st_save_header save; /* of those; whoever collects edits sets the checksum */
    const char *author;
    struct st_file_writer writer;
    uint64_t last_draft; /* see st_files_draft_end() */
    enum st_file_refusal refusal;
    unsigned
        origin; /* of the save that is being recorded: ST_SAVE_TYPED and ST_SAVE_APPENDED, or 0 */
    bool is_screened;  /* the text that is being recorded has passed the gate as a whole */
    bool may_wait;     /* the file only receives edits, so a later update can write it as well */
    bool awaits_git;   /* the update has failed because Git was at work, or did not answer */
    bool has_new_save; /* a writer has saved the file during the update, so it was not replaced */
    unsigned retry_count; /* of the update, for that reason */
    bool reads_recent;    /* texts may lack old lines, until st_tracked_read_history() */
    /* The text as it is now; read anew by st_tracked_read(). */
    struct st_document text;
    struct st_file_merge merge;
    struct st_conflicts conflicts; /* the next write stores what has changed */
    bool is_deleted;
    struct st_shown now;
    struct st_file_presence presence;
    struct st_resets resets;
    bool is_executable, is_owner_only;
};

/* The time of the first version that is left; 0: none was dropped. */
static inline uint64_t st_tracked_dropped_until_ms(const struct st_tracked *t)
{
    return t->resets.count > 0 ? t->resets.checkpoints[t->resets.count - 1].until_ms : 0;
}

bool st_shown_parse(const char *base, struct st_shown *out);

/* Reads nothing yet. */
struct st_tracked st_tracked_begin(strata *s, struct st_file_entry *e);
/* The same for an update. Most concern only the latest versions of a file, so it sets `reads_recent` unless
 * the file is new, missing or on hold. */
struct st_tracked st_tracked_begin_update(strata *s, struct st_file_entry *e);
/* The same without an entry, so `e` is NULL. Only for reading records and writing operations. */
struct st_tracked st_tracked_begin_unlisted(strata *s, const char *path);
/* The same for a handle that may have no worktree. */
struct st_tracked st_tracked_begin_reading(strata *s, struct st_str entity);
void st_tracked_end(struct st_tracked *t);
/* The rules for a new save, and for a merge that only such a save will record. */
uint64_t st_tracked_rules(const struct st_tracked *t);
/* Its path in the worktree. */
const char *st_tracked_name(const struct st_tracked *t);
/* Within a read: the work of st_tracked_look() and st_tracked_read_since(). */
enum st_code st_tracked_load_facts(struct st_tracked *t);
enum st_code st_tracked_load_text(const struct st_tracked *t, uint64_t from, uint64_t edits,
                                  struct st_document *out);
/* Sets t->now, t->presence and the mode, without reading lines. */
int st_tracked_look(struct st_tracked *t);
/* Whether the list says that the file shows t->now. */
bool st_tracked_is_current(const struct st_tracked *t);

/* Reads the text. */
int st_tracked_read(struct st_tracked *t);
/* Gives t->text, and each text that is read later, all lines that the file ever had. That ends the life of
 * pointers into t->text. */
int st_tracked_read_history(struct st_tracked *t);
/* The text after so many edits; if that is dropped, its checkpoint. Release it in any case. */
int st_tracked_read_at(struct st_tracked *t, uint64_t edits, struct st_document *out);
/* The same, with all lines that the file has had since `from` edits. */
int st_tracked_read_since(struct st_tracked *t, uint64_t from, uint64_t edits,
                          struct st_document *out);
/* The CRDT's lines after so many edits, without the merge. */
int st_tracked_read_unmerged(struct st_tracked *t, uint64_t edits, struct st_document *out);
/* Appends the stored text (stored_text.h) after so many edits to `out`, in the given form. */
int st_tracked_file_at(struct st_tracked *t, uint64_t edits, unsigned form, struct st_buf *out);
/* Fills the empty `out` with the bytes of the file that has t->text. */
int st_tracked_file_now(struct st_tracked *t, struct st_buf *out);
/* The place behind the last line of the text. */
struct st_line_place st_tracked_last(const struct st_tracked *t);
/* Notes that the file shows this text. `last`: its last line, or NULL. */
int st_tracked_shows(struct st_tracked *t, const struct st_shown *shown,
                     const struct st_line_id *last);
/* An agent of `run` may not run `strata track`, so no notice may advise that. */
bool st_tracked_caller_may_track(const struct st_tracked *t);
/* Whether `track` is adding this file, which was there before. */
bool st_tracked_is_adopted(const struct st_tracked *t);

/* What the file shows. False: that is not known. */
bool st_tracked_base(struct st_tracked *t, struct st_shown *out);

#endif
