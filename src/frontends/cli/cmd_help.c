/*
 * cmd_help.c - help texts from the table: short (-h), long with examples first (--help, help).
 */
#include "frontends/cli/commands.h"

#include <string.h>

static const struct cli_option opt_man = {"--man", 0, NULL, "print the man page (mdoc)",
                                          CLI_OPTION_HIDDEN};
static const struct cli_option opt_all_help = {"--all", 0, NULL,
                                               "all commands, common options and exit codes", 0};

#define COLUMNS      78
#define COMMAND_PAD  18
#define FAMILY_PAD   15
#define EVERYDAY_PAD 10
#define EXAMPLE_PAD  46

/* Prints text (paragraphs separated by an empty line) in lines of at most 78 columns. */
static void put_wrapped(const char *text, int indent)
{
    int column = indent;

    (void)printf("%*s", indent, "");
    for (const char *p = text; *p != '\0';) {
        size_t word = strcspn(p, " \n");
        if (column > indent && column + 1 + (int)word > COLUMNS) {
            (void)printf("\n%*s", indent, "");
            column = indent;
        } else if (column > indent) {
            (void)fputc(' ', stdout);
            column++;
        }
        (void)fwrite(p, 1, word, stdout);
        column += (int)word;
        p += word;
        if (p[0] == '\n' && p[1] == '\n') {
            (void)printf("\n\n%*s", indent, "");
            column = indent;
        }
        p += strspn(p, " \n");
    }
    (void)fputc('\n', stdout);
}

static void put_option(const struct cli_option *o)
{
    if (o->name[1] != '-')
        (void)printf("  %s", o->name);
    else if (o->letter != 0)
        (void)printf("  -%c, %s", o->letter, o->name);
    else
        (void)printf("      %s", o->name);
    (void)printf("%s%s\n", o->arg != NULL ? " " : "", o->arg != NULL ? o->arg : "");
    put_wrapped(o->help, 10);

    struct cli_option_name synonym = cli_option_synonym(o->name);
    if (synonym.text[0] != '\0')
        (void)printf("          (also %s)\n", synonym.text);
}

static void put_options(const char *title, const struct cli_option *const *list)
{
    for (const struct cli_option *const *o = list; *o != NULL; o++) {
        if ((*o)->traits & CLI_OPTION_HIDDEN)
            continue;
        (void)fputs(title, stdout);
        title = "";
        put_option(*o);
    }
}

static void put_examples(const struct action_example *examples, size_t max)
{
    for (size_t i = 0; i < max && examples[i].command != NULL; i++) {
        bool wide = strlen(examples[i].command) >= EXAMPLE_PAD;
        (void)printf("  %-*s%s# %s\n", EXAMPLE_PAD, examples[i].command, wide ? "  " : "",
                     examples[i].what);
    }
}

static void put_members(FILE *f, const char *word)
{
    for (const struct cli_help_group *group = cli_all_groups; group->title != NULL; group++)
        for (const char *const *name = group->commands; *name != NULL; name++)
            if (cli_help_is_in_family(*name, word) && strcmp(*name, word) != 0)
                (void)fprintf(f, "  %-*s %s\n", COMMAND_PAD, *name,
                              cli_help_group_command(*name)->summary);
}

void cli_help_group(FILE *f, const char *group)
{
    (void)fprintf(f, "usage: strata %s COMMAND [options] [arguments]\n\n", group);
    put_members(f, group);
    (void)fprintf(f, "\nmore: strata help %s COMMAND\n", group);
}

static void put_families(struct cli *c, const struct cli_help_group *group)
{
    (void)printf("\n%s:\n", group->title);
    for (const char *const *name = group->commands; *name != NULL; name++) {
        const char *word = cli_format(c, "%.*s", (int)strcspn(*name, " "), *name);
        bool is_first = strcmp(*name, cli_help_first_in_family(word)) == 0;
        if (!is_first)
            continue;

        const char *label = cli_group_known(word) ? cli_format(c, "%s ...", word) : word;
        (void)printf("  %-*s %s\n", FAMILY_PAD, label, cli_help_summary(word));
    }
}

static void put_usage(const struct cli_command *command)
{
    (void)printf("usage: strata %s [options]%s%s\n", command->name,
                 command->arguments[0] != '\0' ? " " : "", command->arguments);
}

