/*
 * output.c - errors, notes, listings and the JSON envelope. Values for people are put in
 * words in output/text.c, as JSON in output/json.c.
 *
 * Data goes to standard output, the rest to standard error.
 */
#include "cli/base/cli.h"

#include <errno.h>
#include <stdarg.h>
#include <string.h>

/* --- errors and notes ------------------------------------------------------------------------- */

int cli_flush(struct cli *c)
{
    errno = 0;
    if ((fflush(stdout) != 0 || ferror(stdout) != 0) && c->output_error == 0)
        c->output_error = errno != 0 ? errno : EIO;
    return c->output_error;
}

static void print_error(struct cli *c, int code, const char *message, const char *hint)
{
    if (c->json) {
        json_t *e =
            json_pack("{s:i,s:{s:s,s:o,s:o}}", "schema_version", 1, "error", "code",
                      strata_code_name(code), "message", out_json_text(message, strlen(message)),
                      "hint", out_json_text(hint, strlen(hint)));
        if (e != NULL)
            (void)json_dumpf(e, stderr, JSON_COMPACT | JSON_ENSURE_ASCII);
        (void)fputc('\n', stderr);
        json_decref(e);
        return;
    }
    (void)fprintf(stderr, "strata: %s\n", message);
    if (hint[0] != '\0')
        (void)fprintf(stderr, "hint: %s\n", hint);
}

int cli_fail_with(struct cli *c, int code, const strata_error *error)
{
    char message[1024], hint[1024];
    out_clean(error->message, message, sizeof(message));
    out_clean(error->hint, hint, sizeof(hint));
    return cli_error(c, code, hint, "%s", message[0] != '\0' ? message : strata_code_name(code));
}

int cli_fail(struct cli *c, int code)
{
    const strata_error none = {0}, *e = c->s != NULL ? strata_last_error(c->s) : &none;
    return cli_fail_with(c, code, e->code == code ? e : &none);
}

int cli_recorded(struct cli *c)
{
    char message[1024];
    out_clean(strata_last_error(c->s)->message, message, sizeof(message));
    return cli_error(c, STRATA_OUTCOME_UNKNOWN, "check the state before you do it again",
                     "it is recorded, but cannot be shown: %s", message);
}

int cli_fail_midway(struct cli *c, int code, size_t recorded)
{
    if (recorded == 0)
        return cli_fail(c, code);
    return cli_error(c, STRATA_OUTCOME_UNKNOWN, "run it again: it writes only what is missing",
                     "only a part was recorded (%s)", strata_code_name(code));
}

int cli_error(struct cli *c, int code, const char *hint, const char *format, ...)
{
    char message[1024];
    va_list args;

    (void)cli_flush(c);
    va_start(args, format);
    (void)vsnprintf(message, sizeof(message), format, args);
    va_end(args);
    print_error(c, code, message, hint != NULL ? hint : "");
    return strata_code_exit(code);
}

int cli_usage(struct cli *c, const char *format, ...)
{
    char message[1024], hint[128];
    va_list args;

    va_start(args, format);
    (void)vsnprintf(message, sizeof(message), format, args);
    va_end(args);
    if (c->command != NULL)
        (void)snprintf(hint, sizeof(hint), "see: strata help %s", c->command->name);
    else
        (void)snprintf(hint, sizeof(hint), "see: strata help");
    print_error(c, STRATA_USAGE, message, hint);
    return strata_code_exit(STRATA_USAGE);
}

static void tell(struct cli *c, const char *kind, const char *format, va_list args)
{
    char raw[1024], message[1024];

    (void)cli_flush(c); /* the answer first: it must arrive even if stderr has no reader */
    (void)vsnprintf(raw, sizeof(raw), format, args);
    out_clean(raw, message, sizeof(message));
    if (!c->json) {
        (void)fprintf(stderr, "strata: %s: %s\n", kind, message);
        return;
    }
    json_t *line = json_pack("{s:i,s:s}", "schema_version", 1, kind, message);
    if (line != NULL)
        (void)json_dumpf(line, stderr, JSON_COMPACT | JSON_ENSURE_ASCII);
    (void)fputc('\n', stderr);
    json_decref(line);
}

void cli_note(struct cli *c, const char *format, ...)
{
    va_list args;
    if (c->quiet)
        return;
    va_start(args, format);
    tell(c, "note", format, args);
    va_end(args);
}

void cli_warn(struct cli *c, const char *format, ...)
{
    va_list args;
    va_start(args, format);
    tell(c, "warning", format, args);
    va_end(args);
}

void cli_notices(struct cli *c)
{
    const char *notice;
    /* Once shown they are gone, so not even --quiet drops them. */
    while (c->s != NULL && (notice = strata_next_notice(c->s)) != NULL) {
        bool quiet = c->quiet;
        c->quiet = false;
        cli_note(c, "%s", notice);
        c->quiet = quiet;
    }
}

/* --- JSON and listings ------------------------------------------------------------------------ */

int cli_json_line(struct cli *c, json_t *value)
{
    if (value == NULL)
        return cli_error(c, STRATA_NO_MEMORY, NULL, "out of memory");
    int result = json_dumpf(value, stdout, JSON_COMPACT | JSON_PRESERVE_ORDER);
    json_decref(value);
    /* A failed write leaves its error on stdout, where main() finds it. */
    if (result == 0)
        (void)fputc('\n', stdout);
    return 0;
}

int cli_json(struct cli *c, json_t *data)
{
    return cli_json_line(c, json_pack("{s:i,s:o}", "schema_version", 1, "data", data));
}

bool cli_list_next(struct cli *c)
{
    c->more = c->limit != 0 && c->listed == c->limit;
    c->listed += !c->more;
    return !c->more;
}

size_t cli_list_limit(const struct cli *c)
{
    return c->limit != 0 ? c->limit + 1 : 0;
}

int cli_append(json_t *list, json_t *entry)
{
    return json_array_append_new(list, entry) == 0 ? 0 : STRATA_NO_MEMORY;
}

int cli_listed(struct cli *c, int code, const char *key, const char *none)
{
    if (code != STRATA_OK)
        return cli_fail(c, code);
    if (c->json)
        return cli_json(c, key != NULL ? json_pack("{s:O}", key, c->list) : json_incref(c->list));
    if (c->listed == 0)
        cli_note(c, "%s", none);
    return 0;
}

/* --- time ------------------------------------------------------------------------------------- */

uint64_t cli_now(struct cli *c)
{
    if (c->now_ms == 0)
        c->now_ms = out_now_ms();
    return c->now_ms;
}

bool cli_confirm(void)
{
    char answer[16];
    (void)fputs(" [y/N] ", stderr);
    (void)fflush(stderr);
    return fgets(answer, sizeof answer, stdin) != NULL && (answer[0] == 'y' || answer[0] == 'Y');
}
