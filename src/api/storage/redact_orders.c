/* redact_orders.c - turns an operator's value or path into the text of an order. */
#include "api/storage/redact_internal.h"

#include "api/files/rules/erased_paths.h"
#include "api/internal/file_history.h"
#include "api/internal/front_sharing.h"
#include "api/storage/redact_secret.h"
#include "base/os/path_names.h"
#include "base/util/text_encoding.h"

#include <stdio.h>

/* Each line costs one pass over all texts. A private key of 8,192 bits has 100 lines. */
#define LINES_MAX 256
/* So does each spelling. A longer value gets no spellings inside of other spellings. */
#define NESTED_LINES_MAX 8

/* Adds the patterns of one line to the order and to the set. If an earlier pattern has removed a part
 * of the line, the new one is for what is left. */
static void add_spellings(struct st_sweep *w, struct st_str line, bool nested, struct st_buf *order)
{
    ST_AUTO(st_buf_release) struct st_buf spellings = st_buf_new();
    st_spellings_add(line, nested, &spellings);
    order->failed |= spellings.failed;

    for (struct st_str rest = st_buf_str(&spellings); !order->failed && rest.n > 0;) {
        struct st_str text = st_take_until(&rest, '\0');
        size_t start = order->n;
        (void)st_redact_bytes(&w->set, (char *)text.p, text.n);
        if (text.n >= ST_REDACTED_SIZE_MIN && !st_is_marker(&w->set, text))
            st_pattern_write(w->set.workspace, text, order);
        if (order->n > start)
            st_redactions_add(&w->set, (struct st_str){order->p + start, order->n - start});
    }
}

struct secret_lines {
    struct st_str list[LINES_MAX];
    size_t count, short_count;
    struct st_buf public_numbers; /* of the lines that are no secrets, as "1, 5" */
};

/* A line ends with LF, CR LF or CR. */
static struct st_str take_line(struct st_str *text)
{
    struct st_str line = {text->p, 0};
    while (line.n < text->n && text->p[line.n] != '\n' && text->p[line.n] != '\r')
        line.n++;

    st_take_front(text, line.n);
    (void)st_take_text(text, "\r");
    (void)st_take_text(text, "\n");
    return line;
}

/* A value of one line is a secret, whatever it looks like: a person has chosen it. */
static int find_secrets(strata *s, struct st_str value, struct secret_lines *out)
{
    value = st_text_trim(value, "\r\n");
    struct st_key_reader reader = st_key_reader_begin(value);
    bool has_several_lines = st_line_count(value) > 1 || st_text_find(value, "\r") != NULL;

    for (size_t number = 1; value.n > 0; number++) {
        struct st_str line = st_line_trimmed(take_line(&value));
        bool is_public = has_several_lines && st_line_is_public(&reader, line);
        struct st_buf *numbers = &out->public_numbers;

        if (line.n < ST_REDACTED_SIZE_MIN)
            out->short_count += line.n > 0;
        else if (is_public)
            st_buf_printf(numbers, "%s%zu", numbers->n > 0 ? ", " : "", number);
        else if (out->count == LINES_MAX)
            return st_lib_fail(s, ST_LIMIT, "the value has more than %d lines", LINES_MAX);
        else if (memmem("[redacted]", 10, line.p, line.n) != NULL)
            return st_lib_fail(s, ST_INVALID, "that text is part of the redaction marker itself");
        else
            out->list[out->count++] = line;
    }
    return STRATA_OK;
}

static int report_skipped(strata *s, const struct secret_lines *lines)
{
    struct st_str numbers = st_text_cut(st_buf_str(&lines->public_numbers), 200);
    if (lines->count == 0 && numbers.n > 0) {
        st_lib_fail(s, ST_INVALID, "no line of the value is a secret by itself");
        return st_lib_hint(s, "nothing was changed; to redact one of its lines, give it alone");
    }
    if (lines->count == 0) {
        st_lib_fail(s, ST_INVALID, "a value of less than %d bytes would match other texts too",
                    ST_REDACTED_SIZE_MIN);
        return st_lib_hint(s, "nothing was changed; include the text around it, as in pin=1234");
    }

    if (lines->short_count > 0)
        st_lib_notice(s, "lines of less than %d bytes are not redacted; the value has %zu",
                      ST_REDACTED_SIZE_MIN, lines->short_count);
    if (numbers.n > 0)
        st_lib_notice(s,
                      "these lines of the value stay, as other files have them too: %.*s; to "
                      "redact one of them, give it alone",
                      (int)numbers.n, numbers.p);
    return STRATA_OK;
}

int st_order_of_value(struct st_sweep *w, struct st_str value, struct st_buf *order)
{
    struct secret_lines lines = {.public_numbers = st_buf_new()};
    int code = st_lib_value(w->s, "value", value);
    if (code == STRATA_OK)
        code = find_secrets(w->s, value, &lines);
    if (code == STRATA_OK)
        code = report_skipped(w->s, &lines);
    st_buf_release(&lines.public_numbers);

    for (size_t i = 0; code == STRATA_OK && i < lines.count; i++)
        add_spellings(w, lines.list[i], lines.count <= NESTED_LINES_MAX, order);
    return order->failed ? st_lib_no_memory(w->s) : code;
}

/* The text of a view is in tasks, facts and the like, so an erasure of its path would not remove it. */
static int refuse_views(strata *s, const char *path)
{
    const char *view = st_path_is_shared_view(s, path) ? path : NULL;
    const struct st_file_list *r = &s->files->registry;
    for (size_t i = 0; view == NULL && i < r->count; i++)
        if (r->list[i].kind == ST_ENTRY_VIEW &&
            st_path_covers(s->files->root, path, r->list[i].path))
            view = r->list[i].path;
    if (view == NULL)
        return STRATA_OK;

    st_lib_fail(s, ST_INVALID, "%s contains a view of other records, so it cannot be erased", view);
    return st_lib_hint(s, "nothing was changed; `strata redact VALUE` removes a text from it; you "
                          "can erase the files beside it by name");
}

int st_order_of_path(struct st_sweep *w, const char *given, struct st_buf *order)
{
    strata *s = w->s;
    char path[ST_PATH_SIZE];
    struct st_pathname name;
    int code = st_files_list(s);
    if (code != STRATA_OK)
        return code;

    bool is_folder = st_path_on_disk(s->dir, given) == ST_DISK_DIRECTORY;
    snprintf(name.text, sizeof name.text, "%s%s", given, is_folder ? "/" : "");
    code = st_files_relative_any(s, name.text, path);
    if (code != STRATA_OK)
        return code;
    if (strcmp(path, "./") == 0) {
        st_lib_fail(s, ST_INVALID, "the top folder cannot be erased");
        return st_lib_hint(s, "nothing was changed; name a file or a folder below it");
    }

    code = refuse_views(s, path);
    if (code != STRATA_OK)
        return code;

    if (st_erased_cover(&w->erasures.paths, st_str_of(path)) == NULL)
        st_buf_add_str(order, st_text_trim(st_str_of(path), "/"));
    return order->failed ? st_lib_no_memory(s) : STRATA_OK;
}
