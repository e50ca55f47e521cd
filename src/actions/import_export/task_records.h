/*
 * task_records.h - the one reader from the records of other trackers to tasks.
 *
 * A record is a list of named texts: a JSON object, a row of a table, or front matter. The parser
 * of each syntax hands them over, and a table for each tracker says what the names mean
 * (task_trackers.c). When all records are there, their names for each other become links.
 *
 * Whatever may keep a task from starting, and is not understood, holds the task and is reported.
 */
#ifndef ST_FORMATS_TASK_RECORDS_H
#define ST_FORMATS_TASK_RECORDS_H

#include "actions/import_export/import.h"
#include "engine/markdown/markdown.h"

enum record_field {
    FIELD_OTHER = 0, /* not in the tables */
    FIELD_IGNORED,
    FIELD_ID,
    FIELD_ALIAS, /* a second id, which links may use */
    FIELD_URL,
    FIELD_TITLE,
    FIELD_NAME, /* the title, if there is no other */
    FIELD_TEXT,
    FIELD_DETAIL, /* joins the text, below its name */
    FIELD_STATUS,
    FIELD_DONE,      /* yes, no or a date */
    FIELD_CANCELLED, /* the same */
    FIELD_CATEGORY,  /* decides if the status is unknown */
    FIELD_RESOLUTION,
    FIELD_HOLD,     /* any value but "no" holds the task */
    FIELD_APPROVED, /* any value but "yes" does */
    FIELD_NOT_BEFORE,
    FIELD_PRIORITY,
    FIELD_AGENT,
    FIELD_LABEL,
    FIELD_TYPE,
    FIELD_PARENT,
    FIELD_DEPENDS,
    FIELD_BLOCKS,
    FIELD_PARTS,        /* records within the record */
    FIELD_BLOCKER_SUMS, /* GitHub's counts of dependencies */
    FIELD_NO_TASK,      /* the record is something else */
};

struct field_names {
    enum record_field field;
    const char *names; /* small letters and digits, with commas between the names */
};

struct tracker {
    const struct field_names *fields; /* go before the common ones; end with a zeroed entry */
    const char *prefix;               /* makes a key of an id that is a number */
    bool keeps_others;                /* unknown fields join the text */
    bool global_keys;                 /* no other plan has these keys */
    bool ranks;                       /* a priority is a place in a sequence */
    bool parts_follow;                /* a part has its task's priority, and ends with it */
    bool links_in_text;               /* "Blocked by #12" on a line of the text counts */
};

extern const struct tracker tracker_taskmaster, tracker_prd, tracker_backlog, tracker_github,
    tracker_jira, tracker_linear, tracker_any;

/* Ignores letter case and all but letters and digits. */
enum record_field tracker_field(const struct tracker *tracker, struct st_str name);

/* Records are numbered from 1; 0 is none. The import owns all strings. */
struct task_record {
    strata_task_item item;
    const char *id, *alias;
    const char *scope; /* a tag or a repository, within which the id counts; or "" */
    const char *file;
    size_t line;
    size_t parent;
    int64_t rank;
    size_t blockers; /* how many open ones the tracker counts */
    bool is_epic, has_open_part, has_own_work;
};

/* A name in a field for parents or dependencies. */
struct task_reference {
    size_t record;
    enum record_field field;
    const char *name;
};

/* What the fields of the current record say. The import owns the strings. */
struct record_draft {
    struct task_record record;
    const char *name, *status, *done, *category, *resolution;
    const char *hold; /* why */
    bool cancelled, no_task;
    bool has_fields;
    struct st_str heading; /* of the last detail; borrowed */
    size_t first_reference;
};

struct task_reader {
    struct import *im;
    const struct tracker *tracker;
    struct task_record *records;
    size_t count, cap;
    struct task_reference *references;
    size_t reference_count, reference_cap;
    struct record_draft draft;
    struct st_buf text, details;
    struct st_map fields; /* a name's field, plus 1 */
    struct st_buf left_out;
    bool has_state;
    struct st_md words; /* only its memory is used */
};

void task_reader_init(struct task_reader *r, struct import *im, const struct tracker *tracker);
/* Adds the tasks to the import, unless that has failed, and releases the reader. Returns im->code. */
int task_reader_finish(struct task_reader *r);

enum record_field task_reader_field(struct task_reader *r, struct st_str name);
/* Begins the record of im->line. */
void task_record_begin(struct task_reader *r);
/* Both texts are borrowed, the name until the record ends. `listed`: it is an element of a list. */
void task_record_add(struct task_reader *r, struct st_str name, struct st_str value, bool listed);
/* Holds the task, unless it is finished. The report quotes both texts, which are copied. */
void task_record_hold(struct task_reader *r, struct st_str name, struct st_str value);
/* Returns the record's number; 0 if it is no task, or has an error. */
size_t task_record_end(struct task_reader *r);

/* --- task_record_text.c ----------------------------------------------------------------------- */

/* Adds the dependencies and holds that the text of the current record states. */
void task_record_read_text_links(struct task_reader *r);

/* --- task_record_links.c ---------------------------------------------------------------------- */

/* Gives the records their keys and links, and adds them to the import. */
void task_records_link(struct task_reader *r);
/* Takes "https://HOST/OWNER/REPOSITORY/issues/NUMBER" apart. */
bool task_url_parts(struct st_str url, struct st_str *repository, struct st_str *number);
bool task_is_finished(const strata_task_item *item);

#endif
