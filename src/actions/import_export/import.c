/*
 * import.c - the list of operations that the parsers fill, and the checks that all share.
 *
 * Invariant: an operation in the list is within the limits of strata.h, so that the library will
 * not refuse it halfway through.
 */
#include "actions/import_export/import.h"
#include "actions/output/escapes_and_times.h"
#include "base/os/utf8_snprintf.h"

#include <errno.h>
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
    free((void *)im->headings);
    free((void *)im->decisions);
    import_init(im);
}

/* A message may quote the input, and a terminal or an agent will read it. */
__attribute__((format(printf, 3, 0))) static void format_clean(char *out, size_t size,
                                                               const char *format, va_list args)
{
    char text[512];
    st_vformat_whole(text, sizeof text, format, args);
    out_clean(text, out, size);
}

int import_fail(struct import *im, int code, const char *format, ...)
{
    if (im->code != STRATA_OK)
        return im->code;
    va_list args;
    va_start(args, format);
    format_clean(im->error, sizeof im->error, format, args);
    va_end(args);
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

void import_unread(struct import *im, size_t from, size_t to, const char *why, ...)
{
    char text[sizeof im->error];
    va_list args;
    if (im->unread_count++ >= TASK_UNREAD_MAX)
        return;
    va_start(args, why);
    format_clean(text, sizeof text, why, args);
    va_end(args);
    im->unread[im->unread_count - 1] =
        (struct task_unread){from, to, import_keep(im, st_str_of(text)), im->file, false, false};
}

void import_doubt(struct import *im, const char *why, ...)
{
    char text[sizeof im->error];
    va_list args;
    va_start(args, why);
    format_clean(text, sizeof text, why, args);
    va_end(args);

    import_unread(im, im->line, im->line, "%s", text);
    if (im->unread_count <= TASK_UNREAD_MAX)
        im->unread[im->unread_count - 1].doubtful = true;
}

void import_name_plan(struct import *im, const char *kind, struct st_str name)
{
    char text[STRATA_NAME_SIZE_MAX + 1], clean[sizeof text];
    name = st_line_trim(st_text_cut(name, 200));
    (void)snprintf(text, sizeof text, "%s:%.*s", kind, (int)name.n, name.p);
    if (name.n > 0)
        im->plan = import_keep(im, st_str_of(out_clean(text, clean, sizeof clean)));
}

void import_note(struct import *im, const char *format, ...)
{
    char text[sizeof im->error];
    va_list args;
    if (im->note_count == TASK_UNREAD_MAX)
        return;
    va_start(args, format);
    format_clean(text, sizeof text, format, args);
    va_end(args);
    for (size_t i = 0; i < im->note_count; i++)
        if (strcmp(im->notes[i].why, text) == 0)
            return;
    im->notes[im->note_count++] = (struct task_unread){
        im->line, im->line, import_keep(im, st_str_of(text)), im->file, false, false};
}

void import_record_end(struct import *im, size_t from, size_t to)
{
    im->record_failed = im->code == STRATA_INVALID || im->code == STRATA_DENIED ||
                        (im->code == STRATA_LIMIT && im->count < IMPORT_OPS_MAX);
    if (im->record_failed && im->skip_broken) {
        import_unread(im, from, to, "%s", im->error);
        im->code = STRATA_OK;
        im->error[0] = '\0';
        im->count = im->whole_count;
        im->broken_count++;
    }
    im->whole_count = im->count;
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
}

static void value_check(struct import *im, const char *what, struct st_str value)
{
    const char *fault = text_fault(value.p, value.n, false);
    if (value.n > STRATA_VALUE_SIZE_MAX)
        import_fail(im, STRATA_LIMIT, "the %s has %zu bytes, more than %d", what, value.n,
                    STRATA_VALUE_SIZE_MAX);
    else if (fault != NULL)
        import_fail(im, STRATA_INVALID, "the %s %s", what, fault);
}

void import_check_task(struct import *im, const strata_task_item *t)
{
    const char *const names[][2] = {
        {"id", t->key}, {"status", t->state}, {"agent", t->agent}, {"channel", t->channel}};
    for (size_t i = 0; i < sizeof names / sizeof *names; i++)
        if (names[i][1] != NULL)
            name_check(im, names[i][0], st_str_of(names[i][1]));
    for (size_t i = 0; i < t->link_count; i++)
        name_check(im, "type of a dependency", st_str_of(t->links[i].kind));
    value_check(im, "title", st_str_of(t->title));
    value_check(im, "description", (struct st_str){t->data, t->data_size});
    value_check(im, "rest of the issue", (struct st_str){t->imported, t->imported_size});
}

/* --- the list --------------------------------------------------------------------------------- */

/* Inputs are mostly sorted by entity: a name that the previous operation has is not copied. */
static const char *name_copy(struct import *im, const char *what, const char *previous,
                             const char *text)
{
    struct st_str name = st_text_trim(st_str_of(text), " ");
    if (previous != NULL && st_str_equal(st_str_of(previous), name))
        return previous;
    name_check(im, what, name);
    return import_keep(im, name);
}

static void fact_copy(struct import *im, strata_op *op)
{
    strata_op previous = im->count > 0 ? im->ops[im->count - 1] : (strata_op){0};
    struct st_str value = {op->value, op->value_size};
    op->entity = name_copy(im, "entity's name", previous.entity, op->entity);
    op->attribute = name_copy(im, "attribute's name", previous.attribute, op->attribute);
    op->value = op->link ? name_copy(im, "link's target", NULL, value.p) : import_keep(im, value);
    op->value_size = strlen(op->value);
    value_check(im, "value", value);
    if (strata_entity_kind(op->entity) != STRATA_ENTITY_FACT)
        import_fail(
            im, STRATA_DENIED,
            "%.100s names a task, a message or a tracked file; give the entity another name",
            op->entity);
}

static bool add_line(struct import *im, size_t index)
{
    if (!import_allocated(im, st_grow(&im->lines, &im->line_cap, index + 1, sizeof *im->lines)))
        return false;
    im->lines[index] = (uint32_t)im->line;
    return true;
}

int import_add(struct import *im, size_t line, const strata_op *op)
{
    strata_op copy = *op;
    im->line = line;
    if (op->kind == STRATA_COUNT)
        copy.entity = name_copy(im, "counter's name", NULL, op->entity);
    else
        fact_copy(im, &copy);
    if (im->count == IMPORT_OPS_MAX)
        import_fail(im, STRATA_LIMIT, "more than %zu facts in one input; split it", IMPORT_OPS_MAX);
    if (im->code == STRATA_OK && add_line(im, im->count) &&
        import_allocated(im, st_grow(&im->ops, &im->cap, im->count + 1, sizeof *im->ops)))
        im->ops[im->count++] = copy;
    return im->code;
}

void import_add_task(struct import *im, const strata_task_item *task)
{
    if (add_line(im, im->task_count) &&
        import_allocated(im, st_grow(&im->tasks, &im->task_cap, im->task_count + 1, sizeof *task)))
        im->tasks[im->task_count++] = *task;
}

bool import_has_link(const strata_task_item *task, const char *kind)
{
    for (size_t i = 0; i < task->link_count; i++)
        if (strcmp(task->links[i].kind, kind) == 0)
            return true;
    return false;
}

/* --- words and numbers ------------------------------------------------------------------------ */

bool import_is_word(const char *text, const char *word)
{
    struct st_str s = st_line_trim(st_str_of(text));
    return text != NULL && s.n == strlen(word) && strncasecmp(s.p, word, s.n) == 0;
}

bool import_whole_number(const char *text, int64_t *out)
{
    char *end;
    errno = 0;
    *out = strtoll(text, &end, 10);
    if (end == text || errno != 0)
        return false;
    size_t zeros = *end == '.' || *end == ',' ? strspn(end + 1, "0") : 0;
    end += zeros == 1 || zeros == 2 ? zeros + 1 : 0;
    return end[strspn(end, " ")] == '\0';
}
