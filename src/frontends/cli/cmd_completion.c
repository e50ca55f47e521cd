/*
 * cmd_completion.c - completion for bash, zsh and fish. `strata completion SHELL` prints a stub,
 * which calls `strata __complete -- WORD...` with the words up to the cursor. That writes nothing, and
 * is silent about errors.
 *
 * The answer has a line "WORD<tab>DESCRIPTION" for each candidate, or the one line ":files" or
 * ":dirs".
 */
#include "frontends/cli/commands.h"

#include "actions/pending/cases.h"
#include "base/util/text_scan.h"
#include "frontends/cli/common/git_call.h"
#include "runner/clients/client.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

static const struct {
    const char *shell, *stub;
} stubs[] = {
    {"bash",
     "_strata()\n"
     "{\n"
     "    # bash splits a word at : = and @, and replaces only its last part, which is $2.\n"
     "    local word words=() last=-1 rest=${COMP_LINE:0:COMP_POINT}\n"
     "    for word in \"${COMP_WORDS[@]:0:COMP_CWORD+1}\"; do\n"
     "        [[ $last -gt 0 && $rest == [!\\ ]* && ${words[last]} != [-=]* ]] || ((++last))\n"
     "        words[last]+=$word\n"
     "        rest=${rest#*\"$word\"}\n"
     "    done\n"
     "    local kept=${words[last]%\"${2-$word}\"}\n"
     "    COMPREPLY=()\n"
     "    while IFS=$'\\t' read -r word rest; do\n"
     "        case $word in\n"
     "        :files) ;;\n"
     "        :dirs) local IFS=$'\\n'; COMPREPLY=($(compgen -d -- \"${COMP_WORDS[COMP_CWORD]}\")) "
     ";;\n"
     "        *) printf -v word %q \"$word\"; COMPREPLY+=(\"${word#\"$kept\"}\") ;;\n"
     "        esac\n"
     "    done < <(words=(\"${words[@]:1}\"); strata __complete -- \"${words[@]//\\\\/}\")\n"
     "}\n"
     "complete -o default -F _strata strata\n"},
    {"zsh", "#compdef strata\n"
            "_strata()\n"
            "{\n"
            "    local -a found=(${(f)\"$(strata __complete -- \"${(@Q)words[2,CURRENT]}\")\"})\n"
            "    case $found[1] in\n"
            "    :files) _files ;;\n"
            "    :dirs) _files -/ ;;\n"
            "    *) found=(${${found//:/\\\\:}/$'\\t'/:}); _describe strata found ;;\n"
            "    esac\n"
            "}\n"
            "if [[ $funcstack[1] == _strata ]]; then _strata; else compdef _strata strata; fi\n"},
    {"fish", "function __strata_complete\n"
             "    set -l word (commandline -ct)\n"
             "    set -l plain (string unescape -- $word)\n"
             "    set -l found (strata __complete -- (commandline -opc)[2..] \"$plain\")\n"
             "    switch \"$found[1]\"\n"
             "    case :files; __fish_complete_path \"$word\"\n"
             "    case :dirs; __fish_complete_directories \"$word\"\n"
             "    case '*'; string join -- \\n $found\n"
             "    end\n"
             "end\n"
             "complete -c strata -f -a '(__strata_complete)'\n"},
};

static int cmd_completion(struct cli *c)
{
    for (size_t i = 0; i < sizeof stubs / sizeof stubs[0]; i++)
        if (strcmp(c->args[0], stubs[i].shell) == 0) {
            (void)fputs(stubs[i].stub, stdout);
            return 0;
        }
    return cli_usage(c, "completion knows bash, zsh and fish, not `%s`",
                     say_shown(c->args[0]).text);
}

/* Prints the first n bytes of word, if they begin with what was typed. */
static void offer(const char *typed, const char *word, size_t n, const char *about)
{
    if (strlen(typed) <= n && strncmp(word, typed, strlen(typed)) == 0)
        (void)printf("%.*s%s%s\n", (int)n, word, about[0] != '\0' ? "\t" : "", about);
}

/* "jsonl|csv" lists choices; a word in capitals names a kind of argument. */
static void offer_argument(const char *typed, const char *form)
{
    if (strchr(form, '|') == NULL || strstr(form, "DIR") != NULL) {
        (void)puts(strstr(form, "DIR") != NULL ? ":dirs" : ":files");
        return;
    }
    for (const char *p = form; *p != '\0'; p += *p == '|') {
        size_t n = strcspn(p, "|");
        if (islower((unsigned char)*p) || isdigit((unsigned char)*p))
            offer(typed, p, n, "");
        p += n;
    }
}

