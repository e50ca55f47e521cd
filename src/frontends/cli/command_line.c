/*
 * command_line.c - finds the command, its options and its arguments.
 *
 * Options stand anywhere, `--` ends them, `--name=value` and `--name value` are the same. An
 * argument that starts with a dash and a digit or a space is no option, so that `count builds -3`
 * and `append MEMORY.md "- learned this"` work. As for make, `-j4` is `-j 4`.
 */
#include "base/util/edit_distance.h"
#include "base/util/text_scan.h"
#include "frontends/cli/commands.h"
#include "frontends/cli/common/typed_numbers.h"
#include "frontends/cli/operator/cli_operator.h"
#include "runner/clients/client.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

/* An action has options of its own, so this compares their names. */
static bool takes(const struct cli_command *command, const struct cli_option *option)
{
    for (size_t i = 0; command != NULL && command->options[i] != NULL; i++)
        if (strcmp(command->options[i]->name, option->name) == 0)
            return true;
    return false;
}

/* A client of `run` may have any other word that begins with one of our letters. */
static bool has_attached_count(const char *arg)
{
    bool has_more = strncmp(arg, "-j", 2) == 0 && arg[2] != '\0';
    return has_more && arg[2 + strspn(arg + 2, "0123456789")] == '\0';
}

static bool is_short_form(const struct cli_option *option, const char *arg)
{
    if (option->letter == 0 || arg[1] != option->letter)
        return false;
    return arg[2] == '\0' || (option->arg != NULL && has_attached_count(arg));
}

static const struct cli_option *find_in(const struct cli_option *const *list, const char *arg)
{
    size_t n = strcspn(arg, "=");
    for (; *list != NULL; list++) {
        const struct cli_option *o = *list;
        bool match = arg[1] == '-' ? strlen(o->name) == n && strncmp(arg, o->name, n) == 0
                                   : is_short_form(o, arg);
        if (match)
            return o;
    }
    return NULL;
}

struct cli_option_name cli_option_synonym(const char *arg)
{
    /* Each pair also stands for longer names, such as --confine-read. */
    static const char *const pairs[][2] = {
        {"--term", "--ttl"}, {"--confine", "--sandbox"}, {"--no-confine", "--no-sandbox"}};

    struct cli_option_name synonym = {""};
    for (size_t i = 0; i < sizeof pairs / sizeof pairs[0]; i++) {
        for (size_t side = 0; side < 2; side++) {
            struct st_str rest = {arg, strcspn(arg, "=")};
            if (st_take_text(&rest, pairs[i][side]) && (rest.n == 0 || rest.p[0] == '-'))
                (void)snprintf(synonym.text, sizeof synonym.text, "%s%.*s", pairs[i][1 - side],
                               (int)rest.n, rest.p);
        }
    }
    return synonym;
}

const struct cli_option *cli_option_find(const struct cli_command *command, const char *arg)
{
    /* The command's own first: `add --agent ann` is about the task. */
    const struct cli_option *own = command != NULL ? find_in(command->options, arg) : NULL;
    if (own == NULL && command != NULL)
        own = find_in(command->options, cli_option_synonym(arg).text);
    if (own == NULL && command != NULL)
        own = find_in((const struct cli_option *const[]){&opt_case, NULL}, arg);
    return own != NULL ? own : find_in(cli_global_options, arg);
}

static void find_nearer(const struct cli_option *const *list, const char *name,
                        const struct cli_option **found, unsigned *best)
{
    for (; *list != NULL; list++) {
        const struct cli_option *o = *list;
        if ((o->traits & CLI_OPTION_HIDDEN) || o->name[1] != '-')
            continue;
        unsigned distance = st_edit_distance(name, o->name);
        /* Less than half of the letters. */
        if (distance < *best && distance * 2 < strlen(o->name) - 2) {
            *best = distance;
            *found = o;
        }
    }
}

/* The option most probably meant, or NULL. Before the command is known all options count. */
static const struct cli_option *suggest_option(const struct cli *c, const char *name)
{
    const struct cli_option *found = NULL;
    unsigned best = 4;

    find_nearer(cli_global_options, name, &found, &best);
    for (struct cli_command_cursor at = {0}; cli_command_next(&at);)
        if (c->command == NULL || c->command == at.command)
            find_nearer(at.command->options, name, &found, &best);
    return found;
}

