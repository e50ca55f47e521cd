/*
 * markdown_table.c - tables of tasks in Markdown (markdown_tasks.h):
 *
 *   | Order | Task | Status | Depends on |
 *   |---|---|---|---|
 *   | 059 | first | complete | |
 *
 * A table needs a column for what is to be done and one for how it stands. Columns for a name,
 * dependencies, an agent and a priority are taken, all others are data. `\|` is no end of a cell.
 */
#include "formats/markdown_tasks.h"

/* A cell that is all in stars or backquotes, without them. */
static struct st_str plain(struct st_str s)
{
    while (s.n >= 2 && s.p[0] == s.p[s.n - 1] && strchr("`*_", s.p[0]) != NULL)
        s = (struct st_str){s.p + 1, s.n - 2};
    return st_line_trim(s);
}

static size_t split(struct st_str line, struct st_str cells[TASK_COLUMNS_MAX])
{
    size_t count = 0;
    line = st_line_trim(line);
    line = (struct st_str){line.p + 1, line.n - 1};
    if (line.n > 0 && line.p[line.n - 1] == '|' && !(line.n > 1 && line.p[line.n - 2] == '\\'))
        line.n--;
    for (size_t i = 0, from = 0; i <= line.n; i++) {
        if (i < line.n && (line.p[i] != '|' || (i > 0 && line.p[i - 1] == '\\')))
            continue;
        if (count < TASK_COLUMNS_MAX)
            cells[count] = plain(st_line_trim((struct st_str){line.p + from, i - from}));
        count++;
        from = i + 1;
    }
    return count < TASK_COLUMNS_MAX ? count : TASK_COLUMNS_MAX;
}

static bool is_rule(struct st_str line)
{
    return st_text_trim(line, "|-: \t").n == 0 && memchr(line.p, '-', line.n) != NULL;
}

static enum task_column kind_of(struct st_str head)
{
    static const char *const names[] = {
        [COLUMN_TITLE] = "task,title,item,name,what,description,todo,summary",
        [COLUMN_STATUS] = "status,state",
        [COLUMN_KEY] = "id,key,#,no,number,order,issue,pr,bead,seq",
        [COLUMN_FIELD] =
            "depends,depends on,dependencies,blocked by,after,agent,owner,assignee,priority",
    };
    for (enum task_column kind = COLUMN_TITLE; kind <= COLUMN_FIELD; kind++)
        if (task_queue_says(head, names[kind], true))
            return kind;
    return COLUMN_TEXT;
}

static void read_head(struct task_table *t, struct st_str line)
{
    bool seen[COLUMN_FIELD + 1] = {false};
    t->columns = split(line, t->head);
    for (size_t i = 0; i < t->columns; i++) {
        enum task_column kind = kind_of(t->head[i]);
        /* Only the first title, status and key count. */
        t->kind[i] = seen[kind] && kind != COLUMN_FIELD ? COLUMN_TEXT : kind;
        seen[kind] = true;
    }
    t->readable = seen[COLUMN_TITLE] && seen[COLUMN_STATUS];
}

/* `\|` */
static struct st_str unescaped(struct st_buf *text, struct st_str cell)
{
    size_t start = text->n;
    for (size_t i = 0; i < cell.n; i++)
        if (!(cell.p[i] == '\\' && i + 1 < cell.n && cell.p[i + 1] == '|'))
            st_buf_add_char(text, cell.p[i]);
    return (struct st_str){text->p + start, text->n - start};
}

static void read_row(struct task_queue *q, struct st_str line)
{
    const struct task_table *t = &q->table;
    struct st_str cells[TASK_COLUMNS_MAX];
    struct st_task_line task = {.box = ST_BOX_OPEN, .priority = -1};
    const char *state = "open";
    size_t count = split(line, cells);
    st_buf_reset(&q->text);
    if (!import_allocated(q->im, st_buf_reserve(&q->text, line.n)))
        return;
    for (size_t i = 0; i < count && i < t->columns; i++) {
        if (t->kind[i] == COLUMN_TITLE)
            task.title = unescaped(&q->text, cells[i]);
        else if (t->kind[i] == COLUMN_STATUS)
            state = task_queue_state(cells[i]);
        else if (t->kind[i] == COLUMN_KEY)
            task.key = unescaped(&q->text, cells[i]);
    }
    if (task.title.n == 0)
        return;
    strata_task_item item = task_queue_item(q->im, &task, state);
    st_buf_reset(&q->text);
    for (size_t i = 0; i < count && i < t->columns; i++) {
        bool text = t->kind[i] == COLUMN_TEXT;
        if (t->kind[i] == COLUMN_FIELD)
            text = !task_queue_field(q->im, &item, t->head[i], cells[i]);
        if (!text || cells[i].n == 0)
            continue;
        if (q->text.n > 0)
            st_buf_add_char(&q->text, '\n');
        st_buf_add_str(&q->text, task_queue_cut(t->head[i], TASK_HEAD_SIZE_MAX));
        st_buf_add_text(&q->text, ": ");
        (void)unescaped(&q->text, cells[i]);
    }
    task_queue_data(q->im, &item, &q->text);
    import_add_task(q->im, &item);
}

void task_table_line(struct task_queue *q, struct st_str line)
{
    struct task_table *t = &q->table;
    if (t->from == 0) {
        t->from = q->im->line;
        t->lines = 0;
        read_head(t, line);
    }
    t->lines++;
    if (t->lines == 2 && !is_rule(line))
        t->readable = false; /* no table at all */
    if (t->lines > 2 && t->readable)
        read_row(q, line);
}

void task_table_end(struct task_queue *q)
{
    struct task_table *t = &q->table;
    if (t->from != 0 && !t->readable)
        task_queue_note(q, t->from, t->from + t->lines - 1,
                        "a table without a column Task (or Title) and one Status");
    t->from = 0;
}
