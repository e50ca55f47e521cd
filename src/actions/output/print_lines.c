/* print_lines.c - see print_lines.h. */
#include "actions/output/print_lines.h"

#include "actions/output/escapes_and_times.h"

#include <inttypes.h>
#include <stdlib.h>

_Static_assert(STRATA_NAME_SIZE_MAX <= SAY_CUT_MAX, "a name fits struct say_words");

static void (*end_process)(void) = abort;

void out_on_no_memory(void (*end)(void))
{
    end_process = end;
}

void out_need_memory(bool allocated)
{
    if (allocated)
        return;
    end_process();
    abort();
}

static FILE *stream_into(struct say_words *words)
{
    FILE *f = fmemopen(words->text, sizeof words->text, "w");
    out_need_memory(f != NULL);
    words->text[0] = '\0';
    return f;
}

struct say_words say_name(const char *name)
{
    struct say_words words;
    FILE *f = stream_into(&words);
    out_put_name(f, name);
    (void)fclose(f);
    return words;
}

struct say_words say_cut(const char *text, size_t size, size_t max)
{
    struct say_words words;
    FILE *f = stream_into(&words);
    out_put_text(f, text, size, max);
    (void)fclose(f);
    return words;
}

struct say_words say_origin(const char *agent, const char *replica, uint64_t ms)
{
    struct say_words words;
    FILE *f = stream_into(&words);
    out_put_origin(f, out_now_ms(), agent, replica, ms, true);
    (void)fclose(f);
    return words;
}

struct say_words say_shown(const char *argument)
{
    struct say_words words;
    out_clean(argument, words.text, SAY_SHOWN_SIZE);
    return words;
}

struct say_words say_count(uint64_t n, const char *one, const char *many)
{
    struct say_words words;
    (void)snprintf(words.text, sizeof words.text, "%" PRIu64 " %s", n, n == 1 ? one : many);
    return words;
}

struct say_words say_span(uint64_t ms)
{
    struct say_words words;
    out_span(ms, words.text);
    return words;
}

struct say_words say_age(uint64_t ms)
{
    struct say_words words;
    out_age(out_now_ms(), ms, words.text);
    return words;
}

struct say_words say_stamp(uint64_t ms)
{
    struct say_words words;
    out_stamp(ms, words.text);
    return words;
}

void say_vput(FILE *f, const char *format, va_list args)
{
    char *text;
    int size = vasprintf(&text, format, args);
    out_need_memory(size >= 0);
    out_put_text(f, text, (size_t)size, 0);
    free(text);
}

void say_put(FILE *f, const char *format, ...)
{
    va_list args;
    va_start(args, format);
    say_vput(f, format, args);
    va_end(args);
}

void say_line(FILE *f, const char *format, ...)
{
    va_list args;
    va_start(args, format);
    say_vput(f, format, args);
    va_end(args);
    (void)fputc('\n', f);
}

void say_change(FILE *f, const strata_op *op)
{
    static const char *const verbs[] = {[STRATA_SET] = "=",
                                        [STRATA_UNSET] = "unset",
                                        [STRATA_ADD] = "has",
                                        [STRATA_REMOVE] = "no longer has"};
    (void)fprintf(f, "%s %s %s", say_name(op->entity).text, say_name(op->attribute).text,
                  verbs[op->kind]);
    if (op->kind != STRATA_UNSET)
        (void)fprintf(f, " %s%s", op->link ? "-> " : "",
                      say_cut(op->value, op->value_size, SAY_VALUE_SHOWN).text);
}
