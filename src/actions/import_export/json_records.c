/*
 * json_records.c - finds the records of a JSON file, and reads their members.
 *
 * A record is an object. Records may stand one on a line, over several lines, in an array, or in
 * the lists of one enclosing object. Only one record is in memory as a tree at a time.
 */
#include "actions/import_export/import.h"
#include "base/pure/utf8_mark.h"
#include "engine/markdown/task_words.h"
#include "engine/merge/json_scan.h"

#include <strings.h>

struct record_stream {
    struct import *im;
    import_visit *visit;
    const char *counted; /* im->line is the line of this place */
    struct st_buf record;
    bool of_tasks;   /* more lists count */
    bool may_unwrap; /* the next record may be an object around the records */
};

static bool read_lists(struct record_stream *r, struct st_str text);

static bool is_blank(char c)
{
    return c == ' ' || c == '\t' || c == '\r' || c == '\n';
}

static void count_lines(struct record_stream *r, const char *to)
{
    for (; r->counted < to; r->counted++)
        r->im->line += *r->counted == '\n';
}

/* Takes white space. Returns how far the next text is indented; 0 if it begins no line. */
static size_t take_blanks(struct st_str *s)
{
    size_t n = 0, line = 0;
    while (n < s->n && is_blank(s->p[n]))
        if (s->p[n++] == '\n')
            line = n;
    st_take_front(s, n);
    return line > 0 ? n - line : 0;
}

/* A string ends with its line at the latest. */
static struct st_str take_string(struct st_str *s)
{
    size_t n = 1;
    while (n < s->n && s->p[n] != '"' && s->p[n] != '\n')
        n += s->p[n] == '\\' && n + 1 < s->n && s->p[n + 1] != '\n' ? 2 : 1;
    return st_take_front(s, n + (n < s->n && s->p[n] == '"'));
}

/* Moves the object at the front of *s to `out`, without the commas that people leave before a
 * closing bracket. A broken object ends where a line begins the next one. */
static void take_record(struct st_str *s, size_t indent, struct st_buf *out)
{
    size_t depth = 0;
    st_buf_reset(out);
    do {
        char c = s->p[0];
        struct st_str token = c == '"' ? take_string(s) : st_take_front(s, 1), next = *s;
        size_t next_indent = take_blanks(&next), gap = s->n - next.n;
        depth += c == '{' || c == '[';
        depth -= c == '}' || c == ']';
        if (c != ',' || !(st_text_starts(next, "}") || st_text_starts(next, "]")))
            st_buf_add_str(out, token);
        bool nested = next_indent > indent && (c == '[' || c == ',' || c == ':');
        if (depth == 0 ||
            (gap > 0 && st_text_starts(next, "{") && !nested && memchr(s->p, '\n', gap) != NULL))
            return;
        st_buf_add_str(out, st_take_front(s, gap));
    } while (s->n > 0);
}

/* With a comma too many or a comment above it, an object around the records is valid only in this copy. */
static bool unwrap_record(struct record_stream *r)
{
    struct record_stream inner = {r->im, r->visit, r->record.p, st_buf_new(), true, false};
    size_t line = r->im->line;
    bool unwrapped =
        r->may_unwrap && !r->record.failed && read_lists(&inner, st_buf_str(&r->record));

    r->may_unwrap = false;
    r->im->line = line;
    st_buf_release(&inner.record);
    return unwrapped;
}

static void read_record(struct record_stream *r)
{
    struct import *im = r->im;
    json_error_t error;
    if (unwrap_record(r))
        return;
    if (r->record.n > IMPORT_LINE_SIZE_MAX)
        import_fail(im, STRATA_LIMIT, "the record has %zu bytes, more than %zu", r->record.n,
                    IMPORT_LINE_SIZE_MAX);
    if (!import_allocated(im, !r->record.failed) || im->code != STRATA_OK)
        return;
    json_auto_t *o = json_loadb(r->record.p, r->record.n, JSON_REJECT_DUPLICATES, &error);
    if (o != NULL)
        r->visit(im, o);
    else if (json_error_code(&error) == json_error_invalid_utf8)
        import_fail(im, STRATA_INVALID, IMPORT_NOT_TEXT);
    else if (json_error_code(&error) == json_error_null_character)
        import_fail(im, STRATA_INVALID, "a text has a control character in it (\\u0000)");
    else if (import_allocated(im, json_error_code(&error) != json_error_out_of_memory))
        import_fail(im, STRATA_INVALID, "not JSON: %s (byte %d of the record)", error.text,
                    error.position);
}

/* A stray line such as "[INFO] started" begins no array. */
static bool take_array_start(struct st_str *s)
{
    return (s->n == 1 || is_blank(s->p[1]) || s->p[1] == '{' || s->p[1] == ']') &&
           st_take_text(s, "[");
}

static void read_records(struct record_stream *r, struct st_str rest)
{
    struct import *im = r->im;
    bool in_array = false;
    while (im->code == STRATA_OK) {
        size_t indent = take_blanks(&rest);
        if (rest.n == 0)
            break;
        count_lines(r, rest.p);
        if (rest.p[0] == '{') {
            take_record(&rest, indent, &r->record);
            read_record(r);
        } else if (in_array ? st_take_text(&rest, "]") : take_array_start(&rest)) {
            in_array = !in_array;
        } else if (!st_take_text(&rest, ",") && !st_take_text(&rest, ST_UTF8_MARK)) {
            struct st_str line = st_take_until(&rest, '\n');
            if (st_text_starts(line, "<<<<<<<"))
                import_fail(im, STRATA_INVALID, "a conflict marker of Git; finish the merge first");
            else if (!st_text_starts(line, "//"))
                import_fail(im, STRATA_INVALID, "not a JSON object; a record begins with {");
        }
        struct st_str taken = {r->counted, (size_t)(rest.p - r->counted)};
        import_record_end(im, im->line, im->line + st_line_count(taken) - 1);
    }
    if (in_array)
        import_fail(im, STRATA_INVALID, "the array has no end; is the file cut short?");
    import_record_end(im, im->line, im->line);
}

