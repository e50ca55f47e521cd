/* stdout_lines.c - see stdout_lines.h. */
#include "frontends/cli/common/cli.h"

#include "base/util/alloc.h"

static struct {
    int code, status;
    bool json;
} no_memory = {STRATA_NO_MEMORY, 1, false};

static void end_without_memory(void)
{
    const char *hint = no_memory.code == STRATA_OUTCOME_UNKNOWN
                           ? "it may have taken effect: check before you retry"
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

void cli_on_no_memory(const struct cli *c, int code)
{
    no_memory.code = code;
    no_memory.status = cli_exit(c, code);
    no_memory.json = c->json;
    out_on_no_memory(end_without_memory);
}

void cli_put(const char *format, ...)
{
    va_list args;
    va_start(args, format);
    say_vput(stdout, format, args);
    va_end(args);
}

void cli_line(const char *format, ...)
{
    va_list args;
    va_start(args, format);
    say_vput(stdout, format, args);
    va_end(args);
    (void)putchar('\n');
}

const char *cli_shell_line(struct cli *c, const char *const *argv)
{
    ST_AUTO(st_buf_release) struct st_buf text = {.alloc = st_alloc_libc()};
    for (size_t i = 0; argv[i] != NULL; i++) {
        if (i > 0)
            st_buf_add_char(&text, ' ');
        out_add_shell_word(&text, argv[i]);
    }
    out_need_memory(!text.failed);
    return cli_format(c, "%s", st_buf_text(&text));
}
