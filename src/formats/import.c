/*
 * import.c - the list of operations that the parsers fill, and the checks that all share.
 *
 * Invariant: an operation in the list is within the limits of strata.h, so that the library will
 * not refuse it halfway through.
 */
#include "formats/import.h"
#include "output/text.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

void import_init(struct import *im)
{
    memset(im, 0, sizeof *im);
}

void import_release(struct import *im)
{
    st_arena_reset(&im->texts);
    free(im->ops);
    free(im->lines);
    free(im->tasks);
    import_init(im);
}

int import_fail(struct import *im, int code, const char *format, ...)
{
    if (im->code != STRATA_OK)
        return im->code;
    va_list args;
    va_start(args, format);
    vsnprintf(im->error, sizeof im->error, format, args);
    va_end(args);
    /* The text may quote the input, and a terminal or an agent will read it. */
    for (char *p = im->error; *p != '\0'; p++) {
        if ((unsigned char)*p < 0x20 || (unsigned char)*p >= 0x7f)
            *p = '?';
    }
    im->error_line = im->line;
    im->code = code;
    return code;
}

bool import_allocated(struct import *im, bool allocated)
{
    if (!allocated)
        import_fail(im, STRATA_NO_MEMORY, "out of memory");
    return allocated;
}

const char *import_keep(struct import *im, struct st_str text)
{
    const char *copy = st_arena_text(&im->texts, text);
    return import_allocated(im, copy != NULL) ? copy : "";
}

/* --- checks ----------------------------------------------------------------------------------- */

/* What is wrong with the characters of a text, or NULL. */
static const char *text_fault(const char *text, size_t n, bool is_name)
{
    const unsigned char *p = (const unsigned char *)text;
    for (size_t i = 0; i < n;) {
        size_t size = out_utf8_size(p + i, n - i);
        if (size == 0)
            return "is not UTF-8";
        bool blank = p[i] == '\t' || p[i] == '\n' || p[i] == '\r';
        bool c0 = p[i] < 0x20 && (is_name || !blank);
        bool c1 = p[i] == 0x7f || (p[i] == 0xc2 && p[i + 1] < 0xa0);
        if (c0 || c1)
            return "has a control character in it";
        i += size;
    }
    return NULL;
}

static void name_check(struct import *im, const char *what, struct st_str name)
{
    const char *fault = text_fault(name.p, name.n, true);
    if (name.n == 0)
        import_fail(im, STRATA_INVALID, "the %s is empty", what);
    else if (name.n > STRATA_NAME_SIZE_MAX)
        import_fail(im, STRATA_LIMIT, "the %s has %zu bytes, more than %d", what, name.n,
                    STRATA_NAME_SIZE_MAX);
    else if (fault != NULL)
        import_fail(im, STRATA_INVALID, "the %s %s", what, fault);
    else if (name.p[0] == ' ' || name.p[name.n - 1] == ' ')
        import_fail(im, STRATA_INVALID, "the %s begins or ends with a space", what);
}

static void fact_check(struct import *im, const strata_op *op)
{
    const char *fault = text_fault(op->value, op->value_size, false);
    name_check(im, "entity's name", st_str_of(op->entity));
    name_check(im, "attribute's name", st_str_of(op->attribute));
    if (op->link)
        name_check(im, "link's target", (struct st_str){op->value, op->value_size});
    else if (op->value_size > STRATA_VALUE_SIZE_MAX)
        import_fail(im, STRATA_LIMIT, "the value of %s has %zu bytes, more than %d", op->attribute,
                    op->value_size, STRATA_VALUE_SIZE_MAX);
    else if (fault != NULL)
        import_fail(im, STRATA_INVALID, "the value of %s %s", op->attribute, fault);
}

/* --- the list --------------------------------------------------------------------------------- */

/* Inputs are mostly sorted by entity: a name that the previous operation has is not copied. */
static const char *name_copy(struct import *im, const char *previous, const char *text)
{
    if (previous != NULL && strcmp(previous, text) == 0)
        return previous;
    return import_keep(im, st_str_of(text));
}

int import_add(struct import *im, size_t line, const strata_op *op)
{
    im->line = line;
    if (op->kind == STRATA_COUNT)
        name_check(im, "counter's name", st_str_of(op->entity));
    else
        fact_check(im, op);
    if (im->count == IMPORT_OPS_MAX)
        import_fail(im, STRATA_LIMIT, "more than %zu facts in one input; split it", IMPORT_OPS_MAX);
    import_allocated(im, st_grow(&im->ops, &im->cap, im->count + 1, sizeof *im->ops));
    import_allocated(im, st_grow(&im->lines, &im->line_cap, im->count + 1, sizeof *im->lines));
    if (im->code != STRATA_OK)
        return im->code;
    ST_ASSERT(im->lines != NULL && im->ops != NULL);
    strata_op copy = *op, previous = im->count > 0 ? im->ops[im->count - 1] : (strata_op){0};
    copy.entity = name_copy(im, previous.entity, op->entity);
    if (op->kind != STRATA_COUNT) {
        copy.attribute = name_copy(im, previous.attribute, op->attribute);
        copy.value = import_keep(im, (struct st_str){op->value, op->value_size});
    }
    im->lines[im->count] = (uint32_t)line;
    im->ops[im->count++] = copy;
    return im->code;
}