/* --- an object around the records ------------------------------------------------------------- */

static bool is_named(struct st_str key, const char *names)
{
    return st_word_in(st_text_trim(key, "\""), names);
}

static bool is_task_list(struct st_str key, struct st_str value)
{
    return value.p[0] == '[' && is_named(key, "tasks,userstories,user stories,stories,features,"
                                              "items,todos");
}

static bool is_list(const struct record_stream *r, struct st_str key, struct st_str value)
{
    if (r->of_tasks && is_task_list(key, value))
        return true;
    return value.p[0] == '[' && is_named(key, "entities,relations,issues,data");
}

static bool find_tasks(void *found, struct st_str key, struct st_str value)
{
    *(bool *)found = value.p[0] == '[' && is_named(key, "tasks");
    return !*(bool *)found;
}

/* A tag of task-master is an object with the list "tasks". */
static bool is_tag(const struct record_stream *r, struct st_str value)
{
    bool found = false;
    if (r->of_tasks && value.p[0] == '{')
        (void)st_json_each(value, find_tasks, &found);
    return found;
}

struct wrapping {
    const struct record_stream *r;
    bool has_list, has_plan, has_name, has_id;
};

static bool see_member(void *arg, struct st_str key, struct st_str value)
{
    struct wrapping *w = arg;
    bool of_plan = w->r->of_tasks && is_task_list(key, value) && !is_named(key, "items");

    w->has_list |= is_list(w->r, key, value);
    w->has_plan = w->has_plan || of_plan || is_tag(w->r, value);
    w->has_name |= is_named(key, "name");
    w->has_id |= is_named(key, "id") && !w->has_plan;
    w->has_id &= !(of_plan && is_named(key, "userstories"));
    return key.n > 0;
}

static bool read_list(void *arg, struct st_str key, struct st_str value)
{
    struct record_stream *r = arg;
    struct import *im = r->im;
    count_lines(r, key.p);

    if (is_list(r, key, value)) {
        im->in_task_list = is_task_list(key, value);
        read_records(r, value);
    } else if (im->section == NULL && is_tag(r, value)) {
        json_auto_t *name = json_loadb(key.p, key.n, JSON_DECODE_ANY, NULL);
        im->section = import_keep(im, st_line_trim(st_str_of(json_string_value(name))));
        (void)st_json_each(value, read_list, r);
        im->section = NULL;
    } else if (r->of_tasks && value.p[0] == '"' && is_named(key, "branchname")) {
        import_name_plan(im, "prd", st_text_trim(value, "\""));
    } else if (value.p[0] == '[') {
        import_note(im, "the list %.*s is left out", (int)key.n, key.p);
    }
    return im->code == STRATA_OK;
}

/* Returns whether the text is an object around the records. One with an id is a record itself. So is
 * one with a name, unless that is the name of a plan. */
static bool read_lists(struct record_stream *r, struct st_str text)
{
    struct wrapping w = {.r = r};
    if (text.n == 0 || !st_json_each(text, see_member, &w))
        return false;

    bool wraps = !w.has_id && (w.has_plan || (w.has_list && !w.has_name));
    if (wraps)
        (void)st_json_each(text, read_list, r);
    return wraps;
}

static int read_all(struct import *im, struct st_str text, import_visit *visit, bool of_tasks)
{
    struct record_stream r = {im, visit, text.p, st_buf_new(), of_tasks, false};
    im->line = 1;

    if (!read_lists(&r, text)) {
        r.may_unwrap = of_tasks && !st_text_starts(st_text_trim(text, " \t\r\n"), "[");
        read_records(&r, text);
    }
    st_buf_release(&r.record);
    return im->code;
}

int import_records(struct import *im, struct st_str text, import_visit *visit)
{
    return read_all(im, text, visit, false);
}

int import_task_records(struct import *im, struct st_str text, import_visit *visit)
{
    return read_all(im, text, visit, true);
}

/* --- members ---------------------------------------------------------------------------------- */

json_t *import_member(json_t *o, const char *key)
{
    json_t *value = json_object_get(o, key);
    for (void *i = json_object_iter(o); value == NULL && i != NULL; i = json_object_iter_next(o, i))
        if (strcasecmp(json_object_iter_key(i), key) == 0)
            value = json_object_iter_value(i);
    return json_is_null(value) ? NULL : value;
}

const char *import_string(struct import *im, json_t *o, const char *key)
{
    const json_t *v = import_member(o, key);
    char text[24];
    if (json_is_integer(v) || json_is_boolean(v))
        return import_keep(
            im, (struct st_str){text, json_dumpb(v, text, sizeof text, JSON_ENCODE_ANY)});
    if (v != NULL && !json_is_string(v))
        import_fail(im, STRATA_INVALID, "\"%s\" has to be a string, in quotes", key);
    return json_string_value(v);
}

bool import_integer(const json_t *v, int64_t *out)
{
    if (json_is_string(v))
        return import_whole_number(json_string_value(v), out);
    double real = json_real_value(v);
    bool exact = real >= -(double)STRATA_DELTA_MAX && real <= (double)STRATA_DELTA_MAX;
    *out = json_is_real(v) && exact ? (int64_t)real : json_integer_value(v);
    return json_is_integer(v) || (json_is_real(v) && (double)*out == real);
}
