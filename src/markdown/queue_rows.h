/* queue_rows.h - which tasks a queue shows, and what the line of each says. */
#ifndef ST_QUEUE_ROWS_H
#define ST_QUEUE_ROWS_H

#include "core/task.h"
#include "markdown/view.h"

/* The prefix of keys that Strata makes for new lines. They mean nothing to people, and are not
 * shown. */
#define ST_QUEUE_OWN_KEY "line:"

/* Reads the current state of a task as a line. */
struct st_queue_reader {
    const struct st_view_source *src;
    struct st_read_scratch scratch;
    struct st_buf key, depends;
    struct st_arena arena; /* of the line's texts */
    struct st_task_line line;
    struct st_task summary;   /* without its texts */
    struct st_rendering *out; /* gets the dots; may be NULL */
    bool unlisted, failed;
};

void st_queue_reader_init(struct st_queue_reader *r, const struct st_view_source *src);
void st_queue_reader_release(struct st_queue_reader *r);
/* Sets r->line, r->summary and r->unlisted; their texts live until the next call. ST_NOT_FOUND:
 * there is no such task. */
enum st_code st_queue_task_read(struct st_queue_reader *r, struct st_str entity);

/* The lines that stand for omitted tasks. */
extern const char st_queue_more_open[], st_queue_more_finished[];
enum st_code st_queue_render(const struct st_view_source *src, struct st_rendering *out);

/* --- lines (view_queue.c) --------------------------------------------------------------------- */

/* "12", "12@pi-3f9a2c". */
bool st_queue_is_number(struct st_str name);
/* Parses and checks a line of the queue. The strings point into `line` and `text`. */
bool st_queue_line_parse(struct st_str line, struct st_buf *text, struct st_task_line *out);

/* --- words (queue_edits.c) -------------------------------------------------------------------- */

/* The state that the box and the state mark stand for. `before` is the line before the edit, or
 * NULL. */
struct st_str st_queue_word_of(const struct st_task_line *t, const struct st_task_line *before);
/* Returns "" if the line has no priority mark. */
struct st_str st_queue_priority(const struct st_task_line *t);

/* --- merging (queue_merge.c) ------------------------------------------------------------------ */

enum st_code st_queue_knows(const struct st_view_source *src, struct st_str line,
                            struct st_str before, bool *known);

#endif
