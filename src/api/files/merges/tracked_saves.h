/*
 * tracked_saves.h - the texts that the authors of a tracked file saved, and which were concurrent.
 *
 * A *save* is the edits of one record. A *version* is a set of saves, with one flag for each. The
 * version of a save is that save and its causal context, so its text is what the author saved. A
 * *repair* is a save by Strata itself, which puts a merge right. The *heads* of a version are the
 * authors' saves that no other author's save has seen. Several heads are concurrent.
 *
 * A merge lists only the *recent* saves: one whose author had all earlier ones, and those after it. The first
 * stands for all before it. If an answer depends on those, `code` becomes ST_SAVES_TOO_FEW.
 *
 * Call everything within one read. Results are lent until st_saves_release(). After an error the
 * calls may go on, but their results mean nothing: check `code` at the end.
 */
#ifndef ST_TRACKED_SAVES_H
#define ST_TRACKED_SAVES_H

#include "api/files/tracked/tracked.h"
#include "engine/entries/conflicts.h"
#include "engine/eventual/merge_items.h"

/* How many of the newest saves are searched for a text or a value. Each costs one text. */
#define ST_SAVES_SEARCHED_MAX 256

#define ST_SAVES_TOO_FEW ST_SCAN_STOP

struct st_save {
    struct st_index_entry entry; /* of its last edit */
    uint64_t number;             /* of that entry */
    uint64_t edits;              /* how many the file had after it, as this replica counts */
    /* st_saves_get() reads the rest from the record. */
    bool is_loaded;
    struct st_dot dot;
    struct st_hlc time;
    struct st_str agent;
    struct st_save_edit *list;
    size_t count;
    bool is_repair;
    bool is_join;       /* a repair by a release up to 0.6.0, which joined first texts by lines */
    bool adds_written;  /* lines that are named after the record */
    bool adds_found;    /* lines of a file that was not tracked yet, or of a copy */
    bool adds_standins; /* lines of a commit */
    const bool *version;
};

struct st_saves {
    struct st_tracked *t;
    bool is_json;
    struct st_save *list; /* in the order of their arrival */
    size_t count, cap;
    uint64_t first_edit;     /* the list begins with its save; 0: it has all */
    struct st_document text; /* shows the version that was last asked for */
    struct st_arena arena;
    bool *all;         /* the version with every save */
    enum st_code code; /* ST_VERSION: a save is of release 0.1.0, and has no edits */
};

/* Lists the saves that t->text has. Lists none if the last one is by this replica, which had seen all
 * others, unless `always` is set. Reads the file's history into t->text. */
void st_saves_read(struct st_saves *h, bool always);
/* The same, but only the recent ones while t->reads_recent is set. */
void st_saves_read_recent(struct st_saves *h, bool always);
void st_saves_release(struct st_saves *h);
/* Keeps the first error. Returns whether there has been none. */
bool st_saves_check(struct st_saves *h, enum st_code code);
/* Moves the content of a buffer into the arena, and releases the buffer. */
struct st_str st_saves_keep(struct st_saves *h, struct st_buf *text);

const struct st_save *st_saves_get(struct st_saves *h, size_t index);
/* Appends the lines that a save removes, with st_lines_add(). */
void st_saves_add_cuts(struct st_saves *h, size_t index, struct st_buf *out);
/* The first edit that removed any of those; UINT64_MAX: the save removes none. */
uint64_t st_saves_first_removal(struct st_saves *h, size_t index);
struct st_author st_save_author(const struct st_save *save);
/* Then its record is gone, and what its author had seen is a guess. */
bool st_save_is_archived(const struct st_save *save);
/* An order that is the same on all replicas. */
bool st_save_is_later(const struct st_save *a, const struct st_save *b);
/* A version without saves. */
bool *st_saves_none(struct st_saves *h);
const bool *st_saves_version(struct st_saves *h, size_t index);
/* An archived save has lost its context, and counts as having seen all earlier saves. But it cannot have seen
 * more than a version that has it. So this is its version, less what `outer` lacks. */
const bool *st_saves_version_within(struct st_saves *h, size_t index, const bool *outer);
struct st_str st_saves_text(struct st_saves *h, const bool *version);
/* Whether a save that `except` lacks has recorded lines that it found in a commit. */
bool st_saves_have_standins(struct st_saves *h, const bool *version, const bool *except);
/* The text of a version, with the lines that both sides have added alike, and still have. Each of them may have got
 * those through Git, so they must not appear twice. */
struct st_str st_saves_text_with_twins(struct st_saves *h, const bool *version,
                                       const bool *const sides[2]);
/* The text of one save, for a search through many: the caller releases it. */
struct st_buf st_saves_text_of(struct st_saves *h, size_t index);
/* Whether a version had this text after one of its saves that `except` lacks. */
bool st_saves_had(struct st_saves *h, const bool *version, const bool *except, struct st_str text);

/* The sum of the checksums of all lines. Their order does not count. */
uint64_t st_lines_sum(struct st_str text);
/* Whether the text has lines of first texts that were written independently. */
bool st_shows_several_trees(const struct st_document *d);

struct st_heads {
    size_t *list; /* indexes of saves, the earliest first */
    size_t count;
    const bool *seen; /* the heads, and all that they have seen */
};

struct st_heads st_saves_heads(struct st_saves *h, const bool *version);

#endif
