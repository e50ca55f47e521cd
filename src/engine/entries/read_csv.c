/*
 * read_csv.c - a table as entries (RFC 4180, with commas, semicolons or tabs). See entries.h.
 *
 * The header gives the rows their meaning, so it is their parent. The separator, the header and the
 * id column follow from the first row alone, so that no edit of another row changes them.
 * A table is valid if its quotes close, and all rows have the same number of cells.
 */
#include "engine/entries/entries.h"

#define NO_COLUMN SIZE_MAX
#define BLANKS    " \t\r\n"

struct csv_table {
    struct st_str rest;
    char separator;
    size_t column_count, id_column;
    bool has_header;
    bool has_open_quote;
};

/* The most frequent one outside the quotes of the first row. */
static char separator_of(struct st_str text)
{
    size_t commas = 0, semicolons = 0, tabs = 0;
    bool is_quoted = false;
    for (size_t i = 0; i < text.n && (is_quoted || text.p[i] != '\n'); i++) {
        is_quoted = is_quoted != (text.p[i] == '"');
        commas += !is_quoted && text.p[i] == ',';
        semicolons += !is_quoted && text.p[i] == ';';
        tabs += !is_quoted && text.p[i] == '\t';
    }
    if (tabs > 0 && tabs >= commas && tabs >= semicolons)
        return '\t';
    return semicolons > commas ? ';' : ',';
}

/* Moves behind the closing quote. Two quotes in a row stand for one. */
static void skip_quoted(struct csv_table *table)
{
    do {
        const char *quote = memchr(table->rest.p, '"', table->rest.n);
        table->has_open_quote = quote == NULL;
        size_t size = quote != NULL ? (size_t)(quote - table->rest.p) + 1 : table->rest.n;
        table->rest = st_text_from(table->rest, size);
    } while (st_take_text(&table->rest, "\""));
}

/* Takes a cell, without the quotes and blanks around it. Returns whether its row has another. */
static bool take_cell(struct csv_table *table, struct st_str *cell)
{
    struct st_str *rest = &table->rest;
    const char *start = rest->p;
    while (st_take_text(rest, " "))
        continue;
    if (st_take_text(rest, "\""))
        skip_quoted(table);

    size_t size = 0;
    while (size < rest->n && rest->p[size] != table->separator && rest->p[size] != '\n')
        size++;
    *rest = st_text_from(*rest, size);
    *cell = st_text_trim((struct st_str){start, (size_t)(rest->p - start)}, BLANKS "\"");
    return rest->n > 0 && st_take_front(rest, 1).p[0] == table->separator;
}

/* Returns whether a row follows. */
static bool skip_blank_lines(struct csv_table *table)
{
    struct st_str rest = table->rest, line;
    while (st_line_next(&rest, &line) && st_line_trim(line).n == 0)
        table->rest = rest;
    return table->rest.n > 0;
}

/* Numbers, amounts and dates begin with a digit. */
static bool could_name_column(struct st_str cell)
{
    cell = st_text_trim(cell, "+-.$");
    return cell.n > 0 && (cell.p[0] < '0' || cell.p[0] > '9');
}

static void study_first_row(struct csv_table *table)
{
    table->separator = separator_of(table->rest);
    struct csv_table ahead = *table;
    bool has_only_names = true;
    for (bool has_more = true; has_more; table->column_count++) {
        struct st_str cell;
        has_more = take_cell(&ahead, &cell);
        has_only_names = has_only_names && could_name_column(cell);
        if (table->id_column == NO_COLUMN && st_is_id_name(cell))
            table->id_column = table->column_count;
    }

    /* A single column is usually a plain list, whose first row may go like any other. */
    bool names_columns = has_only_names && table->column_count > 1;
    table->has_header = names_columns || table->id_column != NO_COLUMN;
}

/* Returns whether the row is valid. */
static bool take_row(struct csv_table *table, struct st_node *row)
{
    *row = (struct st_node){.kind = ST_NODE_LINE, .holds = ST_HOLDS_LINES, .head = table->rest};
    size_t column = 0;
    for (bool has_more = true; has_more; column++) {
        struct st_str cell;
        has_more = take_cell(table, &cell);
        if (column == table->id_column && cell.n > 0) {
            row->kind = ST_NODE_RECORD;
            row->holds = ST_HOLDS_VALUE;
            row->name = st_hash_text(cell);
        }
    }
    row->head.n -= table->rest.n;
    return column == table->column_count && !table->has_open_quote;
}

bool st_read_csv(struct st_entries *tree, struct st_str text)
{
    struct st_node top = {.kind = ST_NODE_MEMBER, .holds = ST_HOLDS_LINES, .head = {text.p, 0}};
    struct st_node *root = st_entries_add(tree, NULL, top);
    if (root == NULL)
        return false;

    struct csv_table table = {.rest = text, .id_column = NO_COLUMN};
    if (skip_blank_lines(&table))
        study_first_row(&table);

    struct st_node *parent = root;
    for (root->tail = text; skip_blank_lines(&table); root->tail = table.rest) {
        struct st_node row;
        if (!take_row(&table, &row))
            return false;

        bool is_header = table.has_header && parent == root;
        if (is_header)
            row = (struct st_node){.holds = ST_HOLDS_LINES, .head = row.head, .is_frame = true};
        struct st_node *added = st_entries_add(tree, parent, row);
        if (added == NULL)
            return false;
        if (is_header)
            parent = added;
        else
            st_entries_close(tree, added);
    }

    if (parent != root)
        st_entries_close(tree, parent);
    st_entries_close(tree, root);
    return true;
}
