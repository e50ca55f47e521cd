/* markdown_tasks.c - imports a plan in Markdown, as engine/markdown/task_plan.h reads it. */
#include "actions/import_export/import.h"

#include "engine/markdown/queue_file.h"
#include "engine/markdown/view_block.h"
#include "engine/merge/code_fences.h"

/* With this many open tasks and no order, some of them very likely start too early. */
#define LONG_PLAN_TASKS 8

/* --- tasks ------------------------------------------------------------------------------------ */

static const char *copy_of(struct import *im, const char *text)
{
    return text != NULL ? import_keep(im, st_str_of(text)) : NULL;
}

/* The import outlives the plan, so it gets copies of all strings. */
static void add_task(struct import *im, strata_task_item item)
{
    struct strata_task_link *links = st_arena_take(&im->texts, item.link_count * sizeof *links + 1);
    if (!import_allocated(im, links != NULL) || links == NULL)
        return;

    for (size_t i = 0; i < item.link_count; i++)
        links[i] = (struct strata_task_link){item.links[i].kind, copy_of(im, item.links[i].key)};
    item.links = links;

    const char **texts[] = {&item.key,     &item.title,      &item.state,  &item.agent,
                            &item.channel, &item.not_before, &item.parent, &item.data};
    for (size_t i = 0; i < sizeof texts / sizeof *texts; i++)
        *texts[i] = copy_of(im, *texts[i]);
    import_add_task(im, &item);
}

/* The key of the row of a table whose id ends this title, as in "Add references (T-7)"; or NULL. */
static const char *row_named_by(const struct st_plan *p, const struct st_planned *task)
{
    const char *bracket = strrchr(task->item.title, '(');
    struct st_str id = st_text_trim(st_str_of(bracket), "()*`");
    size_t number = id.n > 0 ? st_map_get(&p->by_key, 0, id) : 0;
    if (number == 0 || &p->tasks[number - 1] == task || p->tasks[number - 1].keyed_by_title)
        return NULL;

    bool is_row = p->md.lines[p->list.tasks[number - 1].first].kind == ST_MD_ROW;
    return is_row ? p->tasks[number - 1].item.key : NULL;
}

/* The structure of these places allows another reading, in which work or a rule would be lost. */
static void note_other_readings(struct import *im, const struct st_plan *p)
{
    for (size_t i = 0; i < p->list.count; i++) {
        const struct st_listed *listed = &p->list.tasks[i];
        const struct st_planned *task = &p->tasks[i];
        if (task->item.key == NULL)
            continue;

        im->line = p->md.lines[listed->first].number;
        if (task->done_by_boxes && listed->notes.n > 0)
            import_note(im,
                        "`%.60s` is done, since all its boxes are ticked; if its text has more "
                        "work, give that a box",
                        task->item.title);

        const char *row = row_named_by(p, task);
        if (row != NULL)
            import_note(im,
                        "a row of a table has the id `%.60s` too, and each becomes a task; if "
                        "they are one, use `strata plan CLIENT FILE`",
                        row);
    }
}

static void add_tasks(struct import *im, struct st_plan *p)
{
    size_t open_count = 0;
    import_set_common(im, p->list.common);
    for (size_t i = 0; im->code == STRATA_OK && i < p->list.count; i++) {
        const struct st_planned *task = &p->tasks[i];
        size_t first = p->list.tasks[i].first;
        im->line = p->md.lines[first].number;
        if (task->error != STRATA_OK)
            import_fail(im, task->error, "%s", p->list.left_out[first]);
        if (task->error != STRATA_OK || task->item.key == NULL)
            continue;

        add_task(im, task->item);
        import_set_headings(im, p->list.tasks[i].headings);
        open_count += !task->group && !st_planned_is_finished(task);

        if (task->repeats_id)
            import_doubt(im,
                         "an earlier task has the id `%.60s` too, and a dependency on it means "
                         "that one; this task is `%.60s`",
                         st_md_join(&p->md, task->label, "", ST_STR("")).p, task->item.key);
        if (task->optional)
            import_note(im, "a step with * is optional: agents get it, but no step waits for it");
    }

    im->line = 0;
    if (p->order_note != NULL)
        import_note(im, "%s", p->order_note);
    if (p->contradicts)
        import_note(im, "its dependencies contradict its nesting, so subtasks and numbered steps "
                        "wait only for what they name");
    if (!p->has_order && open_count >= LONG_PLAN_TASKS)
        import_note(im, "it names no dependencies, so its tasks may start in any order; `strata "
                        "plan CLIENT FILE` lets a model find the order");
    note_other_readings(im, p);
}