/* If the word is a habit from another program, says what to type instead, and returns true. */
static bool refuse_habit(struct cli *c, const char *word)
{
    const char *typed = c->command != NULL ? cli_format(c, "%s %s", c->command->name, word) : word;
    const char *meant =
        c->command != NULL ? cli_habit(c, c->command->name, word) : cli_habit(c, word, NULL);
    if (takes(c->command, &opt_limit) && word[0] == '-' && word[1] >= '0' && word[1] <= '9')
        meant = cli_format(c, "%s --limit %s", c->command->name, word + 1);
    if (meant != NULL)
        cli_usage(c, "there is no `%s`; did you mean `strata %s`?", say_shown(typed).text, meant);
    return meant != NULL;
}

static int refuse_option(struct cli *c, const char *arg)
{
    const char *name = cli_format(c, "%.*s", (int)strcspn(arg, arg[1] == '-' ? "=" : ""), arg);
    const struct cli_option *meant = suggest_option(c, name);
    struct say_words shown = say_shown(name);

    bool asks_for_help = cli_given(c, &opt_help) || cli_given(c, &opt_help_short);
    if (c->command == NULL && asks_for_help && strcmp(name, "--all") == 0)
        return cli_usage(c, "to see all commands: strata help --all");
    if (refuse_habit(c, name))
        return c->status;
    if (meant != NULL && strcmp(meant->name, name) == 0)
        return cli_usage(c, "put %s after the command", shown.text);
    if (meant != NULL)
        return cli_usage(c, "unknown option %s; did you mean %s?", shown.text, meant->name);
    if (c->command == NULL)
        return cli_usage(c, "unknown option %s", shown.text);
    return cli_usage(c, "%s has no option %s; if a text starts with a dash, put -- before it",
                     c->command->name, shown.text);
}

/* Some clients have a sandbox of their own, under the name of ours. */
static bool is_sandbox_of_client(const struct cli *c, const char *arg)
{
    const struct client *client = c->arg_count > 0 ? headless_client_named(c->args[0]) : NULL;
    if (client == NULL || client->sandbox_options == NULL)
        return false;

    struct st_str name = {arg, strcspn(arg, "=")};
    return st_text_lists(st_str_of(client->sandbox_options), ' ', name);
}

/* For an option that the command lacks. If the client lacks it too, each attempt would fail. */
static const struct cli_option *find_misplaced_rule(const struct cli *c, const char *arg)
{
    bool is_run = c->command != NULL && strcmp(c->command->name, "run") == 0;
    if (!is_run || arg[1] != '-' || is_sandbox_of_client(c, arg))
        return NULL;
    return cli_option_find(cli_command_find("rules"), arg);
}

/* `next` may be NULL. */
static int refuse_rule(struct cli *c, const struct cli_option *rule, const char *arg,
                       const char *next)
{
    const char *words[] = {"strata", "rules", arg, NULL, NULL};
    if (rule->arg != NULL && strchr(arg, '=') == NULL)
        words[3] = next != NULL ? next : rule->arg;
    return cli_refuse(c, STRATA_USAGE, "if it is meant for the client, put -- before it",
                      "%.*s is a rule, not an option of `run`; set it first: %s",
                      (int)strcspn(arg, "="), arg, cli_shell_line(c, words));
}

/* Finds the option of argv[*i], takes its argument, which may be argv[*i + 1]. */
static int take_option(struct cli *c, int argc, char **argv, int *i)
{
    const char *arg = argv[*i], *equals = strchr(arg, '=');
    bool is_long = arg[1] == '-';
    const struct cli_option *o = cli_option_find(c->command, arg);

    const struct cli_option *rule = o == NULL ? find_misplaced_rule(c, arg) : NULL;
    if (rule != NULL)
        return refuse_rule(c, rule, arg, *i + 1 < argc ? argv[*i + 1] : NULL);
    if (o == NULL)
        return refuse_option(c, arg);
    struct cli_given_option *given = c->given;
    while (given->option != NULL && given->option != o)
        given++;
    bool repeats = (o->traits & CLI_OPTION_REPEATS) != 0;
    if (given->option == o && !repeats && o->arg != NULL && cli_option_find(NULL, arg) != o)
        return cli_usage(c, "%s is given twice", o->name);
    if (o->arg == NULL) {
        if (is_long && equals != NULL)
            return cli_usage(c, "%s takes no value", o->name);
        given->value = "";
    } else if (is_long && equals != NULL) {
        given->value = equals + 1;
    } else if (has_attached_count(arg)) {
        given->value = arg + 2;
    } else if (*i + 1 < argc) {
        given->value = argv[++*i];
    } else {
        return cli_usage(c, "%s needs a value: %s %s", o->name, o->name, o->arg);
    }
    given->option = o;
    if (*i + 1 < argc)
        cli_warn_split_number(c, given, argv[*i + 1]);
    if (repeats && c->repeat_count == CLI_REPEATS_MAX)
        return cli_usage(c, "%s is given more than %d times", o->name, CLI_REPEATS_MAX);
    if (repeats) {
        c->repeated_options[c->repeat_count] = o;
        c->after_repeated[c->repeat_count] = *i + 1 < argc ? argv[*i + 1] : NULL;
        c->repeated[c->repeat_count++] = given->value;
    }
    return 0;
}

