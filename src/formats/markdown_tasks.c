/*
 * markdown_tasks.c - task lists in Markdown, as people and agents keep them:
 *
 *   - [ ] title            an item with a box and marks, as in markdown/task_line.h
 *   ## title               a heading with a line `- Status: ...` below it, and more such lines
 *   | Task | Status |      a table with these two columns at least (markdown_table.c)
 *
 * An item is known by its [key:..], else by its [seq:..], else by a name in front of its title, as
 * in `PR-12: title`, else by its title; others wait for it by that name. An open box below a
 * heading that says how things stand there ("In Progress", "Blocked") is held by that. What is said
 * of a heading's item beside status, dependencies, agent and priority is its data. Blocks that are
 * Strata's own, and code, are skipped. What looks like tasks and cannot be read is noted with its
 * lines.
 */
#include "formats/markdown_tasks.h"

#include <ctype.h>
#include <stdio.h>
#include <string.h>

/* --- words ------------------------------------------------------------------------------------ */

bool task_queue_says(struct st_str s, const char *words, bool whole)
{
    for (struct st_str rest = st_str_of(words); rest.n > 0;) {
        struct st_str word = st_take_until(&rest, ',');
        if (s.n >= word.n && strncasecmp(s.p, word.p, word.n) == 0 &&
            (s.n == word.n || (!whole && !isalnum((unsigned char)s.p[word.n]))))
            return true;
    }
    return false;
}

const char *task_queue_state(struct st_str status)
{
    static const struct {
        const char *state, *words;
    } states[] = {
        {"open", "todo,to do,open,ready,pending,queued,backlog,new,[ ]"},
        {"done", "done,complete,completed,closed,merged,finished,[x]"},
        {"cancelled", "cancelled,canceled,dropped"},
        {"failed", "failed"},
        {"in_progress", "doing,in progress,in_progress,in-progress,wip,active"},
        {"blocked", "blocked"},
    };
    status = st_text_trim(status, " \t*`_");
    for (size_t i = 0; i < sizeof states / sizeof *states; i++)
        if (task_queue_says(status, states[i].words, false))
            return states[i].state;
    return status.n == 0 ? "open" : "held";
}

/* --- items ------------------------------------------------------------------------------------ */

/* "PR-12: title": its name. */
static struct st_str leading_name(struct st_str title)
{
    size_t n = 0;
    bool dash = false, digit = false;
    while (n < title.n &&
           (isalnum((unsigned char)title.p[n]) || strchr("-_.", title.p[n]) != NULL) &&
           title.p[n] != '\0') {
        dash = dash || title.p[n] == '-';
        digit = digit || isdigit((unsigned char)title.p[n]);
        n++;
    }
    bool is =
        dash && digit && n < title.n && title.p[n] == ':' && isalpha((unsigned char)title.p[0]);
    return (struct st_str){title.p, is ? n : 0};
}

struct st_str task_queue_cut(struct st_str s, size_t size)
{
    if (s.n <= size)
        return s;
    while (size > 0 && ((unsigned char)s.p[size] & 0xc0) == 0x80)
        size--;
    return (struct st_str){s.p, size};
}

static const char *keep_some(struct import *im, struct st_str s)
{
    return s.n > 0 ? import_keep(im, s) : NULL;
}

static void keep_links(struct import *im, strata_task_item *item, struct st_str list)
{
    struct st_str rest = list, name;
    size_t count = 0;
    while (st_task_line_next(&rest, &name))
        count++;
    struct strata_task_link *links = st_arena_take(&im->texts, count * sizeof *links);
    import_allocated(im, links != NULL);
    item->links = links;
    item->link_count = 0;
    while (links != NULL && st_task_line_next(&list, &name)) {
        struct st_str id = leading_name(name); /* "PR-1: what it is called" */
        links[item->link_count++] =
            (struct strata_task_link){"depends", import_keep(im, id.n > 0 ? id : name)};
    }
}

