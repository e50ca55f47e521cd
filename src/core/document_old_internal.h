/*
 * document_old_internal.h - what version 0.1.0 stored of tracked files, for the files
 * document_old*.c.
 *
 * There each edit was a version: a record that sets the attribute "text" to the whole text (what is
 * longer than a value follows in "text.2" to "text.4"). "at" names the versions that it replaces. A
 * "seen" behind the text names a version that it includes, except for overlapping changes. Copies
 * with 0.1.0 may still write such records.
 *
 * Row (document.h), derived from the records alone:
 *   'v' E 0 DOT     the lines of one version: which run has each
 */
#ifndef ST_CORE_DOCUMENT_OLD_INTERNAL_H
#define ST_CORE_DOCUMENT_OLD_INTERNAL_H

#include "core/document_internal.h"

#define ST_ROW_VERSION 'v'

/* A line of a version. Runs are counted as in the document that was read; those that the version
 * adds follow. */
struct st_old_line {
    uint32_t run, line;
};

/* The lines of a version, as an array of st_old_line in a buffer. */
struct st_old_version {
    struct st_buf lines;
    uint32_t form;    /* of the file, see document.h */
    uint32_t changes; /* rows since the last whole list; bounds a read */
    bool found;
};

static inline size_t st_old_count(const struct st_old_version *v)
{
    return v->lines.n / sizeof(struct st_old_line);
}

static inline struct st_old_line *st_old_lines(const struct st_old_version *v)
{
    return (void *)v->lines.p;
}

/* Replaces what `out` has. ST_OK also when there is no such version. */
enum st_code st_old_read(const struct st_kv *kv, struct st_str entity, const struct st_document *d,
                         struct st_dot dot, struct st_old_version *out);
/* Appends the dots of all versions that this copy has. */
enum st_code st_old_list(const struct st_kv *kv, struct st_str entity, struct st_buf *dots);

/* What is known of each line that was ever there; kept in the document's states. */
#define ST_OLD_ANY  1u /* a parent that is replaced has it */
#define ST_OLD_ALL  2u /* all parents have it */
#define ST_OLD_NOW  4u /* the current parent has it */
#define ST_OLD_KEPT 8u /* the version has it */

#define ST_OLD_NEW UINT32_MAX /* run of a line that no parent has */

/* A version that is being read. */
struct st_old {
    const struct st_change *c;
    uint64_t edit;
    struct st_document d; /* all runs, for their texts and places */
    size_t line_count;    /* of all runs */
    struct st_buf bytes, text;
    struct st_buf lines;         /* of the text: st_str */
    struct st_old_version now;   /* which lines these are */
    struct st_old_version first; /* the first parent */
    struct st_dot first_dot;
    struct st_old_version parent;    /* the current parent */
    struct st_buf had;               /* its lines: st_str */
    struct st_buf first_match;       /* for each line the one of the first parent: uint32_t */
    struct st_buf match;             /* the same for the current parent */
    struct st_buf all;               /* lines of all parents: st_old_line */
    size_t texts;                    /* number of different texts among the parents */
    bool found;                      /* its writer knew of no other version */
    bool as_parent;                  /* the text equals that of a parent */
    bool written;                    /* it has a line that no parent has */
    bool merged;                     /* a "seen" names a parent */
    bool form_known;                 /* a parent has the same form */
    struct st_buf runs;              /* the runs that it adds: st_run_id */
    struct st_buf place, name, cuts; /* of the operation that is being made */
};

static inline size_t st_old_now(const struct st_old *v)
{
    return v->lines.n / sizeof(struct st_str);
}

static inline unsigned char *st_old_state(const struct st_old *v, struct st_old_line line)
{
    return &v->d.runs[line.run].states[line.line];
}

/* Where new lines end that begin at `from`. */
static inline size_t st_old_new_end(const struct st_old *v, size_t from)
{
    while (from < st_old_now(v) && st_old_lines(&v->now)[from].run == ST_OLD_NEW)
        from++;
    return from;
}

/* Changes the runs, once it is known which lines are new and which the parents have. */
enum st_code st_old_edit(struct st_old *v);
/* Writes the row of the version, as changes of the first parent where there is one. */
enum st_code st_old_write(const struct st_old *v);

/*
 * Which lines two texts have in common: match[j] is the line of a that line j of b is, or
 * ST_NO_OLD_LINE.
 *
 * This comparison can never change: copies that compare in another way have other texts. It takes
 * the lines that both begin and end with. In between it takes those that both have exactly once, as
 * many as are in the same order, and then compares what is between these in the same way.
 */
#define ST_NO_OLD_LINE UINT32_MAX
enum st_code st_old_match(const struct st_str *a, size_t a_count, const struct st_str *b,
                          size_t b_count, uint32_t *match, const struct st_alloc *alloc);

/* The lines of two lists by their texts. */
struct st_old_table {
    const struct st_str *a, *b; /* counted as one list: a's lines, then b's */
    uint32_t a_count;
    struct st_old_texts *slots;
    uint32_t mask;  /* the number of slots minus one */
    uint32_t *next; /* of each line: the next one with its text; ST_NO_OLD_LINE */
    struct st_buf room;
};

/* Lines with the same text. */
struct st_old_texts {
    uint32_t count, first, last;
};

/* Makes room for `count` lines. */
bool st_old_table_begin(struct st_old_table *t, size_t count, const struct st_alloc *alloc);
void st_old_table_fill(struct st_old_table *t, const struct st_str *a, size_t a_count,
                       const struct st_str *b, size_t b_count);
/* If no line has the text, the count of the result is 0. */
struct st_old_texts *st_old_table_find(const struct st_old_table *t, struct st_str text);

#endif
