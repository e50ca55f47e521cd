/*
 * queue_file.h - an adopted queue: a file of its owner in which a task may stand anywhere.
 *
 *   # Queue
 *   <!-- strata:queue 8d543a5475456d59 v12 ... -->
 *
 *   ## Ready
 *   - [ ] [seq:58] [depends:57] load the van
 *     - notes stay with their task
 *
 * The file has no block. Strata reads it as it reads a plan (task_plan.h), writes each task's own
 * line in the form of the queue view, and keeps all other lines. Its one comment, the marker, names
 * the *version* of the file that Strata wrote. An edit is the difference from that version.
 *
 * A version is kept as a rendering (view_renderings.h): one line for each task with its dots, an
 * empty line, and the text of the file without the name in its marker. The marker also counts the
 * versions, so that two of them never have one name.
 *
 * One update takes these steps. None of them touches a file or writes a record.
 *
 *   st_queue_file_read()       the lines, tasks and sections of a text
 *   st_queue_file_renumber()   the text with ids in place of the numbers that its author chose
 *   st_queue_file_compare()    which task each line is, and what its author changed
 *   st_queue_file_loss()       whether Strata has understood all that it would rewrite
 *   st_queue_file_new_tasks()  the tasks that the workspace lacks
 *   st_queue_file_write()      the text with each task as it is now, in the section of its state
 *   st_queue_file_restore()    the lines that an author with an older version has not seen
 */
#ifndef ST_QUEUE_FILE_H
#define ST_QUEUE_FILE_H

#include "engine/markdown/queue_rows.h"
#include "engine/markdown/task_plan.h"

/* --- reading (queue_file_read.c) -------------------------------------------------------------- */

enum st_line_part {
    ST_PART_PROSE,   /* the owner's; also blank lines between other parts */
    ST_PART_FOREIGN, /* in the block of another view */
    ST_PART_MARKER,
    ST_PART_TASK,  /* the first line of a task */
    ST_PART_TAKEN, /* says only what the task's line can say: a wrapped title, a field */
    ST_PART_NOTE,  /* other text of a task, which moves with it */
};

struct st_file_line {
    struct st_str text;
    const struct st_md_line *read; /* NULL: it is blank or foreign */
    enum st_line_part part;
    size_t task;     /* to which it belongs, from 1; 0: none */
    bool is_missing; /* in a base: a task whose removal an operator must confirm, or its heading */
};

/* The lines below a heading that is no task. Section 0 has the lines before the first heading. */
struct st_file_section {
    struct st_str words; /* of the heading */
    size_t line;
    uint32_t level;
    size_t outer;      /* the section that contains it */
    const char *state; /* that its heading names, or else an outer one; NULL: none */
    bool names_state;  /* its own heading does */
    size_t last_task;  /* from 1; 0: it has none */
    size_t insert_at;  /* the line before which a further task goes */
};

enum st_task_fate {
    ST_FATE_TEXT,   /* it is no task of the workspace, so its lines stay as they are */
    ST_FATE_NEW,    /* it is to become one */
    ST_FATE_KNOWN,  /* it is the task `number` */
    ST_FATE_DOUBLE, /* another line shows the same task, or a restore has taken it; it is left out */
};

struct st_file_task {
    const struct st_listed *listed;
    const struct st_planned *planned; /* NULL if only the layout was read */
    size_t line, section;
    struct st_str seq; /* its mark; "": it has none */
    enum st_task_fate fate;
    struct st_str number;  /* "57" */
    bool stray;            /* it was typed below a heading that is not meant for tasks */
    bool awaits_new_entry; /* a changed field names the number of a line that is no task yet */
};

/* A zeroed one is empty. It borrows its text. */
struct st_queue_file {
    struct st_buf own_text; /* without the blocks of other views */
    struct st_plan plan;
    struct st_file_line *lines;
    size_t line_count;
    struct st_file_task *tasks; /* as in the plan */
    size_t task_count;
    struct st_file_section *sections;
    size_t section_count, section_cap;
    size_t marker_count;
    char name[ST_BLOCK_HASH_SIZE]; /* in its first marker; "": none */
    uint64_t version;
    size_t conflict_line; /* of a conflict marker of Git, from 1; 0: none */
    bool is_typed;        /* the caller knows that no merge has made it */
};

/* ST_OK or ST_NO_MEMORY. Release *out in both cases. */
enum st_code st_queue_file_read(struct st_str text, struct st_queue_file *out);
/* The same at a fraction of the cost, but without what the words of the tasks mean. */
enum st_code st_queue_file_read_layout(struct st_str text, struct st_queue_file *out);
void st_queue_file_release(struct st_queue_file *f);
/* The state that a task's own box names, whatever its section is. NULL: it has no box. */
const char *st_queue_file_box(const struct st_queue_file *f, const struct st_file_task *task);
/* Makes the tasks known whose lines are as a version's rendering has them. False: out of memory. */
bool st_queue_file_recognise(struct st_queue_file *f, const struct st_rendering *shown);

/* A version of the file that Strata wrote. A zeroed one is empty. */
struct st_queue_version {
    struct st_rendering kept;
    struct st_rendering shown; /* the lines of the tasks */
    struct st_str text;        /* of the file */
    struct st_queue_file file;
    struct st_map tasks; /* from a number to the file's task, from 1 */
};

/* Fills the version from v->kept. ST_OK or ST_NO_MEMORY. */
enum st_code st_queue_version_read(struct st_queue_version *v);
/* The same at a fraction of the cost, but only `text` and `file`, and that only for
 * st_queue_file_write(). */
enum st_code st_queue_version_read_layout(struct st_queue_version *v);
/* The text of the file in a version that was kept. Lent by that. */
struct st_str st_queue_version_text(const struct st_rendering *kept);
/* The task that the version shows with this number; NULL. */
const struct st_file_task *st_queue_version_task(const struct st_queue_version *v,
                                                 struct st_str number);
