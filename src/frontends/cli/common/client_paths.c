/* client_paths.c - see client_paths.h. */
#include "frontends/cli/common/client_paths.h"

#include "api/internal/project_memory.h"
#include "base/util/text_scan.h"
#include "engine/privacy/file_names.h"
#include "frontends/cli/common/shared_folders.h"
#include "frontends/cli/common/streams.h"

#include <stdlib.h>

#define WITH_PATHS         "track untrack"
#define WITH_FIRST_PATH    "blame revert append"
#define WITH_POSSIBLE_PATH "log history"
#define ALL_COMMANDS                                                                               \
    WITH_PATHS " " WITH_FIRST_PATH " " WITH_POSSIBLE_PATH                                          \
               " status pending resolve redact sync doctor"

const char *cli_clients_root(struct cli *c)
{
    char real[ST_PATH_SIZE];
    const char *root = getenv("CLAUDE_CONFIG_DIR"), *home = getenv("HOME");
    if (st_str_of(root).n == 0)
        root = st_str_of(home).n > 0 ? cli_format(c, "%s/.claude", home) : NULL;
    return root != NULL && st_real_path(root, real) ? cli_format(c, "%s", real) : root;
}

static bool is_one_of(const struct cli *c, const char *commands)
{
    return st_name_is_one_of(st_str_of(c->command->name), commands);
}

struct path_words {
    struct cli *c;
    char dir[ST_PATH_SIZE];
    const char *first; /* as an absolute path; NULL: there is none */
    bool makes_absolute;
};

/* Some commands also take a task, an entity or a shared name in the place of a path. */
static void visit_word(struct path_words *words, const char **word)
{
    const char *path = **word == '/' ? *word : cli_format(words->c, "%s/%s", words->dir, *word);
    bool may_be_name = is_one_of(words->c, WITH_POSSIBLE_PATH " resolve") ||
                       st_text_starts(st_str_of(*word), ST_LINKED);
    may_be_name |= **word == '!'; /* an ignore rule */
    if (may_be_name && path != *word && !st_exists(path))
        return;

    if (words->first == NULL)
        words->first = path;
    if (words->makes_absolute)
        *word = path;
}

static void visit_words(struct path_words *words)
{
    struct cli *c = words->c;
    for (size_t i = 0; i < c->arg_count; i++)
        if (is_one_of(c, WITH_PATHS) ||
            (i == 0 && is_one_of(c, WITH_FIRST_PATH " " WITH_POSSIBLE_PATH)))
            visit_word(words, &c->args[i]);
    for (struct cli_given_option *given = c->given; given->option != NULL; given++)
        if (strcmp(given->option->name, "--file") == 0)
            visit_word(words, &given->value);
    for (size_t i = 0; i < c->repeat_count; i++)
        if (c->repeated_options[i] == &opt_except)
            visit_word(words, &c->repeated[i]);
}

/* Hints name commands such as `strata pending`, which must work where the user stands. But a program that names a
 * directory, reads JSON, or probes with `status` has to learn that there is no workspace. */
static bool falls_back(struct cli *c, const struct path_words *words)
{
    bool may_be_probe =
        c->dir != NULL || c->json || (cli_is(c, "status") && !cli_stdout_is_terminal());
    return !may_be_probe && words->first == NULL && !st_has_workspace(words->dir);
}

struct memory_path {
    struct cli *c;
    const char *root, *folder;
    const char *rest; /* within the folder, with its first slash */
};

static void warn_if_left(void *arg, const struct st_followed_link *link)
{
    const struct memory_path *path = arg;
    struct cli *c = path->c;
    uint64_t left_ms = st_memory_folder_left_ms(path->root, path->folder, link);
    if (left_ms == 0)
        return;

    char time[OUT_STAMP_SIZE];
    out_stamp(left_ms, time);
    const char *earlier = cli_format(c, "%s%s", link->target, path->rest);
    const char *command =
        cli_shell_line(c, (const char *[]){"strata", c->command->name, earlier, NULL});
    for (const struct cli_given_option *given = c->given; given->option != NULL; given++) {
        if (strcmp(given->option->name, "--file") == 0)
            continue;
        const char *value = given->option->arg != NULL ? given->value : NULL;
        command = cli_format(c, "%s %s", command,
                             cli_shell_line(c, (const char *[]){given->option->name, value, NULL}));
    }
    cli_warn(c, "the history before %s is under this project's earlier name; run `%s`%s", time,
             command, cli_is(c, "revert") ? ", and copy the result here" : "");
}

static void warn_of_earlier_names(struct cli *c, const char *root, const char *given)
{
    for (const char *at = strstr(given, "/memory"); at != NULL; at = strstr(at + 1, "/memory")) {
        const char *rest = at + strlen("/memory");
        struct memory_path path = {c, root, cli_format(c, "%.*s", (int)(rest - given), given),
                                   rest};
        st_followed_links_each(root, warn_if_left, &path);
    }
}

void cli_follow_client_paths(struct cli *c)
{
    if (c->state_dir != NULL || !is_one_of(c, ALL_COMMANDS))
        return;

    struct path_words words = {.c = c};
    const char *root = cli_clients_root(c);
    if (root == NULL || !st_root_has_links(root) || !st_real_path(cli_dir(c), words.dir))
        return;

    visit_words(&words);
    if (words.first != NULL && is_one_of(c, "blame revert log history"))
        warn_of_earlier_names(c, root, words.first);
    if (!st_path_is_only_of(root, words.dir, words.first != NULL ? words.first : words.dir)) {
        if (!falls_back(c, &words))
            return;
        cli_note(c, "there is no workspace here, so this uses %s", root);
        shared_folders_offer(c, root);
    }

    words.makes_absolute = true;
    visit_words(&words);
    c->dir = root;
}
