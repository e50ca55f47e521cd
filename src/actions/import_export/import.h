/*
 * import.h - from the bytes of a file to a list of operations or tasks, and into a workspace. Pure
 * except for import_io.c: no files, no workspace.
 *
 * Every parser reads the whole input, checks each operation against the limits of strata.h and
 * stops at the first thing that is wrong, naming its line. Only a list that was parsed to its end
 * may be written: that is what makes an import all or nothing as far as its input goes. With
 * `skip_broken`, an error costs only its record, which is listed as unread.
 *
 * The formats are described in docs/reference/import-export.md.
 */
#ifndef ST_FORMATS_IMPORT_H
#define ST_FORMATS_IMPORT_H

#include "base/util/arena.h"
#include "base/util/hash_map.h"
#include "base/util/text_encoding.h"
#include "base/util/text_scan.h"
#include "strata.h"

#include <jansson.h>

/* One input file. A store of two million facts is smaller; more has to be split. Bytes. */
#define IMPORT_SIZE_MAX ((size_t)256 * 1024 * 1024)
/* One line of JSON, one row of CSV: an entity with 250 observations of full size. Bytes. */
#define IMPORT_LINE_SIZE_MAX ((size_t)16 * 1024 * 1024)
/* Operations of one input: the list takes 72 bytes for each beside its text. */
#define IMPORT_OPS_MAX ((size_t)4 * 1000 * 1000)
/* A record of an import: small enough that a reader holds it in memory at ease, and that a
 * writer of something else waits only briefly. Operations; bytes as escaped JSON. */
#define IMPORT_RECORD_OPS_MAX  500
#define IMPORT_RECORD_SIZE_MAX ((size_t)200 * 1024)
/* Version of our own exchange format. */
#define IMPORT_JSONL_VERSION 1
/* This many unread places, and this many notes, are reported one by one. */
#define TASK_UNREAD_MAX 20

#define IMPORT_NOT_TEXT "this line " ST_TEXT_UNREADABLE

/* Lines of the input, and why they were not read, or how they were read. */
struct task_unread {
    size_t from, to;  /* 0: the whole file */
    const char *why;  /* lives as long as the import */
    const char *file; /* within an imported directory; else NULL */
    bool doubtful;    /* the lines were read, but not all was understood */
    bool as_text;     /* the lines gave no task, but the briefs have them */
};

enum import_format {
    IMPORT_UNKNOWN = 0,
    IMPORT_JSONL,
    IMPORT_CSV,
    IMPORT_MEMORY,
    IMPORT_BEADS,
    IMPORT_QUEUE, /* from here on, import only */
    IMPORT_TASKMASTER,
    IMPORT_PRD,
    IMPORT_BACKLOG,
    IMPORT_GITHUB,
    IMPORT_TABLE,
    IMPORT_PROPOSAL,
    IMPORT_TASKS,
    IMPORT_DOT, /* export only */
};

/*
 * What was read. Kinds are STRATA_SET, STRATA_ADD and STRATA_COUNT; for a count, `delta` is the
 * *total* that the input names, and the plan turns it into a difference. All strings are owned by
 * the import, NUL-terminated, and live until import_release().
 */
struct import {
    bool skip_broken; /* the caller may set it */
    bool in_phases;   /* and this: each phase of a plan in Markdown waits for the one before it */
    enum import_format format;
    strata_op *ops;
    uint32_t *lines; /* where each operation or task stands, from 1; an import has only one kind */
    size_t count, cap, line_cap;
    size_t whole_count;  /* operations of the records before the current one */
    size_t broken_count; /* records that were skipped */
    bool record_failed;  /* `skip_broken` would get past the error */
    strata_task_item *tasks;
    size_t task_count, task_cap;
    bool has_places;       /* its tasks stand in a plan, with the next two */
    struct st_str common;  /* the text outside the tasks */
    const char **headings; /* for each task: those above it, one on a line; or NULL */
    size_t headings_cap;
    const char **decisions; /* of a proposal, for each task: see import_step.person */
    size_t decisions_cap;
    const char *plan;           /* the name that the file gives its plan; or NULL */
    struct st_str replaces;     /* of a proposal: keys of earlier tasks, one on a line */
    struct st_str left_out;     /* of a proposal: the lines that are in no task, and not common */
    const char *digest;         /* of a plan's file, see actions/output/plan_files.h; or NULL */
    bool global_keys;           /* no other plan has the keys of these tasks */
    struct task_reader *reader; /* for the visitor of records */
    const char *section;        /* the tag of task-master that the current record is in; or NULL */
    bool in_task_list;          /* the current record is in a list such as "tasks" */
    struct task_unread unread[TASK_UNREAD_MAX];
    size_t unread_count; /* may be more than are kept */
    struct task_unread notes[TASK_UNREAD_MAX];
    size_t note_count;
    struct st_arena texts;
    const char *file;  /* within an imported directory, where the parser is or failed; else NULL */
    size_t line;       /* where the parser is */
    int code;          /* of the first error; the parser stops at the end of that line */
    size_t error_line; /* 0: the error has no line */
    char error[320];   /* one line without control characters; "" when there is none */
};