/* The next word of all commands that begin with `prefix`: "" or "fact ". */
static void offer_commands(const char *typed, const char *prefix)
{
    const char *last = "";
    for (struct cli_command_cursor at = {0}; cli_command_next(&at);) {
        const struct cli_command *command = at.command;
        if (cli_has(command, CLI_HIDDEN) || strncmp(command->name, prefix, strlen(prefix)) != 0)
            continue;
        const char *word = command->name + strlen(prefix);
        size_t n = strcspn(word, " ");
        if (n != strcspn(last, " ") || strncmp(word, last, n) != 0)
            offer(typed, word, n, word[n] == '\0' ? command->summary : "more commands");
        last = word;
    }
}

static void offer_options_of(const char *typed, const struct cli_command *command,
                             const struct cli_option *const *list)
{
    for (; *list != NULL; list++) {
        const struct cli_option *o = *list;
        if (!(o->traits & CLI_OPTION_HIDDEN) && cli_option_find(command, o->name) == o)
            offer(typed, o->name, strlen(o->name), o->help);
    }
}

static void offer_options(const char *typed, const struct cli_command *command)
{
    offer_options_of(typed, command, cli_global_options);
    if (command != NULL)
        offer_options_of(typed, command, command->options);
}

/* --- values that depend on the machine or the project ----------------------------------------- */

static void offer_clients(const char *typed, bool must_plan)
{
    for (const struct client *const *client = clients; *client != NULL; client++) {
        bool runs = (*client)->add_options != NULL;
        bool plans = (*client)->add_reading_options != NULL;
        if (must_plan ? plans : runs)
            offer(typed, (*client)->name, strlen((*client)->name), "");
    }
}

/* Other machines choose such names, and a stub that an older Strata wrote for bash inserts them unquoted. */
static void offer_if_harmless(const char *typed, struct st_str name, const char *about)
{
    bool is_printable = strlen(say_cut(name.p, name.n, SAY_CUT_MAX).text) == name.n;
    if (is_printable && strcspn(name.p, "\n\\$`'\";&|<>(){}!#") == name.n)
        offer(typed, name.p, name.n, about);
}

static void offer_branches(struct cli *c, const char *typed)
{
    ST_AUTO(st_buf_release) struct st_buf names = st_buf_new();
    if (!st_git_read(cli_git(c), &names, "for-each-ref", "--format=%(refname:lstrip=2)",
                     "refs/heads", "refs/remotes"))
        return;

    for (struct st_str rest = st_buf_str(&names); rest.n > 0;)
        offer_if_harmless(typed, st_take_until(&rest, '\n'), "");
}

/* NULL: there is no workspace here. */
static strata *open_to_read(const struct cli *c)
{
    strata_options options = {.size = sizeof options, .state_dir = c->state_dir, .read_only = true};
    strata_error ignored;
    strata *s = NULL;
    return strata_open(c->dir, &options, &s, &ignored) == STRATA_OK ? s : NULL;
}

static int offer_task(void *typed, const strata_task *t)
{
    offer(*(const char **)typed, t->id, strlen(t->id), say_shown(t->title).text);
    return 0;
}

static void offer_tasks(struct cli *c, const char *typed)
{
    strata *s = open_to_read(c);
    if (s == NULL)
        return;

    strata_task_query query = {.size = sizeof query, .view = STRATA_TASKS_ALL};
    (void)strata_task_each(s, &query, offer_task, &typed);
    strata_close(s);
}

#define RESOLVED_KINDS                                                                             \
    (1U << CASE_CONFLICT | 1U << CASE_OVERLAP | 1U << CASE_REMOVAL | 1U << CASE_DELETION)

static void offer_pending(struct cli *c, const char *typed, unsigned kinds)
{
    json_auto_t *list = NULL;
    strata *s = open_to_read(c);
    if (s != NULL)
        (void)cases_list(s, &(struct case_query){.kinds = kinds, .brief = true}, &list);
    strata_close(s);

    const json_t *items = json_object_get(list, "cases");
    for (size_t i = 0; i < json_array_size(items); i++) {
        const json_t *item = json_array_get(items, i);
        offer_if_harmless(typed, st_str_of(out_json_get(item, "id")),
                          say_shown(out_json_get(item, "title")).text);
    }
}

static void offer_help(const char *typed)
{
    offer_commands(typed, "");
    for (size_t i = 0; cli_help_topic_name(i).n > 0; i++)
        offer(typed, cli_help_topic_name(i).p, cli_help_topic_name(i).n, "a topic");
}

