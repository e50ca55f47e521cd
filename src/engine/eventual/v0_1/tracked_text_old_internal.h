/*
 * tracked_text_old_internal.h - what version 0.1.0 stored of tracked files, for the files
 * document_old*.c.
 *
 * There each edit was a version: a record that sets the attribute "text" to the whole text (what is
 * longer than a value follows in "text.2" to "text.4"). "at" names the versions that it replaces. A
 * "seen" behind the text names a version that it includes, except for overlapping changes. Copies
 * with 0.1.0 may still write such records.
 *
 * Row (tracked_text.h), derived from the records alone:
 *   'v' E 0 DOT     the lines of one version: which run has each
 */
#ifndef ST_CORE_V0_1_DOCUMENT_OLD_INTERNAL_H
#define ST_CORE_V0_1_DOCUMENT_OLD_INTERNAL_H

#include "engine/eventual/tracked_text_internal.h"

#define ST_ROW_VERSION 'v'

/* A line of a version. Runs are counted as in the document that was read; those that the version
 * adds follow. */
struct st_old_line {
    uint32_t run, line;
};

/* A version. Its memory belongs to the work. */
struct st_old_version {
    struct st_dot dot;
    bool found;
    size_t count; /* of its lines */
    struct st_old_line *lines;
    struct st_str *texts; /* of the lines */
    uint32_t *match;      /* of a parent: for each line of the new version, its line here */
    uint32_t form;        /* of the file, see tracked_text.h */
    uint32_t changes;     /* rows since the last whole list; bounds a read */
};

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
    struct st_old_version now;
    struct st_old_version first;     /* the first parent */
    struct st_buf all, all_texts;    /* lines of all parents: st_old_line, st_str */
    size_t texts;                    /* number of different texts among the parents */
    bool found;                      /* its writer knew of no other version */
    bool as_parent;                  /* the text equals that of a parent */
    bool written;                    /* it has a line that no parent has */
    bool merged;                     /* a "seen" names a parent */
    bool form_known;                 /* a parent has the same form */
    struct st_buf runs;              /* the runs that it adds: st_run_id */
    struct st_buf place, name, cuts; /* of the operation that is being made */
};

static inline unsigned char *st_old_state(const struct st_old *v, struct st_old_line line)
{
    return &v->d.runs[line.run].states[line.line];
}

/* Where new lines end that begin at `from`. */
static inline size_t st_old_new_end(const struct st_old *v, size_t from)
{
    while (from < v->now.count && v->now.lines[from].run == ST_OLD_NEW)
        from++;
    return from;
}

/* Reads a version from its row, without `texts` and `match`. */
struct st_old_version st_old_read(const struct st_old *v, struct st_dot dot);
/* Changes the runs, once it is known which lines are new and which the parents have. */
void st_old_edit(struct st_old *v);
/* Writes the row of the version, as changes of the first parent where there is one. */
void st_old_write(const struct st_old *v);

/*
 * Which lines two texts have in common: entry j of the result is the line of a that line j of b is,
 * or ST_NO_OLD_LINE. Returns NULL if the work has an error.
 *
 * This comparison can never change: copies that compare in another way have other texts. It takes
 * the lines that both begin and end with. In between it takes those that both have exactly once, as
 * many as are in the same order, and then compares what is between these in the same way.
 */
#define ST_NO_OLD_LINE UINT32_MAX
uint32_t *st_old_match(struct st_work *w, const struct st_old_version *a,
                       const struct st_old_version *b);

/* Continues a hash. The names of found lines depend on it: it can never change. */
uint64_t st_old_hash(uint64_t h, struct st_str s);

/* The lines of two lists by their texts. */
struct st_old_table {
    const struct st_str *a, *b; /* counted as one list: a's lines, then b's */
    uint32_t a_count;
    struct st_old_texts *slots;
    uint32_t mask;  /* the number of slots minus one */
    uint32_t *next; /* of each line: the next one with its text; ST_NO_OLD_LINE */
};

/* Lines with the same text. */
struct st_old_texts {
    uint32_t count, first, last;
};

/* Makes room for `count` lines. */
bool st_old_table_begin(struct st_old_table *t, size_t count, struct st_work *w);
void st_old_table_fill(struct st_old_table *t, const struct st_str *a, size_t a_count,
                       const struct st_str *b, size_t b_count);
/* If no line has the text, the count of the result is 0. */
struct st_old_texts *st_old_table_find(const struct st_old_table *t, struct st_str text);

#endif