/* --- what is left out ------------------------------------------------------------------------- */

/* Only the first places are named, so those that hold tasks come first. */
static void report_doubts(struct import *im, struct st_plan *p)
{
    for (size_t i = 0; i < p->list.count; i++) {
        size_t at = p->list.tasks[i].doubt_line;
        if (!p->tasks[i].held_in_doubt || p->list.left_out[at] == NULL)
            continue;

        size_t line = p->md.lines[at].number;
        import_unread(im, line, line, "%s", p->list.left_out[at]);
        p->list.left_out[at] = NULL;
    }
}

/* Reports adjacent lines with one reason together. */
static void report_left_out(struct import *im, const struct st_plan *p)
{
    const struct st_md_line *lines = p->md.lines;
    for (size_t i = 0, end; i < p->md.count; i = end) {
        const char *why = p->list.left_out[i];
        for (end = i + 1; why != NULL && end < p->md.count && p->list.left_out[end] == why;)
            end++;
        if (st_block_mark(lines[i].source, NULL, NULL) == ST_MARK_BEGIN)
            why = "a view of Strata: its lines are tasks already";
        if (i == 0 && p->list.count == 0 && lines[i].kind == ST_MD_CODE)
            why = "a block of code begins here; if it holds the plan, remove its fences";
        if (why == NULL)
            continue;

        import_unread(im, lines[i].number, lines[end - 1].number, "%s", why);
        if (im->unread_count <= TASK_UNREAD_MAX && im->task_count > 0)
            im->unread[im->unread_count - 1].as_text = p->list.roles[i].as_text;
    }
}

/* A comment or a code block without an end hides the rest of the file. */
static void find_open_end(struct st_plan *p)
{
    const struct st_md_line *lines = p->md.lines;
    for (size_t i = p->md.count; i-- > 0;) {
        bool open = lines[i].kind == ST_MD_COMMENT
                        ? st_text_find(lines[i].text, "-->") == NULL
                        : lines[i].kind == ST_MD_CODE && !st_is_fence(lines[i].text);
        if (!open)
            break;
        p->list.left_out[i] = "a comment or a block of code has no end";
    }
}

/* --- the file --------------------------------------------------------------------------------- */

/* Text from a terminal has colour codes and other control characters. A task cannot hold them. */
static void drop_controls(struct import *im, struct st_buf *text)
{
    size_t size = 0;
    for (struct st_str rest = st_buf_str(text); rest.n > 0;) {
        if (st_take_text(&rest, "\033[") || st_take_text(&rest, "\033(")) {
            while (rest.n > 0 && rest.p[0] >= '0' && rest.p[0] <= '?')
                st_take_front(&rest, 1);
            st_take_front(&rest, rest.n > 0 && rest.p[0] >= '@' && rest.p[0] <= '~');
            continue;
        }
        char c = *st_take_front(&rest, 1).p;
        if (((unsigned char)c >= ' ' && c != 0x7f) || c == '\n' || c == '\r' || c == '\t')
            text->p[size++] = c;
    }
    if (size < text->n)
        import_note(im, "its colour codes and control characters were left out");
    st_buf_truncate(text, size);
}

/* If the first line is indented, the whole plan is, and it is no code. */
static void read_lines(struct st_md *md, struct st_str text)
{
    struct st_str start = st_text_trim(text, "\n");
    st_md_read(md, text, !st_text_starts(start, " ") && !st_text_starts(start, "\t"));
}

/* Changes `text`, which the lines borrow. A remark such as "[Priority: when it rains]" is no valid
 * mark, and stays prose. Returns whether a line has changed. */
