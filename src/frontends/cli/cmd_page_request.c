/*
 * cmd_page_request.c - runs the commands of one request to strata-serve, through the same parser
 * and handlers as the command line. Standard input has
 *
 *   {"commands": [["show", "12"], ...]}                          reads; they share one handle
 *   {"commands": [["cancel", "12"]], "key": KEY, "person": NAME} actions
 *
 * With "records_edits": true, and before actions, the edits of files are recorded first. So they do not get the
 * person's name.
 *
 * Each command prints what it prints with --json, and then PAGE_ANSWER_END. The row of a command
 * says whether the page may run it. None of those runs a command from the request; `undo --land` starts
 * the merge queue, with the check that the operator has approved on this machine. Only `diff` and `undo`
 * touch files that Strata does not keep, and they do so through Git.
 */
#include "actions/machine/dashboard_link.h"
#include "api/internal/people.h"
#include "frontends/cli/commands.h"
#include "frontends/cli/operator/cli_operator.h"

#include <stdlib.h>

/* The longest command of the page has about ten words. */
#define COMMAND_WORDS_MAX 64

/* clang-format off */
/* They lead to another workspace or name, never end, or print no JSON. */
static const char *const page_refused_options[] = {
    "--dir", "--state-dir", "--wait", "--follow", "--help", "-h", "--version", NULL};
/* clang-format on */

static bool is_among(const char *name, const char *const *list)
{
    while (*list != NULL && strcmp(*list, name) != 0)
        list++;
    return *list != NULL;
}

static bool is_offered(const struct cli *c)
{
    if (c->command == NULL)
        return false;

    const struct action *action = cli_action_of(c->command);
    if (action != NULL && (action->offered & TO_PAGE) == 0)
        return false;
    if (action != NULL)
        return c->person != NULL ? !action->reads : cli_action_only_reads(c);

    if (c->person != NULL)
        return cli_has(c->command, CLI_PAGE_ACTS);
    if (cli_has(c->command, CLI_PAGE_LISTS))
        return c->arg_count == 0;
    return cli_has(c->command, CLI_PAGE_READS);
}

static int check_offered(struct cli *c)
{
    const char *hint = "docs/reference/page.md lists what the server offers";
    for (const struct cli_given_option *given = c->given; given->option != NULL; given++) {
        bool names_decider = strcmp(given->option->name, "--by") == 0 && !cli_is(c, "revert");
        bool names_another = c->person != NULL && strcmp(given->value, c->person) != 0 &&
                             (given->option == &opt_agent || names_decider);
        if (names_another || is_among(given->option->name, page_refused_options))
            return cli_error(c, STRATA_DENIED, hint, "the server does not take %s",
                             given->option->name);
    }
    if (is_offered(c))
        return 0;
    return cli_error(c, STRATA_DENIED, hint, "the server does not offer this command %s",
                     c->person != NULL ? "as an action" : "for reading");
}

static int parse_words(struct cli *c, const json_t *words, char *argv[COMMAND_WORDS_MAX + 1])
{
    int argc = 0;
    argv[argc++] = cli_format(c, "strata");
    argv[argc++] = cli_format(c, "--json");
    if (c->person != NULL)
        argv[argc++] = cli_format(c, "--agent=%s", c->person);
    for (size_t i = 0; i < json_array_size(words); i++) {
        const char *word = json_string_value(json_array_get(words, i));
        if (word == NULL || argc == COMMAND_WORDS_MAX)
            return cli_error(c, STRATA_USAGE, NULL, "a command must be a short array of strings");
        argv[argc++] = cli_format(c, "%s", word);
    }
    return cli_parse(c, argc, argv);
}

static void run_for_page(const struct cli *request, const char *person, const json_t *words)
{
    char *argv[COMMAND_WORDS_MAX + 1] = {0};
    struct cli c = {.json = true, .literal = true, .person = person, .arrays = json_array()};
    int turn = -1;
    c.list = cli_array(&c);
    c.s = person == NULL ? request->s : NULL;
    bool is_ready = parse_words(&c, words, argv) == 0 && check_offered(&c) == 0 &&
                    cli_take_turn(&c, &turn) == 0 &&
                    (!cli_has(c.command, CLI_OPENS) || cli_open(&c) == 0);
    bool has_run = is_ready && c.command->run(&c) == 0;

    const char *login = person != NULL ? st_user_name() : NULL;
    if (has_run && c.s != NULL && login != NULL && strcmp(person, login) == 0)
        (void)st_people_add_caller(c.s);
    st_fd_close(&turn);
    if (c.s != request->s)
        strata_close(c.s);
    json_decref(c.arrays);
    st_arena_reset(&c.texts);
    (void)fputc(PAGE_ANSWER_END, stdout);
    (void)fputc(PAGE_ANSWER_END, stderr);
}

/* Any process can call this command, so the check of the server is not enough. */
static bool has_page_key(const struct cli *c, const char *key)
{
    struct page_link link;
    return page_link_read(strata_state_dir(c->s), &link) &&
           page_key_matches(key, link.key, PAGE_KEY_SIZE);
}

static int cmd_page_request(struct cli *c)
{
    char *text = st_file_read(NULL, 2 * (size_t)PAGE_REQUEST_SIZE_MAX, NULL);
    json_auto_t *request = text != NULL ? json_loads(text, 0, NULL) : NULL;
    const json_t *commands = json_object_get(request, "commands");
    const char *person = json_string_value(json_object_get(request, "person"));
    free(text);
    if (json_array_size(commands) == 0)
        return cli_error(c, STRATA_USAGE, NULL, "the request has no commands");
    /* Without an agent: a look at the page is no sign of life, and marks nothing as read. */
    strata_options options = cli_open_options(c);
    strata_error error = {0};
    int code = strata_open(c->dir, &options, &c->s, &error);
    if (code != STRATA_OK)
        return cli_fail_with(c, code, &error);
    if (person != NULL && !has_page_key(c, json_string_value(json_object_get(request, "key"))))
        return cli_error(c, STRATA_DENIED, "start `strata serve` again",
                         "the dashboard's key is wrong");

    if (person != NULL || json_is_true(json_object_get(request, "records_edits")))
        (void)strata_files_update(c->s, 0, NULL);
    for (size_t i = 0; i < json_array_size(commands); i++)
        run_for_page(c, person, json_array_get(commands, i));
    /* After reads, main() must not record edited files: only the agent's own command knows the
     * author, and the text that it had read. */
    if (person == NULL) {
        strata_close(c->s);
        c->s = NULL;
    }
    return 0;
}

/* clang-format off */
const struct cli_command cli_page_request_commands[] = {
    {"page-request", "", 0, 0, {NULL}, "run the commands of a request, for strata-serve", NULL,
     {{"strata page-request --json", "the request is on standard input"}},
     cmd_page_request, CLI_HIDDEN},
    {0},
};
/* clang-format on */
