/*
 * output.c - errors, notes, listings and the JSON envelope. Values for people are put in
 * words in actions/output/escapes_and_times.c, as JSON in actions/output/json.c.
 *
 * Data goes to standard output, the rest to standard error.
 */
#include "api/internal/front_links.h"
#include "frontends/cli/common/cli.h"

#include "actions/remote/local_or_remote.h"
#include "api/internal/front_files.h"
#include "base/os/utf8_snprintf.h"
#include "base/util/alloc.h"
#include "base/util/text_scan.h"

#include <errno.h>
#include <string.h>

#define WRAPPED_STATUS_BASE 110
#define MESSAGE_SIZE        1024

char *cli_format(struct cli *c, const char *format, ...)
{
    va_list args;
    va_start(args, format);
    char *text = st_arena_format(&c->texts, format, args);
    va_end(args);
    out_need_memory(text != NULL);
    return text;
}

json_t *cli_array(struct cli *c)
{
    json_t *array = json_array();
    out_need_memory(cli_append(c->arrays, array) == 0);
    return array;
}

/* --- errors and notes ------------------------------------------------------------------------- */

int cli_flush(struct cli *c)
{
    errno = 0;
    if ((fflush(stdout) != 0 || ferror(stdout) != 0) && c->output_error == 0)
        c->output_error = errno != 0 ? errno : EIO;
    return c->output_error;
}

int cli_exit(const struct cli *c, int code)
{
    return strata_code_exit(code) + (cli_has(c->command, CLI_WRAPS) ? WRAPPED_STATUS_BASE : 0);
}

/* Takes the value. */
static void put_json_message(const char *kind, json_t *value)
{
    json_t *line = json_pack("{s:i,s:o}", "schema_version", 1, kind, value);
    (void)json_dumpf(line, stderr, JSON_COMPACT | JSON_ENSURE_ASCII);
    (void)fputc('\n', stderr);
    json_decref(line);
}

static json_t *recorded_json(int recorded)
{
    if (recorded == STRATA_RECORDED_UNKNOWN)
        return json_null();
    return json_boolean(recorded == STRATA_RECORDED_SOME);
}

/* A plain command may have taken several steps, so only an action's error knows what it recorded. */
static int put_error(struct cli *c, const struct action_error *error, bool of_action)
{
    char message[MESSAGE_SIZE], hint[MESSAGE_SIZE];
    const char *plain = st_code_text((enum st_code)error->code);
    out_clean(error->message[0] != '\0' ? error->message : plain, message, sizeof message);
    out_clean(error->hint, hint, sizeof hint);

    (void)cli_flush(c);
    if (!c->json) {
        (void)fprintf(stderr, "strata: %s%s%s\n", message, hint[0] != '\0' ? "\nhint: " : "", hint);
        if (error->details != NULL)
            (void)fputs(error->details, stderr);
        return cli_exit(c, error->code);
    }

    json_t *o = json_pack("{s:s,s:s,s:s}", "code", strata_code_name(error->code), "message",
                          message, "hint", hint);
    if (of_action)
        o = out_json_set(o, "recorded", recorded_json(error->recorded));
    if (error->action != NULL)
        o = out_json_set(o, "action", json_string(error->action));
    put_json_message("error", o);
    return cli_exit(c, error->code);
}

static int print_error(struct cli *c, int code, const char *hint, const char *format, va_list args)
{
    struct action_error error = {.code = code};
    st_vformat_whole(error.message, sizeof error.message, format, args);
    (void)snprintf(error.hint, sizeof error.hint, "%s", hint != NULL ? hint : "");
    return put_error(c, &error, false);
}

int cli_fail_action(struct cli *c, const struct action_error *error)
{
    struct action_error told = *error;
    if (told.code == STRATA_USAGE && told.hint[0] == '\0')
        (void)snprintf(told.hint, sizeof told.hint, "see: strata help %s", c->command->name);
    return put_error(c, &told, true);
}

int cli_fail_with(struct cli *c, int code, const strata_error *error)
{
    return cli_error(c, code, error->hint, "%s", error->message);
}