static void offer_option_value(struct cli *c, const char *typed, const struct cli_option *option)
{
    const char *name = cli_format(c, "%s ", option->name);
    if (strstr("--task --parent --after --before ", name) != NULL)
        offer_tasks(c, typed);
    else if (strcmp(option->name, "--case") == 0)
        offer_pending(c, typed, 0);
    else if (strcmp(option->arg, "BRANCH") == 0)
        offer_branches(c, typed);
    else
        offer_argument(typed, option->arg);
}

/* `position`: the number of arguments before this one. */
static void offer_positional(struct cli *c, const char *typed, const struct cli_command *command,
                             size_t position)
{
    struct st_str rest = st_str_of(command->arguments);
    struct st_str form = st_take_until(&rest, ' ');
    for (size_t i = 0; i < position && rest.n > 0; i++)
        form = st_take_until(&rest, ' ');
    (void)st_take_text(&form, "[");
    form.n = strcspn(form.p, " ]|");

    bool is_task = st_str_equal(form, ST_STR("N")) || st_str_equal(form, ST_STR("M")) ||
                   st_str_equal(form, ST_STR("TASK"));
    if (is_task)
        offer_tasks(c, typed);
    else if (st_str_equal(form, ST_STR("ID")))
        offer_pending(c, typed, strcmp(command->name, "resolve") == 0 ? RESOLVED_KINDS : 0);
    else if (st_str_equal(form, ST_STR("CLIENT")))
        offer_clients(typed, strcmp(command->name, "plan") == 0);
    else if (st_str_equal(form, ST_STR("BRANCH")))
        offer_branches(c, typed);
    else if (strcmp(command->name, "help") == 0)
        offer_help(typed);
    else
        offer_argument(typed, command->arguments);
}

/* The shell passes words as they were typed. This removes quotes, and expands a leading ~ or $HOME. */
static const char *expand_path(struct cli *c, const char *path)
{
    bool is_quoted = path[0] == '"' || path[0] == '\'';
    const char *end = is_quoted ? strchr(path + 1, path[0]) : NULL;
    if (end != NULL)
        path = cli_format(c, "%.*s%s", (int)(end - path - 1), path + 1, end + 1);

    struct st_str rest = st_str_of(path);
    bool names_home =
        st_take_text(&rest, "~") || st_take_text(&rest, "$HOME") || st_take_text(&rest, "${HOME}");
    const char *home = getenv("HOME");
    if (!names_home || home == NULL || (rest.n > 0 && rest.p[0] != '/'))
        return path;
    return cli_format(c, "%s%s", home, rest.p);
}

static int cmd_complete(struct cli *c)
{
    const char *typed = c->args[c->arg_count - 1];
    const struct cli_command *command = NULL;
    const struct cli_option *open = NULL; /* the last option, if it still needs its value */
    size_t position = 0;
    char prefix[64] = "", name[128];
    bool named = false; /* no further word belongs to the command's name */

    for (size_t i = 0; i + 1 < c->arg_count; i++) {
        const char *word = c->args[i];
        if (open == &opt_dir)
            c->dir = expand_path(c, word);
        if (open != NULL) {
            open = strcmp(word, "=") == 0 ? open : NULL; /* bash splits --name=value */
        } else if (word[0] == '-') {
            const struct cli_option *o = cli_option_find(command, word);
            bool needs_value = o != NULL && o->arg != NULL && strchr(word, '=') == NULL;
            open = needs_value ? o : NULL;
        } else if (!named) {
            (void)snprintf(name, sizeof name, "%s%s", prefix, word);
            if (cli_command_find(name) != NULL)
                command = cli_command_find(name);
            named = !cli_group_known(name);
            (void)snprintf(prefix, sizeof prefix, "%s ", word);
        } else {
            position++;
        }
    }
    if (open != NULL)
        offer_option_value(c, typed, open);
    else if (typed[0] == '-')
        offer_options(typed, command);
    else if (!named)
        offer_commands(typed, prefix);
    else if (command != NULL)
        offer_positional(c, typed, command, position);
    return 0;
}

/* clang-format off */
const struct cli_command cli_completion_commands[] = {
    {"completion", "bash|zsh|fish", 1, 1, {NULL},
     "print a completion script for a shell", NULL,
     {{"source <(strata completion bash)", "in ~/.bashrc"},
      {"strata completion fish > ~/.config/fish/completions/strata.fish", "for fish"}},
     cmd_completion, CLI_READS},
    {"__complete", "-- WORD ...", 1, 4096, {NULL},
     "print the candidates for the last word", NULL,
     {{"strata __complete -- fact s", "as the completion scripts call it"}},
     cmd_complete, CLI_READS | CLI_HIDDEN},
    {0},
};
/* clang-format on */
