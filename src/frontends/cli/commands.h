/* commands.h - finds, parses and explains commands. */
#ifndef ST_COMMANDS_H
#define ST_COMMANDS_H

#include "actions/table.h"
#include "frontends/cli/common/cli.h"

/* --- command_tables.c ------------------------------------------------------------------------- */

/* The tables of all cmd_*.c files; then NULL. */
extern const struct cli_command *const cli_command_tables[];

/* --- action_commands.c ------------------------------------------------------------------------ */

/* Makes the command of an action. It lives until the program ends. */
const struct cli_command *cli_command_of(const struct action *action);
/* The action behind a command. NULL: it is a plain command. */
const struct action *cli_action_of(const struct cli_command *command);
/* Runs an action with the typed words, and prints its answer. Returns an exit status. */
int cli_run_action(struct cli *c, const struct action *action);
/* Whether the command, as it is called here, records nothing that its caller asked for. */
bool cli_action_only_reads(const struct cli *c);

/* --- remote_commands.c ------------------------------------------------------------------------ */

/* Refuses a command that does not work through STRATA_URL, if that is set. Returns c->status. */
int cli_check_remote(struct cli *c);
/* Has the server run a call, and prints its answer. `words` is from call_wire_request(), and
 * borrowed. Returns an exit status. */
int cli_answer_remotely(struct cli *c, const struct action_call *call, json_t *words);

/* --- commands.c ------------------------------------------------------------------------------- */

struct cli_command_cursor {
    size_t index;
    const struct cli_command *command;
};
/* Steps through all commands. Start with a zeroed cursor. */
bool cli_command_next(struct cli_command_cursor *at);

/* Names with their meaning, for help and man pages; end with a NULL name. */
extern const struct action_example cli_statuses[];
extern const struct action_example cli_environment[];
extern const struct action_example cli_introduction[]; /* examples of the whole program */
extern const char cli_description[];

/* Other names that run a command; they end with NULL. */
extern const struct cli_alias {
    const char *alias, *name;
} cli_aliases[];

/* People put "task" or "issue" before the commands for tasks, which have no group. */
bool cli_begins_with_noun(const char *name);
/* The command of that name or alias ("fact set", "fact rm"), or NULL. */
const struct cli_command *cli_command_find(const char *name);
/* Whether some commands are called "<word> ...". */
bool cli_group_known(const char *word);

/* --- help_groups.c ---------------------------------------------------------------------------- */

/* Each list ends with NULL. */
struct cli_help_group {
    const char *title;
    const char *const *commands;
};
extern const struct cli_help_group cli_everyday_groups[]; /* a first week, in the order of use */
extern const struct cli_help_group cli_all_groups[];
/* The command for a name in one of the groups. */
const struct cli_command *cli_help_group_command(const char *name);
/* A *family* is all commands that begin with one word, such as `lock` and `lock list`. */
bool cli_help_is_in_family(const char *name, const char *word);
const char *cli_help_first_in_family(const char *word);
/* The line of a family, or of a single command, in `help --all`. */
const char *cli_help_summary(const char *word);

/* --- help_topics.c ---------------------------------------------------------------------------- */

/* Prints where to read about a term. False: the word is none. */
bool cli_help_topic(struct cli *c, const char *word);
/* Empty after the last one. */
struct st_str cli_help_topic_name(size_t index);

/* --- suggestions.c ---------------------------------------------------------------------------- */

/* What to type for a habit from another program, or NULL. `next` (may be NULL) follows the words. */
const char *cli_habit(struct cli *c, const char *words, const char *next);
/* Reports an unknown command, with the one that was most probably meant. */
int cli_refuse_command(struct cli *c, const char *name, const char *next);

/* --- command_line.c --------------------------------------------------------------------------- */

/* The option that "-n", "--name" or "--name=value" means for a command (NULL: for all), or NULL. */
const struct cli_option *cli_option_find(const struct cli_command *command, const char *arg);
/* The other name of an option, such as --ttl for --term. "": it has none. */
struct cli_option_name {
    char text[32];
};
struct cli_option_name cli_option_synonym(const char *arg);
/* Fills c->command, args and options from the command line; reorders argv. Returns an exit
 * status; says what is wrong. */
int cli_parse(struct cli *c, int argc, char **argv);

/* --- man.c, cmd_help.c ------------------------------------------------------------------------ */

int cli_man(struct cli *c, const char *page);
void cli_help_everyday(FILE *f);
void cli_help_group(FILE *f, const char *group);
bool cli_wants_help(const struct cli *c);
int cli_help(struct cli *c); /* answers -h and --help */

#endif
