/*
 * conflicts.h - the open conflicts of one file, and how later merges, saves and answers change them.
 * Pure, except for memory. api/files/versions/conflict_items.h stores them.
 *
 * A list borrows the texts that it is given, and has all others in its arena.
 */
#ifndef ST_CONFLICTS_H
#define ST_CONFLICTS_H

#include "engine/entries/spots.h"
#include "engine/entries/text_merge.h"

/* A conflict has a version of each replica at most, and a few older ones. Further ones are left out. */
#define ST_VERSIONS_MAX 16

struct st_author {
    struct st_str agent;
    uint64_t replica, time_ms; /* 0: unknown */
};

/* The texts are as in text_merge.h. */
struct st_version {
    struct st_author author;
    struct st_str answer, shown, place, before;
    bool is_kept;       /* the file has it */
    bool is_displaced;  /* one side has it in the file, and another only offers it */
    uint64_t checksum;  /* of an answer that was too long to store, and is only its start; else 0 */
    bool is_concurrent; /* it is from one of the saves that are being merged */
    struct st_spot spot; /* of `shown`, for the functions below */
};

enum st_conflict_origin {
    ST_ORIGIN_MERGE,  /* the merge that is being made */
    ST_ORIGIN_ITEM,   /* a pending item */
    ST_ORIGIN_REPAIR, /* the same, but no author's save has carried it */
    ST_ORIGIN_CRDT,   /* a conflict of the line CRDT */
};

struct st_conflict {
    enum st_conflict_kind kind;
    enum st_conflict_origin origin;
    uint64_t name;
    struct st_str pointer, original, context;
    bool is_of_new_entries;
    /* Not a conflict, but what one replica has left of one. If another replica concurrently leaves
     * something else, each has removed the other's choice, and the two are a conflict again. */
    bool is_outcome;
    bool is_outdated; /* an earlier merge of the same concurrent saves found it */
    bool is_in_crdt;  /* the line CRDT has it, so it needs no item */
    bool is_changed, is_closed;
    struct st_version versions[ST_VERSIONS_MAX];
    size_t version_count;
};

/* A zeroed one is empty. As with st_buf, the caller checks `failed` once. */
struct st_conflicts {
    enum st_format format;
    enum st_merge_unit unit;
    uint64_t rules; /* of the merge or save that the conflicts follow */
    struct st_conflict **list;
    size_t count, cap;
    struct st_arena arena;
    bool failed;
};

void st_conflicts_release(struct st_conflicts *all);
struct st_str st_conflicts_copy(struct st_conflicts *all, struct st_str text);
/* Returns a copy in the list. NULL: out of memory. */
struct st_conflict *st_conflicts_append(struct st_conflicts *all, const struct st_conflict *c);
void st_conflict_add_version(struct st_conflict *c, struct st_version version);
bool st_conflict_is_same_entry(const struct st_conflict *a, const struct st_conflict *b);
size_t st_conflict_shown_count(const struct st_conflict *c);
/* The version that the file has, or the first of them. NULL: none. */
const struct st_version *st_conflict_kept(const struct st_conflict *c);
/* The version that has this answer. NULL: none. */
const struct st_version *st_conflict_find_answer(const struct st_conflict *c, struct st_str answer);
/* Sets the spot of each version. */
void st_conflict_locate(struct st_conflict *c, struct st_str text);
/* Locates it, and returns a byte that orders it among the text's other conflicts. 0: unknown. */
size_t st_conflict_position(struct st_conflict *c, struct st_str text);
/* Sets the context to the heads that the text has above the first version. */
void st_conflict_find_context(struct st_conflicts *all, struct st_conflict *c, struct st_str text);
/* Whether the text has the lines of one of the answers. */
bool st_conflict_has_answer(const struct st_conflict *c, struct st_str text);
/* Whether each version is one value or line. A later value makes such a conflict pointless. Otherwise a
 * version that the file lacks has work of its own. */
bool st_conflict_is_about_value(const struct st_conflicts *all, const struct st_conflict *c);
/* Applies a change from `old` to `new` to another version of the same entry, which wins where both
 * changed it. Returns false if they did. */
bool st_conflict_rebase(struct st_conflicts *all, const struct st_conflict *c, struct st_str old,
                        struct st_str new, struct st_str *version);

/* --- merges ----------------------------------------------------------------------------------- */

/* Copies a conflict of the merge that made `text`. It takes over those about the same entry among the
 * first `old_count`, and keeps the name of one.
 * `authors` has one for each side, and at ST_BASE one for what was made of both. */
void st_conflicts_add(struct st_conflicts *all, size_t old_count, struct st_str text,
                      const struct st_merge_conflict *found,
                      const struct st_author authors[ST_TEXT_COUNT]);
/* Closes what is no conflict in the merged text. */
void st_conflicts_prune(struct st_conflicts *all, struct st_str text);

/* --- conflicts_follow.c ----------------------------------------------------------------------- */

/* Follows a save from `old` to `text`. If the author's older version has to go, removes it from `text`,
 * and appends it to `replaced`. */
void st_conflicts_follow(struct st_conflicts *all, struct st_author author, struct st_str old,
                         struct st_buf *text, struct st_buf *replaced);
/* Follows the `other` side's changes from one side of a merge to its result, which stays as it is. */
void st_conflicts_follow_merge(struct st_conflicts *all, struct st_str side, struct st_author other,
                               struct st_buf *merged);
/* Adds the outcome of a conflict whose versions stood side by side, now that only `left` is there. */
void st_conflicts_add_outcome(struct st_conflicts *all, const struct st_conflict *c,
                              struct st_version left);

/* --- conflicts_answer.c ----------------------------------------------------------------------- */

/* Edits the text so that it has `answer`, which is that of `chosen` unless this is NULL. All answers
 * must be whole. False: later saves have changed the text too much. */
bool st_conflict_answer(struct st_conflicts *all, struct st_conflict *c,
                        const struct st_version *chosen, struct st_str answer, struct st_buf *text);

#endif