void import_add_task(struct import *im, const strata_task_item *task)
{
    if (import_allocated(im, st_grow(&im->tasks, &im->task_cap, im->task_count + 1, sizeof *task)))
        im->tasks[im->task_count++] = *task;
}

/* --- lines of JSON ---------------------------------------------------------------------------- */

struct st_str import_text(const char *bytes, size_t n)
{
    struct st_str text = {bytes, n};
    st_take_text(&text, "\xef\xbb\xbf");
    return text;
}

int import_lines(struct import *im, const char *bytes, size_t n,
                 void (*object)(struct import *im, json_t *o))
{
    struct st_str rest = import_text(bytes, n), line;
    for (im->line = 1; im->code == STRATA_OK && st_line_next(&rest, &line); im->line++) {
        if (st_text_trim(line, " \t\r").n == 0)
            continue;
        if (line.n > IMPORT_LINE_SIZE_MAX)
            return import_fail(im, STRATA_LIMIT, "the line has %zu bytes, more than %zu", line.n,
                               IMPORT_LINE_SIZE_MAX);
        json_error_t error;
        json_auto_t *o = json_loadb(line.p, line.n, JSON_REJECT_DUPLICATES, &error);
        if (json_is_object(o))
            object(im, o);
        else if (o != NULL)
            import_fail(im, STRATA_INVALID, "not a JSON object; one is expected on each line");
        else if (import_allocated(im, json_error_code(&error) != json_error_out_of_memory))
            import_fail(im, STRATA_INVALID, "not JSON: %s (byte %d of the line)", error.text,
                        error.position);
    }
    return im->code;
}

const char *import_string(struct import *im, json_t *o, const char *key)
{
    const json_t *v = json_object_get(o, key);
    if (v != NULL && !json_is_string(v))
        import_fail(im, STRATA_INVALID, "\"%s\" has to be a string, in quotes", key);
    return json_string_value(v);
}

/* --- formats ---------------------------------------------------------------------------------- */

static const char *const format_names[] = {"unknown", "jsonl", "csv", "memory", "dot"};

const char *import_format_name(enum import_format format)
{
    return format_names[format];
}

enum import_format import_format_of(const char *name)
{
    for (int i = IMPORT_JSONL; i <= IMPORT_DOT; i++) {
        if (strcmp(name, format_names[i]) == 0)
            return (enum import_format)i;
    }
    return IMPORT_UNKNOWN;
}

/* Whether the first line is an object of the memory server. A line that does not parse is left to
 * the parser of our own format, which says what is wrong with it. */
static enum import_format guess_json(struct st_str line)
{
    json_t *o = line.n <= IMPORT_LINE_SIZE_MAX ? json_loadb(line.p, line.n, 0, NULL) : NULL;
    bool memory = json_object_get(o, "entityType") != NULL ||
                  json_object_get(o, "relationType") != NULL ||
                  json_object_get(o, "observations") != NULL;
    json_decref(o);
    return memory ? IMPORT_MEMORY : IMPORT_JSONL;
}

enum import_format import_guess(const char *name, const char *bytes, size_t n)
{
    struct st_str text = st_text_trim(import_text(bytes, n), " \t\r\n");
    if (st_text_starts(text, "{"))
        return guess_json(st_take_until(&text, '\n'));
    if (name != NULL && out_ends_with(name, ".csv"))
        return IMPORT_CSV;
    if (name != NULL && (out_ends_with(name, ".jsonl") || out_ends_with(name, ".ndjson")))
        return IMPORT_JSONL;
    /* Nothing in it: every format agrees. */
    if (text.n == 0)
        return IMPORT_JSONL;
    bool csv = st_text_starts(text, "entity,") || st_text_starts(text, "\"entity\",");
    return csv ? IMPORT_CSV : IMPORT_UNKNOWN;
}

int import_parse(struct import *im, enum import_format format, const char *bytes, size_t n)
{
    if (n > IMPORT_SIZE_MAX)
        return import_fail(im, STRATA_LIMIT, "the input has more than %zu bytes; split it",
                           IMPORT_SIZE_MAX);
    switch (format) {
    case IMPORT_JSONL:
        return import_parse_jsonl(im, bytes, n);
    case IMPORT_CSV:
        return import_parse_csv(im, bytes, n);
    case IMPORT_MEMORY:
        return import_parse_memory(im, bytes, n);
    case IMPORT_UNKNOWN:
    case IMPORT_DOT:
        break;
    }
    return import_fail(im, STRATA_INVALID, "this format cannot be imported");
}