int cli_fail(struct cli *c, int code)
{
    const strata_error none = {0}, *e = reach_last_error(c->s);
    return cli_fail_with(c, code, e->code == code ? e : &none);
}

int cli_fail_midway(struct cli *c, int code, size_t recorded)
{
    if (recorded == 0)
        return cli_fail(c, code);
    return cli_error(c, STRATA_OUTCOME_UNKNOWN, "run it again: it writes only what is missing",
                     "only some of the changes were recorded (%s)", strata_code_name(code));
}

int cli_cannot_write(struct cli *c, const char *path)
{
    return cli_error(c, STRATA_IO, NULL, "cannot write %s: %s", path, strerror(errno));
}

int cli_error(struct cli *c, int code, const char *hint, const char *format, ...)
{
    va_list args;
    va_start(args, format);
    int status = print_error(c, code, hint, format, args);
    va_end(args);
    return status;
}

int cli_refuse(struct cli *c, int code, const char *hint, const char *format, ...)
{
    va_list args;
    va_start(args, format);
    if (c->status == 0)
        c->status = print_error(c, code, hint, format, args);
    va_end(args);
    return c->status;
}

int cli_usage(struct cli *c, const char *format, ...)
{
    const char *hint = "see: strata help";
    if (c->command != NULL)
        hint = cli_format(c, "%s %s", hint, c->command->name);
    va_list args;
    va_start(args, format);
    if (c->status == 0)
        c->status = print_error(c, STRATA_USAGE, hint, format, args);
    va_end(args);
    return c->status;
}

static void tell(struct cli *c, const char *kind, const char *format, va_list args)
{
    char raw[MESSAGE_SIZE], message[MESSAGE_SIZE];

    (void)cli_flush(c); /* the answer first: it must arrive even if stderr has no reader */
    st_vformat_whole(raw, sizeof(raw), format, args);
    out_clean(raw, message, sizeof(message));
    if (c->json)
        put_json_message(kind, json_string(message));
    else
        (void)fprintf(stderr, "strata: %s: %s\n", kind, message);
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
    ST_AUTO(st_buf_release) struct st_buf shown = {.alloc = st_alloc_libc()};
    const char *notice;
    /* Once shown they are gone, so not even --quiet drops them. */
    while (c->s != NULL && (notice = strata_next_notice(c->s)) != NULL) {
        /* A command may update a file several times, and so find the same thing again. */
        if (st_text_lists(st_buf_str(&shown), '\0', st_str_of(notice)))
            continue;
        st_buf_add(&shown, notice, strlen(notice) + 1);

        bool quiet = c->quiet;
        c->quiet = false;
        struct st_str warning = st_str_of(notice);
        if (st_take_text(&warning, ST_WARNING_LEAD))
            cli_warn(c, "%s", warning.p);
        else if (st_text_starts(warning, ST_LINKED))
            cli_note(c, "%s", st_path_as_seen(c->s, notice).text);
        else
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

int cli_pack(struct cli *c, const char *format, ...)
{
    va_list args;
    va_start(args, format);
    json_t *data = json_vpack_ex(NULL, 0, format, args);
    va_end(args);
    return cli_json(c, data);
}

json_t *cli_string(const char *text)
{
    return out_json_text(text, strlen(text));
}

int cli_done(struct cli *c, const char *id, const char *format, ...)
{
    va_list args;
    va_start(args, format);
    if (!c->quiet) {
        say_vput(stdout, format, args);
        (void)putchar('\n');
    } else if (id != NULL) {
        (void)puts(id);
    }
    va_end(args);
    return 0;
}

bool cli_list_next(struct cli *c)
{
    c->more = c->limit != 0 && c->listed == c->limit;
    c->listed += !c->more;
    return !c->more && !ferror(stdout);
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

bool cli_confirm(void)
{
    char answer[16];
    (void)fputs(" [y/N] ", stderr);
    (void)fflush(stderr);
    return fgets(answer, sizeof answer, stdin) != NULL && (answer[0] == 'y' || answer[0] == 'Y');
}

bool cli_confirm_text(const char *text)
{
    (void)fputs(text, stderr);
    return cli_confirm();
}