static bool lower_marks(struct st_md *md, struct st_buf *text)
{
    ST_AUTO(st_buf_release) struct st_buf copy = st_buf_new();
    ST_AUTO(st_buf_release) struct st_buf decoded = st_buf_new();
    bool changed = false;

    for (size_t i = 0; i < md->count; i++) {
        const struct st_md_line *l = &md->lines[i];
        struct st_task_line line;
        st_buf_reset(&copy);
        st_buf_add_str(&copy, l->text);
        if (l->kind > ST_MD_ROW || !st_task_line_lower_marks(copy.p, copy.n) ||
            !st_task_line_marks(st_buf_str(&copy), &decoded, &line))
            continue;

        bool may_be_title = l->kind != ST_MD_TEXT || st_text_starts(l->text, "[");
        if (may_be_title)
            memcpy(text->p + (l->text.p - text->p), copy.p, copy.n);
        changed = changed || may_be_title;
    }

    md->failed = md->failed || copy.failed || decoded.failed;
    return changed;
}

/* Of several former keys, the first counts. */
static void set_former_key(struct import *im, strata_task_item *item, const char *key)
{
    size_t size = item->link_count * sizeof *item->links;
    struct strata_task_link *links = st_arena_take(&im->texts, size + sizeof *links);
    if (!import_allocated(im, links != NULL) || links == NULL)
        return;

    links[0] = (struct strata_task_link){STRATA_LINK_FORMER_KEY, key};
    memcpy(links + 1, item->links, size);
    item->links = links;
    item->link_count++;
}

/* In tasks that 0.5.0 has stored, "[SEQ:7]" is a part of the title, and so of the key. The tasks of
 * `im` get such keys as their former ones. */
static void link_former_keys(struct import *im, struct st_str text)
{
    struct st_plan old = {0};
    read_lines(&old.md, text);
    st_plan_read(&old);

    size_t next = 0;
    for (size_t i = 0; import_allocated(im, !old.md.failed) && i < old.list.count; i++) {
        const char *key = old.tasks[i].item.key;
        uint32_t line = old.md.lines[old.list.tasks[i].first].number;
        while (next < im->task_count && im->lines[next] < line)
            next++;

        bool is_same_line = next < im->task_count && im->lines[next] == line;
        if (is_same_line && key != NULL && strcmp(key, im->tasks[next].key) != 0)
            set_former_key(im, &im->tasks[next], copy_of(im, key));
    }
    st_plan_release(&old);
}

int import_parse_queue(struct import *im, const char *bytes, size_t n)
{
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    ST_AUTO(st_buf_release) struct st_buf as_written = st_buf_new();
    struct st_plan p = {.is_imported = true, .in_phases = im->in_phases};
    const char *nul = n > 0 ? memchr(bytes, '\0', n) : NULL;
    im->line = nul != NULL ? st_line_count((struct st_str){bytes, (size_t)(nul - bytes) + 1}) : 1;
    if (nul != NULL)
        return import_fail(im, STRATA_INVALID, "a NUL byte; expected Markdown in UTF-8 or UTF-16");
    if (st_queue_has_marker((struct st_str){bytes, n}))
        return import_fail(im, STRATA_INVALID,
                           "an adopted queue, whose lines are tasks already; for another "
                           "workspace, delete its `strata:queue` comment");
    st_blocks_outside((struct st_str){bytes, n}, &text);
    drop_controls(im, &text);
    st_buf_add_str(&as_written, st_buf_str(&text));

    read_lines(&p.md, st_buf_str(&text));
    bool has_capital_marks = lower_marks(&p.md, &text);
    st_plan_read(&p);
    if (import_allocated(im, !p.md.failed && !text.failed && !as_written.failed)) {
        add_tasks(im, &p);
        report_doubts(im, &p);
        find_open_end(&p);
        report_left_out(im, &p);
    }
    if (has_capital_marks && im->code == STRATA_OK)
        link_former_keys(im, st_buf_str(&as_written));

    st_plan_release(&p);
    return im->code;
}