strata_task_item task_queue_item(struct import *im, const struct st_task_line *line,
                                 const char *state)
{
    struct st_str key = line->key.n > 0 ? line->key : line->seq;
    if (key.n == 0)
        key = leading_name(line->title);
    key = task_queue_cut(key.n > 0 ? key : line->title, STRATA_NAME_SIZE_MAX);
    strata_task_item item = {
        .key = import_keep(im, st_line_trim(key)),
        .title = import_keep(im, line->title),
        .state = strcmp(state, "open") == 0 ? NULL : state,
        .agent = keep_some(im, line->agent),
        .channel = keep_some(im, line->channel),
        .parent = keep_some(im, line->parent),
        .not_before = keep_some(im, line->not_before),
        .priority = line->priority >= 0 ? line->priority : STRATA_PRIORITY_NONE,
    };
    keep_links(im, &item, line->depends);
    return item;
}

void task_queue_data(struct import *im, strata_task_item *item, struct st_buf *data)
{
    import_allocated(im, !data->failed);
    item->data = keep_some(im, st_buf_str(data));
    item->data_size = data->n;
    st_buf_reset(data);
}

/* --- boxes ------------------------------------------------------------------------------------ */

static void read_box(struct task_queue *q, struct st_str line)
{
    struct st_task_line t;
    if (!st_task_line_parse(line, &q->text, &t)) {
        import_fail(q->im, STRATA_INVALID, "a mark in brackets is repeated or invalid");
        return;
    }
    const char *state = t.box == ST_BOX_BUSY ? "in_progress" : q->section;
    if (st_task_line_ending(&t) != NULL)
        state = st_task_line_ending(&t);
    else if (t.state.n > 0)
        state = import_keep(q->im, t.state);
    strata_task_item item = task_queue_item(q->im, &t, state);
    if (t.title.n > 0)
        import_add_task(q->im, &item);
}

/* "- [?] title": a box, but not one that is known. */
static bool strange_box(struct st_str line)
{
    line = st_line_trim(line);
    return line.n > 6 && strchr("-*+", line.p[0]) != NULL && memcmp(line.p + 1, " [", 2) == 0 &&
           line.p[4] == ']' && line.p[5] == ' ';
}

/* --- headings --------------------------------------------------------------------------------- */

/* "- **Name:** value", "Name: value" */
static bool field_of(struct st_str line, struct st_str *name, struct st_str *value)
{
    line = st_line_trim(line);
    (void)st_line_bullet(line, "-*+", &line);
    const char *colon = line.n > 0 ? memchr(line.p, ':', line.n < 40 ? line.n : 40) : NULL;
    if (colon == NULL)
        return false;
    *name = st_text_trim((struct st_str){line.p, (size_t)(colon - line.p)}, " *`_");
    *value =
        st_text_trim((struct st_str){colon + 1, line.n - (size_t)(colon - line.p) - 1}, " \t*`_");
    return name->n > 0;
}

static void end_section(struct task_queue *q)
{
    if (q->item != 0)
        task_queue_data(q->im, &q->im->tasks[q->item - 1], &q->data);
    q->item = 0;
}

static void read_heading(struct task_queue *q, struct st_str line)
{
    end_section(q);
    q->heading = st_text_trim(line, "# \t");
    const char *state = task_queue_state(q->heading);
    q->section = task_queue_says(st_str_of(state), "in_progress,blocked", true) ? state : "open";
}

static void add_data(struct task_queue *q, struct st_str line)
{
    if (q->data.n > 0)
        st_buf_add_char(&q->data, '\n');
    st_buf_add_str(&q->data, line);
    if (q->data.n > STRATA_VALUE_SIZE_MAX)
        import_fail(q->im, STRATA_LIMIT, "more than %d bytes of one task", STRATA_VALUE_SIZE_MAX);
}

bool task_queue_field(struct import *im, strata_task_item *item, struct st_str name,
                      struct st_str value)
{
    if (task_queue_says(name, "depends,dependencies,blocked by,after", false)) {
        keep_links(im, item, value);
    } else if (task_queue_says(name, "agent,owner,assignee", false)) {
        if (!task_queue_says(value, "none", false) && !st_str_equal(value, ST_STR("-")))
            item->agent = keep_some(im, value);
    } else if (task_queue_says(name, "priority", false) && st_task_line_priority(value) >= 0) {
        item->priority = st_task_line_priority(value);
    } else {
        return false;
    }
    return true;
}

