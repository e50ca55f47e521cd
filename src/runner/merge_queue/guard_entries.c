/* guard_entries.c - see guard_entries.h. */
#include "runner/merge_queue/guard_entries.h"

#include "base/pure/utf8_mark.h"
#include "base/util/text_scan.h"
#include "runner/merge_queue/guard_patterns.h"

#include <jansson.h>
#include <stdlib.h>

/* --- JSON ------------------------------------------------------------------------------------- */

struct json_search {
    struct st_str name;
    struct st_buf path; /* of the current value */
    json_t *found;      /* by their paths, so that the order of the members does not count */
    bool has_failed;
};

static void search_json(struct json_search *s, json_t *value)
{
    size_t path_size = s->path.n;
    for (size_t i = 0; i < json_array_size(value); i++) {
        st_buf_printf(&s->path, "[%zu]", i);
        search_json(s, json_array_get(value, i));
        st_buf_truncate(&s->path, path_size);
    }

    for (void *at = json_object_iter(value); at != NULL; at = json_object_iter_next(value, at)) {
        const char *key = json_object_iter_key(at);
        json_t *member = json_object_iter_value(at);
        st_buf_printf(&s->path, "%zu:%s", strlen(key), key);
        if (guard_name_matches(s->name, st_str_of(key)))
            s->has_failed |= json_object_set(s->found, st_buf_text(&s->path), member) != 0;
        else
            search_json(s, member);
        st_buf_truncate(&s->path, path_size);
    }
}

/* Of two equal keys, some tools take the first, and others the last. So such a file is uncertain. */
static bool read_json(struct st_str name, struct st_str text, struct st_buf *out)
{
    json_auto_t *found = json_object();
    json_auto_t *root =
        text.p != NULL ? json_loadb(text.p, text.n, JSON_REJECT_DUPLICATES, NULL) : json_object();
    struct json_search s = {.name = name, .path = st_buf_new(), .found = found};
    search_json(&s, root);

    char *dump = json_dumps(found, JSON_COMPACT | JSON_SORT_KEYS);
    bool is_read = root != NULL && dump != NULL && !s.has_failed && !s.path.failed;
    st_buf_add_str(out, st_str_of(dump));
    free(dump);
    st_buf_release(&s.path);
    return is_read;
}

/* --- TOML (toml.io/en/v1.0.0) ----------------------------------------------------------------- */

/* `text` begins with a quote. */
static bool take_toml_string(struct st_str *text, struct st_buf *out)
{
    char quote = text->p[0];
    const char triple[] = {quote, quote, quote, '\0'};
    bool is_long = st_text_starts(*text, triple);
    const char *end = is_long ? triple : triple + 2;
    st_buf_add_str(out, st_take_front(text, strlen(end)));

    while (!st_text_starts(*text, end)) {
        if (text->n < 2 || (!is_long && text->p[0] == '\n'))
            return false;
        bool is_escape = quote == '"' && text->p[0] == '\\';
        st_buf_add_str(out, st_take_front(text, is_escape ? 2 : 1));
    }

    /* The text of a long string may end with quotes too. */
    st_buf_add_str(out, st_take_front(text, strlen(end)));
    while (is_long && text->n > 0 && text->p[0] == quote)
        st_buf_add_str(out, st_take_front(text, 1));
    return true;
}

/* Takes a header, or a key with its value, and leaves out comments and spaces. A value may have several lines. */
static bool take_toml_statement(struct st_str *text, struct st_buf *out)
{
    int depth = 0;
    while (text->n > 0 && depth >= 0) {
        char c = text->p[0];
        if (c == '"' || c == '\'') {
            if (!take_toml_string(text, out))
                return false;
            continue;
        }

        if (c == '#')
            (void)st_take_until(text, '\n');
        else
            (void)st_take_front(text, 1);
        if ((c == '#' || c == '\n') && depth == 0)
            return true;

        depth += (c == '[' || c == '{') - (c == ']' || c == '}');
        if (strchr("# \t\r\n", c) == NULL)
            st_buf_add_char(out, c);
    }
    return depth == 0;
}

/* Appends the dotted key up to `end`, without its quotes. An escape could spell any name. */
static bool take_toml_key(struct st_str *statement, char end, struct st_buf *key)
{
    while (statement->n > 0) {
        struct st_str part = st_take_front(statement, 1);
        if (part.p[0] == end)
            return true;
        if (part.p[0] == '"' || part.p[0] == '\'')
            part = st_take_until(statement, part.p[0]);
        if (memchr(part.p, '\\', part.n) != NULL)
            return false;
        st_buf_add_str(key, part);
    }
    return false;
}

static bool is_in_entry(struct st_str name, struct st_str key)
{
    for (size_t size = 1; size < key.n; size++)
        if (key.p[size] == '.' && guard_name_matches(name, (struct st_str){key.p, size}))
            return true;
    return guard_name_matches(name, key);
}