void import_init(struct import *im);
void import_release(struct import *im);

/*
 * STRATA_OK, or STRATA_INVALID, STRATA_LIMIT, STRATA_NO_MEMORY with error and error_line set and
 * the list in no useful state. Empty input is fine: nothing to do. The bytes are borrowed.
 */
int import_parse(struct import *im, enum import_format format, const char *bytes, size_t n);

const char *import_format_name(enum import_format format); /* "beads"; static */
const char *import_format_what(enum import_format format); /* "a beads file"; static */
bool import_is_of_tasks(enum import_format format);
enum import_format import_format_of(const char *name);
/* From the content and the file's name (NULL: none). IMPORT_UNKNOWN when neither tells. */
enum import_format import_guess(const char *name, const char *bytes, size_t n);
/* For a file whose format is not recognised: the nearest format, and what that needs. Static. */
const char *import_nearest_advice(const char *name, const char *bytes, size_t n);
/* If the bytes are a workbook, an archive or a database: how to get a text from it. Else NULL. */
const char *import_packed_advice(const char *bytes, size_t n);

/* --- a plan that the caller has taken apart (import_steps.c) ---------------------------------- */

/* All is copied. */
struct import_step {
    const char *key; /* unique in the plan; a later import finds the task by it */
    const char *title;
    struct st_str text;         /* its data */
    struct st_str headings;     /* those above it, from the outermost, one on a line */
    struct st_str channel;      /* empty: none */
    const char *const *depends; /* keys */
    size_t depends_count;
    int priority;       /* or STRATA_PRIORITY_NONE */
    const char *person; /* what an operator must decide; until then, it is on hold. NULL: nothing */
    size_t line;        /* where it begins, from 1 */
};

/* Appends a task, or sets the import's error. Returns im->code. */
int import_add_step(struct import *im, const struct import_step *step);
/* Copies the text that is common to all tasks. It may have any size. */
void import_set_common(struct import *im, struct st_str text);
/* Copies the headings of the last task. If one task has had this call, all must have it. */
void import_set_headings(struct import *im, struct st_str headings);

/* --- the parsers, which get decoded text, and their helpers ----------------------------------- */

int import_parse_jsonl(struct import *im, const char *text, size_t n);
int import_parse_csv(struct import *im, const char *text, size_t n);
int import_parse_memory(struct import *im, const char *text, size_t n);
int import_parse_beads(struct import *im, const char *text, size_t n);
int import_parse_queue(struct import *im, const char *bytes, size_t n);
int import_parse_taskmaster(struct import *im, const char *text, size_t n);
int import_parse_prd(struct import *im, const char *text, size_t n);
int import_parse_github(struct import *im, const char *text, size_t n);
int import_parse_tasks(struct import *im, const char *text, size_t n);
int import_parse_table(struct import *im, const char *text, size_t n);
int import_parse_backlog(struct import *im, const char *text, size_t n);
int import_parse_backlog_directory(struct import *im, const char *dir);
bool import_is_backlog_directory(const char *dir);
bool import_is_of_backlog(struct st_str text);
bool import_has_task_header(struct st_str text);
/* The format that a record of a task shows. IMPORT_UNKNOWN: it is no task, or may be one of beads. */
enum import_format import_tracker_of(json_t *record, const char *tag);
bool import_has_csv_header(struct st_str text);
bool import_is_of_memory(json_t *record);