/* Takes a word of the command. *word has the group's name until the command is known. */
static int take_word(struct cli *c, char **word, char *arg, const char *next)
{
    if (*word == NULL && (cli_group_known(arg) || cli_begins_with_noun(arg))) {
        *word = arg;
        return 0;
    }
    const char *name = *word != NULL ? cli_format(c, "%s %s", *word, arg) : arg;
    c->command = cli_command_find(name);
    if (c->command == NULL && *word != NULL) {
        /* A word that is a command of its own as well: `lock NAME -- ...`. */
        c->command = cli_command_find(*word);
        c->args[c->arg_count++] = arg;
    }
    return c->command != NULL ? 0 : cli_refuse_command(c, name, next);
}

/* Where a text goes with a command whose arguments have none. NULL: it takes none, or several. */
static const char *text_option(const struct cli_command *command)
{
    if (strcmp(command->arguments, "N") != 0)
        return NULL;

    const char *found = NULL;
    for (const struct cli_option *const *option = command->options; *option != NULL; option++) {
        bool takes_text = (*option)->arg != NULL && strcmp((*option)->arg, "TEXT") == 0;
        if (takes_text && found != NULL)
            return NULL;
        if (takes_text)
            found = (*option)->name;
    }
    return found;
}

/* `cancel 1 2`. In `cancel 1 obsolete`, the word is a misplaced reason, and nothing may be cancelled. */
static bool names_several_tasks(const struct cli *c)
{
    const struct action *action = cli_action_of(c->command);
    if (action == NULL || !action->repeats_for_tasks || c->arg_count < 2)
        return false;

    for (size_t i = 0; i < c->arg_count; i++) {
        struct st_str word = st_str_of(c->args[i]);
        bool ends_in_digit = word.n > 0 && isdigit((unsigned char)word.p[word.n - 1]);
        if (!ends_in_digit || strchr(word.p, ' ') != NULL)
            return false;
    }
    return true;
}

static int check_count(struct cli *c)
{
    if (names_several_tasks(c))
        return 0;

    const struct cli_command *command = c->command;
    bool fits = c->arg_count >= command->args_min && c->arg_count <= command->args_max;

    if (!fits && c->arg_count > 0 && refuse_habit(c, c->args[0]))
        return c->status;
    if (c->arg_count < command->args_min)
        return cli_usage(c, "%s needs %s%s", command->name, c->arg_count == 0 ? "" : "all of ",
                         command->arguments);
    if (c->arg_count > command->args_max) {
        struct say_words shown = say_shown(c->args[command->args_max]);
        if (command->args_max == 0)
            return cli_usage(c, "%s takes no argument, but `%s` was given", command->name,
                             shown.text);
        if (text_option(command) != NULL)
            return cli_usage(c, "too many arguments from `%s` on: strata %s N %s TEXT", shown.text,
                             command->name, text_option(command));
        return cli_usage(c,
                         "too many arguments from `%s` on: strata %s %s; put quotes around a "
                         "text with spaces",
                         shown.text, command->name, command->arguments);
    }
    return 0;
}

static const char *from_environment(const char *given, const char *name)
{
    const char *value = given != NULL ? given : getenv(name);
    return value != NULL && (given != NULL || value[0] != '\0') ? value : NULL;
}

