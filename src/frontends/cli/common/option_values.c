/* option_values.c - reads the values of options and arguments: numbers, times and texts. */
#include "frontends/cli/common/cli.h"

#include "actions/dispatch/parse_times.h"

#include <ctype.h>
#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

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

int cli_choice(const struct cli *c, const struct cli_option *option, int default_index)
{
    const char *value = cli_value(c, option);
    return value != NULL ? param_choice_index(option->arg, value) : default_index;
}

const char *cli_need_option(struct cli *c, const struct cli_option *option, const char *what)
{
    if (!cli_given(c, option))
        cli_usage(c, "%s is missing", what);
    return cli_value(c, option);
}

uint64_t cli_number(struct cli *c, const char *what, const char *text, uint64_t max)
{
    if (text == NULL)
        return 0;
    char *end;
    uint64_t n = strtoull(text, &end, 10);
    if (!isdigit((unsigned char)text[0]) || *end != '\0')
        cli_usage(c, TYPED_NUMBER_WRONG, what, say_shown(text).text);
    else if (n > max)
        cli_usage(c, "%s must be at most %" PRIu64, what, max);
    return c->status == 0 ? n : 0;
}

uint64_t cli_duration(struct cli *c, const char *what, const char *text)
{
    uint64_t ms = 0;
    if (text != NULL && !typed_span_read(text, &ms))
        cli_usage(c, TYPED_SPAN_WRONG, what, say_shown(text).text);
    return ms;
}

uint64_t cli_time(struct cli *c, const struct cli_option *option, bool end_of_day)
{
    const char *text = cli_value(c, option);
    uint64_t ms = 0;
    if (text != NULL && !typed_past_read(text, end_of_day, &ms))
        cli_usage(c, TYPED_PAST_WRONG, option->name, say_shown(text).text);
    return ms;
}

/* --- texts ------------------------------------------------------------------------------------ */

void cli_name_check(struct cli *c, const char *what, const char *name)
{
    if (name != NULL && name[0] == '\0')
        cli_refuse(c, STRATA_INVALID, NULL, "%s is empty", what);
    if (name != NULL && strlen(name) > STRATA_NAME_SIZE_MAX)
        cli_refuse(c, STRATA_LIMIT, "use a short name, and put the long text in the value",
                   "%s is %zu bytes long; the limit is %d", what, strlen(name),
                   STRATA_NAME_SIZE_MAX);
}

static struct say_words source_name(const char *arg)
{
    return say_shown(arg[0] == '-' ? "standard input" : arg + 1);
}

/* Any bytes; of more than max, a few more than that. */
static struct st_str read_bytes(struct cli *c, const char *what, const char *arg, size_t max)
{
    struct st_str text = {0};
    bool is_stdin = arg != NULL && strcmp(arg, "-") == 0;

    if (is_stdin && c->stdin_used)
        cli_usage(c, "only one argument can be `-` (standard input)");
    if (arg == NULL || c->status != 0)
        return text;
    if (c->literal)
        return st_str_of(arg);
    if (strncmp(arg, "@@", 2) == 0)
        return st_str_of(arg + 1);
    if (!is_stdin && (arg[0] != '@' || arg[1] == '\0'))
        return st_str_of(arg);
    c->stdin_used |= is_stdin;
    /* Two bytes more: one for a newline at the end, one to know that the text is too long. */
    char *bytes = st_file_read(is_stdin ? NULL : arg + 1, max + 2, &text.n);
    if (bytes != NULL) {
        if (text.n > 0 && bytes[text.n - 1] == '\n' && text.n <= max + 1)
            text.n--;
        text.p = st_arena_text(&c->texts, (struct st_str){bytes, text.n});
    }
    if (text.p == NULL)
        cli_refuse(c, errno == ENOMEM ? STRATA_NO_MEMORY : STRATA_INVALID,
                   is_stdin ? NULL : "@ reads a file; a text that starts with @ is written with @@",
                   "%s: cannot read %s: %s", what, source_name(arg).text, strerror(errno));
    free(bytes);
    return text;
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

struct st_str cli_bytes(struct cli *c, const char *what, const char *arg, size_t max, bool drain)
{
    struct st_str text = read_bytes(c, what, arg, max);
    if (drain && c->stdin_used && c->status == 0)
        drain_input();
    return text;
}

struct st_str cli_text(struct cli *c, const char *what, const char *arg, size_t max)
{
    struct st_str text = read_bytes(c, what, arg, max);
    if (text.n > max)
        cli_refuse(c, STRATA_LIMIT,
                   "keep the text in a file, and store the file's name as the value",
                   "%s is longer than the limit of %zu bytes", what, max);
    if (text.p != NULL && strlen(text.p) < text.n)
        cli_refuse(c, STRATA_INVALID, "values must be text",
                   "%s from %s has a NUL byte at offset %zu", what, source_name(arg).text,
                   strlen(text.p));
    return text;
}

struct st_str cli_text_option(struct cli *c, const struct cli_option *option)
{
    return cli_text(c, option->name, cli_value(c, option), STRATA_VALUE_SIZE_MAX);
}
