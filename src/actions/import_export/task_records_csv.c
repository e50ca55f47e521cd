/*
 * task_records_csv.c - the rows of a table as records of tasks: Jira, Linear, a spreadsheet.
 *
 * The header is the first line that names a title and something else of a task. It also shows the
 * separator and the tracker. A name may recur: Jira has a column for each label and each link.
 */
#include "actions/import_export/task_records.h"

#include "actions/import_export/csv_fields.h"
#include "actions/import_export/csv_formula.h"
#include "base/pure/utf8_mark.h"
#include "engine/markdown/task_words.h"

#include <stdlib.h>

struct task_table {
    struct csv_fields c;
    struct st_str *names; /* of the columns, up to the last that has one */
    size_t width, cap;
    struct task_reader reader;
};

/* --- the header ------------------------------------------------------------------------------- */

/* A list of people also has an id and a name. So with only a name, it takes more to be tasks. */
static bool names_tasks(struct csv_fields *c)
{
    uint64_t seen = 0;
    for (bool more = true; more;) {
        struct cell cell;
        more = csv_read_field(c, &cell);
        seen |= 1ull << tracker_field(&tracker_any, st_str_of(csv_text(c, cell, true)));
    }

    uint64_t progress =
        1ull << FIELD_STATUS | 1ull << FIELD_DONE | 1ull << FIELD_PRIORITY | 1ull << FIELD_DEPENDS;
    uint64_t any = progress | 1ull << FIELD_ID | 1ull << FIELD_TEXT | 1ull << FIELD_DETAIL |
                   1ull << FIELD_AGENT | 1ull << FIELD_TYPE;
    if ((seen & 1ull << FIELD_TITLE) != 0)
        return (seen & any) != 0;
    return (seen & (1ull << FIELD_NAME | 1ull << FIELD_TEXT)) != 0 && (seen & progress) != 0;
}

bool import_has_task_header(struct st_str text)
{
    ST_AUTO(import_release) struct import trial = {.count = 0};
    return csv_find_header(&(struct csv_fields){.im = &trial, .rest = text}, names_tasks);
}

static void read_header(struct task_table *t)
{
    struct import *im = t->c.im;
    bool more = true;

    for (size_t count = 1; more; count++) {
        struct cell cell;
        more = csv_read_field(&t->c, &cell);
        if (!import_allocated(im, st_grow(&t->names, &t->cap, count, sizeof *t->names)))
            return;

        t->names[count - 1] = st_str_of(import_keep(im, st_str_of(csv_text(&t->c, cell, true))));
        if (t->names[count - 1].n > 0)
            t->width = count;
    }
}

static bool has_column(const struct task_table *t, const char *names)
{
    for (size_t i = 0; i < t->width; i++)
        if (st_word_in(t->names[i], names))
            return true;
    return false;
}

static const struct tracker *tracker_of(const struct task_table *t)
{
    if (has_column(t, "issue key,work item key"))
        return &tracker_jira;
    if (has_column(t, "id") && has_column(t, "team") &&
        has_column(t, "cycle number,parent issue,triaged"))
        return &tracker_linear;
    return &tracker_any;
}

/* --- rows ------------------------------------------------------------------------------------- */

/* Linear guards each text that begins with a sign, such as a list or a quotation, and not only a
 * formula. */
static struct st_str unguarded(const struct task_table *t, const char *cell)
{
    static const char *const signs[] = {"+", "-", "=",  "@",  "<",  ">", "∑", "√", "∏",
                                        "≤", "≥", "＜", "＞", "＝", "≠", "±", "÷", "×"};

    if (t->reader.tracker == &tracker_linear && cell[0] == CSV_GUARD)
        for (size_t i = 0; i < sizeof signs / sizeof *signs; i++)
            if (st_text_starts(st_str_of(cell + 1), signs[i]))
                return st_str_of(cell + 1);
    return st_str_of(csv_unguarded(cell));
}

static void read_row(struct task_table *t)
{
    struct import *im = t->c.im;
    bool repeats_header = true;
    size_t count = 0;

    im->line = t->c.line;
    st_take_text(&t->c.rest, ST_UTF8_MARK); /* where `cat` has joined two files */
    task_record_begin(&t->reader);

    for (bool more = true; more; count++) {
        struct cell cell;
        st_buf_reset(&t->c.text);
        more = csv_read_field(&t->c, &cell);
        struct st_str value = unguarded(t, csv_text(&t->c, cell, true));

        if (count < t->width) {
            struct st_str name = t->names[count];
            repeats_header = repeats_header && st_str_equal(name, value);
            task_record_add(&t->reader, name.n > 0 ? name : ST_STR("note"), value, false);
        } else if (value.n > 0) {
            import_fail(im, STRATA_INVALID,
                        "the row has more fields than the header's %zu; if a value has the "
                        "separator in it, put the value in double quotes",
                        t->width);
        }
    }

    struct record_draft *draft = &t->reader.draft;
    if (repeats_header && draft->has_fields) {
        import_unread(im, im->line, im->line, "it repeats the header");
        draft->has_fields = false;
    }

    const char *title = draft->record.item.title != NULL ? draft->record.item.title : draft->name;
    bool is_sum = st_word_in(st_str_of(title), "total,totals,sum,grand total");
    if (is_sum && draft->status == NULL && draft->done == NULL) {
        import_unread(im, im->line, im->line, "it is a row of totals");
        draft->has_fields = false;
    }

    /* A line below the table, or the end of a file that was cut short, lacks the state. */
    if (count < t->width && draft->status == NULL && draft->done == NULL && t->reader.has_state &&
        draft->hold == NULL)
        draft->hold = "fewer fields than the header";
    (void)task_record_end(&t->reader);
}

int import_parse_table(struct import *im, const char *text, size_t n)
{
    struct task_table t = {.c = {.im = im, .rest = {text, n}, .line = 1, .text = st_buf_new()}};

    if (!csv_find_header(&t.c, names_tasks)) {
        im->line = 1;
        return import_fail(im, STRATA_INVALID,
                           "a table of tasks needs a header with a column Title, Summary or Task, "
                           "and one such as Status");
    }

    im->line = t.c.line;
    read_header(&t);
    task_reader_init(&t.reader, im, tracker_of(&t));
    while (im->code == STRATA_OK && t.c.rest.n > 0) {
        size_t first = t.c.line;
        read_row(&t);
        import_record_end(im, first, t.c.line - (t.c.rest.p[-1] == '\n'));
    }

    st_buf_release(&t.c.text);
    free(t.names);
    return task_reader_finish(&t.reader);
}
