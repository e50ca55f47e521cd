/* option_values.c - reads the values of options and arguments: numbers, times and texts. */
#include "cli/base/cli.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

bool cli_is(const struct cli *c, const char *command)
{
    return strcmp(c->command->name, command) == 0;
}

static const struct cli_given_option *find_given(const struct cli *c,
                                                 const struct cli_option *option)
{
    for (size_t i = 0; c->given[i].option != NULL; i++)
        if (c->given[i].option == option)
            return &c->given[i];
    return NULL;
}

bool cli_given(const struct cli *c, const struct cli_option *option)
{
    return find_given(c, option) != NULL;
}

const char *cli_value(const struct cli *c, const struct cli_option *option)
{
    const struct cli_given_option *given = find_given(c, option);
    return given != NULL ? given->value : NULL;
}

uint64_t cli_ms(const struct cli *c, const struct cli_option *option, uint64_t default_ms)
{
    const struct cli_given_option *given = find_given(c, option);
    return given != NULL ? given->ms : default_ms;
}

int cli_need_option(struct cli *c, const struct cli_option *option, const char *what)
{
    return cli_given(c, option) ? 0 : cli_usage(c, "%s is missing", what);
}

int cli_number(struct cli *c, const char *what, const char *text, uint64_t max, uint64_t *out)
{
    char shown[CLI_SHOWN_SIZE];
    uint64_t n = 0;
    const char *p = text;

    for (; *p >= '0' && *p <= '9'; p++) {
        uint64_t digit = (uint64_t)(*p - '0');
        if (digit > max || n > (max - digit) / 10)
            return cli_usage(c, "%s is at most %llu", what, (unsigned long long)max);
        n = n * 10 + digit;
    }
    if (p == text || *p != '\0')
        return cli_usage(c, "%s takes a whole number, not `%s`", what,
                         out_clean(text, shown, sizeof(shown)));
    *out = n;
    return 0;
}

/* The whole of text as a span. False if it is none, or longer than 100 years. */
static bool parse_span(const char *text, uint64_t *ms)
{
    static const struct {
        const char *unit;
        uint64_t ms;
    } units[] = {{"ms", 1},      {"", 1000},     {"s", 1000},     {"m", 60000},
                 {"min", 60000}, {"h", 3600000}, {"d", 86400000}, {"w", 604800000}};
    uint64_t n = 0;
    const char *p = text;

    for (; *p >= '0' && *p <= '9'; p++) {
        if (n > 4000000000000)
            return false;
        n = n * 10 + (uint64_t)(*p - '0');
    }
    for (size_t i = 0; p != text && i < sizeof(units) / sizeof(units[0]); i++) {
        if (strcmp(p, units[i].unit) != 0)
            continue;
        *ms = n * units[i].ms;
        return n <= (uint64_t)3155760000000 / units[i].ms;
    }
    return false;
}

int cli_duration(struct cli *c, const char *what, const char *text, uint64_t *ms)
{
    char shown[CLI_SHOWN_SIZE];
    if (parse_span(text, ms))
        return 0;
    return cli_usage(c, "%s takes a duration such as 500ms, 10s, 5m or 2h, not `%s`", what,
                     out_clean(text, shown, sizeof(shown)));
}

/* strptime(3), but only the exact form: no spaces, no missing zeros. Moves *p behind it. */
static bool parse_exact(const char **p, const char *format, struct tm *tm)
{
    char again[16];
    *tm = (struct tm){0};
    if (strptime(*p, format, tm) == NULL)
        return false;
    size_t n = strftime(again, sizeof again, format, tm);
    if (strncmp(*p, again, n) != 0)
        return false;
    *p += n;
    return true;
}

static bool parse_day(const char **p, int64_t *ms)
{
    struct tm tm;
    if (!parse_exact(p, "%Y-%m-%d", &tm) || tm.tm_year < 70)
        return false;
    int day = tm.tm_mday;
    *ms = (int64_t)timegm(&tm) * 1000;
    return tm.tm_mday == day; /* timegm() moves February 30 into March */
}

/* "10:00:00", "10:00:00.123" */
static bool parse_clock(const char **p, int64_t *ms)
{
    struct tm tm;
    if (!parse_exact(p, "%H:%M:%S", &tm) || tm.tm_sec > 60)
        return false;
    *ms += ((tm.tm_hour * 60 + tm.tm_min) * 60 + tm.tm_sec) * (int64_t)1000;
    if (**p == '.') {
        int64_t scale = 100;
        const char *start = ++*p;
        for (; **p >= '0' && **p <= '9'; (*p)++, scale /= 10)
            *ms += (**p - '0') * scale;
        return *p != start;
    }
    return true;
}

/* "Z", "+01:00" */
static bool parse_zone(const char **p, int64_t *ms)
{
    char sign = *(*p)++;
    if (sign == 'Z' || sign == 'z')
        return true;
    struct tm tm;
    if ((sign != '+' && sign != '-') || !parse_exact(p, "%H:%M", &tm))
        return false;
    *ms -= (sign == '+' ? 1 : -1) * (tm.tm_hour * 60 + tm.tm_min) * (int64_t)60000;
    return true;
}

