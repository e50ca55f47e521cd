/*
 * removal_reports.h - reports large removals from tracked files on every replica, and undoes them.
 *
 * The replica that records a removal judges it (removal_judge.h), and lists its files in a set: the
 * attribute "open" of ST_DELETIONS_ENTITY. The members with one key are one pending item.
 *
 *   KEY LINES deleted TIME_MS PATH     the file was deleted at that time
 *   KEY LINES cut FIRST LAST PATH      these edits, and those between them, removed most of it
 *   KEY 0 unlinked PATH                it was a link to a skill; releases before 0.11.0 skip these
 *
 * Any answer takes the members out. A set has no conflicts, so replicas may answer concurrently. A
 * conflict would not do as the item: version 0.7.0 would offer to settle it, and restore nothing.
 *
 * A removal that was surely meant goes into the set "meant" instead. Only `pending --unseen` lists those. Nobody has
 * to answer them, so the set keeps only the latest items.
 *
 * The attribute "decided" is only ever unset. Deletions before the time of that are not reported
 * again, since an operator has accepted or ordered them.
 */
#ifndef ST_REMOVAL_REPORTS_H
#define ST_REMOVAL_REPORTS_H

#include "api/files/list/worktree.h"

/* Deletions within this time count as one removal, and a move may take as long. Milliseconds. */
#define ST_REMOVAL_WINDOW_MS (UINT64_C(10) * 60 * 1000)

/* What was removed from one file. */
struct st_file_removal {
    const char *key; /* NULL: it is not reported */
    const char *path;
    size_t line_count;
    uint64_t deleted_ms;          /* 0: it was cut, */
    struct st_run_id first, last; /* by these edits */
    uint64_t first_ms;            /* the time of the first; only before it is reported */
    bool adds_binary;             /* one of them does; the same */
    const char *agent;
    bool is_link;  /* to a skill; then it has no lines, time or edits */
    bool is_meant; /* which set it is in */
    /* Of a reported one: */
    const char *member;
    uint64_t replica, reported_ms;
};

/* All zero: empty. */
struct st_removals {
    struct st_file_removal *list;
    size_t count, cap;
    struct st_arena arena;
};

void st_removals_release(struct st_removals *all);
/* Copies the removal with its texts. False: out of memory. */
bool st_removals_add(struct st_removals *all, struct st_file_removal removal);
/* Empty: the member is malformed. */
struct st_str st_removal_member_path(struct st_str member);
/* Reads the open reports. Those of one item are adjacent, the latest first. */
int st_removals_read(strata *s, struct st_removals *out);
/* The same for those that were meant. */
int st_removals_read_meant(strata *s, struct st_removals *out);
/* The index after the last removal of the item that begins at `first`. */
size_t st_removals_item_end(const struct st_removals *all, size_t first);
/* Within a read. 0: never. */
enum st_code st_removals_decided_ms(strata *s, uint64_t *out);

/* These collect an operation. False: out of memory. */
bool st_removal_report(struct st_file_ops *ops, const struct st_file_removal *removal,
                       const char *key);
bool st_removal_close(struct st_file_ops *ops, const struct st_file_removal *removal,
                      const char *agent);
bool st_removals_note_decision(struct st_file_ops *ops, const char *agent);

#endif
