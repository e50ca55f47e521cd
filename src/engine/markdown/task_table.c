/* task_table.c - tables of tasks (task_finder.h). A column that is no field goes into the notes. */
#include "engine/markdown/task_finder.h"

/* The last column takes all further ones. */
#define COLUMNS_MAX 32
/* The notes of each row repeat the names of columns, so they are cut. Bytes. */
#define HEAD_SIZE_MAX 63

struct table {
    size_t head;
    bool has_keys;
    struct st_str names[COLUMNS_MAX];
    enum st_task_field fields[COLUMNS_MAX];
};

/* Returns whether it is a table of tasks. Of two columns for one field, the first counts. */
static bool read_head(struct st_md *md, struct table *t)
{
    bool has[ST_FIELD_COUNT] = {false}, says_task = false;
    size_t count = st_md_cells(md->lines[t->head].text, t->names, COLUMNS_MAX);
    for (size_t i = 0; i < count; i++) {
        t->names[i] = st_text_cut(st_md_words(md, t->names[i]), HEAD_SIZE_MAX);
        enum st_task_field field = st_word_field(t->names[i], true);
        t->fields[i] = has[field] && field != ST_FIELD_DEPENDS && field != ST_FIELD_TITLE
                           ? ST_FIELD_NONE
                           : field;
        has[field] = true;
        says_task = says_task || st_word_in(t->names[i], "task");
    }
    t->has_keys = has[ST_FIELD_KEY];
    return (has[ST_FIELD_TITLE] && has[ST_FIELD_STATUS]) ||
           (says_task && (has[ST_FIELD_DEPENDS] || has[ST_FIELD_PRIORITY]));
}

/* Decodes `\|`, and strips the stars or backquotes around a whole cell. */
static struct st_str cell_text(struct st_md *md, struct st_str cell)
{
    struct st_buf out = st_buf_new();
    struct st_str inner = st_text_trim(cell, "`*_");
    if (inner.n > 0 && inner.n < cell.n && cell.p[0] == cell.p[cell.n - 1] &&
        memchr(inner.p, cell.p[0], inner.n) == NULL)
        cell = inner;
    for (; cell.n > 0; cell = st_text_from(cell, 1))
        if (!st_text_starts(cell, "\\|"))
            st_buf_add_char(&out, cell.p[0]);
    return st_md_trim(st_md_keep(md, &out));
}

/* In "| Task | Description |", the first column often has only a label such as T1. */
static void make_label_the_key(const struct table *t, struct st_listed *task)
{
    struct st_str title = task->fields[ST_FIELD_TITLE];
    if (!t->has_keys && task->fields[ST_FIELD_KEY].n == 0 && st_word_label(title).n == title.n) {
        task->fields[ST_FIELD_KEY] = title;
        task->fields[ST_FIELD_TITLE] = ST_STR("");
    }
}

/* "| **Phase 2** | | |" */
static bool is_subheading(struct st_str row)
{
    row = st_text_trim(row, "| \t");
    return st_text_starts(row, "**") && row.p[row.n - 1] == '*' && st_text_find(row, "|") == NULL;
}

static void read_row(struct st_task_list *list, const struct table *t, size_t line)
{
    struct st_md *md = list->md;
    struct st_str cells[COLUMNS_MAX];
    size_t count = st_md_cells(md->lines[line].text, cells, COLUMNS_MAX);
    struct st_listed *task = st_task_list_add(list, line);
    for (size_t i = 0; task != NULL && i < count; i++) {
        struct st_str text = cell_text(md, cells[i]);
        task->section = t->head + 1;
        if (t->fields[i] == ST_FIELD_KEY)
            task->key_cell = text;
        if (text.n > 0 && t->fields[i] == ST_FIELD_TITLE)
            make_label_the_key(t, task);
        if (text.n == 0 || st_listed_set(md, task, t->fields[i], text))
            continue;
        st_buf_add_text(&task->notes, task->notes.n > 0 ? "\n" : "");
        st_buf_add_str(&task->notes, t->names[i]);
        st_buf_add_text(&task->notes, t->names[i].n > 0 ? ": " : "");
        st_buf_add_str(&task->notes, text);
    }
}

size_t st_task_table_read(struct st_task_list *list, size_t head)
{
    struct st_md *md = list->md;
    struct table t = {.head = head};
    bool readable = read_head(md, &t);
    size_t i = head;
    do {
        const struct st_md_line *l = &md->lines[i];
        if (!readable)
            list->left_out[i] = "a table without a column Task (or Title) and one Status";
        else if (is_subheading(l->text))
            list->left_out[i] = "a row with only a bold text is a heading; a task needs a status";
        else if (i > head && st_text_trim(l->text, "|-: \t").n > 0 &&
                 !st_str_equal(l->text, md->lines[head].text))
            read_row(list, &t, i);
        /* A blank line ends a table in Markdown. People go on with rows anyway. */
    } while (++i < md->count && md->lines[i].kind != ST_MD_HEAD &&
             (md->lines[i].kind == ST_MD_ROW || i == head + 1 ||
              st_text_starts(md->lines[i].text, "|")));
    return i;
}