/* Checks one operation and appends a copy, without spaces around its names. Returns im->code. */
int import_add(struct import *im, size_t line, const strata_op *op);
/* Fails if the library would refuse a field of the task. */
void import_check_task(struct import *im, const strata_task_item *task);
/* Appends the task of im->line, whose strings the import owns. */
void import_add_task(struct import *im, const strata_task_item *task);
bool import_has_link(const strata_task_item *task, const char *kind);
/* Sets the error at im->line, unless there is one already. Returns im->code. */
int import_fail(struct import *im, int code, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
/* If `allocated` is false, fails with "out of memory". Returns `allocated`. */
bool import_allocated(struct import *im, bool allocated);
/* Returns a copy that the import owns; "" if that fails. */
const char *import_keep(struct import *im, struct st_str text);
/* Lists lines that were not read. */
void import_unread(struct import *im, size_t from, size_t to, const char *why, ...)
    __attribute__((format(printf, 4, 5)));
/* Lists im->line with the unread ones, since a part of it was not understood. */
void import_doubt(struct import *im, const char *why, ...) __attribute__((format(printf, 2, 3)));
/* Names the plan "KIND:NAME". */
void import_name_plan(struct import *im, const char *kind, struct st_str name);
/* Notes how im->line was read, unless an earlier line has the same note. */
void import_note(struct import *im, const char *format, ...) __attribute__((format(printf, 2, 3)));
/* Ends the record of these lines. If it failed, `skip_broken` drops its operations and the error. */
void import_record_end(struct import *im, size_t from, size_t to);
/* Ignores letter case, and spaces around the text, which may be NULL. */
bool import_is_word(const char *text, const char *word);
/* "12", "-12", "12.0", "12,00". Three zeros could mean thousands, and are refused. */
bool import_whole_number(const char *text, int64_t *out);

/* Visits each record of a JSON text (json_records.c). The object is borrowed. */
typedef void import_visit(struct import *im, json_t *o);
int import_records(struct import *im, struct st_str text, import_visit *visit);
/* The same, but also in lists such as "tasks" and "userStories", and in the tags of task-master. */
int import_task_records(struct import *im, struct st_str text, import_visit *visit);
/* Finds the key in any letter case. NULL if the member is missing or null. */
json_t *import_member(json_t *o, const char *key);
/* The same for a string, a whole number or a Boolean, as text. Any other value is an error. */
const char *import_string(struct import *im, json_t *o, const char *key);
/* 12, 12.0 or "12". */
bool import_integer(const json_t *v, int64_t *out);

/* --- what is still to be written (import_plan.c) ---------------------------------------------- */

enum import_state {
    IMPORT_WRITE = 0,    /* has to be written */
    IMPORT_THERE = 1,    /* its effect is there already */
    IMPORT_REPEATED = 2, /* a later line of the same input makes it void, or says it again */
    IMPORT_LEFT_OUT = 3, /* it is about Strata's own entities, and this caller may not write it */
};

/*
 * Decides for each operation whether it still has to be written, so that a repeated import adds
 * nothing. Use: import_plan_init(), then import_plan_attribute() and import_plan_counter() for
 * what the workspace has (at least of the entities and counters in the input), then
 * import_plan_finish(). Counts are operations.
 */
struct import_plan {
    struct import *im; /* borrowed */
    unsigned char *state;
    struct st_map entities, attributes, members, counters;
    uint32_t *sets;
    unsigned char *replaces; /* whether the workspace shows another value or members there */
    size_t write_count, there_count, repeated_count;
    size_t replace_count; /* of those to be written */
};

int import_plan_init(struct import_plan *p, struct import *im);
void import_plan_release(struct import_plan *p);
/* One attribute as the workspace shows it. */
void import_plan_attribute(struct import_plan *p, const strata_attribute *a);
/* One counter; turns the operation's total into a difference. STRATA_LIMIT when the difference
 * does not fit. */
int import_plan_counter(struct import_plan *p, const char *name, int64_t total);
/* STRATA_LIMIT, with the import's error set, when a counter would take a step over the limit. */
int import_plan_finish(struct import_plan *p);
/* How much of a record's size one operation takes at most, as escaped JSON. Bytes. */
size_t import_op_size(const strata_op *op);

/* --- into a workspace (import_io.c) ----------------------------------------------------------- */

/* Reads a whole file (NULL: standard input); a failure sets the import's error. The caller frees
 * *bytes in every case. */
int import_read(struct import *im, const char *path, char **bytes, size_t *n);

/* Visits each file below `dir` whose name ends like this, in the order of the paths. Skips hidden
 * names and links to directories. im->file is the path from `dir`, and the text is decoded and
 * borrowed. A failure costs only its file, if `skip_broken` is set. Returns im->code. */
typedef void import_visit_file(struct import *im, struct st_str text, void *arg);
int import_each_file(struct import *im, const char *dir, const char *ending,
                     import_visit_file *visit, void *arg);
/* As import_guess() and import_parse(). See the table of formats in import_format.c. */
enum import_format import_guess_directory(const char *dir);
int import_parse_directory(struct import *im, enum import_format format, const char *dir);

/* Makes the plan of what was parsed, for this workspace. STRATA_LIMIT with the import's error set
 * when a counter's step is too large; else the handle's error. Leaves out those of Strata's own facts
 * that the caller may not write, with a note in `im`. */
int import_look(struct import_plan *p, struct import *im, strata *s);

/* Writes what the plan says, in records of bounded size; only the last of them waits for the disk,
 * which covers those before it. A crash in the middle leaves whole records; the same import then
 * writes what is missing. */
struct import_writer {
    const struct import_plan *plan; /* borrowed, like the rest */
    strata *s;
    bool no_flush;
    /* Each set, with what it replaced; may be NULL. */
    void (*tell)(void *arg, const strata_op *op, const strata_written *w);
    void (*progress)(void *arg, size_t written); /* after each record, or NULL */
    void *arg;
    size_t written, records; /* so far: operations, records */
};

[[nodiscard]] int import_write(struct import_writer *w);

#endif