/* Durations and --limit have one form in all commands. */
static void take_numbers(struct cli *c)
{
    c->limit = takes(c->command, &opt_limit) ? CLI_LIMIT_DEFAULT : 0;
    if (cli_given(c, &opt_limit))
        c->limit = (size_t)cli_number(c, "--limit", cli_value(c, &opt_limit), 1000000000);
    for (struct cli_given_option *given = c->given; given->option != NULL; given++) {
        const struct cli_option *o = given->option;
        if (o->arg != NULL && strcmp(o->arg, "DURATION") == 0)
            given->ms = cli_duration(c, o->name, given->value);
    }
}

static void take_globals(struct cli *c)
{
    c->quiet = cli_given(c, &opt_quiet);
    c->no_flush = cli_given(c, &opt_no_flush);
    c->dir = from_environment(cli_value(c, &opt_dir), "STRATA_DIR");
    c->state_dir = from_environment(cli_value(c, &opt_state_dir), "STRATA_STATE_DIR");
    if (c->dir != NULL && c->dir[0] == '\0')
        cli_usage(c, "--dir is empty");
    if (c->state_dir != NULL && c->state_dir[0] == '\0')
        cli_usage(c, "--state-dir is empty");
    if (cli_given(c, &opt_wait)) {
        uint64_t ms = cli_ms(c, &opt_wait, 0);
        /* 0 means "default" to the library; no process needs to wait over an hour for a lock */
        c->wait_ms = ms == 0 ? 1 : ms > 3600000 ? 3600000 : (uint32_t)ms;
    }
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

/* `run claude --model opus`. A misspelt option of our own is still refused. */
static bool is_passed_on(struct cli *c, const char *arg)
{
    if (cli_has(c->command, CLI_PASSES_ALL))
        return strcmp(arg, "--") != 0 && cli_option_find(c->command, arg) == NULL;
    if (!cli_has(c->command, CLI_PASSES_ON) || c->arg_count == 0 || strcmp(arg, "--") == 0)
        return false;

    const char *name = cli_format(c, "%.*s", (int)strcspn(arg, "="), arg);
    if (cli_option_find(c->command, arg) != NULL || find_misplaced_rule(c, arg) != NULL)
        return false;

    const struct cli_option *meant = suggest_option(c, name);
    if (meant == NULL)
        return true;

    bool is_plural = strcmp(name, cli_format(c, "%ss", meant->name)) == 0;
    return (meant->traits & CLI_OPTION_EXACT) != 0 && !is_plural;
}

static int refuse_bare_group(struct cli *c, const char *group)
{
    if (c->json || !cli_group_known(group))
        return cli_error(c, STRATA_USAGE, cli_format(c, "see: strata help %s", group),
                         "`strata %s` needs a subcommand", group);

    int status = cli_error(c, STRATA_USAGE, NULL, "`strata %s` needs a subcommand", group);
    cli_help_group(stderr, group);
    return status;
}

int cli_parse(struct cli *c, int argc, char **argv)
{
    char *word = NULL;
    bool options_end = false;
    int status = 0;

    c->args = (const char **)argv; /* compacted in place: never more of them than were read */
    c->json = wants_json(argc, argv);
    for (int i = 1; i < argc; i++) {
        char *arg = argv[i];
        bool is_option = !options_end && looks_like_option(arg) && !is_passed_on(c, arg);
        if (is_option && strcmp(arg, "--") == 0) {
            options_end = true;
        } else if (is_option) {
            /* `log --ops`: an option that is not global shows that no `verify` follows. */
            if (c->command == NULL && word != NULL && cli_option_find(NULL, arg) == NULL)
                c->command = cli_command_find(word);
            status = take_option(c, argc, argv, &i);
        } else if (c->command == NULL && !cli_wants_help(c)) {
            status = take_word(c, &word, arg, i + 1 < argc ? argv[i + 1] : NULL);
        } else {
            c->args[c->arg_count++] = argv[i];
        }
        if (status != 0)
            return status;
        if (!options_end)
            c->args_before_dashes = c->arg_count;
    }
    c->args[c->arg_count] = NULL;
    c->json = cli_given(c, &opt_json);
    if (c->command == NULL && word != NULL)
        c->command = cli_command_find(word);
    bool runs = !cli_wants_help(c) && !cli_given(c, &opt_version);
    if (c->command == NULL && word != NULL) {
        if (runs)
            return refuse_bare_group(c, word);
        c->args[c->arg_count++] = word; /* a group: help on it */
    }
    if (c->command == NULL || !runs)
        return 0;
    take_numbers(c);
    take_globals(c);
    return c->status != 0 ? c->status : check_count(c);
}
