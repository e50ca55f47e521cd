/*
 * options.c - the command line: which command, which options, which arguments; and the forms of
 * arguments that several commands take (numbers, times, texts).
 *
 * Options stand anywhere, `--` ends them, `--name=value` and `--name value` are the same. An
 * argument that starts with a dash and a digit or a space is no option, so that `count builds -3`
 * and `append MEMORY.md "- learned this"` work.
 */
#include "cli/cli.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#define SHOWN_SIZE 96

static bool option_allowed(const struct cli_command *command, size_t id)
{
    return id < OPT_GLOBAL_COUNT || (command != NULL && (command->options & CLI_SET(id)) != 0);
}

const struct cli_option *cli_option_find(const struct cli_command *command, const char *arg)
{
    size_t n = strcspn(arg, "=");
    /* The command's own first: `add --agent ann` is about the task. */
    for (size_t k = 0; k < OPT_COUNT; k++) {
        size_t id = (k + OPT_GLOBAL_COUNT) % OPT_COUNT;
        const struct cli_option *o = &cli_options[id];
        bool match = arg[1] == '-' ? strlen(o->name) == n && strncmp(arg, o->name, n) == 0
                                   : o->letter != 0 && arg[1] == o->letter && arg[2] == '\0';
        if (match && option_allowed(command, id))
            return o;
    }
    return NULL;
}

/* The option most probably meant, or NULL. Before the command is known all options count. */
static const struct cli_option *suggest_option(const struct cli *c, const char *name)
{
    const struct cli_option *found = NULL;
    unsigned best = 4;

    for (size_t id = 0; id < OPT_COUNT; id++) {
        const struct cli_option *o = &cli_options[id];
        bool wanted = c->command == NULL || option_allowed(c->command, id);
        if (!wanted || o->hidden || o->name[1] != '-')
            continue;
        unsigned distance = cli_edit_distance(name, o->name);
        /* Less than half of the letters. */
        if (distance < best && distance * 2 < strlen(o->name) - 2) {
            best = distance;
            found = o;
        }
    }
    return found;
}

static int refuse_option(struct cli *c, const char *name)
{
    char shown[SHOWN_SIZE];
    const struct cli_option *meant = suggest_option(c, name);

    out_clean(name, shown, sizeof(shown));
    if (meant != NULL && strcmp(meant->name, name) == 0)
        return cli_usage(c, "put %s after the command", shown);
    if (meant != NULL)
        return cli_usage(c, "unknown option %s; did you mean %s?", shown, meant->name);
    if (c->command == NULL)
        return cli_usage(c, "unknown option %s", shown);
    return cli_usage(c, "%s has no option %s; if a text starts with a dash, put -- before it",
                     c->command->name, shown);
}

/* Finds the option of argv[*i], takes its argument, which may be argv[*i + 1]. */
static int take_option(struct cli *c, int argc, char **argv, int *i)
{
    const char *arg = argv[*i], *equals = strchr(arg, '=');
    bool is_long = arg[1] == '-';
    size_t n = equals != NULL && is_long ? (size_t)(equals - arg) : strlen(arg);
    char name[SHOWN_SIZE];
    const struct cli_option *o = cli_option_find(c->command, arg);

    if (o == NULL) {
        (void)snprintf(name, sizeof(name), "%.*s", (int)(n < sizeof(name) ? n : sizeof(name)), arg);
        return refuse_option(c, name);
    }
    size_t id = (size_t)(o - cli_options);
    bool again = c->options[id] != NULL && !o->repeats;
    if (again && o->arg != NULL && id >= OPT_GLOBAL_COUNT)
        return cli_usage(c, "%s is given twice", o->name);
    if (o->arg == NULL) {
        if (is_long && equals != NULL)
            return cli_usage(c, "%s takes no value", o->name);
        c->options[id] = "";
    } else if (is_long && equals != NULL) {
        c->options[id] = equals + 1;
    } else if (*i + 1 < argc) {
        c->options[id] = argv[++*i];
    } else {
        return cli_usage(c, "%s needs a value: %s %s", o->name, o->name, o->arg);
    }
    if (o->repeats && c->repeat_count == CLI_REPEATS_MAX)
        return cli_usage(c, "%s is given more than %d times", o->name, CLI_REPEATS_MAX);
    if (o->repeats)
        c->repeated[c->repeat_count++] = c->options[id];
    return 0;
}

