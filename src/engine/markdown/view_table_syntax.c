/* view_table_syntax.c - reads the table of facts in any spelling. See view_reading.h. */
#include "engine/markdown/view_reading.h"

/* Three columns, the id, and some that a spreadsheet adds. The last one takes all further ones. */
#define CELLS_MAX 16
#define ID_SIZE   12

enum { ENTITY, ATTRIBUTE, VALUE, PARTS };

bool st_facts_row_id(struct st_str row, struct st_str *id, struct st_str *comment)
{
    for (size_t at = row.n; at-- > 1;) {
        struct st_str rest = st_text_from(row, at), content;
        if (!st_text_starts(rest, "<!--") || row.p[at - 1] == '\\')
            continue;
        rest = st_text_cut(rest, 64);
        struct st_str word = st_md_take_comment(&rest, comment, &content)
                                 ? st_take_until(&content, ' ')
                                 : ST_STR("");
        if (word.n == ID_SIZE && st_text_trim(word, "0123456789abcdef").n == 0) {
            *id = word;
            return true;
        }
    }
    return false;
}

struct columns {
    size_t at[PARTS]; /* the cell of each part, from 1; 0: there is none */
    bool foreign;     /* the head is that of another table */
};

/* Reads a head. If the row is none, leaves *c as it is. */
static bool read_head(struct st_str row, struct columns *c)
{
    static const char *const names[] = {"entity,entities,subject", "attribute,attributes,property",
                                        "value,values"};
    struct st_str cells[CELLS_MAX];
    struct columns found = {{0}, false};
    for (size_t i = st_md_cells(row, cells, CELLS_MAX); i > 0; i--)
        for (size_t part = 0; part < PARTS; part++)
            if (st_word_in(st_text_trim(st_md_trim(cells[i - 1]), "*_`"), names[part]))
                found.at[part] = i;
    if (found.at[ATTRIBUTE] == 0 || found.at[VALUE] == 0)
        return false;
    *c = found;
    return true;
}

enum st_line_class st_facts_classify(struct st_str line)
{
    struct st_str id, comment;
    if (st_facts_row_id(line, &id, &comment))
        return ST_LINE_ITEM;
    if (!st_text_starts(st_line_trim(line), "|"))
        return ST_LINE_OTHER;
    return st_md_is_rule(line) || read_head(line, &(struct columns){0}) ? ST_LINE_FIXED
                                                                        : ST_LINE_NEW;
}

static const char *expected(const struct st_view_reader *r)
{
    return r->subject[0] != '\0' ? "expected | attribute | value |"
                                 : "expected | entity | attribute | value |";
}

/* Takes the id out of the row, and sorts the cells into the parts. */
static void read_cells(struct st_view_reader *r, const struct columns *c, struct st_str row,
                       struct st_view_item *item)
{
    struct st_str cells[CELLS_MAX], comment, id;
    size_t id_cell = SIZE_MAX; /* if the id has a cell of its own: which, from 1 */
    if (st_facts_row_id(row, &item->id, &comment)) {
        struct st_str before = st_take_front(&row, (size_t)(comment.p - row.p));
        size_t number = st_md_cells(st_text_through(before, comment), cells, CELLS_MAX);
        id_cell = cells[number - 1].p == comment.p ? number : id_cell;
        row = st_md_join(r->md, before, "", st_text_from(row, comment.n));
    }
    size_t count = st_md_cells(row, cells, CELLS_MAX);
    bool clear = !c->foreign && !st_facts_row_id(row, &id, &comment);
    for (size_t part = 0; part < PARTS; part++) {
        clear = clear && c->at[part] <= count && c->at[part] != id_cell;
        if (c->at[part] != 0 && c->at[part] <= count)
            item->parts[part] = cells[c->at[part] - 1];
    }
    for (size_t i = 1; i <= count; i++) {
        if (i == c->at[ENTITY] || i == c->at[ATTRIBUTE] || i == c->at[VALUE] ||
            st_md_words(r->md, cells[i - 1]).n == 0)
            continue;
        /* A formatter that knows no tables drops the backslash of \|. */
        item->parts[VALUE] =
            i > c->at[VALUE] ? st_text_through(cells[c->at[VALUE] - 1], cells[i - 1]) : row;
        clear = false;
    }
    if (clear && item->parts[ENTITY].n > 0)
        item->why = NULL;
}