/* A line below a heading. The status makes the heading a task, and later lines belong to it. */
static void read_below(struct task_queue *q, struct st_str line)
{
    struct st_str name = {"", 0}, value = {"", 0};
    bool field = field_of(line, &name, &value);
    if (q->item != 0) {
        bool taken = field && task_queue_field(q->im, &q->im->tasks[q->item - 1], name, value);
        if (!taken && st_line_trim(line).n > 0)
            add_data(q, line);
    } else if (field && q->heading.n > 0 && task_queue_says(name, "status", false)) {
        struct st_task_line t = {.box = ST_BOX_OPEN, .priority = -1, .title = q->heading};
        strata_task_item item = task_queue_item(q->im, &t, task_queue_state(value));
        import_add_task(q->im, &item);
        q->item = q->im->task_count;
    }
}

/* --- lines ------------------------------------------------------------------------------------ */

void task_queue_note(struct task_queue *q, size_t from, size_t to, const char *why)
{
    if (q->im->unread_count < TASK_UNREAD_MAX)
        q->im->unread[q->im->unread_count] = (struct task_unread){from, to, why};
    q->im->unread_count++;
}

/* Whether the line is of a block that Strata wrote, or of code. */
static bool passed_over(struct task_queue *q, struct st_str line)
{
    bool fence = st_text_starts(line, "```") || st_text_starts(line, "~~~");
    if (st_text_starts(line, "<!-- strata:begin ")) {
        q->own = true;
        task_queue_note(q, q->im->line, q->im->line,
                        "a view of Strata: its lines are tasks already");
    }
    bool over = q->own || q->code || fence;
    if (st_text_starts(line, "<!-- strata:end "))
        q->own = false;
    if (fence && !q->own)
        q->code = !q->code;
    return over;
}

static void read_line(struct task_queue *q, struct st_str line)
{
    struct st_str rest = st_line_trim(line);
    char box;
    if (passed_over(q, rest)) {
        if (q->item != 0 && !q->own)
            add_data(q, line);
        return;
    }
    if (st_text_starts(rest, "|")) {
        task_table_line(q, line);
        return;
    }
    task_table_end(q);
    /* A list below an item that a heading made is its own text. */
    if (st_text_starts(line, "#"))
        read_heading(q, line);
    else if (q->item == 0 && st_task_line_box(line, &box, &rest))
        read_box(q, line);
    else if (q->item == 0 && strange_box(line))
        task_queue_note(q, q->im->line, q->im->line, "a box that is not known");
    else
        read_below(q, line);
}

/* The second "tests" is known as "tests #2". */
static void tell_apart(struct import *im)
{
    struct st_map counts = {0};
    for (size_t i = 0; i < im->task_count; i++) {
        struct st_str key = st_str_of(im->tasks[i].key);
        size_t count = ++*st_map_at(&counts, 0, key);
        if (count == 1)
            continue;
        char text[STRATA_NAME_SIZE_MAX + 1];
        key = st_line_trim(task_queue_cut(key, 230));
        (void)snprintf(text, sizeof text, "%.*s #%zu", (int)key.n, key.p, count);
        im->tasks[i].key = import_keep(im, st_str_of(text));
    }
    import_allocated(im, st_map_release(&counts));
}

int import_parse_queue(struct import *im, const char *bytes, size_t n)
{
    struct task_queue q = {.im = im, .section = "open", .text = st_buf_new(), .data = st_buf_new()};
    struct st_str rest = import_text(bytes, n), line;
    for (im->line = 1; im->code == STRATA_OK && st_line_next(&rest, &line); im->line++) {
        if (memchr(line.p, '\0', line.n) != NULL)
            import_fail(im, STRATA_INVALID, "a NUL byte");
        else if (line.n > STRATA_VALUE_SIZE_MAX)
            import_fail(im, STRATA_LIMIT, "a line has more than %d bytes", STRATA_VALUE_SIZE_MAX);
        else
            read_line(&q, line);
    }
    task_table_end(&q);
    end_section(&q);
    tell_apart(im);
    st_buf_release(&q.text);
    st_buf_release(&q.data);
    return im->code;
}
