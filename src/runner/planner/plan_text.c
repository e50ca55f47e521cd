/* plan_text.c - the memory of a plan, and its lines. */
#include "runner/planner/plan.h"

#include "base/util/text_encoding.h"
#include "engine/markdown/task_words.h"

#include <ctype.h>
#include <stdlib.h>

void plan_release(struct plan *p)
{
    free(p->earlier);
    (void)st_map_release(&p->begun_lines);
    st_arena_reset(&p->memory);
    *p = (struct plan){0};
}

void *plan_take(struct plan *p, size_t count, size_t size)
{
    void *room = st_arena_take(&p->memory, count * size + 1);
    out_need_memory(room != NULL);
    ST_ASSERT(room != NULL);
    return memset(room, 0, count * size + 1);
}

const char *plan_format(struct plan *p, const char *format, ...)
{
    va_list args;
    va_start(args, format);
    const char *text = st_arena_format(&p->memory, format, args);
    va_end(args);
    out_need_memory(text != NULL);
    return text;
}

/* A plan that was copied from a terminal has colour codes. A task cannot hold control characters. */
static struct st_str without_controls(struct plan *p, struct st_str text)
{
    char *kept = plan_take(p, text.n, 1);
    size_t size = 0;
    while (text.n > 0) {
        if (st_take_text(&text, "\033[")) {
            while (text.n > 0 && text.p[0] >= '0' && text.p[0] <= '?')
                st_take_front(&text, 1);
            st_take_front(&text, text.n > 0 && text.p[0] >= '@' && text.p[0] <= '~');
            continue;
        }

        /* The text is UTF-8, so a second byte follows. */
        bool is_c1_control = (unsigned char)text.p[0] == 0xc2 && (unsigned char)text.p[1] < 0xa0;
        if (is_c1_control) {
            st_take_front(&text, 2);
            continue;
        }

        unsigned char byte = (unsigned char)*st_take_front(&text, 1).p;
        bool is_control = byte < ' ' || byte == 0x7f;
        if (!is_control || byte == '\n' || byte == '\t')
            kept[size++] = (char)byte;
    }
    return (struct st_str){kept, size};
}

const char *plan_read_text(struct plan *p, struct st_str bytes)
{
    if (bytes.n > PLAN_SIZE_MAX)
        return plan_format(p, "it has more than %zu bytes; split it", PLAN_SIZE_MAX);

    ST_AUTO(st_buf_release) struct st_buf store = st_buf_new();
    struct st_text_form form;
    struct st_str text = st_text_decode(bytes, &form, &store);
    out_need_memory(!store.failed);
    if (form.bad_line != 0)
        return plan_format(p, "line %zu %s", form.bad_line, st_text_problem(&form));

    text = without_controls(p, text);
    p->text = text;
    p->line_count = st_line_count(text);
    p->lines = plan_take(p, p->line_count + 2, sizeof *p->lines);
    for (size_t n = 1; st_line_next(&text, &p->lines[n].text); n++)
        if (p->lines[n].text.n >= STRATA_VALUE_SIZE_MAX)
            return plan_format(p, "line %zu has more bytes than a task can hold; break it", n);

    size_t filled = p->line_count + 1;
    for (size_t n = p->line_count + 1; n > 0; n--) {
        if (st_line_trim(p->lines[n].text).n > 0)
            filled = n;
        p->lines[n].next_filled = filled;
    }
    p->work += p->line_count;
    return filled > p->line_count ? "it is empty" : NULL;
}

const char *plan_ranges(struct plan *p, const struct plan_part *part)
{
    ST_AUTO(st_buf_release) struct st_buf out = st_buf_new();
    for (size_t from = part->first; from != 0;) {
        size_t to = from;
        while (p->lines[to].next_of_part == p->lines[to + 1].next_filled)
            to = p->lines[to].next_of_part;

        st_buf_printf(&out, "%s%zu", out.n > 0 ? ", " : "", from);
        if (to > from)
            st_buf_printf(&out, "-%zu", to);
        from = p->lines[to].next_of_part;
    }
    out_need_memory(!out.failed);
    return out.n > 0 ? plan_format(p, "%.*s", (int)out.n, out.p) : "";
}

/* The size of the letter that the text begins with, if that is not ASCII; else 0. Signs and spaces lie below
 * U+00C0, and from U+2000 to U+303F. */
static size_t foreign_letter_size(const char *text)
{
    const unsigned char *at = (const unsigned char *)text;
    size_t size = out_utf8_size(at, strnlen(text, 4));
    bool is_sign = at[0] < 0xc3 || at[0] == 0xe2 || (at[0] == 0xe3 && at[1] == 0x80);
    return is_sign || size > 3 ? 0 : size;
}

const char *plan_slug(struct plan *p, const char *text, size_t size_max, bool only_ascii)
{
    char *slug = plan_take(p, size_max, 1);
    size_t size = 0;
    while (*text != '\0' && size < size_max) {
        unsigned char byte = (unsigned char)*text;
        size_t letter_size = only_ascii ? 0 : foreign_letter_size(text);
        if (size + letter_size > size_max)
            break;

        memcpy(slug + size, text, letter_size);
        size += letter_size;
        text += letter_size > 0 ? letter_size : 1;
        if (byte < 0x80 && isalnum(byte))
            slug[size++] = (char)tolower(byte);
        else if (letter_size == 0 && size > 0 && slug[size - 1] != '-')
            slug[size++] = '-';
    }

    if (size > 0 && slug[size - 1] == '-')
        slug[--size] = '\0';
    return size > 0 ? slug : "work";
}

/* Only these words count, because "Python 3: drop six" has the same form. */
#define NUMBERED_THINGS "task,subtask,step,phase,part,item,aufgabe,schritt,tâche,tarea,tarefa"

const char *plan_unnumbered(const char *title)
{
    struct st_str rest = st_str_of(title);
    if (!st_word_in(st_take_until(&rest, ' '), NUMBERED_THINGS))
        return title;

    (void)st_take_text(&rest, "#");
    if (rest.n == 0 || !isdigit((unsigned char)rest.p[0]))
        return title;

    struct st_str number = st_take_front(&rest, strspn(rest.p, "0123456789.abcdef"));
    bool has_separator = number.p[number.n - 1] == '.';
    (void)st_take_text(&rest, " ");
    static const char *const separators[] = {":", ")", "- ", "–", "—"};
    for (size_t i = 0; i < sizeof separators / sizeof *separators; i++)
        has_separator |= st_take_text(&rest, separators[i]);

    rest = st_line_trim(rest);
    return has_separator && rest.n > 0 ? rest.p : title;
}