static int refuse_command(struct cli *c, const char *name)
{
    char shown[SHOWN_SIZE], hint[256];
    const struct cli_command *command = cli_command_suggest(name);

    out_clean(name, shown, sizeof(shown));
    if (command != NULL)
        (void)snprintf(hint, sizeof(hint), "did you mean `strata %s`? See: strata help",
                       command->name);
    else
        (void)snprintf(hint, sizeof(hint), "all commands: strata help --all");
    return cli_error(c, STRATA_USAGE, hint, "there is no command `%s`", shown);
}

/* Takes a word of the command. *word has the group's name until the command is known. */
static int take_word(struct cli *c, const char **word, const char *arg)
{
    char name[SHOWN_SIZE];
    int n;

    if (*word == NULL) {
        bool group = cli_group_known(arg);
        c->command = group ? NULL : cli_command_find(arg);
        if (c->command == NULL && !group)
            return refuse_command(c, arg);
        *word = arg;
        return 0;
    }
    n = snprintf(name, sizeof(name), "%s %s", *word, arg);
    c->command = n < (int)sizeof(name) ? cli_command_find(name) : NULL;
    if (c->command == NULL)
        /* A word that is a command of its own as well: `lock NAME -- ...`. */
        c->command = cli_command_find(*word);
    else
        return 0;
    if (c->command == NULL)
        return refuse_command(c, name);
    c->args[c->arg_count++] = (char *)(uintptr_t)arg;
    return 0;
}

/* Where a text goes with a command whose arguments have none; NULL: it takes none. */
static const char *text_option(const struct cli_command *command)
{
    static const enum cli_option_id texts[] = {OPT_CHECKPOINT_DATA, OPT_RESULT, OPT_REASON};
    for (size_t i = 0; i < sizeof(texts) / sizeof(texts[0]); i++)
        if ((command->options & CLI_SET(texts[i])) != 0 && strcmp(command->arguments, "N") == 0)
            return cli_options[texts[i]].name;
    return NULL;
}

static int check_count(struct cli *c)
{
    const struct cli_command *command = c->command;

    if (c->arg_count < command->args_min)
        return cli_usage(c, "%s needs %s%s", command->name, c->arg_count == 0 ? "" : "all of ",
                         command->arguments);
    if (c->arg_count > command->args_max) {
        char shown[SHOWN_SIZE];
        out_clean(c->args[command->args_max], shown, sizeof(shown));
        if (command->args_max == 0)
            return cli_usage(c, "%s takes no argument, but `%s` was given", command->name, shown);
        if (text_option(command) != NULL)
            return cli_usage(c, "too many arguments from `%s` on: strata %s N %s TEXT", shown,
                             command->name, text_option(command));
        return cli_usage(c,
                         "too many arguments from `%s` on: strata %s %s; put quotes around a "
                         "text with spaces",
                         shown, command->name, command->arguments);
    }
    return 0;
}

static const char *from_environment(const char *given, const char *name)
{
    const char *value = given != NULL ? given : getenv(name);
    return value != NULL && (given != NULL || value[0] != '\0') ? value : NULL;
}

/* Durations and --limit have one form in all commands. */
static int take_numbers(struct cli *c)
{
    uint64_t limit = option_allowed(c->command, OPT_LIMIT) ? CLI_LIMIT_DEFAULT : 0;
    int status = 0;
    if (cli_given(c, OPT_LIMIT))
        status = cli_number(c, "--limit", c->options[OPT_LIMIT], 1000000000, &limit);
    c->limit = (size_t)limit;
    for (size_t id = 0; id < OPT_COUNT && status == 0; id++) {
        const struct cli_option *o = &cli_options[id];
        if (c->options[id] != NULL && o->arg != NULL && strcmp(o->arg, "DURATION") == 0)
            status = cli_duration(c, o->name, c->options[id], &c->durations_ms[id]);
    }
    return status;
}

