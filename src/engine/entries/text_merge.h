/*
 * text_merge.h - the three-way merge of a tracked file's texts. Pure, except for memory.
 *
 * It merges trees of entries (entries.h), and a separate check accepts or rejects the result
 * (merge_check.h). docs/internals/merge-design.md has the rules, with examples.
 */
#ifndef ST_TEXT_MERGE_H
#define ST_TEXT_MERGE_H

#include "engine/entries/entries.h"

/* Cached merges have this number. Raise it in a release that can give another result for the same saves. */
#define ST_MERGE_CACHE 5

/* The pointer of a conflict in JSON becomes part of the name of an attribute. Bytes. */
#define ST_JSON_POINTER_SIZE_MAX 200
/* An operator can answer this many conflicts of one merge. More become one, about the whole file. */
#define ST_JSON_CONFLICTS_MAX 8
#define ST_LINE_CONFLICTS_MAX 64
/* A version of lines is stored in one value, with a mark on each line. A conflict with a longer one is
 * about the whole file. Bytes. */
#define ST_VERSION_SIZE_MAX (24 * 1024)

/* The earlier save is side A, and the later one side B. */
enum { ST_BASE, ST_A, ST_B, ST_TEXT_COUNT };

/* What a merge may combine. If the last two are not enough, side B stays, and the conflict is about the file. */
enum st_merge_unit {
    ST_MERGE_ENTRIES,
    ST_MERGE_CLEAN_HUNKS, /* for code: see clean_merge.h */
    ST_MERGE_WHOLE,       /* for binary content */
};

struct st_merge_input {
    enum st_format format;
    enum st_merge_unit unit;
    struct st_str texts[ST_TEXT_COUNT]; /* each line ends with \n; an empty base: there is none */
    uint64_t saved_ms[ST_TEXT_COUNT];   /* when each side was saved; 0: unknown */
    /* Another merge of the same texts, or empty. It is the result if it has the same lines, and the
     * check accepts it. So lines keep their authors wherever the CRDT's order is right. */
    struct st_str proposal;
    /* Earlier merges have ordered the entries of these texts. So a new place among siblings is no author's change. */
    bool is_order_merged;
    bool are_records_whole; /* an element with an id is one value too */
    uint64_t rules;         /* see ST_RULES_CURRENT */
    /* Neither side can have got a change from the other. So what both have appended or counted has happened twice. */
    bool are_independent;
};

/* One way to answer a conflict. */
struct st_merge_version {
    int side;             /* ST_A or ST_B. ST_BASE: it is what the merge made of both. */
    struct st_str answer; /* the lines or the JSON value that it stands for; empty: a removal */
    struct st_str shown;  /* what the merged text has of it; empty: nothing */
    struct st_str place;  /* the heads above it, if the versions are in different places */
    struct st_str before; /* a few lines of the merged text in front of `shown` */
};

enum st_conflict_kind {
    ST_CONFLICT_LINES,   /* the versions are whole lines */
    ST_CONFLICT_JSON,    /* they are the values at `pointer` */
    ST_CONFLICT_FILE,    /* they are whole texts */
    ST_CONFLICT_HEADING, /* they are excerpts (markdown/outline.h); only 0.7.0 finds these */
};

struct st_merge_conflict {
    enum st_conflict_kind kind;
    uint64_t name;          /* equal for conflicts about the same entry */
    struct st_str pointer;  /* RFC 6901 */
    bool is_of_new_entries; /* the versions are different things with one key or id */
    struct st_str original; /* what the base has */
    struct st_str context;  /* the heads above it */
    struct st_merge_version versions[3];
    size_t version_count;
    size_t
        kept; /* the version that the file has in place of all; SIZE_MAX: each has its own lines */
};

/* Everything lives in the arena, or is borrowed from the input. */
struct st_merged {
    struct st_str text;
    struct st_merge_conflict *conflicts;
    size_t conflict_count;
    /* Why the check has rejected the merge; NULL: it has not. Then `text` is that of side B, and the
     * only conflict is about the whole file. */
    const char *rejection;
    bool failed; /* out of memory */
    struct st_arena arena;
};

struct st_merged st_text_merge(const struct st_merge_input *input);
void st_merged_release(struct st_merged *merged);

#endif
