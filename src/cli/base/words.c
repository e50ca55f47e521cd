/* words.c - see words.h. */
#include "cli/base/cli.h"

#include "store/system/alloc.h"

#include <inttypes.h>
#include <stdlib.h>

_Static_assert(STRATA_NAME_SIZE_MAX <= CLI_CUT_MAX, "a name fits struct cli_words");

static struct {
    int code, status;
    bool json;
} no_memory = {STRATA_NO_MEMORY, 1, false};

void cli_on_no_memory(const struct cli *c, int code)
{
    no_memory.code = code;
    no_memory.status = cli_exit(c, code);
    no_memory.json = c->json;
}

void cli_need_memory(bool allocated)
{
    if (allocated)
        return;
    const char *hint = no_memory.code == STRATA_OUTCOME_UNKNOWN
                           ? "it may have taken effect: look before you do it again"
                           : "free some memory and try again";
    if (no_memory.json)
        (void)fprintf(stderr,
                      "{\"schema_version\":1,\"error\":{\"code\":\"%s\","
                      "\"message\":\"out of memory\",\"hint\":\"%s\"}}\n",
                      strata_code_name(no_memory.code), hint);
    else
        (void)fprintf(stderr, "strata: out of memory\nhint: %s\n", hint);
    st_exit_now(no_memory.status);
}

static FILE *stream_into(struct cli_words *words)
{
    FILE *f = fmemopen(words->text, sizeof words->text, "w");
    cli_need_memory(f != NULL);
    words->text[0] = '\0';
    return f;
}

struct cli_words cli_name(const char *name)
{
    struct cli_words words;
    FILE *f = stream_into(&words);
    out_put_name(f, name);
    (void)fclose(f);
    return words;
}

struct cli_words cli_cut(const char *text, size_t size, size_t max)
{
    struct cli_words words;
    FILE *f = stream_into(&words);
    out_put_text(f, text, size, max);
    (void)fclose(f);
    return words;
}

struct cli_words cli_origin(const char *agent, const char *replica, uint64_t ms)
{
    struct cli_words words;
    FILE *f = stream_into(&words);
    out_put_origin(f, out_now_ms(), agent, replica, ms, true);
    (void)fclose(f);
    return words;
}

struct cli_words cli_shown(const char *argument)
{
    struct cli_words words;
    out_clean(argument, words.text, CLI_SHOWN_SIZE);
    return words;
}

struct cli_words cli_count(uint64_t n, const char *one, const char *many)
{
    struct cli_words words;
    (void)snprintf(words.text, sizeof words.text, "%" PRIu64 " %s", n, n == 1 ? one : many);
    return words;
}

struct cli_words cli_span(uint64_t ms)
{
    struct cli_words words;
    out_span(ms, words.text);
    return words;
}

struct cli_words cli_age(uint64_t ms)
{
    struct cli_words words;
    out_age(out_now_ms(), ms, words.text);
    return words;
}

struct cli_words cli_stamp(uint64_t ms)
{
    struct cli_words words;
    out_stamp(ms, words.text);
    return words;
}

void cli_vput(const char *format, va_list args)
{
    char *text;
    int size = vasprintf(&text, format, args);
    cli_need_memory(size >= 0);
    out_put_text(stdout, text, (size_t)size, 0);
    free(text);
}

void cli_put(const char *format, ...)
{
    va_list args;
    va_start(args, format);
    cli_vput(format, args);
    va_end(args);
}

void cli_line(const char *format, ...)
{
    va_list args;
    va_start(args, format);
    cli_vput(format, args);
    va_end(args);
    (void)putchar('\n');
}

void cli_put_change(const strata_op *op)
{
    static const char *const verbs[] = {[STRATA_SET] = "=",
                                        [STRATA_UNSET] = "unset",
                                        [STRATA_ADD] = "has",
                                        [STRATA_REMOVE] = "no longer has"};
    (void)printf("%s %s %s", cli_name(op->entity).text, cli_name(op->attribute).text,
                 verbs[op->kind]);
    if (op->kind != STRATA_UNSET)
        (void)printf(" %s%s", op->link ? "-> " : "",
                     cli_cut(op->value, op->value_size, CLI_VALUE_SHOWN).text);
}

const char *cli_shell_line(struct cli *c, const char *const *argv)
{
    ST_AUTO(st_buf_release) struct st_buf text = {.alloc = st_alloc_libc()};
    for (size_t i = 0; argv[i] != NULL; i++) {
        if (i > 0)
            st_buf_add_char(&text, ' ');
        out_add_shell_word(&text, argv[i]);
    }
    st_buf_add_char(&text, '\0');
    cli_need_memory(!text.failed);
    return cli_format(c, "%s", text.p);
}