static void read_table(struct st_view_reader *r)
{
    bool page = r->subject[0] != '\0';
    const char *const *heads = st_facts_heads + (page ? 2 : 0);
    struct columns c =
        page ? (struct columns){{0, 1, 2}, false} : (struct columns){{1, 2, 3}, false};
    struct st_buf cell = st_buf_new();
    st_facts_add_cell(&cell, st_str_of(r->subject));
    struct st_str subject = st_md_keep(r->md, &cell), id, comment;
    for (size_t i = 0; i < r->md->count; i++) {
        const struct st_md_line *l = &r->md->lines[i];
        struct st_view_item item = {.why = expected(r)};
        bool has_id = st_facts_row_id(l->text, &id, &comment), head = l->kind == ST_MD_HEAD;
        bool row = head || l->kind == ST_MD_ROW ||
                   (l->kind <= ST_MD_RULE && (has_id || st_text_starts(l->text, "|")));
        struct columns again = c;
        if (st_text_trim(l->text, "|-: \t\\").n == 0 && st_text_find(l->text, "|") != NULL &&
            !c.foreign) {
            item = (struct st_view_item){.fixed = heads[1]};
        } else if (row && !has_id && read_head(l->text, &again) &&
                   (head || page || again.at[ENTITY] != 0)) {
            item = (struct st_view_item){.fixed = heads[0]};
            c = again;
        } else if (head && !has_id) {
            c.foreign = true;
        } else if (row) {
            item.parts[ENTITY] = subject;
            read_cells(r, &c, l->text, &item);
            /* A formatter that knows no tables may have wrapped the start of the row away. */
            if (l->kind == ST_MD_MORE && !st_text_starts(l->text, "|"))
                item.why = expected(r);
        }
        st_view_item_add(r, i, i + 1, item);
    }
}

/* A name stays the same if an author makes it bold, or code. */
static struct st_str plain_name(struct st_md *md, struct st_str cell)
{
    struct st_str name = st_md_meaning(md, cell);
    while (name.n > 2 && name.p[0] == name.p[name.n - 1] && (name.p[0] == '*' || name.p[0] == '`'))
        name = (struct st_str){name.p + 1, name.n - 2};
    return name;
}

/* An attribute has one value, but many members. */
static struct st_str name_of(struct st_view_reader *r, const struct st_view_item *item,
                             enum st_view_match by, bool shown)
{
    (void)shown;
    if (by != ST_BY_KEY &&
        by != (st_text_starts(item->parts[VALUE], "+ ") ? ST_BY_KIN : ST_BY_NAME))
        return ST_STR("");
    struct st_str name = st_md_join(r->md, plain_name(r->md, item->parts[ENTITY]), "\n",
                                    plain_name(r->md, item->parts[ATTRIBUTE]));
    return by == ST_BY_KEY ? st_md_join(r->md, name, "\n", st_md_meaning(r->md, item->parts[VALUE]))
                           : name;
}

static const char *write_row(struct st_view_reader *r, const struct st_view_item *item,
                             struct st_buf *out)
{
    const struct st_view_item *shown = item->partner;
    struct st_str cells[PARTS], id, comment;
    for (size_t i = 0; i < PARTS; i++) {
        struct st_str was = item->model != NULL ? item->model->parts[i] : ST_STR("");
        bool adorned = i != VALUE && item->parts[i].n > was.n &&
                       st_str_equal(plain_name(r->md, item->parts[i]), plain_name(r->md, was));
        cells[i] = adorned ? was : st_md_edited(r->md, item->parts[i], was);
    }
    if (!st_facts_add_row(out, cells, r->subject))
        return "a name or the value is not allowed in a fact";
    if (st_facts_row_id(shown != NULL ? shown->source : item->source, &id, &comment)) {
        st_buf_add_char(out, ' ');
        st_buf_add_str(out, comment);
    }
    return NULL;
}

static struct st_str essence_of(struct st_view_reader *r, const struct st_view_item *shown)
{
    struct st_str words = st_md_join(r->md, shown->parts[ATTRIBUTE], " = ", shown->parts[VALUE]);
    return r->subject[0] != '\0' ? words : st_md_join(r->md, shown->parts[ENTITY], " ", words);
}

const struct st_view_syntax st_facts_syntax = {read_table, name_of, write_row, essence_of, ""};