static int take_globals(struct cli *c)
{

    c->quiet = cli_given(c, OPT_QUIET);
    c->no_flush = cli_given(c, OPT_NO_FLUSH);
    c->dir = from_environment(c->options[OPT_DIR], "STRATA_DIR");
    c->state_dir = from_environment(c->options[OPT_STATE_DIR], "STRATA_STATE_DIR");
    if (c->dir != NULL && c->dir[0] == '\0')
        return cli_usage(c, "--dir is empty");
    if (c->state_dir != NULL && c->state_dir[0] == '\0')
        return cli_usage(c, "--state-dir is empty");
    if (cli_given(c, OPT_WAIT)) {
        uint64_t ms = c->durations_ms[OPT_WAIT];
        /* 0 means "default" to the library; no process needs to wait over an hour for a lock */
        c->wait_ms = ms == 0 ? 1 : ms > 3600000 ? 3600000 : (uint32_t)ms;
    }
    return 0;
}

/* Looked for first, so that a mistake before it is reported as JSON too. */
static bool wants_json(int argc, char **argv)
{
    for (int i = 1; i < argc && strcmp(argv[i], "--") != 0; i++)
        if (strcmp(argv[i], "--json") == 0)
            return true;
    return false;
}

/* Neither `-` (standard input) nor `-1` (a number) nor `- learned this` (an item of a list). */
static bool looks_like_option(const char *arg)
{
    return arg[0] == '-' && arg[1] != '\0' && arg[1] != ' ' && !(arg[1] >= '0' && arg[1] <= '9');
}

int cli_parse(struct cli *c, int argc, char **argv)
{
    const char *word = NULL;
    bool options_end = false;
    int status = 0;

    c->args = argv; /* compacted in place: never more of them than were read */
    c->json = wants_json(argc, argv);
    for (int i = 1; i < argc; i++) {
        const char *arg = argv[i];
        bool is_option = !options_end && looks_like_option(arg);
        if (is_option && strcmp(arg, "--") == 0) {
            options_end = true;
        } else if (is_option) {
            /* `log --ops`: an option that is not global shows that no `verify` follows. */
            if (c->command == NULL && word != NULL && cli_option_find(NULL, arg) == NULL)
                c->command = cli_command_find(word);
            status = take_option(c, argc, argv, &i);
        } else if (c->command == NULL && !cli_given(c, OPT_HELP) && !cli_given(c, OPT_HELP_SHORT)) {
            status = take_word(c, &word, arg);
        } else {
            c->args[c->arg_count++] = argv[i];
        }
        if (status != 0)
            return status;
    }
    c->args[c->arg_count] = NULL;
    c->json = cli_given(c, OPT_JSON);
    if (cli_given(c, OPT_HELP) || cli_given(c, OPT_HELP_SHORT) || cli_given(c, OPT_VERSION)) {
        if (c->command == NULL && word != NULL)
            c->command = cli_command_find(word);
        if (c->command == NULL && word != NULL)
            c->args[c->arg_count++] = (char *)(uintptr_t)word; /* a group: help on it */
        return 0;
    }
    if (c->command == NULL && word != NULL)
        c->command = cli_command_find(word);
    if (c->command == NULL && word != NULL)
        return cli_error(c, STRATA_USAGE, "see: strata help --all",
                         "`strata %s` needs one more word", word);
    if (c->command == NULL)
        return 0;
    status = take_numbers(c);
    if (status == 0)
        status = take_globals(c);
    return status != 0 ? status : check_count(c);
}

/* --- forms of arguments ----------------------------------------------------------------------- */

int cli_number(struct cli *c, const char *what, const char *text, uint64_t max, uint64_t *out)
{
    char shown[SHOWN_SIZE];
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
    char shown[SHOWN_SIZE];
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
    char shown[SHOWN_SIZE];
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
                      char shown[SHOWN_SIZE], struct cli_text *out)
{
    bool is_source = strcmp(arg, "-") == 0 || (arg[0] == '@' && arg[1] != '@' && arg[1] != '\0');

    *out = (struct cli_text){0};
    if (!is_source) {
        out->p = arg[0] == '@' && arg[1] == '@' ? arg + 1 : arg;
        out->n = strlen(out->p);
        return 0;
    }
    if (arg[0] == '-')
        (void)snprintf(shown, SHOWN_SIZE, "standard input");
    else
        out_clean(arg + 1, shown, SHOWN_SIZE);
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
    char shown[SHOWN_SIZE];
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
    char shown[SHOWN_SIZE] = "";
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