/* Whether an inline table with this key may have the entry. */
static bool may_enclose(struct st_str name, struct st_str key)
{
    for (size_t size = 1; size < name.n; size++)
        if (name.p[size] == '.' && guard_name_matches((struct st_str){name.p, size}, key))
            return true;
    return st_text_starts(name, "*");
}

static bool read_toml(struct st_str name, struct st_str text, struct st_buf *out)
{
    ST_AUTO(st_buf_release) struct st_buf statement = st_buf_new();
    ST_AUTO(st_buf_release) struct st_buf key = st_buf_new();
    size_t table_size = 0;
    while (text.n > 0) {
        st_buf_reset(&statement);
        if (!take_toml_statement(&text, &statement) || statement.failed || key.failed)
            return false;
        if (statement.n == 0)
            continue;

        struct st_str rest = st_buf_str(&statement);
        bool is_header = st_take_text(&rest, "[[") || st_take_text(&rest, "[");
        st_buf_truncate(&key, is_header ? 0 : table_size);
        if (key.n > 0)
            st_buf_add_char(&key, '.');
        if (!take_toml_key(&rest, is_header ? ']' : '=', &key))
            return false;
        if (is_header)
            table_size = key.n;

        bool has_table = !is_header && st_text_find(rest, "{") != NULL;
        if (is_in_entry(name, st_buf_str(&key)) ||
            (has_table && may_enclose(name, st_buf_str(&key))))
            st_buf_printf(out, "%s=%.*s\n", st_buf_text(&key), (int)rest.n, rest.p);
    }
    return !key.failed;
}

/* --- INI -------------------------------------------------------------------------------------- */

/* Python splits lines at these too. */
static bool has_other_break(struct st_str line)
{
    static const char *const breaks[] = {"\r",   "\v",       "\f",           "\x1c",        "\x1d",
                                         "\x1e", "\xc2\x85", "\xe2\x80\xa8", "\xe2\x80\xa9"};
    for (size_t i = 0; i < sizeof breaks / sizeof *breaks; i++)
        if (st_text_find(line, breaks[i]) != NULL)
            return true;
    return false;
}

/* Parsers disagree on a header that is indented, or has text behind it. All sections inherit from DEFAULT. */
static bool read_ini(struct st_str name, struct st_str text, struct st_buf *out)
{
    bool is_inside = false;
    for (struct st_str line; st_line_next(&text, &line);) {
        struct st_str content = st_line_trim(line);
        if (has_other_break(line))
            return false;
        if (content.n == 0 || content.p[0] == '#' || content.p[0] == ';')
            continue;

        if (st_take_text(&content, "[")) {
            bool is_closed = memchr(content.p, ']', content.n) != NULL;
            struct st_str section = st_line_trim(st_take_until(&content, ']'));
            if (line.p[0] != '[' || !is_closed || content.n > 0)
                return false;
            is_inside =
                guard_name_matches(name, section) || st_str_equal(section, ST_STR("DEFAULT"));
        }
        if (is_inside)
            st_buf_printf(out, "%.*s\n", (int)line.n, line.p);
    }
    return true;
}

/* --- comparing -------------------------------------------------------------------------------- */

static const struct {
    const char *files;
    bool (*read)(struct st_str name, struct st_str text, struct st_buf *out);
} readers[] = {
    {"*.json", read_json},
    {"*.toml", read_toml},
    {"*.ini\n*.cfg\n.coveragerc\n.flake8", read_ini},
    {"Makefile\nGNUmakefile\nMakefile.*\n*.mk\n*.mak", guard_read_make},
};

static bool read_entry(struct st_str name, const char *path, struct st_str text, struct st_buf *out)
{
    const char *slash = strrchr(path, '/');
    const char *file = slash != NULL ? slash + 1 : path;
    if (text.n > 0 && memchr(text.p, '\0', text.n) != NULL)
        return false;

    (void)st_take_text(&text, ST_UTF8_MARK);
    for (size_t i = 0; i < sizeof readers / sizeof *readers; i++)
        if (guard_matches(st_str_of(readers[i].files), file, false))
            return readers[i].read(name, text, out) && !out->failed;
    return false;
}

bool guard_entries_differ(struct st_str patterns, const char *path, struct st_str before,
                          struct st_str after)
{
    for (struct st_str name = guard_next_entry(&patterns, path); name.n > 0;
         name = guard_next_entry(&patterns, path)) {
        ST_AUTO(st_buf_release) struct st_buf old_entry = st_buf_new();
        ST_AUTO(st_buf_release) struct st_buf new_entry = st_buf_new();
        if (!read_entry(name, path, before, &old_entry) ||
            !read_entry(name, path, after, &new_entry) ||
            !st_str_equal(st_buf_str(&old_entry), st_buf_str(&new_entry)))
            return true;
    }
    return false;
}