static void help_all(struct cli *c)
{
    (void)fputs("strata - coordination for agents that share a workspace\n\nExamples:\n", stdout);
    put_examples(cli_introduction, SIZE_MAX);
    (void)fputs("\nusage: strata COMMAND [options] [arguments]\n\n", stdout);
    put_wrapped(cli_description, 0);
    for (const struct cli_help_group *group = cli_all_groups; group->title != NULL; group++)
        put_families(c, group);
    (void)puts("\nThe dots stand for subcommands, which `strata help WORD` lists.");
    put_options("\nOptions of all commands:\n", cli_global_options);
    (void)fputs("\nEnvironment:\n", stdout);
    for (const struct action_example *e = cli_environment; e->command != NULL; e++)
        (void)printf("  %-20s%s\n", e->command, e->what);
    (void)fputs("\nExit codes:\n", stdout);
    for (const struct action_example *e = cli_statuses; e->command != NULL; e++)
        (void)printf("  %-6s%s\n", e->command, e->what);
}

void cli_help_everyday(FILE *f)
{
    (void)fputs("usage: strata COMMAND [options] [arguments]\n", f);
    for (const struct cli_help_group *group = cli_everyday_groups; group->title != NULL; group++) {
        (void)fprintf(f, "\n%s:\n", group->title);
        for (const char *const *name = group->commands; *name != NULL; name++)
            (void)fprintf(f, "  %-*s %s\n", EVERYDAY_PAD, *name,
                          cli_help_group_command(*name)->summary);
    }
    (void)fputs("\nMore: strata help COMMAND, strata help topics, strata help --all\n", f);
}

static int help_long(const struct cli_command *command)
{
    (void)printf("strata %s - %s\n\nExamples:\n", command->name, command->summary);
    put_examples(command->examples, sizeof(command->examples) / sizeof(command->examples[0]));
    (void)putchar('\n');
    put_usage(command);
    for (const struct cli_alias *a = cli_aliases; a->alias != NULL; a++)
        if (strcmp(a->name, command->name) == 0)
            (void)printf(" also: strata %s\n", a->alias);
    if (command->details != NULL) {
        (void)putchar('\n');
        put_wrapped(command->details, 0);
    }
    put_options("\nOptions:\n", command->options);
    if (cli_group_known(command->name)) {
        (void)puts("\nSubcommands:");
        put_members(stdout, command->name);
    }
    (void)puts("\nCommon options (--agent, --dir, --json, --quiet, --wait): strata help --all");
    return 0;
}

static int cmd_help(struct cli *c)
{
    const char *name = c->arg_count > 0 ? c->args[0] : "strata";
    for (size_t i = 1; i < c->arg_count; i++)
        name = cli_format(c, "%.*s %s", SAY_SHOWN_SIZE, name, c->args[i]);
    if (cli_given(c, &opt_man))
        return cli_man(c, name);

    /* The word of a family may also be short for one member, as `quarantine` is for its list. */
    const struct cli_command *command = cli_command_find(name);
    if (command != NULL && (strcmp(command->name, name) == 0 || !cli_group_known(name)))
        return help_long(command);
    if (c->arg_count == 0 && cli_given(c, &opt_all_help)) {
        help_all(c);
    } else if (c->arg_count == 0) {
        cli_help_everyday(stdout);
    } else if (cli_group_known(name)) {
        cli_help_group(stdout, name);
    } else if (!cli_help_topic(c, name)) {
        return cli_refuse_command(c, name, NULL);
    }
    return 0;
}

bool cli_wants_help(const struct cli *c)
{
    return cli_given(c, &opt_help) || cli_given(c, &opt_help_short);
}

int cli_help(struct cli *c)
{
    if (c->command == NULL)
        return cmd_help(c);
    if (cli_given(c, &opt_help))
        return help_long(c->command);
    put_usage(c->command);
    (void)puts(c->command->summary);
    put_options("\nOptions:\n", c->command->options);
    (void)printf("\nmore: strata help %s\n", c->command->name);
    return 0;
}

/* clang-format off */
const struct cli_command cli_help_commands[] = {
    {"help", "[COMMAND|TOPIC]", 0, 3, {&opt_man, &opt_all_help},
     "explain a command, or find a topic in the manual", NULL,
     {{"strata help --all", "all commands"}, {"strata help fact set", "one command"},
      {"strata help sandbox", "a topic"}, {"strata help topics", "all topics"}},
     cmd_help, CLI_READS},
    {0},
};
/* clang-format on */