int cli_time(struct cli *c, const char *what, const char *text, bool end_of_day, uint64_t *ms)
{
    char shown[CLI_SHOWN_SIZE];
    const char *p = text;
    int64_t at = 0;
    uint64_t span;
    bool good = false;

    if (parse_span(text, &span)) {
        uint64_t now = cli_now(c);
        *ms = span < now ? now - span : 1;
        return 0;
    }
    if (parse_day(&p, &at)) {
        if (*p == '\0' && end_of_day)
            at += 86400000 - 1;
        if (*p == '\0')
            good = true;
        else if (*p == 'T' || *p == 't' || *p == ' ')
            good = (p++, parse_clock(&p, &at)) && parse_zone(&p, &at) && *p == '\0';
    }
    if (!good || at < 0)
        return cli_usage(c,
                         "%s takes a time such as 2026-11-23, 2026-11-23T10:00:00Z or 2h (ago), "
                         "not `%s`",
                         what, out_clean(text, shown, sizeof(shown)));
    *ms = at == 0 ? 1 : (uint64_t)at; /* 0 means "no bound" to the library */
    return 0;
}

/* --- texts ------------------------------------------------------------------------------------ */

int cli_name_check(struct cli *c, const char *what, const char *name)
{
    size_t n = strlen(name);
    if (n == 0)
        return cli_error(c, STRATA_INVALID, NULL, "%s is empty", what);
    if (n > STRATA_NAME_SIZE_MAX)
        return cli_error(c, STRATA_LIMIT, "put the text into the value, with a short name",
                         "%s is %zu bytes long; the limit is %d", what, n, STRATA_NAME_SIZE_MAX);
    return 0;
}

int cli_subject_check(struct cli *c)
{
    int status = cli_name_check(c, "ENTITY", c->args[0]);
    if (status == 0 && c->arg_count > 1)
        status = cli_name_check(c, "ATTRIBUTE", c->args[1]);
    return status;
}

/* The bytes of a file or of standard input. */
static int read_source(struct cli *c, const char *what, const char *arg, size_t max,
                       const char *shown, struct cli_text *out)
{
    bool is_stdin = strcmp(arg, "-") == 0;

    if (is_stdin && c->stdin_used)
        return cli_usage(c, "only one argument can be `-` (standard input)");
    c->stdin_used |= is_stdin;
    /* Two bytes more: one for a newline at the end, one to know that the text is too long. */
    char *bytes = st_file_read(is_stdin ? NULL : arg + 1, max + 2, &out->n);
    if (bytes == NULL)
        return cli_error(c, errno == ENOMEM ? STRATA_NO_MEMORY : STRATA_INVALID,
                         is_stdin ? NULL
                                  : "@ reads a file; a text that starts with @ is written with @@",
                         "%s: cannot read %s: %s", what, shown, strerror(errno));
    if (out->n > 0 && bytes[out->n - 1] == '\n' && out->n <= max + 1)
        out->n--;
    json_t *text = json_stringn_nocheck(bytes, out->n);
    free(bytes);
    if (cli_append(c->texts, text) != 0)
        return cli_error(c, STRATA_NO_MEMORY, NULL, "out of memory");
    out->p = json_string_value(text);
    return 0;
}

/* Any bytes; of more than max, a few more than that. `shown` names where they are from. */
static int read_bytes(struct cli *c, const char *what, const char *arg, size_t max,
                      char shown[CLI_SHOWN_SIZE], struct cli_text *out)
{
    bool is_source = strcmp(arg, "-") == 0 || (arg[0] == '@' && arg[1] != '@' && arg[1] != '\0');

    *out = (struct cli_text){0};
    if (!is_source) {
        out->p = arg[0] == '@' && arg[1] == '@' ? arg + 1 : arg;
        out->n = strlen(out->p);
        return 0;
    }
    if (arg[0] == '-')
        (void)snprintf(shown, CLI_SHOWN_SIZE, "standard input");
    else
        out_clean(arg + 1, shown, CLI_SHOWN_SIZE);
    return read_source(c, what, arg, max, shown, out);
}

/* Reads the rest of standard input, so that SIGPIPE does not kill the writing process. */
static void drain_input(void)
{
    char rest[8192];
    ssize_t n;
    do
        n = st_input_read(rest, sizeof(rest));
    while (n > 0 || (n < 0 && errno == EINTR));
}

int cli_output_read(struct cli *c, const char *what, const char *arg, size_t max,
                    struct cli_text *out)
{
    char shown[CLI_SHOWN_SIZE];
    int status = read_bytes(c, what, arg, max, shown, out);
    if (status == 0 && strcmp(arg, "-") == 0)
        drain_input();
    if (out->n > max)
        out->n = max;
    return status;
}

int cli_text_read(struct cli *c, const char *what, const char *arg, size_t max,
                  struct cli_text *out)
{
    char shown[CLI_SHOWN_SIZE] = "";
    int status = read_bytes(c, what, arg, max, shown, out);
    if (status == 0 && out->n > max)
        status = cli_error(c, STRATA_LIMIT, "keep the text in a file and its name in the value",
                           "%s is longer than the limit of %zu bytes", what, max);
    const char *nul = status == 0 ? memchr(out->p, '\0', out->n) : NULL;
    if (nul != NULL)
        status = cli_error(c, STRATA_INVALID, "values are text",
                           "%s from %s has a NUL byte at offset %zu", what, shown,
                           (size_t)(nul - out->p));
    return status;
}
