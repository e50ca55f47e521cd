/*
 * tracked.h - a tracked file between the work tree and the lines that all copies share (core/document.h), for the
 * files document*.c. See tracked.c.
 */
#ifndef ST_TRACKED_H
#define ST_TRACKED_H

#include "core/document.h"
#include "lib/files/files.h"

/* Which text a file shows, as the list of the work tree has it ("base"). */
struct st_shown {
    uint64_t edits; /* how many edits it has, as this copy counts them */
    unsigned form;
    struct st_dot at; /* our last record by then: what was mended since may count otherwise */
    struct st_edit_origin latest; /* edit; not in the list */
};

bool st_shown_parse(const char *base, struct st_shown *out);

/* A tracked file that is being looked after. */
struct st_tracked {
    strata *s;
    struct st_file_entry *e;
    char entity[ST_NAME_SIZE_MAX + 1];
    char path[ST_PATH_SIZE]; /* of the file */
    const char *author;
    struct st_dot
        unseen;  /* whose lines the author may have taken out without having seen them; or none */
    bool marked; /* an edit was taken in from the text that a hook named */
    bool merged; /* Git may have put lines of others into it */
    bool found;  /* what the file has comes from a commit, or was there before it was tracked */
    /* The text as it is now; read anew by st_tracked_read(). */
    struct st_document text;
    struct st_shown now;
};

/* Begins without reading the text. */
int st_tracked_begin(strata *s, struct st_file_entry *e, struct st_tracked *t);
/* What the text is by now, without its lines. */
int st_tracked_look(strata *s, const char *entity, struct st_shown *out);
/* Reads the text. */
int st_tracked_read(struct st_tracked *t);
/* Takes in what was edited, and writes the file; `restore`: also where it is missing; `take`: whatever Git has put
 * there, it is an edit. */
int st_tracked_update(struct st_tracked *t, bool restore, bool take);
/* The text after so many edits. Release it in any case. */
int st_tracked_read_at(struct st_tracked *t, uint64_t edits, struct st_document *out);
/* Appends what the file is to have. */
int st_tracked_file(struct st_tracked *t, const struct st_document *text, unsigned form,
                    struct st_buf *out);
/* The file has this text; `last`: its last line, if it has one. */
int st_tracked_shows(struct st_tracked *t, const struct st_shown *shown,
                     const struct st_line_id *last);
/* What the file shows. False: that is not known. */
bool st_tracked_base(struct st_tracked *t, struct st_shown *out);

/* --- tracked_edits.c --------------------------------------------------------------------------- */

/* Refuses what a tracked file cannot have. The error calls the text `path`. */
int st_tracked_check(struct st_tracked *t, const char *path, struct st_str text);
/* After a restore, the file may show records that only Git still has. Receives them. If that fails,
 * the edit has to wait: it would add their lines a second time. */
int st_tracked_receive_restored(struct st_tracked *t);
/* What an editor made of the file becomes an edit. */
int st_tracked_take_in(struct st_tracked *t, struct st_str file);
/* Writes operations. The text has to be read anew then. */
int st_tracked_write(struct st_tracked *t, const struct st_file_ops *ops);
/* Writes the operations, if there are any, and reads the text again. */
int st_tracked_apply(struct st_tracked *t, const struct st_file_ops *ops);
/* Adds the operation that gives the file another form. */
bool st_tracked_reform(struct st_tracked *t, unsigned form, struct st_file_ops *ops);

/* --- tracked_join.c ---------------------------------------------------------------------------- */

/* Makes one text of two that were tracked apart. */
int st_tracked_join(struct st_tracked *t);

/* --- tracked_commit_lines.c ------------------------------------------------------------------------ */

/* Takes out the lines that this copy found in commits, where the records of their authors have come since. */
int st_tracked_drop_standins(struct st_tracked *t);

/* --- tracked_earlier.c ------------------------------------------------------------------------- */

/* The edit that took a line out; 0: none. */
uint64_t st_run_line_end(const struct st_run *r, uint32_t line);
/* After how many edits the file had these lines, the latest time; 0: never. */
int st_tracked_find(struct st_tracked *t, struct st_str text, uint64_t *edits);

/* --- tracked_conflicts.c: within a read ------------------------------------------------------------ */

/* Whether a 'p' row is of a case: of lines that two authors changed at the same time. */
bool st_is_case(struct st_str entity, struct st_str attribute);
/* The texts that they left; lent. ST_NOT_FOUND: it is settled. */
enum st_code st_case_items(strata *s, struct st_str entity, struct st_str name,
                           const strata_item **items, size_t *count);
/* Adds the operation that leaves the chosen one, or `text` in place of all if that is not NULL. */
enum st_code st_case_settle(strata *s, struct st_str entity, struct st_str name, size_t chosen,
                            const struct st_str *text, struct st_file_ops *ops);

/* --- tracked_merge_driver.c ---------------------------------------------------------------------------- */

/* Whether the file ever had all of these lines. */
bool st_tracked_knows(const struct st_tracked *t, struct st_str text);

/* --- tracked_git.c ----------------------------------------------------------------------------- */

/* Whether the file has a text that Git has put there and that is no edit; then it is held. `stamp`: of the
 * file as it was read. */
int st_tracked_hold(struct st_tracked *t, struct st_str file, const struct st_file_stamp *stamp,
                    bool *held);

/* Whether HEAD last moved by `git commit`. After a pull or a reset, lines that the file lacks may
 * be in a stash: no author has removed them. */
bool st_tracked_committed_here(const struct st_tracked *t);
/* Where a commit was pulled whose records are not here: asks the remotes for them, if a person has agreed that records
 * travel with commits. */
int st_tracked_ask(struct st_tracked *t, struct st_str text);

#endif
