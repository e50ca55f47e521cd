/* queue_rows.h - which tasks a queue shows, and what the line of each says. */
#ifndef ST_QUEUE_ROWS_H
#define ST_QUEUE_ROWS_H

#include "base/util/hash_map.h"
#include "engine/causal/task.h"
#include "engine/markdown/view.h"

/* The prefix of keys that Strata makes for new lines. They mean nothing to people, and are not
 * shown. */
#define ST_QUEUE_OWN_KEY "line:"

/* The current state of a task. The texts of its line live as long as the call. */
struct st_queue_task {
    struct st_task_line line;
    struct st_task summary; /* without its texts */
    bool finished, unlisted, is_rule;
};

/* False if there is no such task, or after an error. If `dots` is not NULL, it gets the dots that
 * the line shows. */
bool st_queue_task_read(struct st_view_call *c, struct st_str entity, struct st_rendering *dots,
                        struct st_queue_task *out);
/* The channel of a task whose line has no channel mark. */
struct st_str st_queue_channel(const struct st_view_source *src);

/* The lines that stand for omitted tasks. */
extern const char st_queue_more_open[], st_queue_more_finished[];
enum st_code st_queue_render(const struct st_view_source *src, struct st_rendering *out);
/* The same without the tasks whose numbers, such as "57", are in scope 0 of `shown`. */
enum st_code st_queue_render_others(const struct st_view_source *src, const struct st_map *shown,
                                    struct st_rendering *out);

/* --- lines (view_queue.c) --------------------------------------------------------------------- */

/* "12", "12@pi-3f9a2c". */
bool st_queue_is_number(struct st_str name);
/* Whether the values of a line are allowed. Takes a # off its number. */
bool st_queue_line_check(struct st_task_line *t);
/* Parses and checks a line of the queue. The strings point into `line` and `text`. */
bool st_queue_line_parse(struct st_str line, struct st_buf *text, struct st_task_line *out);
/* "#12" for "12", and "" for "". It lives as long as the call. */
struct st_str st_queue_entity(struct st_view_call *c, struct st_str number);
/* Whether a list of `depends` has this name. */
bool st_queue_lists(struct st_str list, struct st_str wanted);
/* What a mark says of an attribute of a task. An empty value is an absence. */
struct st_view_fact st_queue_fact(struct st_str entity, const char *attribute, struct st_str value);
/* The state that the box and the state mark stand for. `before` is the line before the edit, or
 * NULL. */
struct st_str st_queue_word_of(const struct st_task_line *t, const struct st_task_line *before);
/* Returns "" if the line has no priority mark. */
struct st_str st_queue_priority(const struct st_task_line *t);

/* --- queue_edits.c and queue_merge.c ---------------------------------------------------------- */

/* The entity of the first task with this key; "": there is none. */
struct st_str st_queue_keyed(struct st_view_call *c, struct st_str key);
enum st_code st_queue_apply(const struct st_view_source *src, const struct st_edits *edits,
                            struct st_file_ops *out);
enum st_code st_queue_knows(const struct st_view_source *src, struct st_str line,
                            struct st_str before, bool *known);

#endif
