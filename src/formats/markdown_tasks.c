/* markdown_tasks.c - imports a plan in Markdown, as markdown/task_plan.h reads it. */
#include "formats/import.h"

#include "markdown/code_fences.h"
#include "markdown/queue_file.h"
#include "markdown/view_block.h"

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

static void add_tasks(struct import *im, const struct st_plan *p)
{
    for (size_t i = 0; im->code == STRATA_OK && i < p->list.count; i++) {
        const struct st_planned *task = &p->tasks[i];
        size_t first = p->list.tasks[i].first;
        im->line = p->md.lines[first].number;
        if (task->error != STRATA_OK)
            import_fail(im, task->error, "%s", p->list.left_out[first]);
        else if (task->item.key != NULL)
            add_task(im, task->item);

        if (task->optional)
            import_note(im, "a step with * is optional: agents get it, but no step waits for it");
    }

    im->line = 0;
    if (p->order_note != NULL)
        import_note(im, "%s", p->order_note);
}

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
        if (why != NULL)
            import_unread(im, lines[i].number, lines[end - 1].number, "%s", why);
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
    text->n = size;
}

int import_parse_queue(struct import *im, const char *bytes, size_t n)
{
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    struct st_plan p = {0};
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
    /* If the first line is indented, the whole plan is, and it is no code. */
    struct st_str start = st_text_trim(st_buf_str(&text), "\n");
    st_md_read(&p.md, st_buf_str(&text),
               !st_text_starts(start, " ") && !st_text_starts(start, "\t"));
    st_plan_read(&p);
    if (import_allocated(im, !p.md.failed && !text.failed)) {
        add_tasks(im, &p);
        report_doubts(im, &p);
        find_open_end(&p);
        report_left_out(im, &p);
    }
    st_plan_release(&p);
    return im->code;
}