void st_queue_version_release(struct st_queue_version *v);

bool st_queue_has_marker(struct st_str text);
/* The name in the first marker; "": none. */
void st_queue_marker_name(struct st_str text, char name[ST_BLOCK_HASH_SIZE]);
/* Appends the marker's line. With an empty name, it has the form in which versions are kept. */
void st_queue_marker_add(struct st_buf *out, const char *name, uint64_t version);
/* Appends the text with this name in its markers. If the name is NULL, leaves the markers out. */
void st_queue_file_rename(struct st_str text, const char *name, struct st_buf *out);

/* --- the check (queue_file_check.c) ----------------------------------------------------------- */

struct st_queue_loss {
    size_t line;     /* from 1; 0: none */
    const char *why; /* static */
};

/* For printf, with the line, the file's name and `why`. */
#define ST_QUEUE_LOSS_FORMAT "line %zu of %s is not understood: %s"

/* The first line that would neither be part of a task nor stay in the file. Known tasks do not count. */
struct st_queue_loss st_queue_file_loss(struct st_queue_file *f);

/* --- numbers (queue_file_numbers.c) ----------------------------------------------------------- */

/* Finds the numbers in `f`, and appends `edited`, which is `f` or an edit of it. Appends nothing if each task that
 * `base` shows has its id in `f`, or is missing. */
void st_queue_file_renumber(struct st_view_call *c, const struct st_queue_file *f,
                            const struct st_queue_file *edited, const struct st_queue_version *base,
                            struct st_buf *out);

/* --- edits (queue_file_edits.c) --------------------------------------------------------------- */

/* Sets the fate of each task, and finds the edits of the tasks that `base` shows. They are for
 * st_queue_apply(). A file that has lost its marker may be an old text, so a person decides about
 * its removals, and it neither reopens a task nor ends a hold: out->unknown counts those. */
enum st_code st_queue_file_compare(struct st_queue_file *f, struct st_queue_version *base,
                                   struct st_edits *out);
/* Whether the file has at least half of the version's tasks. */
bool st_queue_file_resembles(const struct st_queue_file *f, const struct st_queue_version *v);
/* Adds operations that make changed notes the data of their tasks. */
void st_queue_file_note_edits(struct st_view_call *c, struct st_queue_file *f,
                              const struct st_queue_version *base);

/* --- new tasks (queue_file_new.c) ------------------------------------------------------------- */

struct st_new_task {
    struct st_file_task *task;
    const char *key;
    bool key_taken;  /* the line names a key that another task has */
    uint64_t wanted; /* the number in its line; 0: none */
};

/* Its memory lives as long as the call. */
struct st_new_tasks {
    struct st_new_task *list;
    strata_task_item *items; /* as in the list */
    size_t count;
    size_t differing; /* lines of existing tasks that name another state than the workspace has */
    size_t awaited;   /* lines of tasks whose records this copy may still receive */
};

struct st_queue_origin {
    const char *base_name; /* "": the version is unknown */
    bool is_adopted_now;
    bool is_latest;    /* its marker names the version that Strata wrote last */
    bool may_be_ahead; /* another copy may have rendered it, from records that are yet to arrive */
};

struct st_line_key {
    char text[sizeof ST_QUEUE_OWN_KEY + 16];
};

/* The key of the task for the `count`th new line with this title in an edit of that version. Each replica
 * derives the same, so if several add the task, those merge. */
struct st_line_key st_queue_line_key(const char *version_name, struct st_str title, size_t count);

/* Some of the new lines are tasks already: a process died after it had added them, an editor saved
 * them twice, or they were imported before. Those become known, and the others are listed. */
void st_queue_file_new_tasks(struct st_view_call *c, struct st_queue_file *f,
                             struct st_queue_origin origin, struct st_new_tasks *out);

/* --- writing (queue_file_write.c, queue_file_restore.c) --------------------------------------- */

/* Makes the next version, with the number `version`. With `all`, it also gets the tasks of the
 * queue that the file lacks. *out is for st_queue_version_read(), and *text is the part of it
 * that is the file. */
enum st_code st_queue_file_write(const struct st_view_source *src, struct st_queue_file *f,
                                 uint64_t version, bool all, struct st_rendering *out,
                                 struct st_str *text);
/* Adds a task's line with its dots to a version that is being made. False: there is no such task, or it is removed. */
bool st_queue_file_add_task(struct st_view_call *c, struct st_str number, struct st_rendering *out,
                            struct st_queue_task *task);
/* Whether a task in this state may stand in a section with that state, which may be NULL. */
bool st_queue_section_fits(struct st_str task_state, const char *section_state);

/* Appends the text of `f` with the lines that `latest` has gained since `base`, or that are missing from
 * that. *count is how many of them are prose or notes. */
enum st_code st_queue_file_restore(const struct st_queue_file *f, const struct st_queue_file *base,
                                   const struct st_queue_file *latest, struct st_buf *out,
                                   size_t *count);

/* --- patching (queue_file_patch.c) ------------------------------------------------------------ */

/* What is known about a version, and about the time since it was made. */
struct st_queue_changes {
    const struct st_map
        *tasks; /* the numbers of those that have changed or are claimed; no title has changed */
    uint64_t version;
    bool has_state_sections; /* so a task with another line may have to move */
};

/* Makes the version after `kept` in *out. False: st_queue_file_write() has to do that. If the queue has more
 * tasks than it lists, only that function adds the next ones. */
bool st_queue_file_patch(const struct st_view_source *src, const struct st_rendering *kept,
                         struct st_queue_changes changes, struct st_rendering *out);

#endif
